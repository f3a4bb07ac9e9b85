package layout

import (
	"errors"
	"fmt"
	"sync"
	"sync/atomic"

	"weir/ledger/pages"
	"weir/ledger/store"
)

// Packed holds the state of all operators at a checkpoint, with the checkpoint's journal applied.
// Its pages remain in the store until two later checkpoints have been packed. It is safe for
// concurrent use.
type Packed struct {
	Height uint64 // of the checkpoint
	States map[Unit]*pages.State
	Keeper StateKeeper // reads the pages of States
}

// Read calls pages.State.Read on the state of operator u.
//
// Errors: ErrCorrupt, errors of the store.
func (p *Packed) Read(u Unit, wants []pages.Want, visit func(want int, key, value []byte)) error {
	return stateError(u, p.state(u).Read(&p.Keeper, wants, visit))
}

// Scan calls pages.State.Scan on the state of operator u.
//
// Errors: ErrCorrupt, errors of the store.
func (p *Packed) Scan(u Unit, visit func(key, value []byte) bool) error {
	return stateError(u, p.state(u).Scan(&p.Keeper, visit))
}

func (p *Packed) state(u Unit) *pages.State {
	if s := p.States[u]; s != nil {
		return s
	}
	return pages.EmptyState()
}

// stateError adds the operator's unit to err, and marks an invalid page as ErrCorrupt.
func stateError(u Unit, err error) error {
	if errors.Is(err, pages.ErrInvalid) {
		err = fmt.Errorf("%w: %w", ErrCorrupt, err)
	}
	if err != nil {
		return fmt.Errorf("operator state %x: %w", u[:], err)
	}
	return nil
}

// Readers is the maximum number of concurrent page reads for one state or tree. The reads are
// I/O-bound, so it exceeds the number of processors.
const Readers = 32

// readerPages is the number of pages that justifies one more reader goroutine.
const readerPages = 4

// Each implements pages.ManyKeeper.
func (*StateKeeper) Each(n int, f func(i int)) { readParallel(n, f) }

// readParallel calls f, which reads a page, for 0 to n-1 on up to Readers goroutines.
func readParallel(n int, f func(i int)) {
	var next atomic.Int64
	work := func() {
		for i := next.Add(1) - 1; i < int64(n); i = next.Add(1) - 1 {
			f(int(i))
		}
	}
	var running sync.WaitGroup
	for range min(Readers, n/readerPages) - 1 {
		running.Add(1)
		//weir:goroutine each page is read into its own slot
		go func() {
			defer running.Done()
			work()
		}()
	}
	work()
	running.Wait()
}

// PageWriter streams pages to the store as the packer produces them, because buffering them would
// take many times the memory of the changes. Their locations are above the last checkpoint record
// until the next checkpoint refers to them, so startup removes any that a crash leaves behind. It
// is safe for concurrent use.
type PageWriter struct {
	mu   sync.Mutex
	bulk store.Bulk
	next pages.Loc
	err  error
}

// NewPageWriter returns a PageWriter that assigns consecutive locations within the given batch.
func NewPageWriter(kv store.KV, batch uint64) *PageWriter {
	return &PageWriter{bulk: kv.Bulk(), next: pages.Loc{Batch: batch}}
}

func (w *PageWriter) put(stored []byte) pages.Loc {
	w.mu.Lock()
	defer w.mu.Unlock()
	loc := w.next
	if w.next.Seq++; w.err == nil {
		w.err = w.bulk.Set(PageKey(loc), stored)
	}
	return loc
}

// End makes the pages durable and readable. If failed is not nil, it discards them instead.
//
// Errors: failed, errors of the store.
func (w *PageWriter) End(failed error) error {
	if err := errors.Join(failed, w.err); err != nil {
		return errors.Join(err, w.bulk.Abort())
	}
	if w.next.Seq == 0 {
		return w.bulk.Abort()
	}
	return w.bulk.Commit()
}
