package vectorized

import (
	"math"
	"math/bits"
	"strings"

	"weir/stream/access"
	"weir/stream/expr"
	"weir/stream/value"
)

// comparison is a column compared with another expression.
type comparison struct {
	op     string // eq, ne, lt, le, gt or ge
	column expr.Column
	as     value.Kind // the kind to which the column is cast
	other  expr.Expr
}

// mirrored maps each comparison to its equivalent with the operands swapped.
var mirrored = map[string]string{
	"eq": "eq", "ne": "ne", "lt": "gt", "le": "ge", "gt": "lt", "ge": "le",
}

func comparisonOf(e expr.Expr) (c comparison, ok bool) {
	call, ok := e.(*expr.Call)
	if !ok {
		return c, false
	}
	if c.op, _, _ = strings.Cut(string(call.Fn), "("); mirrored[c.op] == "" {
		return c, false
	}
	side := call.Args[0]
	if c.other = call.Args[1]; isConst(side) {
		side, c.other, c.op = c.other, side, mirrored[c.op]
	}
	c.column, ok = widened(side).(expr.Column)
	c.as = side.Type().Kind
	return c, ok && c.other.Type().Kind == c.as
}

func isConst(e expr.Expr) bool {
	_, ok := e.(expr.Const)
	return ok
}

// constant returns the other operand if it is a constant other than NULL.
func (c comparison) constant() (value.Datum, bool) {
	con, ok := c.other.(expr.Const)
	return con.D, ok && !con.D.IsNull()
}

// outcomes returns a bit for each result of a three-way comparison plus 1, which is set if the
// comparison is then true.
func (c comparison) outcomes() uint {
	return map[string]uint{"lt": 1, "eq": 2, "le": 3, "gt": 4, "ne": 5, "ge": 6}[c.op]
}

// interval returns the integers for which a comparison of an integer or time column with a constant
// is true, or, if it is negated, false.
func (c comparison) interval() (in access.Interval, negated, ok bool) {
	d, ok := c.constant()
	if !ok || c.column.T.Kind.Class() != value.ClassInt {
		return in, false, false
	}
	// first is the smallest integer >= the constant, and last is the greatest integer <= it.
	first, last := d.I, d.I
	if d.Kind.Class() != value.ClassInt {
		if first, last, ok = around(d); !ok {
			return in, false, false
		}
	}
	switch {
	case c.op == "le":
		first = math.MinInt64
	case c.op == "ge":
		last = math.MaxInt64
	case c.op == "lt" && first > math.MinInt64:
		first, last = math.MinInt64, first-1
	case c.op == "gt" && last < math.MaxInt64:
		first, last = last+1, math.MaxInt64
	case c.op == "lt" || c.op == "gt":
		first, last = 1, 0
	}
	return access.Interval{From: first, To: last}, c.op == "ne", true
}

// test returns a specialised test for the comparison, or nil if there is none.
func (c comparison) test() test {
	if in, negated, ok := c.interval(); ok {
		return intervalTest(c.column.Index, in, negated)
	}
	d, constant := c.constant()
	other, isColumn := c.other.(expr.Column)
	switch {
	case constant && c.column.T.Kind == value.Numeric:
		return decimalTest(c.column.Index, d.D, c.outcomes())
	case constant && c.as == c.column.T.Kind && c.as == value.Text && (c.op == "eq" || c.op == "ne"):
		return textTest(c.column.Index, d.S, c.op == "eq")
	case isColumn && c.as.Class() == value.ClassInt:
		return columnsTest(c.column.Index, other.Index, c.outcomes())
	}
	return nil
}

func intervalTest(index int, in access.Interval, negated bool) test {
	if in.From > in.To {
		in, negated = access.Interval{From: math.MinInt64, To: math.MaxInt64}, !negated
	}
	from, width, inside := in.From, uint64(in.To-in.From), uint64(1)
	if negated {
		inside = 0
	}
	var buf []int64
	return columnTest(index, func(col column, sel []int32) []int32 {
		n := 0
		for i, x := range col.ints(&buf)[:len(sel)] { // branch-free, since the outcome is unpredictable
			_, outside := bits.Sub64(width, uint64(x-from), 0)
			sel[n], n = sel[i], n+int(outside^inside)
		}
		return sel[:n]
	})
}

