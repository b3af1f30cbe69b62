//go:build cgo

package child

// spareSpace is the address space that a process gets beyond its memory. glibc reserves 72 MiB for each thread.
// The image and the released commands have no cgo.
const spareSpace = 2 << 30

const hasCgo = true
