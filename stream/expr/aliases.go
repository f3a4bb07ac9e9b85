package expr

import (
	"weir/stream/fn"
	"weir/stream/fn/library"
	"weir/stream/fn/texts"
	"weir/stream/fn/times"
	"weir/stream/value"
)

// Functions are defined in stream/fn and its subpackages. The aliases in this file exist for
// programs written against earlier releases.

type (
	// Env is the environment in which an expression is evaluated.
	Env = fn.Env
	// Meter counts the work of function calls.
	Meter = fn.Meter
	// Func is the permanent name of one overload of a function.
	Func = fn.Func
	// RowError is the scalar error raised by one row.
	RowError = fn.RowError
	// SetFunc is the permanent name of one overload of a set-returning function.
	SetFunc = fn.SetFunc
	// SetColumn is an output column of a set-returning function.
	SetColumn = fn.SetColumn
)

// Limits and names defined by the function library.
const (
	LibraryVersion = library.Version
	MaxArgs        = fn.MaxArgs
	MaxPattern     = texts.MaxPattern
	MaxSetRows     = fn.MaxSetRows
	MaxTextResult  = fn.MaxTextResult
	MaxTimeFormat  = fn.MaxTimeFormat
	NowFunc        = times.NowFunc
)

// NewMeter is fn.NewMeter.
func NewMeter(most, all int64) *Meter { return fn.NewMeter(most, all) }

// Cast is library.Cast.
func Cast(from, to value.Type, explicit bool) (Func, error) {
	return library.Cast(from, to, explicit)
}

// CheckSet is library.CheckSet.
func CheckSet(id SetFunc, args, columns []value.Type) error {
	return library.CheckSet(id, args, columns)
}

// CommonType is library.CommonType.
func CommonType(types []value.Type) (value.Type, error) { return library.CommonType(types) }

// EvalSet is library.EvalSet.
func EvalSet(id SetFunc, args []value.Datum, emit func([]value.Datum)) *value.Error {
	return library.EvalSet(&fn.Context{}, id, args, emit)
}

// Functions is library.Functions.
func Functions() []Func { return library.Functions() }

// ImplicitlyCastable is library.ImplicitlyCastable.
func ImplicitlyCastable(from, to value.Type) bool { return library.ImplicitlyCastable(from, to) }

// IsSet is library.IsSet.
func IsSet(name string) bool { return library.IsSet(name) }

// Lookup is library.Lookup.
func Lookup(id Func) (args []value.Type, result value.Type, ok bool) { return library.Lookup(id) }

// QuoteIdent is texts.QuoteIdent.
func QuoteIdent(s string) string { return texts.QuoteIdent(s) }

// Resolve is library.Resolve.
func Resolve(name string, args []value.Type) (
	id Func, casts []value.Type, result value.Type, err error,
) {
	return library.Resolve(name, args)
}

// ResolveArray is library.ResolveArray.
func ResolveArray(op string, all bool, x, array value.Type) (
	id Func, casts []value.Type, err error,
) {
	return library.ResolveArray(op, all, x, array)
}

// ResolveSet is library.ResolveSet.
func ResolveSet(name string, args []value.Type) (
	id SetFunc, casts []value.Type, columns []SetColumn, err error,
) {
	return library.ResolveSet(name, args)
}

// SetFunctions is library.SetFunctions.
func SetFunctions() []SetFunc { return library.SetFunctions() }

// Symbol is library.Symbol.
func Symbol(name string) string { return library.Symbol(name) }

// StoredLimits is fn.StoredLimits.
var StoredLimits = fn.StoredLimits
