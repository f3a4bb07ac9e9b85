package instrument_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"weir/stream/value"
	"weir/stream/wasm/instrument"
	w "weir/stream/wasm/wasmtest"
)

func times(n int, entry string) []string { return slices.Repeat([]string{entry}, n) }

func code(s string) w.Module { return w.Module{Funcs: []w.Func{{Code: s}}} }

var (
	repeat = strings.Repeat
	void   = []string{w.Type("", "")}
)

// limits has for each limit a module with n of the things that it counts.
var limits = []struct {
	what  string
	limit int
	build func(n int) w.Module
}{
	{"bytes", instrument.MaxModuleBytes, func(n int) w.Module {
		return w.Module{Extra: "\x00" + w.Sized(repeat("\x00", n-12))}
	}},
	{"types", instrument.MaxTypes, func(n int) w.Module {
		return w.Module{Types: times(n, void[0])}
	}},
	{"functions", instrument.MaxFunctions, func(n int) w.Module {
		return w.Module{Types: void, Funcs: slices.Repeat([]w.Func{{Shared: true}}, n)}
	}},
	{"globals", instrument.MaxGlobals, func(n int) w.Module {
		return w.Module{Globals: times(n, w.I32+"\x01\x41\x00\x0b")}
	}},
	{"exports", instrument.MaxExports, func(n int) w.Module {
		m := code("")
		for i := range n {
			m.Exports = append(m.Exports, w.Sized(fmt.Sprint(i))+"\x00\x00")
		}
		return m
	}},
	{"bytes in a name", instrument.MaxNameBytes, func(n int) w.Module {
		return w.Module{Funcs: []w.Func{{Export: repeat("f", n)}}}
	}},
	{"element segments", instrument.MaxSegments, func(n int) w.Module {
		return w.Module{Elements: times(n, "\x01\x00\x00")}
	}},
	{"data segments", instrument.MaxSegments, func(n int) w.Module {
		return w.Module{Data: times(n, "\x01\x00")}
	}},
	{"elements", instrument.MaxElements, func(n int) w.Module {
		m := code("")
		m.Elements = []string{"\x01\x00\x01\x00", "\x01\x00" + w.Sized(repeat("\x00", n-1))}
		return m
	}},
	{"tables", instrument.MaxTables, func(n int) w.Module {
		return w.Module{Tables: times(n, "\x70\x00\x00")}
	}},
	{"table entries", instrument.MaxTableSize, func(n int) w.Module {
		return w.Module{Tables: []string{"\x70\x00" + w.U(n)}}
	}},
	{"pages of memory", instrument.MaxPages, func(n int) w.Module {
		return w.Module{Memories: []string{"\x00" + w.U(n)}}
	}},
	{"parameters", instrument.MaxParams, func(n int) w.Module {
		return w.Module{Types: []string{w.Type(repeat(w.I32, n), "")}}
	}},
	{"results", instrument.MaxResults, func(n int) w.Module {
		return w.Module{Types: []string{w.Type("", repeat(w.I32, n))}}
	}},
	{"nested blocks", instrument.MaxNesting, func(n int) w.Module {
		return code(repeat("\x02\x40", n) + repeat("\x0b", n))
	}},
	{"slots in a frame", instrument.MaxFrame, func(n int) w.Module {
		return w.Module{Funcs: []w.Func{{Params: w.I64, Locals: n - 1}}}
	}},
	{"slots in a frame", instrument.MaxFrame, func(n int) w.Module {
		return w.Module{Funcs: []w.Func{{Locals: 9, Code: repeat(w.Const(0), n-9) + "\x00"}}}
	}},
	{"locals", instrument.MaxLocals, func(n int) w.Module {
		full := slices.Repeat([]w.Func{{Locals: 1024}}, n/1024)
		return w.Module{Funcs: append(full, w.Func{Locals: n % 1024})}
	}},
	{"labels in a branch table", instrument.MaxBranchTable, func(n int) w.Module {
		return code(w.Const(0) + "\x0e" + w.U(n) + repeat("\x00", n+1))
	}},
	{"bytes of instrumented code", instrument.MaxCodeBytes, func(n int) w.Module {
		const each, enclosure = 18, 51 // bytes of an instrumented branch, and of the rest
		branches := (n - enclosure - 100) / each
		nops := repeat("\x01", n-enclosure-branches*each)
		return code(repeat(w.Const(0)+"\x0d\x00", branches) + nops)
	}},
}

func TestLimits(t *testing.T) {
	for _, c := range limits {
		if _, err := instrument.Rewrite(c.build(c.limit).Bytes()); err != nil {
			t.Errorf("%d %s: %v", c.limit, c.what, err)
		}
		_, err := instrument.Rewrite(c.build(c.limit + 1).Bytes())
		want := fmt.Sprintf("%d %s, at most %d", c.limit+1, c.what, c.limit)
		if err == nil || err.SQLState != value.StateTooLarge || !strings.Contains(err.Msg, want) {
			t.Errorf("got %v, want %s", err, want)
		}
	}
}

