package oracle

import (
	"cmp"
	"fmt"
	"slices"

	"weir/stream/expr"
	"weir/stream/plan"
	"weir/stream/row"
	"weir/stream/value"
)

// match finds the matches of MATCH_RECOGNIZE by their definition: all ways to match from a row, in
// the order of preference, of which the first counts.
func (e *evaluator) match(op int, n *plan.Match) ([]Row, []int64) {
	in, _ := e.expandable(n.Input)
	visible := plan.Visible(n.Input.Schema())
	var out []Row
	// Rows that are equal but for their representation, 0 and -0, go by their encoding.
	for _, p := range sequences(e.consolidate(in), n.PartitionBy, n.TimeCol) {
		slices.SortStableFunc(p, func(a, b []value.Datum) int {
			if a[n.TimeCol].I != b[n.TimeCol].I {
				return cmp.Compare(a[n.TimeCol].I, b[n.TimeCol].I)
			}
			for _, c := range visible {
				if d := value.CompareNulls(a[c], b[c], false); d != 0 {
					return d
				}
			}
			return 0
		})
		out = append(out, e.matches(op, n, p)...)
	}
	return out, none(len(n.Names))
}

// sequences splits rows by columns; rows without a time stay out, others stand as often as their
// weight says.
func sequences(rows []Row, by []int, timeCol int) (out [][][]value.Datum) {
	at := map[string]int{}
	for _, r := range rows {
		if r.Vals[timeCol].IsNull() {
			continue
		}
		key := make([]value.Datum, len(by))
		for i, c := range by {
			key[i] = r.Vals[c]
		}
		k := string(row.AppendKeyDatums(nil, key))
		i, ok := at[k]
		if !ok {
			i = len(out)
			at[k] = i
			out = append(out, nil)
		}
		for range r.Weight {
			out[i] = append(out[i], r.Vals)
		}
	}
	return out
}

// found is a row of a match and the symbol that it stands for.
type found struct{ at, symbol int }

func (e *evaluator) matches(op int, n *plan.Match, rows [][]value.Datum) (out []Row) {
	w := matcher{e: e, op: op, n: n, rows: rows, failed: map[found]bool{}}
	number := 0
	for at := 0; at < len(rows); {
		way := w.first(at)
		if way == nil {
			at++
			continue
		}
		number++
		if !n.AllRows {
			out = append(out, w.measures(way, way, way[0], number)...)
		} else {
			for i := range way {
				out = append(out, w.measures(way[:i+1], way, way[i], number)...)
			}
		}
		at = w.skip(at, way)
	}
	return out
}

type matcher struct {
	e      *evaluator
	op     int
	n      *plan.Match
	rows   [][]value.Datum
	failed map[found]bool
	steps  int
}

// MaxMatchSteps bounds the steps of the search in one partition. No node answers a query whose
// search takes as many.
const MaxMatchSteps = 50_000_000

// TooManySteps is what the evaluation panics with beyond MaxMatchSteps.
type TooManySteps struct{}

// Error implements error.
func (TooManySteps) Error() string {
	return fmt.Sprintf("the search for a pattern takes more than %d steps", MaxMatchSteps)
}

// todo is a list of patterns that must match one after the other.
type todo struct {
	plan.Pattern
	rest *todo
}

// attempt is a way to go on after so many rows of a match.
type attempt struct {
	rows int
	todo *todo
}

// first is the preferred match from a row, nil if there is none. It searches depth first, with the
// preferred attempt on top of a stack.
func (w *matcher) first(at int) []found {
	var way []found
	for stack := []attempt{{0, &todo{*w.n.Pattern, nil}}}; len(stack) > 0; {
		top := stack[len(stack)-1]
		stack, way = stack[:len(stack)-1], way[:top.rows]
		if top.todo == nil {
			return way
		}
		if w.steps++; w.steps > MaxMatchSteps {
			panic(TooManySteps{})
		}
		if top.todo.Kind != plan.PatternSymbol {
			for _, t := range slices.Backward(unrolled(top.todo)) {
				stack = append(stack, attempt{top.rows, t})
			}
		} else if way = append(way, found{at + len(way), top.todo.Symbol}); w.allowed(way) {
			stack = append(stack, attempt{len(way), top.todo.rest})
		}
	}
	return nil
}

