package agg

import "weir/stream/fn"

// Meter is charged by the functions that declare their work, before they do it. It may abort the
// step by panicking.
type Meter interface {
	// Compute charges for as much time as the given number of plain function calls take, and for
	// memory that is held until the end of the step.
	Compute(calls, bytes int64)
	// Limits returns the limits on results that grow with their group.
	Limits() *fn.Limits
}

func (c *Call) charge(calls, bytes int64) {
	if c.Meter != nil {
		c.Meter.Compute(calls, bytes)
	}
}

func (c *Call) chargeRows(n int64) { c.charge(n*c.Func.Def().Work.Row, 0) }

func (c *Call) chargeResults(n int64) { c.charge(n*c.Func.Def().Work.Result, 0) }
