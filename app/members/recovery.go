package members

import (
	"encoding/hex"
	"fmt"
	"slices"
	"strings"

	"weir/app/auth"
	"weir/app/tx"
	"weir/protocol/feature"
	"weir/stream/value"
)

// Reseat hands a network over to the founders of its successor. Their organisations keep what they
// have, and gain the keys and nodes in g. All other organisations become Absent, or in older
// versions are removed, since no vote could pass while they count. The founders' validators replace
// all others.
//
// It returns a sentence for each change of authority. After an error, the state must be discarded.
func (s *State) Reseat(g *auth.Genesis, founders []Founder) (changes []string, err error) {
	var current []string
	for _, org := range s.Rows(&Orgs) {
		if org[1].S == Member {
			current = append(current, org[0].S)
		}
	}
	for _, r := range g.Roles {
		if !slices.Contains(current, r.Name) {
			return nil, fmt.Errorf("%s is not among the members, which are %s: admit it by vote once the "+
				"successor runs", r.Name, strings.Join(current, ", "))
		}
	}
	for _, org := range current {
		if slices.ContainsFunc(g.Roles, func(r auth.Role) bool { return r.Name == org }) {
			continue
		}
		if s.Rules.Supports(feature.AbsentMembers) {
			s.setAbsent(org)
			changes = append(changes, org+" is absent until a vote admits it again or removes it")
			continue
		}
		if rej := s.expel(org); rej != nil {
			return nil, fmt.Errorf("remove %s: %w", org, rej)
		}
		changes = append(changes, org+" is removed, and the network inherits its relations")
	}
	for _, r := range g.Roles {
		added, rej := s.addFounderKeys(&r)
		if rej != nil {
			return nil, fmt.Errorf("a key in the file of %s: %w", r.Name, rej)
		}
		changes = append(changes, added...)
	}
	for _, n := range g.Gateways {
		org := ownerOf(g, n.Node)
		key := text(hex.EncodeToString(n.Key[:]))
		if old := s.Row(&Nodes, text(n.Node)); old == nil || old[NodeKey].S != key.S {
			changes = append(changes, fmt.Sprintf("%s gains the gateway key %s", org, key.S))
		}
		if rej := s.putNode(org, n.Node, n.Key, text(n.Address)); rej != nil {
			return nil, fmt.Errorf("the node in the file of %s: %w", org, rej)
		}
	}
	return changes, s.replaceValidators(g, founders)
}

// addFounderKeys gives an organisation those keys of r that it lacks.
func (s *State) addFounderKeys(r *auth.Role) (changes []string, rej *tx.Reject) {
	of, rej := s.info(r.Name)
	if rej != nil {
		return nil, rej
	}
	for _, k := range r.Keys {
		if _, missing := s.heldKey(r.Name, k.Key); missing == nil {
			continue
		}
		if rej := s.giveKey(of, k); rej != nil {
			return nil, rej
		}
		kind := "role"
		if k.Admin {
			kind = "admin"
		}
		changes = append(changes, fmt.Sprintf("%s gains the %s key %x", r.Name, kind, k.Key[:]))
	}
	return changes, nil
}

// replaceValidators retires all validators, and seats one founder for each organisation.
func (s *State) replaceValidators(g *auth.Genesis, founders []Founder) error {
	for _, v := range s.Rows(&Validators) {
		if state := v[validatorState].S; state != Ousted && state != Gone {
			v[validatorState], v[validatorSince] = text(Gone), number(s.Height)
		}
		v[validatorPower], v[validatorProven] = number(0), value.NewBool(false)
		s.Put(&Validators, v...)
	}
	for _, f := range founders {
		org, address := ownerOf(g, f.Node), text(AddressOf(f.Key))
		if v := s.Row(&Validators, address); v != nil &&
			(v[validatorOrg].S != org || v[validatorState].S == Ousted) {
			return fmt.Errorf("the validator key in the file of %s is banned, or is another "+
				"organisation's: create a new home with weir org new", org)
		}
		s.seat(org, f)
		s.moveBonds(org, address)
	}
	s.restartCount()
	clear(s.Attendance.Jailed)
	return nil
}

// moveBonds moves the stake behind all validators of an organisation to one of them, which would
// otherwise lose the next election.
func (s *State) moveBonds(org string, to value.Datum) {
	for _, b := range s.Rows(&Bonds) {
		if b[bondValidator].S == to.S || s.Row(&Validators, b[bondValidator])[validatorOrg].S != org {
			continue
		}
		units := b[bondUnits].I
		if old := s.Row(&Bonds, b[bondHolder], to); old != nil {
			units += old[bondUnits].I
		}
		s.Delete(&Bonds, b[bondHolder], b[bondValidator])
		s.Put(&Bonds, b[bondHolder], to, number(units))
	}
}
