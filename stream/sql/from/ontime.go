package from

import (
	"slices"

	"weir/stream/catalog"
	"weir/stream/plan"
	"weir/stream/sql/scope"
)

// leavesLateOut reports whether the view that is bound leaves late rows out: it lets rows out once
// and for all, or says how late they may be. Only such a view goes by watermarks; all others take
// every row, and correct themselves.
func (b *Binder) leavesLateOut() bool { return b.Raw.Clauses.EmitOnClose || b.Lateness > 0 }

// onTime returns a plan over the rows that were on time: it reads <stream>_on_time in the place of
// a stream that shows late rows, and in the place of a view over such a stream the view's query.
// A plan that reads neither comes back as it is.
func (b *Binder) onTime(n plan.Node) plan.Node {
	if s, ok := n.(*plan.Scan); ok {
		return b.onTimeScan(s)
	}
	old := n.Children()
	kids, changed := make([]plan.Node, len(old)), false
	for i, c := range old {
		kids[i] = b.onTime(c)
		changed = changed || kids[i] != c
	}
	if !changed {
		return n
	}
	return n.With(kids)
}

func (b *Binder) onTimeScan(s *plan.Scan) plan.Node {
	r := b.Catalog.ByID(s.Relation)
	switch {
	case r == nil:
		return s
	case r.ShowsLate:
		out := scanOnTime(s, b.derivedOf(r.ID, catalog.OnTime), r.Watermarks)
		out.Implied = true
		return out
	case r.Kind != catalog.View || b.Punctual[r.ID]:
		return s
	}
	query := scope.Unsubtracted(b.Decode(r.Plan))
	over := b.onTime(query)
	if over == query {
		b.Punctual[r.ID] = true
		return s
	}
	p := &plan.Project{Input: over}
	for i, f := range s.Fields {
		p.Exprs = append(p.Exprs, scope.ColumnAt(s.Columns[i], f.Type))
		p.Names, p.Hide = append(p.Names, f.Name), append(p.Hide, f.Hidden)
	}
	return p
}

// scanOnTime reads the same columns of the rows that were on time, under the stream's watermarks.
func scanOnTime(s *plan.Scan, r *catalog.Relation, marks []catalog.Watermark) *plan.Scan {
	out := *s
	out.Relation, out.Name, out.Frozen = r.ID, r.Name, nil
	for i, c := range s.Columns {
		if slices.ContainsFunc(marks, func(w catalog.Watermark) bool { return w.Column == c }) {
			out.Frozen = append(out.Frozen, i)
		}
	}
	return &out
}

// timed returns a plan in which scans have those columns marked that say of which time a row is:
// those with a watermark, also where late rows are shown. A view that has none for that reason has
// its only column of a time: a verifier, which binds a query again, does not know the view's query.
func (b *Binder) timed(n plan.Node) plan.Node {
	if s, ok := n.(*plan.Scan); ok {
		r := b.Catalog.ByID(s.Relation)
		switch {
		case r == nil || len(s.Frozen) > 0:
			return s
		case r.ShowsLate:
			return scanOnTime(s, r, r.Watermarks)
		case r.Kind == catalog.View && r.Storage != 0:
			return onlyTime(s)
		}
		return s
	}
	kids := slices.Clone(n.Children())
	for i, c := range kids {
		kids[i] = b.timed(c)
	}
	return n.With(kids)
}

// onlyTime marks the time column of a scan that has one.
func onlyTime(s *plan.Scan) *plan.Scan {
	out := *s
	for i, f := range s.Fields {
		if scope.IsTime(f.Type) && !f.Hidden {
			out.Frozen = append(out.Frozen, i)
		}
	}
	if len(out.Frozen) != 1 {
		return s
	}
	return &out
}

// derivedOf is the relation of a kind that belongs to another, nil if there is none.
func (b *Binder) derivedOf(id uint32, kind catalog.Kind) *catalog.Relation {
	for _, r := range b.Catalog.Derived(id) {
		if r.Kind == kind {
			return r
		}
	}
	return nil
}
