package peer

import (
	"bytes"
	"compress/gzip"
	"context"
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"io"
	"maps"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/util/retry"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

// The keys of the Secret.
const (
	authorityKey = "authority.pem"
	evidenceKey  = "evidence.json.gz" // a batch
)

const (
	maxStored    = 512 << 10 // bytes; a Secret holds twice as many
	openWithin   = 30 * time.Second
	loadWithin   = 2 * time.Second
	storeWithin  = 5 * time.Second
	recheckEvery = 10 * time.Second
	storeEvery   = time.Second
)

// Secret is the one that the replicas share. It must exist.
type Secret struct {
	Name   types.NamespacedName
	Client client.Client // without a cache
}

// shelf is what a process knows of the Secret.
type shelf struct {
	busy      chan struct{} // a lock for the other fields, with a bounded wait
	authority *Authority
	taken     [sha256.Size]byte // of the stored evidence that the Log has
	takenAt   time.Time
}

// keepSecret checks the Secret until ctx ends. While a process stops without a peer, it stores each second, because its successor
// may read the Secret as soon as the Lease is free.
func (l *Log) keepSecret(ctx context.Context, stopping <-chan struct{}) {
	due := time.NewTicker(recheckEvery)
	defer due.Stop()
	var stored progress
	stops := false
	for {
		select {
		case <-ctx.Done():
			return
		case <-stopping:
			stopping, stops = nil, true
			due.Reset(storeEvery)
		case <-due.C:
		}
		known := l.progress()
		switch {
		case !stops:
			l.load(ctx)
		case !slices.ContainsFunc(l.peers, (*replica).answers) && !maps.Equal(known, stored):
			l.store(ctx)
			stored = known
		}
	}
}

// load takes the evidence in the Secret, and removes it there when it has expired.
func (l *Log) load(ctx context.Context) {
	err := l.updateSecret(ctx, loadWithin, func(stored []byte) []byte {
		l.takeStored(stored)
		if time.Since(l.shelf.takenAt) > Lasts {
			return nil
		}
		return stored
	})
	if err != nil && ctx.Err() == nil {
		l.options.Log.Error(err, "stored evidence of authors cannot be read")
	}
}

// store adds the Log to the evidence in the Secret.
func (l *Log) store(ctx context.Context) {
	err := l.updateSecret(ctx, storeWithin, func(stored []byte) []byte {
		l.takeStored(stored)
		packed := pack(l.batchAfter(nil))
		l.shelf.taken, l.shelf.takenAt = sha256.Sum256(packed), time.Now()
		return packed
	})
	if err != nil && ctx.Err() == nil {
		l.options.Log.Error(err, "the last edits may lose their authors")
	}
}

func (l *Log) takeStored(stored []byte) {
	sum := sha256.Sum256(stored)
	if len(stored) == 0 || sum == l.shelf.taken {
		return
	}
	l.shelf.taken, l.shelf.takenAt = sum, time.Now()
	b, err := unpack(stored)
	if err != nil {
		l.options.Log.Error(err, "stored evidence of authors is damaged, and is ignored", "secret", l.options.Secret.Name)
		return
	}
	l.take(b)
}

// updateSecret replaces the stored evidence by what change returns. The Authority in the Secret wins over that of the process,
// which is written only if the Secret has none.
func (l *Log) updateSecret(ctx context.Context, within time.Duration, change func(stored []byte) []byte) error {
	ctx, cancel := context.WithTimeout(ctx, within)
	defer cancel()
	place := l.options.Secret
	select {
	case l.shelf.busy <- struct{}{}:
		defer func() { <-l.shelf.busy }()
	case <-ctx.Done():
		return fmt.Errorf("wait for Secret %s: %w", place.Name, ctx.Err())
	}
	err := retry.RetryOnConflict(retry.DefaultRetry, func() error {
		var secret corev1.Secret
		if err := place.Client.Get(ctx, place.Name, &secret); err != nil {
			return err
		}
		authority, err := l.chooseAuthority(secret.Data[authorityKey])
		if err != nil {
			return err
		}
		data := map[string][]byte{}
		maps.Copy(data, secret.Data)
		data[authorityKey] = authority.text
		data[evidenceKey] = change(data[evidenceKey])
		if len(data[evidenceKey]) == 0 {
			delete(data, evidenceKey)
		}
		if !maps.EqualFunc(data, secret.Data, bytes.Equal) {
			secret.Data = data
			if err := place.Client.Update(ctx, &secret); err != nil {
				return err
			}
		}
		return l.trust(authority)
	})
	if err != nil {
		return fmt.Errorf("get and update Secret %s of --witness-secret: %w", place.Name, err)
	}
	return nil
}

func (l *Log) chooseAuthority(stored []byte) (*Authority, error) {
	if found, err := parseAuthority(stored); err == nil {
		return found, nil
	}
	if l.shelf.authority != nil {
		return l.shelf.authority, nil
	}
	return NewAuthority()
}

func (l *Log) trust(a *Authority) error {
	if l.shelf.authority != nil && bytes.Equal(a.text, l.shelf.authority.text) {
		return nil
	}
	config, err := a.mutualTLS()
	if err != nil {
		return err
	}
	if err := l.options.Trust(a); err != nil {
		return err
	}
	l.tls.Store(config)
	l.shelf.authority = a
	return nil
}

// pack returns the newest part of a batch that fits into the Secret.
func pack(b batch) []byte {
	for {
		var packed bytes.Buffer
		w, _ := gzip.NewWriterLevel(&packed, gzip.BestSpeed) // the level is valid
		_ = json.NewEncoder(w).Encode(b)                     // the bodies are JSON, and a buffer does not fail
		_ = w.Close()
		if packed.Len() <= maxStored {
			return packed.Bytes()
		}
		b.halve()
	}
}

func unpack(packed []byte) (b batch, err error) {
	r, err := gzip.NewReader(bytes.NewReader(packed))
	if err != nil {
		return b, err
	}
	err = json.NewDecoder(io.LimitReader(r, maxMessage)).Decode(&b)
	return b, err
}
