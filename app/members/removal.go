package members

import (
	"fmt"
	"maps"
	"slices"

	"weir/app/auth"
	"weir/app/tx"
	"weir/internal/txt"
	"weir/protocol/feature"
	"weir/stream/sql"
)

// A removal with a time is a script of the network, with DROP ROLE as its only statement. As with
// any removal, the organisation has no vote, and the statement is not tried, since it is unmetered.

// JointRole is the definition of a joint role.
type JointRole = auth.Joint

// RemovalEffects describes what removing an organisation does to it and to its joint roles.
func RemovalEffects(org string, roles map[string]JointRole) []string {
	effects := []string{txt.Sprintf("%q loses its keys, nodes and sub-roles, and all access "+
		"that is not public, even to its own rows. The network inherits its objects", org)}
	for _, name := range slices.Sorted(maps.Keys(roles)) {
		switch j := roles[name]; {
		case !slices.Contains(j.Members, org):
		case len(j.Members) == 1:
			effects = append(effects,
				txt.Sprintf("joint role %q ends, and the network inherits its objects", name))
		default:
			left := len(j.Members) - 1
			effects = append(effects, txt.Sprintf("joint role %q then needs ", name)+fmt.Sprintf(
				"%d of %d approvals instead of %d of %d", min(j.Approvals, left), left, j.Approvals, left+1))
		}
	}
	return effects
}

// explainRemoval tells a voter the effects of removing an organisation. org may be "".
func (s *State) explainRemoval(org string) {
	if org != "" && s.Rules.Supports(feature.ScheduledRemovals) {
		for _, effect := range RemovalEffects(org, auth.JointRoles(s.Auth)) {
			s.notice("with this removal, " + effect)
		}
	}
}

// recordRemoval notes the organisation that a new script removes, if it is such a script.
func (s *State) recordRemoval(sc *Script, statement string) *tx.Reject {
	if !s.Rules.Supports(feature.ScheduledRemovals) || sc.At == 0 || sc.Role != "" {
		return nil
	}
	stmt, _ := s.Bind(statement)
	drop, ok := stmt.(*sql.DropRole)
	if !ok || len(drop.Names) != 1 {
		return nil
	}
	s.Auth.Set(auth.SubjectKey(sc.ID), append([]byte{subjectLeaver}, drop.Names[0]...))
	sc.Removes = drop.Names[0]
	return s.checkFeasible(statement, subject{stmt: drop, against: sc.Removes})
}

// removedBy returns the organisation that an open or approved script removes, or "".
func (s *State) removedBy(proposal int64) string {
	if s.Rules.Supports(feature.ScheduledRemovals) {
		if record := s.Auth.Get(auth.SubjectKey(proposal)); record != nil && record[0] == subjectLeaver {
			return string(record[1:])
		}
	}
	return ""
}
