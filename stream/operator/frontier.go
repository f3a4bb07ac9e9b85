package operator

import (
	"bytes"
	"encoding/binary"
	"math"
	"slices"

	"weir/stream/batch"
	"weir/stream/plan"
	"weir/stream/row"
	"weir/stream/state"
	"weir/stream/value"
	"weir/stream/window"
)

// PastWatermarks returns watermark k of a stream, which is identified by its late relation, as it
// was before a transaction with late changes. It returns window.None if there is no record.
type PastWatermarks func(late uint32, k int, height int64, tx uint32) int64

// Frontier schedules the late changes of a view; see plan.Frontier. It precedes the LateInput
// operators in the circuit, and has the inputs of all of them.
//
// A change that affects only open results passes at once, because its order does not matter. Any
// other waits in a queue until the watermarks have reached the frontier at which it arrived. A step
// of the view therefore has several passes through the circuit:
//
//	on-time rows ─► for each transaction in the queue: ─► advance to the current watermarks
//	                  advance to its frontier,
//	                  apply its changes
//
// A backfill has no watermarks until it has read its inputs, so it makes the same passes at its
// end.
type Frontier struct {
	inputs []*LateInput
	clocks []streamClock
	peers  []uint32
	floors []func() int64 // of the sessions; see Floor
	// queue maps frontier ++ height ++ transaction ++ LateRow ++ input to a flag and the row. The flag
	// is set if the change has been counted as left out.
	queue state.Runs
	mark  Register // the frontier

	// The other fields describe the current step.
	past    PastWatermarks
	holds   bool
	reached int64          // the frontier that the watermarks allow
	passes  [][]lateChange // the remaining ones of a transaction
	current []lateChange   // applied by this pass
	lost    int            // how many of them, at most, this pass has left out of a result
}

// lateChange is an entry of the queue.
type lateChange struct {
	id      LateRow
	input   *LateInput
	time    int64
	row     []byte
	counted bool
}

// MaxSeparateChanges is the number of late changes in a transaction up to which each has its own
// pass. If more share a pass, and one is left out of a result, all of them are counted.
const MaxSeparateChanges = 64

// arrivalBytes is the length of the part of a queue's key that a transaction's changes share.
const arrivalBytes = 21

// lookupWork is the work of a call of PastWatermarks.
const lookupWork = 16

// Name implements Operator.
func (f *Frontier) Name() string { return "frontier" }

// Types implements Operator.
func (f *Frontier) Types() []value.Type { return nil }

// States implements Operator.
func (f *Frontier) States() []state.Operator { return []state.Operator{&f.queue, &f.mark} }

// Begin starts a step of the view. past may be nil. With holds, no change leaves the queue.
func (f *Frontier) Begin(past PastWatermarks, holds bool) {
	f.past, f.holds, f.passes, f.current, f.lost = past, holds, nil, nil, 0
}

// Mark returns the frontier, or window.None.
func (f *Frontier) Mark() int64 { return f.mark.Get(0) }

// AddFloor registers a session, with a function that returns the earliest time at which its rows
// can still change.
func (f *Frontier) AddFloor(floor func() int64) { f.floors = append(f.floors, floor) }

// Floor returns the earliest time of a result that can still change.
func (f *Frontier) Floor() int64 {
	floor := f.Mark()
	for _, of := range f.floors {
		floor = min(floor, of())
	}
	return floor
}

// Late reports whether the current pass applies changes from the queue.
func (f *Frontier) Late() bool { return len(f.current) > 0 }

// Lose records that the current pass has left up to n of its changes out of a result.
func (f *Frontier) Lose(n int) { f.lost += min(n, len(f.current)) }

// EndPass counts the changes that a pass has left out. It reports whether the step needs another
// pass, and whether that continues a transaction.
func (f *Frontier) EndPass(ctx *Context) (more, continues bool) {
	for i, c := range f.current {
		if f.lost > 0 && (i == 0 || c.id != f.current[i-1].id) && !c.counted {
			ctx.LeaveOut(c.id)
			f.lost--
		}
	}
	f.current, f.lost = nil, 0
	_, due := f.next()
	return due || f.Mark() < f.reached || len(f.passes) > 0, len(f.passes) > 0
}

// next returns the frontier of the first change in the queue, if the watermarks have reached it.
// Otherwise it returns the frontier that they have reached.
func (f *Frontier) next() (at int64, due bool) {
	cur := f.queue.Version().Cursor()
	if key, _ := cur.Entry(); key != nil && KeyTime(key) <= f.reached {
		return KeyTime(key), true
	}
	return f.reached, false
}

