package yamledit

import (
	"testing"

	"github.com/holdfast-gitops/holdfast/internal/object"
)

// test/api compares edits of lists with the API server. These rows are about the text, and about what only Git has.
func TestAnEditOfAListKeepsTheRestOfItsText(t *testing.T) {
	const (
		a, b     = "{port: 80, protocol: TCP}", "{port: 81, protocol: TCP}"
		udp      = "{port: 80, protocol: UDP}"
		web, api = "- port: 80 # web\n", "- port: 81 # api\n"
	)
	for _, row := range []struct{ rule, old, new, git, want string }{
		{"an element with a default is removed", a + "," + b, a, web + api, web},
		{"an edited element gets no default", a + "," + b, a + ",{port: 82, protocol: TCP}", web + api, web + "- port: 82 # api\n"},
		{"an element is added between two", a + "," + b, a + ",{port: 9}," + b, web + api, web + "- port: 9\n" + api},
		{"a default is not taken for another value", udp + "," + a, a, "- " + udp + "\n" + web, web},
		{"an element that only Git has stays", a + "," + b, b, web + api + "- port: 9\n", api + "- port: 9\n"},
		{"the keys find an element that Git has changed", a + "," + b, a, web + api + "  host: x\n", web},
		{"that change stays beside an edit", a, "{port: 80, protocol: TCP, ip: z}", web + "  host: x\n", web + "  host: x\n  ip: z\n"},
		{"a new order brings no element of an operator", a + "," + b + ",{port: 9}", "{port: 9}," + b + "," + a, web + api, api + "- port: 80\n"},
		{"a repeated text keeps its comment", "v, v, w", "v, v", "- v # one\n- v # two\n- w\n", "- v # one\n- v # two\n"},
	} {
		t.Run(row.rule, func(t *testing.T) {
			live, err := Decode([]byte("{old: [" + row.old + "], new: [" + row.new + "]}"))
			if err != nil {
				t.Fatal(err)
			}
			c := object.Change{Path: object.Path{{Key: "list"}}, Old: live["old"], Value: live["new"], Keys: []string{"port", "protocol"}}
			file := []byte("list:\n" + row.git)
			for pass := range 2 { // the second one changes nothing
				if file, err = Edit(file, 0, []object.Change{c}); err != nil || string(file) != "list:\n"+row.want {
					t.Fatalf("pass %d: %v\n%s", pass, err, file)
				}
			}
		})
	}
}
