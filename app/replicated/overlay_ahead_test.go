package replicated

import (
	"bytes"
	"fmt"
	"math/rand/v2"
	"reflect"
	"testing"

	"weir/internal/stages"
	"weir/ledger"
	"weir/ledger/tree"
	"weir/protocol"
	"weir/stream/batch"
)

// TestLookAheadChangesNothing compares the values, charges and net changes of overlays with and
// without announced keys, of which some are repeated, skipped or interleaved with others.
func TestLookAheadChangesNothing(t *testing.T) {
	const space = 4000
	key := func(i int) []byte { return fmt.Appendf(nil, "\x10%05d", i) }
	var rows []tree.Change
	for i := 0; i < space; i += 2 {
		rows = append(rows, tree.Change{Key: key(i), Value: []byte{byte(i % 3)}})
	}
	base, err := tree.New().Apply(rows)
	if err != nil {
		t.Fatal(err)
	}
	var budgets [2]*batch.Budget
	var overlays [2]*Overlay
	for i := range overlays {
		budgets[i], overlays[i] = (&batch.Budget{Left: 1 << 30}).Meter(), NewOverlay(base)
		overlays[i].ChargeTo(&budgets[i])
		overlays[i].MeterPages(NewPageMeter(&protocol.Rules{}, &budgets[i]), ledger.Unit{})
	}
	r, task := rand.New(rand.NewPCG(1, 1)), stages.Start(nil, nil)
	for range 10 {
		lookups, at := make([]tree.Lookup, 300), 0
		for i := range lookups {
			at = (at + r.IntN(2)*r.IntN(space)) % space
			lookups[i].Key = key(at)
		}
		overlays[1].LookAhead(task, lookups)
		for _, l := range lookups {
			if r.IntN(200) == 0 {
				l.Key = key(r.IntN(space))
			}
			want, got := overlays[0].Get(l.Key), overlays[1].Get(l.Key)
			value := [][]byte{nil, {0}, {1}}[r.IntN(3)]
			overlays[0].Set(l.Key, value)
			overlays[1].Set(l.Key, value)
			if !bytes.Equal(got, want) || *budgets[0] != *budgets[1] {
				t.Fatalf("%q: %x with %+v, want %x with %+v", l.Key, got, budgets[1], want, budgets[0])
			}
		}
	}
	if !reflect.DeepEqual(overlays[0].Net(), overlays[1].NetWith(task)) {
		t.Error("the net changes differ")
	}
}
