package bind

import (
	"slices"

	"weir/protocol/legacy"
	"weir/stream/catalog"
	"weir/stream/plan"
)

// excludesLateRows reports whether the view being bound excludes late rows, which it does if it has
// EMIT ON WINDOW CLOSE or allowed_lateness. Only such views depend on watermarks. All others accept
// every row and update their results.
func (b *binder) excludesLateRows() bool { return b.raw.Clauses.EmitOnClose || b.lateness > 0 }

// onTime rewrites a plan to read only on-time rows. A scan of a stream that includes late rows
// becomes a scan of <stream>_on_time, and a scan of a view over such a stream is replaced by the
// view's query. Any other plan is returned unchanged.
func (b *binder) onTime(n plan.Node) plan.Node {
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

func (b *binder) onTimeScan(s *plan.Scan) plan.Node {
	r := b.catalog.ByID(s.Relation)
	switch {
	case r == nil:
		return s
	case r.ShowsLate:
		out := scanOnTime(s, b.derivedOf(r.ID, catalog.OnTime), r.Watermarks)
		out.Implied = true
		return out
	case r.Kind != catalog.View || b.noLateRows[r.ID]:
		return s
	}
	query := b.withCurrentVersions(undoCorrections(b.decode(r.Plan)))
	over := b.onTime(query)
	if over == query {
		b.noLateRows[r.ID] = true
		return s
	}
	p := &plan.Project{Input: over}
	for i, f := range s.Fields {
		p.Exprs = append(p.Exprs, ColumnAt(s.Columns[i], f.Type))
		p.Names, p.Hide = append(p.Names, f.Name), append(p.Hide, f.Hidden)
	}
	return p
}

// withCurrentVersions converts the scans of a stored plan to the current schema versions. A view
// reads each relation under one version, and added columns move the system columns of a stream.
func (b *binder) withCurrentVersions(n plan.Node) plan.Node {
	if b.rules.Has(legacy.InlinedViewReadsOldSchema) {
		return n
	}
	return plan.Transform(n, func(n plan.Node) plan.Node {
		s, ok := n.(*plan.Scan)
		if !ok {
			return n
		}
		r := b.catalog.ByID(s.Relation)
		if r == nil || r.Version == s.Version {
			return n
		}
		b.payDefinition(r)
		return CurrentScan(s, r)
	})
}

// scanOnTime returns a scan of the same columns from r, in which the columns that have one of the
// given watermarks are marked as frozen.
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

// markEventTime returns a plan whose scans have their event-time columns marked. These are the
// columns with a watermark, even in a stream that includes late rows. A view that has no watermark
// for that reason has its only time column marked instead. The view's query cannot be used to
// decide, because a verifier that binds the query again does not know it.
func (b *binder) markEventTime(n plan.Node) plan.Node {
	if s, ok := n.(*plan.Scan); ok {
		r := b.catalog.ByID(s.Relation)
		switch {
		case r == nil || len(s.Frozen) > 0:
			return s
		case r.ShowsLate:
			return scanOnTime(s, r, r.Watermarks)
		case r.Kind == catalog.View && r.Storage != 0:
			return markOnlyTime(s)
		}
		return s
	}
	kids := slices.Clone(n.Children())
	for i, c := range kids {
		kids[i] = b.markEventTime(c)
	}
	return n.With(kids)
}

// markOnlyTime marks the time column of a scan that has exactly one.
func markOnlyTime(s *plan.Scan) *plan.Scan {
	out := *s
	for i, f := range s.Fields {
		if isTime(f.Type) && !f.Hidden {
			out.Frozen = append(out.Frozen, i)
		}
	}
	if len(out.Frozen) != 1 {
		return s
	}
	return &out
}

// derivedOf returns the derived relation of the given kind that belongs to relation id, or nil.
func (b *binder) derivedOf(id uint32, kind catalog.Kind) *catalog.Relation {
	for _, r := range b.catalog.Derived(id) {
		if r.Kind == kind {
			return r
		}
	}
	return nil
}
