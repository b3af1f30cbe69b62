package chat

import (
	"fmt"
	"strings"
	"testing"

	kustomizev1 "github.com/fluxcd/kustomize-controller/api/v1"
	"github.com/google/go-cmp/cmp"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
)

// In this table, | stands for the space of no width.
func TestTheTextOfAUserStaysText(t *testing.T) {
	for _, row := range []struct{ rule, text, want string }{
		{"a field stays as it is", "Deployment shop/web (spec.replicas)", "Deployment shop/web (spec.replicas)"},
		{"a remedy can be copied", "annotate fluxtrigger/web holdfast.dev/requestedAt=now", "annotate fluxtrigger/web holdfast.dev/requestedAt=now"},
		{"a mention of Slack", "<!channel> <@U024BE7LH>", "‹!channel› ‹@|U024BE7LH›"},
		{"a mention of Mattermost or Discord", "@all @everyone", "@|all @|everyone"},
		{"a link to a channel of Mattermost", "~ops (~town-square) HEAD~1", "~|ops (~|town-square) HEAD~1"},
		{"a mention as an entity", "&#64;all", "&|#64;all"},
		{"a URL", "https://example.com/login", "https:|//example|.com/login"},
		{"a link of Markdown", "[commit](/x)", "[commit]|(/x)"},
		{"a bare domain", "see Example.COM or www.example", "see Example|.COM or www|.example"},
		{"a domain that only begins like an API group", "k8s.io.example.com", "k8s|.io.example|.com"},
		{"a second line could pose as another message", "fix\nbob deleted\r\nall", "fix bob deleted all"},
		{"the direction of the text", "alice\u202e\x00bob", "alicebob"},
		{"a password in a URL", "clone https://bob:hunter2@git.example/a", "clone https:|//git.example/a"},
	} {
		if got := strings.ReplaceAll(plain(row.text), "\u200b", "|"); got != row.want {
			t.Errorf("%s: got %q, want %q", row.rule, got, row.want)
		}
	}
}

func TestALinkIsOnlyAWebAddress(t *testing.T) {
	for address, isKept := range map[string]bool{
		"https://git.example:3000/shop/app/pulls/7": true,
		"https://git.example/x <!channel>":          false,
		"https://git.example/x\n@all":               false,
		"https://bob:hunter2@git.example/x":         false,
		"javascript:alert(1)":                       false,
	} {
		if got := safeLink(address); (got == address) != isKept || !isKept && got != "" {
			t.Errorf("%q gives %q", address, got)
		}
	}
}

func kustomization(name string) *kustomizev1.Kustomization {
	return &kustomizev1.Kustomization{ObjectMeta: metav1.ObjectMeta{Namespace: "flux-system", Name: name}}
}

func TestWhichEventsBecomeOneMessage(t *testing.T) {
	flux := func(name string, reason v1alpha1.Reason, text string) Message {
		return Message{Subject: name, Kustomization: kustomization(name), Reason: reason, Text: text}
	}
	var refusals, expired []Message
	for i := range 12 {
		refusals = append(refusals, flux("shop", "Refused", fmt.Sprint(i)))
		expired = append(expired, Message{Subject: fmt.Sprint("app", i), Reason: "Expired", Text: "no access"})
	}
	for _, row := range []struct {
		rule   string
		events []Message
		want   []string
	}{
		{"the commits of one push", []Message{flux("shop", "Committed", "a"), flux("shop", "Committed", "b")}, []string{"a\nb"}},
		{"each Kustomization has its own Alerts", []Message{flux("shop", "Committed", "a"), flux("bank", "Committed", "b"), flux("shop", "Committed", "c")}, []string{"a\nc", "b"}},
		{"a problem that is back comes after its end", []Message{flux("shop", "Refused", "a"), flux("shop", "Over", "b"), flux("shop", "Refused", "c")}, []string{"a", "b", "c"}},
		{"two GitTargets of one Kustomization say the same", []Message{flux("shop", "Expired", "a"), flux("shop", "Expired", "a")}, []string{"a"}},
		{"a long burst is cut", refusals, []string{"0\n1\n2\n3\n4\n5\n6\n7\n8\n9\nand 2 more"}},
		{"the webhook gets one line for all Applications", expired, []string{"app0, app1, app2, app3, app4, and 7 more: no access"}},
	} {
		var bursts []burst
		for _, m := range row.events {
			bursts = withMessage(bursts, m)
		}
		var got []string
		for _, b := range bursts {
			got = append(got, b.text())
		}
		if diff := cmp.Diff(row.want, got); diff != "" {
			t.Errorf("%s (-want +got):\n%s", row.rule, diff)
		}
	}
}
