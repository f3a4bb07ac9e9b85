package wasm

import (
	"math"
	"strings"
	"testing"

	"github.com/tetratelabs/wazero"

	"weir/stream/value"
	"weir/stream/wasm/instrument"
	w "weir/stream/wasm/wasmtest"
)

// unary returns the function f(integer) RETURNS integer with this code.
func unary(t *testing.T, m w.Module, locals int, code string) func(int) (int64, string) {
	f := w.Func{Export: "f", Params: w.I32, Results: w.I32, Locals: locals, Code: code}
	m.Funcs = append([]w.Func{f}, m.Funcs...)
	bound := mustBind(t, mustLoad(t, m.Bytes()), "f", int4, int4)
	return func(n int) (int64, string) {
		d, _, err := bound.Call([]value.Datum{value.NewInt4(int32(n))}, math.MaxInt64)
		return d.I, stateOf(err)
	}
}

func TestStepsAreExact(t *testing.T) {
	// As in docs/spec/wasm.md: the entry block has 40 + 2 locals + 2 + 2 + 8 steps, each
	// iteration 4 + 2 + 8, and the last block 1 + 8.
	const iterations, steps = 1000, 54 + 1000*14 + 9
	countdown := loop + localGet + "\x00" + one + i32Sub + localTee + "\x00" + brIf + "\x00" + end
	m := mustLoad(t, exporting(w.Module{}, w.Const(iterations)+"\x21\x00"+countdown+zero).Bytes())
	in, _ := m.acquire()
	for budget, traps := range map[uint64]bool{steps: false, steps - 1: true} {
		in.steps.Set(budget)
		in.stack.Set(instrument.StackSlots)
		_, err := in.module.ExportedFunction("f").Call(t.Context())
		if left := int64(in.steps.Get()); (err != nil) != traps || left != int64(budget)-steps {
			t.Errorf("with %d steps: %v, %d left", budget, err, left)
		}
	}
}

func TestWorkLimitIsExact(t *testing.T) {
	for name, h := range hostileCalls() {
		if h.state != "" {
			continue
		}
		code := h.module.Bytes()
		engine := wazero.NewRuntimeConfigInterpreter() // some exceed MaxLoadWork
		m, loading, _ := load(code, maxLimit, engine)
		f := mustBind(t, m, "f", int4)
		_, calling, _ := f.Call(nil, math.MaxInt64)
		for less, want := range []string{"", value.StateTooLarge} {
			if _, _, err := load(code, loading-int64(less), engine); stateOf(err) != want {
				t.Errorf("%s: loading with %d less: %v", name, less, err)
			}
			if _, _, err := f.Call(nil, calling-int64(less)); stateOf(err) != want {
				t.Errorf("%s: calling with %d less: %v", name, less, err)
			}
		}
		for _, limit := range []int64{math.MinInt64, -1, 0, 1} {
			if _, _, err := f.Call(nil, limit); stateOf(err) != value.StateTooLarge {
				t.Errorf("%s: limit %d: %v", name, limit, err)
			}
		}
	}
}

func TestLimitsAtRunTime(t *testing.T) {
	// f(n) takes n frames. It has one parameter and at most two operands.
	recurse := localGet + "\x00" + one + i32Sub + localTee + "\x00" + ifThen +
		localGet + "\x00" + call + "\x00" + drop + end + zero
	table := w.Module{Tables: []string{"\x70\x00\x00"}}
	for name, c := range map[string]struct {
		f     func(int) (int64, string)
		limit int
		state string // or else the result is -1
	}{
		"frames": {unary(t, w.Module{}, 0, recurse), instrument.MaxDepth, value.StateTooDeep},
		"slots":  {unary(t, w.Module{}, 997, recurse), instrument.StackSlots / 1000, value.StateTooDeep},
		"pages": {
			unary(t, w.Module{Memories: pages(0)}, 0, localGet+"\x00"+memoryGrow), instrument.MaxPages, "",
		},
		"table": {
			unary(t, table, 0, refFunc+"\x00"+localGet+"\x00"+tableGrow), instrument.MaxTableSize, "",
		},
	} {
		if got, state := c.f(c.limit + 1); state != c.state || state == "" && got != -1 {
			t.Errorf("%s above the limit: %d, %q", name, got, state)
		}
		if got, state := c.f(c.limit); state != "" || got != 0 {
			t.Errorf("%s at the limit: %d, %q", name, got, state)
		}
	}
}

