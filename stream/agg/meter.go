package agg

import (
	"weir/stream/fn"
	"weir/stream/value"
)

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

// Comparing documents, arrays or rows parses both. That is charged above freeCompareBytes, at
// callsPerComparedByte.
const (
	freeCompareBytes     = 1 << 10
	callsPerComparedByte = 2
)

// ChargeCompare charges for comparing values of a kind that have the given size together. The
// limits of protocol versions 1 and 2 come without this charge.
func (c *Call) ChargeCompare(k value.Kind, bytes int) {
	if k >= value.JSONB && bytes > freeCompareBytes && c.Meter != nil && c.Meter.Limits() != nil {
		c.charge(callsPerComparedByte*int64(bytes), 0)
	}
}

// ChargeOrder charges for Order.Compare of rows i and j.
func (c *Call) ChargeOrder(o *Order, cols []*value.Vec, i, j int) {
	charge := func(v *value.Vec) {
		if v.Type.Kind >= value.JSONB {
			c.ChargeCompare(v.Type.Kind, len(v.Text(i))+len(v.Text(j)))
		}
	}
	for _, k := range o.Keys {
		charge(cols[k.Col])
	}
	for _, a := range o.Args {
		charge(cols[a])
	}
}
