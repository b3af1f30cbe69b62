// Package program has what the main functions of the holder, the injector, gitmirror and holdfast share: the version, a check of the
// command line, the way to the API server, and a bound and a quiet log for the end of a program.
package program
