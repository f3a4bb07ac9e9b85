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

// test judges rows by comparisons of integers and times with constants, under AND and OR. None of
// these can fail, so it makes all of them for all rows, without a branch to be guessed wrong.
type test struct {
	parts []*test // nil: it is one comparison
	or    bool
	// The comparison is true where the column less from is at most width; with not, where it is not.
	column    int
	from      int64
	width     uint64
	not       uint8
	buf       []int64
	pass      []uint8
	sel       []int32
	nullsSeen bool // by the last run
}

// testOf returns the test of a condition; nil if it is more than a test knows.
func testOf(e expr.Expr) *test {
	var args []expr.Expr
	t := &test{}
	switch e := e.(type) {
	case *expr.Call:
		return comparison(e)
	case *expr.And:
		args = e.Args
	case *expr.Or:
		args, t.or = e.Args, true
	}
	for _, a := range args {
		t.parts = append(t.parts, testOf(a))
	}
	if len(args) == 0 || slices.Contains(t.parts, nil) {
		return nil
	}
	return t
}

// mirrored are the comparisons, each with the one that has its sides swapped.
var mirrored = map[string]string{
	"eq": "eq", "ne": "ne", "lt": "gt", "le": "ge", "gt": "lt", "ge": "le",
}

func comparison(e *expr.Call) *test {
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
	// Those from first on are not below the constant, those up to last not above it.
	first, last := con.D.I, con.D.I
	if con.D.Kind.Class() != value.ClassInt {
		var ok bool
		if first, last, ok = around(con.D); !ok {
			return nil
		}
	}
	t := &test{column: col.Index}
	if name == "ne" || name == "gt" || name == "lt" {
		t.not = 1
	}
	switch name {
	case "le", "gt":
		first = math.MinInt64
	case "ge", "lt":
		last = math.MaxInt64
	}
	if first > last { // no integer equals it
		first, last, t.not = math.MinInt64, math.MaxInt64, t.not^1
	}
	t.from, t.width = first, uint64(last-first)
	return t
}

// widened is the integer that an expression only casts to a type for which none is too large; else
// the expression.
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

// around finds the least bigint that is not below a numeric or a double precision when it is cast
// to that, and the greatest that is not above it; not ok if the number is at an end of them.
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
		lo, hi := int64(math.MinInt64), int64(math.MaxInt64) // lo falls short, hi does not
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

// run gives 1 for each row for which the condition is true, and 0 where it is false or NULL.
func (t *test) run(c *chunk) []uint8 {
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

func (t *test) compare(col column, n int) []uint8 {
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

// rows lists the rows that pass, valid until the next call.
func (t *test) rows(c *chunk) []int32 {
	t.sel = passing(t.sel, t.run(c))
	return t.sel
}

// passing lists the places of the ones among zeros in the memory of buf.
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
	t, c := testOf(pred), &chunk{}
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

// filter leaves to a test the conditions with which a predicate begins.
func (s *sweep) filter(pred expr.Expr, visit func(*chunk)) func(*chunk) {
	if col, ok := notNull(pred); ok {
		general := s.evaluated(pred, visit)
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
	for n < len(all) && testOf(all[n]) != nil {
		n++
	}
	general, rest := s.evaluated(pred, visit), visit
	switch left := all[n:]; {
	case n == 0:
		return general
	case len(left) == 1:
		rest = s.evaluated(left[0], visit)
	case len(left) > 1:
		rest = s.evaluated(&expr.And{Args: left}, visit)
	}
	t, some := testOf(&expr.And{Args: all[:n]}), &selection{}
	return func(c *chunk) {
		if sel := t.rows(c); t.nullsSeen && n < len(all) {
			general(c) // AND goes on behind NULL, and what follows may fail
		} else {
			some.visit(c, sel, rest)
		}
	}
}

// notNull is the column of which a predicate only asks that it has a value.
func notNull(pred expr.Expr) (column int, ok bool) {
	c, ok := pred.(*expr.Call)
	if !ok || !strings.HasPrefix(string(c.Fn), "is_not_null(") {
		return 0, false
	}
	col, ok := c.Args[0].(expr.Column)
	return col.Index, ok && col.T.Kind != value.Record // which is asked about its fields
}

// evaluated filters by any predicate.
func (s *sweep) evaluated(pred expr.Expr, visit func(*chunk)) func(*chunk) {
	eval, some := s.evaluator(pred), &selection{}
	var sel []int32
	return func(c *chunk) {
		sel = passing(sel, eval(c).Ints) // NULL keeps 0 in its slot
		some.visit(c, sel, visit)
	}
}
