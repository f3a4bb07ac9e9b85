package dml

import (
	"bytes"
	"crypto/sha256"
	"slices"

	"weir/app/replicated"
	"weir/app/tx"
	"weir/app/units"
	"weir/app/writeset"
	"weir/internal/canon"
	"weir/stream/batch"
	"weir/stream/catalog"
	"weir/stream/sql"
)

// parentCheck is the last phase of an insert or a merge whose rows refer to more leaves of their
// parents than one block can read. Its steps look up each parent, while change logs record the
// writes to the parent tables. Attaching the load then only checks the parents in those logs.
//
// A row that a merge copies later needs no check, since the table has enforced its foreign keys.
type parentCheck struct {
	fingerprint [sha256.Size]byte // of the table and its parents
	first       int               // the index in Job.inputs of the first parent
	checked     int               // the number of foreign keys that are finished
	cursor      []byte            // the next entry of the current one
}

func (c *parentCheck) append(b []byte) []byte {
	b = canon.AppendUvarint(append(b, c.fingerprint[:]...), uint64(c.first))
	return canon.AppendString(canon.AppendUvarint(b, uint64(c.checked)), c.cursor)
}

func readParentCheck(rd *canon.Reader) *parentCheck {
	c := &parentCheck{}
	copy(c.fingerprint[:], rd.Take(sha256.Size))
	c.first, c.checked = int(rd.Uvarint()), int(rd.Uvarint())
	c.cursor = slices.Clone(rd.Bytes())
	return c
}

// CheckedInSteps returns the foreign keys of a table that steps can check. The parents of any other
// may be in the load itself, or change without a log.
func CheckedInSteps(cat *catalog.Catalog, def *catalog.Relation) (keys []*catalog.Reference) {
	for i := range def.References {
		if f := &def.References[i]; f.Parent != def.ID && isUserTable(cat.ByID(f.Parent)) {
			keys = append(keys, f)
		}
	}
	return keys
}

// parentsOf returns the tables to which those keys refer, and a hash of all their definitions.
func parentsOf(s *writeset.State, def *catalog.Relation) (ids []uint32, _ [sha256.Size]byte) {
	for _, f := range CheckedInSteps(s.Catalog(), def) {
		ids = append(ids, f.Parent)
	}
	slices.Sort(ids)
	ids = slices.Compact(ids)
	h := sha256.New()
	for _, id := range append([]uint32{def.ID}, ids...) {
		b := canon.AppendString(nil, catalog.AppendDefinition(nil, s.Catalog().ByID(id)))
		s.ChargeDefinition(len(b))
		h.Write(b)
	}
	return ids, [sha256.Size]byte(h.Sum(nil))
}

// advanceParents executes a step of a parentCheck, and begins that if the load has none.
func advanceParents(s *writeset.State, st *sql.Attach) (Progress, *tx.Reject) {
	p, rej := bindJob(s, st)
	if rej != nil {
		return Progress{}, rej
	}
	l, rej := FindLoad(s, st.Load)
	if rej != nil {
		return Progress{}, rej
	}
	if _, rej := l.FinishInsert(s, p.table); rej != nil { // a merge must drop deleted rows first
		return Progress{}, rej
	}
	c, rej := l.openParentCheck(s, p.table)
	if rej != nil {
		return Progress{}, rej
	}
	keys := CheckedInSteps(s.Catalog(), p.table)
	for n := 0; n < st.Step && c.checked < len(keys); n++ {
		s.Budget.Charge(ParentWork, 0)
		f := keys[c.checked]
		if c.cursor, rej = l.checkParent(s, s.Relation(p.table.ID), f, c.cursor); rej != nil {
			return Progress{}, rej
		}
		if c.cursor == nil {
			c.checked++
		}
	}
	progress := Progress{State: JobRunning, Total: int64(l.Rows)}
	if c.checked == len(keys) {
		progress.State = JobReady
	}
	l.touch(s)
	l.save(s)
	return progress, nil
}

// checkParent checks the parent of the load's first entry of f that is not below from. It returns
// where the entries of the next parent begin, or nil if there was no such entry.
func (l *Load) checkParent(
	s *writeset.State, rel *replicated.Relation, f *catalog.Reference, from []byte,
) (next []byte, _ *tx.Reject) {
	key := nextEntry(s, l.Def, f, from)
	if key == nil {
		return nil, nil
	}
	cut := entryKeyLength(typesOf(l.Def, f.Columns), key)
	child := decodeRow(rel, s.Overlay(units.RowsOf(l.Def)).Get(key[cut:]))
	s.Budget.ChargeElements(1, batch.ReadElements, child...)
	vals := must(pick(child, f.Columns))
	to, fits := coerceInts(vals, typesOf(s.Catalog().ByID(f.Parent), f.To))
	if !fits || !hasParent(s, f, to) {
		return nil, missingParent(s, rel.Def, f, vals)
	}
	return prefixEnd(key[:cut]), nil
}

// openParentCheck returns the check of a complete load, and begins it if there is none.
func (l *Load) openParentCheck(s *writeset.State, def *catalog.Relation) (
	*parentCheck, *tx.Reject,
) {
	parents, fingerprint := parentsOf(s, def)
	if l.Job != nil && l.Job.parents != nil {
		if l.Job.parents.fingerprint != fingerprint {
			return nil, redefined()
		}
		return l.Job.parents, nil
	}
	if !l.isFor(def) {
		return nil, DefinitionChanged(def.Name)
	}
	if l.Job == nil { // so that it accepts no more parts
		l.Job, l.Signer = &Job{kind: jobInsert, scanned: true, began: s.Began}, s.Signer
	}
	l.Job.parents = &parentCheck{fingerprint: fingerprint, first: len(l.Job.inputs)}
	return l.Job.parents, l.logInputs(s, parents)
}

// Checked holds what remains to be checked of the foreign keys that the steps of a load have
// finished. The zero value is for a load without such steps.
type Checked struct {
	keys  []uint32 // their ids
	again []check  // of parents that were written meanwhile
}

// CheckedParents returns the result of the load's parentCheck, before the load is attached to def.
func (l *Load) CheckedParents(s *writeset.State, def *catalog.Relation) (Checked, *tx.Reject) {
	var out Checked
	if l.Job == nil || l.Job.parents == nil {
		return out, nil
	}
	c, rej := l.openParentCheck(s, def)
	if rej != nil {
		return out, rej
	}
	for _, f := range CheckedInSteps(s.Catalog(), def)[:c.checked] {
		out.keys = append(out.keys, f.ID)
		nth := c.first + slices.Index(l.Job.inputs[c.first:], f.Parent)
		parent := s.Relation(f.Parent)
		l.log(s, logInputs+nth).Scan(nil, nil, func(_, entry []byte) bool {
			if bytes.Equal(entry, absent) {
				return true
			}
			old := decodeRow(parent, entry)
			s.Budget.ChargeElements(1, batch.ReadElements, old...)
			if vals, nulls := pick(old, f.To); nulls == 0 {
				out.again = append(out.again, check{of: def.ID, id: f.ID, vals: vals})
			}
			return s.Budget.Charge(1, 0)
		})
	}
	return out, nil
}

// skip makes the Checker rely on the steps of a load for the rows that it is about to get.
func (ck *Checker) skip(done Checked) {
	for _, c := range done.again {
		ck.enqueue(c, ck.s.Catalog().ByID(c.of).Reference(c.id).Timing)
	}
	ck.checked = done.keys
}

// Skip omits the checks that the steps of a load have made, for a change that inserts its rows.
func (c *Change) Skip(done Checked) { c.checker.skip(done) }
