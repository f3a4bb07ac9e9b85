package vectorized

import (
	"slices"
	"strings"

	"weir/stream/expr"
	"weir/stream/operator"
	"weir/stream/plan"
	"weir/stream/value"
)

// filter pushes the rows of input that satisfy pred. name identifies pred in errors.
func (x *execution) filter(
	input plan.Node, pred expr.Expr, name string, only []restriction, out *stage,
) {
	bounds, _ := boundsOf(conjuncts(pred))
	only = slices.Concat(only, bounds)
	cond := &condition{pred, name}
	if scan, ok := input.(*plan.Scan); ok && x.profile == nil { // a profile counts the rows between
		x.scan(scan, cond, only, out)
	} else {
		x.produce(input, only, cond.stage(x, out))
	}
}

type condition struct {
	pred expr.Expr
	name string
}

// stage returns a stage that passes on the rows that satisfy the condition, or all if it is nil.
func (cond *condition) stage(x *execution, out *stage) *stage {
	if cond == nil {
		return out
	}
	return x.stage(func(w *worker) consumer {
		p, some, next := x.newPredicate(w, cond.pred, cond.name), &selection{}, out.on(w)
		return func(c *chunk) { some.visit(c, p.rows(c), next) }
	})
}

func conjuncts(e expr.Expr) (out []expr.Expr) {
	and, ok := e.(*expr.And)
	if !ok {
		return []expr.Expr{e}
	}
	for _, arg := range and.Args {
		out = append(out, conjuncts(arg)...)
	}
	return out
}

// predicate is a condition as one worker evaluates it.
type predicate struct {
	test test
	sel  []int32
}

func (x *execution) newPredicate(w *worker, e expr.Expr, name string) *predicate {
	t, _ := (&testCompiler{x, w, name}).compile(e)
	return &predicate{test: t}
}

// rows returns the rows of a chunk for which the condition is true. The result is valid until the
// next call.
func (p *predicate) rows(c *chunk) []int32 {
	p.sel = operator.Resize(p.sel, c.n)
	copy(p.sel, identity)
	return p.test(c, p.sel)
}

// test removes from sel, in place, the rows of a chunk for which a condition is false or NULL. sel
// is ascending and not empty.
type test func(c *chunk, sel []int32) []int32

type testCompiler struct {
	x    *execution
	w    *worker
	name string
}

// cost ranks tests. Only those of costGeneral can fail.
type cost int

const (
	costInteger cost = iota
	costValue
	costList
	costGeneral
)

func (t *testCompiler) compile(e expr.Expr) (test, cost) {
	switch e := e.(type) {
	case *expr.And:
		return t.and(conjuncts(e))
	case *expr.Or:
		if in, cost := t.inList(e.Args); in != nil {
			return in, cost
		}
		return t.or(e.Args)
	case *expr.Call:
		if c, ok := comparisonOf(e); ok {
			if fast := c.test(); fast != nil && c.column.T.Kind.Class() == value.ClassInt {
				return fast, costInteger
			} else if fast != nil {
				return fast, costValue
			}
		}
		if strings.HasPrefix(string(e.Fn), "is_not_null(") {
			// For a record, the test applies to its fields.
			if col, ok := e.Args[0].(expr.Column); ok && col.T.Kind != value.Record {
				return func(c *chunk, sel []int32) []int32 {
					return notNull(c.cols[col.Index], sel)
				}, costInteger
			}
		}
	}
	eval := newEvaluator(t.w, e, t.name)
	return func(c *chunk, sel []int32) []int32 {
		n := 0
		for i, x := range eval.at(c, sel).Ints[:len(sel)] { // the slot of a NULL holds 0
			sel[n], n = sel[i], n+int(x&1)
		}
		return sel[:n]
	}, costGeneral
}

// and runs the cheap tests first. Those that can fail keep their order, since one may guard the
// next. Bounds on the same column become one test.
func (t *testCompiler) and(args []expr.Expr) (_ test, most cost) {
	var byCost [costGeneral + 1][]test
	bounds, rest := boundsOf(args)
	for _, b := range bounds {
		byCost[costInteger] = append(byCost[costInteger], intervalTest(b.column, b.Interval, false))
	}
	for _, arg := range rest {
		one, cost := t.compile(arg)
		byCost[cost], most = append(byCost[cost], one), max(most, cost)
	}
	all := slices.Concat(byCost[:]...)
	return func(c *chunk, sel []int32) []int32 {
		for i := 0; i < len(all) && len(sel) > 0; i++ {
			sel = all[i](c, sel)
		}
		return sel
	}, most
}

