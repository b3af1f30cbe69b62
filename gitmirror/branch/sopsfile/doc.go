// Package sopsfile opens and edits the SOPS files that have Secrets. It is the only package that sees their values.
//
// Open gives the Secrets of a file with masks. Edit takes masks, and changes only the lines of their keys, of the MAC and of the time.
// It keeps the data key, so each recipient can still open the file, also one with a key of a cloud or of PGP.
//
// The sops library reads the format, encrypts the values and computes the MAC. Its key services are never called, because they start
// programs and contact addresses that a file names: filippo.io/age opens the data key. No error of this package quotes a file or a value.
package sopsfile
