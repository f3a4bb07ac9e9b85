package catalog

import (
	"strconv"

	"weir/stream/value"
)

// Columns of a history, in front of the table's, to which columns can be added. A history with one
// version for each block time has only the first NumHistoryColumns.
const (
	HistValidFrom = iota
	HistDeleted
	HistHeight
	HistTx
	HistRole
	HistKey
	HistCall // only if the history RecordsCalls

	NumHistoryColumns = HistHeight
)

// Options of a table that describe its history.
const (
	// OptionVersions is "transaction" if the history has a version for each transaction. One that was
	// made before protocol version 3 has a version for each block time.
	OptionVersions = "history_versions"
	// optionCalls is "true" if the history has the column HistCall, as from protocol version 4.
	optionCalls = "weir.history_calls"
	// OptionSince is the block time, in microseconds, from which on the history is complete.
	OptionSince = "history_since"
	// OptionGap says why the table may have had rows before that time: GapAdded or GapPruned.
	OptionGap = "history_gap"
	// OptionErased is the height of the last ERASE. It outlives the history.
	OptionErased = "erased_height"
)

// Values of OptionGap.
const (
	GapAdded  = "added"  // the table is older than its history
	GapPruned = "pruned" // retention has removed versions
)

// PerTransaction reports whether the history of a table has a version for each transaction.
func (r *Relation) PerTransaction() bool { return r.Options.Get(OptionVersions) != "" }

// SetPerTransaction gives a table that is being defined a history with a version for each
// transaction.
func (r *Relation) SetPerTransaction() {
	r.Versioned, r.Options = true, r.Options.With(OptionVersions, "transaction")
}

// RecordsCalls reports whether the history of a table records the routine that made each change.
func (r *Relation) RecordsCalls() bool { return r.Options.Get(optionCalls) != "" }

// SetRecordsCalls completes SetPerTransaction for a history that RecordsCalls.
func (r *Relation) SetRecordsCalls() { r.Options = r.Options.With(optionCalls, "true") }

// ClearHistory takes the history away from a table that is being defined.
func (r *Relation) ClearHistory() {
	r.Versioned, r.Retention = false, Retention{}
	r.Options = r.Options.With(OptionVersions, "").With(OptionSince, "").With(OptionGap, "").
		With(optionCalls, "")
}

// HistoryColumns is how many columns the history of a table has in front of the table's.
func (r *Relation) HistoryColumns() int {
	switch {
	case r.RecordsCalls():
		return HistCall + 1
	case r.PerTransaction():
		return HistCall
	}
	return NumHistoryColumns
}

// HistorySince is the time from which on the history of a table is complete. ok is false for one
// that is Seeding, and for one from before protocol version 3 that has all its versions.
func (r *Relation) HistorySince() (micros int64, ok bool) {
	micros, err := strconv.ParseInt(r.Options.Get(OptionSince), 10, 64)
	return micros, err == nil
}

// SetHistorySince sets HistorySince of a table that is being defined.
func (r *Relation) SetHistorySince(micros int64) {
	r.Options = r.Options.With(OptionSince, strconv.FormatInt(micros, 10))
}

// Seeding reports whether rows that a table had before its history still lack their first version.
func (r *Relation) Seeding() bool { return r.PerTransaction() && r.Options.Get(OptionSince) == "" }

// ErasedHeight is the height of the last ERASE from a table, 0 if there was none.
func (r *Relation) ErasedHeight() int64 {
	height, _ := strconv.ParseInt(r.Options.Get(OptionErased), 10, 64)
	return height
}

