package dml

import (
	"bytes"
	"slices"

	"weir/app/replicated"
	"weir/app/table"
	"weir/app/tx"
	"weir/app/writeset"
	"weir/internal/invariant"
	"weir/internal/txt"
	"weir/protocol/legacy"
	"weir/stream/catalog"
	"weir/stream/value"
)

// Fill builds the entries of the constraints that were added since the definition old, and
// validates the existing rows, of which there may be at most table.StatementRows.
func Fill(s *writeset.State, old *catalog.Relation, rel *replicated.Relation) *tx.Reject {
	f := Filler{s: s, def: rel.Def}
	moved := old.Storage != rel.Def.Storage
	for i := range rel.Def.Uniques {
		if u := &rel.Def.Uniques[i]; moved || old.UniqueBy(u.ID) == nil {
			f.uniques = append(f.uniques, u)
		}
	}
	for i := range rel.Def.References {
		if r := &rel.Def.References[i]; moved || needsValidation(old, r) {
			f.references = append(f.references, r)
		}
	}
	if len(f.uniques)+len(f.references) == 0 {
		return nil
	}
	if !s.X.Rules.Has(legacy.SelfReferenceCheckedEarly) && f.RefersToNewKey() {
		keys := Filler{s: s, def: f.def, uniques: f.uniques}
		if rej := keys.scan(rel); rej != nil {
			return rej
		}
		f.uniques = nil
	}
	return f.scan(rel)
}

// needsValidation reports whether a foreign key is new since the definition old, or no longer NOT
// VALID.
func needsValidation(old *catalog.Relation, f *catalog.Reference) bool {
	was := old.Reference(f.ID)
	return was == nil || was.NotValid && !f.NotValid
}

// RefersToNewKey reports whether one of the foreign keys finds its parents through one of the
// unique constraints, whose entries must then be complete first.
func (f *Filler) RefersToNewKey() bool {
	return slices.ContainsFunc(f.references, func(r *catalog.Reference) bool {
		to := slices.Sorted(slices.Values(r.To))
		return r.Parent == f.def.ID && slices.ContainsFunc(f.uniques, func(u *catalog.Unique) bool {
			return slices.Equal(to, slices.Sorted(slices.Values(u.Columns)))
		})
	})
}

// scan validates all rows of the table.
func (f *Filler) scan(rel *replicated.Relation) (rej *tx.Reject) {
	s, seen := f.s, 0
	s.Rows(rel.Def.ID).Scan(nil, nil, func(key, entry []byte) bool {
		if seen++; seen > table.StatementRows {
			rej = table.TooManyRows()
			return false
		}
		_, vals, err := rel.Shape.DecodeEntry(entry)
		invariant.Check(err == nil, "a row of table %d is broken: %v", rel.Def.ID, err)
		rej = f.Row(bytes.Clone(key), vals)
		return rej == nil && !s.Budget.Gone()
	})
	return rej
}

// Filler validates existing rows against some of a table's constraints, and builds their entries.
type Filler struct {
	s          *writeset.State
	def        *catalog.Relation
	uniques    []*catalog.Unique
	references []*catalog.Reference
	where      conditions
}

// Row validates one row, whose entries may already exist.
func (f *Filler) Row(key []byte, vals []value.Datum) *tx.Reject {
	f.s.Budget.Take(1 + int64(len(f.uniques)+len(f.references)))
	for _, u := range f.uniques {
		at, picked, rej := f.where.uniqueKey(f.s, f.def, u, vals)
		if rej != nil {
			rej.Object = object(f.s, f.def, u.Name)
			return rej
		}
		if at == nil {
			continue
		}
		if u.Exclusion.Overlap != 0 {
			if rej := f.fillRanges(u, key, picked); rej != nil {
				return rej
			}
			continue
		}
		entries := f.s.ConstraintEntries(f.def, u.ID)
		has := holders(entries.Get(at))
		if len(has) == 1 && bytes.Equal(has[0], key) {
			continue
		}
		if len(has) > 0 && u.Excludes() {
			return f.exclusionFails(u, picked, picked)
		}
		if len(has) > 0 {
			rej := tx.RejectSQL("23505", "could not create unique index "+txt.Quote(u.Name))
			keys, columns := keyColumns(f.def, u)
			rej.Detail = replicated.KeyText(keys, columns, picked) + " is duplicated."
			rej.Object = object(f.s, f.def, u.Name)
			return rej
		}
		entries.Set(at, withHolder(nil, key))
	}
	for _, r := range f.references {
		picked, nulls := pick(vals, r.Columns)
		if nulls > 0 && (!r.Full || nulls == len(picked) || r.NotValid) {
			continue
		}
		if nulls > 0 {
			return partialNull(f.s, f.def, r, picked)
		}
		f.s.ConstraintEntries(f.def, r.ID).Set(append(entryKey(picked), key...), []byte{1})
		if r.NotValid {
			continue
		}
		if rej := runCheck(f.s, check{f.def.ID, r.ID, picked, false}); rej != nil {
			return rej
		}
	}
	return nil
}