// Each function reads a part of the state, changes it, and then traps if its argument is not 0.
func TestCallsStartFromTheInitialState(t *testing.T) {
	m := w.Module{
		Memories: pages(1), Globals: []string{mutableGlobal}, Tables: []string{"\x70\x00\x01"},
		Data:     []string{"\x00\x41\x00\x0b\x01\x07", "\x01\x01x"},
		Elements: []string{"\x01\x00\x01\x00"},
	}
	far, isNull := w.Const(60_000), zero+"\x25\x00\xd1"
	grown, beyond := one+memoryGrow+drop, w.Const(70_000)
	for name, c := range map[string]struct {
		code string
		want int64
	}{
		"data":        {zero + i32Load + zero + one + i32Store, 7},
		"zeros":       {far + i32Load + far + one + i32Store, 0},
		"memory.fill": {zero + i32Load + zero + one + one + memoryFill, 7},
		"memory.copy": {zero + i32Load + zero + far + one + memoryCopy, 7},
		"memory.init": {zero + i32Load + zero + zero + one + "\xfc\x08\x01\x00", 7},
		"memory.grow": {one + memoryGrow, 1},
		"grown page":  {grown + beyond + i32Load + beyond + one + i32Store, 0},
		"grown data":  {grown + zero + i32Load + zero + one + i32Store, 7},
		"grown zeros": {far + i32Load + far + one + i32Store + grown, 0},
		"grown twice": {grown + beyond + one + i32Store + grown + beyond + i32Load, 1},
		"data.drop":   {zero + zero + one + "\xfc\x08\x01\x00\xfc\x09\x01" + one, 1},
		"global":      {globalGet + "\x00" + one + globalSet + "\x00", 0},
		"table.set":   {isNull + zero + refFunc + "\x00\x26\x00", 1},
		"table.fill":  {isNull + zero + refFunc + "\x00" + one + tableFill, 1},
		"table.init":  {isNull + zero + zero + one + "\xfc\x0c\x00\x00\xfc\x0d\x00", 1},
		"table.grow":  {tableSize + refFunc + "\x00" + one + tableGrow + drop, 1},
	} {
		f := unary(t, m, 0, c.code+localGet+"\x00"+ifThen+unreachable+end)
		for i, trap := range []int{0, 0, 1, 0} {
			if got, state := f(trap); trap == 1 && state != StateTrap || trap == 0 && got != c.want {
				t.Errorf("%s, call %d: %d, %q", name, i, got, state)
			}
		}
	}
}

func TestOnlyWritersPayForTheReset(t *testing.T) {
	for code, want := range map[string]int64{
		zero + i32Load:               entryWork + 1,
		zero + one + i32Store + zero: entryWork + 1 + 10*resetPageWork,
	} {
		f := mustBind(t, mustLoad(t, exporting(w.Module{Memories: pages(10)}, code).Bytes()), "f", int4)
		if _, work, err := f.Call(nil, callLimit); work != want || err != nil {
			t.Errorf("%x: %d units, %v; want %d", code, work, err, want)
		}
	}
}

