package library

import (
	"slices"

	"weir/protocol/feature"
	"weir/stream/fn"
	"weir/stream/fn/nested"
	"weir/stream/fn/ranges"
	"weir/stream/fn/texts"
	"weir/stream/fn/times"
	"weir/stream/value"
)

// setLibrary is never modified after initialisation.
var setLibrary = newSetTable(
	seriesFunctions(), texts.Sets(), nested.Sets(), times.Sets(), ranges.Sets(),
)

type setTable struct {
	forms []*fn.SetForm
	byID  map[fn.SetFunc]*fn.SetForm
	// scalars has a dummy scalar function for each overload, so that Resolve's rules can be reused.
	scalars *table
}

func newSetTable(families ...[]*fn.SetForm) *setTable {
	t := &setTable{byID: map[fn.SetFunc]*fn.SetForm{}}
	var shadows []*fn.Form
	for _, fs := range families {
		for _, f := range fs {
			t.byID[f.ID()] = f
			if f.Hidden {
				continue
			}
			if !slices.Contains(f.Args, fn.Rows) {
				t.forms = append(t.forms, f)
			}
			shadow := fn.Define(f.Name, value.Bool, nil, f.Args...)
			shadow.ExactArrays = true
			shadows = append(shadows, shadow.Added(f.Since))
		}
	}
	t.scalars = newTable(shadows)
	for _, f := range localSeries() { // these can be looked up only by ID
		t.byID[f.ID()] = f
	}
	for _, f := range wideSets() {
		t.byID[f.ID()+fn.WideSuffix] = f.Widened()
	}
	return t
}

// IsSet reports whether name is a set-returning function.
func IsSet(name string) bool { return len(setLibrary.scalars.byName[name]) > 0 }

// SetSince returns the first protocol version in which name is a set-returning function. ok is
// false if there is none.
func SetSince(name string) (_ feature.Since, ok bool) {
	if !IsSet(name) {
		return 0, false
	}
	return setLibrary.scalars.byName[name][0].Since, true
}

// ResolveSet selects the overload of a set-returning function by the same rules as Resolve, and
// returns its output columns.
func ResolveSet(name string, args []value.Type) (
	id fn.SetFunc, casts []value.Type, columns []fn.SetColumn, err error,
) {
	kinds := make([]fn.Shape, len(args))
	for i, t := range args {
		kinds[i] = fn.ShapeOf(t)
	}
	f, e := choose(setLibrary.scalars.candidates(name, kinds), name, kinds, false)
	if e != nil {
		return "", nil, nil, describe(e, name, args, false)
	}
	casts = make([]value.Type, len(args))
	for i := range args {
		if casts[i] = fn.PlainType(f.Arg(i)); kinds[i] == f.Arg(i) {
			casts[i] = args[i]
		}
	}
	id = fn.SetFunc(f.ID(f.Args))
	return id, casts, setLibrary.byID[id].Columns(casts), nil
}

// CheckSet returns an error unless the set-returning function has the given argument and output
// column types.
func CheckSet(id fn.SetFunc, args, columns []value.Type) error {
	f := setLibrary.byID[id]
	if f == nil || len(args) != len(f.Args) {
		return fn.Malformed("no set-returning function %s of %d arguments", id, len(args))
	}
	for i, k := range f.Args {
		if fn.ShapeOf(args[i]) != k {
			return fn.Malformed("argument %d of %s is %v", i, id, args[i])
		}
	}
	want := f.Columns(args)
	if len(want) != len(columns) {
		return fn.Malformed("%s gives %d columns, not %d", id, len(want), len(columns))
	}
	for i, c := range want {
		collated := columns[i].Collation() == value.CollationC &&
			c.Type == fn.PlainType(fn.ShapeOf(columns[i]))
		if c.Type != columns[i] && !collated {
			return fn.Malformed("column %d of %s is %v, not %v", i, id, c.Type, columns[i])
		}
	}
	return nil
}

// EvalSet calls a set-returning function and emits its rows in order. It fails if there are more
// than x.Env.Limits allows. If it fails, the caller must discard the rows already emitted. x may be
// reused for the next input row.
func EvalSet(
	x *fn.Context, id fn.SetFunc, args []value.Datum, emit func([]value.Datum),
) *value.Error {
	f := setLibrary.byID[id]
	for _, a := range args {
		if a.IsNull() && !f.Nullable {
			return nil
		}
	}
	if m := x.Env.Meter; m != nil && (m.Detailed || f.Work != fn.Work{}) {
		return f.Metered(x, args, emit)
	}
	return f.Rows(x, args, emit)
}

// IntegerSeries describes the rows of a call if they are count integers from first, in steps of
// step. Otherwise ok is false.
func IntegerSeries(id fn.SetFunc, args []value.Datum) (first, step, count int64, ok bool) {
	f := setLibrary.byID[id]
	if f.Integers == nil || slices.ContainsFunc(args, value.Datum.IsNull) {
		return 0, 0, 0, false
	}
	return f.Integers(args)
}
