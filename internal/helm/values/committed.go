package values

import (
	"fmt"
	"slices"
	"strings"

	"github.com/holdfast-gitops/holdfast/internal/object"
	"github.com/holdfast-gitops/holdfast/internal/render"
	"github.com/holdfast-gitops/holdfast/internal/render/postbuild"
)

// Committed returns the live layers of a HelmRelease with the values that a folder has for them. Where Git has a variable or an
// encrypted text, the live value stays.
func (all Layers) Committed(folder *render.Snapshot) (Layers, error) {
	for i := range all {
		l := all[i]
		inGit := InFolder(folder, l.document)
		if l.content == nil || inGit == nil {
			continue
		}
		document, err := folder.Content(inGit)
		if IsFinal(err) {
			continue
		}
		if err != nil {
			return nil, err
		}
		committed, has := object.Lookup(document, l.at)
		live, _ := object.Lookup(l.content, l.at)
		content, err := object.Apply(object.Copy(l.content), object.Change{Path: l.at, Value: revealed(committed, live), Remove: !has})
		if err != nil {
			return nil, err
		}
		all = all.with(l.withContent(object.MapOf(content)))
	}
	return all, nil
}

// isHidden reports whether Flux may replace a part of a value, or of a key in it.
func isHidden(value any) bool {
	return slices.ContainsFunc(object.TextsOf(nil, value), func(l object.Leaf) bool {
		return strings.Contains(l.Text, "${") || strings.Contains(l.Text, "ENC[")
	})
}

// revealed returns a committed value whose hidden parts are those of the live one. It returns live if it cannot pair them.
func revealed(committed, live any) any {
	if !isHidden(committed) {
		return committed
	}
	switch committed := committed.(type) {
	case map[string]any:
		return revealedMap(committed, object.MapOf(live))
	case []any:
		elements, _ := live.([]any)
		if list, ok := revealedList(committed, elements); ok {
			return list
		}
	case string:
		text, isText := live.(string)
		if lines, ok := revealedList(linesOf(committed), linesOf(text)); ok && isText {
			return fmt.Sprint(lines...)
		}
	}
	return live
}

func revealedMap(committed, live map[string]any) map[string]any {
	out := map[string]any{}
	for key, value := range committed {
		if isHidden(key) {
			return live
		}
		if _, isLive := live[key]; isLive || !isHidden(value) {
			out[key] = revealed(value, live[key])
		}
	}
	return out
}

// revealedList pairs the hidden elements with live ones, in order. It reports false if one has none.
func revealedList(committed, live []any) (list []any, ok bool) {
	unpaired := slices.DeleteFunc(slices.Clone(live), func(element any) bool {
		return !isHidden(element) && slices.ContainsFunc(committed, func(plain any) bool { return object.SameValue(plain, element) })
	})
	for _, element := range committed {
		if !isHidden(element) {
			list = append(list, element)
			continue
		}
		i := slices.IndexFunc(unpaired, func(candidate any) bool { return mayBecome(element, candidate) })
		if i < 0 {
			return nil, false
		}
		value := unpaired[i]
		if object.MapOf(element) != nil {
			value = revealed(element, value)
		}
		list, unpaired = append(list, value), unpaired[i+1:]
	}
	return list, true
}

// mayBecome reports whether a live element may come from a hidden one, by its name or its text.
func mayBecome(hidden, live any) bool {
	if text, isText := hidden.(string); isText {
		return postbuild.MayBecome(text, fmt.Sprint(live))
	}
	return postbuild.MayBecome(object.NameOf(hidden), object.NameOf(live))
}

func linesOf(text string) (lines []any) {
	for line := range strings.Lines(text) {
		lines = append(lines, line)
	}
	return lines
}
