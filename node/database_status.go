package node

import (
	"slices"
	"strings"

	"weir/app"
	"weir/app/auth"
	"weir/app/registry"
	"weir/node/monitor"
	"weir/node/pgcatalog"
	"weir/node/private"
)

var _ pgcatalog.Hosting = (*state)(nil)

// DatabaseMembers implements pgcatalog.Hosting.
func (s *state) DatabaseMembers(role string) (list []pgcatalog.DatabaseMember) {
	if s.databases == nil {
		return nil
	}
	var unreadable error // then the node stops
	defer app.Recover(&unreadable)
	of, _ := auth.LoadMembership(s.databases.registry(), role) // a caller may have no role
	served := s.databases.ActsFor(of.Org)
	for _, def := range s.databases.registry().Databases() {
		var at *private.Position
		if _, err := s.databases.admit(def.Name, role); err == nil {
			at = s.databases.position(def.ID)
		}
		for _, org := range def.All() {
			m := pgcatalog.DatabaseMember{
				ID: def.ID, Database: def.Name, Org: org, Observer: slices.Contains(def.Observers, org),
				Accepted: def.HasAccepted(org), Epoch: def.Epoch, Known: at != nil,
				Own: served && org == of.Org,
			}
			if v := def.VoteOf(org); v != nil && def.Epoch > 0 {
				m.Vote = describeVote(def.Name, v.Roster)
			}
			if at != nil {
				m.UnsignedHeaders = at.Unsigned(org)
				m.Faults, m.Fault = at.Members[org].Faults, at.Members[org].Fault
			}
			list = append(list, m)
		}
	}
	return list
}

// describeVote returns the statement that casts a vote, for people to read.
func describeVote(name string, r registry.Roster) string {
	if len(r.Members) == 0 {
		return "DROP DATABASE " + name
	}
	text := "ALTER DATABASE " + name + " MEMBERS '" + strings.Join(r.Members, ", ") + "'"
	if len(r.Observers) > 0 {
		text += " OBSERVERS '" + strings.Join(r.Observers, ", ") + "'"
	}
	return text
}

// position returns that of a database, or nil if this node does not run it.
func (d *databases) position(id uint32) *private.Position {
	d.mu.Lock()
	defer d.mu.Unlock()
	if db := d.running[id]; db != nil {
		at, _ := db.chain.Position()
		return at
	}
	return nil
}

// metrics describes the databases of this node. Their names and members are public, but the metrics
// must say nothing of their contents.
func (d *databases) metrics() (list []monitor.Database) {
	d.mu.Lock()
	for id, failure := range d.failed {
		if d.running[id] == nil {
			list = append(list, monitor.Database{Name: failure.database})
		}
	}
	d.mu.Unlock()
	for _, db := range d.list() {
		at, _ := db.chain.Position()
		m := monitor.Database{
			Name: db.def.Name, Up: db.chain.Stalled() == nil, Header: at.Newest, Signed: map[string]int64{},
		}
		for org, member := range at.Members {
			if !member.Observer {
				m.Signed[org] = member.Signed
			}
		}
		list = append(list, m)
	}
	return list
}
