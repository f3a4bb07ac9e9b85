package windowfunc

import (
	"bytes"
	"slices"

	"weir/stream/state"
)

// foldExpired handles a partition whose first rows have been freed, if late rows among the entries
// i..j-1 of the delta belong with those. It adds them to the running state of the first stored row,
// which is right for functions that ignore the order of their rows, and loads all later rows. It
// then evaluates both versions. It reports false, and does nothing, for any other partition.
func (w *overWalk) foldExpired(i, j int) bool {
	prefix, cur := w.l.partition(i), w.v.Cursor()
	cur.Seek(prefix)
	first, ok := w.stored(&cur, prefix)
	if !ok || bytes.Compare(w.l.key(i), first.key) > 0 {
		return false
	}
	var counted overRunning
	if counted.load(first.more); counted.rows == first.old {
		return false
	}
	kept := i
	for kept < j && bytes.Compare(w.l.key(kept), first.key) <= 0 {
		kept++
	}
	w.loadBehind(cur, prefix, first, kept, j)
	w.evals[0].run(false)

	v := &w.evals[1]
	v.start()
	for ; i < kept; i++ {
		e := w.fromDelta(i)
		for range e.new {
			w.ctx.Again(0)
			v.state.rows, v.state.start = v.state.rows+1, v.state.start+1
			for c, k := range v.keepers {
				if k != nil {
					v.add(k, &w.o.spec.Calls[c], w.rowOf(&e))
				}
			}
		}
	}
	v.keep(&first)
	w.before.more = slices.Clone(v.more)
	v.run(true)
	return true
}

// loadBehind makes a region of all rows after the first stored one, at which cur stands, and of the
// entries i..j-1 of the delta.
func (w *overWalk) loadBehind(cur state.Cursor, prefix []byte, first overEntry, i, j int) {
	w.list, w.lo = append(w.list[:0], first), 1
	w.before = runningState{first.more, first.order()}
	if cur.Next(); i < j {
		w.loadChanged(&cur, prefix, i, j)
	}
	for e, ok := w.stored(&cur, prefix); ok; e, ok = w.stored(&cur, prefix) {
		w.list = append(w.list, e)
		cur.Next()
	}
	w.hi = len(w.list)
}
