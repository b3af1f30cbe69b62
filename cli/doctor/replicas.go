package doctor

import (
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"

	"github.com/holdfast-gitops/holdfast/internal/inject"
	"github.com/holdfast-gitops/holdfast/internal/remedy"
)

// witnesses returns the names of the pods that gitmirror should have. It returns nil with one replica, or if p is nil.
func (p *Program) witnesses() (names []string) {
	if p == nil {
		return nil
	}
	for peer := range strings.SplitSeq(p.flag("peers"), ",") {
		if name, _, ok := strings.Cut(peer, "="); ok {
			names = append(names, name)
		}
	}
	return names
}

// replicas only warns of a witness that is down, because the other one does all the work.
func (f Facts) replicas() Check {
	p := f.Gitmirror
	if !p.runs() {
		return skipped(onlyGitmirrorKnows)
	}
	c := Check{Summary: "both pods of gitmirror are ready"}
	switch {
	case len(f.LacksServices) > 0:
		for _, name := range f.LacksServices {
			c.add(f.putBack(remedy.Problemf("the Service %s does not exist, so the API server and the other replica do not reach that pod", name)))
		}
	case int(p.Replicas) < len(p.witnesses()):
		c.warn(f.scaledDown(p))
	default:
		for _, name := range p.witnesses() {
			problem := p.witnessDown(name)
			if problem != nil {
				c.warn(problem)
			}
		}
	}
	return c
}

// witnessDown returns the problem of one of gitmirror's pods, or nil if it is ready.
func (p *Program) witnessDown(name string) *remedy.Problem {
	const down = "a restart of gitmirror can lose authors, because pod %s %s"
	kubectl := "kubectl -n " + p.Namespace
	hasName := func(pod corev1.Pod) bool { return pod.Name == name }
	i := slices.IndexFunc(p.Pods, hasName)
	switch {
	case slices.ContainsFunc(p.Leaving, hasName):
		return remedy.Problemf(down, name, "is being deleted").
			Mend("wait for the next pod. If its node is lost, delete the Node, because Kubernetes starts none before that", kubectl+" get pod "+name+" -o wide")
	case i < 0:
		return remedy.Problemf(down, name, "does not exist").Mend("correct what the Events name", kubectl+" describe "+p.Ref())
	case !inject.IsReady(p.Pods[i]):
		return remedy.Problemf(down, name, "is not ready"+whyNotReady(p.Pods[i:i+1], "gitmirror")).
			Mend("correct what its Events or its log name", kubectl+" describe pod "+name, kubectl+" logs "+name)
	}
	return nil
}
