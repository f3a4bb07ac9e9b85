package ledger

import (
	"slices"
	"sync"

	"weir/ledger/layout"
)

// PastsMax is the number of reconstructed past versions that are cached. A read at or after a
// cached height starts from that version, so reading consecutive heights costs only each block's
// changes. Versions that go unused for two checkpoints are evicted.
const PastsMax = 16

// pastCache is an LRU cache of reconstructed versions, with the most recently used first.
type pastCache struct {
	mu      sync.Mutex
	entries []cachedVersion
}

type cachedVersion struct {
	*Version
	walked bool   // created by After; its successor replaces it
	used   uint64 // the ledger's height at the last use
}

// At returns the version at a height. Recent versions are in memory; others within the retained
// window are reconstructed from the store. Reading a past version panics with a Fault if the store
// is damaged.
//
// Errors: ErrOutside, ErrCorrupt, errors of the store.
func (l *Ledger) At(height uint64) (*Version, error) { return l.at(height, nil) }

// After returns the version that follows v. It is like At, but meant for sequential reads: only the
// latest version of such a sequence stays cached.
//
// Errors: as for At.
func (l *Ledger) After(v *Version) (*Version, error) { return l.at(v.height+1, v) }

func (l *Ledger) at(height uint64, walked *Version) (*Version, error) {
	// load before the checkpoint records: changes leave recent only once stored
	recent := *l.recent.Load()
	versions := *l.versions.Load()
	latest := versions[len(versions)-1]
	if height > latest.height {
		return nil, ErrOutside
	}
	if v := l.inMemory(height); v != nil {
		return v, nil
	}
	if height < l.horizon.Load() { // the cache may still have it
		return nil, ErrOutside
	}
	checkpoint, err := l.checkpointOf(height)
	if err != nil {
		return nil, err
	}
	near := l.pasts.nearest(height, checkpoint, latest.height)
	if near != nil && near.height == height {
		return near, nil
	}
	p := &past{l: l, recent: recent, latest: latest, done: map[Unit]*layout.Content{}}
	if near != nil {
		p.from, p.begun = near.past.from, near.past.known(near.height)
	} else {
		if p.from, err = l.before(height); err != nil {
			return nil, err
		}
		near = p.from
	}
	v, err := p.open(near, height)
	if err != nil {
		return nil, err
	}
	l.pasts.add(cachedVersion{v, walked != nil, latest.height}, walked, l.versionBytes())
	return v, nil
}

// nearest returns the highest cached version at or below height that was reconstructed from the
// given checkpoint, or nil.
func (p *pastCache) nearest(height, checkpoint, now uint64) *Version {
	p.mu.Lock()
	defer p.mu.Unlock()
	best := -1
	for i, v := range p.entries {
		if v.past.from.height == checkpoint && v.height <= height &&
			(best < 0 || v.height > p.entries[best].height) {
			best = i
		}
	}
	if best < 0 {
		return nil
	}
	found := p.entries[best]
	found.used = now
	p.entries = slices.Insert(slices.Delete(p.entries, best, best+1), 0, found)
	return found.Version
}

// add caches a version. It replaces before if that was also created by After. It evicts the
// least recently used versions whose own pages exceed limit, but keeps minVersions.
func (p *pastCache) add(v cachedVersion, before *Version, limit int64) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.entries = slices.DeleteFunc(p.entries,
		func(o cachedVersion) bool { return o.walked && o.Version == before })
	if len(p.entries) == PastsMax {
		p.entries = slices.Delete(p.entries, PastsMax-1, PastsMax)
	}
	p.entries = slices.Insert(p.entries, 0, v)
	for i, e := range p.entries {
		if limit -= e.past.copied.Load(); limit < 0 && i >= minVersions {
			p.entries = slices.Delete(p.entries, i, len(p.entries))
			break
		}
	}
}

// evict removes the versions that were last used at or below the given ledger height.
func (p *pastCache) evict(height uint64) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.entries = slices.DeleteFunc(p.entries, func(v cachedVersion) bool { return v.used <= height })
}
