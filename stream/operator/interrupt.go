package operator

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
func (c *Context) CheckInterrupt() {
	if c.Watch == nil {
		return
	}
	if err := c.Watch(c.Held + c.Bytes); err != nil {
		panic(Interrupted{err})
	}
}