// unrolled lists what the first pattern of a list can stand for, the preferred one first: x y is x
// and then y, x | y is x or else y, and x{m,n} is x x{m-1,n-1}, or nothing where m is 0.
func unrolled(t *todo) []*todo {
	if len(t.Parts) == 0 || t.Kind == plan.PatternRepeat && t.Max == 0 {
		return []*todo{t.rest}
	}
	less := *t
	if t.Kind == plan.PatternRepeat {
		less.Min, less.Max = max(t.Min-1, 0), max(t.Max-1, -1)
	} else {
		less.Parts = t.Parts[1:]
	}
	once := &todo{*t.Parts[0], &less}
	switch {
	case t.Kind == plan.PatternAlt && len(less.Parts) == 0:
		return []*todo{{*t.Parts[0], t.rest}}
	case t.Kind == plan.PatternAlt:
		return []*todo{{*t.Parts[0], t.rest}, &less}
	case t.Kind == plan.PatternConcat || t.Min > 0:
		return []*todo{once}
	case t.Reluctant:
		return []*todo{t.rest, once}
	}
	return []*todo{once, t.rest}
}

// allowed judges the last row of a way.
func (w *matcher) allowed(way []found) bool {
	last := way[len(way)-1]
	if last.at >= len(w.rows) {
		return false
	}
	span := w.rows[last.at][w.n.TimeCol].I - w.rows[way[0].at][w.n.TimeCol].I
	if d := w.n.WithinMicros; d > 0 && uint64(span) > uint64(d) {
		return false
	}
	define := w.n.Defines[last.symbol]
	if define == nil {
		return true
	}
	d, err := w.eval(define, way, way, 0)
	if err != nil && !w.failed[last] {
		w.failed[last] = true
		w.e.fail(w.op, w.n.Symbols[last.symbol], err.SQLState, Row{w.rows[last.at], 1})
	}
	return err == nil && d.Bool()
}

// measures is the row that a match gives for one of its rows: measured over the rows so far, and
// over the whole match where it says FINAL. None if a measure fails.
func (w *matcher) measures(sofar, whole []found, at found, number int) []Row {
	in := w.rows[at.at]
	var vals []value.Datum
	inputs := w.n.Input.Schema()
	for _, c := range w.n.PartitionBy {
		vals = append(vals, row.Canonical(inputs[c].Type, in[c]))
	}
	if w.n.AllRows && !slices.Contains(w.n.PartitionBy, w.n.TimeCol) {
		vals = append(vals, in[w.n.TimeCol])
	}
	lead := len(vals)
	for i, m := range w.n.Measures {
		d, err := w.eval(m, sofar, whole, number)
		if err != nil {
			w.e.fail(w.op, w.n.Names[lead+i], err.SQLState, Row{in, 1})
			return nil
		}
		vals = append(vals, d)
	}
	for c, f := range inputs {
		if w.n.AllRows && !f.Hidden && c != w.n.TimeCol && !slices.Contains(w.n.PartitionBy, c) {
			vals = append(vals, in[c])
		}
	}
	return []Row{w.e.row(vals, 1)}
}

// stands reports whether a row of a symbol counts for a name of the pattern or of SUBSET.
func (w *matcher) stands(symbol, name int) bool {
	switch {
	case name == -1:
		return true
	case name < len(w.n.Symbols):
		return symbol == name
	}
	return slices.Contains(w.n.Subsets[name-len(w.n.Symbols)].Symbols, symbol)
}

// eval computes the navigations that an expression reads, and then the expression.
func (w *matcher) eval(e expr.Expr, sofar, whole []found, number int) (value.Datum, *value.Error) {
	out := make([]value.Datum, len(w.n.Navs))
	for _, i := range expr.Columns(e) {
		v, way := w.n.Navs[i], sofar
		if v.Final {
			way = whole
		}
		var of []int // rows of the symbol
		for _, f := range way {
			if w.stands(f.symbol, v.Symbol) {
				of = append(of, f.at)
			}
		}
		switch v.Kind {
		case plan.NavNumber:
			out[i] = value.NewInt8(int64(number))
		case plan.NavClassifier:
			out[i] = value.NewText(w.n.Symbols[way[len(way)-1].symbol])
		case plan.NavAggregate:
			var rows []Row
			for _, at := range of {
				rows = append(rows, Row{w.rows[at], 1})
			}
			d, err := fold(v.Call, w.n.Input.Schema(), Consolidate(rows), nil)
			if out[i] = d; err != nil {
				return d, err
			}
		default:
			k := v.Offset
			if v.Kind == plan.NavLast {
				k = len(of) - 1 - v.Offset
			}
			if k < 0 || k >= len(of) {
				continue
			}
			if at := of[k] + v.Shift; at >= 0 && at < len(w.rows) {
				out[i] = w.rows[at][v.Col]
			}
		}
	}
	return expr.EvalRow(e, out, w.e.in.Env)
}

func (w *matcher) skip(at int, way []found) int {
	last := way[len(way)-1].at
	if w.n.Skip == plan.SkipPastLast {
		return last + 1
	}
	to := at
	for _, f := range way {
		if w.n.Skip == plan.SkipToNext || !w.stands(f.symbol, w.n.SkipTo) {
			continue
		}
		to = f.at
		if w.n.Skip == plan.SkipToFirst {
			break
		}
	}
	return max(to, at+1)
}
