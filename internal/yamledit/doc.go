// Package yamledit finds the documents of a file, and changes only those bytes that a change names.
//
// It never returns what it has not verified: the edited document must mean the old one plus the changes, and all other
// documents keep their bytes. A change without an exact place is refused by name.
//
// sigs.k8s.io/yaml reads the values, as in Kubernetes clients. go.yaml.in/yaml/v3 gives their places in the text. If the
// two disagree, the edit fails its verification.
package yamledit
