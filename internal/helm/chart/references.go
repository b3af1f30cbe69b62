package chart

import (
	"cmp"
	"maps"
	"slices"
	"text/template/parse"

	helmchart "helm.sh/helm/v4/pkg/chart/v2"

	"github.com/holdfast-gitops/holdfast/internal/object"
)

// A value without a default shows only in the templates, and often not by its whole path: after $all := .Values, in a with block,
// or in a named template that gets a part of the values. The reader follows those without a render. A wrong path costs a render.

// Bounds of a reader.
const (
	maxMeanings = 16      // of one expression
	maxCalls    = 4       // named templates that call each other
	maxVisits   = 500_000 // expressions of one chart
)

// meaning is what an expression may stand for: some values, or a dict of other meanings.
type meaning struct {
	paths  []object.Path // from the root of the chart's own values
	fields map[string]meaning
}

func (m meaning) isUnknown() bool { return len(m.paths)+len(m.fields) == 0 }

func (m meaning) or(other meaning) meaning {
	all := meaning{paths: slices.Clone(m.paths), fields: m.fields}
	for _, p := range other.paths {
		if len(all.paths) < maxMeanings && !slices.ContainsFunc(all.paths, func(known object.Path) bool { return slices.Equal(known, p) }) {
			all.paths = append(all.paths, p)
		}
	}
	if all.fields == nil {
		all.fields = other.fields
	}
	return all
}

// reader finds the values that the templates of one chart name.
type reader struct {
	found   paths
	root    object.Path    // of the chart's values in those of the release
	values  map[string]any // the chart's own
	defined map[string]*parse.Tree
	visits  int
}

// scope is what the dot and the variables mean at one place of a template.
type scope struct {
	dot       meaning
	variables map[string]meaning
	calls     int
}

func (s scope) block() scope {
	s.variables = maps.Clone(s.variables)
	return s
}

// addTemplates adds the values that the templates of some charts name. The charts share their values and their named templates.
func (found paths) addTemplates(charts []*helmchart.Chart, root object.Path, values map[string]any) {
	r := reader{found: found, root: root, values: values, defined: map[string]*parse.Tree{}}
	for _, chart := range charts {
		for _, file := range chart.Templates {
			own, top := map[string]*parse.Tree{}, parse.New(chart.Name()+"/"+file.Name)
			top.Mode = parse.SkipFuncCheck
			_, _ = top.Parse(string(file.Data), "", "", own) // a render reports the error
			maps.Copy(r.defined, own)
		}
	}
	for _, name := range slices.Sorted(maps.Keys(r.defined)) {
		r.read(name, meaning{}, 0)
	}
}

// read reads a template whose dot is known, or is taken for the top of the chart.
func (r *reader) read(name string, dot meaning, calls int) {
	if tree := r.defined[name]; tree != nil {
		r.list(tree.Root, scope{dot: dot, variables: map[string]meaning{"$": dot}, calls: calls})
	}
}

// call reads a named template again, if it gets a part of the values.
func (r *reader) call(name string, dot meaning, s scope) {
	if !dot.isUnknown() && s.calls < maxCalls {
		r.read(name, dot, s.calls+1)
	}
}

func (r *reader) list(list *parse.ListNode, s scope) {
	if list == nil || r.visits > maxVisits {
		return
	}
	for _, node := range list.Nodes {
		switch node := node.(type) {
		case *parse.ActionNode:
			r.pipe(node.Pipe, s)
		case *parse.TemplateNode:
			r.call(node.Name, r.pipe(node.Pipe, s), s)
		case *parse.IfNode:
			r.pipe(node.Pipe, s) // the blocks share the scope, so that an assignment in one counts afterwards
			r.list(node.List, s)
			r.list(node.ElseList, s)
		case *parse.WithNode:
			inner := s.block()
			inner.dot = r.pipe(node.Pipe, inner)
			r.list(node.List, inner)
			r.list(node.ElseList, s)
		case *parse.RangeNode:
			inner := s.block()
			inner.dot = r.entries(r.pipe(node.Pipe, inner))
			for _, variable := range node.Pipe.Decl {
				inner.variables[variable.Ident[0]] = inner.dot
			}
			r.list(node.List, inner)
			r.list(node.ElseList, s)
		}
	}
}

