package join

import (
	"weir/protocol/legacy"
	"weir/stream/batch"
	"weir/stream/operator"
	"weir/stream/value"
)

// boundWide checks the total size of the joined rows against the limits before they are copied,
// since a single 60 KB row may occur in a million pairs. own and other are the left and right row
// indexes of the pairs.
func boundWide(
	ctx *operator.Context, left []*value.Vec, own []int32, right []*value.Vec, other []int32,
) {
	if ctx.Reserves() {
		size := batch.GatheredBytes(left, own) + batch.GatheredBytes(right, other)
		if ctx.Reserve(size); ctx.Metered() {
			ctx.Intermediate(len(own), size)
		}
	}
	if ctx.Rules.Has(legacy.CheapWideRows) {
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
