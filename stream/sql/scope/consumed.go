package scope

import (
	"maps"
	"slices"

	"weir/stream/sql/statement"
)

// CheckConsumed rejects a statement with a streaming clause that the binder has not used. The
// parser removes these clauses wherever they occur, so the grammar cannot check their position.
func (b *Binder) CheckConsumed() error {
	skipped := slices.ContainsFunc(b.Notices, func(n statement.Notice) bool {
		return n.SQLState == StateDuplicateTable // IF NOT EXISTS skipped the query
	})
	if !b.Options.StrictStatements || skipped {
		return nil
	}
	c, unused := &b.Raw.Clauses, map[int]string{}
	note := func(at int, clause string) {
		if !b.Consumed[at] {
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
	return b.Errorf(at, StateSyntax, "%s is not allowed here", unused[at])
}
