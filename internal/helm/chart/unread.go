package chart

import (
	"errors"
	"maps"
	"text/template"

	"github.com/santhosh-tekuri/jsonschema/v6"

	"github.com/holdfast-gitops/holdfast/internal/helm/search"
)

// A release may have values that no render gets, such as a password in a Secret. Its chart has accepted them, or it would not be
// deployed. So the complaints of the first render are about those values. Any other complaint is about the edit, and counts.

// StandIn is what a render has in place of a value from Options.Unread.
const StandIn = "holdfast-stand-in"

// excuses reports whether a complaint of the chart is about a value from Options.Unread.
func (l *loaded) excuses(complaint string) bool {
	if l.release.Unread != "" && l.firstActions == nil {
		l.missed[complaint] = true
	}
	return l.missed[complaint]
}

// excusesSchema is excuses for each cause of a failed validation.
func (l *loaded) excusesSchema(err error) bool {
	failed, ok := errors.AsType[*jsonschema.ValidationError](err)
	if !ok || len(failed.Causes) == 0 {
		return l.excuses(err.Error())
	}
	for _, cause := range failed.Causes {
		if !l.excusesSchema(cause) {
			return false
		}
	}
	return true
}

// withExcuses returns the functions of a render, with a required and a fail that let excused complaints pass.
func (l *loaded) withExcuses(functions template.FuncMap) template.FuncMap {
	if l.release.Unread == "" {
		return functions
	}
	all := template.FuncMap{
		"required": func(complaint string, value any) (any, error) {
			switch {
			case value != nil && value != "":
				return value, nil
			case l.excuses(complaint):
				return StandIn, nil
			}
			return nil, errors.New("a required value is missing")
		},
		"fail": func(complaint string) (string, error) {
			if l.excuses(complaint) {
				return "", nil
			}
			return "", errors.New("the chart calls fail")
		},
	}
	maps.Copy(all, functions)
	return all
}

// withUnread adds the likely cause to the refusal of a first render.
func (l *loaded) withUnread(refusal *search.Refusal) *search.Refusal {
	if l.release.Unread == "" || l.firstActions != nil || refusal.Code != search.Rejected {
		return refusal
	}
	return rejected("%s without the values of %s, which Holdfast does not read", refusal.Detail, l.release.Unread)
}
