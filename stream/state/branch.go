package state

import (
	"bytes"
	"encoding/binary"
	"math/bits"
)

// Sizes of branches, in chunks.
const (
	branchMax  = 32
	branchGoal = 24
	branchMin  = 8
)

// branch is a run of chunks with their separators packed beside each other: a search reads these
// and no chunk. A separator is the chunk's first key, or a prefix of it that exceeds all earlier
// keys. The entries of a branch never change once it is made; which chunks are in memory does.
type branch struct {
	links  []link
	lows   []byte   // the separators, each cut to maxShared bytes
	long   [][]byte // nil, or those that were cut, whole. Versions of the branch share them
	shared int      // bytes that all of them start with
	heads  []uint64 // of each separator, what follows those
	size
	census census
}

// size is how much some chunks have.
type size struct {
	entries int
	bytes   int // of keys and values; a guess for chunks that were opened and not read since
	cost    int // see costOf
}

func (s *size) add(o size) {
	s.entries, s.bytes, s.cost = s.entries+o.entries, s.bytes+o.bytes, s.cost+o.cost
}

func (s *size) sub(o size) { s.add(size{-o.entries, -o.bytes, -o.cost}) }

// EntryCost is what an entry costs at least.
const EntryCost = 128

// costOf is what an entry costs with a key and a value of these lengths: its bytes in a stored
// page, and EntryCost at least. Stored pages know the cost of their children and not their bytes,
// so it is the size that a node can tell of a state that it has not read.
func costOf(key, value int) int {
	if key+value <= EntryCost-2 {
		return EntryCost
	}
	return key + value + (bits.Len(uint(key|1))+6)/7 + (bits.Len(uint(value|1))+6)/7
}

// sizeOf is the size of one entry.
func sizeOf(key, value []byte) size {
	return size{1, len(key) + len(value), costOf(len(key), len(value))}
}

// link is a chunk, with the sizes that sharing it needs to know. It fills one cache line.
type link struct {
	chunk
	bytes, cost uint32
	lowEnd      uint32 // where its separator ends in lows
	entries     uint16
	turn        uint8 // of its Runs when it was written
	used        bool  // CLOCK reference bit: a key was sought since the hand last passed
}

func newLink(c chunk, s size, turn uint8) link {
	return link{
		chunk: c, entries: uint16(s.entries), bytes: uint32(s.bytes), cost: uint32(s.cost), turn: turn,
	}
}

func (l *link) size() size { return size{int(l.entries), int(l.bytes), int(l.cost)} }

// oversized reports whether the chunk is a single long entry.
func (l *link) oversized() bool { return l.cost > chunkBytes && l.entries == 1 }

// low returns the separator of chunk i.
func (br *branch) low(i int) []byte {
	if br.long != nil && br.long[i] != nil {
		return br.long[i]
	}
	from, to := uint32(0), br.links[i].lowEnd
	if i > 0 {
		from = br.links[i-1].lowEnd
	}
	return br.lows[from:to:to]
}

// newBranch makes a branch of links whose separators are lows. It retains the long ones.
func newBranch(links []link, lows [][]byte) *branch {
	br := &branch{links: append([]link(nil), links...), heads: make([]uint64, len(links))}
	n := 0
	for _, low := range lows {
		n += min(len(low), maxShared)
	}
	br.lows = make([]byte, 0, n)
	br.shared = common(lows[0], lows[len(lows)-1])
	for i := range br.links {
		l := &br.links[i]
		br.add(l.size())
		br.heads[i] = head(lows[i][br.shared:])
		br.lows = append(br.lows, lows[i][:min(len(lows[i]), maxShared)]...)
		l.lowEnd = uint32(len(br.lows))
		if len(lows[i]) > maxShared {
			if br.long == nil {
				br.long = make([][]byte, len(links))
			}
			br.long[i] = lows[i]
		}
	}
	return br
}

// common is how many bytes a and b both start with, up to maxShared.
func common(a, b []byte) int {
	n := min(len(a), len(b), maxShared)
	for i := range n {
		if a[i] != b[i] {
			return i
		}
	}
	return n
}

// head is the first eight bytes of a key as a number that compares like them, as far as they go.
func head(key []byte) uint64 {
	if len(key) >= 8 {
		return binary.BigEndian.Uint64(key)
	}
	var b [8]byte
	copy(b[:], key)
	return binary.BigEndian.Uint64(b[:])
}

// find returns the chunk that holds key or would: the last one, from on, whose separator is not
// above it, or from itself.
func (br *branch) find(key []byte, from int) int {
	if from+1 >= len(br.links) {
		return from
	}
	n := min(len(key), br.shared)
	switch c := bytes.Compare(key[:n], br.lows[:n]); {
	case c < 0 || c == 0 && n < br.shared:
		return from
	case c > 0:
		return len(br.links) - 1
	}
	h := head(key[n:])
	lo, hi := from+1, len(br.links)
	if br.heads[lo] > h { // sorted batches mostly stay near
		return from
	}
	for lo < hi {
		mid := (lo + hi) / 2
		if br.heads[mid] < h || br.heads[mid] == h && bytes.Compare(br.low(mid), key) <= 0 {
			lo = mid + 1
		} else {
			hi = mid
		}
	}
	return lo - 1
}
