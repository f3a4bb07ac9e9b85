package catalog

import (
	"bytes"
	"cmp"
	"slices"

	"weir/internal/canon"
	"weir/stream/value"
)

// FunctionKind says how a function is called, and what its Body holds.
type FunctionKind string

// The kinds of functions. The values are stored in the option weir.kind.
const (
	ScalarFunction    FunctionKind = ""          // Body is an expression
	AggregateFunction FunctionKind = "aggregate" // Body is an expression and its aggregate calls
	TableFunction     FunctionKind = "table"     // Body is the canonical text of a query
	SetFunction       FunctionKind = "set"       // a Routine that returns a set; no Body
	Procedure         FunctionKind = "procedure" // a Routine for CALL; no Body
)

// Options of functions.
const (
	OptionKind      = "weir.kind"
	optionFirstName = "weir.name"
	optionColumns   = "weir.columns"
	optionDefaults  = "weir.defaults"
	optionStable    = "weir.stable"
)

// Kind returns the kind of the function.
func (f *Function) Kind() FunctionKind { return FunctionKind(f.Options.Get(OptionKind)) }

// Columns returns the result columns of a table function. The only column of SETOF a scalar type
// has no name.
func (f *Function) Columns() (out []Argument) {
	if f.Kind() != TableFunction {
		return nil
	}
	rd := canon.NewReader([]byte(f.Options.Get(optionColumns)))
	for range rd.Count() {
		out = append(out, Argument{Name: rd.String(), Type: readType(rd)})
	}
	return out
}

// SetColumns makes f a table function with the given result columns, at least one.
func (f *Function) SetColumns(columns []Argument) {
	b := canon.AppendUvarint(nil, uint64(len(columns)))
	for _, c := range columns {
		b = appendArgumentType(canon.AppendString(b, c.Name), c.Type)
	}
	f.Result = columns[0].Type
	f.Options = f.Options.With(OptionKind, string(TableFunction)).With(optionColumns, string(b))
}

// Volatile reports whether f is a table function that was not declared STABLE or IMMUTABLE.
func (f *Function) Volatile() bool {
	return f.Kind() == TableFunction && f.Options.Get(optionStable) == ""
}

// SetStable records that the table function f is not volatile.
func (f *Function) SetStable() { f.Options = f.Options.With(optionStable, "true") }

// Defaults returns the encoded default expressions of the last parameters.
func (f *Function) Defaults() (out [][]byte) {
	text := f.Options.Get(optionDefaults)
	if text == "" {
		return nil
	}
	rd := canon.NewReader([]byte(text))
	for range rd.Count() {
		out = append(out, rd.Bytes())
	}
	return out
}

// Required returns the number of parameters that have no default.
func (f *Function) Required() int {
	text := f.Options.Get(optionDefaults)
	if text == "" {
		return len(f.Args)
	}
	return len(f.Args) - int(text[0]) // the count, which is at most MaxFunctionArgs
}

// SetDefaults stores the result of Defaults.
func (f *Function) SetDefaults(list [][]byte) {
	if len(list) == 0 {
		f.Options = f.Options.With(optionDefaults, "")
		return
	}
	b := canon.AppendUvarint(nil, uint64(len(list)))
	for _, e := range list {
		b = canon.AppendString(b, e)
	}
	f.Options = f.Options.With(optionDefaults, string(b))
}

// SameResult reports whether two functions return the same type or columns.
func (f *Function) SameResult(o *Function) bool {
	// Protocol version 2 stores char, varchar, json and the text-backed types as text.
	text := value.Of(value.Text)
	widened := f.Result == text && (o.Result == value.UnboundedChar() ||
		o.Result == value.UnboundedVarchar() || o.Result.Read()) ||
		f.Result == value.ArrayOf(text) && o.Result.Kind == value.Array && o.Result.ElemType().Read()
	return (f.Result == o.Result || widened) &&
		f.Options.Get(optionColumns) == o.Options.Get(optionColumns)
}

// SameMeaning reports whether calls of two versions of a function bind alike.
func (f *Function) SameMeaning(o *Function) bool {
	if f.Kind() == TableFunction && // its text refers to objects and parameters by name
		(!slices.Equal(f.Options, o.Options) || !slices.Equal(f.Args, o.Args)) {
		return false
	}
	return bytes.Equal(f.Body, o.Body) && f.Strict == o.Strict &&
		f.Options.Get(optionDefaults) == o.Options.Get(optionDefaults)
}

// Names returns the bindings of a table function. Its text is bound anew at each call, so it
// depends on every object in the list. Other functions have inlined what they need.
func (f *Function) Names() []Binding {
	if f.Kind() != TableFunction {
		return nil
	}
	list, _ := f.Options.Bindings()
	return list
}

// FirstName returns the name by which the text of a table function qualifies its parameters, which
// is the one that the function was created with.
func (f *Function) FirstName() string { return cmp.Or(f.Options.Get(optionFirstName), f.Name) }

// Rename changes the name of a function that is in no catalog yet.
func (f *Function) Rename(name string) {
	if f.Kind() == TableFunction {
		f.Options = f.Options.With(optionFirstName, f.FirstName())
	}
	f.Name = name
}
