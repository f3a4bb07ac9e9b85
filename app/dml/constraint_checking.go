package dml

import (
	"slices"
	"strconv"

	"weir/app/replicated"
	"weir/app/tx"
	"weir/app/units"
	"weir/app/writeset"
	"weir/internal/canon"
	"weir/internal/invariant"
	"weir/stream/catalog"
)

// Checking are constraints that came to a table of more than table.StatementRows rows. New rows are
// judged by them at once; those that there were are judged over some blocks, in the order of their
// keys. A row that breaks one takes all of them away again.
type Checking struct {
	Uniques, References []uint32 // ids
	Checks              []string // names
	NotNull             []int    // columns

	Read  []byte     // the greatest key that was read; empty before the first
	Fault *tx.Reject // what has taken them away; nil: nothing yet
	Until int64      // height from which on nobody can ask for the fault any more
}

// FaultBlocks is for how many blocks whoever has added constraints can learn why they are gone.
const FaultBlocks = 1000

// Added are the constraints that a table has beside those of its definition before, nil: there are
// none. judged says whether CHECK and NOT NULL are among them.
func Added(old, now *catalog.Relation, judged bool) *Checking {
	c := &Checking{}
	for _, u := range now.Uniques {
		if old.UniqueBy(u.ID) == nil {
			c.Uniques = append(c.Uniques, u.ID)
		}
	}
	for _, f := range now.References {
		if old.Reference(f.ID) == nil {
			c.References = append(c.References, f.ID)
		}
	}
	for _, k := range now.Checks {
		known := func(o catalog.Check) bool { return o.Name == k.Name }
		if judged && !slices.ContainsFunc(old.Checks, known) {
			c.Checks = append(c.Checks, k.Name)
		}
	}
	for i, col := range old.Columns {
		if judged && now.Columns[i].NotNull && !col.NotNull {
			c.NotNull = append(c.NotNull, i)
		}
	}
	if len(c.Uniques)+len(c.References)+len(c.Checks)+len(c.NotNull) == 0 {
		return nil
	}
	return c
}

// Without is a definition without these constraints.
func (c *Checking) Without(def *catalog.Relation) *catalog.Relation {
	next := *def
	next.Uniques = slices.DeleteFunc(slices.Clone(def.Uniques), func(u catalog.Unique) bool {
		return slices.Contains(c.Uniques, u.ID)
	})
	next.References = slices.DeleteFunc(slices.Clone(def.References), func(f catalog.Reference) bool {
		return slices.Contains(c.References, f.ID)
	})
	next.Checks = slices.DeleteFunc(slices.Clone(def.Checks), func(k catalog.Check) bool {
		return slices.Contains(c.Checks, k.Name)
	})
	next.Columns = slices.Clone(def.Columns)
	for _, i := range c.NotNull {
		next.Columns[i].NotNull = false
	}
	return &next
}

// Filler judges rows by these constraints and makes their entries.
func (c *Checking) Filler(s *writeset.State, def *catalog.Relation) *Filler {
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

// LoadChecking reads from the meta unit what is being checked in a table, or has failed there; nil:
// nothing.
func LoadChecking(meta *replicated.Overlay, of uint32) *Checking {
	b := meta.Get(units.CheckingKey(of))
	if b == nil {
		return nil
	}
	rd, c := canon.NewReader(b), &Checking{}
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
		c.Fault = broken(string(rd.Take(5)), tx.Object{
			Schema: rd.String(), Table: rd.String(), Column: rd.String(), Constraint: rd.String(),
		})
	}
	invariant.Check(rd.Close() == nil, "what is being checked in table %d does not decode", of)
	return c
}

// broken words a fault as the state has it.
func broken(sqlState string, of tx.Object) *tx.Reject {
	what := "a new constraint"
	switch {
	case of.Constraint != "":
		what = "constraint " + strconv.Quote(of.Constraint)
	case of.Column != "":
		what = "the not-null constraint of column " + strconv.Quote(of.Column)
	}
	rej := tx.RejectSQL(sqlState, what+" is violated by some row")
	rej.Object = of
	return rej
}

// Save writes it to the meta unit: of a fault not the words, which may change with a release.
func (c *Checking) Save(meta *replicated.Overlay, of uint32) {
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
	meta.Set(units.CheckingKey(of), b)
}

// Unchecked refuses what needs to know all rows of a table by constraints that are being checked.
func Unchecked(s *writeset.State, def *catalog.Relation) *tx.Reject {
	c := LoadChecking(s.System(units.KindMeta), def.ID)
	if c == nil || c.Fault != nil {
		return nil
	}
	rej := tx.RejectSQL("55000", "the constraints of table "+def.Name+" are being checked")
	rej.Hint = "Try again when the ALTER TABLE that has added them is done."
	return rej
}
