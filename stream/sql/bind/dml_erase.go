package bind

import (
	"slices"

	"weir/protocol/feature"
	"weir/stream/catalog"
	"weir/stream/expr"
	"weir/stream/sql/parse"
	"weir/stream/sql/statement"
)

// eraseKey binds ERASE FROM t WHERE key = value.
func (b *binder) eraseKey(e *parse.Erase) (statement.Statement, error) {
	at := e.Where.Location()
	r, err := b.relation(e.Stream.Range())
	switch {
	case err != nil:
		return nil, err
	case r.Kind == catalog.Stream:
		err := b.errorf(at, stateSyntax, "rows of a stream are erased by their offsets")
		err.Hint = "Write WHERE weir_offset BETWEEN a AND b."
		return nil, err
	case !b.rules.Supports(feature.Histories):
		return nil, b.needsVersion3(e.Stream.At, "ERASE from a table")
	case !r.Versioned:
		err := b.errorf(e.Stream.At, stateWrongObject, "%q is not a table with history", r.Name)
		err.Hint = "Use DELETE to remove rows. To erase versions, name the table, not its history."
		return nil, err
	case r.RowNumber() >= 0:
		// Earlier rows with the same primary key have other numbers, so their versions would remain.
		err := b.errorf(e.Stream.At, stateUnsupported,
			"cannot erase from %q because CREATE TABLE did not declare its primary key", r.Name)
		err.Detail = "Its history identifies rows by a hidden number, not by a key added later."
		err.Hint = "DELETE the row, then remove all versions with ALTER TABLE ... DROP SYSTEM " +
			"VERSIONING. To erase single rows, copy the table to one created with its primary key."
		return nil, err
	}
	ch, err := b.bindChangedRows(e.Stream.Range(), "erase from", nil, e.Where)
	if err != nil {
		return nil, err
	}
	del := &statement.Delete{Target: r.ID, Name: r.Name}
	if !ch.needsSource() {
		if del.Key, del.Where, err = b.byKey(ch.where, r, at); err != nil {
			return nil, err
		}
	}
	outside := func(c int) bool { return !slices.Contains(r.Key, c) }
	if del.Key == nil || b.hasVolatile ||
		del.Where != nil && slices.ContainsFunc(expr.Columns(del.Where), outside) {
		return nil, b.unsupported(at, "ERASE by anything but the whole primary key is",
			"Compare each column of the key with a value, and no other column.")
	}
	return &statement.Erase{Row: del, Name: r.Name}, b.checkRowExprs(r, []expr.Expr{del.Where})
}
