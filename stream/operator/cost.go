package operator

import (
	"weir/stream/batch"
	"weir/stream/value"
)

// Cost is the part of a step's work that counting rows misses. The zero value counts nothing, which
// is how protocol versions 1 and 2, and queries outside of blocks, run.
type Cost struct {
	// MaxBytes is how many bytes the step may use; 0 turns the count off.
	MaxBytes int64
	// CallWeight is how many units of work one unit of function calls counts as.
	CallWeight int64

	Work, Bytes int64 // used so far
	// Exceeded: the step was stopped for its work or its bytes. TooLarge: for MaxOperatorBytes.
	Exceeded, TooLarge bool
}

const (
	// MaxOperatorBytes limits the size of one operator's input and of its output in a metered step.
	MaxOperatorBytes = 128 << 20
	// EntryWork is the work of writing one entry of an operator's state.
	EntryWork = 4
)

// Metered reports whether the step counts its Cost.
func (c *Context) Metered() bool { return c.Cost.MaxBytes > 0 }

// Reserve panics with TooManyRows if the step cannot afford so many more bytes. Operators call it
// before they allocate an output that can be far larger than their input.
func (c *Context) Reserve(bytes int64) {
	if c.Metered() && (bytes > MaxOperatorBytes || c.Cost.Bytes+bytes > c.Cost.MaxBytes) {
		c.Cost.TooLarge = bytes > MaxOperatorBytes
		c.Cost.Exceeded = !c.Cost.TooLarge
		panic(TooManyRows{})
	}
}

// ReserveGather is Reserve for a copy of the selected rows of some columns.
func (c *Context) ReserveGather(cols []*value.Vec, sel []int32) {
	if c.Metered() {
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
