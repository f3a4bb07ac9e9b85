package wasmtest

import (
	"encoding/binary"
	"strings"
)

// Value types. Like all parts of a module here, they are strings of bytes in the binary format.
const (
	I32 = "\x7f"
	I64 = "\x7e"
	F32 = "\x7d"
	F64 = "\x7c"
)

// Module lists the entries of each section.
type Module struct {
	// Types come before those of Funcs, which each get a type of their own unless Shared.
	Types, Imports, Tables, Memories, Globals, Exports, Elements, Data []string

	Funcs []Func
	Start string // the index of the start function, if there is one
	Extra string // further sections
}

// Func is a function. Code lacks the final end.
type Func struct {
	Export, Params, Results string
	Shared                  bool // has type 0
	Locals                  int  // of type i32
	Code                    string
}

// U encodes an unsigned integer.
func U(n int) string { return string(binary.AppendUvarint(nil, uint64(n))) }

// Const returns the instruction i32.const.
func Const(n int) string {
	b := []byte{0x41}
	for ; n < -64 || n > 63; n >>= 7 {
		b = append(b, byte(n)|0x80)
	}
	return string(append(b, byte(n)&0x7f))
}

// Sized prefixes s with its length.
func Sized(s string) string { return U(len(s)) + s }

// Type encodes a function type.
func Type(params, results string) string { return "\x60" + Sized(params) + Sized(results) }

// Bytes encodes the module. All imports are taken to be functions.
func (m Module) Bytes() []byte {
	types, exports := append([]string{}, m.Types...), append([]string{}, m.Exports...)
	var funcs, bodies []string
	for i, f := range m.Funcs {
		if f.Shared {
			funcs = append(funcs, U(0))
		} else {
			funcs, types = append(funcs, U(len(types))), append(types, Type(f.Params, f.Results))
		}
		if f.Export != "" {
			exports = append(exports, Sized(f.Export)+"\x00"+U(len(m.Imports)+i))
		}
		bodies = append(bodies, Sized("\x01"+U(f.Locals)+I32+f.Code+"\x0b"))
	}
	out := "\x00asm\x01\x00\x00\x00"
	section := func(id string, entries []string) {
		if len(entries) > 0 {
			out += id + Sized(U(len(entries))+strings.Join(entries, ""))
		}
	}
	for i, entries := range [][]string{
		types, m.Imports, funcs, m.Tables, m.Memories, m.Globals, exports,
	} {
		section(U(i+1), entries)
	}
	if m.Start != "" {
		out += "\x08" + Sized(m.Start)
	}
	section("\x09", m.Elements)
	if len(m.Data) > 0 {
		out += "\x0c" + Sized(U(len(m.Data)))
	}
	section("\x0a", bodies)
	section("\x0b", m.Data)
	return []byte(out + m.Extra)
}
