package lineage

import (
	"slices"
	"strings"

	"weir/stream/expr"
	"weir/stream/fn"
	"weir/stream/plan"
	"weir/stream/row"
	"weir/stream/value"
)

// cond is a condition on the value of an expression. A row on which the expression fails does not
// satisfy it.
type cond struct {
	e      expr.Expr
	lo, hi value.Datum     // inclusive bounds of values other than NULL; NULL means unbounded
	null   bool            // NULL is accepted
	set    map[string]bool // if not nil, the key encodings of the accepted values
}

// oneOf returns the condition that e equals the value that some item has in a column.
func oneOf(e expr.Expr, items []*item, column int) cond {
	c := cond{e: e, set: map[string]bool{}}
	for _, it := range items {
		d := it.vals[column]
		c.set[string(row.AppendKeyDatum(nil, d))] = true
		switch {
		case d.IsNull():
			c.null = true
		case !integral(d.Kind): // only zone maps and time windows need the bounds of a set
		case c.lo.IsNull():
			c.lo, c.hi = d, d
		default:
			c.lo.I, c.hi.I = min(c.lo.I, d.I), max(c.hi.I, d.I)
		}
	}
	return c
}

// integral reports whether the values of a kind are ordered like their field I.
func integral(k value.Kind) bool {
	return k.IsInteger() || k == value.Date || k == value.Timestamp || k == value.TimestampTZ
}

func (c *cond) accepts(d value.Datum) bool {
	switch {
	case d.IsNull():
		return c.null
	case c.set != nil:
		return c.set[string(row.AppendKeyDatum(nil, d))]
	}
	return (c.lo.IsNull() || value.Compare(d, c.lo) >= 0) &&
		(c.hi.IsNull() || value.Compare(d, c.hi) <= 0)
}

func (c *cond) holds(vals []value.Datum) bool {
	d, err := expr.EvalRow(c.e, vals, fn.Env{Limits: fn.StoredLimits})
	return err == nil && c.accepts(d)
}

func allHold(conds []cond, vals []value.Datum) bool {
	for i := range conds {
		if !conds[i].holds(vals) {
			return false
		}
	}
	return true
}

// column returns the column that the condition tests directly, or -1.
func (c *cond) column() int {
	if col, ok := c.e.(expr.Column); ok {
		return col.Index
	}
	return -1
}

// pins reports whether the condition restricts a column to a set of values.
func (c *cond) pins(column int) bool { return c.column() == column && c.set != nil }

// on returns the same condition on another expression.
func (c cond) on(e expr.Expr) cond {
	c.e = e
	return c
}

// columnOf returns a reference to a column of a node's output.
func columnOf(n plan.Node, i int) expr.Expr { return expr.Column{Index: i, T: n.Schema()[i].Type} }

// mapped returns the conditions that read only columns for which to is not negative, over the
// columns that it returns.
func mapped(conds []cond, to func(column int) int) (out []cond) {
	for _, c := range conds {
		if !slices.ContainsFunc(expr.Columns(c.e), func(i int) bool { return to(i) < 0 }) {
			out = append(out, c.on(expr.Remap(c.e, to)))
		}
	}
	return out
}

// between returns the conditions that read only the columns from..to-1, which it renumbers from 0.
func between(conds []cond, from, to int) []cond {
	return mapped(conds, func(i int) int {
		if i >= to {
			return -1
		}
		return i - from
	})
}

// onGroups returns the conditions that hold either for all rows that are equal in some columns, or
// for none of them.
func onGroups(conds []cond, columns []int) []cond {
	return slices.DeleteFunc(slices.Clone(conds), func(c cond) (splits bool) {
		expr.Walk(c.e, func(e expr.Expr) bool {
			if col, ok := e.(expr.Column); ok {
				// An expression can tell equal values apart, such as 1.0 and 1.00.
				oneForm := integral(col.T.Kind) || col.T.Kind == value.Bool || col.T == value.Of(value.Text)
				splits = splits || !slices.Contains(columns, col.Index) || !oneForm && c.column() < 0
			}
			return true
		})
		return splits
	})
}

// maxCondSize is the size of the largest expression that is pushed down.
const maxCondSize = 64

// size returns the number of nodes of an expression. Models and modules count as too large, because
// testing every row of an input with them would cost far more than it saves.
func size(e expr.Expr) (n int) {
	expr.Walk(e, func(e expr.Expr) bool {
		n++
		if c, ok := e.(*expr.Call); ok &&
			(strings.HasPrefix(string(c.Fn), "model:") || strings.HasPrefix(string(c.Fn), "wasm:")) {
			n += maxCondSize
		}
		return n <= maxCondSize
	})
	return n
}

// isTrue returns the conjuncts of a predicate as conditions.
func isTrue(pred expr.Expr) (out []cond) {
	if and, ok := pred.(*expr.And); ok {
		for _, arg := range and.Args {
			out = append(out, isTrue(arg)...)
		}
		return out
	}
	if size(pred) > maxCondSize {
		return nil
	}
	return []cond{oneOf(pred, []*item{{vals: []value.Datum{value.NewBool(true)}}}, 0)}
}

// shifted returns a time bound moved by some microseconds. It is NULL, which is no bound, if the
// time is NULL or infinite or the result is out of range.
func shifted(d value.Datum, by int64) value.Datum {
	if d.Kind != value.Timestamp && d.Kind != value.TimestampTZ || d.Infinite() != 0 {
		return value.NullDatum
	}
	t := d.I + by
	if (t < d.I) != (by < 0) || t < value.MinTimestamp || t > value.MaxTimestamp {
		return value.NullDatum
	}
	return value.NewInt(d.Kind, t)
}
