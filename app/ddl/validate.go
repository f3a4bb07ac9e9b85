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
	"weir/protocol/feature"
	"weir/protocol/legacy"
	"weir/stream/batch"
	"weir/stream/catalog"
	"weir/stream/sql"
)

// deferValidation schedules the validation of a large table's rows for the following blocks,
// provided that the statement only adds constraints. It reports whether it did so, or found
// that there is nothing to validate.
func (d *Runner) deferValidation(old *catalog.Relation, s *sql.Alter) (bool, *tx.Reject) {
	now := d.s.Catalog().ByID(old.ID)
	if now.Kind != catalog.Table || s.Set != nil {
		return false, nil
	}
	c := dml.AddedConstraints(old, now, s.Verify)
	if c == nil || !d.isLarge(old.ID) {
		return false, nil
	}
	if d.s.X.Rules.Supports(feature.NullColumnConstraints) && !s.Verify && onNullColumns(c, old, now) {
		return true, nil
	}
	rej := table.TooManyRows()
	before := c.Without(now)
	before.Version, before.SQL, before.KeyName = old.Version, old.SQL, old.KeyName
	switch {
	case !bytes.Equal(catalog.AppendDefinition(nil, before), catalog.AppendDefinition(nil, old)):
		rej.Hint = "Add constraints to a large table in a statement that does nothing else."
		return false, rej
	case !d.s.X.Rules.Has(legacy.SelfReferenceCheckedEarly) && c.Filler(d.s, now).RefersToNewKey():
		rej.Hint = "Add the foreign key in a later statement than the key that it references."
		return false, rej
	case !d.Alone:
		rej.Hint = "Add constraints to a large table outside a transaction block."
		return false, rej
	}
	c.Save(d.s.System(units.KindMeta), old.ID)
	d.Validating = old.ID
	return true, nil
}

// onNullColumns reports whether each added key and foreign key has a new column that is NULL in all
// existing rows, which then satisfy it and need no entries.
func onNullColumns(c *dml.Validation, old, now *catalog.Relation) bool {
	null := func(i int) bool { return i >= len(old.Columns) && len(now.Columns[i].Fill) == 0 }
	for _, id := range c.Uniques {
		u := now.UniqueBy(id)
		if !u.OnColumns() || u.NullsNotDistinct || !slices.ContainsFunc(u.Columns, null) {
			return false
		}
	}
	for _, id := range c.References {
		f := now.Reference(id)
		if f.Full && len(f.Columns) > 1 || !slices.ContainsFunc(f.Columns, null) {
			return false
		}
	}
	return true
}

// isLarge reports whether a table has more rows than one statement may read.
func (d *Runner) isLarge(id uint32) bool {
	n := 0
	d.s.Rows(id).Scan(nil, nil, func(_, _ []byte) bool {
		n++
		return n <= table.StatementRows
	})
	return n > table.StatementRows
}

// RowCalls is the number of function call units that are charged as one validated row.
const RowCalls = 16

// Validate checks up to limit more rows of a table against its newly added constraints, or fewer if
// their function calls are expensive. It returns the number of rows to charge, and whether it
// reached the end of the table.
func (d *Runner) Validate(c *dml.Validation, id uint32, limit int) (
	n int, done bool, rej *tx.Reject,
) {
	rel := d.s.Relation(id)
	calls := d.s.NewCalls(replicated.CallWork(d.s.X.Rules, &d.s.X.Params), 0)
	d.s.Calls = calls
	spent := func() int64 { return calls.Units }
	if !d.s.X.Rules.Has(legacy.UnmeteredBytes) { // work and bytes are charged like calls
		const plenty = 1 << 40 // a chunk ends only between rows
		budget := (&batch.Budget{Left: plenty}).Meter()
		d.s.Budget = budget
		spent = func() int64 { return replicated.CallWeight*calls.Units + plenty - budget.Remaining() }
	}
	defer func() { n = max(n, int(spent()/RowCalls)) }()
	w, f := dml.Writer(d.s, rel, nil), c.Filler(d.s, rel.Def)
	if !d.s.X.Rules.Has(legacy.AlterRevalidatesChecks) {
		env := d.s.Env()
		env.Role = rel.Def.Owner // with NULL, every row would pass a check on current_user
		w.SetEnv(env)
		w.KeptChecks = c.KeptChecks(rel.Def)
	}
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
		calls.Left = replicated.BodyCalls // per row
		_, vals, err := rel.Shape.DecodeEntry(r.row)
		invariant.Check(err == nil, "a row of table %d is broken: %v", id, err)
		d.s.Budget.ChargeElements(1, batch.ReadElements, vals...)
		if rej := w.ValidateExisting(vals); rej != nil {
			return n, false, rej
		}
		if rej := f.Row(r.key, vals); rej != nil {
			return n, false, rej
		}
		n, c.Read = n+1, r.key
	}
	return n, done, nil
}

// RevertConstraints removes newly added constraints from a table whose rows violate them.
func (d *Runner) RevertConstraints(c *dml.Validation, id uint32) []Step {
	d.steps = nil
	rej := d.change(c.Without(d.s.Catalog().ByID(id)))
	invariant.Check(rej == nil, "the constraints of table %d cannot go: %v", id, rej)
	return d.steps
}