// entries returns the maps in the maps that m stands for.
func (r *reader) entries(m meaning) (all meaning) {
	for _, p := range m.paths {
		value, _ := object.Lookup(r.values, p)
		for _, key := range slices.Sorted(maps.Keys(object.MapOf(value))) {
			if object.MapOf(object.MapOf(value)[key]) != nil {
				all = all.or(meaning{paths: []object.Path{p.With(object.Step{Key: key})}})
			}
		}
	}
	return all
}

func (r *reader) pipe(pipe *parse.PipeNode, s scope) (result meaning) {
	if pipe == nil {
		return result
	}
	for _, command := range pipe.Cmds {
		result = r.command(command.Args, result, s)
	}
	for _, variable := range pipe.Decl {
		if name := variable.Ident[0]; pipe.IsAssign {
			s.variables[name] = s.variables[name].or(result)
		} else {
			s.variables[name] = result
		}
	}
	return result
}

// command returns the meaning of a function's result. piped is its last argument.
func (r *reader) command(words []parse.Node, piped meaning, s scope) (result meaning) {
	function, isCall := words[0].(*parse.IdentifierNode)
	if !isCall {
		return r.operand(words[0], s)
	}
	var arguments []meaning
	var texts []string // "" for an argument that is no constant
	for _, word := range words[1:] {
		text, _ := word.(*parse.StringNode)
		arguments, texts = append(arguments, r.operand(word, s)), append(texts, cmp.Or(text, &parse.StringNode{}).Text)
	}
	arguments, texts = append(arguments, piped), append(texts, "")
	switch function.Ident {
	case "index", "get", "hasKey":
		return r.below(arguments[0], texts[1:max(len(texts)-1, 1)])
	case "dig": // the keys, a default, and the map
		last := len(arguments) - 1
		if piped.isUnknown() {
			last = max(last-1, 0)
		}
		return r.below(arguments[last], texts[:max(last-1, 0)])
	case "dict":
		result.fields = map[string]meaning{}
		for i := 1; i < len(arguments); i += 2 {
			if !arguments[i].isUnknown() {
				result.fields[texts[i-1]] = arguments[i]
			}
		}
	case "include":
		r.call(texts[0], arguments[min(1, len(arguments)-1)], s)
	case "coalesce", "deepCopy", "default", "merge", "mergeOverwrite", "mustDeepCopy", "mustMerge", "mustMergeOverwrite", "or", "required", "ternary":
		for _, argument := range arguments {
			result = result.or(argument)
		}
	}
	return result
}

func (r *reader) operand(node parse.Node, s scope) meaning {
	r.visits++
	switch node := node.(type) {
	case *parse.DotNode:
		return s.dot
	case *parse.FieldNode:
		return r.below(s.dot, node.Ident)
	case *parse.VariableNode:
		return r.below(s.variables[node.Ident[0]], node.Ident[1:])
	case *parse.ChainNode:
		return r.below(r.operand(node.Node, s), node.Field)
	case *parse.PipeNode:
		return r.pipe(node, s)
	}
	return meaning{}
}

// below returns the meaning of some keys below m, and notes their paths. Whatever has the key Values is the top of the chart.
func (r *reader) below(m meaning, keys []string) meaning {
	for _, key := range keys {
		next := m.fields[key]
		switch key {
		case "":
			return r.entries(m)
		case "Values":
			next = meaning{paths: []object.Path{{}}}
		default:
			for _, p := range m.paths {
				at := p.With(object.Step{Key: key})
				next = next.or(meaning{paths: []object.Path{at}})
				r.found.add(slices.Concat(r.root, at))
			}
		}
		m = next
	}
	return m
}
