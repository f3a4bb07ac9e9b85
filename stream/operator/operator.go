package operator

import (
	"fmt"

	"weir/protocol"
	"weir/protocol/legacy"
	"weir/stream/batch"
	"weir/stream/fn"
	"weir/stream/state"
	"weir/stream/value"
	"weir/stream/window"
)

// Delta is what flows along an edge in one step. Rows is nil when nothing changed. Marks has
// one mark per column (window.None: none), or is nil when no column has one; a mark is in the
// unit of its column (microseconds, or days for dates) and never moves back.
type Delta struct {
	Rows  *batch.Batch
	Marks []int64
}

// String writes the rows, each once with its weight, a line each.
func (d Delta) String() string {
	if d.Rows == nil {
		return ""
	}
	var s []byte
	b := d.Rows.Consolidate()
	for i := range b.Len {
		s = fmt.Appendf(s, "%+d", b.Weight(i))
		for _, v := range b.Row(i) {
			s = value.AppendText(append(s, ' '), v)
		}
		s = append(s, '\n')
	}
	return string(s)
}

// Len returns the number of rows.
func (d Delta) Len() int {
	if d.Rows == nil {
		return 0
	}
	return d.Rows.Len
}

// Mark returns the mark of a column.
func (d Delta) Mark(col int) int64 {
	if d.Marks == nil {
		return window.None
	}
	return d.Marks[col]
}

// Context is what a step gives to the operators of one view.
type Context struct {
	// MaxRounds may raise the limit on the rounds of a recursion.
	MaxRounds int
	Env       fn.Env
	Errors    *Errors
	// MaxRows bounds the rows that one operator may put out in the step; 0: no bound.
	MaxRows int64
	// TooMuch is how much work of the step, all operators and calls together, is too much; 0: none.
	TooMuch int64
	// Done is the work of the operators that are through.
	Done int64
	// Rules select the prices of work.
	Rules protocol.Rules
	// NullForFailedAggregates selects legacy.FailedMatchAggregateIsNull.
	NullForFailedAggregates bool
	// DrainRows bounds the rows that a Timed operator moves in the step because time passed; 0: it
	// moves all that are due.
	DrainRows int
	// Freeing is how many entries of state may still be forgotten, here and in other steps of the
	// block, since each is written down as gone; nil: all that can be. See Free. Rows that leave a
	// state to be put out are work instead.
	Freeing *int64
	// Forgotten counts the entries by which it was lowered.
	Forgotten int64
	// Inner counts the rows that left operators inside of operators.
	Inner int64
	// Entries and Bytes count the state entries written, in their canonical encoding.
	Entries, Bytes int64
	// LeftOut are the late rows that the step has not given to all of their windows.
	LeftOut map[LateRow]struct{}
	// Cost counts what is metered beside rows and calls.
	Cost Cost
	// Watch follows a query: see engine.Env. Steps of views have none.
	Watch func(held int64) error
	// Held is the size of the rows between operators, kept while Watch is set.
	Held int64
	// Reserved is the memory of the running operator, kept while Watch is set.
	Reserved Reservation
	ticks    int
	// The total weights of the rows that operators have put out, and of the pairs that joins have
	// formed.
	duplicates, pairs batch.Duplicates
}

// TooManyRows is what a step panics with when an operator puts out more than Context.MaxRows
// rows, or all do too much work, before it takes the time and the memory. Whoever runs the step
// recovers it.
type TooManyRows = batch.Exhausted

// Count counts the rows of a batch, which may be nil, as work.
func (c *Context) Count(b *batch.Batch) int64 {
	switch {
	case b == nil:
		return 0
	case c.Rules.Has(legacy.CheapWideRows):
		return int64(b.Len)
	}
	return b.Work()
}

