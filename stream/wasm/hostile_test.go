package wasm

import (
	"maps"
	"math"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/tetratelabs/wazero"

	"weir/internal/cputime"
	"weir/internal/longtest"
	"weir/stream/value"
	"weir/stream/wasm/instrument"
	w "weir/stream/wasm/wasmtest"
)

// Instructions.
const (
	unreachable = "\x00"
	block       = "\x02\x40"
	loop        = "\x03\x40"
	ifThen      = "\x04\x40"
	end         = "\x0b"
	br          = "\x0c"
	brIf        = "\x0d"
	call        = "\x10"
	drop        = "\x1a"
	localGet    = "\x20"
	localTee    = "\x22"
	globalGet   = "\x23"
	globalSet   = "\x24"
	i32Load     = "\x28\x00\x00"
	i32Store    = "\x36\x00\x00"
	memorySize  = "\x3f\x00"
	memoryGrow  = "\x40\x00"
	i32Add      = "\x6a"
	i32Sub      = "\x6b"
	refFunc     = "\xd2"
	memoryCopy  = "\xfc\x0a\x00\x00"
	memoryFill  = "\xfc\x0b\x00"
	tableGrow   = "\xfc\x0f\x00"
	tableSize   = "\xfc\x10\x00"
	tableFill   = "\xfc\x11\x00"
)

const (
	callLimit     = 10_000 // the default of call_work
	mutableGlobal = w.I32 + "\x01\x41\x00\x0b"
)

var (
	repeat = strings.Repeat
	zero   = w.Const(0)
	one    = w.Const(1)
)

func pages(n int) []string { return []string{"\x00" + w.U(n)} }

func f64Const(f float64) string {
	return "\x44" + string(le.AppendUint64(nil, math.Float64bits(f)))
}

func i64Const(v int64) string {
	b := []byte{0x42}
	for ; v < -64 || v > 63; v >>= 7 {
		b = append(b, byte(v)|0x80)
	}
	return string(append(b, byte(v)&0x7f))
}

// exporting puts the function f() -> i32 with this code in front of the module's others.
func exporting(m w.Module, code string) w.Module {
	m.Funcs = append([]w.Func{{Export: "f", Results: w.I32, Locals: 2, Code: code}}, m.Funcs...)
	return m
}

func forever(m w.Module, code string) w.Module {
	return exporting(m, loop+code+br+"\x00"+end+zero)
}

type hostile struct {
	module w.Module
	state  string
}

// hostileCalls has modules whose function f is slow for its price.
func hostileCalls() map[string]hostile {
	const limit, size = value.StateTooLarge, instrument.MaxPages * instrument.PageBytes
	none, large := w.Module{}, w.Module{Memories: pages(instrument.MaxPages)}
	table := w.Module{Tables: []string{"\x70\x00" + w.U(instrument.MaxTableSize)}}
	emptyTable := w.Module{Tables: []string{"\x70\x00\x00"}}
	callee := func(f w.Func) w.Module { return w.Module{Funcs: []w.Func{f}} }
	many := func(m w.Module, code string) hostile {
		return hostile{forever(m, repeat(code, 200)), limit}
	}
	wide := repeat(w.I32, instrument.MaxParams)
	grow := one + memoryGrow + drop
	crowd := w.Module{
		Types: []string{w.Type("", "")}, Memories: pages(0),
		Funcs:   slices.Repeat([]w.Func{{Shared: true}}, instrument.MaxFunctions-1),
		Globals: slices.Repeat([]string{mutableGlobal}, instrument.MaxGlobals),
	}
	// A linear congruential generator jumps through the memory.
	chase := localGet + "\x00" + w.Const(1664525) + "\x6c" + w.Const(1013904223) + i32Add +
		localTee + "\x00" + w.Const(11) + "\x76" + i32Load + localGet + "\x00" + i32Add + "\x21\x00"
	return map[string]hostile{
		"empty loop":   {forever(none, ""), limit},
		"locals":       many(none, localGet+"\x00"+localTee+"\x01"+drop),
		"globals":      many(crowd, globalGet+"\x00"+globalSet+"\x01"),
		"branches":     many(none, zero+brIf+"\x00"),
		"blocks":       many(none, block+zero+"\x0e\x01\x00\x00"+end),
		"popcnt":       many(none, one+repeat("\x69", 20)+drop),
		"denormals":    many(none, f64Const(1e-310)+repeat(f64Const(1.0000001)+"\xa3", 20)+drop),
		"nearest":      many(none, f64Const(1.5)+repeat("\x9e", 20)+drop),
		"NaNs":         many(none, f64Const(math.NaN())+repeat("\xbd\xbf", 20)+drop),
		"cache misses": many(large, chase),
		"calls":        many(callee(w.Func{}), call+"\x01"),
		"large frames": many(callee(w.Func{Locals: instrument.MaxFrame}), call+"\x01"),
		"ref.func":     many(none, refFunc+"\x00"+drop),
		"memory.size":  many(large, memorySize+drop),
		"failed grow":  many(large, grow),
		"memory.copy":  many(large, zero+w.Const(size/2)+w.Const(size/2)+memoryCopy),
		"memory.fill":  many(large, zero+one+w.Const(size)+memoryFill),
		"small fills":  many(large, zero+one+w.Const(31)+memoryFill),
		"table.fill":   many(table, zero+refFunc+"\x00"+w.Const(instrument.MaxTableSize)+tableFill),
		"table.grow":   many(emptyTable, refFunc+"\x00"+one+tableGrow+drop),
		"memory bomb":  {forever(w.Module{Memories: pages(0)}, grow), limit},
		"grow by page": {exporting(w.Module{Memories: pages(0)}, repeat(grow, 64)+zero), ""},
		"grow once":    {exporting(w.Module{Memories: pages(63)}, grow+zero), ""},
		"new instance": {exporting(crowd, grow+zero), ""},
		"reset":        {exporting(large, zero+one+i32Store+zero), ""},
		"trap":         {exporting(none, unreachable), StateTrap},
		"recursion":    {exporting(none, call+"\x00"), value.StateTooDeep},
		"wide recursion": {
			exporting(callee(w.Func{Params: wide, Code: repeat(zero, len(wide)) + call + "\x01"}),
				repeat(zero, len(wide))+call+"\x01"+zero), value.StateTooDeep,
		},
	}
}

