package agg

import (
	"encoding/binary"

	"weir/stream/fn/aggregates"
	"weir/stream/value"
)

var counting = keep(&state{
	make: func(value.Type) Linear { return &counts{} },
}, aggregates.CountStar, aggregates.Count)

// counts is the state of count.
type counts struct {
	local []int64
	now   int64
}

// Reset implements Linear.
func (l *counts) Reset(groups int) { l.local = zeroed(l.local, groups) }

// Add implements Linear.
func (l *counts) Add(in *Input) {
	if in.Filter != nil && in.Arg == nil && in.Extra == nil {
		// A branch on the filter would often be mispredicted.
		for i, g := range in.Of {
			w := in.weight(i)
			if in.Filter.Ints[i] == 0 {
				w = 0
			}
			l.local[g] += w
		}
		return
	}
	for i, g := range in.Of {
		if in.takes(i) {
			l.local[g] += in.weight(i)
		}
	}
}

// AddRow implements Linear.
func (l *counts) AddRow(_, _ *value.Vec, _ int, w int64, g int32) { l.local[g] += w }

// Load implements Linear.
func (l *counts) Load(b []byte) []byte {
	l.now = 0
	if b == nil {
		return nil
	}
	l.now, b = cutVarint(b)
	return b
}

// Merge implements Linear.
func (l *counts) Merge(g int32) { l.now += l.local[g] }

// Append implements Linear.
func (l *counts) Append(dst []byte) []byte { return binary.AppendVarint(dst, l.now) }

// Result implements Linear.
func (l *counts) Result(aggregates.ID, value.Type) (value.Datum, *value.Error) {
	return value.NewInt8(l.now), nil
}

// CountOf returns the count that a Linear has in hand, or nil if it is not a plain count. Reading
// it is much cheaper than Result.
func CountOf(l Linear) *int64 {
	if c, ok := l.(*counts); ok {
		return &c.now
	}
	return nil
}

func cutVarint(b []byte) (int64, []byte) {
	v, n := binary.Varint(b)
	return v, b[n:]
}

func cutUvarint(b []byte) (uint64, []byte) {
	v, n := binary.Uvarint(b)
	return v, b[n:]
}

// zeroed returns n zeros in the memory of s if it has room.
func zeroed[T any](s []T, n int) []T {
	if cap(s) < n {
		return make([]T, n, n+n/4)
	}
	s = s[:n]
	clear(s)
	return s
}
