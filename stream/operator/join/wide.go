package join

import (
	"weir/stream/batch"
	"weir/stream/operator"
	"weir/stream/value"
)

// boundWide judges how wide pairs of rows are before there are copies of them: one row of 60 KB may
// be in a million pairs. own and other are the rows of each pair.
func boundWide(
	ctx *operator.Context, left []*value.Vec, own []int32, right []*value.Vec, other []int32,
) {
	if ctx.Metered() {
		ctx.Reserve(batch.GatheredBytes(left, own) + batch.GatheredBytes(right, other))
	}
	if !ctx.Wide {
		return
	}
	l, r := batch.Extra(left), batch.Extra(right)
	if l == nil && r == nil {
		return
	}
	n := len(own)
	for i := range own {
		if l != nil {
			n += int(l[own[i]])
		}
		if r != nil {
			n += int(r[other[i]])
		}
		ctx.Bound(n)
	}
}