func mustLoad(t testing.TB, code []byte) *Module {
	t.Helper()
	m, _, err := load(code, maxLimit, wazero.NewRuntimeConfigInterpreter()) // beyond MaxLoadWork
	if err != nil {
		t.Fatal(err)
	}
	return m
}

func mustBind(t testing.TB, m *Module, name string, result value.Type, args ...value.Type) *Scalar {
	t.Helper()
	f, err := m.Scalar(name, Signature{Args: args, Result: result, Strict: true})
	if err != nil {
		t.Fatal(err)
	}
	return f
}

func stateOf(err *value.Error) string {
	if err == nil {
		return ""
	}
	return err.SQLState
}

func TestHostileCallsEnd(t *testing.T) {
	const limit = 2 * callLimit // enough to allocate the largest memory
	for name, h := range hostileCalls() {
		m := mustLoad(t, h.module.Bytes())
		f := mustBind(t, m, "f", int4)
		_, work, err := f.Call(nil, limit)
		most := limit + trapWork + m.replaceWork + instrument.MaxPages*newPageWork
		if stateOf(err) != h.state || work <= 0 || work > most {
			t.Errorf("%s: %v after %d units, want %q", name, err, work, h.state)
		}
		if _, again, err := f.Call(nil, limit); again != work || stateOf(err) != h.state {
			t.Errorf("%s: second call: %v after %d units instead of %d", name, err, again, work)
		}
	}
}

func TestEnginesAgreeOnHostileCalls(t *testing.T) {
	longtest.Require(t, "runs three engines")
	var replays []*replay
	for name, h := range hostileCalls() {
		r, info := newReplay(h.module.Bytes(), 2000)
		r.add(info, replayedCall{where: name, Name: "f"})
		replays = append(replays, r)
	}
	compareEngines(t, replays)
}