// historyOf has one row for each version of each row of the table, by primary key, block time and
// transaction. Of several changes under one such key the last one stays.
//
// A step at block time T writes only rows with weir_valid_from = T, and block time never moves
// back. So once a step at T is done, views see no row with weir_valid_from < T come or go any more:
// the column carries block time as its watermark. They do not see retention and ERASE.
func historyOf(t *Relation) *Relation {
	front := t.HistoryColumns()
	cols := append([]Column{
		HistValidFrom: {Name: ValidFromColumn, Type: value.Of(value.TimestampTZ), NotNull: true},
		HistDeleted:   {Name: DeletedColumn, Type: value.Of(value.Bool), NotNull: true},
		HistHeight:    {Name: "weir_height", Type: value.Of(value.Int8), NotNull: true},
		HistTx:        {Name: "weir_tx", Type: value.Of(value.Int4), NotNull: true},
		HistRole:      {Name: "weir_role", Type: value.Of(value.Text)},
		HistKey:       {Name: "weir_key", Type: value.Of(value.Text)},
		// It is hidden, so that SELECT * has the same columns as in older histories.
		HistCall: {Name: "weir_call", Type: value.Of(value.Text), Hidden: true},
	}[:front], nullable(t.Columns)...)
	key := make([]int, 0, len(t.Key)+3)
	for _, k := range t.Key {
		key = append(key, k+front)
		cols[k+front].NotNull = true
	}
	if key = append(key, HistValidFrom); t.PerTransaction() {
		key = append(key, HistHeight, HistTx)
	}
	h := derivedOf(t, History, HistorySuffix, cols, key, false)
	h.Frozen = []int{HistValidFrom}
	if t.Options.Get(optionDroppedCleared) != "" {
		h.SetDroppedCleared(true)
	}
	return h
}

// Stamp says when a change was made, and by whom.
type Stamp struct {
	Time   int64 // block time, microseconds since 1970 UTC
	Height int64
	Tx     int32  // position of the transaction in its block; NoTx: there is none
	Role   string // "": unknown
	Key    string // public key of the signer, in hexadecimal; "": none
	Call   string // the outermost routine that was running; "": none
}

// NoTx is Stamp.Tx of the first version of a row that is older than the history.
const NoTx = -1

// values are the height, transaction, role and key.
func (s Stamp) values() []value.Datum {
	out := []value.Datum{value.NewInt8(s.Height), value.NewInt4(s.Tx), {}, {}}
	for i, text := range []string{s.Role, s.Key} {
		if text != "" {
			out[2+i] = value.NewText(text)
		}
	}
	return out
}

// VersionOf is StampedVersion with a block time alone.
func (r *Relation) VersionOf(vals []value.Datum, at int64, deleted bool) []value.Datum {
	return r.StampedVersion(vals, Stamp{Time: at}, deleted)
}

// StampedVersion is the row of a table's history for what a row became. Of a row that was deleted
// only the primary key stays.
func (r *Relation) StampedVersion(vals []value.Datum, by Stamp, deleted bool) []value.Datum {
	front := r.HistoryColumns()
	out := make([]value.Datum, front+len(r.Columns))
	out[HistValidFrom] = value.NewTimestampTZ(by.Time)
	out[HistDeleted] = value.NewBool(deleted)
	if front > HistHeight {
		copy(out[HistHeight:], by.values())
	}
	if front > HistCall && by.Call != "" {
		out[HistCall] = value.NewText(by.Call)
	}
	if !deleted {
		copy(out[front:], vals)
		return out
	}
	for _, k := range r.Key {
		out[front+k] = vals[k]
	}
	return out
}

// HistoryOf is the history of a table, nil if it has none.
func (c *Catalog) HistoryOf(r *Relation) *Relation {
	if r.Kind != Table || !r.Versioned {
		return nil
	}
	return c.byName[Name{r.Schema, r.Name + HistorySuffix}]
}

// AddHistory adds the history of a table whose definition has just got one. The errors are those of
// names, as of CheckNew.
func (c *Catalog) AddHistory(table *Relation) (*Relation, error) {
	h := historyOf(table)
	if err := c.checkDerived(h, table); err != nil {
		return nil, err
	}
	h.ID, h.Of = c.allocateID(table.Schema), table.ID
	c.store(h)
	return h, nil
}

// DropHistory removes a history with its indexes. Nothing may read it.
func (c *Catalog) DropHistory(h *Relation) {
	for _, x := range c.Indexes(h.ID) {
		c.DropIndex(x.ID)
	}
	c.forget(h.ID)
	delete(c.byName, h.Named())
}

// PrunedHistory stands in Status.CompleteFrom for a history that had lost versions to its
// retention. Histories have no offsets. It exceeds all offsets, so views over the view inherit it.
const PrunedHistory = 1<<63 - 1
