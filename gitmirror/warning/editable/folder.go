package editable

import (
	"slices"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	"github.com/holdfast-gitops/holdfast/gitmirror/target"
	"github.com/holdfast-gitops/holdfast/internal/object"
	"github.com/holdfast-gitops/holdfast/internal/render"
)

// Folder is what a snapshot shows without a chart and without a further build.
type Folder struct {
	Findings    []Finding
	HasReleases bool

	documents map[object.Identity]bool // of an Application with charts, by group, kind and name
}

// OfFolder returns what a snapshot refuses already. others are the folders of the applier's other GitTargets.
func OfFolder(spec target.Spec, s *render.Snapshot, others []string) Folder {
	f := Folder{HasReleases: len(s.Releases) > 0, documents: map[object.Identity]bool{}}
	named := map[string]bool{}
	add := func(name *v1alpha1.ObjectReference, problem *render.Problem) {
		if !named[problem.Message] {
			named[problem.Message] = true
			f.Findings = append(f.Findings, inFolder(name, problem))
		}
	}
	for _, problem := range s.Omitted {
		isRendered := problem.Code == render.Chart && slices.ContainsFunc(s.Releases, func(r *render.ChartSource) bool { return r.OwnFile() == problem.File })
		isOfOther := !render.Within(spec.Folder, problem.File) && slices.ContainsFunc(others, func(other string) bool { return render.Within(other, problem.File) })
		if !isRendered && !isOfOther {
			add(nil, problem)
		}
	}
	for _, o := range s.Objects {
		f.HasReleases = f.HasReleases || o.Kind == "HelmRelease"
		if len(s.Releases) > 0 {
			f.documents[documentKey(o.Identity)] = true
		}
		if o.Problem != nil && spec.MirrorsRendered(s, o) {
			add(new(o.Reference()), o.Problem)
		}
	}
	return f
}

func inFolder(name *v1alpha1.ObjectReference, problem *render.Problem) Finding {
	found := Finding{UneditablePart: partOf(name, v1alpha1.UneditableFolder, problem)}
	for _, host := range problem.Hosts {
		found.Cause, found.Hosts = v1alpha1.UneditableHostNotListed, append(found.Hosts, v1alpha1.MissingHost{Host: host})
	}
	return found
}

// documentKey leaves out the namespace and the hash of a generator, because those of a live object may differ from Git's.
func documentKey(id object.Identity) object.Identity {
	stem, _ := render.Stem(id.Name)
	return object.Identity{Group: id.Group, Kind: id.Kind, Name: stem}
}

func (f Folder) hasDocument(id object.Identity) bool { return f.documents[documentKey(id)] }

// mayPass reports whether the same commit may give fewer findings later, because a host may answer again.
func (f Folder) mayPass() bool {
	return slices.ContainsFunc(f.Findings, func(found Finding) bool {
		return found.Cause == v1alpha1.UneditableFolder && found.Code == v1alpha1.RefusalCode(render.Remote)
	})
}
