package pool

import (
	"maps"
	"slices"

	"weir/app/tx"
)

// Members are the organisations of a network, as far as the pool has to know them: each may fill
// its own part, and they take turns in a block.
type Members interface {
	// Org is the organisation of a role, "" if it has none.
	Org(role string) string
	// Parts is how many transactions an organisation has in each turn.
	Parts(org string) int
	// Of is the part of an organisation in a limit.
	Of(org string, limit uint64) uint64
}

// inTurns puts the candidates of a block into an order in which organisations take turns, and in
// each of them its roles; those of one role stay in their order. Another one begins at each height.
// So whoever has many transactions, or one that declares all the work of a block, cannot keep the
// others out for longer than his turn, nor be kept out by many small ones of others.
func inTurns(candidates [][]byte, height uint64, members Members) [][]byte {
	one := func(string) int { return 1 }
	if members == nil {
		return turns(candidates, height, tx.RoleOf, one)
	}
	org := func(raw []byte) string { return members.Org(tx.RoleOf(raw)) }
	orgs := map[string][][]byte{}
	for _, raw := range candidates {
		orgs[org(raw)] = append(orgs[org(raw)], raw)
	}
	// Roles move on once per round of the organisations. If both moved with each height, a role could
	// be first in its organisation only at heights where another organisation fills the block.
	var byRole [][]byte
	for _, name := range slices.Sorted(maps.Keys(orgs)) {
		byRole = append(byRole, turns(orgs[name], height/uint64(len(orgs)), tx.RoleOf, one)...)
	}
	return turns(byRole, height, org, members.Parts)
}

// turns lets groups of candidates take turns, with some of each.
func turns(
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
	}
	return out
}

// share is how much an organisation has of the pool.
func (p *Pool) share(t *tx.Tx) string {
	if p.members == nil {
		return ""
	}
	return p.members.Org(t.Header.GetRole())
}

// full refuses a transaction where the pool has no room, or no more for its organisation.
func (p *Pool) full(t *tx.Tx) error {
	if len(p.order) >= p.limits.Transactions || p.bytes+t.Memory() > p.limits.Bytes {
		return tx.Rejectf(tx.CodePoolFull, "the pool of this node is full: %d transactions, %d bytes",
			len(p.order), p.bytes)
	}
	if p.members == nil {
		return nil
	}
	org := p.share(t)
	u := p.shares[org]
	if u.count < int(p.members.Of(org, uint64(p.limits.Transactions))) &&
		u.bytes+t.Memory() <= int(p.members.Of(org, uint64(p.limits.Bytes))) {
		return nil
	}
	return tx.Rejectf(tx.CodePoolFull, "organisation %q has filled its part of this node's pool: "+
		"%d transactions, %d bytes", org, u.count, u.bytes)
}

// hold notes that the pool holds a transaction.
func (p *Pool) hold(t *tx.Tx) {
	p.order = append(p.order, t)
	p.held[t.Hash] = true
	p.bytes += t.Memory()
	add(p.shares, p.share(t), 1, t.Memory())
}
