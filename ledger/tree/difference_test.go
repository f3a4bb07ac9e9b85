package tree

import (
	"bytes"
	"errors"
	"fmt"
	"math/rand"
	"slices"
	"strings"
	"testing"
	"time"

	"weir/internal/cputime"
	"weir/ledger/proof"
)

// randomBatch returns n random changes to keys below space. A third of them are deletions.
func randomBatch(r *rand.Rand, n, space int) []Change {
	batch := map[int]Change{}
	for range n {
		i := r.Intn(space)
		c := Change{Key: differenceKey(i)}
		if r.Intn(3) > 0 {
			c.Value = fmt.Appendf(nil, "%d", r.Intn(5))
		}
		batch[i] = c
	}
	var out []Change
	for i := range space {
		if c, ok := batch[i]; ok {
			out = append(out, c)
		}
	}
	return out
}

func differenceKey(i int) []byte { return fmt.Appendf(nil, "\x10%06d", i) }

// truth returns the changes that Diff finds between two trees within a range.
func truth(a, b *Tree, lo, hi []byte) (out []proof.Change) {
	Diff(a, b, func(k, v, w []byte) bool {
		if bytes.Compare(k, lo) >= 0 && (hi == nil || bytes.Compare(k, hi) < 0) {
			out = append(out, proof.Change{Key: k, Old: v, New: w})
		}
		return true
	})
	return out
}

func proven(raw []byte, old, next proof.Hash, lo, hi []byte) ([]proof.Change, error) {
	d, err := proof.DecodeDifference(raw)
	if err != nil {
		return nil, err
	}
	return d.Verify(old, next, lo, hi)
}

// pair returns two random trees that are several blocks apart.
func pair(tb testing.TB, r *rand.Rand, space int) (a, b *Tree) {
	a = mustApply(tb, New(), randomBatch(r, r.Intn(2*space), space))
	a.Root()
	b = a
	for range 1 + r.Intn(4) {
		b = mustApply(tb, b, randomBatch(r, r.Intn(1+r.Intn(200)), space))
		b.Root()
	}
	return a, b
}

// TestDifference compares proofs with Diff over random trees, batches and bounds. It also mutates
// each proof: an accepted mutant would be a second encoding or a wrong answer.
func TestDifference(t *testing.T) {
	r := rand.New(rand.NewSource(1))
	changes, altered := 0, 0
	for range 150 {
		space := 1 + r.Intn(1+r.Intn(2000))
		a, b := pair(t, r, space)
		if r.Intn(4) == 0 {
			a, b = b, a // from the newer tree to the older
		}
		for range 4 {
			var lo, hi []byte
			from := r.Intn(space)
			if r.Intn(4) > 0 {
				lo = differenceKey(from)
			}
			if r.Intn(4) > 0 {
				hi = differenceKey(from + r.Intn(space))
			}
			raw, err := b.ProveDifference(a, lo, hi)
			if err != nil {
				t.Fatal(err)
			}
			want := truth(a, b, lo, hi)
			got, err := proven(raw, a.Root(), b.Root(), lo, hi)
			if err != nil || fmt.Sprint(got) != fmt.Sprint(want) {
				t.Fatalf("%q to %q of %d: %v\n%q\n%q", lo, hi, space, err, got, want)
			}
			changes += len(got)
			for range 8 {
				mutant := mutate(r, raw)
				if bytes.Equal(mutant, raw) {
					continue
				}
				altered++
				if _, err := proven(mutant, a.Root(), b.Root(), lo, hi); !errors.Is(err, proof.ErrInvalid) {
					t.Fatalf("a changed proof is accepted, or not refused as invalid: %v", err)
				}
			}
		}
	}
	t.Logf("%d changes, %d altered proofs refused", changes, altered)
}

// TestRangeSize compares the estimate with the length of the proof, and checks that estimation
// stops early.
func TestRangeSize(t *testing.T) {
	r := rand.New(rand.NewSource(2))
	for range 100 {
		space := 1 + r.Intn(1+r.Intn(3000))
		a, _ := pair(t, r, space)
		from := r.Intn(space)
		lo, hi := differenceKey(from), differenceKey(from+r.Intn(space))
		if r.Intn(4) == 0 {
			lo, hi = nil, nil
		}
		raw, err := a.ProveRange(lo, hi)
		if err != nil {
			t.Fatal(err)
		}
		for _, most := range []int{len(raw), len(raw) + 1, 1 << 30} {
			if n, err := a.RangeSize(lo, hi, most); n != len(raw) || err != nil {
				t.Fatalf("%q to %q of %d: %d, %v, want %d", lo, hi, space, n, err, len(raw))
			}
		}
		if n, err := a.RangeSize(lo, hi, len(raw)-1); n < len(raw) || err != nil {
			t.Fatalf("%d is not above %d: %v", n, len(raw)-1, err)
		}
	}
	if _, err := New().RangeSize([]byte{2}, []byte{1}, 1); !errors.Is(err, ErrBounds) {
		t.Error(err)
	}
}

