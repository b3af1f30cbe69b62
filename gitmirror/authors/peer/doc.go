// Package peer lets evidence of authors outlive the process that has received it.
//
// Each process numbers what it hears, in a Log. Each replica keeps asking the others for the entries that it lacks, over mutual TLS.
// A process that stops stores its Log in a Secret, unless a peer has it. That Secret also has the Authority of all replicas.
//
// The package never reads an entry, and adding one never waits for a peer.
package peer
