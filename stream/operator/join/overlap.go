package join

import (
	"encoding/binary"
	"math/bits"

	"weir/stream/operator"
	"weir/stream/state"
)

// In a join on ranges, the rows of a key are ordered by the level of their span, which is the bit
// length of Hi - Lo, and then by Lo and Hi. The spans of one level that reach a position start less
// than 2^level before it, so a probe reads one interval of each level that has rows. Elements have
// level 0, where that interval holds only matches. At other levels a probe also passes over the
// spans that end less than their own length before it.

// spanKeyBytes is the length of a span in a key.
const spanKeyBytes = 17

func appendSpan(dst []byte, level int, s Span) []byte {
	dst = binary.BigEndian.AppendUint64(append(dst, byte(level)), s.Lo)
	return binary.BigEndian.AppendUint64(dst, s.Hi)
}

func readSpan(b []byte) (level int, s Span) {
	return int(b[0]), Span{binary.BigEndian.Uint64(b[1:]), binary.BigEndian.Uint64(b[9:])}
}

func (s Span) level() int { return bits.Len64(s.Hi - s.Lo) }

// meetOverlapping is meet for a join on ranges: it reads the rows that have the key of an entry and
// a span that overlaps the entry's.
func (s *side) meetOverlapping(f *found, d operator.Keyed, v state.Version, visit visitor) {
	d.Prefetch(v)
	var last, target []byte
	lo, hi := 0, 0 // rows of f for the last key and span
	for _, at := range d.Order {
		group := d.Group(at)
		head := d.Entries.Key(at)[:len(group)+spanKeyBytes]
		first := string(head) != string(last)
		if first {
			_, own := readSpan(head[len(group):])
			target = append(target[:0], head...)
			last, lo = head, len(f.weights)
			s.readOverlapping(f, v.Cursor(), target[:len(group)], own)
			hi = len(f.weights)
		}
		visit(at, lo, hi, first)
	}
}

// readOverlapping reads the rows of a group whose spans overlap own. It writes behind the end of
// group.
func (s *side) readOverlapping(f *found, cur state.Cursor, group []byte, own Span) {
	seek := func(level int, lo uint64) {
		f.ctx.Again(0)
		cur.Seek(appendSpan(group, level, Span{lo, own.Lo}))
	}
	for seek(0, own.Lo); ; {
		k, stored, ok := cur.Under(group)
		if !ok {
			return
		}
		level, other := readSpan(k[len(group):])
		switch earliest := own.Lo - min(own.Lo, 1<<level-1); {
		case other.Lo > own.Hi:
			seek(level+1, 0)
		case other.Hi < own.Lo:
			seek(level, max(other.Lo, earliest))
		default:
			s.read(f, len(group)+spanKeyBytes, k, stored)
			cur.Next()
		}
	}
}
