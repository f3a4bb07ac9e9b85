package dml

import (
	"bytes"
	"crypto/sha256"
	"fmt"

	"weir/app/replicated"
	"weir/app/table"
	"weir/app/tx"
	"weir/app/writeset"
	"weir/internal/invariant"
	"weir/stream/catalog"
	"weir/stream/row"
	"weir/stream/value"
)

// MaxParents is to how many different rows the rows of a load can refer by one foreign key.
const MaxParents = table.StatementRows

// ParentWork is the work of judging one parent of a load.
const ParentWork = 4

// Parents judges the foreign keys of a table that has got its rows, and their entries, all at once.
// Parents may come and go until then, so none was judged before. Entries are in the order of their
// parents: the work grows with the parents, not with the rows.
func Parents(s *writeset.State, rel *replicated.Relation) *tx.Reject {
	j := newConstraint(s, false, nil)
	for i := range rel.Def.References {
		if rej := j.parents(rel, &rel.Def.References[i]); rej != nil {
			return rej
		}
	}
	return j.End()
}

func (j *Judge) parents(rel *replicated.Relation, f *catalog.Reference) *tx.Reject {
	entries, types := j.s.Judged(rel.Def, f.ID), typesOf(rel.Def, f.Columns)
	from := []byte{row.KeyTag}
	for n := 1; j.s.Budget.Take(ParentWork - 1); n++ { // judging takes the last unit
		var key []byte
		entries.Scan(from, nil, func(k, _ []byte) bool {
			key = bytes.Clone(k)
			return false
		})
		if key == nil {
			break
		}
		if n > MaxParents {
			rej := tx.RejectSQL("54000", fmt.Sprintf(
				"the copied rows refer to more than %d different rows by foreign key %q", MaxParents, f.Name))
			rej.Hint = "Add the foreign key after the rows, or copy them in parts."
			return rej
		}
		cut := entryKeyLength(types, key)
		_, vals, err := rel.Shape.DecodeEntry(j.s.Row(rel.Def.ID, key[cut:]))
		invariant.Check(err == nil, "a row of table %d is broken: %v", rel.Def.ID, err)
		j.note(check{of: rel.Def.ID, id: f.ID, vals: must(pick(vals, f.Columns))}, f.Timing)
		from = after(key[:cut])
	}
	return nil
}

// entryKeyLength is how many bytes at the start of a key are an entryKey of values of some types.
func entryKeyLength(types []value.Type, key []byte) int {
	if key[1] == hashTag {
		return 2 + sha256.Size
	}
	n, err := row.KeyLength(types, key)
	invariant.Check(err == nil, "an entry of a foreign key is broken: %v", err)
	return n
}
