package dml

import (
	"slices"

	"weir/app/tx"
	"weir/app/writeset"
	"weir/internal/txt"
	"weir/stream/catalog"
	"weir/stream/value"
)

// CheckChildren validates the foreign keys that reference rewritten columns of a parent table,
// immediately even if they are deferred. The work is proportional to the number of distinct
// referenced values.
func CheckChildren(s *writeset.State, parent uint32, rewritten func(column int) bool) *tx.Reject {
	j := newChecker(s, false, nil)
	for _, child := range s.Catalog().ReferredBy(parent) {
		for _, f := range child.References {
			if f.Parent != parent || f.NotValid || !slices.ContainsFunc(f.To, rewritten) {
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

// checkReferenced validates the foreign keys that reference changed columns of a table which has
// adopted the result of an UPDATE or DELETE. None of them has a referential action.
func checkReferenced(s *writeset.State, parent uint32, changed func(column int) bool) *tx.Reject {
	def := s.Catalog().ByID(parent)
	for _, child := range s.Catalog().ReferredBy(parent) {
		for _, f := range child.References {
			if f.Parent != parent || !slices.ContainsFunc(f.To, changed) {
				continue
			}
			if f.OnDelete == catalog.Restrict {
				f.Timing = catalog.Immediate
			}
			ck := newChecker(s, false, nil)
			if rej := ck.parents(s.Relation(child.ID), &f); rej != nil {
				return rej
			}
			for i := range ck.checks { // a violation is reported for the parent row
				c := &ck.checks[i]
				if vals, fits := coerceInts(c.vals, typesOf(def, f.To)); fits {
					c.vals, c.parent = vals, true
				}
			}
			if rej := ck.End(); rej != nil {
				return rej
			}
		}
	}
	return nil
}

// fit applies the type modifier of a child column to a parent's new key value. It rejects a value
// that the modifier would change, because the child would then have no parent.
func (j *Checker) fit(
	def *catalog.Relation, f *catalog.Reference, c int, d *value.Datum,
) *tx.Reject {
	t, fitted := def.Columns[c].Type, *d
	var err *value.Error
	switch {
	case d.IsNull():
		return nil
	case t.Kind == value.Numeric:
		fitted.D, err = t.FitNumeric(d.D)
	case t.Declared() && !t.Read() && t.EnumNumber() == 0:
		fitted, err = t.Fit(*d, false)
	}
	if err != nil {
		return tx.RejectSQL(err.SQLState, err.Msg)
	}
	if value.CompareNulls(fitted, *d, false) != 0 {
		return tx.RejectSQL("23503", txt.Sprintf(
			"the new key does not fit column %q of table %q, which violates foreign key constraint %q",
			def.Columns[c].Name, def.Name, f.Name))
	}
	*d = fitted
	return nil
}
