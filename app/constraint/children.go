package constraint

import (
	"slices"

	"weir/app/staged"
	"weir/app/tx"
	"weir/stream/catalog/part"
)

// Children validates the foreign keys that refer to rewritten columns of a parent, at once even if
// they are deferred. The work grows with the distinct values that the children refer to.
func Children(s *staged.State, parent uint32, rewritten func(column int) bool) *tx.Reject {
	j := New(s, false, nil)
	for _, child := range s.Catalog().ReferredBy(parent) {
		for _, f := range child.References {
			if f.Parent != parent || !slices.ContainsFunc(f.To, rewritten) {
				continue
			}
			f.Timing = part.Immediate
			if rej := j.parents(s.Relation(child.ID), &f); rej != nil {
				return rej
			}
		}
	}
	return j.End()
}
