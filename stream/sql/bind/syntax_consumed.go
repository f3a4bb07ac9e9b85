package bind

import (
	"maps"
	"slices"

	"weir/protocol/legacy"
	"weir/stream/sql/statement"
)

// checkConsumed rejects a statement with a streaming clause that the binder has not used. The
// parser removes these clauses wherever they occur, so the grammar cannot check their position.
func (b *binder) checkConsumed() error {
	skipped := slices.ContainsFunc(b.info.Notices, func(n statement.Notice) bool {
		return n.SQLState == stateDuplicateTable // IF NOT EXISTS skipped the query
	})
	if b.rules.Has(legacy.UnusedClausesIgnored) || skipped {
		return nil
	}
	c, unused := &b.raw.Clauses, map[int]string{}
	note := func(at int, clause string) {
		if !b.consumed[at] {
			unused[at] = clause
		}
	}
	for _, m := range c.Matches {
		note(m.At, "MATCH_RECOGNIZE")
	}
	for _, p := range c.Partitions {
		note(p.Keys[0].At, "PARTITION BY")
	}
	for _, at := range slices.Sorted(maps.Keys(c.Joins)) {
		note(at, "ASOF or FOR SYSTEM_TIME")
	}
	for _, at := range slices.Sorted(maps.Keys(c.Except)) {
		note(at, "EXCEPT after *")
	}
	for _, at := range slices.Sorted(maps.Keys(c.IgnoreNulls)) {
		note(at, "IGNORE NULLS")
	}
	if len(unused) == 0 {
		return nil
	}
	at := slices.Min(slices.Sorted(maps.Keys(unused)))
	return b.errorf(at, stateSyntax, "%s is not allowed here", unused[at])
}