func mutate(r *rand.Rand, raw []byte) []byte {
	b := bytes.Clone(raw)
	at := r.Intn(len(b))
	end := min(len(b), at+[]int{1, 2, 33, 34, 1 + r.Intn(80)}[r.Intn(5)])
	switch r.Intn(4) {
	case 0:
		b[at] ^= 1 << r.Intn(8)
	case 1:
		b[at] = byte(r.Intn(8))
	case 2:
		b = append(b[:at], b[end:]...)
	case 3:
		b = append(append(bytes.Clone(b[:end]), raw[at:end]...), raw[end:]...)
	}
	return b
}

// spoil is a dishonest ProveDifference that expands equal subtrees or claims that different ones
// are equal.
func spoil(old, next *Tree, lo, hi []byte, open, equal func() bool) []byte {
	lo, hi, _ = userBounds(lo, hi)
	bounds := proof.DifferenceBounds(old.Root(), next.Root(), lo, hi)
	a := newDifferenceWriter(old, nil, bounds, lo, hi)
	b := newDifferenceWriter(next, a, bounds, lo, hi)
	for {
		x, y := a.next(), b.next()
		switch {
		case x == nil && y == nil:
			return slices.Concat([]byte{bounds}, a.w.Bytes(), b.w.Bytes())
		case x == nil:
			b.expand()
		case y == nil:
			a.expand()
		case *x.hash() == *y.hash() && !open(), *x.hash() != *y.hash() && equal():
			a.w.Opaque(x.hash())
			b.w.Same()
			a.pop()
			b.pop()
		default:
			order := firstToExpand(x, y)
			if order <= 0 {
				a.expand()
			}
			if order >= 0 {
				b.expand()
			}
		}
	}
}

// TestDifferenceHasOneEncoding expands unchanged subtrees to any depth. Such proofs are truthful,
// but must be rejected as non-canonical.
func TestDifferenceHasOneEncoding(t *testing.T) {
	r := rand.New(rand.NewSource(3))
	second := 0
	for range 700 {
		space := 2 + r.Intn(200)
		a, b := pair(t, r, space)
		lo, hi := differenceKey(r.Intn(space)), differenceKey(space)
		raw, err := b.ProveDifference(a, lo, hi)
		if err != nil {
			t.Fatal(err)
		}
		part := 1 + r.Intn(20)
		other := spoil(a, b, lo, hi, func() bool { return r.Intn(part) == 0 }, never)
		if bytes.Equal(raw, other) {
			continue
		}
		second++
		if _, err := proven(other, a.Root(), b.Root(), lo, hi); !errors.Is(err, proof.ErrInvalid) {
			t.Fatalf("a second encoding: %v\n%x\n%x", err, raw, other)
		}
	}
	if second < 150 {
		t.Errorf("only %d second encodings", second)
	}
}

func never() bool { return false }

// TestDifferenceLies tries the forgeries that a node could send to a reader that has the old rows
// and has verified both roots.
func TestDifferenceLies(t *testing.T) {
	r := rand.New(rand.NewSource(4))
	told := map[string]int{}
	for range 400 {
		space := 20 + r.Intn(300)
		a, b := pair(t, r, space)
		from := r.Intn(space)
		lo, hi := differenceKey(from), differenceKey(from+r.Intn(space))
		want := truth(a, b, lo, hi)
		refused := func(lie string, raw []byte, old proof.Hash) {
			told[lie]++
			if got, err := proven(raw, old, b.Root(), lo, hi); !errors.Is(err, proof.ErrInvalid) {
				t.Fatalf("%s: %v %q", lie, err, got)
			}
		}
		if len(want) > 0 {
			left := want[r.Intn(len(want))]
			c := mustApply(t, b, []Change{{Key: left.Key, Value: left.Old}})
			c.Root()
			raw, err := c.ProveDifference(a, lo, hi)
			if err != nil {
				t.Fatal(err)
			}
			refused("one change left out", raw, a.Root())
			once := true
			raw = spoil(a, b, lo, hi, never, func() bool {
				lie := once && r.Intn(8) == 0
				once = once && !lie
				return lie
			})
			if !once {
				refused("a changed subtree passed off as equal", raw, a.Root())
			}
			root := b.Root()
			raw = append(append([]byte{0, 0}, root[:]...), 5)
			refused("unchanged, which it is not", raw, a.Root())
		}
		raw, err := b.ProveDifference(a, lo, hi)
		if err != nil {
			t.Fatal(err)
		}
		older := mustApply(t, a, []Change{{Key: differenceKey(space), Value: []byte("older")}})
		refused("another old root", raw, older.Root())

		l, h := differenceKey(r.Intn(space)), differenceKey(space+r.Intn(9))
		got, err := proven(raw, a.Root(), b.Root(), l, h)
		if told["other bounds"]++; err == nil && fmt.Sprint(got) != fmt.Sprint(truth(a, b, l, h)) {
			t.Fatalf("a proof of %q to %q passes for %q to %q", lo, hi, l, h)
		}
	}
	if len(told) != 5 {
		t.Errorf("told only %v", told)
	}
}

