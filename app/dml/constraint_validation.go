package dml

import (
	"slices"

	"weir/app/replicated"
	"weir/app/tx"
	"weir/app/units"
	"weir/app/writeset"
	"weir/internal/canon"
	"weir/internal/invariant"
	"weir/internal/txt"
	"weir/stream/catalog"
)

// Validation tracks constraints that were added to a table with more than table.StatementRows rows.
// They apply to new rows immediately, while the existing rows are validated in key order over
// several blocks. If a row violates one of them, all are removed again, or become NOT
// VALID again.
type Validation struct {
	Uniques, References []uint32 // constraint ids
	Checks              []string // constraint names
	NotNull             []int    // column indexes
	// Declared names those of the checks and foreign keys that existed before, as NOT VALID.
	Declared []string

	Read  []byte     // last key validated; empty at the start
	Fault *tx.Reject // the violation that removed the constraints, or nil
	Until int64      // height at which Fault is discarded
}

// FaultBlocks is the number of blocks for which a failed validation can still be queried.
const FaultBlocks = 1000

// AddedConstraints returns the constraints that are in now but not in old, or NOT VALID only
// there. It returns nil if there are none. CHECK and NOT NULL constraints are included only if
// rowChecks is set.
func AddedConstraints(old, now *catalog.Relation, rowChecks bool) *Validation {
	c := &Validation{}
	for _, u := range now.Uniques {
		if old.UniqueBy(u.ID) == nil {
			c.Uniques = append(c.Uniques, u.ID)
		}
	}
	for _, f := range now.References {
		if !needsValidation(old, &f) {
			continue
		}
		if c.References = append(c.References, f.ID); old.Reference(f.ID) != nil {
			c.Declared = append(c.Declared, f.Name)
		}
	}
	for _, k := range now.Checks {
		at := slices.IndexFunc(old.Checks, func(o catalog.Check) bool { return o.Name == k.Name })
		if !rowChecks || at >= 0 && (k.NotValid || !old.Checks[at].NotValid) {
			continue
		}
		if c.Checks = append(c.Checks, k.Name); at >= 0 {
			c.Declared = append(c.Declared, k.Name)
		}
	}
	for i, col := range old.Columns {
		if rowChecks && now.Columns[i].NotNull && !col.NotNull {
			c.NotNull = append(c.NotNull, i)
		}
	}
	if len(c.Uniques)+len(c.References)+len(c.Checks)+len(c.NotNull) == 0 {
		return nil
	}
	return c
}

// Without returns a copy of def as it was before the constraints under validation.
func (c *Validation) Without(def *catalog.Relation) *catalog.Relation {
	next := *def
	next.Uniques = slices.DeleteFunc(slices.Clone(def.Uniques), func(u catalog.Unique) bool {
		return slices.Contains(c.Uniques, u.ID)
	})
	next.References, next.Checks = nil, nil
	for _, f := range def.References {
		declared := slices.Contains(c.Declared, f.Name)
		if f.NotValid = f.NotValid || declared; declared || !slices.Contains(c.References, f.ID) {
			next.References = append(next.References, f)
		}
	}
	for _, k := range def.Checks {
		declared := slices.Contains(c.Declared, k.Name)
		if k.NotValid = k.NotValid || declared; declared || !slices.Contains(c.Checks, k.Name) {
			next.Checks = append(next.Checks, k)
		}
	}
	next.Columns = slices.Clone(def.Columns)
	for _, i := range c.NotNull {
		next.Columns[i].NotNull = false
	}
	return &next
}

// KeptChecks reports, for each CHECK constraint of def, whether it is not under validation.
func (c *Validation) KeptChecks(def *catalog.Relation) (kept []bool) {
	added := slices.Sorted(slices.Values(c.Checks))
	for _, k := range def.Checks {
		_, found := slices.BinarySearch(added, k.Name)
		kept = append(kept, !found)
	}
	return kept
}