// Step implements Operator.
func (f *Frontier) Step(ctx *Context, in []Delta) Delta {
	f.reached = math.MaxInt64
	var waiting []arrivedChange
	fresh := false
	for _, s := range f.inputs {
		f.reached = min(f.reached, s.first.frontierAt(ctx, in[0].Mark(s.spec.TimeCol), s.spec.Micros))
		s.admitted, fresh = nil, fresh || in[0].Rows != nil
		for i, d := range in[1:s.children] {
			if d.Rows != nil {
				waiting, fresh = f.classify(ctx, s, d.Rows, i == 1, waiting), true
			}
		}
		in = in[s.children:]
	}
	if f.enqueue(ctx, waiting); f.holds {
		f.reached = window.None
	}
	switch at, due := f.next(); {
	case len(f.passes) > 0:
		f.release(ctx)
	case at > f.Mark():
		f.mark.Set(ctx, at)
	case due && !fresh:
		f.dequeue(ctx)
		f.release(ctx)
	}
	return Delta{}
}

// arrivedChange is a change on its way into the queue.
type arrivedChange struct {
	lateChange
	key []byte
}

// classify passes on the changes of an input that affect only open results, counts those that
// affect only closed ones, and appends the others to waiting.
func (f *Frontier) classify(
	ctx *Context, s *LateInput, b *batch.Batch, retracted bool, waiting []arrivedChange,
) []arrivedChange {
	width := len(s.types)
	extra, times := b.Cols[width:], b.Cols[s.spec.TimeCol].Ints
	var open []int32
	var last [3]int64
	var at, bound int64
	known := false
	for i := range b.Len {
		if extra[plan.LateMissed].IsNull(i) { // the row missed only other watermarks
			open = append(open, int32(i))
			continue
		}
		arrival := [3]int64{extra[plan.LateMissed].Ints[i], extra[plan.LateHeight].Ints[i]}
		if retracted {
			arrival[2] = extra[plan.LateTx].Ints[i]
		} else if b.Ord != nil {
			arrival[2] = int64(b.Ord[i].Tx)
		}
		if !known || arrival != last {
			at = f.frontierOn(ctx, s, arrival[0], arrival[1], uint32(arrival[2]))
			bound, last, known = s.last.least(ctx, at), arrival, true
		}
		id := LateRow{s.relation, extra[plan.LateOffset].Ints[i], retracted}
		switch {
		case s.first.at(ctx, times[i]) >= at:
			open = append(open, int32(i))
		case times[i] < bound && f.floors == nil && !s.spec.Lasting:
			ctx.LeaveOut(id)
		default:
			key := appendSortableInt(appendSortableInt([]byte{row.KeyTag}, at), arrival[1])
			key = appendLateRow(binary.BigEndian.AppendUint32(key, uint32(arrival[2])), id)
			change := lateChange{id: id, time: times[i], row: row.AppendRow(nil, b.Cols[:width], i)}
			ctx.Charge(1, int64(len(key)+len(change.row)))
			ctx.Reserve(0)
			waiting = append(waiting, arrivedChange{change, binary.BigEndian.AppendUint32(key, s.number)})
		}
	}
	if open != nil {
		rows := (&batch.Batch{Cols: b.Cols[:width], Len: b.Len, AppendOnly: true}).Select(open)
		if retracted {
			rows = rows.Negate()
		}
		s.admitted = append(s.admitted, rows)
	}
	return waiting
}

// frontierOn returns the frontier before the transaction of a change to own, which has missed the
// given watermark. An input that no stream holds back is assumed to be ahead.
func (f *Frontier) frontierOn(ctx *Context, own *LateInput, missed, height int64, tx uint32) int64 {
	at := int64(math.MaxInt64)
	for i := range f.clocks {
		c, w := &f.clocks[i], int64(window.None)
		switch {
		case c.is(own.relation, own.spec.Watermark):
			w = missed
		case f.past != nil:
			ctx.Charge(lookupWork, 0)
			w = f.past(c.Late, c.Watermark, height, tx)
		}
		at = min(at, c.first.frontierAt(ctx, w, c.micros))
	}
	return max(at, f.Mark())
}

// enqueue stores changes. It follows classify for all inputs, because several can read one stream.
func (f *Frontier) enqueue(ctx *Context, waiting []arrivedChange) {
	if len(waiting) == 0 {
		return
	}
	var list ChangeList
	for _, c := range waiting {
		stored := []byte{0}
		if _, counted := ctx.LeftOut[c.id]; counted {
			stored[0] = 1
		}
		list.Put(append(appendSortableInt(stored, c.time), c.row...), c.key)
	}
	writes := list.Sorted()
	f.queue.Apply(writes)
	ctx.Wrote(writes)
}

