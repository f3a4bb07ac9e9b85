package index

import (
	"slices"

	"weir/internal/invariant"
	"weir/stream/catalog"
	"weir/stream/expr"
	"weir/stream/fn"
	"weir/stream/value"
)

// MaxExpressionWork is the work that the expressions of one index may take for one row. It is not a
// parameter of the network, because a row must keep its key for as long as the index exists.
const MaxExpressionWork = 50_000

// ErrExpressionWork is the error for a row that exceeds MaxExpressionWork.
var ErrExpressionWork = value.Errorf(value.StateTooLarge,
	"the expressions of an index exceed the limit of %d units of work for one row", MaxExpressionWork)

// decodedBytes is the length of encoded expression that can be decoded for one unit of work.
const decodedBytes = 32

// Values returns the values of the columns of an index for a row, and the work of computing them.
// An expression that fails yields NULL, so that every row has a key. fault is then the error of an
// exceeded limit, such as ErrExpressionWork, or else the first error.
func Values(columns []catalog.IndexColumn, row []value.Datum) (
	vals []value.Datum, work int64, fault *value.Error,
) {
	meter := &fn.Meter{
		Most: MaxExpressionWork, Left: MaxExpressionWork, Patterns: true, Detailed: true,
	}
	vals = make([]value.Datum, len(columns))
	for i, c := range columns {
		if c.Expr == "" {
			vals[i] = row[c.Column]
			continue
		}
		meter.Spend(1 + int64(len(c.Expr)/decodedBytes))
		d, err := expr.EvalRow(Expression(c), row, fn.Env{Meter: meter, Limits: fn.StoredLimits})
		if err == fn.ErrCallWork || meter.Out() {
			return make([]value.Datum, len(columns)), MaxExpressionWork, ErrExpressionWork
		}
		if err == nil {
			vals[i] = d
		} else if fault == nil || err.SQLState == value.StateTooLarge {
			fault = err
		}
	}
	return vals, meter.Units, fault
}

// Expression decodes the expression of an index column.
func Expression(c catalog.IndexColumn) expr.Expr {
	e, _, err := expr.DecodeExpr([]byte(c.Expr))
	invariant.Check(err == nil, "the expression of an index does not decode: %v", err)
	return e
}

// Canonical returns e without the casts of varchar columns to text in the arguments of calls.
// PostgreSQL adds these to the definitions that it dumps, and queries omit them.
func Canonical(e expr.Expr) expr.Expr {
	return expr.Rewrite(e, func(e expr.Expr) expr.Expr {
		call, ok := e.(*expr.Call)
		if !ok {
			return e
		}
		out := &expr.Call{Fn: call.Fn, Args: slices.Clone(call.Args), T: call.T}
		for i, arg := range out.Args {
			col, ok := relabelled(arg).(expr.Column)
			if n, padded := col.T.Length(); ok && (n > 0 && !padded || col.T == value.UnboundedVarchar()) {
				out.Args[i] = col
			}
		}
		return out
	})
}

// relabelled returns the operand of e if e only changes its type to text, and nil otherwise.
func relabelled(e expr.Expr) expr.Expr {
	if c, ok := e.(*expr.Coalesce); ok && len(c.Args) == 1 && c.T == value.Of(value.Text) {
		return c.Args[0]
	}
	return nil
}

// rowAt returns row i of cols.
func rowAt(cols []*value.Vec, i int) []value.Datum {
	vals := make([]value.Datum, len(cols))
	for c, v := range cols {
		vals[c] = v.Datum(i)
	}
	return vals
}
