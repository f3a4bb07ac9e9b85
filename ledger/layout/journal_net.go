package layout

import (
	"bytes"
	"maps"
	"slices"

	"weir/ledger/pages"
)

// OpNet is the net effect of a journal on one operator's state.
type OpNet struct {
	Gone    bool           // the operator's existing pages are obsolete
	Changes []pages.Change // sorted by key
	// Separators is set if any block has written the changes with OpChanges.Separators.
	Separators bool

	runs    []*journalRun // until they are merged
	entries int           // of all runs
}

// ReadJournal reads a checkpoint's journal, verifying its pages, and returns the net changes by
// operator.
//
// Errors: ErrCorrupt, pages.ErrInvalid, errors of the store.
func ReadJournal(s *pages.State, k pages.Keeper) (map[Unit]*OpNet, error) {
	const chunkBytes = 64 << 10
	if s == nil {
		s = pages.EmptyState()
	}
	var chunks []pages.Entries
	var chunk pages.Entries
	err := s.Scan(k, func(key, value []byte) bool {
		if chunk = chunk.Append(key, value); len(chunk) >= chunkBytes {
			chunks, chunk = append(chunks, slices.Clone(chunk)), chunk[:0]
		}
		return true
	})
	if err != nil {
		return nil, err
	}
	return NetJournal(append(chunks, chunk))
}

// NetJournal computes the net changes by operator from all entries of a journal, in order. The
// changes are slices of the chunks.
//
// Errors: ErrCorrupt.
func NetJournal(chunks []pages.Entries) (map[Unit]*OpNet, error) {
	nets := map[Unit]*OpNet{}
	var head []byte // of the keys of the current run
	var net *OpNet
	var run *journalRun
	for i, chunk := range chunks {
		for len(chunk) > 0 {
			key, value, rest := chunk.Cut()
			op, opKey, _, err := JournalEntry(key, value)
			if err != nil {
				return nil, err
			}
			if !bytes.Equal(head, key[:journalHead]) {
				if head, net = key[:journalHead], nets[op]; net == nil || opKey == nil {
					net = &OpNet{Gone: opKey == nil}
					nets[op] = net
				}
				net.Separators = net.Separators || key[journalHead-1] == journalSeparated
				run = &journalRun{chunk: chunk, later: chunks[i+1:], order: len(net.runs)}
				net.runs = append(net.runs, run)
			}
			if chunk = rest; opKey != nil {
				run.left++
				net.entries++
			}
		}
	}
	for _, u := range slices.SortedFunc(maps.Keys(nets), Unit.Compare) {
		nets[u].merge()
	}
	return nets, nil
}

// journalRun is a cursor over the entries that one block wrote for one operator.
type journalRun struct {
	key, value []byte // the current change
	order      int    // a later block has a greater one
	left       int    // entries after the current one
	chunk      pages.Entries
	later      []pages.Entries
}

// next moves to the next change, if there is one.
func (r *journalRun) next() bool {
	if r.left == 0 {
		return false
	}
	for len(r.chunk) == 0 {
		r.chunk, r.later = r.later[0], r.later[1:]
	}
	key, value, rest := r.chunk.Cut()
	r.key, r.value, r.chunk = key[journalHead:], value[1:], rest
	if r.left--; value[0] == 0 {
		r.value = nil
	}
	return true
}

// before orders runs by key, and for equal keys from the newest to the oldest.
func (r *journalRun) before(o *journalRun) bool {
	c := bytes.Compare(r.key, o.key)
	return c < 0 || c == 0 && r.order > o.order
}

// merge leaves the newest change of each key in Changes. It is a k-way merge with a binary heap.
func (n *OpNet) merge() {
	heap := n.runs[:0]
	for _, r := range n.runs {
		if r.next() {
			heap = append(heap, r)
		}
	}
	for i := len(heap)/2 - 1; i >= 0; i-- {
		siftDown(heap, i)
	}
	out := make([]pages.Change, 0, n.entries)
	for len(heap) > 0 {
		r := heap[0]
		if len(out) == 0 || !bytes.Equal(out[len(out)-1].Key, r.key) {
			out = appendChange(out, r.key, r.value)
		}
		if !r.next() {
			heap[0] = heap[len(heap)-1]
			heap = heap[:len(heap)-1]
		}
		siftDown(heap, 0)
	}
	n.Changes, n.runs = out, nil
}

func siftDown(heap []*journalRun, i int) {
	for kid := 2*i + 1; kid < len(heap); i, kid = kid, 2*kid+1 {
		if kid+1 < len(heap) && heap[kid+1].before(heap[kid]) {
			kid++
		}
		if !heap[kid].before(heap[i]) {
			return
		}
		heap[i], heap[kid] = heap[kid], heap[i]
	}
}
