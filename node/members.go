package node

import (
	"weir/app"
	"weir/app/auth"
	"weir/app/units"
	"weir/node/pgcatalog"
)

var (
	_ pgcatalog.Members    = (*state)(nil)
	_ pgcatalog.RowCounter = (*state)(nil)
)

// Members implements pgcatalog.Members.
func (s *state) Members() (out []pgcatalog.Member) {
	for _, r := range app.Roles(s.Snapshot) {
		out = append(out, pgcatalog.Member(r))
	}
	return out
}

// Roles returns the unit that has the roles and their privileges.
func (s *state) Roles() auth.Reader { return s.Reader(units.KindAuth) }

// Grants implements pgcatalog.Members.
func (s *state) Grants() (out []pgcatalog.Grant) {
	for _, g := range app.Grants(s.Snapshot) {
		out = append(out, pgcatalog.Grant(g))
	}
	return out
}

// StoredRows implements pgcatalog.RowCounter. A relation that cannot be read counts as having rows.
func (s *state) StoredRows(relation uint32) (stored, erased int64) {
	stored = 1
	defer s.recoverRead(new(error))
	for _, e := range s.Snapshot.Erasures() {
		if e.Stream == relation {
			erased += int64(e.Last - e.First + 1)
		}
	}
	return int64(s.Env().Statistics.Rows(relation)), erased
}
