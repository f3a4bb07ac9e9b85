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
func (c *Context) Tick() {
	if c.ticks++; c.ticks%watchEvery == 0 {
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
	if err := c.Watch(c.Held + c.Bytes + bytes); err != nil {
		panic(Interrupted{err})
	}
}
