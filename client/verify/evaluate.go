package verify

import (
	"cmp"
	"errors"
	"fmt"
	"slices"

	"weir/client/verify/refusal"
	"weir/stream/expr"
	"weir/stream/fn/library"
	"weir/stream/fn/times"
	"weir/stream/oracle"
	"weir/stream/plan"
	"weir/stream/value"
)

// Answer is what a plan gives over proven rows.
type Answer struct {
	Columns []plan.Field // the visible ones
	Rows    [][]value.Datum
}

// Versions of what this verifier evaluates: the plan codec and the function library.
const (
	Functions = library.Version
)

// evaluate runs a plan over rows by relation id with the naive evaluator, orders and cuts the
// result. A scalar error anywhere fails the query, as it does at the node. until is the last time
// that histories cover.
func evaluate(n plan.Node, in oracle.Input, until int64) (a *Answer, err error) {
	cut := &plan.Sort{Limit: -1}
	if s, ok := n.(*plan.Sort); ok {
		cut, n = s, s.Input
	}
	defer func() {
		switch r := recover().(type) {
		case nil:
		case oracle.TooManyRounds:
			a, err = nil, r
		case oracle.TooLarge:
			a, err = nil, r
		case oracle.TooManySteps:
			a, err = nil, r
		default:
			panic(r)
		}
	}()
	if readsClock(n) {
		return nil, errors.New("it depends on the current time, which is not proven")
	}
	in.Env.Now = until
	got, failed := oracle.Eval(n, in)
	if failed > 0 {
		return nil, fmt.Errorf("%d rows raise an error", failed)
	}
	fields := n.Schema()
	visible := plan.Visible(fields)
	slices.SortStableFunc(got, func(a, b oracle.Row) int {
		return compareRows(cut.Keys, visible, a.Vals, b.Vals)
	})
	out, err := expand(got, visible, cut, cmp.Or(in.MaxMemory, DefaultMemory))
	if err != nil {
		return nil, err
	}
	a = &Answer{Rows: out}
	for _, i := range visible {
		a.Columns = append(a.Columns, fields[i])
	}
	return a, nil
}

// compareRows orders by the sort keys, ties by the whole visible row; rows that are still equal
// differ in hidden columns only and keep the order of their encodings.
func compareRows(keys []plan.SortKey, visible []int, a, b []value.Datum) int {
	if c := comparePeers(keys, a, b); c != 0 {
		return c
	}
	for _, i := range visible {
		if c := value.CompareNulls(a[i], b[i], false); c != 0 {
			return c
		}
	}
	return 0
}

// comparePeers orders by the sort keys alone.
func comparePeers(keys []plan.SortKey, a, b []value.Datum) int {
	for _, k := range keys {
		x, y := a[k.Col], b[k.Col]
		c := value.CompareNulls(x, y, k.NullsFirst)
		if k.Desc && !x.IsNull() && !y.IsNull() {
			c = -c
		}
		if c != 0 {
			return c
		}
	}
	return 0
}

// expand repeats ordered rows by weight, skips the offset of a cut and keeps as many as its limit,
// or also the peers of the last one.
func expand(rows []oracle.Row, visible []int, cut *plan.Sort, maxBytes int64) (
	out [][]value.Datum, err error,
) {
	offset, bytes := cut.Offset, int64(0)
	var last []value.Datum // the row that was kept last
	for _, r := range rows {
		w := r.Weight
		skip := min(w, offset)
		offset, w = offset-skip, w-skip
		room := cut.Limit - int64(len(out))
		switch {
		case w == 0 || cut.Limit < 0:
		case !cut.Ties:
			w = min(w, room)
		case room <= 0 && (last == nil || comparePeers(cut.Keys, last, r.Vals) != 0):
			return out, nil
		}
		for range w {
			if len(out) == MaxAnswer {
				return nil, fmt.Errorf("the answer has more than %d rows", MaxAnswer)
			}
			shown := make([]value.Datum, len(visible))
			for i, c := range visible {
				shown[i] = r.Vals[c]
			}
			if bytes += oracle.RowSize(shown); bytes > maxBytes { // each copy is formatted separately
				return nil, oracle.OutOfMemory(maxBytes)
			}
			out, last = append(out, shown), r.Vals
		}
	}
	return out, nil
}

// Provable refuses a plan whose answer no file can show.
func Provable(n plan.Node) error {
	if _, err := scansOf(nil, n); err != nil {
		return err
	}
	if readsClock(n) {
		return refusal.New(refusal.Evaluation,
			"the query depends on the current time, which cannot be proven")
	}
	return nil
}

// readsClock reports whether an expression of the plan calls now(), or a filter compares with it.
func readsClock(n plan.Node) bool {
	_, found := n.(*plan.TemporalFilter)
	for _, e := range n.Scalars() {
		expr.Walk(e, func(e expr.Expr) bool {
			c, ok := e.(*expr.Call)
			found = found || ok && c.Fn == times.NowFunc
			return !found
		})
	}
	return found || slices.ContainsFunc(n.Children(), readsClock)
}
