package aggregates

import (
	"weir/stream/fn"
	"weir/stream/value"
)

// ID is the number of an aggregate function. Plans store it, so it must never change.
type ID uint8

// Function is the declaration of an aggregate function.
type Function struct {
	fn.About
	Name string
	ID   ID
	// Internal is set if the function occurs in plans but cannot be called from SQL.
	Internal bool
	// Forms are the overloads. If several accept the arguments through implicit casts, the earliest is
	// preferred.
	Forms []Form
	// WithinGroup is set for an ordered-set aggregate, which is called with WITHIN GROUP (ORDER BY x).
	// The last argument of each form is x.
	WithinGroup bool
	Family      Family
	// Last is set if an extreme function returns the last row in its order rather than the first.
	Last bool
	// ByValue is set if an extreme function orders rows by its argument, ignoring ORDER BY.
	ByValue bool
	// ByExtra is set if the function orders rows by its second argument, and skips rows in which that
	// argument is NULL. ORDER BY breaks ties if OrderSensitive is set, and is ignored otherwise.
	ByExtra bool
	// Nulls is set if rows with a NULL argument are included.
	Nulls bool
	// IgnoresDuplicates is set if DISTINCT has no effect on the result.
	IgnoresDuplicates bool
	// Total is set if the function never raises an error.
	Total bool
	// OrderSensitive is set if the result depends on the order of rows that tie in ORDER BY.
	OrderSensitive bool
	// Mergeable is set if applying the function to its own partial results yields the result over all
	// rows.
	Mergeable bool
	// Forecast is set for the forecasting functions. Users may define functions with their
	// names, so Forecast finds them and ByName does not.
	Forecast bool
	// Recurrence is set if the function is exponential smoothing, which reads a window frame in the
	// order of the partition.
	Recurrence bool
	// Unpacked, if set, are the overloads in SQL. The binder packs their arguments after the first
	// into the array of float8 that Forms has.
	Unpacked []Form
	Work     Work
	// Naive is the reference implementation, which the oracle and proof verification use. It shares no
	// code with the incremental implementation in package agg. Except for count, rows is never empty.
	Naive func(c Call, rows []Input) (value.Datum, *value.Error)
}

// Form is one overload of an aggregate function. Any in Args matches every type.
type Form struct {
	Args   []value.Kind
	Result value.Kind // Any means the type of the argument (for WITHIN GROUP, the ordered one)
	Array  bool       // the result is an array of the argument's type
	// Variadic is set if the last argument may be repeated. Only Unpacked has such forms.
	Variadic bool
}

// Work declares the cost of a function beyond that of its rows and state, in calls of a scalar
// function that declares none. For linreg it is the cost of each of its sums.
type Work struct {
	Row    int64 // adding or removing a row
	Result int64 // computing a result
}

// Any matches every type.
const Any = value.Null

// Family determines how a function is maintained incrementally.
type Family uint8

// The families.
const (
	// Additive functions are computed from sums over rows, so a retraction is a subtraction.
	Additive Family = iota
	// Extreme functions return the first or last row in some order.
	Extreme
	// Ordered functions read all rows of a group in order.
	Ordered
)

// Call describes a call to a Naive implementation.
type Call struct {
	Arg  value.Type // type of the argument
	Type value.Type // type of the result
	// Wide is set if a numeric result is exact. Otherwise it is rounded to 38 digits, unless an input
	// is wide.
	Wide bool
	// Limits bounds results that grow with their group.
	Limits *fn.Limits
}

// Input is one input row of a call: its arguments and its multiplicity.
type Input struct {
	Arg, Extra value.Datum
	Weight     int64
}

// The functions by number and by name. Both are filled during initialisation and never modified
// afterwards.
var (
	table [256]*Function
	names = map[string]*Function{}
)

// declare registers a function. Each file in this package declares its own functions.
func declare(f Function) ID {
	if f.ID == 0 || table[f.ID] != nil {
		panic("aggregate function " + f.Name + " has no number of its own")
	}
	table[f.ID] = &f
	if !f.Internal {
		for _, name := range append([]string{f.Name}, f.Aliases...) {
			if names[name] != nil {
				panic("aggregate function " + name + " is declared twice")
			}
			names[name] = &f
		}
	}
	return f.ID
}

// ByName returns the function with the given SQL name, or nil if there is none. The name is
// reserved: no user-defined function can have it.
func ByName(name string) *Function {
	if f := names[name]; f != nil && !f.Forecast {
		return f
	}
	return nil
}

// Forecast returns the forecasting function with the given SQL name, or nil if there is none.
func Forecast(name string) *Function {
	if f := names[name]; f != nil && f.Forecast {
		return f
	}
	return nil
}

// All returns all functions in order of ID.
func All() []*Function {
	var out []*Function
	for _, f := range table {
		if f != nil {
			out = append(out, f)
		}
	}
	return out
}

// Def returns the declaration of the function, or nil if the ID is unknown.
func (id ID) Def() *Function { return table[id] }

// String returns the name of the function.
func (id ID) String() string {
	if f := table[id]; f != nil {
		return f.Name
	}
	return "?"
}

// Two reports whether the function takes two arguments.
func (f *Function) Two() bool { return len(f.Forms) > 0 && len(f.Forms[0].Args) == 2 }

func kinds(list ...value.Kind) []value.Kind { return list }

// each returns one form for each kind, with that kind as both argument and result.
func each(list ...value.Kind) []Form {
	out := make([]Form, len(list))
	for i, k := range list {
		out[i] = Form{Args: kinds(k), Result: k}
	}
	return out
}

// numbers returns the forms of a function that returns numeric for exact arguments and float8 for
// floats.
func numbers() []Form {
	var out []Form
	for _, k := range kinds(value.Int2, value.Int4, value.Int8, value.Numeric) {
		out = append(out, Form{Args: kinds(k), Result: value.Numeric})
	}
	return append(out, Form{Args: kinds(value.Float4), Result: value.Float8},
		Form{Args: kinds(value.Float8), Result: value.Float8})
}

func total(rows []Input) (n int64) {
	for _, g := range rows {
		n += g.Weight
	}
	return n
}
