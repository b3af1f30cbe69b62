package fact

import (
	"encoding/json"
	"slices"
	"strings"
	"unique"

	authenticationv1 "k8s.io/api/authentication/v1"
)

// maxSubject bounds a Subject in bytes. A larger one is not kept, because a part of a user may have other rights than the whole.
const maxSubject = 32 << 10

// Subject is a user as the API server's authorizers see them: name, uid, groups and extras. It is JSON, so that facts can be compared.
type Subject string

// controlPlane begins the names of the users that make most requests, and never an edit or an undo.
var controlPlane = []string{"system:kube-", "system:node:", "system:apiserver"}

// SubjectOf returns the subject of a request, for a review of its user's rights. It is empty for the control plane. Equal
// subjects share their memory.
func SubjectOf(user authenticationv1.UserInfo) Subject {
	if slices.ContainsFunc(controlPlane, func(prefix string) bool { return strings.HasPrefix(user.Username, prefix) }) {
		return ""
	}
	text, err := json.Marshal(user)
	if err != nil || len(text) > maxSubject {
		return ""
	}
	return unique.Make(Subject(text)).Value()
}

// User returns the user, and false if the subject is empty.
func (s Subject) User() (authenticationv1.UserInfo, bool) {
	var user authenticationv1.UserInfo
	err := json.Unmarshal([]byte(s), &user)
	return user, err == nil
}
