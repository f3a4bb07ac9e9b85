package routine

import (
	"bytes"
	"encoding/binary"

	"weir/app/table"
	"weir/app/tx"
	"weir/protocol/legacy"
	"weir/stream/engine"
	bytecode "weir/stream/routine"
	"weir/stream/sql"
	"weir/stream/value"
)

// A cursor with FOR UPDATE must return the newest version of each row, but its rows are computed
// when it is opened. It therefore refuses to return a row that has changed since. A FOR loop over a
// query needs no such check, because PostgreSQL too reads its rows ahead.

// Open implements CursorHost.
func (h *host) Open(f *bytecode.Frame, i int) (bytecode.Result, *value.Error) {
	h.opening = !h.s.X.Rules.Has(legacy.SurplusWritingCalls)
	defer func() { h.opening = false }()
	return h.Execute(f, i)
}

func (h *host) opensLockingCursor(b *bound) bool {
	q, ok := b.Statement.(*sql.Select)
	return h.opening && ok && q.Lock != nil && len(q.Parts) == 0
}

// executeLocking runs the query of a locking cursor, and also returns the Check of its result.
func (h *host) executeLocking(f *bytecode.Frame, b *bound, i int) (
	[][]value.Datum, func(int) *value.Error, *tx.Reject,
) {
	q, fragment, withKeys := *b.Statement.(*sql.Select), *b.Fragment, *b
	unkeyed := q.Unkeyed()
	if q.Keys != nil {
		q.Plan, fragment.Statement, withKeys.Fragment, withKeys.program = q.Keys, &q, &fragment, nil
	}
	rows, _, rej := h.execute(f, &withKeys, i)
	if rej != nil {
		return nil, nil, rej
	}
	keys := make([][]value.Datum, len(rows))
	stored := func(row int) (entries []byte) {
		for _, id := range unkeyed { // any write to these counts
			entries = binary.AppendUvarint(entries, uint64(h.s.OwnWrites(id)))
		}
		for id, key := range q.LockedKeys(keys[row]) {
			entries = append(entries, h.s.StoredRow(id, key)...)
		}
		h.s.Budget.Charge(int64(len(q.Held)+len(unkeyed)), int64(engine.DatumBytes+len(entries)))
		return entries
	}
	opened := make([][]byte, len(rows))
	for k, r := range rows {
		rows[k], keys[k] = r[:len(q.Columns)], r
		opened[k] = stored(k)
		if err := h.Charge(1, 0); err != nil {
			return nil, nil, table.BudgetExceeded()
		}
	}
	return rows, func(row int) *value.Error {
		if bytes.Equal(stored(row), opened[row]) {
			return nil
		}
		return h.fail(tx.StaleCursorRow())
	}, nil
}
