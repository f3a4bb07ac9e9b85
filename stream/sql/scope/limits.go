package scope

import (
	"weir/stream/plan"
)

// These replace MaxFromItems, MaxSubqueries and MaxCopied where planning is metered. The work of
// planning then bounds what they allow.
const (
	MaxMeteredFromItems  = 1024
	MaxMeteredSubqueries = 1024
	MaxMeteredCopied     = 65536
)

// limit returns the one of two limits that applies to the statement.
func (b *Binder) limit(unmetered, metered int) int {
	if b.Options.MeteredPlanning {
		return metered
	}
	return unmetered
}

// CountFrom counts n more relations that the statement reads against its limits. Each join is
// planned over the columns of all earlier relations, so a relation that follows k others is also
// charged as 10 k² expression nodes.
func (b *Binder) CountFrom(n, at int) error {
	parts, limit := 0, b.limit(MaxFromItems, MaxMeteredFromItems)
	for before := b.NumRelations; before < min(b.NumRelations+n, limit); before++ {
		parts += 10 * before * before
	}
	if b.NumRelations += n; b.NumRelations > limit {
		return b.Limitf(at, StateTooComplex, "a statement can read at most %d relations", limit)
	}
	return b.CountParts(parts, at)
}

// CountParts deducts n expression nodes from the budget Options.Parts, if there is one.
func (b *Binder) CountParts(n, at int) error {
	left := b.Options.Parts
	if left == nil {
		return nil
	}
	if *left -= n; *left < 0 {
		return b.Errorf(at, StateProgramLimit, "the statement exceeds its budget of expression nodes")
	}
	return nil
}

// CountSubquery counts one subquery against MaxSubqueries.
func (b *Binder) CountSubquery(at int) error {
	limit := b.limit(MaxSubqueries, MaxMeteredSubqueries)
	if b.subqueries++; b.subqueries > limit {
		return b.Limitf(at, StateTooComplex, "a statement can have at most %d subqueries", limit)
	}
	return nil
}

// CountCopy counts a further use of plan n against MaxCopied. Plans are trees, so each use
// duplicates the nodes.
func (b *Binder) CountCopy(n plan.Node) error {
	limit := b.limit(MaxCopied, MaxMeteredCopied)
	if b.copied += nodesOf(n, limit+1-b.copied); b.copied > limit {
		return b.Limitf(0, StateTooComplex, "subqueries duplicate more than %d plan nodes", limit)
	}
	return nil
}

// nodesOf counts the nodes of a plan, and stops at limit.
func nodesOf(n plan.Node, limit int) int {
	count := 1
	for _, c := range n.Children() {
		if count < limit {
			count += nodesOf(c, limit-count)
		}
	}
	return count
}
