package search

import (
	"slices"
	"strings"

	"github.com/holdfast-gitops/holdfast/internal/object"
)

// image is a reference such as registry.example/web:1.2@sha256:….
type image struct{ name, tag, digest string }

func parseImage(text string) image {
	var ref image
	ref.name, ref.digest, _ = strings.Cut(text, "@")
	if i := strings.LastIndexByte(ref.name, ':'); i > strings.LastIndexByte(ref.name, '/') {
		ref.name, ref.tag = ref.name[:i], ref.name[i+1:]
	}
	return ref
}

// images sets the parts of an image in a value named tag and in its siblings.
func (p *proposer) images() {
	if lastKey(p.Path) != "image" || textOf(p.Value) == "" {
		return
	}
	old, new := parseImage(textOf(p.Old)), parseImage(textOf(p.Value))
	for _, tag := range slices.Concat(p.named("tag"), p.named("version"), p.unsetTags()) {
		if object.MapOf(tag.value) != nil {
			continue
		}
		switch text := parseImage(":" + textOf(tag.value)).tag; {
		case text == old.tag:
			tag.score += 2 * forKnownWord
		case !strings.Contains(old.tag, text):
			tag.score += forDisabled
		}
		if !slices.Contains(tag.key(), "tag") {
			tag.score += forOtherForm
		}
		for i, name := range p.nameChanges(tag, old, new) {
			for j, version := range p.versionChanges(tag, old, new) {
				p.add(tag.score-i-j, slices.Concat(name, version)...)
			}
		}
	}
}

// unsetTags returns the places for a tag beside the name of the old image. A chart may have that value only as a comment, and
// give the whole map to a named template.
func (p *proposer) unsetTags() (tags []node) {
	for _, name := range p.subject.images {
		n, isUnset := unsetNode(p.merged, name[:len(name)-1].With(object.Step{Key: "tag"}))
		if isUnset && lastKey(name) != "image" {
			n.score = p.score(n, n.key())
			tags = append(tags, n)
		}
	}
	return tags
}

// sibling returns the node beside n whose key ends in the first of these words that any has.
func (p *proposer) sibling(n node, words ...string) (node, bool) {
	last := len(n.path) - 1
	for _, w := range words {
		for _, other := range p.nodes {
			isBeside := len(other.path) == len(n.path) && slices.Equal(other.path[:last], n.path[:last])
			if key := other.key(); isBeside && len(key) > 0 && key[len(key)-1] == w && object.MapOf(other.value) == nil {
				return other, true
			}
		}
	}
	return node{}, false
}

// nameChanges returns the ways to write the name of the new image beside a tag.
func (p *proposer) nameChanges(tag node, old, new image) [][]object.Change {
	if old.name == new.name {
		return [][]object.Change{nil}
	}
	repository, ok := p.sibling(tag, "repository", "image", "name")
	if !ok {
		return nil
	}
	var ways [][]object.Change
	if rest, ok := changeOf(old.name, new.name).replacement(textOf(repository.value)); ok {
		ways = append(ways, []object.Change{{Path: repository.path, Value: rest}})
	}
	if registry, ok := p.sibling(tag, "registry"); ok {
		if host, rest, ok := strings.Cut(new.name, "/"); ok {
			ways = append(ways, []object.Change{{Path: registry.path, Value: host}, {Path: repository.path, Value: rest}})
		}
		ways = append(ways, []object.Change{{Path: registry.path, Value: ""}, {Path: repository.path, Value: new.name}})
	}
	return append(ways, []object.Change{{Path: repository.path, Value: new.name}})
}

// tagsFor returns the values that may give the new tag, in place of a value with this text. The chart may add a prefix or a
// suffix. An empty value does not show which, so it is tried without each that both tags have.
func tagsFor(text string, old, new image) []string {
	if value, ok := changeOf(old.tag, new.tag).replacement(text); ok {
		return []string{value}
	}
	tags := []string{new.tag}
	if text != "" {
		return tags
	}
	for i := len(new.tag) - 1; i > 0; i-- {
		if new.tag[i] == '-' && strings.HasSuffix(old.tag, new.tag[i:]) {
			tags = append(tags, new.tag[:i])
		}
	}
	if digit := strings.IndexAny(new.tag, "0123456789"); digit > 0 && strings.HasPrefix(old.tag, new.tag[:digit]) {
		for _, tag := range tags {
			tags = append(tags, tag[min(digit, len(tag)):])
		}
	}
	return tags
}

// versionChanges returns the ways to write the tag and the digest of the new image.
func (p *proposer) versionChanges(tag node, old, new image) (ways [][]object.Change) {
	text := parseImage(":" + textOf(tag.value)).tag
	if old.tag == new.tag && text == textOf(tag.value) {
		return p.digestChanges(tag, nil, old, new)
	}
	for _, value := range tagsFor(text, old, new) {
		ways = append(ways, p.digestChanges(tag, []object.Change{{Path: tag.path, Value: value}}, old, new)...)
	}
	return ways
}

// digestChanges returns the ways to write the digest of the new image, together with a change of the tag.
func (p *proposer) digestChanges(tag node, newTag []object.Change, old, new image) [][]object.Change {
	if old.digest == "" && new.digest == "" {
		return [][]object.Change{newTag}
	}
	inTag := []object.Change{{Path: tag.path, Value: strings.TrimSuffix(new.tag+"@"+new.digest, "@")}}
	digest, ok := p.sibling(tag, "digest", "sha256")
	if !ok || strings.Contains(textOf(tag.value), "@") {
		return [][]object.Change{inTag}
	}
	return [][]object.Change{
		slices.Concat(newTag, []object.Change{{Path: digest.path, Value: new.digest}}),
		slices.Concat(newTag, []object.Change{{Path: digest.path, Value: strings.TrimPrefix(new.digest, "sha256:")}}),
		inTag,
	}
}
