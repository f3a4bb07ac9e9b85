package expr

import (
	"weir/stream/fn"
	"weir/stream/value"
)

// Comparisons and casts declare no work, but their time grows with their arguments. A detailed
// meter therefore charges such a function for each argument of more than freeArgumentBytes.
const (
	freeArgumentBytes = 1 << 10
	parsedBytes       = 32  // bytes per unit if the call involves a document, an array or a row
	scannedBytes      = 512 // bytes per unit otherwise
)

// argumentRate returns the number of bytes of a large argument that cost one unit, or 0 if the
// function declares its own work.
func argumentRate(f *fn.Form, e *Call) int64 {
	if f.Work != (fn.Work{}) {
		return 0
	}
	nested := e.T.Kind >= value.JSONB
	for _, a := range e.Args {
		nested = nested || a.Type().Kind >= value.JSONB
	}
	if nested {
		return parsedBytes
	}
	return scannedBytes
}

func argumentWork(size int, rate int64) int64 {
	if size <= freeArgumentBytes {
		return 0
	}
	return int64(size) / rate
}

// chargeArguments charges for the large arguments of the rows that have not failed.
func (c *callNode) chargeArguments(r *run, sel []int32, n int, args []fn.Operand) {
	for _, a := range args {
		v := a.Vec
		if v.Type.Kind.Class() != value.ClassBytes || v.Len() == 0 ||
			v.Offs[v.Len()]-v.Offs[0] <= freeArgumentBytes {
			continue
		}
		units := int64(0)
		for i := range n {
			if !r.failed.Get(rowAt(sel, i)) {
				units += argumentWork(len(a.Text(i)), c.rate)
			}
		}
		if units > 0 {
			r.costly++
			r.env.Meter.Spend(units)
		}
	}
}

// holdCopies reserves the memory of an ad hoc query for n copies of a single value.
func (r *run) holdCopies(o fn.Operand, n int) {
	if o.Mask == 0 && r.env.Limits != nil && o.Vec.Type.Kind.Class() == value.ClassBytes {
		r.env.Limits.Hold(int64(len(o.Text(0))) * int64(n))
	}
}
