package expr

import (
	"slices"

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
	if nested(e) {
		return parsedBytes
	}
	return scannedBytes
}

// nested reports whether a call takes or returns a document, an array or a row.
func nested(e *Call) bool {
	return e.T.Kind >= value.JSONB ||
		slices.ContainsFunc(e.Args, func(a Expr) bool { return a.Type().Kind >= value.JSONB })
}

// parses reports whether a detailed meter charges a callNode for the elements of its arguments and
// result. An appender, such as ->, only scans its text.
func parses(f *fn.Form, e *Call) bool { return f.Appender == nil && nested(e) }

func argumentWork(size int, rate int64) int64 {
	if size <= freeArgumentBytes {
		return 0
	}
	return int64(size) / rate
}

// chargeArguments charges for the elements of the arguments, and for the large arguments of the
// rows that have not failed.
func (c *callNode) chargeArguments(r *run, sel []int32, n int, args []fn.Operand) {
	for _, a := range args {
		v := a.Vec
		if c.parses && a.Mask == 0 {
			r.env.Meter.Parse(v.Elements(1) * int64(n))
		} else if c.parses {
			r.env.Meter.Parse(v.Elements(n))
		}
		if c.rate == 0 || v.Type.Kind.Class() != value.ClassBytes || v.Len() == 0 ||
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

// searchCalls returns the calls that a detailed meter adds for a function that compares two values
// of the given lengths pairwise. Its declared work is rounded down, so short values would be free.
func searchCalls(a, b int) int64 {
	const most, bytesPerCall, pairsPerCall = 64, 8, 64
	return min(most, int64(a+b)/bytesPerCall+int64(a)*int64(b)/pairsPerCall)
}

// chargeSearches charges searchCalls for each row.
func chargeSearches(m *fn.Meter, n int, a, b fn.Operand) {
	calls := int64(0)
	for i := range n {
		if !a.IsNull(i) && !b.IsNull(i) {
			calls += searchCalls(len(a.Text(i)), len(b.Text(i)))
		}
	}
	m.Surcharge(calls)
}

// chargeResult charges for the elements of a result that stands for the given number of rows.
func (c *callNode) chargeResult(r *run, d value.Datum, times int64) {
	if c.parses && r.env.Meter.IsDetailed() {
		r.env.Meter.Parse(times * value.Elements(d))
	}
}

// fieldBytes is the length of a row that counts as one call when a field is taken from it. So does
// each field before that one.
const fieldBytes = 32

// chargeGather charges a detailed meter for copying the selected values of a column, which each
// reference in a branch does.
func chargeGather(m *fn.Meter, v *value.Vec, sel []int32) {
	const freeRowBytes, bytesPerCall = 64, 8
	size := -freeRowBytes * len(sel)
	if !m.IsDetailed() || len(v.Bytes)+size <= 0 {
		return
	}
	for _, i := range sel {
		size += len(v.Text(int(i)))
	}
	m.Surcharge(int64(max(0, size) / bytesPerCall))
}

// textBytes returns the total length of the operands in rows lo..hi-1.
func textBytes(args []fn.Operand, lo, hi int) (n int64) {
	for _, a := range args {
		switch {
		case lo == hi || a.Vec.Type.Kind.Class() != value.ClassBytes:
		case a.Mask == 0:
			n += int64(hi-lo) * int64(len(a.Text(0)))
		default:
			n += int64(a.Vec.Offs[hi] - a.Vec.Offs[lo])
		}
	}
	return n
}

// ProjectRow evaluates expressions over one row. Columns and constants cost no calls, so a detailed
// meter is charged for the size by which the result exceeds the row.
func ProjectRow(list []Expr, row []value.Datum, env fn.Env) ([]value.Datum, *value.Error) {
	const datumBytes = 80
	out := make([]value.Datum, len(list))
	for i, e := range list {
		var err *value.Error
		if out[i], err = EvalRow(e, row, env); err != nil {
			return nil, err
		}
	}
	added := datumBytes*(len(out)-len(row)) + value.TextBytes(out) - value.TextBytes(row)
	if env.Meter.Made(int64(max(0, added))); env.Meter.Overdrawn() {
		return nil, fn.ErrWork
	}
	return out, nil
}
