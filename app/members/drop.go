package members

import (
	"encoding/hex"
	"math"
	"slices"

	"weir/app/auth"
	"weir/app/replicated"
	"weir/app/tx"
	"weir/internal/invariant"
	"weir/internal/txt"
	"weir/protocol/feature"
	"weir/protocol/legacy"
	"weir/stream/batch"
	"weir/stream/sql"
)

// dropRole executes DROP ROLE. An organisation can drop its sub-roles, and the network can drop an
// organisation.
func dropRole(s *State, who auth.Member, d *sql.DropRole) *tx.Reject {
	if who.Parties != nil && s.jointRole(d.Names[0]) != nil { // a script names only its own role
		return s.dropJoint(who, d.Names[0])
	}
	if !who.Network {
		if rej := rejection(who.CheckAdmin()); rej != nil {
			return rej
		}
	}
	for _, name := range d.Names {
		i, rej := s.info(name)
		switch {
		case rej != nil && d.Exists:
			continue
		case rej != nil:
			return rej
		case who.Network && !i.Organisation(), !who.Network && i.Org != who.Org:
			return foreignRole(i)
		case who.Network:
			rej = s.expel(name)
		case i.Organisation():
			rej = tx.RejectSQL("42501", "only the network can remove an organisation")
			rej.Hint = "Propose it: CALL propose('DROP ROLE ...')."
		default:
			if rej = s.returnStake(name, i.Org); rej == nil {
				rej = s.dropSubRole(name, i.Org)
			}
		}
		if rej != nil {
			return rej
		}
	}
	return nil
}

// dropSubRole drops a sub-role that owns no objects, and has no open producers on the streams of
// its organisation.
func (s *State) dropSubRole(name, org string) *tx.Reject {
	s.pay(s.Defined.Len())
	owned := ""
	for _, r := range s.Defined.All() {
		if r.Owner == name {
			owned = r.Name
		}
	}
	for _, r := range s.Defined.Types() {
		if r.Owner == name {
			owned = "type " + r.Name
		}
	}
	for _, schema := range s.Defined.Schemas() {
		if schema.Owner == name && owned == "" {
			owned = "schema " + schema.Name
		}
	}
	for _, f := range s.Defined.Functions("") {
		if f.Owner == name {
			owned = "function " + f.Name
		}
	}
	if s.Rules.Supports(feature.Links) {
		if server := s.ServerOwnedBy(name); server != "" {
			owned = "server " + server
		}
	}
	if owned != "" {
		rej := tx.RejectSQL("2BP01", "role "+txt.Quote(name)+
			" cannot be dropped because some objects depend on it")
		rej.Detail = "It owns " + owned + "."
		return rej
	}
	s.Budget.Charge(s.ProducerSearchWork(replicated.AllStreams), 0)
	stream, producer := s.OpenProducer(replicated.AllStreams, name)
	if producer != "" && !s.Rules.Has(legacy.ForeignProducerKeepsRole) {
		// Any organisation can open a producer for the role, by a grant on a stream of its own.
		if stream, producer = s.openProducerAt(org, name); producer == "" {
			s.closeProducersOf(name)
		}
	}
	if producer != "" {
		rej := tx.RejectSQL("55006", "role "+txt.Quote(name)+" still sends rows to "+
			txt.Quote(s.Catalog.ByID(stream).Name)+" as "+txt.Quote(producer))
		rej.Hint = "Close the producer, or wait until it is idle."
		return rej
	}
	s.deleteRoles(name)
	return nil
}

// openProducerAt is OpenProducer for the streams of an organisation.
func (s *State) openProducerAt(org, role string) (stream uint32, producer string) {
	s.Budget.Charge(s.ProducerSearchWork(replicated.AllStreams), 0)
	for _, r := range s.Defined.All() {
		if stream, producer = s.OpenProducer(r.ID, role); producer != "" {
			if owner, _ := s.info(r.Owner); owner != nil && owner.Org == org {
				return stream, producer
			}
		}
	}
	return 0, ""
}

// closeProducersOf closes as many producers of a role as a statement may. Any others time out.
func (s *State) closeProducersOf(role string) {
	roles, limit := []string{role}, s.ClosingLimit()
	n := s.CountProducers(replicated.AllStreams, roles, limit)
	s.Budget.Charge(int64(n)*replicated.ProducerWork, 0)
	s.deferred = append(s.deferred, func() { s.CloseProducers(replicated.AllStreams, roles, n) })
}

// deleteRoles deletes roles. Their keys and grants follow in CleanUp.
func (s *State) deleteRoles(names ...string) {
	s.endMemberships(names)
	if s.Rules.Has(legacy.UnboundedCleanup) {
		s.legacyDeleteRoles(names)
		return
	}
	s.mustSucceed(rejection(auth.RetireRoles(s.Auth, names)))
}

// CleanUp deletes one block's part of the keys and grants of dropped roles. Keys marked as stolen
// stay listed in weir_keys.
func (s *State) CleanUp() {
	s.mustSucceed(rejection(auth.CleanUpRoles(s.Auth, func(role string, key auth.Key) {
		s.Delete(&Keys, text(role), text(hex.EncodeToString(key[:])))
	})))
}

// expel removes an organisation with its sub-roles, keys and nodes. The network inherits their
// objects, so that other members can keep reading them. Their producers are closed, so that they do
// not hold back watermarks.
func (s *State) expel(org string) *tx.Reject {
	// The organisation could otherwise add roles and nodes until its removal exceeds any budget.
	if s.Budget != nil {
		defer func(saved batch.Budget) { *s.Budget = saved }(*s.Budget)
		*s.Budget = batch.Budget{Left: math.MaxInt64}
	}
	all, err := auth.List(s.Auth)
	if rej := rejection(err); rej != nil {
		return rej
	}
	if !slices.ContainsFunc(all, func(i auth.Info) bool {
		return i.Organisation() && !i.Absent && i.Name != org
	}) {
		return tx.RejectSQL("55000", "the last organisation cannot leave the network")
	}
	var gone []string
	for _, i := range all {
		if i.Org == org {
			gone = append(gone, i.Name)
		}
	}
	if s.has(&JointRoles) {
		gone = append(gone, s.leaveJointRoles(org)...)
	}
	s.deleteRoles(gone...)
	s.removeNodesOf(org)
	for _, v := range s.Rows(&Validators) {
		stays := v[validatorState].S == Ready || v[validatorState].S == Jailed
		switch {
		case !stays || v[validatorOrg].S != org:
		case !s.Rules.Has(legacy.RemovedValidatorNeverLeaves) && v[validatorPower].I == 0:
			s.setState(v, Gone)
		default:
			s.setState(v, Leaving)
		}
	}
	if !s.Rules.Has(legacy.RemovedMemberKeepsBonds) {
		s.unbondAll(gone)
	}
	s.Put(&Orgs, text(org), text(Gone), number(s.Height))
	s.deferred = append(s.deferred, func() {
		s.CloseProducers(replicated.AllStreams, gone, s.ClosingLimit()) // any others time out
		invariant.Check(s.Inherit != nil, "nobody inherits from organisation %s", org)
		s.Inherit(gone)
	})
	return nil
}

func (s *State) removeNodesOf(org string) {
	for _, row := range s.Rows(&Nodes) {
		if row[nodeOrg].S == org {
			s.removeNode(row)
		}
	}
}
