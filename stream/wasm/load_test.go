package wasm

import (
	"math"
	"runtime"
	"strings"
	"testing"

	"weir/stream/value"
	w "weir/stream/wasm/wasmtest"
)

// TestLoadingIsBounded checks that hostile modules are refused before the engine translates them,
// and that the largest accepted one allocates no more than its work says.
func TestLoadingIsBounded(t *testing.T) {
	allocated := func(code []byte) (bytes, work int64, err *value.Error) {
		var before, after runtime.MemStats
		runtime.ReadMemStats(&before)
		_, work, err = Load(code, math.MaxInt64)
		runtime.ReadMemStats(&after)
		return int64(after.TotalAlloc - before.TotalAlloc), work, err
	}
	large := hostileLoads(250 << 10)
	for _, name := range []string{"NaNs", "branches", "nesting", "live variables", "wide blocks"} {
		if bytes, _, err := allocated(large[name].Bytes()); stateOf(err) != "54000" || bytes > 32<<20 {
			t.Errorf("%s: %v after %d bytes", name, err, bytes)
		}
	}
	bytes, work, err := allocated(hostileLoads(50 << 10)["NaNs"].Bytes())
	if err != nil || work < MaxLoadWork*9/10 || bytes > 500*work {
		t.Errorf("%v after %d units and %d bytes", err, work, bytes)
	}
}

func TestMaxLoadWork(t *testing.T) {
	// Two bytes of a custom section cost one unit.
	padded := func(n int64) (int64, *value.Error) {
		m := w.Module{Data: []string{"\x01" + w.Sized(repeat("d", 210_000))}, Memories: pages(64)}
		m.Extra = "\x00" + w.Sized(repeat("\x00", 20_000+2*int(n)))
		m.Funcs = make([]w.Func, 400)
		_, work, err := Load(m.Bytes(), math.MaxInt64)
		return work, err
	}
	base, err := padded(0)
	if err != nil {
		t.Fatal(err)
	}
	if work, err := padded(MaxLoadWork - base); err != nil || work != MaxLoadWork {
		t.Errorf("at the limit: %d units, %v", work, err)
	}
	_, err = padded(MaxLoadWork - base + 1)
	if stateOf(err) != "54000" || !strings.Contains(err.Msg, "250000") {
		t.Errorf("above the limit: %v", err)
	}
}
