package pages

import (
	"bytes"
	"fmt"
	"math/rand/v2"
	"strings"
	"testing"

	"weir/internal/longtest"
)

func TestInnerPagesRepeatLongKeys(t *testing.T) {
	for _, c := range []struct {
		separators  bool
		length, cut int
	}{
		{false, 40_000, 40_000},
		{true, 40_000, MinSeparator},
		{true, MinSeparator, MinSeparator},
		{true, MinSeparator + 1, MinSeparator},
	} {
		var changes []Change
		for i := range 200_000 / c.length {
			key := fmt.Appendf(nil, "%03d%s", i, strings.Repeat("k", c.length-3))
			changes = append(changes, Change{key, []byte{}})
		}
		s, err := EmptyState().ApplyAs(c.separators, changes, newShelf(0))
		if err != nil {
			t.Fatal(err)
		}
		for l := range s.Leaves() {
			if len(l.Key) != c.cut {
				t.Errorf("%+v: a reference has %d bytes", c, len(l.Key))
			}
		}
	}
}

// TestSeparatorsAgainstMap begins without separators, as a network does that is upgraded. One of
// its two nodes restarts before each batch.
func TestSeparatorsAgainstMap(t *testing.T) {
	rng := rand.New(rand.NewPCG(1, 2))
	shelves, states := []*shelf{newShelf(0), newShelf(3)}, []*State{EmptyState(), EmptyState()}
	model := map[string][]byte{}
	for step := range longtest.Choose(12, 40) {
		set, deletes := map[string][]byte{}, rng.IntN(5)
		for range 1 + rng.IntN(150) {
			shared := []int{0, MinSeparator - 2, MinSeparator - 1, 9000}[rng.IntN(4)]
			key := fmt.Sprint(rng.IntN(3), strings.Repeat("3", shared), 2*rng.IntN(4),
				strings.Repeat("t", []int{0, 3000, 33_000}[rng.IntN(3)]))
			if set[key] = nil; rng.IntN(4) < deletes {
				delete(model, key)
			} else {
				set[key], model[key] = []byte{byte(step)}, []byte{byte(step)}
			}
		}
		var err error
		if states[1], err = OpenState(states[1].RootRef(), shelves[1]); err != nil {
			t.Fatal(err)
		}
		for i, k := range shelves {
			if states[i], err = states[i].ApplyAs(step > 3, batchOf(set), k); err != nil {
				t.Fatal(err)
			}
			k.end(t, true)
		}
		s, k := states[0], shelves[0]
		if s.Root() != states[1].Root() {
			t.Fatalf("step %d: a node that restarted has another root", step)
		}
		sameEntries(t, s, k, model)
		entries, at := batchOf(model), 0
		for l := range s.Leaves() {
			if at > 0 && bytes.Compare(entries[at-1].Key, l.Key) >= 0 {
				t.Fatalf("step %d: the separator of entry %d does not exceed the previous key", step, at)
			}
			at += l.Entries
		}
	}
}
