package table

import (
	"bytes"
	"cmp"
	"math"
	"slices"

	"weir/app/tx"
	"weir/stream/batch"
	"weir/stream/catalog"
	"weir/stream/engine"
	"weir/stream/row"
	"weir/stream/sql"
	"weir/stream/value"
)

// corrector executes FOR PORTION OF SYSTEM_TIME. It only adds versions. Of those with the same
// weir_valid_from, readers take the one of the latest transaction, so the originals can remain.
type corrector struct {
	w        *Writer
	st       *sql.Correction
	from, to int64

	last    []value.Datum // the latest version that has been read of the current row
	changed bool          // a version of the current row has been corrected
	pending []backdated   // to be written after the scan
}

// backdated is a version that is to be written.
type backdated struct {
	vals    []value.Datum
	at      int64
	deleted bool
}

// Correct corrects the versions of the period from <= t < to, which must have ended. Rows then
// returns their number. Views cannot take the delta, and must be rebuilt.
func (w *Writer) Correct(st *sql.Correction, from, to int64) *tx.Reject {
	var start []byte
	if st.Key != nil {
		parts, rej := EvalAll(st.Key, nil, w.env)
		if rej != nil || slices.ContainsFunc(parts, value.Datum.IsNull) {
			return rej
		}
		start = row.AppendKeyDatums(nil, parts)
	}
	h, c := w.history, &corrector{w: w, st: st, from: from, to: to}
	var rej *tx.Reject
	var current []byte // the key of the current row
	h.overlay.Scan(start, nil, func(key, entry []byte) bool {
		if !bytes.HasPrefix(key, start) {
			return false
		}
		w.pay(entry)
		w.Wide.Charge(0, engine.DatumBytes*int64(len(h.rel.Types))+w.fill)
		version := h.decode(entry)
		w.Wide.ChargeElements(1, batch.ReadElements, version...)
		if current == nil || !bytes.HasPrefix(key, current) {
			rej, current = c.endRow(), keyAt(version, h.rel.Def.Key[:len(w.rel.Def.Key)])
		} else {
			rej = c.correctLast(version[catalog.HistValidFrom].I)
		}
		c.last, rej = version, cmp.Or(rej, w.spent())
		return rej == nil
	})
	if rej != nil {
		return rej
	}
	if rej := c.endRow(); rej != nil {
		return rej
	}
	defer func(now int64) { h.by.Time = now }(h.by.Time)
	for _, v := range c.pending {
		h.by.Time = v.at
		w.Wide.Charge(0, int64(w.size(v.vals)))
		if rej := cmp.Or(h.add(w.rel.Def, v.vals, v.deleted), w.spent()); rej != nil {
			return rej
		}
	}
	return nil
}

// endRow completes the current row. If it has been corrected, its present state is repeated in a
// version at block time, which records when the transaction ran.
func (c *corrector) endRow() *tx.Reject {
	if c.last == nil {
		return nil
	}
	rej := c.correctLast(math.MaxInt64)
	if c.changed {
		c.pending = append(c.pending, backdated{
			c.last[c.w.rel.Def.HistoryColumns():], c.w.history.by.Time, c.last[catalog.HistDeleted].Bool(),
		})
	}
	c.last, c.changed = nil, false
	return rej
}

// correctLast corrects the part of the last version that is in the period. The version ends at end.
func (c *corrector) correctLast(end int64) *tx.Reject {
	w, def := c.w, c.w.rel.Def
	start, old := max(c.from, c.last[catalog.HistValidFrom].I), c.last[def.HistoryColumns():]
	if c.last[catalog.HistDeleted].Bool() || start >= min(end, c.to) {
		return nil
	}
	if c.st.Where != nil {
		if ok, rej := holds(c.st.Where, old, w.env); rej != nil || !ok {
			return rej
		}
	}
	next := old
	if c.st.Set != nil {
		var rej *tx.Reject
		if next, rej = EvalAll(c.st.Set, old, w.env); rej != nil {
			return rej
		}
		if rej := w.validateFor(catalog.ForUpdate, next, old); rej != nil {
			return rej
		}
		if !bytes.Equal(keyAt(next, def.Key), keyAt(old, def.Key)) {
			return tx.RejectSQL("0A000", "FOR PORTION OF cannot change a generated column of the "+
				"primary key")
		}
	}
	c.pending = append(c.pending, backdated{next, start, c.st.Set == nil})
	if end > c.to { // the rest of the version stays as it was
		c.pending = append(c.pending, backdated{old, c.to, false})
	}
	c.changed = true
	w.rows++
	return nil
}
