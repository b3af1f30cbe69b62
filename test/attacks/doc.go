// Package attacks checks that what the documents say is tested is tested: README.md here lists every story labelled attack,
// and the guide for an install says which versions the tests run with. The stories themselves are in test/e2e, where the world is.
package attacks
