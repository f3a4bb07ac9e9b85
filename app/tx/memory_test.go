package tx

import (
	"runtime"
	"slices"
	"testing"

	weirv1 "weir/proto/weir/v1"
)

// The cache of verified transactions also holds those that strangers have signed.
func TestMemoryCoversTinyOperations(t *testing.T) {
	live := func() int {
		var m runtime.MemStats
		runtime.GC()
		runtime.GC() // this one empties the pools
		runtime.ReadMemStats(&m)
		return int(m.HeapAlloc)
	}
	for name, s := range map[string]*weirv1.Statement{
		"statements": {Sql: "x"},
		"paths":      {Sql: "x", Path: slices.Repeat([]string{"s"}, MaxPath)},
		"numbers":    {Sql: "x", Numbers: slices.Repeat([]*weirv1.Numbers{{Sequence: 1}}, 16)},
	} {
		op := &weirv1.Operation{Kind: &weirv1.Operation_Statement{Statement: s}}
		raw := signHeader(t, testHeader(slices.Repeat([]*weirv1.Operation{op}, 10_000)...), nil)
		before := live()
		decoded, err := Decode(raw, DefaultLimits())
		if err != nil {
			t.Fatal(err)
		}
		if used := live() - before; used > 3*decoded.Memory()/2 {
			t.Errorf("%s: %d bytes, estimated at %d", name, used, decoded.Memory())
		} else {
			t.Logf("%s: %d bytes encoded, %d decoded", name, len(raw), used)
		}
	}
}
