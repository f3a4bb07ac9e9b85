package tree

import (
	"errors"
	"reflect"
	"runtime"
	"testing"
	"weak"

	"pgregory.net/rapid"

	"weir/ledger/proof"
)

func eachLeaf(r *Ref, visit func(*Ref)) {
	if r.Level() == 0 {
		visit(r)
		return
	}
	for _, kid := range r.Page().kids {
		eachLeaf(kid, visit)
	}
}

type unreadable struct{}

func (unreadable) Load(*Ref) (*Page, error) { return nil, errors.New("an oversized leaf was read") }

func TestShortEntriesDoNotReadLongNeighbours(t *testing.T) {
	const n = 200
	var long []Change
	for i := range n {
		long = append(long, Change{userKey(40 * i), make([]byte, LeafBytes)})
	}
	rapid.Check(t, func(rt *rapid.T) {
		tr, model := mustApplyAs(rt, New(), BySize, long), map[string][]byte{}
		tr.Root()
		eachLeaf(tr.root, func(r *Ref) {
			if r.Oversized() {
				r.Stored(Loc{Batch: 1}, unreadable{})
				r.Evict()
			}
		})
		for range 8 {
			m := drawBatch(rt, 40*n)
			for _, c := range long {
				delete(m, string(c.Key))
			}
			for k, v := range m {
				m[k], model[k] = v[:min(len(v), 20)], v[:min(len(v), 20)]
			}
			// ApplyAs would read all pages to check them, under the build tag invariants.
			tr = tr.apply(nil, BySize, sortedBatch(m))
			tr.Root()
		}
		gap := 40 * rapid.IntRange(0, n-1).Draw(rt, "gap")
		var keys, want, probed, forward, backward [][]byte
		for i := gap + 1; i < gap+40; i++ {
			if keys = append(keys, userKey(i)); model[string(userKey(i))] != nil {
				want = append(want, userKey(i))
			}
		}
		tr.ProbeSorted(keys, func(i int, value []byte) {
			if value != nil {
				probed = append(probed, keys[i])
			}
		})
		tr.Scan(userKey(gap+1), userKey(gap+40), func(key, _ []byte) bool {
			forward = append(forward, key)
			return true
		})
		tr.ScanBackward(userKey(gap+1), userKey(gap+40), func(key, _ []byte) bool {
			backward = append([][]byte{key}, backward...)
			return true
		})
		if got := [][][]byte{probed, forward, backward}; !reflect.DeepEqual(got,
			[][][]byte{want, want, want}) {
			rt.Fatalf("got %q, want %q", got, want)
		}
	})
}

// Leaves of one entry have no node of their own in the Merkle tree.
func TestProofsOverLeavesOfOneEntry(t *testing.T) {
	rapid.Check(t, func(rt *rapid.T) {
		const space = 300
		trees := []*Tree{New()}
		for range rapid.IntRange(2, 5).Draw(rt, "batches") {
			next := mustApplyAs(rt, trees[len(trees)-1], BySize, sortedBatch(drawBatch(rt, space)))
			next.Root()
			trees = append(trees, next)
		}
		a, b := trees[rapid.IntRange(1, len(trees)-2).Draw(rt, "old")], trees[len(trees)-1]
		from := rapid.IntRange(0, space).Draw(rt, "from")
		lo, hi := userKey(from), userKey(rapid.IntRange(from, space).Draw(rt, "to"))
		check := func(what string, got, want any, err error) {
			if err != nil || !reflect.DeepEqual(got, want) {
				rt.Fatalf("the %s differs: %v", what, err)
			}
		}

		raw, _ := b.ProveDifference(a, lo, hi)
		changes, err := proven(raw, a.Root(), b.Root(), lo, hi)
		check("difference", append([]proof.Change(nil), changes...), truth(a, b, lo, hi), err)

		raw, _ = b.ProveRange(lo, hi)
		size, err := b.RangeSize(lo, hi, ProofMax)
		check("size", size, len(raw), err)
		var scanned []proof.Entry
		b.Scan(lo, hi, func(k, v []byte) bool {
			scanned = append(scanned, proof.Entry{Key: k, Value: v})
			return true
		})
		p, err := proof.DecodeRange(raw)
		check("encoding", nil, nil, err)
		rows, err := p.Verify(b.Root(), lo, hi)
		check("range", append([]proof.Entry(nil), rows...), scanned, err)

		n := 0
		b.Parts(lo, hi, func(p Part) bool { n += p.Len(); return true })
		check("count", n, len(scanned), nil)

		key, _ := b.ProveKey(lo)
		value, err := key.Verify(b.Root(), lo)
		b.ProbeSorted([][]byte{lo}, func(_ int, want []byte) { check("value", value, want, err) })
	})
}

// Versions 1 and 2 must keep their hashes.
func TestShapeByCountJoinsALongSurvivor(t *testing.T) {
	var all, gone []Change
	for i := range 3000 {
		all = append(all, Change{userKey(i), []byte{1}})
		if i == 1500 {
			all[i].Value = make([]byte, LeafBytes)
		} else if i >= 400 && i < 2600 {
			gone = append(gone, Change{Key: userKey(i)})
		}
	}
	eachLeaf(mustApply(t, mustApply(t, New(), all), gone).root, func(r *Ref) {
		if r.entries() < MinFill {
			t.Errorf("the leaf at %q has %d entries", r.first, r.entries())
		}
	})
}

func TestEvictingALeafFreesIt(t *testing.T) {
	tr := mustApply(t, New(), []Change{{userKey(1), make([]byte, 1000)}})
	body := weak.Make(&tr.root.Page().body[0])
	tr.root.Stored(Loc{Batch: 1}, unreadable{})
	tr.root.Evict()
	if runtime.GC(); body.Value() != nil {
		t.Errorf("the leaf at %q is still in memory", tr.root.first)
	}
	runtime.KeepAlive(tr)
}

func TestLeafIsOversizedAboveLeafBytes(t *testing.T) {
	key := userKey(1)
	for size, want := range map[int]bool{LeafBytes: false, LeafBytes + 1: true} {
		value := make([]byte, size-fieldLen(key)-2)
		tr, got := mustApplyAs(t, New(), BySize, []Change{{key, value}}), false
		eachLeaf(tr.root, func(r *Ref) { got = got || r.Oversized() })
		if got != want || tr.EstimateLen() != 1 {
			t.Errorf("%d bytes: oversized %v, %d entries", size, got, tr.EstimateLen())
		}
	}
}

func TestSingleAppendsFillLeavesAfterALongEntry(t *testing.T) {
	tr, leaves := mustApplyAs(t, New(), BySize, []Change{{userKey(0), make([]byte, LeafBytes)}}), 0
	for i := range 1000 {
		tr = mustApplyAs(t, tr, BySize, []Change{{userKey(i + 1), []byte{1}}})
	}
	if eachLeaf(tr.root, func(*Ref) { leaves++ }); leaves > 1000/MinFill {
		t.Errorf("%d leaves", leaves)
	}
}
