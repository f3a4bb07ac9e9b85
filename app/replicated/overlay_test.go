package replicated

import (
	"bytes"
	"fmt"
	"maps"
	"slices"
	"testing"

	"pgregory.net/rapid"

	_ "weir/internal/fixedseed"
	"weir/stream/state"
)

// sortedMap is a sorted list that serves as the base of an overlay.
type sortedMap []state.Change

func (m sortedMap) ProbeSorted(keys [][]byte, visit func(int, []byte)) {
	for i, k := range keys {
		at, ok := slices.BinarySearchFunc(m, k, func(c state.Change, k []byte) int {
			return bytes.Compare(c.Key, k)
		})
		if ok {
			visit(i, m[at].Value)
		} else {
			visit(i, nil)
		}
	}
}

func (m sortedMap) Scan(lo, hi []byte, visit func(k, v []byte) bool) {
	for _, c := range m {
		if bytes.Compare(c.Key, lo) >= 0 && (hi == nil || bytes.Compare(c.Key, hi) < 0) {
			if !visit(c.Key, c.Value) {
				return
			}
		}
	}
}

func fromMap(m map[string]string) (out sortedMap) {
	for _, k := range slices.Sorted(maps.Keys(m)) {
		out = append(out, state.Change{Key: []byte(k), Value: []byte(m[k])})
	}
	return out
}

// TestOverlayAgainstMap applies the same writes and undos to an overlay and to a plain map.
func TestOverlayAgainstMap(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		key := rapid.SampledFrom([]string{"a", "b", "c", "d", "e", "f"})
		val := rapid.SampledFrom([]string{"1", "2", "3"})
		base := rapid.MapOf(key, val).Draw(t, "base")
		o, want := NewOverlay(fromMap(base)), maps.Clone(base)
		for step := range rapid.IntRange(0, 8).Draw(t, "steps") {
			saved, mark := maps.Clone(want), o.Mark()
			if rapid.Bool().Draw(t, "hints") {
				o.ExpectAscending(2)
				o.HintAppend([]byte(key.Draw(t, "from")))
			}
			for range rapid.IntRange(0, 4).Draw(t, fmt.Sprint("writes", step)) {
				k := key.Draw(t, "key")
				if rapid.Bool().Draw(t, "get") && string(o.Get([]byte(k))) != want[k] {
					t.Fatalf("%q is not %q", k, want[k])
				}
				if rapid.Bool().Draw(t, "delete") {
					o.Set([]byte(k), nil)
					delete(want, k)
				} else {
					v := val.Draw(t, "value")
					o.Set([]byte(k), []byte(v))
					want[k] = v
				}
			}
			if rapid.Bool().Draw(t, "undo") {
				o.Undo(mark)
				want = saved
			}
		}
		checkOverlay(t, o, base, want)
	})
}

func checkOverlay(t *rapid.T, o *Overlay, base, want map[string]string) {
	net := o.Net() // before a scan, which would apply the queued writes
	lo, hi := []byte("b"), []byte("e")
	var got, wanted []string
	o.Scan(lo, hi, func(k, v []byte) bool { got = append(got, string(k)+string(v)); return true })
	for _, k := range slices.Sorted(maps.Keys(want)) {
		if k >= "b" && k < "e" {
			wanted = append(wanted, k+want[k])
		}
	}
	if !slices.Equal(got, wanted) {
		t.Fatalf("scan %v, want %v", got, wanted)
	}
	got = nil
	o.ScanBackward(lo, hi, func(k, v []byte) bool {
		got = append(got, string(k)+string(v))
		return true
	})
	if slices.Reverse(got); !slices.Equal(got, wanted) {
		t.Fatalf("backward scan, reversed: %v, want %v", got, wanted)
	}
	after := maps.Clone(base)
	for _, c := range net {
		if c.Value == nil {
			if _, ok := after[string(c.Key)]; !ok {
				t.Fatalf("net deletes %q, which base does not hold", c.Key)
			}
			delete(after, string(c.Key))
		} else {
			if after[string(c.Key)] == string(c.Value) {
				t.Fatalf("net writes %q again", c.Key)
			}
			after[string(c.Key)] = string(c.Value)
		}
	}
	if !maps.Equal(after, want) {
		t.Fatalf("net gives %v, want %v", after, want)
	}
}

// countingMap counts the entries that its scans visit.
type countingMap struct {
	sortedMap
	visited *int
}

func (m countingMap) Scan(lo, hi []byte, visit func(k, v []byte) bool) {
	m.sortedMap.Scan(lo, hi, func(k, v []byte) bool {
		*m.visited++
		return visit(k, v)
	})
}

func numberedKey(i int) string { return fmt.Sprintf("%04d", i) }

// TestScansSkipDeletedRanges is a regression test: each scan iterated over all rows that the block
// had deleted, without charge.
func TestScansSkipDeletedRanges(t *testing.T) {
	const rows, scans = 5000, 100
	base, visited := map[string]string{}, 0
	for i := range rows {
		base[numberedKey(i)] = "v"
	}
	o := NewOverlay(countingMap{fromMap(base), &visited})
	for i := range rows {
		o.Set([]byte(numberedKey(i)), nil)
	}
	for i := range scans {
		mark, found := o.Mark(), 0
		o.Set([]byte(numberedKey(37*i)), []byte("back"))
		o.Scan(nil, nil, func(_, _ []byte) bool { found++; return true })
		if o.Undo(mark); found != 1 {
			t.Fatalf("scan %d finds %d rows", i, found)
		}
	}
	if visited > rows+scans*4*gapKeys {
		t.Errorf("%d scans over %d deleted rows visited %d", scans, rows, visited)
	}
}

// TestGapsAgainstMap mixes range deletions, writes, undos and scans.
func TestGapsAgainstMap(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		const keys = 150
		key, base := rapid.IntRange(0, keys), map[string]string{}
		for i, step := 0, rapid.IntRange(1, 3).Draw(t, "step"); i < keys; i += step {
			base[numberedKey(i)] = "base"
		}
		o, want := NewOverlay(fromMap(base)), maps.Clone(base)
		mark, saved := 0, maps.Clone(base)
		t.Repeat(map[string]func(*rapid.T){
			"delete": func(t *rapid.T) {
				for i, to := key.Draw(t, "from"), key.Draw(t, "to"); i < to; i++ {
					o.Set([]byte(numberedKey(i)), nil)
					delete(want, numberedKey(i))
				}
			},
			"write": func(t *rapid.T) {
				k := numberedKey(key.Draw(t, "key"))
				if rapid.Bool().Draw(t, "queued") {
					o.Queue([]byte(k), []byte("new"))
				} else {
					o.Set([]byte(k), []byte("new"))
				}
				want[k] = "new"
			},
			"mark": func(*rapid.T) { mark, saved = o.Mark(), maps.Clone(want) },
			"undo": func(*rapid.T) { o.Undo(mark); want = maps.Clone(saved) },
			"scan": func(t *rapid.T) {
				lo, hi := []byte(numberedKey(key.Draw(t, "lo"))), []byte(numberedKey(key.Draw(t, "hi")))
				if rapid.Bool().Draw(t, "all") {
					lo, hi = nil, nil
				}
				list := func(r state.Reader) (out []string) {
					r.Scan(lo, hi, func(k, v []byte) bool { out = append(out, string(k)+string(v)); return true })
					return out
				}
				if got, wanted := list(o), list(fromMap(want)); !slices.Equal(got, wanted) {
					t.Fatalf("scan %v, want %v", got, wanted)
				}
			},
		})
	})
}
