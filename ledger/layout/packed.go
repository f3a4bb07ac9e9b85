package layout

import (
	"errors"
	"fmt"
	"sync"
	"sync/atomic"

	"weir/ledger/pages"
	"weir/ledger/store"
)

// Packed is the states of all operators as of a checkpoint, with its journal applied. Its pages are
// in the store, and stay until two later checkpoints have been packed. Safe for concurrent use.
type Packed struct {
	Height uint64 // of the checkpoint
	States map[Unit]*pages.State
	Keeper StateKeeper // reads their pages
}

// Read is pages.State.Read for the state of an operator.
//
// Errors: ErrCorrupt, those of the store.
func (p *Packed) Read(u Unit, wants []pages.Want, visit func(want int, key, value []byte)) error {
	return stateError(u, p.state(u).Read(&p.Keeper, wants, visit))
}

// Scan is pages.State.Scan for the state of an operator.
//
// Errors: ErrCorrupt, those of the store.
func (p *Packed) Scan(u Unit, visit func(key, value []byte) bool) error {
	return stateError(u, p.state(u).Scan(&p.Keeper, visit))
}

func (p *Packed) state(u Unit) *pages.State {
	if s := p.States[u]; s != nil {
		return s
	}
	return pages.EmptyState()
}

// stateError says whose state an error is of, and whether it is damage.
func stateError(u Unit, err error) error {
	if errors.Is(err, pages.ErrInvalid) {
		err = fmt.Errorf("%w: %w", ErrCorrupt, err)
	}
	if err != nil {
		return fmt.Errorf("operator state %x: %w", u[:], err)
	}
	return nil
}

// Readers is how many pages of one state or tree are read at once. They wait for a disk, so there
// are more of them than processors.
const Readers = 32

// readerPages is how many pages are worth another reader.
const readerPages = 4

// Each implements pages.ManyKeeper.
func (*StateKeeper) Each(n int, f func(i int)) { sideBySide(n, f) }

// sideBySide runs f, which reads a page, for 0 to n-1.
func sideBySide(n int, f func(i int)) {
	var next atomic.Int64
	work := func() {
		for i := next.Add(1) - 1; i < int64(n); i = next.Add(1) - 1 {
			f(int(i))
		}
	}
	var running sync.WaitGroup
	for range min(Readers, n/readerPages) - 1 {
		running.Add(1)
		//weir:goroutine each page is read into a place of its own
		go func() {
			defer running.Done()
			work()
		}()
	}
	work()
	running.Wait()
}

// PageWriter writes the pages that a packer makes, as it makes them: they would take many times the
// memory of the changes. They lie above the last record until the next checkpoint names them, so a
// start removes what a crash leaves. Safe for concurrent use.
type PageWriter struct {
	mu   sync.Mutex
	bulk store.Bulk
	next pages.Loc
	err  error
}

// NewPageWriter returns one that gives places of a batch, from the first on.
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

// End makes the pages durable and readable, unless the packer has failed.
//
// Errors: failed, those of the store.
func (w *PageWriter) End(failed error) error {
	if err := errors.Join(failed, w.err); err != nil {
		return errors.Join(err, w.bulk.Abort())
	}
	if w.next.Seq == 0 {
		return w.bulk.Abort()
	}
	return w.bulk.Commit()
}
