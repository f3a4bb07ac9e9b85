package bind

import (
	"cmp"
	"slices"

	"weir/internal/txt"
	"weir/protocol/feature"
	"weir/protocol/legacy"
	"weir/stream/catalog"
	"weir/stream/plan"
	"weir/stream/sql/order"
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
	cols := b.arrivalColumns(r, all)
	p.Leading, p.Log = 1, cmp.Or(r.Of, r.ID)
	switch kind := r.Arrival(); {
	case cols == nil:
		return p, false
	case kind == catalog.ByPosition || kind == catalog.ByBlock:
		p.Leading, p.Coarse = 3, kind == catalog.ByBlock
	case height && r.Log():
		place := slices.IndexFunc(all.Fields, func(f plan.Field) bool {
			return f.Hidden && f.Name == catalog.PositionColumn
		})
		if p.Coarse = place < 0; p.Coarse {
			place = cols[0] - catalog.HiddenOffset + catalog.HiddenHeight
		}
		p.Leading, cols = 2, []int{place, cols[0]}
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
	if len(all.Key) > 0 {
		out.Key = p.Cols[len(cols)-len(all.Key):]
	}
	p.Scan = &out
	return p, true
}

// arrivalColumns returns the columns that put the rows of r in arrival order, or nil. all is its
// ScanOf.
func (b *binder) arrivalColumns(r *catalog.Relation, all *plan.Scan) []int {
	if r.Arrival() != "" {
		return all.Columns[len(all.Columns)-r.OrderColumns():]
	}
	if len(all.Key) == 0 {
		return nil
	}
	first := all.Fields[all.Key[0]].Name
	if r.Events() || r.Kind == catalog.Late ||
		r.Kind == catalog.View && first == catalog.HiddenNames[catalog.HiddenOffset] ||
		r.Kind == catalog.Table && first == catalog.RowNumberColumn && b.hasProctime(r) {
		return all.Key
	}
	return nil
}

// keepArrival returns order.Options.Keep for the plan n, or nil unless that is the query of a view
// that should store its arrival order. A replacement adds no order columns to a view without them,
// because it could then neither take over the old rows nor keep the readers.
func (b *binder) keepArrival(n plan.Node) func(catalog.Arrival) {
	r := b.view
	if r == nil || !b.rules.Supports(feature.StoredArrival) || b.excludesLateRows() ||
		r.ID != 0 && b.catalog.ByID(r.ID).Arrival() == "" {
		return nil
	}
	if b.PayDerive(n); plan.Derive(n).Key != nil {
		return nil
	}
	return func(kind catalog.Arrival) {
		r.Options = r.Options.With(catalog.OptionArrival, string(kind))
	}
}

// keepsArrival reports whether the readers of a view with order columns can read its replacement
// r. They can unless they use those columns and r has others.
func (b *binder) keepsArrival(old, r *catalog.Relation, readers []*catalog.Relation) bool {
	if keepsHidden(old, r) && old.OrderColumns() == r.OrderColumns() &&
		(old.Arrival() == catalog.ByOffset) == (r.Arrival() == catalog.ByOffset) {
		return true
	}
	read := false
	for _, d := range readers {
		if !slices.Contains(d.Inputs, old.ID) {
			continue
		}
		plan.Walk(b.decode(d.Plan), func(n plan.Node) {
			s, ok := n.(*plan.Scan)
			read = read || ok && s.Relation == old.ID &&
				slices.ContainsFunc(s.Fields, func(f plan.Field) bool { return f.Hidden })
		})
	}
	return !read
}

// dropsArrival reports whether a materialized view reads rows that have an arrival order, and does
// not pass it on. A verifier lacks the plan, and so accepts more queries than a node.
func (b *binder) dropsArrival(r *catalog.Relation, seen map[uint32]bool) bool {
	if r.Kind != catalog.View || len(r.Plan) == 0 || seen[r.ID] {
		return false
	}
	seen[r.ID] = true
	ordered := func(r *catalog.Relation) bool {
		b.payDefinition(r)
		return b.arrivalColumns(r, ScanOf(r)) != nil
	}
	return !ordered(r) &&
		slices.ContainsFunc(order.Sources(b.decode(r.Plan), b.Meter), func(s *plan.Scan) bool {
			in := b.catalog.ByID(s.Relation)
			return in != nil && (ordered(in) || b.dropsArrival(in, seen))
		})
}

// arrivalCheck refuses a query that needs an arrival order which its rows do not have.
type arrivalCheck struct {
	b   *binder
	err error
}

func (c *arrivalCheck) lacksOrder(message, hint string) {
	if c.b.rules.Has(legacy.LostArrivalOrderIsGuessed) {
		c.b.noticeOnce(message, hint)
	} else if c.err == nil {
		e := c.b.errorf(0, stateUnsupported, "%s", message)
		e.Hint, c.err = hint, e
	}
}

// tied implements order.Options.Tied.
func (c *arrivalCheck) tied(t order.Ties, possible func() bool) {
	tie := func(because, hint string) {
		if possible() {
			c.lacksOrder("the order of arrival does not break all ties, because "+because, hint)
		}
	}
	const hint = "Read the streams through a plain view, or add sort keys that break the ties."
	if t.ByBranch {
		tie("a union takes its branches one after the other", hint)
	}
	if t.ByStream {
		tie("a stream in a union is from before protocol version 4",
			"Within a block, its rows come first. Add sort keys that break the ties.")
	}
	if t.InTransaction && !c.b.rules.Has(legacy.LostArrivalOrderIsGuessed) {
		tie("the rows that one transaction writes to several streams have no common order",
			"Add ORDER BY, such as an event time. Such rows that tie in it are taken stream by stream.")
	}
	seen := map[uint32]bool{}
	for _, s := range t.Sources {
		if r := c.b.catalog.ByID(s.Relation); r != nil && c.b.dropsArrival(r, seen) {
			tie("materialized view "+txt.Quote(r.Name)+" does not keep it", hint)
		}
	}
}

// unordered implements order.Options.Unordered.
func (c *arrivalCheck) unordered(call plan.AggCall) {
	c.lacksOrder(call.Func.String()+" has no ORDER BY, and its rows have no common order of arrival",
		"Write "+call.Func.String()+"(x ORDER BY y), or any_value(x) if any row will do.")
}

// hasProctime reports whether a table has a column AS PROCTIME(), and so stands for a stream of
// Flink.
func (b *binder) hasProctime(r *catalog.Relation) bool {
	return slices.ContainsFunc(r.Columns, func(c catalog.Column) bool {
		return len(c.Default) > 0 && isProctime(b.storedExpr(c.Default))
	})
}
