package pages

import (
	"errors"
	"fmt"
	"slices"
	"testing"

	"pgregory.net/rapid"
)

// counting is a keeper that stores pages in a map and counts the fetches of each.
type counting struct {
	pages   map[Loc][]byte
	fetched map[Loc]int
}

func (s *counting) Fetch(loc Loc) ([]byte, bool, error) {
	s.fetched[loc]++
	return s.pages[loc], false, nil
}

func (s *counting) FetchInto(b []byte, loc Loc) ([]byte, bool, error) {
	stored, same, err := s.Fetch(loc)
	return append(b, stored...), same, err
}

func (s *counting) Put(stored []byte) Loc {
	loc := Loc{Batch: 1, Seq: uint32(len(s.pages))}
	s.pages[loc] = stored
	return loc
}

func (s *counting) Orphan(Loc) {}

func (s *counting) Each(n int, f func(i int)) {
	for i := n - 1; i >= 0; i-- {
		f(i)
	}
}

// TestRead checks that each Want gets its entries wherever it starts and ends, also across more
// than readLeaves leaves, and that only leaves that may contain them are read.
func TestRead(t *testing.T) {
	const n = 300 * 192
	key := func(i int) []byte { return fmt.Appendf(nil, "%06d", i) }
	all := make([]Change, n)
	for i := range all {
		all[i] = Change{Key: key(2*i + 1), Value: []byte{byte(i)}}
	}
	k := &counting{pages: map[Loc][]byte{}}
	s, err := EmptyState().Apply(all, k)
	if err != nil {
		t.Fatal(err)
	}
	rapid.Check(t, func(t *rapid.T) {
		var wants []Want
		var first, got []int
		gap := rapid.SampledFrom([]int{0, 200, 20_000, 20_000}).Draw(t, "gap")
		skip := rapid.IntRange(0, gap)
		for at := skip.Draw(t, "at"); at < n; at += skip.Draw(t, "on") {
			w := Want{From: key(2*at + len(wants)%2), Entries: min(n-at, 1+(at*31+gap)%256)}
			if first, at = append(first, at), at+w.Entries; len(wants)%3 > 0 {
				w.Below = key(2 * at)
			}
			wants = append(wants, w)
		}
		k.fetched, got = map[Loc]int{}, make([]int, len(wants))
		err := s.Read(k, wants, func(i int, key, value []byte) {
			if e := all[first[i]+got[i]]; !slices.Equal(e.Key, key) || !slices.Equal(e.Value, value) {
				t.Fatalf("entry %d from %s on is %s", got[i], wants[i].From, key)
			}
			got[i]++
		})
		for i, w := range wants {
			if err != nil || got[i] != w.Entries {
				t.Fatalf("%d of %d entries from %s on: %v", got[i], w.Entries, w.From, err)
			}
		}
		fetches := 0
		for _, n := range k.fetched {
			fetches += n
		}
		if len(k.fetched) > 3*len(wants) || fetches > len(k.fetched)+3 {
			t.Fatalf("%d fetches of %d leaves for %d wants", fetches, len(k.fetched), len(wants))
		}
	})
}

// TestOpenAndScanInParallel checks that a keeper with parallel reads yields the same state and
// entries, that a scan that stops early reads at most twice what it visited, and that corruption is
// reported when the scan reaches it.
func TestOpenAndScanInParallel(t *testing.T) {
	all := make([]Change, 600*192)
	for i := range all {
		all[i] = Change{Key: fmt.Appendf(nil, "%06d", i), Value: []byte{byte(i)}}
	}
	k := &counting{pages: map[Loc][]byte{}, fetched: map[Loc]int{}}
	made, err := EmptyState().Apply(all, k)
	if err != nil {
		t.Fatal(err)
	}
	s, err := OpenState(made.RootRef(), k)
	if err != nil || s.root.level() != 2 {
		t.Fatal(err)
	}
	scan := func(stop int) (n int, err error) {
		clear(k.fetched)
		err = s.Scan(k, func(key, value []byte) bool {
			if !slices.Equal(key, all[n].Key) || !slices.Equal(value, all[n].Value) {
				t.Fatalf("entry %d is %s", n, key)
			}
			n++
			return n < stop
		})
		return n, err
	}
	for _, stop := range []int{1, 5000, len(all)} {
		if n, err := scan(stop); n != stop || err != nil || len(k.fetched) > 2*stop/192+1 {
			t.Errorf("%d of %d entries, of %d leaves: %v", n, stop, len(k.fetched), err)
		}
	}
	second := &s.root.kid.refs[1]
	k.pages[second.kid.refs[0].loc][9] ^= 1
	if n, err := scan(len(all)); n != int(s.root.kid.refs[0].entries) || !errors.Is(err, ErrInvalid) {
		t.Errorf("%d entries before a damaged leaf: %v", n, err)
	}
	k.pages[second.loc][9] ^= 1
	if _, err := OpenState(made.RootRef(), k); !errors.Is(err, ErrInvalid) {
		t.Errorf("a damaged inner page: %v", err)
	}
}
