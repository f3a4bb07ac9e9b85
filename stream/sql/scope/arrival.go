package scope

import (
	"cmp"
	"slices"

	"weir/stream/catalog"
	"weir/stream/plan"
	"weir/stream/sql/order"
)

// withOrder makes the order of rows and of enums explicit, and checks the plan. The plan of a plain
// view is resolved with each query that reads it.
func (b *Binder) withOrder(n plan.Node, use order.Use) (plan.Node, error) {
	if !b.Options.RowOrder && use != order.Unordered {
		n = arrived(n)
	}
	if err := b.Checked(n); err != nil || b.InPlain {
		return n, err
	}
	out := n
	if b.Options.EnumOrder {
		b.sorting = true
		out = order.RankEnums(out, b.Meter, b)
		b.sorting = false
		if err := cmp.Or(b.unordered, b.checkPatterns(n)); err != nil {
			return nil, err
		}
	}
	if b.Options.RowOrder {
		out = order.Resolve(out, use, b.Meter, b.keyed)
	}
	if out == n {
		return n, nil
	}
	return out, b.Checked(out)
}

// keyed appends the columns of the key to the scan of a plain view that does not read them.
func (b *Binder) keyed(s *plan.Scan) *plan.Scan {
	r := b.Catalog.ByID(s.Relation)
	if s.Key != nil || len(s.Through) == 0 || r == nil {
		return s
	}
	b.PayDefinition(r)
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

// arrived is the only implied order of protocol versions 1 and 2. It puts the rows of a query over
// one table without a key into the order in which they came, unless the query orders them.
func arrived(n plan.Node) plan.Node {
	out := plan.Sort{Input: n, Limit: -1}
	if s, ok := n.(*plan.Sort); ok {
		out = *s
	}
	in, number := numbered(out.Input)
	if len(out.Keys) > 0 || number < 0 {
		return n
	}
	out.Input, out.Keys = in, []plan.SortKey{{Col: number}}
	return &out
}

// numbered makes a query give the numbers of the rows too, in the column that it returns; -1: it
// has none.
func numbered(n plan.Node) (plan.Node, int) {
	switch n := n.(type) {
	case *plan.Scan:
		if len(n.Key) == 1 && n.Fields[n.Key[0]].Name == catalog.RowNumberColumn {
			return n, n.Key[0]
		}
	case *plan.Filter:
		in, at := numbered(n.Input)
		return n.With([]plan.Node{in}), at
	case *plan.Project:
		in, at := numbered(n.Input)
		if at < 0 {
			return n, -1
		}
		out := n.With([]plan.Node{in}).(*plan.Project)
		out.Exprs = append(slices.Clone(n.Exprs), ColumnAt(at, in.Schema()[at].Type))
		out.Names = append(slices.Clone(n.Names), UnusedName(catalog.RowNumberColumn, n.Names))
		out.Hide = make([]bool, len(n.Exprs), len(out.Exprs))
		copy(out.Hide, n.Hide)
		out.Hide = append(out.Hide, true)
		return out, len(n.Exprs)
	}
	return n, -1
}