// dequeue divides the changes of the first transaction in the queue into passes. Sessions need a
// single pass, since a retraction alone could close a session that the transaction corrects.
func (f *Frontier) dequeue(ctx *Context) {
	cur := f.queue.Version().Cursor()
	first, _ := cur.Entry()
	arrival := bytes.Clone(first[:arrivalBytes])
	var all []lateChange
	f.queue.Version().ScanPrefix(arrival, func(key, stored []byte) bool {
		ctx.Again(len(stored))
		id, rest := cutLateRow(key[arrivalBytes:])
		c := lateChange{
			id: id, input: f.inputs[binary.BigEndian.Uint32(rest)], counted: stored[0] == 1,
			time: sortableInt(stored[1:]), row: bytes.Clone(stored[9:]),
		}
		if n := len(all); n == 0 || all[n-1].id != id {
			f.passes = append(f.passes, nil)
		}
		all = append(all, c)
		f.passes[len(f.passes)-1] = append(f.passes[len(f.passes)-1], c)
		return true
	})
	f.queue.FreeBelow(state.Successor(arrival))
	if f.floors != nil || len(f.passes) > MaxSeparateChanges {
		f.passes = [][]lateChange{all}
	}
}

// release gives the changes of the next pass to their inputs.
func (f *Frontier) release(ctx *Context) {
	f.current, f.passes = f.passes[0], f.passes[1:]
	rows, bounds := make([]*batch.Builder, len(f.inputs)), make([]int64, len(f.inputs))
	var closed []LateRow
	for _, c := range f.current {
		s := c.input
		if rows[s.number] == nil {
			rows[s.number], bounds[s.number] = batch.NewBuilder(s.types, 0), s.last.least(ctx, f.Floor())
		}
		if c.time < bounds[s.number] {
			if closed = append(closed, c.id); !c.counted {
				ctx.LeaveOut(c.id)
			}
			if !s.spec.Lasting {
				continue
			}
			// What this change does to closed results depends on how much state has been freed.
			f.Lose(len(f.current))
		}
		if err := row.DecodeRowInto(rows[s.number].Cols, c.row); err != nil {
			panic("operator: own late row does not decode: " + err.Error())
		}
		rows[s.number].Close(c.id.weight())
	}
	for i, c := range f.current {
		if _, found := slices.BinarySearchFunc(closed, c.id, compareLateRows); found {
			f.current[i].counted = true
		}
	}
	for i, b := range rows {
		if b != nil && b.Len() > 0 {
			f.inputs[i].admitted = []*batch.Batch{b.Batch()}
		}
	}
}

func (r LateRow) weight() int64 {
	if r.Retracted {
		return -1
	}
	return 1
}

func compareLateRows(a, b LateRow) int {
	return bytes.Compare(appendLateRow(nil, a), appendLateRow(nil, b))
}

func appendLateRow(dst []byte, r LateRow) []byte {
	dst = appendSortableInt(binary.BigEndian.AppendUint32(dst, r.Stream), r.Offset)
	return append(dst, byte(1-r.weight()))
}

func cutLateRow(b []byte) (r LateRow, rest []byte) {
	return LateRow{binary.BigEndian.Uint32(b), sortableInt(b[4:]), b[12] != 0}, b[13:]
}

// appendSortableInt appends 8 bytes that sort like the number.
func appendSortableInt(dst []byte, n int64) []byte {
	return binary.BigEndian.AppendUint64(dst, uint64(n)^1<<63)
}

func sortableInt(b []byte) int64 { return int64(binary.BigEndian.Uint64(b) ^ 1<<63) }

// Register is a state that holds a few times in a single entry.
type Register struct{ state.Runs }

// Get returns time i, or window.None if the register has never been set.
func (r *Register) Get(i int) int64 {
	cur := r.Version().Cursor()
	if key, stored := cur.Entry(); key != nil {
		return sortableInt(stored[8*i:])
	}
	return window.None
}

// Set replaces all times.
func (r *Register) Set(ctx *Context, times ...int64) {
	var stored []byte
	changed := false
	for i, t := range times {
		stored, changed = appendSortableInt(stored, t), changed || t != r.Get(i)
	}
	if changed {
		writes := []state.Change{{Key: []byte{row.KeyTag}, Value: stored}}
		r.Apply(writes)
		ctx.Wrote(writes)
	}
}
