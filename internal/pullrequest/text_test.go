package pullrequest

import (
	"fmt"
	"strings"
	"testing"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
)

// editsBy returns a summary with one edit for each author.
func editsBy(authors ...string) Summary {
	s := Summary{Target: "shop/web", Folder: "apps"}
	for _, author := range authors {
		s.Edits = append(s.Edits, v1alpha1.ReviewedObject{
			Object: v1alpha1.ObjectReference{Kind: "Deployment", Namespace: "shop", Name: "web"}, Action: v1alpha1.EditUpdate,
			Authors: []string{author}, ChangedFields: v1alpha1.ChangedFields{Fields: []string{"spec.ports[name=http]"}, MoreFields: 2},
		})
	}
	return s
}

func TestATitleIsOnlyText(t *testing.T) {
	for _, row := range []struct{ rule, message, want string }{
		{"the default", " \n", "Live edits of shop/web"},
		{"ordinary text stays", "OPS-1: 50% more for R&D!", "OPS-1: 50% more for R&D!"},
		{"only the first line", "Scale\r\n/merge", "Scale"},
		{"mentions", "for @bob, @@all, _@x", "for @ bob, @ @ all, _@ x"},
		{"references", "Fixes #1, a/b!2, GH-3, &4, ~bug, [issue:5]", "Fixes # 1, a/b! 2, GH- 3, & 4, ~ bug, [ issue:5]"},
		{"a ticket", "Closes: OPS-1", "Closes: (OPS-1)"},
		{"links", "a https://x www.x.org [a](b) <img>", "a https: //x www .x.org [a] (b) < img>"},
		{"entities", "a &commat;b &#x40;b", "a & commat;b & #x40;b"},
		{"orders to CI", "a [skip ci] [ci skip]", "a [ skip ci] [ ci skip]"},
		{"a quick action", "/merge", "Live edits: /merge"},
		{"a draft", "draft: x", "Live edits: draft: x"},
		{"a draft behind an invisible character", "\u200b[WIP] x", "Live edits: [WIP] x"},
		{"a long one ends at a character", strings.Repeat("日", 300), strings.Repeat("日", 66) + "…"},
	} {
		if got := Title(editsBy(), row.message); got != row.want {
			t.Errorf("%s: %q", row.rule, got)
		}
	}
}

func TestABodyQuotesAuthorsObjectsAndFields(t *testing.T) {
	for author, want := range map[string]string{
		"alice@example.org": "- Update `Deployment shop/web` by `alice@example.org`: `spec.ports[name=http]` and 2 more\n",
		"`\n/merge @bob":    "Authors:\n\n- `' /merge @ bob`\n",
		"\n" + endMark:      "- `< !-- holdfast: end -->`\n",
		"\t":                "by ?:",
	} {
		if got := Body("", editsBy(author)); !strings.Contains(got, want) {
			t.Errorf("want %q in:\n%s", want, got)
		}
	}
}

func TestABodyKeepsNotes(t *testing.T) {
	s := editsBy("alice", "bob")
	earlier, part := Body("", editsBy("alice")), Body("", s)
	quoted := "\n> " + strings.ReplaceAll(earlier, "\n", "\n> ")
	for _, row := range []struct{ rule, old, want string }{
		{"around the part", "a\r\n" + earlier + "\r\nb", "a\r\n" + part + "\r\nb"},
		{"without a part", "a", "a\n\n" + part},
		{"after a lost end", beginMark + "\na", beginMark + "\na\n\n" + part},
		{"before a lost beginning", "a\n" + endMark, "a\n" + endMark + "\n\n" + part},
		{"that quote the part", earlier + quoted, part + quoted},
	} {
		if got := Body(row.old, s); got != row.want || Body(got, editsBy("bob", "alice")) != got {
			t.Errorf("%s:\n%s", row.rule, got)
		}
	}
}

func TestALongBodyFitsAndStaysAsTheHostHasStoredIt(t *testing.T) {
	var authors []string
	for i := range 1000 {
		authors = append(authors, fmt.Sprint("user", i))
	}
	s := editsBy(authors...)
	for _, notes := range []int{0, 50000, 64000} {
		body := Body(" \n"+strings.Repeat("x", notes)+"\n", s)
		stored := strings.ReplaceAll(strings.TrimSpace(body), "\n", "\r\n")
		if len(stored) > 65536 || Body(stored, s) != stored || !strings.Contains(body, "more, which the commits name") {
			t.Errorf("with %d bytes of notes: %d bytes, then %d", notes, len(stored), len(Body(stored, s)))
		}
	}
}
