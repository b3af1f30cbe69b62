package render

import (
	"bytes"
	"regexp"
	"slices"
	"strings"

	"github.com/holdfast-gitops/holdfast/internal/object"
	"github.com/holdfast-gitops/holdfast/internal/render/postbuild"
	"github.com/holdfast-gitops/holdfast/internal/yamledit"
)

// Ciphertexts say where the objects of a folder have values that SOPS has encrypted. The live objects have these values
// in the clear, so gitmirror learns them without a key.
type Ciphertexts []sealedPart

// sealedPart has the encrypted values that one file gives to one object.
type sealedPart struct {
	of     object.Identity // its kind and name may be encrypted too
	file   string
	values []object.Leaf
}

// Ciphertexts returns those of documents, patches and generators. It needs no build.
func (s *Snapshot) Ciphertexts() (all Ciphertexts, err error) {
	add := func(of object.Identity, file string, doc map[string]any) {
		delete(doc, "sops")
		isPublic := func(l object.Leaf) bool { return !Encrypted(l.Text) || isName(l.Path) }
		all = append(all, sealedPart{of, file, slices.DeleteFunc(object.LeavesOf(nil, doc), isPublic)})
	}
	for _, o := range s.Objects {
		switch {
		case o.Kind == "Secret" && o.Group == "":
			continue // gitmirror never sees the values of a live one
		case o.Source.Sealed:
			doc, _ := s.Source(o) // it was scanned, and the snapshot keeps an error of the tree
			add(o.Identity, o.File, doc)
		case o.Generated && bytes.Contains(o.built, []byte("ENC[")):
			add(o.Identity, o.File, decodeJSON(o.built))
		}
		for _, p := range o.SealedPatches() {
			doc, _ := yamledit.Decode(p.Text) // SOPS encrypts only mappings
			add(o.Identity, p.File, doc)
		}
	}
	for file := range s.inputs {
		for _, doc := range s.withEncryptedKind(file) {
			add(object.IdentityOf(doc), file, doc)
		}
	}
	return all, s.err
}

// withEncryptedKind returns the documents of a manifest whose kind is encrypted too, as by default. They are no Objects.
func (s *Snapshot) withEncryptedKind(file string) (docs []map[string]any) {
	if !s.Sealed(file) || !s.inputs[file].stray {
		return nil
	}
	text, _ := s.Read(file) // it was scanned, and the snapshot keeps an error of the tree
	chunks, _ := yamledit.Split(text)
	for _, chunk := range chunks {
		doc, _ := yamledit.Decode(chunk)
		if Encrypted(object.IdentityOf(doc).Kind) {
			docs = append(docs, doc)
		}
	}
	return docs
}

// SealedPatches returns the encrypted patches that may be for an object.
func (o *Object) SealedPatches() (patches []*Patch) {
	for _, l := range o.Layer.Chain() {
		for i := range l.Patches {
			if p := &l.Patches[i]; p.Sealed && p.MayMatch(o) {
				patches = append(patches, p)
			}
		}
	}
	return patches
}

// isName reports whether a path leads to the identity of an object, or to the name of a list element. SOPS encrypts these
// too by default, but other objects must be able to name them.
func isName(p object.Path) bool {
	return object.Identifies(p) || len(p) > 1 && p[len(p)-2].InList() && p[len(p)-1].Key == "name"
}

// HasKind reports whether an object of that kind may have an encrypted value.
func (cs Ciphertexts) HasKind(group, kind string) bool {
	return slices.ContainsFunc(cs, func(part sealedPart) bool { return part.isOfKind(group, kind) })
}

func (part sealedPart) isOfKind(group, kind string) bool {
	return mayDecryptTo(part.of.Kind, kind) && (part.of.Group == group || Encrypted(part.of.Kind))
}

func (part sealedPart) isOf(live object.Identity) bool {
	stem, _ := Stem(part.of.Name)
	liveStem, _ := Stem(live.Name)
	return part.isOfKind(live.Group, live.Kind) && (mayDecryptTo(part.of.Name, live.Name) || postbuild.MayBecome(stem, liveStem))
}

// Substitutes returns the texts that a live object has in the place of encrypted values, if they are long enough to be
// secrets.
func (cs Ciphertexts) Substitutes(live map[string]any) (all []postbuild.Substitute) {
	id := object.IdentityOf(live)
	for _, part := range cs {
		if !part.isOf(id) {
			continue
		}
		for _, l := range object.LeavesOf(nil, object.Sanitize(live)) {
			if !slices.ContainsFunc(part.values, func(value object.Leaf) bool { return decryptsTo(value, l) }) {
				continue
			}
			for _, text := range secretTexts(l.Text) {
				if secret, long := postbuild.Decrypted(part.file, text); long {
					all = append(all, secret)
				}
			}
		}
	}
	return all
}

// credential finds the value in a line that sets a password or a variable. Other settings, such as "pullPolicy: IfNotPresent",
// have values that many objects share.
var credential = regexp.MustCompile(`(?i)(?:password|passwd|token|(?:api|access|secret)_?key|\bvalue)"?\s*[:=]\s*["']?([^\s"',}]+)`)

// secretTexts returns the parts of a decrypted text that may show up elsewhere. Users copy lines of a configuration file, and a
// chart puts the values of such a file into its objects.
func secretTexts(decrypted string) (texts []string) {
	for line := range strings.Lines(decrypted) {
		texts = append(texts, line)
		for _, match := range credential.FindAllStringSubmatch(line, -1) {
			texts = append(texts, match[1])
		}
	}
	return texts
}

// decryptsTo reports whether a live leaf stands in the place of an encrypted one. If names on the way are encrypted, only
// their lengths and that of the value tell the elements of a list apart.
func decryptsTo(encrypted, live object.Leaf) bool {
	if slices.Equal(encrypted.Path, live.Path) {
		return encrypted.Text != live.Text // else the applier does not decrypt it
	}
	sameStep := func(a, b object.Step) bool { return a.Key == b.Key && mayDecryptTo(a.Name, b.Name) }
	return slices.EqualFunc(encrypted.Path, live.Path, sameStep) && mayDecryptTo(encrypted.Text, live.Text)
}
