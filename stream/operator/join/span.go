package join

import (
	"math"
	"strconv"

	"weir/stream/batch"
	"weir/stream/expr"
	"weir/stream/fn"
	"weir/stream/value"
)

// Span is a closed interval of positions. Values map to positions monotonically, so ranges that
// have a point in common have spans that do.
type Span struct{ Lo, Hi uint64 }

// Axis computes the spans of the rows of one side of a join; see plan.Overlap.
type Axis struct {
	Operand     *expr.Program
	Null, Empty bool // such an operand spans everything
	Right       bool
}

// Spans returns the span of each row of b. A row that matches nothing gets a position outside those
// of values, a different one on each side, where only the spans of everything reach it.
func (a *Axis) Spans(b *batch.Batch, env fn.Env) []Span {
	everything, nothing := Span{0, math.MaxUint64}, Span{}
	if a.Right {
		nothing = Span{math.MaxUint64, math.MaxUint64}
	}
	v, errs := a.Operand.Eval(b, env)
	spans := make([]Span, b.Len)
	for i := range spans {
		s, ok := spanOf(v.Datum(i))
		switch {
		case ok:
			spans[i] = s
		case v.IsNull(i) && a.Null, !v.IsNull(i) && a.Empty:
			spans[i] = everything
		default:
			spans[i] = nothing
		}
	}
	for _, e := range errs {
		spans[e.Row] = everything
	}
	return spans
}

// spanOf returns the span of an element, a range or a multirange. ok is false for NULL and for an
// empty one.
func spanOf(d value.Datum) (s Span, ok bool) {
	if d.IsNull() {
		return s, false
	}
	if !d.Kind.Ranged() {
		return Span{position(d), position(d)}, true
	}
	rs := value.Ranges(d)
	if len(rs) == 0 {
		return s, false
	}
	r := value.Hull(rs)
	if s = (Span{1, math.MaxUint64 - 1}); !r.Lower.Value.IsNull() {
		s.Lo = position(r.Lower.Value)
	}
	if end := r.Upper.Value; !end.IsNull() {
		if !r.Upper.Inclusive && end.Kind != value.Numeric && end.I > math.MinInt64 {
			end.I--
		}
		s.Hi = position(end)
	}
	return s, true
}

// position maps a bound or an element to a number between 1 and math.MaxUint64 - 1. Numerics that
// round to the same float8 share one.
func position(d value.Datum) uint64 {
	p := uint64(d.I) ^ 1<<63
	if d.Kind == value.Numeric {
		f, _ := strconv.ParseFloat(value.Format(d), 64) // an overflow gives an infinity
		if p = math.Float64bits(math.Abs(f)) | 1<<63; f < 0 {
			p = -p
		} else if f != f {
			p = math.MaxUint64
		}
	}
	return min(max(p, 1), math.MaxUint64-1)
}
