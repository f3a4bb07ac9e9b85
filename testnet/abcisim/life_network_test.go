package abcisim

import (
	"cmp"
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"time"

	"weir/app"
	"weir/app/auth"
	"weir/app/members"
	"weir/app/tx"
	"weir/protocol"
	"weir/protocol/legacy"
)

// decide passes a proposal of the network. A member has no vote on its own removal.
func (l *life) decide(statement string) {
	l.mustExec(l.present[0], "CALL propose($s$"+statement+"$s$)")
	id := l.lastProposal()
	for _, org := range l.present[1:] {
		if l.stateOf(id) == members.Open && statement != "DROP ROLE "+org {
			l.mustExec(org, fmt.Sprintf("CALL vote(%d, true)", id))
		}
	}
	if state := l.stateOf(id); state != members.Passed {
		l.fatalf("%s is %s", statement, state)
	}
}

// upgrade votes for a version once the network has the one before. It takes effect some blocks
// later, amid other events.
func (l *life) upgrade(version uint32) bool {
	if l.version != version-1 {
		return l.version >= version
	}
	l.upgradeAt = l.Height() + 12 + l.draw.Int64N(10)
	l.decide(fmt.Sprintf("CALL upgrade(%d, %d, '%s')", version, l.upgradeAt,
		protocol.UpgradeName("life", version)))
	l.announceSupport()
	return true
}

// noteUpgrade applies to the model what the last block has changed if it began a version.
func (l *life) noteUpgrade() {
	was, rules := protocol.For(l.version), l.Snapshot().Rules()
	if rules.Version() == l.version {
		return
	}
	l.logf("this is version %d", rules.Version())
	l.version, l.upgradeAt = rules.Version(), 0
	if bug := legacy.EverybodyCallsDefiners; l.clearing != nil && was.Has(bug) && !rules.Has(bug) {
		delete(l.clearing.callers, "PUBLIC")
	}
	if l.version < protocol.Newest {
		l.counts["upgrades"]++
		return
	}
	l.counts["upgrades to the newest version"]++
	wrote := func(r tx.Result) bool { return r.Rejected == nil && r.Ops[0].Rows > 0 }
	if l.clearing != nil && slices.ContainsFunc(l.LastBlock.Txs, wrote) {
		l.counts["upgrades amid writes"]++
	}
}

func (l *life) announceSupport() {
	for _, org := range l.present {
		if slices.Contains(l.returned, org) {
			continue
		}
		l.actor = &actor{role: org, key: GatewayKey(org)}
		text := fmt.Sprintf("CALL supports(%d)", protocol.Newest)
		l.submit(l.SignSQL(text), text, func(r tx.Result) { l.expect(r.Rejected, "") })
	}
	l.block()
}

// lose chooses an organisation other than alpha that is about to stop signing. It first ends its
// suspensions, since views would otherwise lose their backlogs, as documented.
func (l *life) lose() string {
	org := drawOne(l.draw, l.present[1:]...)
	l.doTasks(func(t laterTask) bool { return t.org == org })
	l.block()
	return org
}

func except(list []string, org string) []string {
	return slices.DeleteFunc(slices.Clone(list), func(s string) bool { return s == org })
}

// depart removes a member by vote. Its rows stay in all totals.
func (l *life) depart() bool {
	if len(l.present) < 3 {
		return false
	}
	org := l.lose()
	l.decide("DROP ROLE " + org)
	l.counts["departures"]++
	l.present = except(l.present, org)
	if c := l.clearing; c != nil {
		c.members = except(c.members, org)
		c.threshold = min(c.threshold, len(c.members))
	}
	// Its validator stays until an election, which needs an epoch without a gap in block time.
	before := l.report.Elected
	for i := 0; i < 25 && l.report.Elected == before; i++ {
		l.Advance(time.Minute)
		l.block()
	}
	l.counts["elections"] += l.report.Elected - before
	return true
}

// recoverNetwork founds a successor, often without some members.
func (l *life) recoverNetwork() bool {
	for len(l.present) > 2 && (l.complete || !l.oneIn(3)) {
		org := l.lose()
		if l.present = except(l.present, org); l.upgraded() {
			l.absent = append(l.absent, org)
		}
	}
	l.block()
	l.must(l.foundSuccessor(l.present...))
	l.logf("recovered by %s", l.present)
	l.counts["recoveries"]++
	l.feeds = nil // they are bound to a genesis file
	l.check()
	l.resend()
	l.block()
	if l.upgradeAt != 0 {
		l.announceSupport()
	}
	l.trustSuccessor()
	return true
}

// readmit lets an absent organisation return.
func (l *life) readmit() bool {
	if len(l.absent) == 0 {
		return false
	}
	org := l.absent[0]
	l.returning = org
	l.decide(fmt.Sprintf("CREATE ROLE %s ADMIN '%x'", org, publicKey(OrgKey(org))))
	l.counts["returns"]++
	l.returned = append(l.returned, org)
	l.present, l.absent, l.returning = append(l.present, org), l.absent[1:], ""
	for _, p := range l.proposals {
		if p.yes[org] {
			delete(p.yes, org)
		}
	}
	return len(l.absent) == 0
}

// foundSuccessor continues the network as the successor that some organisations found. Each node
// computes the recovery block alone, and then loses power.
func (x *Script) foundSuccessor(orgs ...string) error {
	if x.saveChain != nil {
		x.saveChain() // a recorded chain cannot contain a recovery block
	}
	var g auth.Genesis
	if err := json.Unmarshal(x.world.appState, &g); err != nil {
		return err
	}
	g.Roles = slices.DeleteFunc(g.Roles,
		func(r auth.Role) bool { return !slices.Contains(orgs, r.Name) })
	g.Gateways = slices.DeleteFunc(g.Gateways,
		func(n auth.Gateway) bool { return !slices.Contains(orgs, n.Node) })
	chain := x.Domain().ChainID + "-successor"
	x.council = newCommittee(orgs)
	x.Advance(time.Microsecond)
	var first *app.Recovered
	for _, n := range x.nodes {
		r, err := n.app.ExecuteRecovery(chain, x.now, &g, x.council.founders)
		if err != nil {
			return err
		}
		if first = cmp.Or(first, r); r.AppHash != first.AppHash {
			return errors.New("the nodes recover different states")
		}
	}
	g.ProtocolVersion = first.Version
	g.Predecessor = &auth.Predecessor{RecoveredAppHash: fmt.Sprintf("%x", first.AppHash)}
	state, err := json.Marshal(g)
	if err != nil {
		return err
	}
	x.world.appState = state
	x.world.domain = tx.Domain{ChainID: chain, GenesisHash: sha256.Sum256(state)}
	x.history = append(x.history,
		decided{time: x.now, appHash: first.AppHash[:], rules: uint64(first.Version)})
	x.recovered = x.Height()
	for _, n := range x.nodes {
		if err := x.crash(n); err != nil {
			return err
		}
	}
	return nil
}
