package dml

import (
	"weir/app/replicated"
	"weir/app/table"
	"weir/app/tx"
	"weir/app/writeset"
	"weir/stream/catalog"
	"weir/stream/row"
)

// typedEvents maps each operation of a typed change to the events whose triggers it can fire.
var typedEvents = [...]catalog.Event{
	row.OpInsert: catalog.OnInsert, row.OpUpsert: catalog.OnInsert | catalog.OnUpdate,
	row.OpDelete: catalog.OnDelete,
}

// RunTyped executes a typed change with the given operations, whose rows write passes to the
// writer. It fires triggers as one statement. Its constraints are checked at the end of the
// transaction.
func RunTyped(
	s *writeset.State, rel *replicated.Relation, ops []row.Op, write func(*table.Writer) *tx.Reject,
) (c *Change, rej *tx.Reject) {
	r, events := &run{s: s, triggers: triggerQueue{s: s}}, catalog.Event(0)
	c = Open(s, rel, nil, true)
	if c.checker.triggers = &r.triggers; rel.Def.HasTriggers() {
		for _, op := range ops {
			events |= typedEvents[op]
		}
		rej = r.begin(c, rel.Def.ID, events, rel.Def.ShownColumns())
	}
	if rej == nil {
		rej = write(c.w)
	}
	if rej == nil {
		rej = r.triggers.endStatements()
	}
	if rej == nil {
		rej = r.triggers.fire(c.checker.runBefore)
	}
	return c, rej
}
