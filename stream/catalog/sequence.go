package catalog

import (
	"weir/internal/canon"
)

// Static reports whether r is a plain view, a sequence or an enum. These store no rows and are not
// maintained by the engine.
func (r *Relation) Static() bool {
	return r.Kind == PlainView || r.Kind == Numbers || r.Kind == Enum
}

// Owned returns the sequences owned by the columns of a table, in ascending order of ids.
func (c *Catalog) Owned(table uint32) (out []*Relation) {
	c.scan(len(c.byID))
	for _, r := range *c.ordered {
		if r.Sequence != nil && r.Sequence.Table == table && table != 0 {
			out = append(out, r)
		}
	}
	return out
}

// OwnedBy returns the sequence owned by a column, or nil if there is none.
func (c *Catalog) OwnedBy(table uint32, column int) *Relation {
	for _, r := range c.Owned(table) {
		if r.Sequence.Column == column {
			return r
		}
	}
	return nil
}

// generatedStored marks a stored generated column in the encoding. The lower values are those of
// Identity.
const generatedStored = 3

// appendSequence encodes which columns are generated and how, followed by the sequence parameters
// if r is a sequence.
func appendSequence(b []byte, r *Relation) []byte {
	n := 0
	for _, c := range r.Columns {
		if c.Identity != NoIdentity || c.Computed {
			n++
		}
	}
	b = canon.AppendUvarint(b, uint64(n))
	for i, c := range r.Columns {
		how := byte(c.Identity)
		if c.Computed {
			how = generatedStored
		}
		if how != 0 {
			b = append(canon.AppendUvarint(b, uint64(i)), how)
		}
	}
	if r.Sequence == nil {
		return b
	}
	return r.Sequence.Append(b)
}

func readSequence(rd *canon.Reader, r *Relation) {
	for range rd.Count() {
		i, how := rd.Int(max(len(r.Columns)-1, 0)), rd.Byte()
		if how == 0 || how > generatedStored || i >= len(r.Columns) ||
			how == generatedStored && len(r.Columns[i].Default) == 0 {
			rd.Fail(canon.ErrValue)
			return
		}
		if r.Columns[i].Computed = how == generatedStored; !r.Columns[i].Computed {
			r.Columns[i].Identity = Identity(how)
		}
	}
	if r.Kind != Numbers {
		return
	}
	r.Sequence = ReadSequence(rd, MaxColumns+NumHidden)
}
