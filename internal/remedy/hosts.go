package remedy

// MissingHosts are the hosts that gitmirror needs and may not contact.
type MissingHosts struct {
	Hosts   []string // sorted
	Partial bool     // a chart could not be followed to its archive, so it may need further hosts
}
