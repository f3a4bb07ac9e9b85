package fn

import (
	"weir/stream/value"
)

// OneColumn returns a SetForm.Columns function for a single column of type t.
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

// ErrSetRows is returned when a call exceeds MaxSetRows.
var ErrSetRows = value.Errorf(value.StateTooLarge,
	"a set-returning function can return at most %d rows",
	MaxSetRows)

// SetFunc is the permanent name of one overload of a set-returning function, like Func for a scalar
// function.
type SetFunc string

// MaxSetRows is the maximum number of rows that one call of a set-returning function may return
// unless Env.Limits allows more; exceeding it is SQLSTATE 54000.
const MaxSetRows = 100_000

// SetForm is one overload of a set-returning function. Unless it is Nullable, it returns no rows if
// any argument is NULL.
type SetForm struct {
	About
	Name string
	Args []Shape
	// Nullable is set if the function is called even with NULL arguments.
	Nullable bool
	// Hidden is set if the overload can be looked up only by its SetFunc, not by its SQL name.
	Hidden bool
	// Columns returns the output columns for argument types that match Args.
	Columns func(args []value.Type) []SetColumn
	// Rows calls emit for each output row in order. emit may retain the slice.
	Rows func(x *Context, args []value.Datum, emit func([]value.Datum)) *value.Error
	// Integers, if set, describes the rows of a function that counts: count integers from first, in
	// steps of step. ok is false if Rows must be called instead.
	Integers func(args []value.Datum) (first, step, count int64, ok bool)
	Work     Work
}

// SetColumn is an output column of a set-returning function.
type SetColumn struct {
	Name string
	Type value.Type
}

// ID returns the permanent name of the overload.
func (f *SetForm) ID() SetFunc {
	return SetFunc((&Form{Name: f.Name, Args: f.Args}).ID(f.Args))
}
