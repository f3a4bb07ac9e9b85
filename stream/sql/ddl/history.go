package ddl

import (
	"github.com/multigres/multigres/go/common/parser/ast"

	"weir/stream/catalog"
	"weir/stream/sql/scope"
)

// HistoryOption applies one option of WITH, SET or RESET to the table definition r. known is false
// if the option does not concern the table's history.
func (b *Binder) HistoryOption(r *catalog.Relation, d *ast.DefElem, reset bool) (
	known bool, err error,
) {
	switch {
	case d.Defname == "history":
		on := false
		if !reset {
			on, err = b.boolOption(d)
		}
		b.SetHistory(r, on)
	case d.Defname != "history_retention" || !b.Options.Histories || r.Kind != catalog.Table:
		return false, nil
	case reset:
		r.Retention.Micros = 0
	default:
		r.Retention.Micros, err = b.retentionSpan(d)
	}
	return true, err
}

// SetHistory turns history on or off in the table definition r.
func (b *Binder) SetHistory(r *catalog.Relation, on bool) {
	switch {
	case on == r.Versioned:
	case !on:
		r.ClearHistory()
	case b.Options.Histories:
		r.SetPerTransaction()
	default:
		r.Versioned = true
	}
}

// CheckHistory rejects history_retention on a table without history.
func (b *Binder) CheckHistory(r *catalog.Relation, at int) error {
	if r.Kind != catalog.Table || r.Versioned || r.Retention.Micros == 0 {
		return nil
	}
	e := b.Errorf(at, scope.StateBadParameter, "history_retention needs a table with history")
	e.Hint = "Set history = true as well."
	return e
}

// UnknownOption returns the error for an unrecognised option of a table or stream.
func (b *Binder) UnknownOption(r *catalog.Relation, d *ast.DefElem) error {
	e := b.Errorf(d.Location(), scope.StateBadParameter, "unrecognized parameter %q", d.Defname)
	if r.Versioned && d.Defname == "retention" && b.Options.Histories {
		e.Hint = "Use history_retention to set how long old versions are kept."
	}
	return e
}
