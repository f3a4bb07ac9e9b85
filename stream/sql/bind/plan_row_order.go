package bind

import (
	"cmp"
	"slices"

	"weir/protocol/legacy"
	"weir/stream/catalog"
	"weir/stream/plan"
	"weir/stream/sql/order"
)

// resolveOrder validates a plan and makes the order of its rows and enum values explicit. The plan
// of a plain view is only validated: its order is resolved with each query that reads it.
func (b *binder) resolveOrder(n plan.Node, use order.Use) (plan.Node, error) {
	if b.rules.Has(legacy.RowOrderBugs) && use != order.Unordered {
		n = withInsertionOrder(n)
	}
	if err := b.checkPlan(n); err != nil || b.inPlainView {
		return n, err
	}
	out := b.sortBeforeVolatile(n)
	if !b.rules.Has(legacy.EnumOrderBugs) {
		b.sorting = true
		out = order.ByRanks(out, b.Meter, sortRanks{b})
		b.sorting = false
		if err := cmp.Or(b.sortErr, b.checkPatterns(n)); err != nil {
			return nil, err
		}
	}
	if !b.opts.Unordered && !b.rules.Has(legacy.RowOrderBugs) {
		out = order.Resolve(out, use, b.Meter, b.addKeyColumns)
	}
	if out == n {
		return n, nil
	}
	return out, b.checkPlan(out)
}

func (b *binder) sortBeforeVolatile(n plan.Node) plan.Node {
	if b.rules.Has(legacy.RowOrderBugs) {
		return n
	}
	return order.SortBeforeVolatile(n, b.Meter)
}

// addKeyColumns appends the key columns to a scan that comes from a plain view and does not read
// them.
func (b *binder) addKeyColumns(s *plan.Scan) *plan.Scan {
	r := b.catalog.ByID(s.Relation)
	if s.Key != nil || len(s.Through) == 0 || r == nil {
		return s
	}
	b.payDefinition(r)
	all, out := ScanOf(r), *s
	for _, k := range all.Key {
		at := slices.Index(out.Columns, k)
		if at < 0 {
			at = len(out.Columns)
			out.Columns = append(slices.Clip(out.Columns), k)
			out.Fields = append(slices.Clip(out.Fields), all.Fields[k])
		}
		out.Key = append(out.Key, at)
	}
	return &out
}

// withInsertionOrder implements the only implicit order of protocol versions 1 and 2: a query
// without ORDER BY over a single table without a primary key returns rows in insertion order.
func withInsertionOrder(n plan.Node) plan.Node {
	out := plan.Sort{Input: n, Limit: -1}
	if s, ok := n.(*plan.Sort); ok {
		out = *s
	}
	in, number := withRowNumber(out.Input)
	if len(out.Keys) > 0 || number < 0 {
		return n
	}
	out.Input, out.Keys = in, []plan.SortKey{{Col: number}}
	return &out
}

// withRowNumber extends a plan to output the hidden row number of the table that it scans. It
// returns the index of that column, or -1 if there is none.
func withRowNumber(n plan.Node) (plan.Node, int) {
	switch n := n.(type) {
	case *plan.Scan:
		if len(n.Key) == 1 && n.Fields[n.Key[0]].Name == catalog.RowNumberColumn {
			return n, n.Key[0]
		}
	case *plan.Filter:
		in, at := withRowNumber(n.Input)
		return n.With([]plan.Node{in}), at
	case *plan.Project:
		in, at := withRowNumber(n.Input)
		if at < 0 {
			return n, -1
		}
		out := n.With([]plan.Node{in}).(*plan.Project)
		out.Exprs = append(slices.Clone(n.Exprs), ColumnAt(at, in.Schema()[at].Type))
		out.Names = append(slices.Clone(n.Names), unusedName(catalog.RowNumberColumn, n.Names))
		out.Hide = make([]bool, len(n.Exprs), len(out.Exprs))
		copy(out.Hide, n.Hide)
		out.Hide = append(out.Hide, true)
		return out, len(n.Exprs)
	}
	return n, -1
}
