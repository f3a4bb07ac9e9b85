package dml

import (
	"fmt"
	"slices"

	"weir/app/tx"
	"weir/app/writeset"
	"weir/stream/catalog"
	"weir/stream/value"
)

// Children validates the foreign keys that refer to rewritten columns of a parent, at once even if
// they are deferred. The work grows with the distinct values that the children refer to.
func Children(s *writeset.State, parent uint32, rewritten func(column int) bool) *tx.Reject {
	j := newConstraint(s, false, nil)
	for _, child := range s.Catalog().ReferredBy(parent) {
		for _, f := range child.References {
			if f.Parent != parent || !slices.ContainsFunc(f.To, rewritten) {
				continue
			}
			f.Timing = catalog.Immediate
			if rej := j.parents(s.Relation(child.ID), &f); rej != nil {
				return rej
			}
		}
	}
	return j.End()
}

// fit gives the new key of a parent the type modifier of a child's column. A key that the modifier
// changes would leave the child without a parent.
func (j *Judge) fit(def *catalog.Relation, f *catalog.Reference, c int, d *value.Datum) *tx.Reject {
	t, fitted := def.Columns[c].Type, *d
	var err *value.Error
	switch {
	case d.IsNull():
		return nil
	case t.Kind == value.Numeric && t.Precision > 0:
		fitted.D, err = d.D.Rescale(t.Precision, t.Scale)
	case t.Declared() && !t.Read() && t.EnumNumber() == 0:
		fitted, err = t.Fit(*d, false)
	}
	if err != nil {
		return tx.RejectSQL(err.SQLState, err.Msg)
	}
	if value.CompareNulls(fitted, *d, false) != 0 {
		return tx.RejectSQL("23503", fmt.Sprintf(
			"the new key does not fit column %q of table %q, which violates foreign key constraint %q",
			def.Columns[c].Name, def.Name, f.Name))
	}
	*d = fitted
	return nil
}
