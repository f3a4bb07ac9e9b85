package wasm

import (
	"strings"

	"weir/stream/value"
	"weir/stream/wasm/instrument"
)

// MaxArgs limits the arguments of a function. Each takes up to two parameters, and the NULL mask
// and an aggregate's buffer take one each.
const MaxArgs = (instrument.MaxParams - 2) / 2

const (
	allocExport  = "weir_alloc"
	isNullSuffix = "_is_null"
)

// Signature is the SQL declaration of a function or an aggregate.
type Signature struct {
	Args   []value.Type
	Result value.Type
	// Strict means that the module is not called if an argument is NULL. A function then returns
	// NULL, and an aggregate ignores the row. Otherwise the module receives a mask of the NULLs.
	Strict bool
}

// String formats the signature as in CREATE FUNCTION.
func (s Signature) String() string {
	names := make([]string, len(s.Args))
	for i, t := range s.Args {
		names[i] = t.String()
	}
	text := "(" + strings.Join(names, ", ") + ") RETURNS " + s.Result.String()
	if s.Strict {
		text += " STRICT"
	}
	return text
}

func (s Signature) check() *value.Error {
	if len(s.Args) > MaxArgs {
		return value.Errorf(value.StateTooLarge,
			"WebAssembly functions cannot have more than %d arguments", MaxArgs)
	}
	for _, t := range s.Args {
		if err := checkType(t); err != nil {
			return err
		}
	}
	return checkType(s.Result)
}

// params returns the parameters for the arguments, and whether any is passed through memory.
func (s Signature) params() (params []instrument.ValueType, inMemory bool) {
	for _, arg := range s.Args {
		if t, ok := direct(arg.Kind); ok {
			params = append(params, t)
		} else {
			params, inMemory = append(params, instrument.I32, instrument.I32), true
		}
	}
	if !s.Strict {
		params = append(params, instrument.I32)
	}
	return params, inMemory
}

func (s Signature) results() []instrument.ValueType {
	if t, ok := direct(s.Result.Kind); ok {
		return []instrument.ValueType{t}
	}
	return []instrument.ValueType{instrument.I64}
}

// skips checks the arguments of a call, and reports whether a NULL among them suppresses it.
func (s Signature) skips(args []value.Datum) (skip bool, err *value.Error) {
	if len(args) != len(s.Args) {
		return false, value.Errorf(value.StateMismatch, "%d arguments for %s", len(args), s)
	}
	for i := range args {
		if args[i].IsNull() {
			skip = s.Strict
		} else if args[i].Kind != s.Args[i].Kind {
			return false, value.Errorf(value.StateMismatch, "argument %d for %s is of type %s",
				i+1, s, value.Of(args[i].Kind))
		}
	}
	return skip, nil
}

// require checks that the module exports a function that s needs.
func (m *Module) require(s Signature, name string, params, results []instrument.ValueType,
) *value.Error {
	want := instrument.FuncType{Params: params, Results: results}
	got, ok := m.export(name)
	if !ok {
		return value.Errorf(value.StateUndefined,
			"%s needs the export %q of type %s, but the WebAssembly module has %s",
			s, name, want, m.listExports())
	}
	if got.Equal(want) {
		return nil
	}
	hint := ""
	if !s.Strict && len(got.Params) == len(params)-1 {
		hint = "; declare the function STRICT, or add the i32 parameter for the mask of NULLs"
	}
	return value.Errorf(StateInvalid, "%s needs the export %q to have type %s, but it has %s%s",
		s, name, want, got, hint)
}

func (m *Module) listExports() string {
	const shown = 16
	var names []string
	for i, e := range m.info.Exports {
		if i == shown {
			names = append(names, "...")
			break
		}
		names = append(names, e.Name)
	}
	if names == nil {
		return "no exported functions"
	}
	return "only " + strings.Join(names, ", ")
}

var oneI32 = []instrument.ValueType{instrument.I32}

// output describes how to read the result of an export.
type output struct {
	typ    value.Type
	isNull string // the export that tells whether the result is NULL, if there is one
}

// bindOutput checks an export that returns the result of s.
func (m *Module) bindOutput(s Signature, name string, params []instrument.ValueType,
) (output, *value.Error) {
	out := output{typ: s.Result}
	err := m.require(s, name, params, s.results())
	if _, ok := m.export(name + isNullSuffix); ok && err == nil {
		out.isNull = name + isNullSuffix
		err = m.require(s, out.isNull, nil, oneI32)
	}
	return out, err
}
