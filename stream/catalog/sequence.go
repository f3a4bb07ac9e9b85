package catalog

import (
	"slices"

	"weir/internal/canon"
)

// Static reports whether a relation has no rows of its own and runs nowhere: a plain view, a
// sequence or a type.
func (r *Relation) Static() bool {
	return r.Kind == PlainView || r.Kind == Numbers || r.Kind == Enum
}

// Owned are the sequences that columns of a table own, in ascending order of ids.
func (c *Catalog) Owned(table uint32) (out []*Relation) {
	c.scan(len(c.byID))
	//weir:unordered the result is sorted below
	for _, r := range c.byID {
		if r.Sequence != nil && r.Sequence.Table == table && table != 0 {
			out = append(out, r)
		}
	}
	slices.SortFunc(out, func(a, b *Relation) int { return int(a.ID) - int(b.ID) })
	return out
}

// OwnedBy is the sequence that a column owns, nil if there is none.
func (c *Catalog) OwnedBy(table uint32, column int) *Relation {
	for _, r := range c.Owned(table) {
		if r.Sequence.Column == column {
			return r
		}
	}
	return nil
}

// wayComputed is the way of a column that is computed, beside those of part.Identity.
const wayComputed = 3

// appendSequence appends which columns are generated and how (column, way), and of a sequence what
// it says.
func appendSequence(b []byte, r *Relation) []byte {
	n := 0
	for _, c := range r.Columns {
		if c.Identity != NoIdentity || c.Computed {
			n++
		}
	}
	b = canon.AppendUvarint(b, uint64(n))
	for i, c := range r.Columns {
		way := byte(c.Identity)
		if c.Computed {
			way = wayComputed
		}
		if way != 0 {
			b = append(canon.AppendUvarint(b, uint64(i)), way)
		}
	}
	if r.Sequence == nil {
		return b
	}
	return r.Sequence.Append(b)
}

func readSequence(rd *canon.Reader, r *Relation) {
	for range rd.Count() {
		i, way := rd.Int(max(len(r.Columns)-1, 0)), rd.Byte()
		if way == 0 || way > wayComputed || i >= len(r.Columns) ||
			way == wayComputed && len(r.Columns[i].Default) == 0 {
			rd.Fail(canon.ErrValue)
			return
		}
		if r.Columns[i].Computed = way == wayComputed; !r.Columns[i].Computed {
			r.Columns[i].Identity = Identity(way)
		}
	}
	if r.Kind != Numbers {
		return
	}
	r.Sequence = ReadSequence(rd, MaxColumns+NumHidden)
}
