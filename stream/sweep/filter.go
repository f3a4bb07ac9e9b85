package sweep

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

func comparison(e *expr.Call) *test {
	if len(e.Args) != 2 {
		return nil
	}
	col, isColumn := e.Args[0].(expr.Column)
	con, isConst := e.Args[1].(expr.Const)
	if !isColumn || !isConst || col.T.Kind.Class() != value.ClassInt || con.D.Kind != col.T.Kind {
		return nil
	}
	name, _, _ := strings.Cut(string(e.Fn), "(")
	t, to := &test{column: col.Index, from: con.D.I}, con.D.I
	switch name {
	case "eq", "ne":
	case "le", "gt":
		t.from = math.MinInt64
	case "ge", "lt":
		to = math.MaxInt64
	default:
		return nil
	}
	if t.width = uint64(to - t.from); name == "ne" || name == "gt" || name == "lt" {
		t.not = 1
	}
	return t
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

// evaluated filters by any predicate.
func (s *sweep) evaluated(pred expr.Expr, visit func(*chunk)) func(*chunk) {
	eval, some := s.evaluator(pred), &selection{}
	var sel []int32
	return func(c *chunk) {
		sel = passing(sel, eval(c).Ints) // NULL keeps 0 in its slot
		some.visit(c, sel, visit)
	}
}
