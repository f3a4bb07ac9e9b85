package instrument

import (
	"slices"
	"strings"
)

// ValueType is the type of a WebAssembly value, by its byte in the binary format.
type ValueType byte

// The value types.
const (
	I32       ValueType = 0x7f
	I64       ValueType = 0x7e
	F32       ValueType = 0x7d
	F64       ValueType = 0x7c
	FuncRef   ValueType = 0x70
	ExternRef ValueType = 0x6f

	anyType ValueType = 0 // an operand of unreachable code
)

func (t ValueType) isReference() bool { return t == FuncRef || t == ExternRef }

// String returns the name of the type in the text format.
func (t ValueType) String() string {
	switch t {
	case I32:
		return "i32"
	case I64:
		return "i64"
	case F32:
		return "f32"
	case F64:
		return "f64"
	case FuncRef:
		return "funcref"
	case ExternRef:
		return "externref"
	}
	return "a value"
}

// FuncType is the type of a function or a block.
type FuncType struct{ Params, Results []ValueType }

// Equal reports whether both types have the same parameters and results.
func (t FuncType) Equal(u FuncType) bool {
	return slices.Equal(t.Params, u.Params) && slices.Equal(t.Results, u.Results)
}

// String formats the type as "(i32, i32) -> (i64)".
func (t FuncType) String() string { return list(t.Params) + " -> " + list(t.Results) }

func list(types []ValueType) string {
	names := make([]string, len(types))
	for i, t := range types {
		names[i] = t.String()
	}
	return "(" + strings.Join(names, ", ") + ")"
}

func appendTypes(dst []byte, types []ValueType) []byte {
	dst = appendUnsigned(dst, len(types))
	for _, t := range types {
		dst = append(dst, byte(t))
	}
	return dst
}
