package operator

import (
	"weir/stream/batch"
	"weir/stream/fn"
	"weir/stream/value"
)

// Cost meters the work and bytes of a step that row counts do not capture. The zero value disables
// it, which is the case under legacy.UnmeteredBytes and for queries outside blocks.
type Cost struct {
	// MaxBytes is the step's byte budget. If it is 0, nothing is counted.
	MaxBytes int64
	// CallWeight is the work charged for one unit of function calls.
	CallWeight int64

	Work, Bytes int64 // used so far
	// Exceeded is set if the step was aborted for exceeding its work or byte budget, and TooLarge if
	// it exceeded MaxOperatorBytes.
	Exceeded, TooLarge bool
	// Nested is set while an operator runs whose input has documents, arrays or rows. Each byte that
	// it reads again then counts as an element.
	Nested bool
	// Large is set while an operator with large state runs. The body of a recursion inherits it.
	Large bool
	// MinWork and MinBytes are the least that the running operator is charged in total. They cover
	// intermediate rows, which may cancel or merge before they reach its state or its output.
	MinWork, MinBytes int64
}

const (
	// MaxOperatorBytes limits the size of one operator's input and of its output in a metered step.
	MaxOperatorBytes = 128 << 20
	// EntryWork is the work of writing one entry of an operator's state.
	EntryWork = 4
)

// Metered reports whether the step counts its Cost.
func (c *Context) Metered() bool { return c.Cost.MaxBytes > 0 }

// Reserves reports whether Reserve has any effect, so that its argument is worth computing.
func (c *Context) Reserves() bool { return c.Metered() || c.Watch != nil }

// Reserve aborts a metered step or an ad hoc query that cannot afford an output of the given size.
// It charges no work. Operators call it before allocating an output that may be far larger than
// their input.
func (c *Context) Reserve(bytes int64) {
	c.reserveOutput(bytes)
	if c.Metered() && (bytes > MaxOperatorBytes || c.Cost.Bytes+bytes > c.Cost.MaxBytes) {
		c.Cost.TooLarge = bytes > MaxOperatorBytes
		c.Cost.Exceeded = !c.Cost.TooLarge
		panic(TooManyRows{})
	}
}

// ReserveGather calls Reserve for a copy of the selected rows of the given columns.
func (c *Context) ReserveGather(cols []*value.Vec, sel []int32) {
	if c.Reserves() {
		c.Reserve(batch.GatheredBytes(cols, sel))
	}
}

// Charge counts work and bytes, and panics with TooManyRows if the step cannot afford them.
func (c *Context) Charge(work, bytes int64) {
	if !c.Metered() {
		return
	}
	c.Cost.Work += work
	if c.Cost.Bytes += bytes; c.Cost.Bytes > c.Cost.MaxBytes {
		c.Cost.Exceeded = true
		panic(TooManyRows{})
	}
	c.Afford(0)
}

// Parse charges a metered step for encoding the documents, arrays and rows of b as keys, the given
// number of times. b may be nil.
func (c *Context) Parse(b *batch.Batch, times int64) {
	if c.Metered() && times > 0 {
		c.Env.Meter.Parse(times * b.Elements())
		c.Afford(0)
	}
}

// Reread is like Parse for rows that an operator has decoded from its state, which takes half as
// long.
func (c *Context) Reread(b *batch.Batch) {
	if c.Metered() {
		c.Env.Meter.Parse(b.Elements() / 2)
		c.Afford(0)
	}
}

// Intermediate raises the minimum charge of the running operator for rows that it builds.
func (c *Context) Intermediate(rows int, bytes int64) {
	c.Cost.MinWork += int64(rows)
	c.Cost.MinBytes += bytes
}

// Sorting is Intermediate for a batch that an operator encodes and sorts.
func (c *Context) Sorting(b *batch.Batch) {
	if c.Metered() {
		c.Intermediate(b.Len, 2*b.MeteredBytes())
	}
}

// Decoded charges a metered step for the last row of cols, which a join has decoded from a state
// entry of the given length.
func (c *Context) Decoded(cols []*value.Vec, bytes int) {
	if c.Allocate(int64(bytes + 8*len(cols))); !c.Metered() {
		return
	}
	if c.Cost.Nested {
		for _, v := range cols {
			c.Env.Meter.Parse(v.ElementsAt(v.Len()-1) / 2)
		}
	}
	c.Charge(0, int64(bytes+8*len(cols)))
}

// Load charges a metered step for a state entry of the given length, before it is decoded.
func (c *Context) Load(bytes int) {
	if c.Metered() {
		c.Again(bytes)
		c.Charge(0, int64(bytes))
	}
}

// Surcharge charges a metered step for as much time as the given number of function calls take.
func (c *Context) Surcharge(calls int) {
	if calls > 0 && c.Metered() {
		c.Env.Meter.Surcharge(int64(calls))
		c.Afford(0)
	}
}

// Copy charges a metered step for a value of the given length that an operator reads or computes.
// Its output is charged only when it is complete, and not if the changes cancel each other.
func (c *Context) Copy(bytes int) {
	if bytes <= fn.FreeBytes {
		return
	}
	if c.tick(bytes / fn.FreeBytes); c.Metered() {
		c.Env.Meter.Made(int64(bytes - fn.FreeBytes))
		c.Afford(0)
	}
}

// AggregateMeter implements agg.Meter. It charges the step between Begin and End.
type AggregateMeter struct {
	ctx  *Context
	held int64
}

// Begin directs the charges to a step.
func (m *AggregateMeter) Begin(ctx *Context) { *m = AggregateMeter{ctx: ctx} }

// End releases the memory that was charged.
func (m *AggregateMeter) End() {
	m.ctx.Held -= m.held
	*m = AggregateMeter{}
}

// Compute implements agg.Meter.
func (m *AggregateMeter) Compute(calls, bytes int64) {
	c := m.ctx
	if bytes > 0 {
		m.held, c.Held = m.held+bytes, c.Held+bytes
		c.Charge(0, bytes)
	}
	c.Tick()
	c.Env.Meter.Calls(calls)
	c.Afford(0)
}

// Parse implements agg.Meter.
func (m *AggregateMeter) Parse(elements int64) {
	if m.ctx == nil {
		return
	}
	if m.ctx.tick(1 + int(min(elements, watchEvery))); m.ctx.Metered() {
		m.ctx.Env.Meter.Parse(elements)
		m.ctx.Afford(0)
	}
}

// Limits implements agg.Meter.
func (m *AggregateMeter) Limits() *fn.Limits {
	if m.ctx == nil {
		return fn.LimitsV2 // between steps, no result may fail that an older version has stored
	}
	return m.ctx.Env.Limits
}
