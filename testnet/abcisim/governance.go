package abcisim

import (
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"slices"

	"weir/app/auth"
	"weir/app/members"
	"weir/app/tx"
	weirv1 "weir/proto/weir/v1"
	"weir/protocol"
	"weir/protocol/feature"
)

// epochMS is the length of an epoch in a random walk, which amounts to a few blocks.
const epochMS = 10_000

// govern sets up validators that join, leave, fall silent and misbehave during a random walk, if
// the protocol version supports membership. They use a separate random number generator.
func (s *sim) govern() error {
	if !protocol.For(s.opts.version()).Supports(feature.Members) {
		return nil
	}
	s.lots = rand.New(rand.NewPCG(s.opts.Seed, 12))
	var g auth.Genesis
	if err := json.Unmarshal(s.world.appState, &g); err != nil {
		return err
	}
	var names []string
	for i := range 4 + s.lots.IntN(4) {
		name := validatorName(i)
		names = append(names, name)
		g.Gateways = append(g.Gateways, auth.Gateway{
			Node: name, Key: publicKey(keyOf("gateway " + name)),
		})
	}
	owner := &g.Roles[1]
	owner.Gateways, owner.Keys[0].Admin = []string{auth.AnyWriter}, true
	g.Parameters.EpochMS, g.Parameters.EvidenceMS = epochMS, 3*epochMS
	if s.lots.IntN(2) == 0 {
		s.units = 1000
		g.Policy, g.Units = auth.Delegated, map[string]uint64{owner.Name: s.units}
	}
	s.council = newCommittee(names)
	var err error
	s.world.appState, err = json.Marshal(g)
	return err
}

// calls returns the members' governance transactions for the next block.
func (s *sim) calls() (txs [][]byte, err error) {
	if s.council == nil || s.lots.IntN(3) > 0 {
		return nil, nil
	}
	s.world.nonce++
	raw, err := tx.Sign(s.world.owner, s.world.domain, &weirv1.Header{
		Role: "weir", ValidUntil: uint64(len(s.history) + 100), Nonce: s.world.nonce,
		Operations: []*weirv1.Operation{tx.StatementOp(s.act())},
	}, nil)
	return [][]byte{raw}, err
}

func validatorName(i int) string { return fmt.Sprintf("v%d", i) }

// act returns a random CALL about a current, former or future validator.
func (s *sim) act() string {
	name := validatorName(s.lots.IntN(12))
	address := members.AddressOf(publicKey(s.council.key(name)))
	switch s.lots.IntN(8) {
	case 0:
		return fmt.Sprintf("CALL leave('%s')", address)
	case 1:
		return fmt.Sprintf("CALL unbond('%s', %d)", address, 1+s.lots.IntN(200))
	case 2, 3:
		return fmt.Sprintf("CALL bond('%s', %d)", address, 1+s.lots.IntN(200))
	default:
		return s.council.ready(s.world.domain, "weir", name, validatorName(0), int64(len(s.history)))
	}
}

// checkUnits checks that the free, bonded and unbonding units of stake add up to the initial
// supply.
func (s *sim) checkUnits() error {
	snap, sum := s.nodes[0].app.Snapshot(), uint64(0)
	for _, t := range []struct {
		of *members.Table
		at int
	}{{&members.Units, 1}, {&members.Bonds, 2}, {&members.Unbonding, 3}} {
		for _, r := range members.Read(snap, t.of) {
			sum += uint64(r[t.at].I)
		}
	}
	if sum != s.units {
		return fmt.Errorf("there are %d units, at the beginning there were %d", sum, s.units)
	}
	return nil
}

// disturbValidators occasionally changes which validators are silent, or makes one misbehave.
func (s *sim) disturbValidators() {
	if s.lots.IntN(12) == 0 {
		clear(s.council.silent)
		for range s.lots.IntN(4) {
			s.council.silent[validatorName(s.lots.IntN(12))] = true
		}
	}
	if s.lots.IntN(30) == 0 {
		s.council.accuse(validatorName(s.lots.IntN(12)), int64(len(s.history)), s.now)
	}
	s.council.wake()
}

// wake makes silent validators vote until there is a quorum.
func (c *committee) wake() {
	for _, v := range slices.Backward(c.sets[0].Validators) {
		if _, err := c.votes(2); err == nil {
			return
		}
		delete(c.silent, c.name(v))
	}
}
