package node

import (
	"weir/app/link"
	"weir/app/units"
	"weir/node/pgcatalog"
)

var _ pgcatalog.Linked = (*state)(nil)

// Links implements pgcatalog.Linked.
func (s *state) Links() link.Reader { return s.Reader(units.KindLinks) }

// RelayProblem implements pgcatalog.Linked.
func (s *state) RelayProblem(relation uint32, server string) string {
	if s.relay == nil {
		return ""
	}
	return s.relay.Problem(relation, server)
}
