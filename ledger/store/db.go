package store

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"slices"
	"sync"
	"sync/atomic"

	dbm "github.com/cosmos/cosmos-db"
)

// Store is a KV over a cosmos-db database. It is safe for concurrent use. After a failed write
// every call returns ErrFailed.
type Store struct {
	db      dbm.DB
	backend Backend
	monitor monitor // nil if db does not implement monitor

	emulating sync.Mutex // serialises batches on a database without range deletions
	failed    atomic.Pointer[error]
	onFailure func(error) // may be nil
	closed    sync.Once
	// reading is shared by Get and Scan, and taken by Close. Readers only try to lock it, since a scan
	// can read again, and must not wait behind a Close that waits for the scan.
	reading sync.RWMutex
}

var errClosing = errors.New("store: it is being closed")

var _ KV = (*Store)(nil)

// Pebble is the earlier name of Store, from when Pebble was the only backend.
type Pebble = Store

// New returns a Store over db, which it closes with itself. The database must apply batches
// atomically, keep them in order across a crash, and allow reads while an iterator is open.
func New(db dbm.DB) *Store {
	s := &Store{db: db}
	if m, ok := db.(*dbm.MemDB); ok {
		s.db, s.backend = memDB{m}, BackendMemory
	}
	s.monitor, _ = db.(monitor)
	return s
}

// Backend returns the store's backend. It is empty for a database that the caller supplied, other
// than a MemDB.
func (s *Store) Backend() Backend { return s.backend }

// Failure returns an error that wraps ErrFailed once the store has failed, and nil until then.
func (s *Store) Failure() error {
	if s.monitor != nil {
		if err := s.monitor.Failure(); err != nil {
			return err
		}
	}
	if err := s.failed.Load(); err != nil {
		return fmt.Errorf("%w: %w", ErrFailed, *err)
	}
	return nil
}

// Get implements KV.
func (s *Store) Get(key []byte) ([]byte, bool, error) {
	v, ok, err := s.appendValue([]byte{}, key) // so that an empty value is not nil
	return slices.Clip(v), ok, err
}

// Append is like Get, but appends the value to b. It suits callers that read many values and keep
// none.
func Append(kv KV, b, key []byte) (_ []byte, ok bool, err error) {
	if s, is := kv.(*Store); is {
		return s.appendValue(b, key)
	}
	v, ok, err := kv.Get(key)
	return append(b, v...), ok, err
}

func (s *Store) appendValue(b, key []byte) ([]byte, bool, error) {
	if err := s.Failure(); err != nil {
		return nil, false, err
	}
	if !s.reading.TryRLock() {
		return nil, false, errClosing
	}
	defer s.reading.RUnlock()
	if a, ok := s.db.(valueAppender); ok {
		return a.AppendValue(b, key)
	}
	v, err := s.db.Get(key)
	if err != nil {
		return nil, false, fmt.Errorf("read store: %w", err)
	}
	if v == nil {
		return nil, false, nil
	}
	return append(b, v...), true, nil
}

// Iterator visits the entries that a store had when the iterator was created. It is not safe for
// concurrent use, and must be closed before the store.
type Iterator struct{ dbm.Iterator }

// Iterate returns an iterator over lo <= key < hi, in descending order if back is set. A nil bound
// means no bound.
//
// Errors: ErrFailed, errors of the backend.
func (s *Store) Iterate(lo, hi []byte, back bool) (*Iterator, error) {
	it, err := s.iterate(lo, hi, back)
	if err != nil {
		return nil, err
	}
	return &Iterator{it}, nil
}

func (s *Store) iterate(lo, hi []byte, back bool) (it dbm.Iterator, err error) {
	if err := s.Failure(); err != nil {
		return nil, err
	}
	// dbm.DB permits neither an empty range nor an empty bound.
	if hi != nil && bytes.Compare(lo, hi) >= 0 {
		return &sliceIterator{start: lo, end: hi}, nil
	}
	if len(lo) == 0 {
		lo = nil
	}
	if back {
		it, err = s.db.ReverseIterator(lo, hi)
	} else {
		it, err = s.db.Iterator(lo, hi)
	}
	if err != nil {
		return nil, fmt.Errorf("scan store: %w", err)
	}
	return it, nil
}

// Scan implements KV.
func (s *Store) Scan(lo, hi []byte, visit func(key, value []byte) error) (err error) {
	if !s.reading.TryRLock() {
		return errClosing
	}
	defer s.reading.RUnlock()
	it, err := s.iterate(lo, hi, false)
	if err != nil {
		return err
	}
	defer func() { err = cmp.Or(err, it.Close()) }()
	b, borrows := it.(borrower)
	for ; it.Valid(); it.Next() {
		if borrows {
			err = visit(b.Borrow())
		} else {
			err = visit(it.Key(), it.Value())
		}
		if err != nil {
			return err
		}
	}
	if err := it.Error(); err != nil {
		return fmt.Errorf("scan store: %w", err)
	}
	return nil
}

