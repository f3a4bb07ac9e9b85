package vectorized

import (
	"math/bits"
	"strings"

	"weir/stream/expr"
	"weir/stream/fn"
	"weir/stream/operator"
	"weir/stream/value"
)

// fixedPoint evaluates sums, differences and products of numerics in 64-bit integers, without
// allocating. It declines a chunk that has NULLs, mixed scales or values that might overflow.
type fixedPoint struct {
	op          byte // '+', '-' or '*'; 0 for a column or a constant
	left, right *fixedPoint
	leaf        expr.Expr

	values []int64
	scale  uint8
	width  int // no magnitude is above 2^width
	filled int // of a constant, the number of values that are already set
	rows   []int32
}

// maxWidth is the greatest width of a result.
const maxWidth = 62

var fixedPointOps = map[string]byte{
	"add(numeric,numeric)": '+', "sub(numeric,numeric)": '-', "mul(numeric,numeric)": '*',
}

// fixedPointOf returns nil if an expression has any other part.
func fixedPointOf(e expr.Expr) *fixedPoint {
	switch e := e.(type) {
	case expr.Column:
		return &fixedPoint{leaf: e}
	case expr.Const:
		if _, ok := e.D.D.Coef.Int64(); ok && e.D.Kind == value.Numeric {
			return &fixedPoint{leaf: e}
		}
	case *expr.Call:
		if op := fixedPointOps[strings.TrimSuffix(string(e.Fn), fn.WideSuffix)]; op != 0 {
			if l, r := fixedPointOf(e.Args[0]), fixedPointOf(e.Args[1]); l != nil && r != nil {
				return &fixedPoint{op: op, left: l, right: r}
			}
		}
	}
	return nil
}

// eval sets f.values to the coefficients for the rows sel of a chunk, or returns false.
func (f *fixedPoint) eval(c *chunk, sel []int32) bool {
	if cap(f.values) < len(sel) {
		f.filled = 0
	}
	f.values = operator.Resize(f.values, len(sel))
	switch leaf := f.leaf.(type) {
	case expr.Column:
		return f.load(c.cols[leaf.Index].narrow(c.n, sel, &f.rows))
	case expr.Const:
		x := int64(leaf.D.D.Coef.Lo)
		for i := f.filled; i < len(f.values); i++ {
			f.values[i] = x
		}
		f.filled = max(f.filled, len(f.values))
		f.scale, f.width = leaf.D.D.Scale, bits.Len64(uint64(x^x>>63))
		return true
	}
	l, r := f.left, f.right
	if !l.eval(c, sel) || !r.eval(c, sel) {
		return false
	}
	out, xs, ys := f.values, l.values[:len(sel)], r.values[:len(sel)]
	if f.op == '*' {
		f.scale, f.width = l.scale+r.scale, l.width+r.width
		for i := range out {
			out[i] = xs[i] * ys[i]
		}
		return f.width <= maxWidth && f.scale <= value.MaxPrecision
	}
	f.scale = max(l.scale, r.scale)
	a, aWidth := l.factor(f.scale)
	b, bWidth := r.factor(f.scale)
	if f.width = max(aWidth, bWidth) + 1; f.op == '-' {
		b = -b
	}
	for i := range out {
		out[i] = a*xs[i] + b*ys[i]
	}
	return f.width <= maxWidth
}

// factor returns the power of ten that brings the values to a greater scale, and their width then.
func (f *fixedPoint) factor(scale uint8) (factor int64, width int) {
	const bitsPerDigit = 4
	factor = 1
	for range scale - f.scale {
		factor *= 10
	}
	return factor, f.width + bitsPerDigit*int(scale-f.scale)
}

func (f *fixedPoint) load(col column) bool {
	if col.vec.Nulls != nil {
		return false
	}
	out, decs := f.values, col.vec.Decs
	scale, odd, magnitudes := decs[col.row(0)].Scale, int64(0), int64(0)
	for i, at := range col.rows(len(out))[:len(out)] {
		d := &decs[at]
		x := int64(d.Coef.Lo)
		odd |= (d.Coef.Hi ^ x>>63) | int64(d.Scale^scale)
		out[i], magnitudes = x, magnitudes|(x^x>>63)
	}
	f.scale, f.width = scale, bits.Len64(uint64(magnitudes))
	return odd == 0
}

// numerics returns the values as a vector of type t, reusing buf, which holds no wide value.
func (f *fixedPoint) numerics(t value.Type, buf *[]value.Decimal) *value.Vec {
	*buf = operator.Resize(*buf, len(f.values))
	out, scale := *buf, f.scale
	for i, x := range f.values[:len(out)] {
		d := &out[i]
		d.Coef.Hi, d.Coef.Lo, d.Scale = x>>63, uint64(x), scale
	}
	return value.NewVecDecimals(t, out, nil)
}
