package ddl

import (
	"weir/app/auth"
	"weir/app/members"
	"weir/app/tx"
	"weir/stream/catalog"
	"weir/stream/sql"
)

// grantColumns executes the part of a GRANT or REVOKE that lists columns.
func (d *Runner) grantColumns(s *sql.Grant, def *catalog.Relation) *tx.Reject {
	if auth.Columns(s.Columns) == (auth.Columns{}) {
		return nil
	}
	notice, rej := d.s.Members().GrantColumns(s, def)
	if notice != nil { // the relation is no longer public
		d.Notices = append(d.Notices, *notice)
	}
	if s.Columns.Select != "" {
		d.Regranted = append(d.Regranted, def.ID)
	}
	return rej
}

// Regrouped returns the steps that apply a statement which has changed memberships of roles. Views
// are then checked as after a GRANT or REVOKE, and the new catalog invalidates cached plans.
func (d *Runner) Regrouped(m *members.State) []Step {
	d.Regranted, d.Notices = append(d.Regranted, m.Regranted...), append(d.Notices, m.Notices...)
	return []Step{{Catalog: d.s.Define(), Do: func(b Block) { m.Deltas(b.Stage) }}}
}
