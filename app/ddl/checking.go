package ddl

import (
	"bytes"
	"slices"

	"weir/app/dml"
	"weir/app/replicated"
	"weir/app/table"
	"weir/app/tx"
	"weir/app/units"
	"weir/internal/invariant"
	"weir/stream/batch"
	"weir/stream/catalog"
	"weir/stream/sql"
)

// later leaves the rows of a large table to the blocks that follow, if a statement does nothing but
// add constraints to it.
func (d *Body) later(old *catalog.Relation, s *sql.Alter) (bool, *tx.Reject) {
	now := d.s.Catalog().ByID(old.ID)
	if now.Kind != catalog.Table || s.Set != nil {
		return false, nil
	}
	c := dml.Added(old, now, s.Judged)
	if c == nil || !d.many(old.ID) {
		return false, nil
	}
	rej := table.TooManyRows()
	before := c.Without(now)
	before.Version, before.SQL, before.KeyName = old.Version, old.SQL, old.KeyName
	switch {
	case !bytes.Equal(catalog.AppendDefinition(nil, before), catalog.AppendDefinition(nil, old)):
		rej.Hint = "Add the constraints of a large table by a statement that does nothing else."
		return false, rej
	case !d.Alone:
		rej.Hint = "Add the constraints of a large table outside of a transaction block."
		return false, rej
	}
	c.Save(d.s.System(units.KindMeta), old.ID)
	d.Checking = old.ID
	return true, nil
}

// many reports whether a table has more rows than one statement reads.
func (d *Body) many(id uint32) bool {
	n := 0
	d.s.Rows(id).Scan(nil, nil, func(_, _ []byte) bool {
		n++
		return n <= table.StatementRows
	})
	return n > table.StatementRows
}

// RowCalls is how many units of calls of functions count as one row that is checked.
const RowCalls = 16

// Check judges up to limit more rows of a table by constraints that came later, fewer if their
// calls count as more. It returns as how many they count; done: there are no more.
func (d *Body) Check(c *dml.Checking, id uint32, limit int) (
	n int, done bool, rej *tx.Reject,
) {
	rel := d.s.Relation(id)
	calls := d.s.NewCalls(replicated.CallWork(d.s.X.Rules, &d.s.X.Params), 0)
	d.s.Calls = calls
	// Under metered execution the whole work of a row counts like its calls, and so do its bytes.
	spent := func() int64 { return calls.Units }
	if d.s.X.Rules.MeteredExecution {
		const plenty = 1 << 40 // the piece ends between two rows
		budget := (&batch.Budget{Left: plenty}).Meter()
		d.s.Budget = budget
		spent = func() int64 { return replicated.CallWeight*calls.Units + plenty - budget.Remaining() }
	}
	defer func() { n = max(n, int(spent()/RowCalls)) }()
	w, f := dml.Writer(d.s, rel, nil), c.Filler(d.s, rel.Def)
	type entry struct{ key, row []byte }
	var rows []entry
	done = true
	d.s.Rows(id).Scan(slices.Concat(c.Read, []byte{0}), nil, func(key, row []byte) bool {
		if done = len(rows) < limit && (rows == nil || 2*spent() < RowCalls*int64(limit)); done {
			rows = append(rows, entry{bytes.Clone(key), bytes.Clone(row)})
		}
		return done
	})
	for _, r := range rows {
		if spent() >= RowCalls*int64(limit) && (n > 0 || !d.s.Budget.Meters()) {
			return n, false, nil
		}
		calls.Left = replicated.BodyCalls // for one row
		_, vals, err := rel.Shape.DecodeEntry(r.row)
		invariant.Check(err == nil, "a row of table %d is broken: %v", id, err)
		if rej := w.JudgeRow(vals); rej != nil {
			return n, false, rej
		}
		if rej := f.Row(r.key, vals); rej != nil {
			return n, false, rej
		}
		n, c.Read = n+1, r.key
	}
	return n, done, nil
}

// TakeBack gives a table its definition without constraints that its rows break.
func (d *Body) TakeBack(c *dml.Checking, id uint32) []Step {
	d.steps = nil
	rej := d.change(c.Without(d.s.Catalog().ByID(id)))
	invariant.Check(rej == nil, "the constraints of table %d cannot go: %v", id, rej)
	return d.steps
}
