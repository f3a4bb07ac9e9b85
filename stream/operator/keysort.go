package operator

import (
	"bytes"
	"encoding/binary"
	"slices"
)

// item is an entry that is being sorted: up to eight bytes of its key as a number, and where it is.
type item struct {
	head uint64
	at   int32
}

// headsFrom is from how many entries on they are sorted by heads.
const headsFrom = 5

// sight is how many bytes of the keys one round of the sort looks at. The arena has room for as
// many behind its last key, so that they can be read whatever the length of a key is.
const sight = 32

// Sorted returns the entries in key order; equal keys keep the order of rows.
func (e *Entries) Sorted() []int32 {
	order := make([]int32, e.Len())
	for i := range order {
		order[i] = int32(i)
	}
	e.Sort(order, 0)
	return order
}

// Sort puts some entries, which ascend and share the first skip bytes, in the order of their keys.
func (e *Entries) Sort(order []int32, skip int) {
	e.Arena, e.items = slices.Grow(e.Arena, sight), Resize(e.items, 2*len(order))
	items := e.items[:len(order)]
	for i, at := range order {
		items[i].at = at
	}
	e.sortFrom(items, e.items[len(order):], skip)
	for i, it := range items {
		order[i] = it.at
	}
}

// sortFrom sorts items, which are in the order of their rows and share the first skip bytes of
// their keys: by the next eight bytes in which any two differ, then each run of items that are
// equal in those by the rest. Most bytes of a key are tags, or the high bytes of numbers, and are
// passed over. tmp is memory for as many items.
func (e *Entries) sortFrom(items, tmp []item, skip int) {
	if e.ctx != nil && len(items) >= watchEvery {
		e.ctx.CheckInterrupt()
	}
	if len(items) < headsFrom {
		e.sortFew(items, skip)
		return
	}
	var room [8]uint8
	places, seen := e.differing(room[:0], items, skip)
	for len(places) == 0 {
		if seen == 0 { // keys that end here come first
			items = e.withoutEnded(items, tmp, skip)
		}
		if skip += seen; len(items) < 2 {
			return
		}
		places, seen = e.differing(places, items, skip)
	}
	e.heads(items, skip, places)
	sortByHead(items, tmp[:len(items)])
	for i := 0; i < len(items); {
		j := i + 1
		for j < len(items) && items[j].head == items[i].head {
			j++
		}
		if j-i > 1 {
			e.sortFrom(items[i:j], tmp, skip+seen)
		}
		i = j
	}
}

// sortFew sorts by comparing keys.
func (e *Entries) sortFew(items []item, skip int) {
	for i := 1; i < len(items); i++ {
		it, j := items[i], i
		key := e.Key(it.at)[skip:]
		for ; j > 0 && bytes.Compare(e.Key(items[j-1].at)[skip:], key) > 0; j-- {
			items[j] = items[j-1]
		}
		items[j] = it
	}
}

// ahead are the bytes of the arena from a place of a key on, and how many of them are of the key.
func (e *Entries) ahead(at int32, skip int) (_ *[sight]byte, own int) {
	from := skip
	if at > 0 {
		from += int(e.ends[at-1])
	}
	return (*[sight]byte)(e.Arena[from : from+sight]), int(e.ends[at]) - from
}

func word(b []byte) uint64 { return binary.LittleEndian.Uint64(b) }

// differing appends the first places, eight at most and counted from skip, at which some keys
// differ. In all other bytes up to seen they are equal, and none is shorter.
func (e *Entries) differing(places []uint8, items []item, skip int) (_ []uint8, seen int) {
	first, _ := e.ahead(items[0].at, skip)
	f0, f1, f2, f3 := word(first[:]), word(first[8:]), word(first[16:]), word(first[24:])
	var d0, d1, d2, d3 uint64
	seen = sight
	for _, it := range items {
		k, own := e.ahead(it.at, skip)
		d0, d1 = d0|(f0^word(k[:])), d1|(f1^word(k[8:]))
		d2, d3 = d2|(f2^word(k[16:])), d3|(f3^word(k[24:]))
		seen = min(seen, own)
	}
	differs := [...]uint64{d0, d1, d2, d3}
	for p := range seen {
		if byte(differs[p/8]>>(p%8*8)) == 0 {
			continue
		}
		if len(places) == 8 {
			return places, p
		}
		places = append(places, uint8(p))
	}
	return places, seen
}

// heads gives each item the bytes of its key at some places.
func (e *Entries) heads(items []item, skip int, places []uint8) {
	for i := range items {
		k, _ := e.ahead(items[i].at, skip)
		h := uint64(0)
		for _, p := range places {
			h = h<<8 | uint64(k[p%sight])
		}
		items[i].head = h
	}
}

// withoutEnded moves the items whose keys have no more than skip bytes to the front, and returns
// the others.
func (e *Entries) withoutEnded(items, tmp []item, skip int) []item {
	ended, rest := items[:0], tmp[:0]
	for _, it := range items {
		if len(e.Key(it.at)) == skip {
			ended = append(ended, it)
		} else {
			rest = append(rest, it)
		}
	}
	copy(items[len(ended):], rest)
	return items[len(ended):]
}
