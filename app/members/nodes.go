package members

import (
	"encoding/hex"
	"strconv"

	"weir/app/auth"
	"weir/app/tx"
	"weir/internal/invariant"
	"weir/internal/txt"
	"weir/stream/value"
)

// The columns of Nodes.
const (
	nodeName = iota
	nodeOrg
	NodeKey
	nodeAddress
	NodeNumber
)

// addNode executes add_node(node, key, [address]), which lets the node's gateway key act for the
// signer's organisation and its sub-roles. For an existing node of the organisation, it changes the
// key and address.
func addNode(s *State, who auth.Member, args []value.Datum) *tx.Reject {
	if rej := rejection(who.CheckAdmin()); rej != nil {
		return rej
	}
	key, rej := readKey(args[1])
	if rej != nil {
		return rej
	}
	return s.putNode(who.Org, args[0].S, key, args[2])
}

// putNode adds or changes a node of an organisation.
func (s *State) putNode(org, name string, key auth.Key, address value.Datum) *tx.Reject {
	if err := tx.CheckName("gateway writer", auth.GatewayPrefix+name, s.TxLimits()); err != nil {
		return rejection(err)
	}
	if name == "" || name == auth.AnyWriter {
		return tx.RejectSQL("22023", "a node cannot be called "+txt.Quote(name))
	}
	old := s.Row(&Nodes, text(name))
	if old != nil && old[nodeOrg].S != org {
		return tx.RejectSQL("42501", "permission denied: node "+txt.Quote(name)+
			" belongs to organisation "+txt.Quote(old[nodeOrg].S))
	}
	if rej := s.checkGatewayKey(key, name); rej != nil {
		return rej
	}
	if old == nil {
		if rej := s.checkNodeLimit(org); rej != nil {
			return rej
		}
	} else {
		s.removeNode(old)
	}
	err := auth.SetGateway(s.Auth, org, name, key)
	if rej := rejection(err); rej != nil {
		return rej
	}
	return s.tryPut(&Nodes, text(name), text(org), text(hex.EncodeToString(key[:])), address,
		s.nodeNumber(old))
}

// nodeNumber returns the number of an existing node, or else the lowest free number.
func (s *State) nodeNumber(old []value.Datum) value.Datum {
	if old != nil {
		return old[NodeNumber]
	}
	taken := map[int64]bool{}
	for _, row := range s.Rows(&Nodes) {
		taken[row[NodeNumber].I] = true
	}
	n := int32(0)
	for taken[int64(n)] {
		n++
	}
	return value.NewInt4(n)
}

// checkGatewayKey rejects a key that belongs to another node, a validator or a role.
func (s *State) checkGatewayKey(key auth.Key, node string) *tx.Reject {
	if of, err := auth.GatewayOf(s.Auth, key); err != nil || of != node {
		if rej := s.checkKeyFree(key); rej != nil {
			return rej
		}
	}
	all, err := auth.List(s.Auth)
	if rej := rejection(err); rej != nil {
		return rej
	}
	s.pay(len(all))
	for _, i := range all {
		if _, has, err := auth.LoadKey(s.Auth, i.Name, key); err != nil || has {
			return tx.Rejectf(tx.CodeBadKey, "the key is that of role %q", i.Name)
		}
	}
	return nil
}

// checkNodeLimit rejects a node that would exceed its organisation's share of the limit on nodes.
func (s *State) checkNodeLimit(org string) *tx.Reject {
	own, rows := 0, s.Rows(&Nodes)
	for _, row := range rows {
		if row[nodeOrg].S == org {
			own++
		}
	}
	s.pay(len(rows))
	if own < int(auth.LoadShares(s.Auth).Of(org, auth.MaxGateways)) {
		return nil
	}
	return tx.RejectSQL("53400", "organisation "+txt.Quote(org)+" has "+strconv.Itoa(own)+
		" nodes, its share of those that the network can have")
}

// dropNode executes drop_node(node).
func dropNode(s *State, who auth.Member, args []value.Datum) *tx.Reject {
	if rej := rejection(who.CheckAdmin()); rej != nil {
		return rej
	}
	old := s.Row(&Nodes, args[0])
	if old == nil {
		return tx.RejectSQL("42704", "node "+txt.Quote(args[0].S)+" does not exist")
	}
	if old[nodeOrg].S != who.Org {
		return tx.RejectSQL("42501", "permission denied: node "+txt.Quote(args[0].S)+
			" belongs to organisation "+txt.Quote(old[nodeOrg].S))
	}
	s.removeNode(old)
	return nil
}

// removeNode removes a node and its gateway key.
func (s *State) removeNode(row []value.Datum) {
	key, rej := readKey(row[NodeKey])
	invariant.Check(rej == nil, "the key of node %s is broken: %v", row[nodeName].S, rej)
	err := auth.RemoveGateway(s.Auth, row[nodeName].S, key)
	invariant.Check(err == nil, "node %s cannot be removed: %v", row[nodeName].S, err)
	s.Delete(&Nodes, row[nodeName])
}

// nodesOf returns the names of an organisation's nodes.
func (s *State) nodesOf(org string) (out []string) {
	for _, row := range s.Rows(&Nodes) {
		if row[nodeOrg].S == org {
			out = append(out, row[nodeName].S)
		}
	}
	return out
}
