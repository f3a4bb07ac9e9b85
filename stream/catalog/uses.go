package catalog

import (
	"weir/internal/canon"
)

// Users returns all relations that would have to be dropped along with the given one: the views
// that read it, as in Dependents, and those whose SQL text names it.
//
// A plain view has no Inputs, because it is not maintained; the relations that its query reads are
// in Uses. A materialized view lists the plain views that it names in Uses, and the relations that
// those read in Inputs.
func (c *Catalog) Users(id uint32) []*Relation {
	return c.below(id, func(r *Relation) []uint32 {
		return append(r.Inputs[:len(r.Inputs):len(r.Inputs)], r.Uses...)
	})
}

func appendUses(b []byte, r *Relation) []byte {
	b = canon.AppendUvarint(canon.AppendUvarint(b, uint64(r.Oldest)), uint64(r.Number))
	b = canon.AppendUvarint(b, uint64(len(r.Uses)))
	for _, id := range r.Uses {
		b = canon.AppendU32(b, id)
	}
	return appendSequence(r.Comments.Append(b), r)
}

func readUses(rd *canon.Reader, r *Relation) {
	r.Oldest, r.Number = uint32(rd.Int(int(r.Version))), uint32(rd.Int(MaxEnums))
	for range rd.Count() {
		id := rd.U32()
		if n := len(r.Uses); n > 0 && r.Uses[n-1] >= id {
			rd.Fail(canon.ErrValue)
		}
		r.Uses = append(r.Uses, id)
	}
	r.Comments = ReadComments(rd)
	readSequence(rd, r)
}
