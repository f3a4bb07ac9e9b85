package volatile

import (
	"weir/stream/fn"
	"weir/stream/value"
)

// The functions that implement routines. They have no signature: the call says what their types
// are.
const (
	// Routine takes the id of a routine, a NULL of its result type, and its arguments.
	Routine fn.Func = "routine()"
	// RoutineRows is like Routine, but returns a bytea[] with an element for each row of the result.
	RoutineRows fn.Func = "routine_rows()"
	// Unpack converts such an element to a record whose only field is the row.
	Unpack fn.Func = "unpack()"
	// Variable takes the number of a variable. It stands for its value in a cached plan.
	Variable fn.Func = "variable()"

	// Compute, Local and Query are evaluated by package expr itself (see expr.NewCompute).
	Compute fn.Func = "compute()"
	Local   fn.Func = "local()"
	Query   fn.Func = "query()"
)

var (
	routineForm = &fn.Form{
		Name: "routine", Hidden: true, Volatile: true, Nullable: true, NeedsTypes: true,
		Scalar: func(x *fn.Context, a datums) (value.Datum, *value.Error) {
			rows, err := callRoutine(x, a)
			if err != nil || len(rows) == 0 {
				return value.NullDatum, err
			}
			return rows[0], nil
		},
	}
	rowsForm = &fn.Form{
		Name: "routine_rows", Hidden: true, Volatile: true, Nullable: true, NeedsTypes: true,
		Scalar: func(x *fn.Context, a datums) (value.Datum, *value.Error) {
			rows, err := callRoutine(x, a)
			if err != nil {
				return value.NullDatum, err
			}
			for i := range rows {
				rows[i] = value.Datum{Kind: value.Bytea, S: value.NewRecord(rows[i : i+1]).S}
			}
			return x.ArrayResult(value.Bytea, rows)
		},
	}
	unpackForm = &fn.Form{
		Name: "unpack", Hidden: true,
		Scalar: func(x *fn.Context, a datums) (value.Datum, *value.Error) {
			if !value.ValidRecord(x.Type, []byte(a[0].S)) {
				return value.NullDatum, fn.Malformed("row of a routine")
			}
			return value.Datum{Kind: value.Record, S: a[0].S}, nil
		},
	}
	variableForm = &fn.Form{
		Name: "variable", Hidden: true, Ambient: true, Total: true,
		Scalar: func(*fn.Context, datums) (value.Datum, *value.Error) {
			return value.NullDatum, unsupported("variable")
		},
	}
	computeForm = &fn.Form{Name: "compute", Hidden: true, Nullable: true}
	queryForm   = &fn.Form{Name: "query", Hidden: true, Nullable: true, Ambient: true}
)

// Untyped returns the description of one of the functions above, or nil for any other.
func Untyped(id fn.Func) *fn.Form {
	switch id {
	case Routine:
		return routineForm
	case RoutineRows:
		return rowsForm
	case Unpack:
		return unpackForm
	case Variable, Local:
		return variableForm
	case Compute:
		return computeForm
	case Query:
		return queryForm
	}
	return nil
}

// ErrNoRoutines is the error of a call where statements cannot be executed.
var ErrNoRoutines = value.Errorf(value.StateUnsupported,
	"a routine that executes statements cannot be called here")

func callRoutine(x *fn.Context, a datums) (datums, *value.Error) {
	caller, ok := x.Env.Draws.(fn.RoutineCaller)
	if !ok {
		return nil, ErrNoRoutines
	}
	return caller.CallRoutine(uint32(a[0].I), a[2:], x.In[2:], x.In[1])
}
