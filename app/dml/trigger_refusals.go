package dml

import (
	"slices"

	"weir/app/tx"
	"weir/internal/txt"
	"weir/stream/catalog"
	"weir/stream/expr"
	"weir/stream/sql"
)

// Loads, and jobs other than staged ones, compute rows over many blocks, and may compute some of
// them twice. The effects of triggers and routines would then be neither atomic nor happen once, so
// both are refused.

// HintTriggers is the hint for a write that cannot fire triggers.
const HintTriggers = "To bypass the triggers, the table's owner can run ALTER TABLE ... DISABLE " +
	"TRIGGER USER before, and ENABLE TRIGGER USER afterwards."

// RefuseTriggers rejects a way of writing, named by what, if the table has triggers for the events.
func RefuseTriggers(def *catalog.Relation, events catalog.Event, what string) *tx.Reject {
	if !sql.Fires(def, events) {
		return nil
	}
	rej := tx.RejectSQL("0A000",
		txt.Sprintf("%s cannot fire the triggers of table %q", what, def.Name))
	rej.Hint = HintTriggers
	return rej
}

// checkRoutines rejects a job that would have to fire triggers or call routines.
func (p *program) checkRoutines() *tx.Reject {
	event := catalog.OnUpdate
	switch {
	case p.stmt.Common().CallsRoutines || slices.ContainsFunc(p.set, expr.CallsRoutine):
		return NotInSteps("It calls a routine that executes statements.")
	case p.table == nil || p.alters:
		return nil
	case p.kind == jobInsert:
		event = catalog.OnInsert
	case p.deletes:
		event = catalog.OnDelete
	}
	if !sql.Fires(p.table, event) {
		return nil
	}
	rej := NotInSteps(txt.Sprintf("Table %q has triggers, which must run in one block.", p.table.Name))
	rej.Hint += " " + HintTriggers
	return rej
}
