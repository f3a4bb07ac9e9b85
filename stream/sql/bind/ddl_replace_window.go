package bind

import (
	"slices"

	"weir/stream/catalog"
	"weir/stream/expr"
	"weir/stream/plan"
	"weir/stream/value"
)

// cutover binds FROM WINDOW or FROM HEIGHT. It returns nil if the statement has neither.
func (b *binder) cutover(r *catalog.Relation) (*plan.Cutover, error) {
	from := b.raw.Clauses.Cutover
	if from == nil {
		return nil, nil
	}
	name, at := from.Column.Name, from.Column.At
	if r.ID == 0 {
		e := b.errorf(at, stateNoTable, "materialized view %q has no earlier query to keep", r.Name)
		e.Hint = "FROM WINDOW and FROM HEIGHT belong to CREATE OR REPLACE of an existing view."
		return nil, e
	}
	old := b.catalog.ByID(r.ID)
	col := columnNamed(r.Columns, name)
	if col < 0 || col >= shownColumns(old) {
		return nil, b.errorf(at, stateNoColumn,
			"column %q must exist in both the old and the new query of %q", name, r.Name)
	}
	t := r.Columns[col].Type
	kinds := []value.Kind{value.Date, value.Timestamp, value.TimestampTZ}
	if from.Height {
		kinds = []value.Kind{value.Int8}
	}
	if !slices.Contains(kinds, t.Kind) {
		return nil, b.errorf(at, "42804", "a query cannot apply from a value of type %s", t)
	}
	first, invalid := b.opts.Settings.Parse(from.Value, t)
	if invalid != nil {
		return nil, b.positioned(at, invalid)
	}
	applies, err := b.apply(at, ">=", scalar{expr: ColumnAt(col, t)},
		scalar{expr: expr.Const{D: first, T: t}})
	if err != nil {
		return nil, err
	}
	return &plan.Cutover{
		Column: col, First: first, New: applies.expr, Old: Test("is_not_true", applies.expr),
	}, nil
}
