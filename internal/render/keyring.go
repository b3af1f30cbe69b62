package render

// Keyring opens and edits the SOPS files that have Secrets. Only gitmirror has one. It gives out masks, and never a value. Its errors
// are whole sentences about "the file" that quote nothing from it.
type Keyring interface {
	// MarshalText returns a text that is the same for equal keys, and that does not reveal them.
	MarshalText() ([]byte, error)
}