// Filler returns a Filler for the constraints under validation.
func (c *Validation) Filler(s *writeset.State, def *catalog.Relation) *Filler {
	f := &Filler{s: s, def: def}
	for _, id := range c.Uniques {
		if u := def.UniqueBy(id); u != nil {
			f.uniques = append(f.uniques, u)
		}
	}
	for _, id := range c.References {
		if r := def.Reference(id); r != nil {
			f.references = append(f.references, r)
		}
	}
	return f
}

// ReadValidation reads a table's running or failed validation from the meta unit. It returns nil if
// there is none.
func ReadValidation(meta *replicated.Overlay, of uint32) *Validation {
	b := meta.Get(units.ValidationKey(of))
	if b == nil {
		return nil
	}
	rd, c := canon.NewReader(b), &Validation{}
	for range rd.Count() {
		c.Uniques = append(c.Uniques, rd.U32())
	}
	for range rd.Count() {
		c.References = append(c.References, rd.U32())
	}
	for range rd.Count() {
		c.Checks = append(c.Checks, rd.String())
	}
	for range rd.Count() {
		c.NotNull = append(c.NotNull, int(rd.U32()))
	}
	c.Read = rd.Bytes()
	if rd.Bool() {
		c.Until = rd.Varint()
		c.Fault = storedViolation(string(rd.Take(5)), tx.Object{
			Schema: rd.String(), Table: rd.String(), Column: rd.String(), Constraint: rd.String(),
		})
	}
	for rd.Len() > 0 && rd.Err() == nil {
		c.Declared = append(c.Declared, rd.String())
	}
	invariant.Check(rd.Close() == nil, "what is being checked in table %d does not decode", of)
	return c
}

// storedViolation rebuilds a rejection from the fields that Save stores.
func storedViolation(sqlState string, of tx.Object) *tx.Reject {
	what := "a new constraint"
	switch {
	case of.Constraint != "":
		what = "constraint " + txt.Quote(of.Constraint)
	case of.Column != "":
		what = "the not-null constraint of column " + txt.Quote(of.Column)
	}
	rej := tx.RejectSQL(sqlState, what+" is violated by some row")
	rej.Object = of
	return rej
}

// Save writes c to the meta unit. It omits the message of a fault, which may differ between
// releases.
func (c *Validation) Save(meta *replicated.Overlay, of uint32) {
	b := canon.AppendUvarint(nil, uint64(len(c.Uniques)))
	for _, id := range c.Uniques {
		b = canon.AppendU32(b, id)
	}
	b = canon.AppendUvarint(b, uint64(len(c.References)))
	for _, id := range c.References {
		b = canon.AppendU32(b, id)
	}
	b = canon.AppendUvarint(b, uint64(len(c.Checks)))
	for _, name := range c.Checks {
		b = canon.AppendString(b, name)
	}
	b = canon.AppendUvarint(b, uint64(len(c.NotNull)))
	for _, i := range c.NotNull {
		b = canon.AppendU32(b, uint32(i))
	}
	b = canon.AppendBool(canon.AppendString(b, c.Read), c.Fault != nil)
	if f := c.Fault; f != nil {
		b = append(canon.AppendVarint(b, c.Until), f.SQLState...)
		for _, text := range []string{f.Schema, f.Table, f.Column, f.Constraint} {
			b = canon.AppendString(b, text)
		}
	}
	for _, name := range c.Declared {
		b = canon.AppendString(b, name)
	}
	meta.Set(units.ValidationKey(of), b)
}

// RequireValidated returns a rejection if the table has constraints that are still being validated.
// It guards operations that rely on the constraints covering all rows.
func RequireValidated(s *writeset.State, def *catalog.Relation) *tx.Reject {
	c := ReadValidation(s.System(units.KindMeta), def.ID)
	if c == nil || c.Fault != nil {
		return nil
	}
	rej := tx.RejectSQL("55000", "the constraints of table "+def.Name+" are being checked")
	rej.Hint = "Try again when the ALTER TABLE that added them has finished."
	return rej
}
