package bind

import (
	"github.com/multigres/multigres/go/common/parser/ast"

	"weir/protocol/feature"
	"weir/stream/catalog"
)

// historyOption applies one option of WITH, SET or RESET to the table definition r. known is false
// if the option does not concern the table's history.
func (b *binder) historyOption(r *catalog.Relation, d *ast.DefElem, reset bool) (
	known bool, err error,
) {
	switch {
	case d.Defname == "history":
		on := false
		if !reset {
			on, err = b.boolOption(d)
		}
		b.setHistory(r, on)
	case d.Defname != "history_retention" || !b.rules.Supports(feature.Histories) ||
		r.Kind != catalog.Table:
		return false, nil
	case reset:
		r.Retention.Micros = 0
	default:
		r.Retention.Micros, err = b.retentionSpan(d)
	}
	return true, err
}

// setHistory turns history on or off in the table definition r.
func (b *binder) setHistory(r *catalog.Relation, on bool) {
	switch {
	case on == r.Versioned:
	case !on:
		r.ClearHistory()
	case b.rules.Supports(feature.Histories):
		if r.SetPerTransaction(); b.rules.Supports(feature.Routines) {
			r.SetRecordsCalls()
		}
	default:
		r.Versioned = true
	}
}

// checkHistoryRetention rejects history_retention on a table without history.
func (b *binder) checkHistoryRetention(r *catalog.Relation, at int) error {
	if r.Kind != catalog.Table || r.Versioned || r.Retention.Micros == 0 {
		return nil
	}
	e := b.errorf(at, stateBadParameter, "history_retention needs a table with history")
	e.Hint = "Set history = true as well."
	return e
}

// unknownOption returns the error for an unrecognised option of a table or stream.
func (b *binder) unknownOption(r *catalog.Relation, d *ast.DefElem) error {
	e := b.errorf(d.Location(), stateBadParameter, "unrecognized parameter %q", d.Defname)
	if r.Versioned && d.Defname == "retention" && b.rules.Supports(feature.Histories) {
		e.Hint = "Use history_retention to set how long old versions are kept."
	}
	return e
}
