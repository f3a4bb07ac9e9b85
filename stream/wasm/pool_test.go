package wasm

import (
	"fmt"
	"math"
	"runtime"
	"testing"
	"weak"

	"weir/stream/value"
	"weir/stream/wasm/instrument"
	w "weir/stream/wasm/wasmtest"
)

func liveBytes() int {
	var stats runtime.MemStats
	runtime.GC()
	runtime.ReadMemStats(&stats)
	return int(stats.HeapAlloc)
}

func usePool(t *testing.T, limit int) {
	shared := spares
	spares = &pool{limit: limit}
	t.Cleanup(func() { spares = shared })
}

// burst leaves behind what n concurrent calls would.
func burst(m *Module, n int) {
	held := make([]*instance, n)
	for i := range held {
		held[i], _ = m.acquire()
	}
	for _, in := range held {
		m.release(in)
	}
}

func withPages(t *testing.T, pages int) *Module {
	return mustLoad(t, exporting(w.Module{Memories: []string{"\x00" + w.U(pages)}}, one).Bytes())
}

// Each module kept an idle instance for each of up to 16 concurrent calls, whatever its size.
func TestIdleInstancesAreBoundedInBytes(t *testing.T) {
	const limit = 16 << 20
	usePool(t, limit)
	modules := []*Module{withPages(t, 64), withPages(t, 64), withPages(t, 32)}
	before := liveBytes()
	for _, m := range modules {
		burst(m, 8)
	}
	if grown := liveBytes() - before; grown > limit {
		t.Errorf("spare instances hold %d bytes", grown)
	}
	for _, m := range modules {
		if m.idle == nil {
			t.Error("a sequential call would need a new instance")
		}
		f := mustBind(t, m, "f", int4)
		_, want, _ := f.Call(nil, math.MaxInt64)
		for range 9 { // with the first instance, the spare ones, and new ones
			_, _ = m.acquire()
			if d, work, err := f.Call(nil, math.MaxInt64); d.I != 1 || work != want || err != nil {
				t.Errorf("%d for %d units, not %d: %v", d.I, work, want, err)
			}
		}
	}
	if spares.bytes != 0 || len(spares.order) != 0 {
		t.Errorf("the empty pool counts %d bytes", spares.bytes)
	}
}

func TestPoolEvictsTheOldestAtItsLimit(t *testing.T) {
	for less, want := range []int{1, 0} {
		old, recent := withPages(t, 1), withPages(t, 1)
		usePool(t, 3*old.asSpare.bytes-less)
		burst(old, 2)
		burst(recent, 3)
		if len(old.spares) != want || len(recent.spares) != 2 {
			t.Errorf("%d less: %d and %d spares", less, len(old.spares), len(recent.spares))
		}
	}
}

func TestPoolKeepsNoModuleAlive(t *testing.T) {
	m := withPages(t, 1)
	usePool(t, m.asSpare.bytes)
	burst(m, 2)
	dropped := weak.Make(m)
	if runtime.GC(); dropped.Value() != nil {
		t.Error("the module is still reachable")
	}
	burst(withPages(t, 1), 2) // evicts its entry
}

// An instance kept the deepest call stack of every export that had been called.
func TestIdleInstanceKeepsNoCallStacks(t *testing.T) {
	const exports = 64
	for _, frames := range []int{1, 7} {
		// Function 0 takes as many large frames as its argument says.
		funcs := []w.Func{{
			Params: w.I32, Locals: instrument.MaxFrame - 200,
			Code: localGet + "\x00" + one + i32Sub + localTee + "\x00\x04\x40" + localGet + "\x00\x10\x00" +
				end,
		}}
		for i := range exports {
			funcs = append(funcs, w.Func{
				Export: fmt.Sprint("f", i), Results: w.I32, Code: w.Const(frames) + "\x10\x00" + one,
			})
		}
		m := mustLoad(t, w.Module{Funcs: funcs}.Bytes())
		before := liveBytes()
		for i := range exports {
			f := mustBind(t, m, fmt.Sprint("f", i), int4)
			if d, _, err := f.Call([]value.Datum{}, math.MaxInt64); d.I != 1 || err != nil {
				t.Fatal(d, err)
			}
		}
		if grown := liveBytes() - before; grown > m.asSpare.bytes {
			t.Errorf("after calls of %d frames, the instance holds %d more bytes", frames, grown)
		}
	}
}
