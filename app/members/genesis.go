package members

import (
	"cmp"
	"crypto/sha256"
	"encoding/hex"
	"maps"
	"slices"

	"weir/app/auth"
	"weir/stream/value"
)

// The states of organisations and validators.
const (
	Member = "member" // organisations only
	// Observer is an organisation that only reads a private database.
	Observer = "observer"

	Ready   = "ready"   // eligible for election
	Jailed  = "jailed"  // absent for an entire epoch; must call ready again
	Leaving = "leaving" // has asked to leave
	Ousted  = "ousted"  // misbehaved, and is banned permanently
	Gone    = "gone"
)

// InstallGenesis writes the system table rows of a new network: its organisations, their nodes, and
// the genesis validators.
func InstallGenesis(s *State, g *auth.Genesis, validators []Founder) {
	auth.Organise(s.Auth, g)
	auth.SetPolicy(s.Auth, cmp.Or(g.Policy, auth.Authority))
	for i := range g.Roles {
		if g.Roles[i].Governs() {
			s.Put(&Orgs, text(g.Roles[i].Name), text(Member), number(s.Height))
		}
	}
	for i := range g.Roles {
		for _, k := range g.Roles[i].Keys {
			s.putKey(g.Roles[i].Name, k)
		}
	}
	for i, n := range g.Gateways {
		address := value.Datum{}
		if n.Address != "" {
			address = text(n.Address)
		}
		s.Put(&Nodes, text(n.Node), text(ownerOf(g, n.Node)), text(hex.EncodeToString(n.Key[:])), address,
			value.NewInt4(int32(i)))
	}
	for _, v := range validators {
		s.seat(ownerOf(g, v.Node), v)
	}
	for _, org := range slices.Sorted(maps.Keys(g.Units)) {
		s.endow(org, int64(g.Units[org]), cmp.Or(g.Policy, auth.Authority) != auth.Authority)
	}
}

// seat records a genesis validator.
func (s *State) seat(org string, v Founder) {
	s.Put(&Validators, text(AddressOf(v.Key)), text(org), text(v.Node),
		text(hex.EncodeToString(v.Key[:])), text(Ready), number(v.Power), value.NewBool(true),
		value.Datum{}, number(s.Height))
}

// endow gives an organisation its initial stake. If bonded is set, the stake is bonded in equal
// parts to the organisation's validators.
func (s *State) endow(org string, units int64, bonded bool) {
	var own []value.Datum
	for _, v := range s.Rows(&Validators) {
		if bonded && v[validatorOrg].S == org {
			own = append(own, v[validatorAddress])
		}
	}
	if len(own) > 0 && units >= int64(len(own)) {
		each := units / int64(len(own))
		for _, v := range own {
			s.Put(&Bonds, text(org), v, number(each))
		}
		units -= each * int64(len(own))
	}
	s.mustSucceed(s.addFreeStake(org, units))
}

// ownerOf returns the organisation of a node, which is the first one that accepts it as a gateway.
func ownerOf(g *auth.Genesis, node string) string {
	for _, r := range g.Roles {
		has := slices.Contains(r.Gateways, node) || slices.Contains(r.Gateways, auth.AnyWriter)
		if has && r.Governs() {
			return r.Name
		}
	}
	return ""
}

// AddressOf returns the CometBFT address of a validator key.
func AddressOf(key [32]byte) string {
	hash := sha256.Sum256(key[:])
	return AddressText(hash[:20])
}

func text(s string) value.Datum  { return value.NewText(s) }
func number(n int64) value.Datum { return value.NewInt8(n) }
