package fn

import (
	"weir/stream/value"
)

// OneColumn says that a function gives one column of a type.
func OneColumn(name string, t value.Type) func([]value.Type) []SetColumn {
	return func([]value.Type) []SetColumn { return []SetColumn{{name, t}} }
}

// EmitAll emits each value as a row.
func EmitAll(ds []value.Datum, emit func([]value.Datum)) *value.Error {
	for _, d := range ds {
		emit([]value.Datum{d})
	}
	return nil
}

// ErrSetRows is the refusal of a set that is too large.
var ErrSetRows = value.Errorf(value.StateTooLarge, "a set-returning function gives at most %d rows",
	MaxSetRows)

// SetFunc names one overload of a set-returning function for ever, as Func does for scalar ones.
type SetFunc string

// MaxSetRows bounds the rows that one call of a set-returning function gives; else 54000.
const MaxSetRows = 100_000

// SetForm is one overload. A NULL argument gives no rows, unless it is nullable.
type SetForm struct {
	About
	Name string
	Args []Shape
	// Nullable: called with NULLs.
	Nullable bool
	// Hidden: found by its SetFunc, not by its name.
	Hidden bool
	// Columns gives the columns of the result for argument types that match args.
	Columns func(args []value.Type) []SetColumn
	// Rows calls emit for each row, in order; the slice is emit's to keep.
	Rows func(x *Context, args []value.Datum, emit func([]value.Datum)) *value.Error
	Work Work
}

// SetColumn is one column that a set-returning function gives.
type SetColumn struct {
	Name string
	Type value.Type
}

// ID names the overload.
func (f *SetForm) ID() SetFunc {
	return SetFunc((&Form{Name: f.Name, Args: f.Args}).ID(f.Args))
}
