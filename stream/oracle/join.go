package oracle

import (
	"slices"

	"weir/stream/expr"
	"weir/stream/plan"
	"weir/stream/value"
	"weir/stream/window"
)

// join tests each left row against the right rows that have its keys and are within its band.
func (e *evaluator) join(op int, n *plan.Join) ([]Row, []int64) {
	left, lm := e.node(n.Left)
	right, rm := e.node(n.Right)
	marks := joinMarks(n, lm, rm)[:len(n.Schema())]
	left, right = e.consolidate(left), e.consolidate(right)
	var byTime []int
	if n.Band != nil {
		byTime = []int{n.Band.Right}
	}
	sortByColumns(right, n.RightKeys, nil, byTime)
	var out []Row
	met := make([]bool, len(right)) // right rows with a match
	for _, l := range left {
		some := false
		for k, end := candidates(n, l, right); k < end; k++ {
			e.poll()
			r := right[k]
			if !e.pairs(op, n, l, r) {
				continue
			}
			some, met[k] = true, true
			if !n.Kind.Half() {
				vals := append(slices.Clone(l.Vals), r.Vals...)
				out = append(out, e.row(vals, e.product(l.Weight, r.Weight)))
			} else if n.Residual == nil { // no further pair can raise an error
				break
			}
		}
		switch {
		case n.Kind == plan.SemiJoin && some, n.Kind == plan.AntiJoin && !some:
			out = append(out, l)
		case (n.Kind == plan.LeftJoin || n.Kind == plan.FullJoin) && !some:
			out = append(out, e.row(slices.Concat(l.Vals, make([]value.Datum, len(rm))), l.Weight))
		}
	}
	for k, r := range right {
		if n.Kind == plan.FullJoin && !met[k] {
			out = append(out, e.row(append(make([]value.Datum, len(lm)), r.Vals...), r.Weight))
		}
	}
	return out, marks
}

// candidates returns the range of the sorted right rows that can match l.
func candidates(n *plan.Join, l Row, right []Row) (lo, hi int) {
	first, end := lookUpEqual(right, n.RightKeys, l, n.LeftKeys)
	if n.Band == nil || l.Vals[n.Band.Left].Infinite() != 0 {
		return first, end
	}
	lo, hi = equalRange(end-first, func(i int) int { return bandSide(n.Band, l, right[first+i]) })
	return first + lo, first + hi
}

// bandSide returns -1 if the time of r is too early for l, 1 if it is too late or either is NULL,
// and otherwise 0.
func bandSide(b *plan.Band, l, r Row) int {
	x, y := l.Vals[b.Left], r.Vals[b.Right]
	switch gap := value.Int128FromInt64(x.I).Sub(value.Int128FromInt64(y.I)); {
	case x.IsNull() || y.IsNull():
		return 1
	case x.Infinite() != 0 && x.I == y.I:
		return 0
	case b.High != plan.NoHigh && gap.Cmp(value.Int128FromInt64(b.High)) > 0:
		return -1
	case b.Low != plan.NoLow && gap.Cmp(value.Int128FromInt64(b.Low)) < 0:
		return 1
	}
	return 0
}

// pairs reports whether two rows match: their keys are equal, they lie within the band, and the
// residual condition is true.
func (e *evaluator) pairs(op int, n *plan.Join, l, r Row) bool {
	if !sameKeys(l, r, n.LeftKeys, n.RightKeys) || n.Band != nil && bandSide(n.Band, l, r) != 0 {
		return false
	}
	if n.Residual == nil {
		return true
	}
	vals := append(slices.Clone(l.Vals), r.Vals...)
	d, err := expr.EvalRow(n.Residual, vals, e.in.Env)
	if err != nil {
		e.fail(op, "on", err.SQLState, Row{vals, e.product(l.Weight, r.Weight)})
	}
	return err == nil && d.Bool()
}

func sameKeys(l, r Row, lk, rk []int) bool {
	for i := range lk {
		x, y := l.Vals[lk[i]], r.Vals[rk[i]]
		if x.IsNull() || y.IsNull() || !value.Equal(x, y) {
			return false
		}
	}
	return true
}

// joinMarks are the marks of a pair's columns: of keys that carry one on both sides the lesser,
// of the columns of a band as far as the band reaches.
func joinMarks(n *plan.Join, lm, rm []int64) []int64 {
	marks := none(len(lm) + len(rm))
	lf, rf := plan.Derive(n.Left).Frozen, plan.Derive(n.Right).Frozen
	raise := func(c int, w int64) { marks[c] = max(marks[c], w) }
	for i, l := range n.LeftKeys {
		if r := n.RightKeys[i]; lf[l] && rf[r] {
			w := min(lm[l], rm[r])
			raise(l, w)
			raise(len(lm)+r, w)
		}
	}
	b := n.Band
	if b == nil || lm[b.Left] == window.None || rm[b.Right] == window.None {
		return marks
	}
	l, r := lm[b.Left], rm[b.Right]
	if b.Low != plan.NoLow {
		raise(b.Left, min(l, r+b.Low))
	}
	if b.High != plan.NoHigh {
		raise(len(lm)+b.Right, min(r, l-b.High))
	}
	return marks
}