// rank returns 0, 1 or 2 if x is less than, equal to or greater than y.
func rank(x, y int64) (r uint) {
	if x >= y {
		r = 1
	}
	if x > y {
		r = 2
	}
	return r
}

func decimalTest(index int, d value.Decimal, outcomes uint) test {
	return columnTest(index, func(col column, sel []int32) []int32 {
		decs, rows, n := col.vec.Decs, col.rows(len(sel)), 0
		scale := decs[rows[0]].Scale
		y, fast := scaled(d, scale)
		for i, at := range rows {
			x, r := &decs[at], uint(0)
			if fast && x.Scale == scale && x.Coef.Hi == int64(x.Coef.Lo)>>63 {
				r = rank(int64(x.Coef.Lo), y)
			} else {
				r = uint(x.Cmp(d) + 1)
			}
			sel[n], n = sel[i], n+int(outcomes>>r&1)
		}
		return sel[:n]
	})
}

// scaled returns the coefficient of d at a scale, if that is exact and fits in 64 bits.
func scaled(d value.Decimal, scale uint8) (int64, bool) {
	if scale < d.Scale || scale == value.WideScale {
		return 0, false
	}
	wide, ok := value.Int256FromInt128(d.Coef).MulPow10(int(scale - d.Scale))
	x, fits := wide.Int64()
	return x, ok && fits
}

func textTest(index int, text string, equal bool) test {
	return columnTest(index, func(col column, sel []int32) []int32 {
		offs, data, n := col.vec.Offs, col.vec.Bytes, 0
		for i, at := range col.rows(len(sel)) {
			b := data[offs[at]:offs[at+1]]
			same := len(b) == len(text) && (len(b) == 0 || b[0] == text[0] && string(b) == text)
			if sel[n] = sel[i]; same == equal {
				n++
			}
		}
		return sel[:n]
	})
}

func columnsTest(left, right int, outcomes uint) test {
	var xs, ys []int64
	var xAt, yAt []int32
	return func(c *chunk, sel []int32) []int32 {
		if sel = notNull(c.cols[right], notNull(c.cols[left], sel)); len(sel) == 0 {
			return sel
		}
		x := c.cols[left].narrow(c.n, sel, &xAt).ints(&xs)[:len(sel)]
		y := c.cols[right].narrow(c.n, sel, &yAt).ints(&ys)[:len(sel)]
		n := 0
		for i := range sel {
			sel[n], n = sel[i], n+int(outcomes>>rank(x[i], y[i])&1)
		}
		return sel[:n]
	}
}

// widened returns the operand of e if e is a cast of an integer that cannot overflow. Otherwise it
// returns e.
func widened(e expr.Expr) expr.Expr {
	c, ok := e.(*expr.Call)
	if !ok || !strings.HasPrefix(string(c.Fn), "cast(") || len(c.Args) != 1 ||
		!c.Args[0].Type().Kind.IsInteger() {
		return e
	}
	if c.T == value.Of(value.Int8) || c.T == value.Of(value.Numeric) || c.T == value.Of(value.Float8) {
		return c.Args[0]
	}
	return e
}

// around returns the smallest bigint that is >= d and the greatest that is <= d, when cast to d's
// type, which is numeric or double precision. ok is false if d is at or beyond the limits of
// bigint.
func around(d value.Datum) (first, last int64, ok bool) {
	compare := func(x int64) int {
		if d.Kind == value.Numeric {
			return value.DecimalFromInt64(x).Cmp(d.D)
		}
		return value.CompareFloat(float64(x), d.F)
	}
	if compare(math.MinInt64) >= 0 || compare(math.MaxInt64) <= 0 {
		return 0, 0, false
	}
	least := func(reaches int) int64 {
		lo, hi := int64(math.MinInt64), int64(math.MaxInt64) // invariant: lo is too small and hi is not
		for lo+1 < hi {
			if mid := lo + int64(uint64(hi-lo)/2); compare(mid) >= reaches {
				hi = mid
			} else {
				lo = mid
			}
		}
		return hi
	}
	return least(0), least(1) - 1, true
}
