package state

import (
	"bytes"
	"cmp"
	"encoding/binary"
)

// page is packed entries in ascending key order, immutable once it is made. It has no pointers, so
// the garbage collector does not look into it.
//
//	entries | where      | what all keys | heads | places of key 0, value 0, | key 0, value 0,
//	        | places are | start with    |       | key 1, ..., end           | key 1, ...
//
// A head is what follows in a key: a search reads heads, which lie together, and a key only if its
// head is that of the key sought. Places count bytes from the start of the page.
type page []byte

const (
	word      = 4        // bytes of a number, a head, and a place
	pageStart = 2 * word // bytes before what all keys start with
)

// number is the little-endian number at a place of the page.
func (p page) number(at int) uint32 { return binary.LittleEndian.Uint32(p[at : at+word : at+word]) }

func (p page) len() int {
	if len(p) == 0 {
		return 0
	}
	return int(p.number(0))
}

// places is where the place of key i is, in a page that has entries.
func (p page) places(i int) int { return int(p.number(word)) + 2*word*i }

// start is the place of key i; for the number of entries, the end.
func (p page) start(i int) uint32 { return p.number(p.places(i)) }

func (p page) entry(i int) (key, value []byte) {
	places := p[p.places(i):][:3*word]
	from, mid, to := places.number(0), places.number(word), places.number(2*word)
	return p[from:mid:mid], p[mid:to:to]
}

func (p page) key(i int) []byte {
	key, _ := p.entry(i)
	return key
}

func (p page) value(i int) []byte {
	_, value := p.entry(i)
	return value
}

// seek returns the first entry of p, from on, whose key is not below key, and whether it is key.
func (p page) seek(key []byte, from int) (i int, found bool) {
	n := p.len()
	if from >= n {
		return from, false
	}
	heads := p.places(0) - word*n
	shared := p[pageStart:heads]
	rest := min(len(key), len(shared))
	switch c := bytes.Compare(key[:rest], shared[:rest]); {
	case c > 0:
		return n, false
	case c < 0 || rest < len(shared):
		return from, false
	}
	h, lo, hi := head32(key[rest:]), from, n
	if from > 0 { // the next key of a batch that found the one before here: steps double
		hi = from
		for step := 1; hi < n; step *= 2 {
			c := p.compare(heads, hi, h, key)
			if c == 0 {
				return hi, true
			}
			if c > 0 {
				break
			}
			lo, hi = hi+1, hi+step
		}
		hi = min(hi, n)
	} else if lo, hi = p.tied(heads, n, h); hi-lo > 2 && hi-lo <= maxTouchedKeys {
		p.touchKeys(lo, hi)
	}
	for lo < hi {
		mid := int(uint(lo+hi) / 2)
		if c := p.compare(heads, mid, h, key); c == 0 {
			return mid, true
		} else if c < 0 {
			lo = mid + 1
		} else {
			hi = mid
		}
	}
	return lo, false
}

// tied returns the range of the n entries whose head is h.
func (p page) tied(heads, n int, h uint32) (lo, hi int) {
	for hi = n; lo < hi; {
		if mid := int(uint(lo+hi) / 2); p.number(heads+word*mid) < h {
			lo = mid + 1
		} else {
			hi = mid
		}
	}
	for hi < n && p.number(heads+word*hi) == h {
		hi++
	}
	return lo, hi
}

// compare compares key i, first by its head, with a key of head h.
func (p page) compare(heads, i int, h uint32, key []byte) int {
	if c := cmp.Compare(p.number(heads+word*i), h); c != 0 {
		return c
	}
	return bytes.Compare(p.key(i), key)
}

// head32 is the first four bytes of a key as a number that compares like them, as far as they go.
func head32(key []byte) uint32 {
	if len(key) >= word {
		return binary.BigEndian.Uint32(key)
	}
	var b [word]byte
	copy(b[:], key)
	return binary.BigEndian.Uint32(b[:])
}

// is tells whether p and q are one page.
func (p page) is(q page) bool {
	return len(p) == len(q) && (len(p) == 0 || &p[0] == &q[0])
}

// equal compares n entries of p from i with those of q from j: their bytes, then where they lie.
func (p page) equal(i int, q page, j, n int) bool {
	if !bytes.Equal(p[p.start(i):p.start(i+n)], q[q.start(j):q.start(j+n)]) {
		return false
	}
	a, b := p.places(i), q.places(j)
	shift := q.number(b) - p.number(a)
	for k := range 2*n + 1 {
		if q.number(b+word*k)-p.number(a+word*k) != shift {
			return false
		}
	}
	return true
}

