package tree

import (
	"encoding/binary"
	"math/rand/v2"
	"slices"
	"testing"
)

func numbered(t *testing.T, n int) *Tree {
	changes := make([]Change, n)
	for i := range changes {
		changes[i] = Change{Key: binary.BigEndian.AppendUint32([]byte{0x10}, uint32(i)), Value: []byte{1}}
	}
	tr, err := New().Apply(changes)
	if err != nil {
		t.Fatal(err)
	}
	return tr
}

func TestEstimateLen(t *testing.T) {
	for _, n := range []int{0, 7, 500, 50_000} {
		got := int(numbered(t, n).EstimateLen())
		if n <= 500 && got != n || got < n*3/4 || got > n*5/4 {
			t.Errorf("estimated %d entries of %d", got, n)
		}
	}
}

func TestSampledLeavesAreDistinctAndSpread(t *testing.T) {
	const entries, parts = 50_000, 10
	tr, seen := numbered(t, entries), map[uint32]bool{}
	var perPart [parts]int
	tr.SampleLeaves(40, func(lo, hi []byte) bool {
		tr.Scan(lo, hi, func(key, _ []byte) bool {
			i := binary.BigEndian.Uint32(key[1:])
			if seen[i] {
				t.Fatalf("entry %d was sampled twice", i)
			}
			seen[i] = true
			perPart[i/(entries/parts)]++
			return true
		})
		return true
	})
	for part, n := range perPart {
		if n == 0 || n > len(seen)/4 {
			t.Errorf("part %d has %d of %d sampled entries", part, n, len(seen))
		}
	}
}

func TestScanBackwardReversesScan(t *testing.T) {
	const entries = 3000
	tr, r := numbered(t, entries), rand.New(rand.NewPCG(1, 2))
	bound := func() []byte {
		if r.IntN(8) == 0 {
			return nil
		}
		return binary.BigEndian.AppendUint32([]byte{0x10}, r.Uint32N(entries+10))
	}
	for range 200 {
		lo, hi, most := bound(), bound(), 1+r.IntN(entries)
		var got, want []string
		tr.Scan(lo, hi, func(key, _ []byte) bool { want = append(want, string(key)); return true })
		tr.ScanBackward(lo, hi, func(key, _ []byte) bool {
			got = append(got, string(key))
			return len(got) < most
		})
		if slices.Reverse(want); !slices.Equal(got, want[:min(most, len(want))]) {
			t.Fatalf("%x to %x, at most %d: got %d entries of %d", lo, hi, most, len(got), len(want))
		}
	}
}
