package expr

import (
	"cmp"
	"math/bits"
	"slices"

	"weir/stream/fn"
	"weir/stream/fn/library"
	"weir/stream/fn/volatile"
	"weir/stream/value"
)

// A routine that only computes can have queries over its variables. Each is a tree of calls of
// volatile.Query, one for each operator, so that rewrites reach the expressions in it. These read
// the columns of their input as further variables, after those of the routine.

// QueryOp is an operator of such a query. The numbers are stored in plans.
type QueryOp int64

// The operators, with their operands.
const (
	// QueryList is no operator, but groups operands.
	QueryList QueryOp = iota
	// QueryValues takes a list of expressions for each row.
	QueryValues
	// QueryUnion takes several inputs.
	QueryUnion
	// QueryProject takes an input and expressions.
	QueryProject
	// QueryFilter takes an input and a condition.
	QueryFilter
	// QuerySets takes an input, whether to number the rows, and a list for each call of a
	// set-returning function: its ID, the number of its columns, and its arguments.
	QuerySets
	// QuerySort takes an input, the offset, the limit or -1, and a list for each key: its column,
	// whether it is descending, and whether NULLs come first.
	QuerySort
	// QueryFold takes an input and a list for each aggregate: its initial value, and its next value.
	// The aggregates are further columns of the input.
	QueryFold
	// QueryJoin takes two inputs, a condition, and the number of NULLs that follow a left row without
	// a match, or -1 to drop it.
	QueryJoin
	// QueryOnly takes an input. It is the first column of its only row, or NULL if it has none.
	QueryOnly
)

// NewQuery returns an operator. t matters only for the root of a query: it is the type of its rows,
// or the value of QueryOnly.
func NewQuery(op QueryOp, t value.Type, operands ...Expr) *Call {
	return &Call{Fn: volatile.Query, Args: append([]Expr{letID(int64(op))}, operands...), T: t}
}

// queryOp returns the operator that e is, and its operands. ok is false for any other expression.
func queryOp(e Expr) (op QueryOp, operands []Expr, ok bool) {
	c, ok := e.(*Call)
	if !ok || c.Fn != volatile.Query {
		return 0, nil, false
	}
	return QueryOp(constant(c.Args[0]).I), c.Args[1:], true
}

func constant(e Expr) value.Datum { return e.(Const).D }

func operandsOf(list Expr) []Expr { return list.(*Call).Args[1:] }

// datumCalls is the price of holding a value in a row, in calls. It keeps the rows of a call of a
// routine below 100 MB.
const datumCalls = 64

type datums = []value.Datum

// query evaluates one query. After an error, its methods return nothing of use.
type query struct {
	env       fn.Env
	variables int
	frame     datums // the variables, and then the columns of the last row
	err       *value.Error
}

func newQuery(variables datums, env fn.Env) *query {
	env.Meter.Calls(int64(len(variables)))
	return &query{env: env, variables: len(variables), frame: slices.Clone(variables)}
}

// evalOnly evaluates QueryOnly.
func evalOnly(e *Call, variables datums, env fn.Env) (value.Datum, *value.Error) {
	q := newQuery(variables, env)
	switch rows := q.rows(e.Args[1]); {
	case q.err != nil || len(rows) == 0:
		return value.NullDatum, q.err
	case len(rows) > 1:
		return value.NullDatum, value.Errorf("21000",
			"more than one row returned by a subquery used as an expression")
	default:
		return rows[0][0], nil
	}
}

// pay charges for some calls, and reports whether the evaluation can go on.
func (q *query) pay(calls int64) bool {
	if q.env.Meter.Calls(calls); q.err == nil && q.env.Meter.Out() {
		q.err = fn.ErrWork
	}
	return q.err == nil
}

// eval evaluates expressions over a row.
func (q *query) eval(row datums, list ...Expr) datums {
	q.frame = append(q.frame[:q.variables], row...)
	out := make(datums, len(list))
	for i, e := range list {
		if q.pay(stepCalls + int64(len(row)) + RoutineSurcharge(e)) {
			out[i], q.err = EvalRow(e, q.frame, q.env)
		}
	}
	return out
}

