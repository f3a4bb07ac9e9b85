package dml

import (
	"slices"

	"weir/stream/catalog"
	"weir/stream/expr"
	"weir/stream/sql/parse"
	"weir/stream/sql/scope"
	"weir/stream/sql/statement"
)

// EraseKey binds ERASE FROM t WHERE key = value.
func (b *Binder) EraseKey(e *parse.Erase) (statement.Statement, error) {
	at := e.Where.Location()
	r, err := b.Relation(e.Stream.Range())
	switch {
	case err != nil:
		return nil, err
	case r.Kind == catalog.Stream:
		err := b.Errorf(at, scope.StateSyntax, "rows of a stream are erased by their offsets")
		err.Hint = "Write WHERE weir_offset BETWEEN a AND b."
		return nil, err
	case !b.Options.Histories:
		return nil, b.NeedsVersion3(e.Stream.At, "ERASE from a table")
	case !r.Versioned:
		err := b.Errorf(e.Stream.At, scope.StateWrongObject, "%q is not a table with history", r.Name)
		err.Hint = "Use DELETE to remove rows. To erase versions, name the table, not its history."
		return nil, err
	case r.RowNumber() >= 0:
		// Earlier rows with the same primary key have other numbers, so their versions would remain.
		err := b.Errorf(e.Stream.At, scope.StateUnsupported,
			"cannot erase from %q because CREATE TABLE did not declare its primary key", r.Name)
		err.Detail = "Its history identifies rows by a hidden number, not by a key added later."
		err.Hint = "DELETE the row, then remove all versions with ALTER TABLE ... DROP SYSTEM " +
			"VERSIONING. To erase single rows, copy the table to one created with its primary key."
		return nil, err
	}
	ch, err := b.change(e.Stream.Range(), "erase from", nil, e.Where)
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
	if del.Key == nil || b.HasVolatile ||
		del.Where != nil && slices.ContainsFunc(expr.Columns(del.Where), outside) {
		return nil, b.Unsupported(at, "ERASE by anything but the whole primary key is",
			"Compare each column of the key with a value, and no other column.")
	}
	return &statement.Erase{Row: del, Name: r.Name}, b.checkRowExprs(r, []expr.Expr{del.Where})
}
