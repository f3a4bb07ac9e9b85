package expr

import (
	"weir/stream/fn"
	"weir/stream/value"
)

// This file reserves the memory of intermediate results in an ad hoc query. It never affects a
// block, where the meter bounds them.

// hold reserves memory for a value that is about to be built, on top of the live operands.
func (r *run) hold(bytes int64) { r.env.Limits.Hold(int64(r.held) + bytes) }

// operand evaluates a node, and counts its result until the caller calls release. A column of the
// input has been counted by its producer.
func (r *run) operand(of node, sel []int32, n int) fn.Operand {
	o := of.eval(r, sel, n)
	if v := o.Vec; v.Offs != nil && r.env.Limits.Reserves() {
		if c, ok := of.(columnNode); !ok || v != r.b.Cols[c] {
			r.held += int(v.Offs[v.Len()] - v.Offs[0])
		}
	}
	return o
}

// release stops counting the operands that were evaluated since r.held had the given value.
func (r *run) release(held int) { r.held = held }

// holdResults must be called before a function is called for the next row of out.
func (r *run) holdResults(x *fn.Context, out *value.Vec) {
	const reportBytes = 256 << 10
	held := r.held + len(out.Bytes)
	if held/reportBytes > x.Held/reportBytes {
		r.env.Limits.Hold(int64(held + reportBytes))
	}
	x.Held = held
}

// holdCopies reserves memory for n copies of a single value.
func (r *run) holdCopies(o fn.Operand, n int) {
	if o.Mask == 0 && r.env.Limits.Large() && o.Vec.Type.Kind.Class() == value.ClassBytes {
		r.hold(int64(len(o.Text(0))) * int64(n))
	}
}
