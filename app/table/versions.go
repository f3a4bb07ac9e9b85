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

// Quota bounds a piece of work on a history by the entries that it reads and their decoded bytes.
type Quota struct{ Rows, Bytes int64 }

// Left reports whether another entry may be read.
func (q *Quota) Left() bool { return q.Rows > 0 && q.Bytes > 0 }

// Upkeep is how far the background work on the history of a table has come: first Seed, if the
// table is older than its history, then passes of Prune, if the history has a retention.
type Upkeep struct {
	Due     int64  // block time from which there is something to do
	Horizon int64  // of the pass under way: versions that were replaced by then are removed
	Next    int64  // the least horizon at which the pass has found more to remove
	Cursor  []byte // the key to go on from; empty: at the start
}

// Encode writes due, horizon and next as i64, then the cursor.
func (u *Upkeep) Encode() (b []byte) {
	for _, n := range []int64{u.Due, u.Horizon, u.Next} {
		b = binary.BigEndian.AppendUint64(b, uint64(n))
	}
	return append(b, u.Cursor...)
}

// DecodeUpkeep reads what Encode wrote.
func DecodeUpkeep(b []byte) *Upkeep {
	invariant.Check(len(b) >= 24, "the upkeep of a history has %d bytes", len(b))
	at := func(i int) int64 { return int64(binary.BigEndian.Uint64(b[8*i:])) }
	return &Upkeep{Due: at(0), Horizon: at(1), Next: at(2), Cursor: append([]byte(nil), b[24:]...)}
}

// spend takes an entry of the table or its history from a quota.
func (w *Writer) spend(q *Quota, key, entry []byte) {
	q.Rows--
	q.Bytes -= int64(len(key)+len(entry)) + w.fill + engine.DatumBytes*int64(len(w.rel.Types))
}

// Seed gives the rows from the cursor on that have no version their first one, which names no
// transaction. Rows that change meanwhile get theirs as usual. It reports whether the table ended.
func (w *Writer) Seed(u *Upkeep, q *Quota) (done bool) {
	h, from := w.history, u.Cursor
	h.by = catalog.Stamp{Time: h.by.Time, Height: h.by.Height, Tx: catalog.NoTx}
	var rows [][]value.Datum
	u.Cursor = nil
	w.overlay.Scan(from, nil, func(key, entry []byte) bool {
		if !q.Left() {
			u.Cursor = bytes.Clone(key)
			return false
		}
		w.spend(q, key, entry)
		rows = append(rows, w.decode(entry))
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

// passesPerRetention bounds how often a history is read for its retention.
const passesPerRetention = 16

// Prune goes on with a pass that removes the versions which no time from the horizon on needs:
// those replaced by then, and deletions up to then. The horizon is fixed for a pass, so that a key
// always loses its oldest versions first. Views are not told. It reports whether any version went.
func (w *Writer) Prune(u *Upkeep, q *Quota) (pruned bool) {
	h, def := w.history, w.rel.Def
	now, retention := h.by.Time, def.Retention.Micros
	if u.Cursor == nil {
		u.Horizon, u.Next = now-retention, now
	}
	var gone [][]byte
	var last, prefix []byte // the key of the version before, if it stays, and that of its row
	from, seen := u.Cursor, 0
	u.Cursor, u.Due = nil, now
	h.overlay.Scan(from, nil, func(key, entry []byte) bool {
		if seen++; !q.Left() && seen > 2 { // the first one may have been read before
			if u.Cursor = last; last == nil {
				u.Cursor = bytes.Clone(key)
			}
			return false
		}
		w.spend(q, key, entry)
		version := h.decode(entry)
		at, deleted := version[catalog.HistValidFrom].I, version[catalog.HistDeleted].Bool()
		replaces := last != nil && bytes.HasPrefix(key, prefix)
		if at > u.Horizon && (replaces || deleted) {
			u.Next = min(u.Next, at)
		}
		if at <= u.Horizon && replaces {
			gone = append(gone, last)
		}
		last, prefix = bytes.Clone(key), keyAt(version, h.rel.Def.Key[:len(def.Key)])
		if at <= u.Horizon && deleted {
			gone, last = append(gone, last), nil
		}
		return true
	})
	for _, key := range gone {
		h.overlay.Set(key, nil)
	}
	if u.Cursor == nil {
		next := max(u.Next, u.Horizon+retention/passesPerRetention)
		if u.Due = math.MaxInt64; next < math.MaxInt64-retention {
			u.Due = next + retention
		}
	}
	return len(gone) > 0
}

// Erase removes the versions of one key, the oldest first. where, if not nil, is a further
// condition on the key. Views are not told. more is true if the quota has left some.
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
	var gone [][]byte
	prefix := row.AppendKeyDatums(nil, parts)
	w.history.overlay.Scan(prefix, nil, func(key, entry []byte) bool {
		if !bytes.HasPrefix(key, prefix) {
			return false
		}
		if more = !q.Left(); !more {
			q.Rows, q.Bytes = q.Rows-1, q.Bytes-int64(len(key)+len(entry))
			w.pay(entry)
			gone = append(gone, bytes.Clone(key))
		}
		return !more
	})
	for _, key := range gone {
		w.history.overlay.Set(key, nil)
	}
	return len(gone), more, w.spent()
}
