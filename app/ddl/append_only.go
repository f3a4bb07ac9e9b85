package ddl

import (
	"weir/app/joint"
	"weir/app/tx"
	"weir/internal/txt"
	"weir/protocol/feature"
	"weir/stream/catalog"
	"weir/stream/sql"
)

// checkFinal rejects a statement that has changed, hidden or given up final rows.
func (d *Runner) checkFinal(stmt sql.Statement, before *catalog.Catalog) *tx.Reject {
	after := d.s.Catalog()
	if !d.s.X.Rules.Supports(feature.AppendOnlyTables) {
		return nil
	}
	if s, ok := stmt.(*sql.CreateView); ok && s.Replaces && !d.s.Unsealed() &&
		joint.ShowsFinalPeriods(before, before.ByID(s.Relation.ID)) {
		rej := tx.RejectSQL("42809", txt.Sprintf("only create_closing_view can change the query of %q",
			s.Relation.Name))
		rej.Hint = "Replace the query of its source. Closed periods then get adjustments."
		return rej
	}
	if after == before {
		return nil
	}
	return d.s.Members().Joint().CheckFinal(before, after, after.Changed(before), d.s.Member)
}

// mayErase rejects ERASE on a joint role's append-only relation, unless all members approve.
func (d *Runner) mayErase(def *catalog.Relation) *tx.Reject {
	now := d.s.Catalog().ByID(def.ID)
	if rej := d.s.MayOwn(def); rej != nil || !now.Final() {
		return rej
	}
	return d.s.Members().Joint().RequireAll(d.s.Member, now)
}
