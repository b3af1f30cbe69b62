package main

import (
	"errors"
	"maps"
	"reflect"
	"slices"
)

// triggersFile has the fields that FluxTrigger and ArgoCDTrigger share.
const triggersFile = "triggers.md"

// kindPages returns the pages of the kinds by their file names. The page of a trigger has only the fields that the other
// trigger lacks or describes differently.
func kindPages(kinds []kind) (map[string]string, error) {
	pages := map[string]string{}
	var triggers []kind
	for _, k := range kinds {
		if k.name == "FluxTrigger" || k.name == "ArgoCDTrigger" {
			triggers = append(triggers, k)
			continue
		}
		pages[k.file()] = k.heading() + section("spec", k.spec()) + section("status", k.status())
	}
	if len(triggers) != 2 || !reflect.DeepEqual(triggers[0].status(), triggers[1].status()) {
		return nil, errors.New("the CRDs must have FluxTrigger and ArgoCDTrigger, with the same status")
	}

	shared := sharedFields(triggers[0].spec(), triggers[1].spec())
	shared.Description = "These fields say when to apply, and what an apply does with edits."
	pages[triggersFile] = "# The fields of both triggers\n\n" +
		"[FluxTrigger](fluxtrigger.md) and [ArgoCDTrigger](argocdtrigger.md) have these fields, besides their own.\n" +
		section("spec", shared) + section("status", triggers[0].status())
	for _, k := range triggers {
		pages[k.file()] = k.heading() +
			"\n[The fields of both triggers](" + triggersFile + ") has the rest of the spec, and the whole status.\n" +
			section("spec", withoutFields(k.spec(), shared))
	}
	return pages, nil
}

// sharedFields returns a schema with the fields that are equal in a and b, and are required in both or in neither.
func sharedFields(a, b schema) schema {
	shared := schema{Properties: map[string]schema{}, Required: a.Required}
	for name, field := range a.Properties {
		equallyRequired := slices.Contains(a.Required, name) == slices.Contains(b.Required, name)
		if equallyRequired && reflect.DeepEqual(field, b.Properties[name]) {
			shared.Properties[name] = field
		}
	}
	return shared
}

// withoutFields returns a copy of s that lacks the fields of other.
func withoutFields(s, other schema) schema {
	s.Properties = maps.Clone(s.Properties)
	for name := range other.Properties {
		delete(s.Properties, name)
	}
	return s
}
