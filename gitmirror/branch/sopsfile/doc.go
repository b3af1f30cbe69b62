// Package sopsfile opens and edits the SOPS files that have Secrets. It is the only package that sees their values.
//
// Open turns such a file into a plain one with masks, which packages render and writeback treat like any other. Seal takes the
// edited plain file, and changes the lines of the edited values, the MAC and the time in the real one. It keeps the data key, so
// each recipient can still open the file, also one with a key of a cloud or of PGP.
//
// The sops library reads the format and encrypts the values. Its key services are never called, because they start programs and
// contact addresses that a file names: filippo.io/age opens the data key. No error of this package quotes a file or a value.
package sopsfile
