// Package recent has a cache that keeps what was used last, within bounds of number, size and age.
//
// It reads no clock, so a core can use it. A program that runs for long calls Age once a minute.
package recent

import (
	"sync"

	"github.com/hashicorp/golang-lru/v2/simplelru"
)

// maxAge is how many calls of Age a value outlasts without being used.
const maxAge = 15

// Cache forgets what was used longest ago, when it has too many values or too many bytes. It is safe for concurrent use.
type Cache[K comparable, V any] struct {
	mu     sync.Mutex
	values *simplelru.LRU[K, *entry[V]]
	sizeOf func(V) int
	free   int // bytes
	age    int // how often Age was called
}

type entry[V any] struct {
	value  V
	size   int
	usedAt int // the age of the cache at the last use
}

// New returns a Cache of at least one value. sizeOf returns the bytes of a value.
func New[K comparable, V any](maxValues, maxBytes int, sizeOf func(V) int) *Cache[K, V] {
	c := &Cache[K, V]{sizeOf: sizeOf, free: maxBytes}
	c.values, _ = simplelru.NewLRU(max(maxValues, 1), func(_ K, e *entry[V]) { c.free += e.size }) // only a size below 1 fails
	return c
}

// NewCounted returns a Cache for small values, whose bytes need no bound.
func NewCounted[K comparable, V any](maxValues int) *Cache[K, V] {
	return New[K](maxValues, 0, func(V) int { return 0 })
}

// Get returns the value of a key, and reports whether the cache has it.
func (c *Cache[K, V]) Get(key K) (value V, found bool) {
	c.mu.Lock()
	defer c.mu.Unlock()
	e, found := c.values.Get(key)
	if !found {
		return value, false
	}
	e.usedAt = c.age
	return e.value, true
}

// Add keeps a value. The newest value stays, even if it alone has too many bytes.
func (c *Cache[K, V]) Add(key K, value V) {
	c.mu.Lock()
	defer c.mu.Unlock()
	e := &entry[V]{value: value, size: c.sizeOf(value), usedAt: c.age}
	c.values.Remove(key)
	c.values.Add(key, e)
	c.free -= e.size
	for c.free < 0 && c.values.Len() > 1 {
		c.values.RemoveOldest()
	}
}

// Age forgets the values that were not used during the last 15 calls. For example, each commit brings new versions of some files, and
// the versions before are soon never read again.
func (c *Cache[K, V]) Age() {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.age++
	for {
		_, oldest, found := c.values.GetOldest()
		if !found || c.age-oldest.usedAt <= maxAge {
			return
		}
		c.values.RemoveOldest()
	}
}

// Clear forgets all values.
func (c *Cache[K, V]) Clear() {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.values.Purge()
}
