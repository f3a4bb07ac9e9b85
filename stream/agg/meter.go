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
	// Parse charges a detailed meter for decoding elements; see value.Elements.
	Parse(elements int64)
	// Limits returns the limits on results that grow with their group.
	Limits() *fn.Limits
}

func (c *Call) charge(calls, bytes int64) {
	if c.Meter != nil {
		c.Meter.Compute(calls, bytes)
	}
}

func (c *Call) parse(elements int64) {
	if c.Meter != nil {
		c.Meter.Parse(elements)
	}
}

func (c *Call) chargeRows(n int64) { c.charge(n*c.Func.Def().Work.Row, 0) }

func (c *Call) chargeResults(n int64) { c.charge(n*c.Func.Def().Work.Result, 0) }

// ChargeCompare charges for comparing two values. Documents, arrays and rows are parsed for that.
func (c *Call) ChargeCompare(a, b value.Datum) {
	if a.Kind >= value.JSONB && c.Meter != nil {
		c.Meter.Parse(value.Elements(a, b))
	}
}

// ChargeOrder charges for Order.Compare of rows i and j.
func (c *Call) ChargeOrder(o *Order, cols []*value.Vec, i, j int) {
	charge := func(v *value.Vec) {
		if v.Type.Kind >= value.JSONB && c.Meter != nil {
			c.Meter.Parse(v.ElementsAt(i) + v.ElementsAt(j))
		}
	}
	for _, k := range o.Keys {
		charge(cols[k.Col])
	}
	for _, a := range o.Args {
		charge(cols[a])
	}
}

// costlyElements is the price of a result that is computed with big numbers.
const costlyElements = 64

// ChargeLinear charges for Linear.Result of an additive call.
func (c *Call) ChargeLinear() {
	if states[c.Func].costly {
		c.parse(costlyElements)
	}
}
