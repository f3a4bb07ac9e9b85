package tree

import (
	"bytes"
	"encoding/binary"
	"math/bits"

	"weir/ledger/proof"
)

// edit is what a change does to a leaf: entry at is replaced or deleted, or a new one comes
// before it.
type edit struct {
	at     int
	there  bool    // the leaf has the key
	change *Change // a nil Value deletes
}

// patch applies a batch to a leaf of which the result is one page: it copies whole runs of
// entries and their hashes. fits is false when the result is too small or too big for a page;
// then the leaf has to be merged and cut.
func (w *writer) patch(p *Page, batch []Change) (next *Page, changed, fits bool) {
	n, size := p.Len(), len(p.body)
	w.edits = w.edits[:0]
	from := 0
	for i := range batch {
		c := &batch[i]
		at, old := p.seek(from, c.Key)
		if from = at; old != nil {
			from++
		}
		if bytes.Equal(old, c.Value) { // values are never empty
			continue
		}
		if old != nil {
			n--
			size -= p.end(at) - int(p.at[at])
		}
		if c.Value != nil {
			n++
			size += fieldLen(c.Key) + fieldLen(c.Value)
		}
		if n > 2*Fanout { // too many, even if the rest of the batch deletes all old entries
			return nil, true, false
		}
		w.edits = append(w.edits, edit{at, old != nil, c})
	}
	if len(w.edits) == 0 {
		return p, false, true
	}
	if w.shape.underfull(n, size) || w.shape.overfull(n, size) {
		return nil, true, false
	}
	return p.edited(w.edits, n, size, w.epoch), true, true
}

// end is where entry i ends in the body.
func (p *Page) end(i int) int {
	if i+1 < len(p.at) {
		return int(p.at[i+1])
	}
	return len(p.body)
}

// fieldLen is the length of an encoded field.
func fieldLen(f []byte) int { return (bits.Len64(uint64(len(f))|1)+6)/7 + len(f) }

// edited returns the leaf of n entries and a body of a size that edits make of p in an epoch.
func (p *Page) edited(edits []edit, n, size int, epoch uint32) *Page {
	under, all, stale := p.since(epoch)
	q := emptyLeaf(size, p, epoch)
	q.hashes = make([]proof.Hash, hashCount(n))
	q.aligned = q.base != nil && (p.hashed || p.aligned)
	q.from.under, q.from.kept = under, all
	from := 0
	for i := range edits {
		e := &edits[i]
		q.aligned = q.aligned && e.there && e.change.Value != nil
		q.copyRun(p, from, e.at, stale)
		from = e.at
		if e.there {
			from++
			q.from.kept = without(q.from.kept, all, stale, e.at)
		}
		if e.change.Value == nil {
			continue
		}
		q.fresh |= 1 << len(q.at)
		q.from.fresh |= 1 << len(q.at)
		q.at = append(q.at, uint32(len(q.body)))
		q.body = append(binary.AppendUvarint(q.body, uint64(len(e.change.Key))), e.change.Key...)
		q.body = append(binary.AppendUvarint(q.body, uint64(len(e.change.Value))),
			e.change.Value...)
	}
	q.copyRun(p, from, p.Len(), stale)
	return q
}

// copyRun appends the entries from..to of p; stale are those that p's whole copy does not have.
func (q *Page) copyRun(p *Page, from, to int, stale uint32) {
	if from >= to {
		return
	}
	first := len(q.at)
	shift := uint32(len(q.body)) - p.at[from] // may wrap around, as does the sum below
	q.body = append(q.body, p.body[p.at[from]:p.end(to-1)]...)
	for _, at := range p.at[from:to] {
		q.at = append(q.at, at+shift)
	}
	if !p.bare {
		copy(q.hashes[first:], p.hashes[from:to])
	}
	run := uint32(1<<(to-from) - 1)
	q.fresh |= p.fresh >> from & run << first
	q.from.fresh |= stale >> from & run << first
}
