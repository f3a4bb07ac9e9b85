package vectorized

import (
	"math"

	"weir/stream/value"
)

// maxTableBytes bounds one hash table or sorted run, since their rows and offsets have 32 bits.
const maxTableBytes = 1 << 30

// account is the share of one data structure in the memory of a query.
type account struct {
	x     *execution
	bytes int64
}

func (a *account) set(bytes int64) {
	if d := bytes - a.bytes; d != 0 {
		a.x.memory.Add(d)
		a.x.held.Add(d)
		a.bytes = bytes
	}
}

// spills reports whether the query has somewhere to spill to, and a reason to.
func (x *execution) spills() bool { return x.TempFile != nil && x.QueryBytes > 0 }

// limit returns the memory that the query may use, given what other queries hold.
func (x *execution) limit() int64 {
	if x.TotalBytes == 0 {
		return x.QueryBytes
	}
	return min(x.QueryBytes, x.TotalBytes-(x.held.Load()-x.memory.Load()))
}

// available returns the size up to which a structure that holds own bytes may grow before it
// spills. Operators aim at half of the limit, which leaves room for copies while a structure grows.
// Beyond that each gets an eighth of the remainder, so that even a long pipeline makes progress.
func (x *execution) available(own int64) int64 {
	if !x.spills() {
		return math.MaxInt64
	}
	limit, others := x.limit(), x.memory.Load()-own
	return min(max(limit/2-others, (limit-others)/8, x.QueryBytes/256), maxTableBytes)
}

// keepsBlocks reports whether spools may keep more blocks in memory.
func (x *execution) keepsBlocks() bool { return !x.spills() || x.memory.Load() < x.limit()/4 }

// blockBytes returns the size of a spool's blocks. Each worker buffers one for each partition.
func (x *execution) blockBytes() int64 {
	const least, most = 256, 256 << 10
	if !x.spills() {
		return most
	}
	return min(max(x.QueryBytes/int64(16*fanout*len(x.workers)), least), most)
}

// sizeOf returns the memory that columns have allocated.
func sizeOf(cols ...*value.Vec) int64 {
	n := 0
	for _, v := range cols {
		n += 8*(cap(v.Nulls)+cap(v.Ints)+cap(v.Floats)) + 32*cap(v.Decs) + 16*cap(v.Ivs) +
			4*cap(v.Offs) + cap(v.Bytes) + v.WideBytes()
	}
	return int64(n)
}

// usedBy returns the size of the values in columns.
func usedBy(cols ...*value.Vec) int64 {
	n := 0
	for _, v := range cols {
		n += 8*(len(v.Ints)+len(v.Floats)) + 32*len(v.Decs) + 16*len(v.Ivs) + v.WideBytes()
		if len(v.Offs) > 0 {
			n += 4*v.Len() + int(v.Offs[v.Len()]-v.Offs[0])
		}
	}
	return int64(n)
}
