package node

import (
	"weir/app"
	"weir/node/pgcatalog"
)

var _ pgcatalog.Members = (*state)(nil)

// Members implements pgcatalog.Members.
func (s *state) Members() (out []pgcatalog.Member) {
	for _, r := range app.Roles(s.Snapshot) {
		out = append(out, pgcatalog.Member(r))
	}
	return out
}

// Grants implements pgcatalog.Members.
func (s *state) Grants() (out []pgcatalog.Grant) {
	for _, g := range app.Grants(s.Snapshot) {
		out = append(out, pgcatalog.Grant(g))
	}
	return out
}