// hostileLoads has modules that are slow to validate or compile. Most grow in proportion to n.
func hostileLoads(n int) map[string]w.Module {
	none := w.Module{}
	wide := repeat(w.I32, instrument.MaxResults)
	fill := repeat(zero, len(wide))
	wideTypes := w.Module{Types: []string{w.Type(wide, wide)}}
	labels := "\x0e" + w.U(4096) + repeat("\x00", 4097)
	var phis strings.Builder // many variables that are live across many basic blocks
	for i := range n / 8 {
		phis.WriteString(localGet + "\x00" + ifThen + localGet + w.U(i%1000) + one + i32Add +
			"\x21" + w.U((i+1)%1000) + end)
	}
	return map[string]w.Module{
		"tiny":     exporting(none, zero),
		"memory":   {Memories: pages(instrument.MaxPages)},
		"unary":    exporting(none, zero+repeat("\x45", n)),
		"branches": exporting(none, zero+repeat(zero+brIf+"\x00", n/4)),
		"NaNs":     exporting(none, zero+repeat("\xbe\xbc", n/2)),
		"nesting":  exporting(none, repeat(repeat(loop, 1000)+repeat(end, 1000), n/3000)+zero),
		"wide branch tables": exporting(wideTypes,
			fill+repeat("\x02\x00"+zero+labels+end, n/4096)+unreachable),
		"deep stack": exporting(none, repeat(zero, 4000)+
			repeat(zero+ifThen+"\x05"+zero+zero+brIf+"\x01"+drop+end, n/13)+unreachable),
		"wide blocks": exporting(wideTypes, fill+repeat(zero+"\x04\x00"+end, n/5)+unreachable),
		"wide calls": exporting(w.Module{Funcs: []w.Func{{Params: wide, Results: wide, Code: fill}}},
			fill+repeat(call+"\x01", n/2)+unreachable),
		"locals": {Funcs: slices.Repeat([]w.Func{{Locals: instrument.MaxFrame}}, 32)},
		"functions": {
			Types: []string{w.Type("", "")},
			Funcs: slices.Repeat([]w.Func{{Shared: true}}, instrument.MaxFunctions),
		},
		"types": {Types: slices.Repeat(wideTypes.Types, instrument.MaxTypes)},
		"elements": exporting(w.Module{Elements: []string{
			"\x01\x00" + w.Sized(repeat("\x00", instrument.MaxElements)),
		}}, zero),
		"live variables": {Funcs: []w.Func{{
			Params: w.I32, Locals: 1000, Code: loop + phis.String() + br + "\x00" + end,
		}}},
	}
}

// perUnit reports the processor time per unit of work, which includes garbage collection.
func perUnit(b *testing.B, f func() int64) {
	var work int64
	start := cputime.Now()
	for b.Loop() {
		work += f()
	}
	b.ReportMetric(float64((cputime.Now()-start)/time.Nanosecond)/float64(work), "ns/unit")
	b.ReportMetric(float64(work)/float64(b.N), "units/op")
}

func BenchmarkHostile(b *testing.B) {
	calls, loads := hostileCalls(), hostileLoads(32<<10)
	for _, name := range slices.Sorted(maps.Keys(calls)) {
		b.Run("call/"+name, func(b *testing.B) {
			f := mustBind(b, mustLoad(b, calls[name].module.Bytes()), "f", int4)
			perUnit(b, func() int64 { _, work, _ := f.Call(nil, callLimit); return work })
		})
	}
	ints := value.ArrayOf(int4)
	for name, c := range map[string]struct {
		typ  value.Type
		data string
	}{
		"text":            {text, repeat("é", 30_000)},
		"array of NULLs":  {ints, "\x03" + w.U(2*value.MaxArrayLen+1) + repeat("\xff", 4096)},
		"array cut short": {ints, "\x03" + w.U(2*value.MaxArrayLen)},
		"json exponent":   {value.JSONText(), "[" + repeat("1e399,", 10_000) + "1]"},
		"jsonb numbers":   {jsonb, "[" + repeat("1,", 20_000) + "1]"},
		"jsonb objects":   {jsonb, "[" + repeat(`{"b":1,"a":2},`, 3000) + "1]"},
		"jsonb exponent":  {jsonb, "[" + repeat("1e399,", 10_000) + "1]"},
	} {
		b.Run("result/"+name, func(b *testing.B) {
			f := returning(b, c.typ, c.data)
			perUnit(b, func() int64 { _, work, _ := f.Call(nil, math.MaxInt64); return work })
		})
	}
	for _, name := range slices.Sorted(maps.Keys(loads)) {
		b.Run("load/"+name, func(b *testing.B) {
			code := loads[name].Bytes()
			perUnit(b, func() int64 {
				_, work, err := Load(code, math.MaxInt64)
				if err != nil {
					b.Fatal(err)
				}
				return work
			})
		})
	}
	b.Run("load/refused", func(b *testing.B) {
		code := append(loads["wide branch tables"].Bytes(), 0xff)
		perUnit(b, func() int64 { _, work, _ := Load(code, math.MaxInt64); return work })
	})
}

// BenchmarkTranslation loads one function of 14 KiB in each engine.
func BenchmarkTranslation(b *testing.B) {
	code := hostileLoads(8 << 10)["live variables"].Bytes()
	for _, engine := range engines {
		b.Run(engine.name, func(b *testing.B) {
			perUnit(b, func() int64 { _, work, _ := load(code, maxLimit, engine.config); return work })
		})
	}
}

var engines = []struct {
	name   string
	config wazero.RuntimeConfig
}{{"interpreter", wazero.NewRuntimeConfigInterpreter()}, {"compiler", wazero.NewRuntimeConfig()}}