func TestUnsupportedFeaturesAreNamed(t *testing.T) {
	failType := []string{w.Type(w.I32+w.I32+w.I32, "")}
	fail := "\x04weir\x04fail\x00\x00"
	memory, table := []string{"\x00\x01"}, []string{"\x70\x00\x01"}
	zeros := strings.Repeat(w.Const(0), 3)
	for _, c := range []struct {
		want   string
		module w.Module
	}{
		{`import "env.now"`, w.Module{Types: failType, Imports: []string{"\x03env\x03now\x00\x00"}}},
		{`import "weir.fail"`, w.Module{Imports: []string{"\x04weir\x04fail\x02\x00\x01"}}},
		{"once", w.Module{Types: failType, Imports: times(2, fail)}},
		{"export of an imported function", w.Module{
			Types: failType, Imports: []string{fail}, Exports: []string{"\x01f\x00\x00"},
		}},
		{"is reserved", w.Module{Funcs: []w.Func{{Export: instrument.ExportSteps}}}},
		{"SIMD", code("\xfd\x0c")},
		{"SIMD", w.Module{Types: []string{w.Type("\x7b", "")}}},
		{"threads", code("\xfe\x03\x00")},
		{"threads", w.Module{Memories: []string{"\x03\x01\x01"}}},
		{"tail calls", code("\x12\x00")},
		{"exception handling", code("\x1f\x40\x00\x0b")},
		{"exception handling", w.Module{Extra: "\x0d\x01\x00"}},
		{"garbage collection", w.Module{Types: []string{"\x5f\x00"}}},
		{"typed references", code("\x14\x00")},
		{"multiple memories", w.Module{Memories: times(2, memory[0])}},
		{"64-bit addresses", w.Module{Memories: []string{"\x04\x01"}}},
		{"extended constant", w.Module{Globals: []string{w.I32 + "\x00\x41\x01\x41\x01\x6a\x0b"}}},
		{"null in an active", w.Module{
			Tables: table, Elements: []string{"\x04\x41\x00\x0b\x01\xd0\x70\x0b"},
		}},
		{"memory.init from an active", w.Module{
			Memories: memory, Data: []string{"\x00\x41\x00\x0b\x00"},
			Funcs: []w.Func{{Code: zeros + "\xfc\x08\x00\x00"}},
		}},
		{"table.init from a segment", w.Module{
			Tables: table, Elements: []string{"\x00\x41\x00\x0b\x00"},
			Funcs: []w.Func{{Code: zeros + "\xfc\x0c\x00\x00"}},
		}},
	} {
		_, err := instrument.Rewrite(c.module.Bytes())
		if err == nil || err.SQLState != value.StateUnsupported || !strings.Contains(err.Msg, c.want) {
			t.Errorf("got %v, want 0A000 with %q", err, c.want)
		}
	}
}

// The instrumentation appends globals, locals, types and labels. Code that named one of them
// would be valid afterwards, and could refill its own counters.
func TestAddedIndexesAreOutOfReach(t *testing.T) {
	for want, m := range map[string]w.Module{
		"unknown global 0": code("\x42\x7f\x24\x00"),
		"unknown local 0":  code("\x43\x00\x00\x00\x00\xbc\x21\x00"),
		"unknown label 1":  code("\x0c\x01"),
		"unknown type 1":   {Funcs: []w.Func{{Results: w.I32 + w.I32, Code: "\x02\x01\x00\x0b"}}},
		"unknown global 1": {Exports: []string{"\x01g\x03\x01"}},
	} {
		_, err := instrument.Rewrite(m.Bytes())
		if err == nil || err.SQLState != instrument.StateInvalid || !strings.Contains(err.Msg, want) {
			t.Errorf("got %v, want %q", err, want)
		}
	}
}

// TestSpecificationSuite checks that no invalid module of WebAssembly's own test suite is
// accepted, and that no valid one is called invalid.
func TestSpecificationSuite(t *testing.T) {
	counts := map[string]int{}
	for _, s := range w.Suite(t) {
		for _, c := range s.Commands {
			module := s.Module(t, c)
			if module == nil {
				continue
			}
			_, err := instrument.Rewrite(module)
			switch c.Type {
			case "assert_invalid", "assert_malformed":
				counts["invalid"]++
				if err == nil {
					t.Errorf("%s is accepted despite: %s", c.Filename, c.Text)
				}
			case "module":
				if err == nil {
					counts["accepted"]++
				} else if counts[err.SQLState]++; err.SQLState == instrument.StateInvalid {
					t.Errorf("%s: %v", c.Filename, err)
				}
			}
		}
	}
	if t.Log(counts); counts["accepted"] < 800 || counts["invalid"] < 2000 {
		t.Errorf("too few modules: %v", counts)
	}
}
