package operator

import "weir/stream/fn"

// watchEvery is the number of rows, groups or comparisons between checks for cancellation. Each of
// them takes at most a few microseconds.
const watchEvery = 1 << 12

// Interrupted is the panic value with which a query is aborted when its Watch returns an error. The
// caller that runs the query recovers it.
type Interrupted struct{ Err error }

// Tick must be called for each row, group or comparison in a long loop. It periodically calls
// CheckInterrupt.
func (c *Context) Tick() { c.tick(1) }

// tick is Tick for as much time or memory as n short rows take.
func (c *Context) tick(n int) {
	if c.ticks += n; c.ticks >= watchEvery {
		c.ticks = 0
		c.CheckInterrupt()
	}
}

// Reservation is the memory that an operator of an ad hoc query has announced in one step. The
// circuit releases it when the operator returns, and counts its output and state instead.
type Reservation struct {
	working  int64 // the sum of all calls of Allocate
	output   int64 // the greatest argument of Reserve
	reported int64 // their sum when Watch last saw it
}

const (
	// reportBytes is the growth of a reservation that is worth a call of Watch.
	reportBytes = 64 << 10
	// rowIndexBytes is the memory for a row that an operator has chosen but not yet copied: its
	// positions in the inputs and its weight.
	rowIndexBytes = 16
)

// Allocate must be called before an operator takes memory that it keeps for the rest of its step.
// It aborts an ad hoc query that cannot hold that many more bytes. It never affects a block.
func (c *Context) Allocate(bytes int64) {
	if c.Watch != nil {
		c.Reserved.working += bytes
		c.report()
	}
}

func (c *Context) reserveOutput(bytes int64) {
	if c.Watch != nil && bytes > c.Reserved.output {
		c.Reserved.output = bytes
		c.report()
	}
}

func (c *Context) report() {
	if r := &c.Reserved; r.working+r.output-r.reported >= reportBytes {
		r.reported = r.working + r.output
		c.CheckInterrupt()
	}
}

// CheckInterrupt aborts the query if it has been cancelled or exceeds its memory limit. Loops over
// all rows of a batch call it periodically. It does nothing if there is no Watch.
func (c *Context) CheckInterrupt() { c.Hold(0) }

// LimitByMemory lifts the limits on the results of functions, so that only Watch bounds them.
func (c *Context) LimitByMemory() { c.Env.Limits = fn.QueryLimits(c.Hold) }

// Hold is CheckInterrupt for a caller that holds, or is about to allocate, additional bytes.
func (c *Context) Hold(bytes int64) {
	if c.Watch == nil {
		return
	}
	if err := c.Watch(c.Held + c.Bytes + c.Reserved.working + c.Reserved.output + bytes); err != nil {
		panic(Interrupted{err})
	}
}
