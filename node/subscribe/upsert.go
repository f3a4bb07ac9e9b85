package subscribe

import (
	"weir/stream/batch"
	"weir/stream/value"
)

// The values of weir_state.
const (
	stateUpsert = "upsert"
	stateDelete = "delete"
)

// upserts merges the old and the new row of a key into one upsert, even if they are in different
// chunks.
type upserts struct {
	*resultFormat
	old *batch.Batch // retraction at the end of the previous chunk, whose new row may follow
}

// rows returns one result row for each key that a chunk changes, or nil if there are no changes.
func (u *upserts) rows(p *Chunk) *batch.Batch {
	b := p.Rows
	switch none := b == nil || b.Len == 0; { // an empty batch may lack columns too
	case none && u.old == nil:
		return nil
	case none:
		b, u.old = u.old, nil
	case u.old != nil:
		b, u.old = batch.Concat(u.types, u.old, b), nil
	}
	var sel []int32
	for i := range b.Len {
		switch last := i+1 == b.Len; {
		case b.Weight(i) > 0:
		case last && !p.Complete:
			u.old = b.Select([]int32{int32(i)})
			continue
		case !last && b.Weight(i+1) > 0 && u.sameKey(b, i):
			continue
		}
		sel = append(sel, int32(i))
	}
	return u.states(p.Height, b, sel)
}

// sameKey reports whether rows i and i+1 have the same key.
func (u *upserts) sameKey(b *batch.Batch, i int) bool {
	for _, c := range u.visible[:u.key] {
		if !value.Equal(b.Cols[c].Datum(i), b.Cols[c].Datum(i+1)) {
			return false
		}
	}
	return true
}

// states returns the selected rows with their weir_state. In deletions, all but the key columns are
// NULL.
func (u *upserts) states(height int64, b *batch.Batch, sel []int32) *batch.Batch {
	states := value.NewVec(value.Of(value.Text), len(sel))
	for _, s := range sel {
		if b.Weight(int(s)) > 0 {
			states.AppendBytes([]byte(stateUpsert))
		} else {
			states.AppendBytes([]byte(stateDelete))
		}
	}
	cols := append(u.head(height, len(sel)), states)
	for at, c := range u.visible {
		if at < u.key {
			cols = append(cols, b.Cols[c].Gather(sel))
			continue
		}
		v := value.NewVec(b.Cols[c].Type, len(sel))
		for _, s := range sel {
			if b.Weight(int(s)) > 0 {
				v.AppendFrom(b.Cols[c], int(s))
			} else {
				v.AppendNull()
			}
		}
		cols = append(cols, v)
	}
	return batch.New(cols)
}
