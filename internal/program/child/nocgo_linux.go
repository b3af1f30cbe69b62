//go:build !cgo

package child

// spareSpace is the address space that a process gets beyond its memory. Go reserves that much for its heap at a time.
const spareSpace = 64 << 20

const hasCgo = false
