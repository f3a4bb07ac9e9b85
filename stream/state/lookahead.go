package state

import "bytes"

// aheadKeys is how many keys a lookahead finds the chunks of at a time.
const aheadKeys = 32

// lookahead finds the chunks of ascending keys, some keys before they are needed, and reads a byte
// of each cache line that a search in them will begin with. The reads do not depend on one another,
// so a processor has them under way side by side, where a search waits for one after the other: in
// a state that no cache holds, most of its time goes there.
type lookahead struct {
	v        Version
	n        int
	key      func(i int) []byte
	from, to int // the keys whose chunks are in places
	places   [aheadKeys]place
	read     byte // keeps the reads from being optimised away
}

// find returns the chunk that holds key i or would; i does not descend.
func (a *lookahead) find(i int) place {
	if i >= a.to {
		a.advance(i)
	}
	return a.places[i-a.from]
}

func (a *lookahead) advance(i int) {
	at := place{}
	if a.to > a.from {
		at = a.places[a.to-a.from-1]
	}
	a.from, a.to = i, min(a.n, i+aheadKeys)
	a.branches(at.branch)
	before := place{branch: -1}
	var bound []byte // while keys stay in one chunk: the first one of the next
	for j := a.from; j < a.to; j++ {
		if key := a.key(j); bound == nil || bytes.Compare(key, bound) >= 0 {
			was := at
			if at, bound = a.v.find(key, was), nil; at == was && a.v.at(at) != nil {
				bound = a.v.low(a.v.next(at))
			}
		}
		a.places[j-a.from] = at
	}
	for _, at := range a.places[:a.to-a.from] {
		if l := a.v.at(at); l != nil && at != before {
			a.read ^= l.base.touch(pageStart+word*chunkMax) ^ l.patch.touch(len(l.patch))
			before = at
		}
	}
}

// branches reads what the search for these keys will begin with in the branches from one on, as
// many as they are likely to go over.
func (a *lookahead) branches(from int) {
	all := a.v.branches
	n := (len(all) - from) / (a.n - a.from) * (a.to - a.from)
	if n > 2*aheadKeys { // most would not be looked at
		return
	}
	next := all[from:min(len(all), from+n+2)]
	for _, br := range next {
		a.read ^= byte(br.shared)
	}
	for _, br := range next {
		a.read ^= byte(br.links[0].lowEnd) ^ byte(br.heads[0]) ^ byte(br.heads[len(br.heads)/2])
		if len(br.lows) > 0 {
			a.read ^= br.lows[0]
		}
	}
}

const cacheLine = 64

// touch reads a byte of each cache line up to a place.
func (p page) touch(to int) (read byte) {
	for i := 0; i < min(to, len(p)); i += cacheLine {
		read ^= p[i]
	}
	return read
}

// maxTouchedKeys is the most keys for which reading all at once is faster than a binary search that
// waits for one after the other.
const maxTouchedKeys = 64

// touchKeys reads the first byte of the keys from..to-1. The result keeps the reads from being
// optimised away.
//
//go:noinline
func (p page) touchKeys(from, to int) (read byte) {
	for at, end := p.places(from), p.places(to); at < end; at += 2 * word {
		read ^= p[min(int(p.number(at)), len(p)-1)] // the last entry may be empty
	}
	return read
}
