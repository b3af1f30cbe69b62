package writeback

import (
	"fmt"
	"regexp"
	"slices"

	"github.com/holdfast-gitops/holdfast/internal/object"
)

// indivisible matches the maps of a pod that are valid only as a whole: the source of a variable or a volume, a probe, and a hook.
var indivisible = regexp.MustCompile(`\.volumes\[[^]]+\]\.\w+$|[cC]ontainers\[.*\.(valueFrom|\w+Ref|\w+Probe|preStop|postStart|exec|httpGet|tcpSocket|grpc)$`)

// checkFoundation returns an error if a change builds on live fields that Git lacks, as after a revert that is not applied yet. The
// API server would reject the document in each later apply.
func (j *job) checkFoundation(c object.Change) error {
	if c.Remove {
		return nil
	}
	for i := 1; i < len(c.Path); i++ {
		outer := c.Path[:i]
		if object.Has(j.have, outer) {
			continue
		}
		if j.buildsOn(outer, c) {
			return fmt.Errorf("the edit changes a part of %s, which Git does not have; set all of it in Git, or repeat the edit after the next apply", outer)
		}
	}
	if last := len(c.Path) - 1; last > 0 && c.Path[last].Key == "value" {
		source := c.Path[:last].With(object.Step{Key: "valueFrom"})
		if object.Has(j.have, source) && j.wasLiteral(source, c) {
			return fmt.Errorf("the edit sets a value, but Git has %s; change it there, or repeat the edit after the next apply", source)
		}
	}
	return nil
}

// buildsOn reports whether a change is valid only together with the other fields that a map around it had before the edit. Among
// Helm values, that goes for each map inside an element of a list, because Helm adds no defaults there.
func (j *job) buildsOn(outer object.Path, c object.Change) bool {
	if j.Values != nil {
		return c.Old != nil && slices.ContainsFunc(outer[:len(outer)-1], object.Step.InList)
	}
	return indivisible.MatchString(outer.String()) && j.hadLive(outer)
}

// wasLiteral reports whether the variable whose value a change sets had no valueFrom before the edit. source is the path of that field.
func (j *job) wasLiteral(source object.Path, c object.Change) bool {
	if j.Values != nil {
		return c.Old != nil
	}
	return !j.hadLive(source)
}

// hadLive reports whether the live object had a map with fields before the edit.
func (j *job) hadLive(at object.Path) bool {
	value, _ := object.Lookup(object.Before(j.Whole, j.Changes), at)
	return len(object.MapOf(value)) > 0
}
