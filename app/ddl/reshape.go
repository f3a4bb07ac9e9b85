package ddl

import (
	"slices"

	"weir/app/statement"
	"weir/app/tx"
	"weir/app/writeset"
	"weir/internal/txt"
	"weir/protocol/feature"
	"weir/stream/catalog"
	"weir/stream/cost"
	"weir/stream/plan"
	"weir/stream/sql"
)

// CheckReaders ends a transaction. It rejects one that leaves a definition which does not fit the
// next definition of a view that it reads. A single statement may do that, so that a chain of views
// can be replaced from the bottom up.
func CheckReaders(s *writeset.State) *tx.Reject {
	before, cat := s.X.Catalog, s.Catalog()
	if cat == before || !s.X.Rules.Supports(feature.ReshapedViews) {
		return nil
	}
	for _, successor := range cat.Successors() {
		if !successor.Reshapes(cat.ByID(successor.Of)) {
			continue
		}
		s.ChargeCatalog(2)
		next, ids := cat.Next(), cat.Changed(before)
		if was := before.ByID(successor.ID); was == nil || was.Version != successor.Version {
			ids = next.Changed(catalog.New()) // all objects
		}
		var users []catalog.Object
		for _, id := range ids {
			if o := next.Object(id); o.Exists() {
				users = append(users, o)
			}
		}
		var err error
		if rej := s.Planning(func(m *cost.Meter) {
			opts := sql.Options{Rules: s.X.Rules, Meter: m}
			err = sql.CheckReaders(next, successor.Of, users, opts)
		}); rej != nil {
			return rej
		}
		if err != nil {
			return statement.Refused(err)
		}
	}
	return nil
}

// CheckImmediate is CheckReaders for a statement that makes all deferred checks immediate.
func CheckImmediate(s *writeset.State, stmt sql.Statement) *tx.Reject {
	if st, ok := stmt.(*sql.SetConstraints); ok && !st.Deferred && len(st.Constraints) == 0 {
		return CheckReaders(s)
	}
	return nil
}

// alterStream completes the next definition of a stream. Like checkOldReaders, it refuses to change
// a column that the old query of a view still reads.
func (d *Runner) alterStream(old, next *catalog.Relation) *tx.Reject {
	if next.Version == old.Version || !d.s.X.Rules.Supports(feature.StreamColumnChanges) {
		return nil
	}
	next.KeepRules(old, d.s.Height, uint32(d.s.Position))
	cat, changes := d.s.Catalog(), next.Conversions()[len(old.Conversions()):]
	for _, s := range cat.Successors() {
		view := cat.ByID(s.Of)
		if len(changes) == 0 || !slices.ContainsFunc(view.Inputs, func(in uint32) bool {
			return in == old.ID || cat.ByID(in).Of == old.ID
		}) {
			continue
		}
		var p plan.Node
		if rej := d.s.Planning(func(m *cost.Meter) { p = m.Decode(view.Plan) }); rej != nil {
			return rej
		}
		for _, c := range changes {
			if sql.ReadsStreamColumn(cat, p, old, c.Column) {
				rej := d.checkNoSuccessor(view)
				rej.Detail = txt.Sprintf("Its old query reads column %q.", old.Columns[c.Column].Name)
				return rej
			}
		}
	}
	return nil
}
