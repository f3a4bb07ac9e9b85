package pool

import (
	"maps"
	"slices"

	"weir/app/tx"
)

// Members describes the organisations of a network to the mempool. Each may fill only its share of
// the mempool, and they take turns in a block proposal.
type Members interface {
	// Org returns the organisation of a role, or "" if it has none.
	Org(role string) string
	// Parts returns the number of transactions that an organisation gets in each turn.
	Parts(org string) int
	// Of returns an organisation's portion of limit.
	Of(org string, limit uint64) uint64
}

// fairOrder orders the candidates for a block by weighted round robin over organisations, and over
// the roles within each. The transactions of one role keep their order, and the starting point
// rotates with the height. A role with many transactions, or with one that declares a full block of
// work, can therefore delay others by only one turn, and cannot be starved by their small
// transactions.
func fairOrder(candidates [][]byte, height uint64, members Members) [][]byte {
	one := func(string) int { return 1 }
	if members == nil {
		return roundRobin(candidates, height, tx.RoleOf, one)
	}
	org := func(raw []byte) string { return members.Org(tx.RoleOf(raw)) }
	orgs := map[string][][]byte{}
	for _, raw := range candidates {
		orgs[org(raw)] = append(orgs[org(raw)], raw)
	}
	// Roles rotate once per full rotation of the organisations. If both rotated with every height, a
	// role might be first in its organisation only at heights where another organisation fills the
	// block.
	var byRole [][]byte
	for _, name := range slices.Sorted(maps.Keys(orgs)) {
		byRole = append(byRole, roundRobin(orgs[name], height/uint64(len(orgs)), tx.RoleOf, one)...)
	}
	return roundRobin(byRole, height, org, members.Parts)
}

// requestsFirstEvery is the interval between the heights at which requests for attested answers
// come first, so that writes cannot starve them either.
const requestsFirstEvery = 8

// order is fairOrder, except that requests for attested answers get only the room that other
// transactions leave.
func (b *Block) order(open Open, candidates [][]byte) [][]byte {
	var requests, others [][]byte
	for _, raw := range candidates {
		if isRequest(open, raw) {
			requests = append(requests, raw)
		} else {
			others = append(others, raw)
		}
	}
	others = fairOrder(others, b.height, b.members)
	if b.height%requestsFirstEvery == 0 {
		return append(fairOrder(requests, b.height/requestsFirstEvery, b.members), others...)
	}
	return append(others, fairOrder(requests, b.height, b.members)...)
}

func isRequest(open Open, raw []byte) bool {
	if !tx.MayAskAttestation(raw) {
		return false
	}
	t, err := open(raw)
	return err == nil && t.AsksAttestation
}

// roundRobin interleaves groups of candidates, taking each(group) from a group per turn.
func roundRobin(
	candidates [][]byte, height uint64, group func(raw []byte) string, each func(group string) int,
) [][]byte {
	of := map[string][][]byte{}
	for _, raw := range candidates {
		g := group(raw)
		of[g] = append(of[g], raw)
	}
	if len(of) < 2 {
		return candidates
	}
	names := slices.Sorted(maps.Keys(of))
	first := int(height % uint64(len(names)))
	names = slices.Concat(names[first:], names[:first])
	out := make([][]byte, 0, len(candidates))
	for len(out) < len(candidates) {
		for _, g := range names {
			n := min(each(g), len(of[g]))
			out, of[g] = append(out, of[g][:n]...), of[g][n:]
		}
		names = slices.DeleteFunc(names, func(g string) bool { return len(of[g]) == 0 })
	}
	return out
}

// orgOf returns the organisation whose share of the mempool a transaction counts against.
func (p *Pool) orgOf(t *tx.Tx) string {
	if p.members == nil {
		return ""
	}
	return p.members.Org(t.Header.GetRole())
}

// checkCapacity refuses a transaction if the mempool, or its organisation's share of it, is full.
func (p *Pool) checkCapacity(t *tx.Tx) error {
	if len(p.order) >= p.limits.Transactions || p.bytes+t.Memory() > p.limits.Bytes {
		return tx.Rejectf(tx.CodePoolFull, "the mempool of this node is full: %d transactions, %d bytes",
			len(p.order), p.bytes)
	}
	if p.members == nil {
		return nil
	}
	org := p.orgOf(t)
	u := p.shares[org]
	// One transaction always fits, or a small share could never send a large one.
	if u.count < int(p.members.Of(org, uint64(p.limits.Transactions))) &&
		(u.count == 0 || u.bytes+t.Memory() <= int(p.members.Of(org, uint64(p.limits.Bytes)))) {
		return nil
	}
	return tx.Rejectf(tx.CodePoolFull, "organisation %q has filled its share of this node's mempool: "+
		"%d transactions, %d bytes", org, u.count, u.bytes)
}

// hold adds a transaction to the mempool's order and accounting.
func (p *Pool) hold(t *tx.Tx, org string) {
	p.order = append(p.order, t)
	p.held[t.Hash] = true
	p.bytes += t.Memory()
	p.orgs[t.Header.GetRole()] = org
	add(p.shares, org, 1, t.Memory())
}