func TestInitialisation(t *testing.T) {
	initialised := func(start string) w.Module {
		return w.Module{
			Memories: pages(0), Globals: []string{mutableGlobal}, Start: "\x01",
			Funcs: []w.Func{
				{Code: start},
				{Export: "_initialize", Code: one + memoryGrow + globalGet + "\x00" + i32Store},
			},
		}
	}
	f := unary(t, initialised(w.Const(20)+globalSet+"\x00"), 0,
		zero+i32Load+globalGet+"\x00"+i32Add+zero+zero+i32Store+zero+globalSet+"\x00"+
			localGet+"\x00"+memoryGrow+i32Add)
	for _, grow := range []int{0, 0, 1, 0} {
		if got, state := f(grow); got != 41 {
			t.Errorf("got %d, %q", got, state)
		}
	}
	for start, want := range map[string]string{
		unreachable: StateTrap, loop + br + "\x00" + end: value.StateTooLarge,
	} {
		_, work, err := Load(exporting(initialised(start), zero).Bytes(), math.MaxInt64)
		if stateOf(err) != want || work > 2*MaxInitWork || !strings.Contains(err.Msg, "initialis") {
			t.Errorf("%x: %v after %d units", start, err, work)
		}
	}
}

func TestNaNsAreCanonicalWhereVisible(t *testing.T) {
	const nan64, nan32, widen = 0x7ff8 << 48, 0x7fc00000, "\xad"
	for _, source := range []string{
		f64Const(0) + f64Const(0) + "\xa3", // its sign depends on the processor
		f64Const(-1) + "\x9f",
		f64Const(math.Float64frombits(0xfff0_1234_0000_0001)),
	} {
		narrow := source + "\xb6"
		for code, want := range map[string]int64{
			source + "\xbd":         nan64,
			narrow + "\xbc" + widen: nan32,
			zero + source + "\x39\x00\x00" + zero + "\x29\x00\x00":  nan64,
			zero + narrow + "\x38\x00\x00" + zero + i32Load + widen: nan32,
			f64Const(-3) + source + "\xa6\xb0":                      3,
			f64Const(-3) + "\xb6" + narrow + "\x98\xae":             3,
		} {
			m := w.Module{Memories: pages(1), Funcs: []w.Func{{Export: "f", Results: w.I64, Code: code}}}
			d, _, err := mustBind(t, mustLoad(t, m.Bytes()), "f", int8).Call(nil, callLimit)
			if d.I != want {
				t.Errorf("%x: got %x, %v", code, d.I, err)
			}
		}
		m := w.Module{Funcs: []w.Func{{Export: "f", Results: w.F64, Code: source}}}
		d, _, err := mustBind(t, mustLoad(t, m.Bytes()), "f", float8).Call(nil, callLimit)
		if math.Float64bits(d.F) != nan64 {
			t.Errorf("%x returns %x, %v", source, math.Float64bits(d.F), err)
		}
	}
}

func TestFail(t *testing.T) {
	for _, c := range []struct {
		data            string
		address, length int
		state, message  string
	}{
		{"22012oops", 5, 4, "22012", "oops"},
		{"P0001\xff\x00a", 5, 3, "P0001", "? a"},
		{"38001" + repeat("x", 600), 5, -1, "38001", repeat("x", maxMessageBytes)},
		{"40001", 5, 0, StateProtocol, ""},
		{"22a12", 5, 0, StateProtocol, ""},
		{"22012", instrument.PageBytes - 1, 2, StateProtocol, ""},
		{"", 0, 0, StateProtocol, ""},
	} {
		m := w.Module{
			Types: []string{w.Type(repeat(w.I32, 3), "")}, Imports: []string{"\x04weir\x04fail\x00\x00"},
		}
		if c.data != "" {
			m.Memories, m.Data = pages(1), []string{"\x00\x41\x00\x0b" + w.Sized(c.data)}
		}
		m = exporting(m, zero+w.Const(c.address)+w.Const(c.length)+call+"\x00"+zero)
		_, work, err := mustBind(t, mustLoad(t, m.Bytes()), "f", int4).Call(nil, callLimit)
		if stateOf(err) != c.state || c.message != "" && err.Msg != c.message || work <= trapWork {
			t.Errorf("%.10q: %v after %d units", c.data, err, work)
		}
	}
}