// TestDifferenceMax checks that a proof of exactly the maximum size succeeds, and that one byte
// more fails.
func TestDifferenceMax(t *testing.T) {
	old := New()
	old.Root()
	var batch []Change
	for i := range 16 {
		value := make([]byte, proof.DifferenceMax/16-200)
		batch = append(batch, Change{Key: differenceKey(i), Value: value})
	}
	prove := func() ([]byte, *Tree, error) {
		next := mustApply(t, old, batch)
		next.Root()
		raw, err := next.ProveDifference(old, nil, nil)
		return raw, next, err
	}
	raw, _, err := prove()
	if err != nil {
		t.Fatal(err)
	}
	for missing := proof.DifferenceMax - len(raw); missing > 0; {
		for i := range batch {
			n := min(missing, ValueMax-len(batch[i].Value))
			batch[i].Value, missing = append(batch[i].Value, make([]byte, n)...), missing-n
		}
	}
	raw, next, err := prove()
	if err != nil || len(raw) != proof.DifferenceMax {
		t.Fatalf("%d bytes, %v", len(raw), err)
	}
	if got, err := proven(raw, old.Root(), next.Root(), nil, nil); err != nil || len(got) != 16 {
		t.Fatal(len(got), err)
	}
	if _, err := proof.DecodeDifference(append(raw, 0)); !errors.Is(err, proof.ErrInvalid) ||
		!strings.Contains(err.Error(), "more than") {
		t.Error(err)
	}
	last := &batch[15]
	last.Value = append(last.Value, 0)
	if _, _, err := prove(); !errors.Is(err, ErrProofTooLarge) {
		t.Errorf("a byte more: %v", err)
	}
}

func BenchmarkDifference(b *testing.B) {
	for _, keys := range []int{100_000, 1_000_000} {
		old := benchTree(b, keys)
		for _, changes := range []int{1, 100, 1000} {
			r := rand.New(rand.NewSource(1))
			batch, part := make([]Change, changes), keys/changes
			for i := range batch {
				batch[i] = benchChange(2*(i*part+r.Intn(part)), 1)
			}
			next := mustApply(b, old, batch)
			next.Root()
			raw, err := next.ProveDifference(old, nil, nil)
			if err != nil {
				b.Fatal(err)
			}
			name := fmt.Sprintf("keys=%d/changes=%d/", keys, changes)
			b.Run(name+"prove", func(b *testing.B) {
				start := cputime.Now()
				for b.Loop() {
					if _, err := next.ProveDifference(old, nil, nil); err != nil {
						b.Fatal(err)
					}
				}
				perChange(b, start, changes)
				beside := len(raw) - changes*(1+1+17+1+80)
				b.ReportMetric(float64(beside)/float64(changes), "B/change")
			})
			b.Run(name+"verify", func(b *testing.B) {
				start := cputime.Now()
				for b.Loop() {
					got, err := proven(raw, old.Root(), next.Root(), nil, nil)
					if err != nil || len(got) != changes {
						b.Fatal(len(got), err)
					}
				}
				perChange(b, start, changes)
			})
		}
	}
}

// perChange reports CPU time, which is less sensitive to machine load than wall-clock time.
func perChange(b *testing.B, start time.Duration, changes int) {
	used := cputime.Now() - start
	b.ReportMetric(float64(used.Nanoseconds())/1e3/float64(b.N*changes), "cpu-us/change")
}
