package pull

import (
	"time"

	"github.com/opencontainers/go-digest"

	"github.com/holdfast-gitops/holdfast/internal/recent"
)

const maxAnswers = 4096

// cache keeps each archive once, by its digest. It gives one out only for the key of a pull that has received it. Otherwise
// an index could name the digest of another team's private chart.
type cache struct {
	answers  *recent.Cache[digest.Digest, answer] // by the key of a pull
	archives *recent.Cache[digest.Digest, []byte]
}

// answer is what a repository has given, and when.
type answer struct {
	archive digest.Digest
	at      time.Time
}

func newCache(maxBytes int) *cache {
	return &cache{
		answers:  recent.NewCounted[digest.Digest, answer](maxAnswers),
		archives: recent.New[digest.Digest](maxAnswers, maxBytes, func(archive []byte) int { return len(archive) }),
	}
}

// get returns the archive for a key and the time of its pull, or nil.
func (c *cache) get(key digest.Digest) ([]byte, time.Time) {
	known, _ := c.answers.Get(key)
	archive, _ := c.archives.Get(known.archive)
	return archive, known.at
}

// add keeps an archive. To make room, it drops those that were not used for the longest time.
func (c *cache) add(key digest.Digest, archive []byte, now time.Time) {
	sum := digest.FromBytes(archive)
	c.archives.Add(sum, archive)
	c.answers.Add(key, answer{archive: sum, at: now})
}
