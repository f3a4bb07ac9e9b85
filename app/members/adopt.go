package members

import (
	"weir/app/auth"
	"weir/app/tx"
	"weir/internal/txt"
	"weir/protocol/legacy"
)

// A network of several organisations can have roles that belong to none, from protocol version 1.
// No admin can replace their keys, or drop them.

// adopt makes such a role a sub-role of org, so that exactly the nodes of org can sign for it.
func (s *State) adopt(role *auth.Info, org string) *tx.Reject {
	if to, rej := s.info(org); rej != nil || !to.Organisation() {
		return tx.RejectSQL("42704", "organisation "+txt.Quote(org)+" does not exist")
	}
	role.Org, role.Gateways = org, nil
	auth.SaveInfo(s.Auth, *role)
	return nil
}

// gatewaysOf returns the nodes that replace auth.AnyWriter in the roles of org when the network
// admits a member. A role without an organisation keeps all present nodes.
func (s *State) gatewaysOf(org string) (nodes []string) {
	if org != "" || s.Rules.Has(legacy.AdmissionCutsOffRoles) {
		return s.nodesOf(org)
	}
	for _, row := range s.Rows(&Nodes) {
		nodes = append(nodes, row[nodeName].S)
	}
	return nodes
}
