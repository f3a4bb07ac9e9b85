package members

import (
	"weir/app/auth"
	"weir/app/replicated"
	"weir/app/tx"
	"weir/internal/txt"
)

// CheckSubject returns a rejection unless a signer can vouch for a well-formed subject. A gateway
// does so for its node's organisation, and a key of a role for the role's. Anybody can be a
// visitor.
func (s *State) CheckSubject(who auth.Member, subject string) *tx.Reject {
	own := who.Org
	if who.Gateway != "" {
		own = ""
		if node := s.Row(&Nodes, text(who.Gateway)); node != nil {
			own = node[nodeOrg].S
		}
	}
	if org, _ := tx.SubjectOrg(subject); org != own || who.Stamp > 0 {
		return tx.RejectSQL("28000", txt.Sprintf(
			"the signer cannot vouch for a customer of organisation %q", org))
	}
	return nil
}

// OrgOfNode returns the organisation of a node, or "" if the node is not registered.
func OrgOfNode(s *replicated.Snapshot, node string) string {
	if rows := Read(s, &Nodes, text(node)); len(rows) > 0 {
		return rows[0][nodeOrg].S
	}
	return ""
}