// emit appends a new row to out, unless that exceeds the meter.
func (q *query) emit(out []datums, parts ...datums) []datums {
	row := slices.Concat(parts...)
	q.env.Meter.Made(int64(value.TextBytes(row)))
	if !q.pay(datumCalls * int64(1+len(row))) {
		return nil
	}
	return append(out, row)
}

// rows evaluates an operator.
func (q *query) rows(e Expr) (out []datums) {
	op, a, _ := queryOp(e)
	switch op {
	case QueryValues:
		for _, list := range a {
			out = q.emit(out, q.eval(nil, operandsOf(list)...))
		}
	case QueryUnion:
		for _, input := range a {
			out = append(out, q.rows(input)...)
		}
	case QuerySort:
		return q.sort(q.rows(a[0]), constant(a[1]).I, constant(a[2]).I, a[3:])
	case QueryFold:
		return q.fold(q.rows(a[0]), a[1:])
	case QueryJoin:
		return q.join(q.rows(a[0]), q.rows(a[1]), a[2], constant(a[3]).I)
	default:
		for _, row := range q.rows(a[0]) {
			switch {
			case q.err != nil:
				return nil
			case op == QueryProject:
				out = q.emit(out, q.eval(row, a[1:]...))
			case op == QuerySets:
				out = append(out, q.sets(row, constant(a[1]).Bool(), a[2:])...)
			case q.eval(row, a[1])[0].Bool():
				out = append(out, row)
			}
		}
	}
	return out
}

// sets returns the rows of several calls side by side, each behind the input row.
func (q *query) sets(row datums, numbered bool, calls []Expr) (out []datums) {
	results, count := make([][]datums, len(calls)), 0
	for i, call := range calls {
		a := operandsOf(call)
		if args := q.eval(row, a[2:]...); q.err == nil {
			err := library.EvalSet(&fn.Context{Env: q.env}, fn.SetFunc(constant(a[0]).S), args,
				func(r datums) { results[i] = q.emit(results[i], r) })
			q.err = cmp.Or(q.err, err)
		}
		count = max(count, len(results[i]))
	}
	for k := 0; k < count && q.err == nil; k++ {
		parts := []datums{row}
		for i, result := range results {
			if k < len(result) {
				parts = append(parts, result[k])
			} else {
				parts = append(parts, make(datums, constant(operandsOf(calls[i])[1]).I))
			}
		}
		if numbered {
			parts = append(parts, datums{value.NewInt8(int64(k) + 1)})
		}
		out = q.emit(out, parts...)
	}
	return out
}

// sort is stable, and its price does not depend on the algorithm.
func (q *query) sort(rows []datums, offset, limit int64, keys []Expr) []datums {
	comparisons := int64(len(keys) * bits.Len(uint(len(rows))))
	for _, row := range rows {
		q.pay(comparisons * int64(stepCalls+value.TextBytes(row)))
	}
	if q.err != nil {
		return nil
	}
	slices.SortStableFunc(rows, func(x, y datums) (order int) {
		for i := 0; i < len(keys) && order == 0; i++ {
			a := operandsOf(keys[i])
			c, desc := constant(a[0]).I, constant(a[1]).Bool()
			if order = value.CompareNulls(x[c], y[c], constant(a[2]).Bool() != desc); desc {
				order = -order
			}
		}
		return order
	})
	if rows = rows[min(offset, int64(len(rows))):]; limit >= 0 {
		rows = rows[:min(limit, int64(len(rows)))]
	}
	return rows
}

func (q *query) fold(rows []datums, aggregates []Expr) []datums {
	var first, next []Expr
	for _, list := range aggregates {
		first, next = append(first, operandsOf(list)[0]), append(next, operandsOf(list)[1])
	}
	state := q.eval(nil, first...)
	for i := 0; i < len(rows) && q.err == nil; i++ {
		state = q.eval(slices.Concat(rows[i], state), next...)
	}
	return q.emit(nil, state)
}

func (q *query) join(left, right []datums, cond Expr, nulls int64) (out []datums) {
	for _, l := range left {
		before := len(out)
		for _, r := range right {
			if pair := slices.Concat(l, r); q.eval(pair, cond)[0].Bool() {
				out = q.emit(out, pair)
			}
			if q.err != nil {
				return nil
			}
		}
		if len(out) == before && nulls >= 0 {
			out = q.emit(out, l, make(datums, nulls))
		}
	}
	return out
}
