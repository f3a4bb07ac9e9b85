package table

import (
	"weir/app/tx"
	"weir/stream/engine"
	"weir/stream/sql"
	"weir/stream/value"
)

// actionsPerUnit is the number of WHEN clauses that can be tried per unit of work.
const actionsPerUnit = 8

// Merge executes the actions of a MERGE for the rows of its source query. It chooses the actions of
// all rows first, and then deletes, updates and inserts in that order, so that a key which the
// statement frees can be reused whatever the order of the source.
// chosen is called in between.
func (w *Writer) Merge(
	rows [][]value.Datum, actions []sql.MergeAction, chosen func() *tx.Reject,
) *tx.Reject {
	w.merging = true
	defer func() { w.merging = false }()
	m := merger{w: w, affected: map[string]bool{}}
	for _, r := range rows {
		a, rej := w.chooseAction(r, actions)
		if rej == nil && a != nil && a.Do != 0 {
			rej = m.add(r, a)
		}
		if rej != nil {
			return rej
		}
	}
	if rej := chosen(); rej != nil {
		return rej
	}
	if w.RowByRow || w.Triggers != nil {
		return m.inOrder()
	}
	if rej := w.DeleteRows(m.deleted, nil); rej != nil {
		return rej
	}
	if rej := w.UpdateRows(m.updated, nil, nil); rej != nil {
		return rej
	}
	return w.InsertRows(m.inserted, nil, nil)
}

// chooseAction returns the first action that applies to a joined row, or nil.
func (w *Writer) chooseAction(
	joined []value.Datum, actions []sql.MergeAction,
) (*sql.MergeAction, *tx.Reject) {
	w.Budget.Take(1 + int64(len(actions))/actionsPerUnit)
	if rej := w.spent(); rej != nil {
		return nil, rej
	}
	matched := !joined[w.rel.Def.Key[0]].IsNull()
	for i := range actions {
		a := &actions[i]
		if a.Matched != matched {
			continue
		}
		if a.When == nil {
			return a, nil
		}
		if ok, rej := holds(a.When, joined, w.env); ok || rej != nil {
			return a, rej
		}
	}
	return nil, nil
}

// merger collects the changes of one MERGE.
type merger struct {
	w                *Writer
	affected         map[string]bool // keys of the rows in deleted and updated
	deleted, updated []Row
	inserted         [][]value.Datum
	order            []sql.Privilege // the action for each row of the three lists
}

// inOrder executes the actions in the order of the source, which routines can observe.
func (m *merger) inOrder() (rej *tx.Reject) {
	for i := 0; i < len(m.order) && rej == nil; i++ {
		switch m.order[i] {
		case sql.PrivInsert:
			rej, m.inserted = m.w.InsertRows(m.inserted[:1], nil, nil), m.inserted[1:]
		case sql.PrivDelete:
			rej, m.deleted = m.w.DeleteRows(m.deleted[:1], nil), m.deleted[1:]
		default:
			rej, m.updated = m.w.UpdateRows(m.updated[:1], nil, nil), m.updated[1:]
		}
	}
	return rej
}

// add evaluates an action for a joined row.
func (m *merger) add(joined []value.Datum, a *sql.MergeAction) *tx.Reject {
	w := m.w
	w.Wide.Charge(0, engine.DatumBytes*int64(len(a.Row)))
	next, rej := EvalAll(a.Row, joined, w.env)
	if rej != nil {
		return rej
	}
	if m.order = append(m.order, a.Do); a.Do == sql.PrivInsert {
		m.inserted = append(m.inserted, next)
		return nil
	}
	found, rej := w.Found([][]value.Datum{joined})
	if rej != nil {
		return rej
	}
	// Found omits a row that a statement in WITH has changed.
	if len(found) == 0 || m.affected[string(found[0].key)] {
		rej := tx.RejectSQL("21000", "MERGE command cannot affect row a second time")
		rej.Hint = "Ensure that not more than one source row matches any one target row."
		return rej
	}
	old := found[0]
	m.affected[string(old.key)], old.found = true, next
	if a.Do == sql.PrivDelete {
		m.deleted = append(m.deleted, old)
	} else {
		m.updated = append(m.updated, old)
	}
	return nil
}