// opOverhead bounds the bytes that a backend adds to a batch for its header or for one operation.
const opOverhead = 16

// Write implements KV.
func (s *Store) Write(b *Batch, sync bool) (err error) {
	if err := s.Failure(); err != nil {
		return err
	}
	plain := s.db.NewBatchWithSize(b.size + opOverhead*(len(b.ops)+1))
	defer func() { err = errors.Join(err, plain.Close()) }()
	w, ok := plain.(rangeBatch)
	if !ok {
		s.emulating.Lock()
		defer s.emulating.Unlock()
		w = &emulatedBatch{Batch: plain, store: s}
	}
	for _, o := range b.ops {
		switch o.kind {
		case opSet:
			err = w.Set(o.key, o.value)
		case opDelete:
			err = w.Delete(o.key)
		case opDeleteRange:
			err = w.DeleteRange(o.key, o.value)
		}
		if err != nil {
			return fmt.Errorf("write store: %w", err)
		}
	}
	if sync {
		err = w.WriteSync()
	} else {
		err = w.Write()
	}
	if err != nil {
		cause := err
		if s.failed.CompareAndSwap(nil, &cause) && s.onFailure != nil {
			s.onFailure(s.Failure())
		}
		return fmt.Errorf("write store: %w", s.Failure())
	}
	return nil
}

// emulatedBatch implements rangeBatch on any batch by deleting the keys of a range one by one. It
// copies its arguments because a dbm.DB may retain them.
type emulatedBatch struct {
	dbm.Batch
	store *Store
	added [][]byte // the keys that this batch has set
}

func (b *emulatedBatch) Set(key, value []byte) error {
	key = bytes.Clone(key)
	b.added = append(b.added, key)
	return b.Batch.Set(key, bytes.Clone(value))
}

func (b *emulatedBatch) DeleteRange(lo, hi []byte) error {
	for _, key := range b.added {
		if bytes.Compare(lo, key) <= 0 && bytes.Compare(key, hi) < 0 {
			if err := b.Delete(key); err != nil {
				return err
			}
		}
	}
	return b.store.Scan(lo, hi, func(key, _ []byte) error { return b.Delete(bytes.Clone(key)) })
}

// Bulk implements KV. On a backend that cannot ingest tables, the entries are buffered in memory
// and written as one batch.
func (s *Store) Bulk() Bulk {
	if i, ok := s.db.(ingester); ok {
		return i.Bulk()
	}
	return newBatchBulk(s)
}

// Flush implements KV. It does not wait, and does nothing on a backend that cannot be flushed.
func (s *Store) Flush() error {
	if f, ok := s.db.(flusher); ok {
		return f.Flush()
	}
	return s.Failure()
}

// Close implements KV. It waits for the reads in progress, such as those of a snapshot that is
// being taken, and further ones fail. Closing a store again does nothing.
func (s *Store) Close() (err error) {
	s.closed.Do(func() {
		if s.Failure() == nil { // a read of a failed store may never return
			s.reading.Lock()
			defer s.reading.Unlock()
		}
		err = s.db.Close()
	})
	return err
}

// Compact rewrites the range lo <= key < hi, so that deleted entries leave the disk. A nil hi means
// no upper bound. It does nothing on a backend without compaction.
func (s *Store) Compact(lo, hi []byte) error {
	if c, ok := s.db.(compacter); ok {
		return c.Compact(lo, hi)
	}
	return s.Failure()
}

// DiskSize estimates the bytes that the range lo <= key < hi occupies in sorted tables. A nil hi
// means no upper bound. It returns 0 on a backend without tables.
func (s *Store) DiskSize(lo, hi []byte) (uint64, error) {
	if c, ok := s.db.(compacter); ok {
		return c.DiskSize(lo, hi)
	}
	return 0, s.Failure()
}

// Totals returns the statistics of the store.
//
// Errors: ErrFailed; errors.ErrUnsupported on any backend but Pebble.
func (s *Store) Totals() (Totals, error) {
	if s.monitor == nil {
		return Totals{}, fmt.Errorf("statistics of a %s store: %w", s.backend, errors.ErrUnsupported)
	}
	return s.monitor.Totals()
}

// CanCopy reports whether the backend supports Hold and CopyTo. Only Pebble does.
func (s *Store) CanCopy() bool {
	_, ok := s.db.(copier)
	return ok
}

// Hold waits for the writes in progress, and blocks further writes until release is called. Reads
// continue. It has no effect unless CanCopy.
func (s *Store) Hold() (release func()) {
	if c, ok := s.db.(copier); ok {
		return c.Hold()
	}
	return func() {}
}

// CopyTo creates a copy of the store in the directory dir/name.db. To copy several stores as of one
// instant, Hold them all first.
//
// Errors: errors.ErrUnsupported unless CanCopy; errors of the backend. The store remains usable.
func (s *Store) CopyTo(name, dir string) error {
	if c, ok := s.db.(copier); ok {
		return c.CopyTo(name, dir)
	}
	return fmt.Errorf("copy an open %s store: %w", s.backend, errors.ErrUnsupported)
}
