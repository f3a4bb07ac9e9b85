package dml

import (
	"bytes"
	"crypto/sha256"
	"slices"

	"weir/app/replicated"
	"weir/app/table"
	"weir/app/tx"
	"weir/app/writeset"
	"weir/internal/invariant"
	"weir/internal/txt"
	"weir/stream/catalog"
	"weir/stream/row"
	"weir/stream/value"
)

// MaxParents is the maximum number of distinct parent rows that a load can reference through one
// foreign key.
const MaxParents = table.StatementRows

// ParentWork is the work of checking one parent row of a load.
const ParentWork = 4

// CheckParents validates the foreign keys of a table that has adopted a load's rows and entries.
// They could not be checked earlier, because parent rows can change until then. The entries are
// sorted by parent, so a skip scan makes the work proportional to the number of parents rather than
// rows. Only the foreign keys that due selects are checked, as far as steps have not done so.
func CheckParents(
	s *writeset.State, rel *replicated.Relation, due func(*catalog.Reference) bool, done Checked,
) *tx.Reject {
	ck := newChecker(s, false, nil)
	ck.skip(done)
	for i := range rel.Def.References {
		f := &rel.Def.References[i]
		if !due(f) || slices.Contains(done.keys, f.ID) {
			continue
		}
		if rej := ck.parents(rel, f); rej != nil {
			return rej
		}
	}
	return ck.End()
}

func (ck *Checker) parents(rel *replicated.Relation, f *catalog.Reference) *tx.Reject {
	var from []byte
	for n := 1; ck.s.Budget.Take(ParentWork - 1); n++ { // runCheck charges the last unit
		key := nextEntry(ck.s, rel.Def, f, from)
		if key == nil {
			break
		}
		if n > MaxParents {
			rej := tx.RejectSQL("54000", txt.Sprintf(
				"the rows refer to more than %d different rows by foreign key %q", MaxParents, f.Name))
			rej.Hint = "Add the foreign key after the rows, or write them in parts."
			return rej
		}
		cut := entryKeyLength(typesOf(rel.Def, f.Columns), key)
		vals := decodeRow(rel, ck.s.Row(rel.Def.ID, key[cut:]))
		ck.enqueue(check{of: rel.Def.ID, id: f.ID, vals: must(pick(vals, f.Columns))}, f.Timing)
		from = prefixEnd(key[:cut])
	}
	return nil
}

// nextEntry returns the first entry of a foreign key that is not below from, or nil.
func nextEntry(s *writeset.State, def *catalog.Relation, f *catalog.Reference, from []byte) (
	key []byte,
) {
	if len(from) == 0 {
		from = []byte{row.KeyTag}
	}
	s.ConstraintEntries(def, f.ID).Scan(from, nil, func(k, _ []byte) bool {
		key = bytes.Clone(k)
		return false
	})
	return key
}

func decodeRow(rel *replicated.Relation, entry []byte) []value.Datum {
	_, vals, err := rel.Shape.DecodeEntry(entry)
	invariant.Check(err == nil, "a row of table %d is broken: %v", rel.Def.ID, err)
	return vals
}

// entryKeyLength returns the length of the entryKey, for values of the given types, at the start of
// key.
func entryKeyLength(types []value.Type, key []byte) int {
	if key[1] == hashTag {
		return 2 + sha256.Size
	}
	n, err := row.KeyLength(types, key)
	invariant.Check(err == nil, "an entry of a foreign key is broken: %v", err)
	return n
}
