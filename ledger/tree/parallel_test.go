package tree

import (
	"bytes"
	"math/rand/v2"
	"sync"
	"testing"

	"weir/internal/stages"
)

func concurrentTask() *stages.Task {
	return stages.Start(func(n int, f func(int)) {
		var all sync.WaitGroup
		for i := range n {
			all.Go(func() { f(i) })
		}
		all.Wait()
	}, nil)
}

// wideBatch writes about every step-th key of a range, and deletes the given percentage of them. A
// few values are large.
func wideBatch(r *rand.Rand, from, to, step, deletes int) (batch []Change) {
	for i := from; i < to; i += 1 + r.IntN(step) {
		c := Change{Key: userKey(i)}
		if size := 1 + r.IntN(20); r.IntN(100) >= deletes {
			if r.IntN(500) == 0 {
				size = r.IntN(2*LeafBytes) + 1
			}
			c.Value = bytes.Repeat([]byte{byte(r.Int())}, size)
		}
		batch = append(batch, c)
	}
	return batch
}

// TestSubtasksChangeNothing compares trees that are written and hashed in parallel with serial
// ones, also where whole subtrees vanish and their neighbours are joined.
func TestSubtasksChangeNothing(t *testing.T) {
	const space = 60_000
	for _, shape := range []Shape{ByCount, BySize} {
		r, task := rand.New(rand.NewPCG(1, uint64(shape))), concurrentTask()
		serial, parallel := New(), New()
		for round := range 24 {
			from := r.IntN(space)
			batch := wideBatch(r, from, from+r.IntN(space-from), 1+r.IntN(2), 97+r.IntN(4))
			switch round % 6 {
			case 0:
				batch = wideBatch(r, 0, space, 1, 0)
			case 1, 4:
				batch = wideBatch(r, 0, space, 40, 40)
			}
			serial = mustApplyAs(t, serial, shape, batch)
			var err error
			if parallel, err = parallel.ApplyWith(task, shape, batch); err != nil {
				t.Fatal(err)
			}
			if round%5 == 1 { // the next batch meets unhashed pages
				continue
			}
			if serial.Root() != parallel.RootWith(task) || serial.Replaced() != parallel.Replaced() ||
				serial.Superseded() != parallel.Superseded() {
				t.Fatalf("shape %d, round %d: the trees differ", shape, round)
			}
			if round%2 == 0 {
				serial, parallel = serial.Seal(), parallel.Seal()
			}
		}
	}
}

// TestLookUp compares the values and footprints of lookups with those of plain searches.
func TestLookUp(t *testing.T) {
	r := rand.New(rand.NewPCG(2, 2))
	for _, space := range []int{5, 40_000} {
		tr := mustApplyAs(t, New(), BySize, wideBatch(r, 0, space, 2, 0))
		lookups := make([]Lookup, 3000)
		for i := range lookups {
			lookups[i].Key = userKey(r.IntN(space + 10))
		}
		tr.LookUp(concurrentTask(), lookups)
		plain, mixed, known := tr.NewPathSet(), tr.NewPathSet(), 0
		for i, l := range lookups {
			var got int64
			if l.Known() && i%4 > 0 {
				got, known = mixed.AddKnown(&l), known+1
			} else {
				got = mixed.Add(l.Key)
			}
			if want := plain.Add(l.Key); got != want {
				t.Fatalf("%q adds %d bytes, want %d", l.Key, got, want)
			}
			tr.ProbeSorted([][]byte{l.Key}, func(_ int, want []byte) {
				if l.Known() && (!bytes.Equal(l.Value, want) || (l.Value == nil) != (want == nil)) {
					t.Fatalf("%q has %x, want %x", l.Key, l.Value, want)
				}
			})
		}
		if known < len(lookups)/2 {
			t.Errorf("only %d results are known", known)
		}
	}
}

func TestLookUpValueLimit(t *testing.T) {
	tr := mustApplyAs(t, New(), BySize, []Change{
		{userKey(0), make([]byte, lookupValueBytes)}, {userKey(1), make([]byte, lookupValueBytes+1)},
	})
	lookups := []Lookup{{Key: userKey(0)}, {Key: userKey(1)}}
	if tr.LookUp(nil, lookups); !lookups[0].Known() || lookups[1].Known() {
		t.Errorf("known: %v, %v", lookups[0].Known(), lookups[1].Known())
	}
}
