package bind

import (
	"weir/protocol/feature"
	"weir/stream/plan"
)

// These replace MaxFromItems, MaxSubqueries and maxCopied where planning is metered. The work of
// planning then bounds what they allow.
const (
	MaxMeteredFromItems  = 1024
	MaxMeteredSubqueries = 1024
	maxMeteredCopied     = 65536
)

// limit returns the one of two limits that applies to the statement.
func (b *binder) limit(unmetered, metered int) int {
	if !b.rules.Supports(feature.ManyRelations) {
		return unmetered
	}
	return metered
}

// countFrom counts n more relations that the statement reads against its limits. Each join is
// planned over the columns of all earlier relations, so a relation that follows k others is also
// charged as 10 k² expression nodes.
func (b *binder) countFrom(n, at int) error {
	parts, limit := 0, b.limit(MaxFromItems, MaxMeteredFromItems)
	for before := b.numRelations; before < min(b.numRelations+n, limit); before++ {
		parts += 10 * before * before
	}
	if b.numRelations += n; b.numRelations > limit {
		return b.limitf(at, stateTooComplex, "a statement can read at most %d relations", limit)
	}
	return b.countParts(parts, at)
}

// countParts deducts n expression nodes from the budget Options.Parts, if there is one.
func (b *binder) countParts(n, at int) error {
	left := b.opts.Parts
	if left == nil {
		return nil
	}
	if *left -= n; *left < 0 {
		return b.errorf(at, stateProgramLimit, "the statement exceeds its budget of expression nodes")
	}
	return nil
}

// countSubquery counts one subquery against MaxSubqueries.
func (b *binder) countSubquery(at int) error {
	limit := b.limit(MaxSubqueries, MaxMeteredSubqueries)
	if b.subqueries++; b.subqueries > limit {
		return b.limitf(at, stateTooComplex, "a statement can have at most %d subqueries", limit)
	}
	return nil
}

// countCopy counts a further use of plan n against maxCopied. Plans are trees, so each use
// duplicates the nodes.
func (b *binder) countCopy(n plan.Node) error {
	limit := b.limit(maxCopied, maxMeteredCopied)
	if b.copied += nodesOf(n, limit+1-b.copied); b.copied > limit {
		return b.limitf(0, stateTooComplex, "subqueries duplicate more than %d plan nodes", limit)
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
