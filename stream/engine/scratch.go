package engine

import (
	"weir/stream/operator"
	"weir/stream/state"
)

// MaxScratchBytes bounds the buffers that all views of an engine together keep between steps.
// Reusing buffers halves the garbage of a busy view, but thousands of idle views must not hold any.
const MaxScratchBytes = 64 << 20

// scratchQuota lends MaxScratchBytes to views, and takes their buffers back first in, first out. It
// refers to views by id, so that it keeps no dropped view in memory.
type scratchQuota struct {
	lent  map[uint32]int // bytes, for exactly the views in queue
	queue []uint32
	total int
}

func buffersOf(v *view) []operator.Scratch {
	all := append(v.prog.Circuit.Scratch(), v.sink)
	for _, s := range v.prog.Circuit.States() {
		all = append(all, state.RunsOf(s))
	}
	return all
}

func (v *view) releaseScratch() {
	for _, b := range v.buffers {
		b.ReleaseScratch()
	}
}

// keepScratch counts the buffers of a view that has just run. No view may be running.
func (e *Engine) keepScratch(v *view) {
	q, size := &e.scratch, 0
	for _, b := range v.buffers {
		size += b.ScratchBytes()
	}
	if size > MaxScratchBytes { // it would displace all others, and then itself
		v.releaseScratch()
		size = 0
	}
	if q.lent == nil {
		q.lent = map[uint32]int{}
	}
	before, queued := q.lent[v.id]
	if !queued {
		q.queue = append(q.queue, v.id)
	}
	q.lent[v.id], q.total = size, q.total+size-before
	for q.total > MaxScratchBytes {
		e.reclaimScratch()
	}
}

// reclaimScratch takes back the buffers of the first view in the queue, unless it is gone.
func (e *Engine) reclaimScratch() {
	q := &e.scratch
	id := q.queue[0]
	if r := e.rels[id]; r != nil && r.view != nil {
		r.view.releaseScratch()
	}
	q.queue, q.total = q.queue[1:], q.total-q.lent[id]
	delete(q.lent, id)
}
