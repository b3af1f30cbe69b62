package writeback

import (
	"fmt"
	"maps"

	"github.com/holdfast-gitops/holdfast/internal/object"
	"github.com/holdfast-gitops/holdfast/internal/postbuild"
	"github.com/holdfast-gitops/holdfast/internal/render"
)

// withheld is the refusal of a new file, because its object has a secret.
type withheld struct{ refusal }

func (w withheld) Unwrap() error { return w.refusal }

// withhold returns an error if the object of in may get no new file because of a secret.
func (p *plan) withhold(in Intent) error {
	if !in.Create || len(p.secrets) == 0 && !in.Withheld {
		return nil
	}
	if err := postbuild.CheckSecrets(p.secrets, nil, object.WithoutDefaults(in.Whole), in.Object.String()); err != nil {
		return withheld{refusal(err.Error())}
	}
	if in.Withheld {
		return withheld{"it had the value of a variable that may come from a Secret; write its file in Git, or delete it and create it without that value"}
	}
	return nil
}

// Templates returns the templates of all documents that folder has or refers to. With build, it also builds the
// kustomizations that it can, for the variables in their patches and generators.
func (ix *Index) Templates(folder string, r Reading, t render.Tree, build bool) (postbuild.Templates, error) {
	p, err := ix.survey(folder, r, t)
	if err != nil {
		return nil, fmt.Errorf("read folder %s: %w", folder, err)
	}
	if !build {
		return p.templates, nil
	}
	folders := maps.Clone(p.behind)
	for at, k := range p.kustomize.in { // a generator needs no document
		if len(k.generates) > 0 {
			folders[at] = p.behind[at]
		}
	}
	for at, documents := range folders {
		if at == "" || documents > maxBuilt {
			continue
		}
		built, _ := p.objects(at, nil, nil) // if it fails, the documents count alone
		for _, obj := range built {
			p.templates.Add(obj)
		}
	}
	return p.templates, nil
}
