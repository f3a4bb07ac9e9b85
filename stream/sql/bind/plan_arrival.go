package bind

import (
	"cmp"
	"slices"

	"weir/stream/catalog"
	"weir/stream/plan"
	"weir/stream/sql/order"
	"weir/stream/sql/statement"
)

// locateArrival implements order.Locate. It decides by definitions alone, because a verifier does
// not know the queries of views.
func (b *binder) locateArrival(s *plan.Scan, height bool) (p order.Position, ok bool) {
	r := b.catalog.ByID(s.Relation)
	if r == nil || r.Version != s.Version {
		return p, false
	}
	b.payDefinition(r)
	all, out := ScanOf(r), *s
	if len(all.Key) == 0 {
		return p, false
	}
	cols, first := all.Key, all.Fields[all.Key[0]]
	switch {
	case r.Events() || r.Kind == catalog.Late:
		if p.Height = height; height {
			cols = []int{cols[0] - catalog.HiddenOffset + catalog.HiddenHeight, cols[0]}
		}
	case r.Kind == catalog.View && first.Name == catalog.HiddenNames[catalog.HiddenOffset]:
	case r.Kind == catalog.Table && first.Name == catalog.RowNumberColumn && b.hasProctime(r):
	default:
		return p, false
	}
	for _, c := range cols {
		at := slices.Index(out.Columns, c)
		if at < 0 {
			at = len(out.Columns)
			out.Columns = append(slices.Clip(out.Columns), c)
			out.Fields = append(slices.Clip(out.Fields), all.Fields[c])
		}
		p.Cols = append(p.Cols, at)
	}
	out.Key = p.Cols[len(cols)-len(all.Key):]
	p.Scan, p.Log = &out, cmp.Or(r.Of, r.ID)
	return p, true
}

// hasProctime reports whether a table has a column AS PROCTIME(), and so stands for a stream of
// Flink.
func (b *binder) hasProctime(r *catalog.Relation) bool {
	return slices.ContainsFunc(r.Columns, func(c catalog.Column) bool {
		return len(c.Default) > 0 && isProctime(b.storedExpr(c.Default))
	})
}

// warnUnordered warns, once for each function, of first_value or last_value over rows without an
// order.
func (b *binder) warnUnordered(c plan.AggCall) {
	message := c.Func.String() + " has no ORDER BY, and its rows have no common order of arrival"
	b.PaySearch(len(b.info.Notices))
	if !slices.ContainsFunc(b.info.Notices, func(n statement.Notice) bool {
		return n.Message == message
	}) {
		b.notice("01000", message, "It orders them by their keys or values, and a union by its "+
			"branches. Write "+c.Func.String()+"(x ORDER BY y).")
	}
}
