package ledger

import (
	"errors"
	"fmt"
	"slices"

	"weir/ledger/layout"
	"weir/ledger/pages"
	"weir/ledger/store"
)

// Open loads the newest durable checkpoint of a store, verified by its page ids and its app
// hash. If the newest is damaged it falls back to the one before, and Damage tells why; the
// blocks above it have to be executed again. An empty store gives an empty ledger. The store
// stays the caller's to close.
//
// Errors: ErrCorrupt when checkpoints exist but none can be loaded; those of the store.
func Open(kv store.KV, opts Options) (*Ledger, error) {
	if opts.Versions <= 0 {
		opts.Versions = VersionsDefault
	}
	if opts.CrashPoint == nil {
		opts.CrashPoint = func(string) {}
	}
	if opts.CacheBytes <= 0 {
		opts.CacheBytes = layout.CacheBytesDefault
	}
	l := &Ledger{
		kv: kv, opts: opts, batchSize: batchSize,
		cache:      layout.NewCache(kv, opts.CacheBytes-opts.CacheBytes/stateShare),
		stateCache: layout.NewStateCache(opts.CacheBytes / stateShare),
		logs:       layout.NewLogCache(),
	}
	l.durable.Store(&durable{version: newVersion()})
	l.recent.Store(new([]*layout.Changes))
	kept, err := layout.ReadFloors(kv)
	if err != nil {
		return nil, err
	}
	l.floors.Store(&kept)
	heights, err := Checkpoints(kv)
	if err != nil {
		return nil, err
	}
	if opts.Below > 0 {
		n, _ := slices.BinarySearch(heights, opts.Below)
		heights = heights[:n]
	}
	var failures []error
	for _, height := range slices.Backward(heights) {
		err := l.load(height)
		if err == nil {
			break
		}
		if !layout.IsDamage(err) {
			return nil, err
		}
		failures = append(failures, fmt.Errorf("checkpoint of height %d: %w", height, err))
	}
	if len(failures) > 0 && len(failures) == len(heights) {
		return nil, fmt.Errorf("%w: no checkpoint can be loaded: %w", layout.ErrCorrupt,
			errors.Join(failures...))
	}
	l.damage = errors.Join(failures...)
	l.trimmed = l.Durable()
	l.publish(l.durable.Load().version, 0)
	if opts.ReadOnly {
		return l, nil
	}
	if err := cutAbove(kv, l.Durable()); err != nil {
		return nil, err
	}
	if err := l.prune(); err != nil {
		return nil, err
	}
	l.journal = newJournal(l.Durable())
	l.packBeside()
	return l, nil
}

// Checkpoints lists the heights of the checkpoints in a store that are whole, ascending: a ledger
// can go on from each.
func Checkpoints(kv store.KV) ([]uint64, error) {
	heights, err := layout.Checkpoints(kv)
	if err != nil {
		return nil, err
	}
	kept, err := layout.ReadFloors(kv)
	if err != nil {
		return nil, err
	}
	whole, _ := slices.BinarySearch(heights, kept[layout.JournalUnit].At)
	return heights[whole:], nil
}

// load reads one checkpoint and makes it the durable state. Trees are opened by their root
// pages, operator states by their inner ones; all other pages are verified when they are read.
func (l *Ledger) load(height uint64) error {
	r, err := l.record(height)
	if err != nil {
		return err
	}
	v, err := l.version(r)
	if err != nil {
		return err
	}
	states := map[Unit]*pages.State{}
	for i := range r.Units {
		u := &r.Units[i]
		if !u.Unit.IsState() {
			continue
		}
		states[u.Unit], err = pages.OpenState(u.State, &layout.StateKeeper{KV: l.kv})
		if err == nil && states[u.Unit].Root() != u.Root {
			err = fmt.Errorf("%w: the pages of the state do not match its root hash", layout.ErrCorrupt)
		}
		if err != nil {
			return fmt.Errorf("unit %x: %w", u.Unit[:], err)
		}
	}
	l.durable.Store(&durable{version: v, states: states})
	return nil
}

// opener opens what the ledger's store holds.
func (l *Ledger) opener() layout.Opener {
	return layout.Opener{KV: l.kv, Cache: l.cache, Logs: l.logs}
}

// record reads the record of a checkpoint.
//
// Errors: ErrCorrupt, those of the store.
func (l *Ledger) record(height uint64) (*layout.Record, error) { return l.opener().Record(height) }

// version opens what a record describes.
func (l *Ledger) version(r *layout.Record) (v *Version, err error) {
	v = &Version{height: r.Height, time: r.Time}
	v.top, v.contents, err = l.opener().Open(r, *l.floors.Load())
	return v, err
}

// LogSource reads the records and hashes of a log.
func (l *Ledger) logSource(u Unit) layout.LogSource { return l.opener().LogSource(u) }

// stateShare is the part of Options.CacheBytes that pages of operator state may take.
const stateShare = 8
