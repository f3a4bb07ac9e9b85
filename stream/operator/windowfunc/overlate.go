package windowfunc

import (
	"bytes"
	"encoding/binary"
	"slices"

	"weir/stream/operator/group"
	"weir/stream/state"
)

// foldExpired handles a partition whose first rows have been freed, if late rows among the entries
// i..j-1 of the delta belong with those or are peers of the first stored row, whose predecessor is
// gone. It adds the former to the running state of that row, which is right for functions that
// ignore the order of their rows, and loads all later rows. It then evaluates both versions. It
// reports false, and does nothing, for any other partition.
func (w *overWalk) foldExpired(i, j int) bool {
	prefix, cur := w.l.partition(i), w.v.Cursor()
	cur.Seek(prefix)
	first, ok := w.stored(&cur, prefix)
	if e := w.fromDelta(i); !ok ||
		bytes.Compare(e.key, first.key) > 0 && !bytes.Equal(e.order(), first.order()) {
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
					v.fold(c, &e)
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

// pickedRow makes the running state of first_value or last_value independent of the order in which
// rows are added. It also has the key of the row whose value that is, or none.
type pickedRow struct {
	group.Keeper
	key []byte
}

// picksRow reports whether the running state of a call is the value of one row.
func (c *OverCall) picksRow() bool {
	return c.Func == OverFirst || c.Func == OverLast && c.IgnoreNulls
}

// Reset implements group.Keeper.
func (p *pickedRow) Reset() {
	p.key = nil
	p.Keeper.Reset()
}

// Append implements group.Keeper.
func (p *pickedRow) Append(dst []byte) []byte {
	return p.Keeper.Append(append(binary.AppendUvarint(dst, uint64(len(p.key))), p.key...))
}

// Load implements group.Keeper.
func (p *pickedRow) Load(b []byte) []byte {
	n, size := binary.Uvarint(b)
	p.key = b[size:][:n]
	return p.Keeper.Load(b[size+int(n):])
}

// fold adds the row of an entry to the running state of call c.
func (v *overEval) fold(c int, e *overEntry) {
	call, row := &v.w.o.spec.Calls[c], v.w.rowOf(e)
	if p, ok := v.keepers[c].(*pickedRow); ok {
		earlier := bytes.Compare(e.key, p.key) < 0
		if call.IgnoreNulls && v.w.rows.Cols[call.Args[0]].IsNull(row) ||
			len(p.key) > 0 && earlier != (call.Func == OverFirst) {
			return
		}
		p.Reset()
		p.key = e.key
	}
	v.add(v.keepers[c], call, row)
}
