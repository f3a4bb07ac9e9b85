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
	only = slices.Clip(only)
	for _, e := range conjuncts(pred) {
		if c, ok := comparisonOf(e); ok {
			if in, negated, ok := c.interval(); ok && !negated {
				only = append(only, restriction{column: c.column.Index, bounded: true, Interval: in})
			}
		}
	}
	x.produce(input, only, x.stage(func(w *worker) consumer {
		p, some, next := x.newPredicate(w, pred, name), &selection{}, out.on(w)
		return func(c *chunk) { some.visit(c, p.rows(c), next) }
	}))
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

// compile returns the test of a condition, and whether it is cheap and cannot fail.
func (t *testCompiler) compile(e expr.Expr) (_ test, cheap bool) {
	switch e := e.(type) {
	case *expr.And:
		return t.and(conjuncts(e))
	case *expr.Or:
		if in := t.inList(e.Args); in != nil {
			return in, true
		}
		return t.or(e.Args)
	case *expr.Call:
		if c, ok := comparisonOf(e); ok {
			if fast := c.test(); fast != nil {
				return fast, true
			}
		}
		if strings.HasPrefix(string(e.Fn), "is_not_null(") {
			// For a record, the test applies to its fields.
			if col, ok := e.Args[0].(expr.Column); ok && col.T.Kind != value.Record {
				return func(c *chunk, sel []int32) []int32 { return notNull(c.cols[col.Index], sel) }, true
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
	}, false
}

// and runs the cheap tests first. The others keep their order, since one may guard the next.
func (t *testCompiler) and(args []expr.Expr) (test, bool) {
	var first, rest []test
	for _, arg := range args {
		if one, cheap := t.compile(arg); cheap {
			first = append(first, one)
		} else {
			rest = append(rest, one)
		}
	}
	all := slices.Concat(first, rest)
	return func(c *chunk, sel []int32) []int32 {
		for i := 0; i < len(all) && len(sel) > 0; i++ {
			sel = all[i](c, sel)
		}
		return sel
	}, len(rest) == 0
}

// or runs each test on the rows that no earlier one has accepted.
func (t *testCompiler) or(args []expr.Expr) (_ test, cheap bool) {
	all := make([]test, len(args))
	cheap = true
	for i, arg := range args {
		one, ok := t.compile(arg)
		all[i], cheap = one, cheap && ok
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
	}, cheap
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

// inList returns a hash lookup if all alternatives equate the same column with constants, or nil.
func (t *testCompiler) inList(args []expr.Expr) test {
	first, ok := comparisonOf(args[0])
	if !ok || first.column.T.Kind.Class() != first.as.Class() {
		return nil
	}
	constants := value.NewVec(first.other.Type(), len(args))
	for _, arg := range args {
		c, ok := comparisonOf(arg)
		d, constant := c.constant()
		if !ok || !constant || c.op != "eq" || c.column != first.column || c.as != first.as ||
			!verbatim(c.column.T) {
			return nil
		}
		constants.AppendDatum(d)
	}
	set, key, one := &keyTable{seed: t.x.Seed}, &keyBuffer{}, &chunk{}
	for rows := range slices.Chunk(upTo(len(args)), chunkRows) {
		key.load(one.set([]*value.Vec{constants}, len(rows), rows), zeroKey)
		set.insert(key)
	}
	return columnTest(first.column.Index, func(col column, sel []int32) []int32 {
		one.n, one.cols[0] = len(sel), col
		key.load(one, zeroKey)
		n := 0
		for i, id := range set.find(key) {
			sel[n], n = sel[i], n+int(uint32(^id)>>31)
		}
		return sel[:n]
	})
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