// boundsOf returns one restriction for each integer column that some conjuncts bound, and the other
// conjuncts.
func boundsOf(conjuncts []expr.Expr) (bounds []restriction, rest []expr.Expr) {
	for _, e := range conjuncts {
		c, isComparison := comparisonOf(e)
		in, negated, ok := c.interval()
		if !isComparison || !ok || negated {
			rest = append(rest, e)
			continue
		}
		i := slices.IndexFunc(bounds, func(r restriction) bool { return r.column == c.column.Index })
		if i < 0 {
			bounds = append(bounds, restriction{column: c.column.Index, bounded: true, Interval: in})
		} else {
			bounds[i].From, bounds[i].To = max(bounds[i].From, in.From), min(bounds[i].To, in.To)
		}
	}
	return bounds, rest
}

// or runs each test on the rows that no earlier one has accepted.
func (t *testCompiler) or(args []expr.Expr) (_ test, most cost) {
	all := make([]test, len(args))
	for i, arg := range args {
		one, cost := t.compile(arg)
		all[i], most = one, max(most, cost, costList)
	}
	var accepted []bool
	var open []int32
	return func(c *chunk, sel []int32) []int32 {
		accepted = operator.Resize(accepted, c.n)
		clear(accepted)
		for _, one := range all {
			if open = marked(append(open[:0], sel...), accepted, false); len(open) == 0 {
				break
			}
			for _, i := range one(c, open) {
				accepted[i] = true
			}
		}
		return marked(sel, accepted, true)
	}, most
}

// marked removes from sel, in place, the rows whose mark is not want.
func marked(sel []int32, marks []bool, want bool) []int32 {
	n := 0
	for _, i := range sel {
		if sel[n] = i; marks[i] == want {
			n++
		}
	}
	return sel[:n]
}

// inList returns a hash lookup if all alternatives equate the same expression with constants, or
// nil. The expression is evaluated once.
func (t *testCompiler) inList(args []expr.Expr) (test, cost) {
	var operand expr.Expr
	var constants *value.Vec
	for _, arg := range args {
		call, ok := arg.(*expr.Call)
		if !ok || !strings.HasPrefix(string(call.Fn), "eq(") {
			return nil, 0
		}
		if operand == nil {
			operand, constants = call.Args[0], value.NewVec(call.Args[0].Type(), len(args))
		}
		con, ok := call.Args[1].(expr.Const)
		if !ok || con.D.Kind != constants.Type.Kind || !verbatim(constants.Type) ||
			!expr.Equal(call.Args[0], operand) {
			return nil, 0
		}
		constants.AppendDatum(con.D)
	}
	set, key, one := &keyTable{seed: t.x.Seed}, &keyBuffer{}, &chunk{}
	for rows := range slices.Chunk(upTo(len(args)), chunkRows) {
		key.load(one.set([]*value.Vec{constants}, len(rows), rows), zeroKey)
		set.insert(key)
	}
	keep := func(values column, sel []int32) []int32 {
		one.n, one.cols[0] = len(sel), values
		key.load(one, zeroKey)
		n := 0
		for i, id := range set.find(key) {
			sel[n], n = sel[i], n+int(uint32(^id)>>31)
		}
		return sel[:n]
	}
	if col, ok := widened(operand).(expr.Column); ok {
		return columnTest(col.Index, keep), costList
	}
	eval := newEvaluator(t.w, operand, t.name)
	return func(c *chunk, sel []int32) []int32 {
		return keep(column{vec: eval.at(c, sel)}, sel)
	}, costGeneral
}

// zeroKey is the key that consists of the first column.
var zeroKey = []int{0}

// columnTest returns a test that calls keep with the values of a column that are not NULL.
func columnTest(index int, keep func(values column, sel []int32) []int32) test {
	var at []int32
	return func(c *chunk, sel []int32) []int32 {
		col := c.cols[index]
		if sel = notNull(col, sel); len(sel) == 0 {
			return sel
		}
		return keep(col.narrow(c.n, sel, &at), sel)
	}
}

// notNull removes from sel, in place, the rows in which a column is NULL.
func notNull(col column, sel []int32) []int32 {
	if col.vec.Nulls == nil {
		return sel
	}
	n := 0
	for _, i := range sel {
		if sel[n] = i; !col.vec.Nulls.Get(col.row(int(i))) {
			n++
		}
	}
	return sel[:n]
}