// newPage returns a page with room for n entries of size bytes, and where its heads and places go.
func newPage(shared []byte, n, size int) (p page, heads, places int) {
	heads = pageStart + len(shared)
	places = heads + word*n
	p = make(page, places+word*(2*n+1)+size)
	binary.LittleEndian.PutUint32(p, uint32(n))
	binary.LittleEndian.PutUint32(p[word:], uint32(places))
	copy(p[pageStart:], shared)
	return p, heads, places
}

// pack makes a page of entries, of which there is one at least, unless one has no value or they
// exceed chunkBytes.
func pack(entries []Change) (_ page, _ size, ok bool) {
	bytes, cost := 0, 0
	for i := range entries {
		e := &entries[i]
		bytes, cost = bytes+len(e.Key)+len(e.Value), cost+costOf(len(e.Key), len(e.Value))
		if e.Value == nil || bytes > chunkBytes {
			return nil, size{}, false
		}
	}
	s := size{entries: len(entries), bytes: bytes, cost: cost}
	shared := common(entries[0].Key, entries[len(entries)-1].Key)
	p, heads, places := newPage(entries[0].Key[:shared], len(entries), s.bytes)
	at := len(p) - s.bytes
	for i := range entries {
		e := &entries[i]
		binary.LittleEndian.PutUint32(p[heads+word*i:], head32(e.Key[shared:]))
		binary.LittleEndian.PutUint32(p[places+2*word*i:], uint32(at))
		at += copy(p[at:], e.Key)
		binary.LittleEndian.PutUint32(p[places+2*word*i+word:], uint32(at))
		at += copy(p[at:], e.Value)
	}
	binary.LittleEndian.PutUint32(p[places+2*word*len(entries):], uint32(at))
	return p, s, true
}

// draft is entries that have no page yet.
type draft struct {
	ends []uint32 // of key 0, value 0, key 1, ... in data; the first is 0, the start
	data []byte
}

func (d *draft) len() int { return len(d.ends) / 2 }

func (d *draft) reset() { d.ends, d.data = d.ends[:0], d.data[:0] }

func (d *draft) begin() {
	if len(d.ends) == 0 {
		d.ends = append(d.ends, 0)
	}
}

// add adds an entry, whose value follows a mark, if there is one.
func (d *draft) add(key, mark, value []byte) {
	d.begin()
	d.data = append(d.data, key...)
	mid := uint32(len(d.data))
	d.data = append(append(d.data, mark...), value...)
	d.ends = append(d.ends, mid, uint32(len(d.data)))
}

// copy adds entries from..to-1 of p: their bytes at once, as they lie next to each other.
func (d *draft) copy(p page, from, to int) {
	if from == to {
		return
	}
	d.begin()
	first := p.start(from)
	shift := uint32(len(d.data)) - first
	d.data = append(d.data, p[first:p.start(to)]...)
	places := p[p.places(from)+word : p.places(to)+word]
	for ; len(places) > 0; places = places[word:] {
		d.ends = append(d.ends, binary.LittleEndian.Uint32(places)+shift)
	}
}

// key returns key i.
func (d *draft) key(i int) []byte { return d.data[d.ends[2*i]:d.ends[2*i+1]] }

// size is that of the first n entries.
func (d *draft) size(n int) size {
	s := size{entries: n, bytes: int(d.ends[2*n])}
	for ends := d.ends[:2*n+1]; len(ends) > 2; ends = ends[2:] {
		s.cost += costOf(int(ends[1]-ends[0]), int(ends[2]-ends[1]))
	}
	return s
}

// cut makes a page of the first n entries, of which there is one at least, and keeps the rest.
func (d *draft) cut(n int) page {
	shared, size := d.key(0), d.ends[2*n]
	shared = shared[:common(shared, d.key(n-1))]
	p, heads, places := newPage(shared, n, int(size))
	start := uint32(len(p)) - size
	for i := range n {
		from, to := int(d.ends[2*i])+len(shared), int(d.ends[2*i+1])
		binary.LittleEndian.PutUint32(p[heads+word*i:], head32(d.data[from:to]))
	}
	for i, end := range d.ends[:2*n+1] {
		binary.LittleEndian.PutUint32(p[places+word*i:], end+start)
	}
	copy(p[start:], d.data[:size])
	if n == d.len() {
		d.reset()
		return p
	}
	rest := d.ends[2*n:]
	for i, end := range rest {
		d.ends[i] = end - size
	}
	d.ends = d.ends[:len(rest)]
	d.data = d.data[:copy(d.data, d.data[size:])]
	return p
}
