package layout

import (
	"bytes"
	"cmp"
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
	var chunks []pages.Chunk
	var chunk pages.Chunk
	var malformed error
	err := s.Scan(k, func(key, value []byte) bool {
		_, _, _, malformed = JournalEntry(key, value)
		if chunk.Add(key, value); len(chunk.Entries) >= chunkBytes {
			chunks = append(chunks, pages.Chunk{Entries: slices.Clone(chunk.Entries), Len: chunk.Len})
			chunk = pages.Chunk{Entries: chunk.Entries[:0]}
		}
		return malformed == nil
	})
	err = cmp.Or(err, malformed)
	if err != nil {
		return nil, err
	}
	return NetJournal(append(chunks, chunk)), nil
}

// NetJournal computes the net changes by operator from all entries of a journal, in order. They
// must be well formed. The changes are slices of the chunks.
func NetJournal(chunks []pages.Chunk) map[Unit]*OpNet {
	nets := map[Unit]*OpNet{}
	var head []byte // of the keys of the current run
	var net *OpNet
	var run *journalRun
	for i := range chunks {
		// A chunk that the current run passes through need not be read.
		if run != nil && i+1 < len(chunks) && chunks[i+1].Len > 0 {
			if key, _, _ := chunks[i+1].Cut(); bytes.HasPrefix(key, head) {
				run.left, net.entries = run.left+chunks[i].Len, net.entries+chunks[i].Len
				continue
			}
		}
		for chunk := chunks[i].Entries; len(chunk) > 0; {
			key, _, rest := chunk.Cut()
			gone := key[journalHead-1] == journalGone
			if !bytes.Equal(head, key[:journalHead]) {
				op := Unit(key[4:])
				if head, net = key[:journalHead], nets[op]; net == nil || gone {
					net = &OpNet{Gone: gone}
					nets[op] = net
				}
				net.Separators = net.Separators || key[journalHead-1] == journalSeparated
				run = &journalRun{chunk: chunk, later: chunks[i+1:], order: len(net.runs)}
				net.runs = append(net.runs, run)
			}
			if chunk = rest; !gone {
				run.left++
				net.entries++
			}
		}
	}
	for _, u := range slices.SortedFunc(maps.Keys(nets), Unit.Compare) {
		nets[u].merge()
	}
	return nets
}

// journalRun is a cursor over the entries that one block wrote for one operator.
type journalRun struct {
	key, value []byte // the current change
	order      int    // a later block has a greater one
	left       int    // entries after the current one
	chunk      pages.Entries
	later      []pages.Chunk
	read       byte // keeps the reads of next from being optimised away
}

const cacheLine = 64

// next moves to the next change, if there is one.
func (r *journalRun) next() bool {
	if r.left == 0 {
		return false
	}
	for len(r.chunk) == 0 {
		r.chunk, r.later = r.later[0].Entries, r.later[1:]
		// Parsing would wait for one cache line after another; these reads overlap.
		for i := 0; i < len(r.chunk); i += cacheLine {
			r.read ^= r.chunk[i]
		}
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
		r, second := heap[0], min(1, len(heap)-1)
		if len(out) == 0 || !bytes.Equal(out[len(out)-1].Key, r.key) {
			out = appendChange(out, r.key, r.value)
		}
		if len(heap) > 2 && heap[2].before(heap[1]) {
			second = 2
		}
		// Keys that grow with time give long stretches from one run, at one comparison each.
		more := r.next()
		for ; more && (second == 0 || r.before(heap[second])); more = r.next() {
			out = appendChange(out, r.key, r.value)
		}
		if more {
			heap[0], heap[second] = heap[second], r
			siftDown(heap, second)
		} else {
			heap[0] = heap[len(heap)-1]
			heap = heap[:len(heap)-1]
			siftDown(heap, 0)
		}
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
