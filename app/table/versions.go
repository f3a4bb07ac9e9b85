package table

import (
	"bytes"
	"encoding/binary"
	"math"
	"slices"

	"weir/app/tx"
	"weir/internal/invariant"
	"weir/stream/catalog"
	"weir/stream/engine"
	"weir/stream/expr"
	"weir/stream/row"
	"weir/stream/value"
)

// Quota limits one chunk of history maintenance, in entries read and in decoded bytes.
type Quota struct{ Rows, Bytes int64 }

// Left reports whether another entry may be read.
func (q *Quota) Left() bool { return q.Rows > 0 && q.Bytes > 0 }

// Maintenance is the progress of background work on a table's history. Seed runs first if the table
// is older than its history. Passes of Prune follow if the history has a retention period.
type Maintenance struct {
	Due     int64  // block time at which work is next due
	Horizon int64  // the current pass removes versions superseded by this time
	Next    int64  // lowest horizon at which this pass saw more to remove
	Cursor  []byte // key at which to resume; empty at the start
}

// Encode returns Due, Horizon and Next as big-endian 64-bit integers, followed by Cursor.
func (u *Maintenance) Encode() (b []byte) {
	for _, n := range []int64{u.Due, u.Horizon, u.Next} {
		b = binary.BigEndian.AppendUint64(b, uint64(n))
	}
	return append(b, u.Cursor...)
}

// DecodeMaintenance decodes the result of Encode.
func DecodeMaintenance(b []byte) *Maintenance {
	invariant.Check(len(b) >= 24, "a history maintenance record has %d bytes", len(b))
	at := func(i int) int64 { return int64(binary.BigEndian.Uint64(b[8*i:])) }
	return &Maintenance{
		Due: at(0), Horizon: at(1), Next: at(2),
		Cursor: append([]byte(nil), b[24:]...),
	}
}

// elementBytes is the charge to a quota for decoding an element; see value.Elements.
const elementBytes = 8

// spend charges a quota for an entry of the table or its history, and for its decoded values.
func (w *Writer) spend(q *Quota, key, entry []byte, vals []value.Datum) {
	q.Rows--
	q.Bytes -= elementBytes * value.Elements(vals...)
	q.Bytes -= int64(len(key)+len(entry)) + w.fill + engine.DatumBytes*int64(len(w.rel.Types))
}

// Seed writes an initial version, attributed to no transaction, for the rows from the cursor on
// that have none. Rows that change in the meantime get versions as usual. It reports whether it
// reached the end of the table.
func (w *Writer) Seed(u *Maintenance, q *Quota) (done bool) {
	h, from := w.history, u.Cursor
	h.by = catalog.Stamp{Time: h.by.Time, Height: h.by.Height, Tx: catalog.NoTx}
	var rows [][]value.Datum
	u.Cursor = nil
	w.overlay.Scan(from, nil, func(key, entry []byte) bool {
		if !q.Left() {
			u.Cursor = bytes.Clone(key)
			return false
		}
		vals := w.decode(entry)
		w.spend(q, key, entry, vals)
		rows = append(rows, vals)
		return true
	})
	for _, vals := range rows {
		prefix, found := keyAt(vals, w.rel.Def.Key), false
		h.overlay.Scan(prefix, nil, func(key, _ []byte) bool {
			found = bytes.HasPrefix(key, prefix)
			return false
		})
		if !found {
			rej := h.add(w.rel.Def, vals, false)
			invariant.Check(rej == nil, "a first version was refused: %v", rej)
		}
	}
	return u.Cursor == nil
}

// passesPerRetention limits how often a history is scanned during one retention period.
const passesPerRetention = 16

// Prune continues a pass that removes the versions not needed at or after the horizon: those
// superseded by then, and deletions up to then. The horizon is fixed during a pass, so that each
// key loses its oldest versions first. Views receive no delta. It reports whether it removed any
// version.
func (w *Writer) Prune(u *Maintenance, q *Quota) (pruned bool) {
	h, def := w.history, w.rel.Def
	now, retention := h.by.Time, def.Retention.Micros
	if u.Cursor == nil {
		u.Horizon, u.Next = now-retention, now
	}
	var removed [][]byte
	var last, prefix []byte // keys of the previous version, if it is kept, and of its row
	from, seen := u.Cursor, 0
	u.Cursor, u.Due = nil, now
	h.overlay.Scan(from, nil, func(key, entry []byte) bool {
		if seen++; !q.Left() && seen > 2 { // the first may have been read by the last chunk
			if u.Cursor = last; last == nil {
				u.Cursor = bytes.Clone(key)
			}
			return false
		}
		version := h.decode(entry)
		w.spend(q, key, entry, version)
		at, deleted := version[catalog.HistValidFrom].I, version[catalog.HistDeleted].Bool()
		replaces := last != nil && bytes.HasPrefix(key, prefix)
		if at > u.Horizon && (replaces || deleted) {
			u.Next = min(u.Next, at)
		}
		if at <= u.Horizon && replaces {
			removed = append(removed, last)
		}
		last, prefix = bytes.Clone(key), keyAt(version, h.rel.Def.Key[:len(def.Key)])
		if at <= u.Horizon && deleted {
			removed, last = append(removed, last), nil
		}
		return true
	})
	for _, key := range removed {
		h.overlay.Set(key, nil)
	}
	if u.Cursor == nil {
		next := max(u.Next, u.Horizon+retention/passesPerRetention)
		if u.Due = math.MaxInt64; next < math.MaxInt64-retention {
			u.Due = next + retention
		}
	}
	return len(removed) > 0
}

// Erase removes the versions of one key, oldest first. where, if not nil, is an additional
// condition on the key. Views receive no delta. more is true if the quota ran out before the last
// version.
func (w *Writer) Erase(key []expr.Expr, where expr.Expr, q *Quota) (
	erased int, more bool, rej *tx.Reject,
) {
	parts, rej := EvalAll(key, nil, w.env)
	if rej != nil || slices.ContainsFunc(parts, value.Datum.IsNull) {
		return 0, false, rej
	}
	if where != nil {
		vals := make([]value.Datum, len(w.rel.Types))
		for i, c := range w.rel.Def.Key {
			vals[c] = parts[i]
		}
		if ok, rej := holds(where, vals, w.env); rej != nil || !ok {
			return 0, false, rej
		}
	}
	var removed [][]byte
	prefix := row.AppendKeyDatums(nil, parts)
	w.ErasedKey = prefix
	w.history.overlay.Scan(prefix, nil, func(key, entry []byte) bool {
		if !bytes.HasPrefix(key, prefix) {
			return false
		}
		if more = !q.Left(); !more {
			q.Rows, q.Bytes = q.Rows-1, q.Bytes-int64(len(key)+len(entry))
			w.pay(entry)
			removed = append(removed, bytes.Clone(key))
		}
		return !more
	})
	for _, key := range removed {
		w.history.overlay.Set(key, nil)
	}
	return len(removed), more, w.spent()
}
