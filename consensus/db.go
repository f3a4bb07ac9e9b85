package consensus

import (
	"errors"
	"fmt"
	"runtime"
	"sync"

	cmtdb "github.com/cometbft/cometbft-db"
	cfg "github.com/cometbft/cometbft/config"

	"weir/internal/invariant"
	disk "weir/ledger/store"
)

// cometDB adapts a ledger/store Store, and so any cosmos-db backend, to CometBFT's own database
// interface. SetSync, DeleteSync and WriteSync are synced writes. Once the store has failed or has
// detected corruption, every call returns an error, so that CometBFT stops.
//
// CometBFT closes its stores when a node stops and does not wait for the routines that serve its
// peers, which may read once more. A closed store has nothing for them: pebble would panic.
type cometDB struct {
	kv   *disk.Store
	life *life
}

// life is whether a store is open: held for reading while it is used.
type life struct {
	sync.RWMutex
	closed bool
}

// Errors of a store.
var (
	errClosed = errors.New("consensus: the store is closed")
	errKey    = errors.New("consensus: an empty key")
	errValue  = errors.New("consensus: a nil value")
	errUsed   = errors.New("consensus: the batch was written or closed")
)

// Sizes of each store: CometBFT reads what it wrote last, and that from its own caches.
const (
	storeCache    = 8 << 20
	storeMemTable = 4 << 20
	// Pebble flushes a batch of half its table at once, and under load a block is that large.
	blocksMemTable = 32 << 20
)

var _ cmtdb.DB = cometDB{}

// openStore opens one of CometBFT's stores with the backend that its data directory already uses.
func openStore(c *cfg.DBContext) (cmtdb.DB, error) { return new(Config).openStore(c) }

// openStore opens one of CometBFT's stores with the configured backend.
func (c *Config) openStore(which *cfg.DBContext) (cmtdb.DB, error) {
	o := disk.Options{
		CacheSize: storeCache, MemTableSize: storeMemTable, OpenFiles: c.OpenTables, FS: c.fs,
		OnFailure: c.OnStoreFailure,
	}
	if which.ID == "blockstore" {
		o.MemTableSize = blocksMemTable
	}
	kv, err := disk.Open(c.Backend, which.ID, which.Config.DBDir(), o)
	if err != nil {
		return nil, fmt.Errorf("consensus: %w", err)
	}
	return cometDB{kv, &life{}}, nil
}

// caught returns what CometBFT throws when it cannot read or write a store, as an error.
func caught(err *error) {
	p := recover()
	switch p.(type) { // an invariant.Fault is returned: replaying the WAL can read a damaged ledger
	case runtime.Error, invariant.Violation:
		panic(p)
	}
	if e, ok := p.(error); ok {
		*err = fmt.Errorf("consensus: %w", e)
	} else if p != nil {
		*err = fmt.Errorf("consensus: %v", p)
	}
}

// use runs something on an open store.
func (s cometDB) use(f func() error) error {
	s.life.RLock()
	defer s.life.RUnlock()
	if s.life.closed {
		return errClosed
	}
	return f()
}

// Get returns nil for a key that is absent, and for all keys once the store is closed.
func (s cometDB) Get(key []byte) (value []byte, err error) {
	if len(key) == 0 {
		return nil, errKey
	}
	err = s.use(func() error {
		value, _, err = s.kv.Get(key)
		return err
	})
	if err == errClosed {
		return nil, nil
	}
	return value, err
}

// Has is false for all keys once the store is closed.
func (s cometDB) Has(key []byte) (bool, error) {
	b, err := s.Get(key)
	return b != nil, err
}

func (s cometDB) iterate(start, end []byte, back bool) (cmtdb.Iterator, error) {
	if start != nil && len(start) == 0 || end != nil && len(end) == 0 {
		return nil, errKey
	}
	var i *disk.Iterator
	err := s.use(func() (err error) {
		i, err = s.kv.Iterate(start, end, back)
		return err
	})
	if err != nil {
		return nil, err
	}
	return i, nil
}

func (s cometDB) Iterator(start, end []byte) (cmtdb.Iterator, error) {
	return s.iterate(start, end, false)
}

func (s cometDB) ReverseIterator(start, end []byte) (cmtdb.Iterator, error) {
	return s.iterate(start, end, true)
}

// one writes one key. Its slices are read before it returns.
func (s cometDB) one(change func(*batch) error, sync bool) error {
	b := &batch{store: s}
	if err := change(b); err != nil {
		return err
	}
	return b.write(sync)
}

func (s cometDB) Set(key, value []byte) error {
	return s.one(func(b *batch) error { return b.Set(key, value) }, false)
}

func (s cometDB) SetSync(key, value []byte) error {
	return s.one(func(b *batch) error { return b.Set(key, value) }, true)
}

func (s cometDB) Delete(key []byte) error {
	return s.one(func(b *batch) error { return b.Delete(key) }, false)
}

func (s cometDB) DeleteSync(key []byte) error {
	return s.one(func(b *batch) error { return b.Delete(key) }, true)
}

// batch is a batch of a store. It keeps what it is given, as CometBFT's database in memory does.
type batch struct {
	store  cometDB
	writes disk.Batch
	used   bool
}

func (s cometDB) NewBatch() cmtdb.Batch { return &batch{store: s} }

func (b *batch) Set(key, value []byte) error {
	switch {
	case len(key) == 0:
		return errKey
	case value == nil:
		return errValue
	case b.used:
		return errUsed
	}
	b.writes.Set(key, value)
	return nil
}

func (b *batch) Delete(key []byte) error {
	switch {
	case len(key) == 0:
		return errKey
	case b.used:
		return errUsed
	}
	b.writes.Delete(key)
	return nil
}

func (b *batch) write(sync bool) error {
	if b.used {
		return errUsed
	}
	err := b.store.use(func() error { return b.store.kv.Write(&b.writes, sync) })
	if err == nil {
		b.used = true
	}
	return err
}

func (b *batch) Write() error { return b.write(false) }

func (b *batch) WriteSync() error { return b.write(true) }

func (b *batch) Close() error {
	b.used, b.writes = true, disk.Batch{}
	return nil
}

// Close closes the store, also one that has failed.
func (s cometDB) Close() error {
	s.life.Lock()
	defer s.life.Unlock()
	s.life.closed = true
	return s.kv.Close()
}

// Compact compacts [start, end); nil bounds mean the first key and beyond the last.
func (s cometDB) Compact(start, end []byte) error {
	return s.use(func() error { return s.kv.Compact(start, end) })
}

// Print and Stats are for CometBFT's own tools.
func (s cometDB) Print() error { return nil }

// Stats says nothing: weir status shows what stores take.
func (s cometDB) Stats() map[string]string { return nil }

// synced wraps a database so that Set is durable.
type synced struct{ cmtdb.DB }

func (s synced) Set(key, value []byte) error { return s.SetSync(key, value) }
