package node

import (
	"time"

	"weir/app"
	"weir/app/link"
	"weir/app/units"
	"weir/client/networks"
	"weir/node/linkrelay"
	"weir/node/monitor"
	"weir/node/pgcatalog"
	"weir/protocol/feature"
)

var _ pgcatalog.Linked = (*state)(nil)

func (n *assembly) newRelay() *linkrelay.Relay {
	r := &linkrelay.Relay{
		File: networks.Path(n.opts.Home), App: n.app, Gateway: n.gate, Log: n.opts.Log,
		Databases: n.databases, Now: time.Now,
	}
	if n.private != nil {
		r.Database = n.private.def.Name
	}
	return r
}

// Links implements pgcatalog.Linked.
func (s *state) Links() link.Reader { return s.Reader(units.KindLinks) }

// RelayProblem implements pgcatalog.Linked.
func (s *state) RelayProblem(relation uint32, server string) string {
	if s.relay == nil {
		return ""
	}
	return s.relay.Problem(relation, server)
}

// LegacyStaleLink implements session.LegacyLinks.
func (s *state) LegacyStaleLink(relation uint32) (reason string, err error) {
	defer s.recoverRead(&err)
	return link.LegacyStale(s.Links(), s.Catalog(), relation, s.Now(), map[uint32]bool{}), nil
}

// linkMetrics returns the status of the links that have not been dropped.
func (n *assembly) linkMetrics(s *app.Snapshot) (out []monitor.Link) {
	if !s.Rules().Supports(feature.Links) {
		return nil
	}
	var storeErr error // it stops the node elsewhere
	defer app.Recover(&storeErr)
	links := s.Reader(units.KindLinks)
	for _, l := range link.All(links) {
		def := s.Catalog.ByID(l.Relation)
		if def == nil || l.State == link.Dropped {
			continue
		}
		checked, relayed := n.relay.Checked(l.Relation, l.Server)
		m := monitor.Link{
			Relation: labelOf(s.Catalog, def), Server: l.Server, State: l.State.String(), Rows: l.Rows,
			Current: time.UnixMicro(max(l.Time, checked)), Relayed: relayed,
		}
		if link.LoadServer(links, l.Server).Frozen != "" {
			m.State = "frozen"
		}
		out = append(out, m)
	}
	return out
}
