package vectorized

import (
	"math"
	"math/bits"
	"slices"
	"strings"

	"weir/stream/batch"
	"weir/stream/expr"
	"weir/stream/operator"
	"weir/stream/value"
)

// rangeTest is a predicate that consists of comparisons of integer or time columns with constants,
// combined with AND and OR. None of these can fail, so it evaluates all of them for all rows,
// without unpredictable branches.
type rangeTest struct {
	parts []*rangeTest // nil for a single comparison
	or    bool
	// The comparison is true if column - from <= width, as unsigned numbers. If not is 1, it is
	// negated.
	column    int
	from      int64
	width     uint64
	not       uint8
	buf       []int64
	pass      []uint8
	sel       []int32
	nullsSeen bool // the last run encountered a nullable column
}

// rangeTestOf converts a condition to a rangeTest. It returns nil if that is not possible.
func rangeTestOf(e expr.Expr) *rangeTest {
	var args []expr.Expr
	t := &rangeTest{}
	switch e := e.(type) {
	case *expr.Call:
		return comparison(e)
	case *expr.And:
		args = e.Args
	case *expr.Or:
		args, t.or = e.Args, true
	}
	for _, a := range args {
		t.parts = append(t.parts, rangeTestOf(a))
	}
	if len(args) == 0 || slices.Contains(t.parts, nil) {
		return nil
	}
	return t
}

// mirrored maps each comparison to its equivalent with the operands swapped.
var mirrored = map[string]string{
	"eq": "eq", "ne": "ne", "lt": "gt", "le": "ge", "gt": "lt", "ge": "le",
}

func comparison(e *expr.Call) *rangeTest {
	name, _, _ := strings.Cut(string(e.Fn), "(")
	if mirrored[name] == "" {
		return nil
	}
	side, other := e.Args[0], e.Args[1]
	if _, first := side.(expr.Const); first {
		side, other, name = other, side, mirrored[name]
	}
	col, isColumn := widened(side).(expr.Column)
	con, isConst := other.(expr.Const)
	if !isColumn || !isConst || col.T.Kind.Class() != value.ClassInt ||
		con.D.Kind != side.Type().Kind {
		return nil
	}
	// first is the smallest integer >= the constant, and last is the greatest integer <= it.
	first, last := con.D.I, con.D.I
	if con.D.Kind.Class() != value.ClassInt {
		var ok bool
		if first, last, ok = around(con.D); !ok {
			return nil
		}
	}
	t := &rangeTest{column: col.Index}
	if name == "ne" || name == "gt" || name == "lt" {
		t.not = 1
	}
	switch name {
	case "le", "gt":
		first = math.MinInt64
	case "ge", "lt":
		last = math.MaxInt64
	}
	if first > last { // no integer equals the constant
		first, last, t.not = math.MinInt64, math.MaxInt64, t.not^1
	}
	t.from, t.width = first, uint64(last-first)
	return t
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

// run returns 1 for each row for which the condition is true, and 0 if it is false or NULL.
func (t *rangeTest) run(c *chunk) []uint8 {
	if t.parts == nil {
		return t.compare(c.cols[t.column], c.n)
	}
	pass := t.parts[0].run(c)
	t.nullsSeen = t.parts[0].nullsSeen
	for _, part := range t.parts[1:] {
		more := part.run(c)[:len(pass)]
		if t.nullsSeen = t.nullsSeen || part.nullsSeen; t.or {
			for i, x := range more {
				pass[i] |= x
			}
			continue
		}
		for i, x := range more {
			pass[i] &= x
		}
	}
	return pass
}

func (t *rangeTest) compare(col column, n int) []uint8 {
	t.pass = operator.Resize(t.pass, n)
	pass, from, width, inside := t.pass, t.from, t.width, t.not^1
	for i, x := range col.ints(&t.buf)[:len(pass)] {
		_, outside := bits.Sub64(width, uint64(x-from), 0)
		pass[i] = uint8(outside) ^ inside
	}
	if t.nullsSeen = col.vec.Nulls != nil; t.nullsSeen {
		for i := range pass {
			if col.vec.Nulls.Get(col.row(i)) {
				pass[i] = 0
			}
		}
	}
	return pass
}

// rows returns the selection vector of the rows that pass. It is valid until the next call.
func (t *rangeTest) rows(c *chunk) []int32 {
	t.sel = passing(t.sel, t.run(c))
	return t.sel
}

// passing returns the indexes of the non-zero elements of pass, reusing buf.
func passing[T uint8 | int64](buf []int32, pass []T) []int32 {
	sel, n := operator.Resize(buf, len(pass)), 0
	for i, x := range pass {
		if sel[n] = int32(i); x != 0 {
			n++
		}
	}
	return sel[:n]
}

// Filter implements engine.Sweep.
func (Sweep) Filter(pred expr.Expr) func(*batch.Batch) []int32 {
	t, c := rangeTestOf(pred), &chunk{}
	if t == nil {
		return nil
	}
	return func(b *batch.Batch) []int32 {
		c.n, c.cols = b.Len, c.cols[:0]
		for _, v := range b.Cols {
			c.cols = append(c.cols, column{vec: v})
		}
		return t.rows(c)
	}
}

// filter returns a consumer that filters chunks by pred. It evaluates the leading conjuncts with a
// rangeTest where possible, and the rest with the general evaluator.
func (s *execution) filter(pred expr.Expr, visit func(*chunk)) func(*chunk) {
	if col, ok := notNull(pred); ok {
		general := s.generalFilter(pred, visit)
		return func(c *chunk) {
			if c.cols[col].vec.Nulls == nil {
				visit(c)
			} else {
				general(c)
			}
		}
	}
	all := []expr.Expr{pred}
	if and, ok := pred.(*expr.And); ok {
		all = and.Args
	}
	n := 0
	for n < len(all) && rangeTestOf(all[n]) != nil {
		n++
	}
	general, rest := s.generalFilter(pred, visit), visit
	switch left := all[n:]; {
	case n == 0:
		return general
	case len(left) == 1:
		rest = s.generalFilter(left[0], visit)
	case len(left) > 1:
		rest = s.generalFilter(&expr.And{Args: left}, visit)
	}
	t, some := rangeTestOf(&expr.And{Args: all[:n]}), &selection{}
	return func(c *chunk) {
		if sel := t.rows(c); t.nullsSeen && n < len(all) {
			general(c) // NULL does not short-circuit AND, and the later conjuncts may fail
		} else {
			some.visit(c, sel, rest)
		}
	}
}

// notNull returns the column if pred has the form "column IS NOT NULL".
func notNull(pred expr.Expr) (column int, ok bool) {
	c, ok := pred.(*expr.Call)
	if !ok || !strings.HasPrefix(string(c.Fn), "is_not_null(") {
		return 0, false
	}
	col, ok := c.Args[0].(expr.Column)
	return col.Index, ok && col.T.Kind != value.Record // for a record, the test applies to its fields
}

// generalFilter returns a consumer that filters chunks by an arbitrary predicate.
func (s *execution) generalFilter(pred expr.Expr, visit func(*chunk)) func(*chunk) {
	eval, some := s.evaluator(pred), &selection{}
	var sel []int32
	return func(c *chunk) {
		sel = passing(sel, eval(c).Ints) // the slot of a NULL holds 0
		some.visit(c, sel, visit)
	}
}