// Bound panics with TooManyRows if n rows of one operator are too many, or too much behind what was
// done before. Operators call it as they make rows, so a query is watched there too.
func (c *Context) Bound(n int) {
	if c.MaxRows > 0 && int64(n) > c.MaxRows {
		panic(TooManyRows{})
	}
	c.reserveOutput(rowIndexBytes * int64(n))
	c.Tick()
	c.Afford(int64(n))
}

// Afford panics with TooManyRows if n more units of work are too much.
func (c *Context) Afford(n int64) {
	if c.TooMuch > 0 && c.Work()+n >= c.TooMuch || c.Env.Meter.Out() {
		c.Cost.Exceeded = true
		panic(TooManyRows{})
	}
}

// Work is what the step has done: rows that left operators, calls of functions, and Cost.
func (c *Context) Work() int64 {
	if c.Env.Meter == nil {
		return c.Done
	}
	return c.Done + c.Cost.Work + max(1, c.Cost.CallWeight)*c.Env.Meter.Units
}

// Left counts rows that left an operator and panics if they are too many.
func (c *Context) Left(b *batch.Batch) int64 {
	n := c.Count(b)
	c.Bound(int(n))
	c.Done += n
	return n
}

// Judged counts rows that an operator makes only to judge them. They are work where calls are.
func (c *Context) Judged(b *batch.Batch) {
	if c.Env.Meter != nil {
		c.Inner += c.Left(b)
		c.Reread(b)
	}
}

// Calls of functions that are as much work as a row that is read again, or 128 bytes of it.
const (
	againCalls = 8
	againBytes = 128
)

// Again counts a row of so many bytes that an operator reads or computes once more because another
// one has changed: no row may come of it. It is work where calls are.
func (c *Context) Again(bytes int) {
	c.Tick()
	if m := c.Env.Meter; m != nil {
		m.Calls(againCalls * int64(1+bytes/againBytes))
		if m.Surcharge(2 * againCalls); c.Cost.Nested {
			m.Parse(int64(bytes))
		}
		c.Afford(0)
	}
}

// Wrote counts state writes. As many entries more may be forgotten: so no state grows for ever
// because it waits.
func (c *Context) Wrote(changes []state.Change) {
	size, weight := int64(0), 0
	for i := range changes {
		size += int64(len(changes[i].Key) + len(changes[i].Value))
		weight += c.FreeWeight(changes[i].Key, changes[i].Value)
	}
	c.Entries, c.Bytes = c.Entries+int64(len(changes)), c.Bytes+size
	c.Charge(EntryWork*int64(len(changes)), batch.StoredByteWeight*size)
	if c.Freeing != nil {
		*c.Freeing += int64(weight)
	}
}

// Operator is one node of a circuit.
type Operator interface {
	// Name is the kind of operator, for drawings.
	Name() string
	// Types are the column types of the output.
	Types() []value.Type
	// Step consumes one delta per input and returns the output's.
	Step(ctx *Context, in []Delta) Delta
	// States are the operator's states, in a fixed order; none for linear operators.
	States() []state.Operator
}

// Scratch is implemented by whatever keeps buffers from one step for the next.
type Scratch interface {
	// ScratchBytes estimates the size of the buffers.
	ScratchBytes() int
	// ReleaseScratch drops them. It affects no result, and must not be called during a step.
	ReleaseScratch()
}

// stateless is embedded by linear operators.
type stateless struct{}

// States implements Operator.
func (stateless) States() []state.Operator { return nil }

// RowsOrNil drops empty batches, so that "nothing" has one form.
func RowsOrNil(b *batch.Batch) *batch.Batch {
	if b == nil || b.Len == 0 {
		return nil
	}
	return b
}

// complement returns the rows 0..n-1 that are not in sorted bad.
func complement(n int, bad []fn.RowError) []int32 {
	sel := make([]int32, 0, n-len(bad))
	k := 0
	for i := range n {
		if k < len(bad) && bad[k].Row == i {
			k++
			continue
		}
		sel = append(sel, int32(i))
	}
	return sel
}
