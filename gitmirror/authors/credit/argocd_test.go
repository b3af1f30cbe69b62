package credit

import "testing"

func TestAValueThatTwoUsersOfArgoCDHaveWrittenIsByTheServer(t *testing.T) {
	alice, bob := by("server", 1), by("server", 2)
	alice.ArgoCDUser, bob.ArgoCDUser = "alice", "bob"
	if got := alice.and(alice).fact(); got.ArgoCDUser != "alice" {
		t.Errorf("alice's two writes are by %+v", got)
	}
	if got := alice.and(bob); got != by("server", 2) {
		t.Errorf("the writes of alice and bob are by %+v", got)
	}
}
