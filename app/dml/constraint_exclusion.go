package dml

import (
	"bytes"
	"encoding/binary"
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

// An EXCLUDE constraint that only compares with = has the entries of UNIQUE. One with && has an
// entry for each range of a row, of which a multirange has several and an empty range none:
//
//	key    the keys compared with =, the upper bound, the row key
//	value  the length of the row key, the range as a value of its type
//
// The ranges of one group are thus sorted by their ends, and one seek finds the only candidate for
// a conflict: the first that does not end before the new one begins.
//
// While checks are deferred, stored ranges can overlap, and that seek can miss a conflict with a
// distant entry. But ranges overlap only if two adjacent ones do, and every such pair has a pending
// check at a position between its two entries, inclusive. A check therefore tests the pairs around
// its position even if its own row has gone.

// overlapGroup is the entries of an EXCLUDE constraint with && that equal a row in all other keys.
type overlapGroup struct {
	s       *writeset.State
	def     *catalog.Relation
	u       *catalog.Unique
	entries *replicated.Overlay
	prefix  []byte
	picked  []value.Datum // the keys of the row
	ranged  value.Datum   // the one of them that is compared with &&
}

// storedRange is a decoded entry.
type storedRange struct {
	value.Range
	rowKey []byte
}

// groupOf returns the group of a row with the given keys, none of which is NULL.
func groupOf(
	s *writeset.State, def *catalog.Relation, u *catalog.Unique, picked []value.Datum,
) *overlapGroup {
	at := u.Exclusion.Overlap - 1
	return &overlapGroup{
		s: s, def: def, u: u, entries: s.ConstraintEntries(def, u.ID), picked: picked,
		prefix: entryKey(slices.Concat(picked[:at], picked[at+1:])), ranged: picked[at],
	}
}

// position returns the key before the entries that end at a bound. For a lower bound, that is the
// key before the first entry that does not end below it.
func (g *overlapGroup) position(b value.Bound) []byte {
	if b.Value.IsNull() && !b.Upper {
		return g.prefix
	}
	side := byte(1)
	if !b.Inclusive && b.Upper {
		side = 0
	} else if !b.Inclusive {
		side = 2
	}
	return append(row.AppendKeyDatum(slices.Clip(g.prefix), b.Value), side) // NULL sorts last
}

func (g *overlapGroup) datum(r value.Range) value.Datum {
	return value.FromRanges(g.ranged.Kind, []value.Range{r})
}

func (g *overlapGroup) decode(key, entry []byte) storedRange {
	n, size := binary.Uvarint(entry)
	invariant.Check(size > 0 && n <= uint64(len(key)), "an entry of EXCLUDE is broken")
	ranges := value.Ranges(value.Datum{Kind: g.ranged.Kind, S: string(entry[size:])})
	return storedRange{ranges[0], bytes.Clone(key[len(key)-int(n):])}
}

// seekWork is the work of parsing a range and looking for its neighbour.
const seekWork = 2

// conflict returns a range of another row than rowKey that overlaps the row, or nil.
func (g *overlapGroup) conflict(rowKey []byte) (found *storedRange) {
	for _, r := range value.Ranges(g.ranged) {
		g.s.Budget.Take(seekWork)
		g.entries.Scan(g.position(r.Lower), prefixEnd(g.prefix), func(key, entry []byte) bool {
			other := g.decode(key, entry)
			if !other.Overlaps(r) {
				return false
			}
			if !bytes.Equal(other.rowKey, rowKey) {
				found = &other
			}
			return found == nil
		})
		if found != nil {
			break
		}
	}
	return found
}

// add stores the entries of the row.
func (g *overlapGroup) add(rowKey []byte) *tx.Reject {
	for _, r := range value.Ranges(g.ranged) {
		key := g.position(r.Upper)
		if len(key)-len(g.prefix) > maxEntryBytes {
			return tx.RejectSQL("54000", txt.Sprintf(
				"a bound in exclusion constraint %q exceeds the fixed limit of %d bytes for a key",
				g.u.Name, maxEntryBytes))
		}
		entry := binary.AppendUvarint(nil, uint64(len(rowKey)))
		g.entries.Set(append(key, rowKey...), append(entry, g.datum(r).S...))
		if !g.s.Budget.Take(1) {
			return table.BudgetExceeded()
		}
	}
	return nil
}

// remove deletes the entries of the row.
func (g *overlapGroup) remove(rowKey []byte) {
	for _, r := range value.Ranges(g.ranged) {
		if key := g.position(r.Upper); len(key)-len(g.prefix) <= maxEntryBytes {
			g.entries.Set(append(key, rowKey...), nil)
		}
		g.s.Budget.Take(1)
	}
}

// recheck runs the deferred check of a row that had a conflict when it was added.
func (g *overlapGroup) recheck() *tx.Reject {
	for _, r := range value.Ranges(g.ranged) {
		if !g.s.Budget.Take(2 * seekWork) {
			return table.BudgetExceeded()
		}
		var near []value.Range
		at := g.position(r.Upper)
		g.entries.ScanBackward(g.prefix, at, func(key, entry []byte) bool {
			near = append(near, g.decode(key, entry).Range)
			return false
		})
		want := len(near) + 2
		g.entries.Scan(at, prefixEnd(g.prefix), func(key, entry []byte) bool {
			near = append(near, g.decode(key, entry).Range)
			return len(near) < want
		})
		for i := 1; i < len(near); i++ {
			own, other := near[i], near[i-1]
			if other.Lower.Compare(r.Lower) == 0 && other.Upper.Compare(r.Upper) == 0 {
				own, other = other, own
			}
			if own.Overlaps(other) {
				return exclusionViolation(g.s, g.def, g.u, g.keysWith(own), g.keysWith(other))
			}
		}
	}
	return nil
}

// keysWith returns the keys of the row with another range.
func (g *overlapGroup) keysWith(r value.Range) []value.Datum {
	out := slices.Clone(g.picked)
	out[g.u.Exclusion.Overlap-1] = g.datum(r)
	return out
}

// addRanges is the part of Added for an EXCLUDE constraint with &&.
func (w *watcher) addRanges(u *catalog.Unique, rowKey []byte, picked []value.Datum) *tx.Reject {
	ck := w.checker
	g := groupOf(ck.s, w.def, u, picked)
	if other := g.conflict(rowKey); other != nil {
		if u.Timing == catalog.Immediate && !ck.atEnd {
			return exclusionViolation(ck.s, w.def, u, picked, g.keysWith(other.Range))
		}
		ck.enqueue(check{of: w.def.ID, id: u.ID, vals: picked}, u.Timing)
	}
	return g.add(rowKey)
}

// fillRanges is the part of Row for an EXCLUDE constraint with &&.
func (f *Filler) fillRanges(u *catalog.Unique, rowKey []byte, picked []value.Datum) *tx.Reject {
	g := groupOf(f.s, f.def, u, picked)
	if other := g.conflict(rowKey); other != nil {
		return f.exclusionFails(u, g.keysWith(other.Range), picked)
	}
	return g.add(rowKey)
}

// exclusionViolation returns the rejection for a new row whose keys conflict with existing ones.
func exclusionViolation(
	s *writeset.State, def *catalog.Relation, u *catalog.Unique, picked, existing []value.Datum,
) *tx.Reject {
	rej := tx.RejectSQL("23P01",
		"conflicting key value violates exclusion constraint "+txt.Quote(u.Name))
	rej.Detail = conflictText(def, u, picked, "existing key", existing)
	rej.Object = object(s, def, u.Name)
	return s.Conceal(def, rej)
}

// exclusionFails returns the rejection for two existing rows that conflict.
func (f *Filler) exclusionFails(u *catalog.Unique, first, second []value.Datum) *tx.Reject {
	rej := tx.RejectSQL("23P01", "could not create exclusion constraint "+txt.Quote(u.Name))
	rej.Detail = conflictText(f.def, u, first, "key", second)
	rej.Object = object(f.s, f.def, u.Name)
	return rej
}

func conflictText(
	def *catalog.Relation, u *catalog.Unique, first []value.Datum, noun string, second []value.Datum,
) string {
	keys, columns := keyColumns(def, u)
	return replicated.KeyText(keys, columns, first) + " conflicts with " + noun +
		replicated.KeyText(keys, columns, second)[len("Key"):] + "."
}
