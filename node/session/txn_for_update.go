package session

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"

	"weir/node/pgcatalog"
	"weir/node/pgwire"
	"weir/stream/catalog"
	"weir/stream/fn/texts"
	"weir/stream/sql"
	"weir/stream/sql/statement"
	"weir/stream/value"
)

// SelectForUpdate runs a query with a locking clause, and calls sendRows to send its rows to the
// client. The rows stay locked until the transaction ends. Other sessions of this node wait for
// them, and if another node changes one, COMMIT fails with SQLSTATE 40001. standalone means that
// the transaction consists of only this query, so there is nothing to validate.
func (txn *transaction) SelectForUpdate(
	ctx context.Context, q *sql.Select, standalone bool, sendRows func(State) error,
) error {
	wanted := func(names ...string) RowLockSet { return locksFor(strongest(q.Lock), names) }
	for try, refreshed := 1, false; ; try++ {
		t, err := txn.localTxn(ctx)
		if err != nil {
			return err
		}
		if err := t.MayRead(cmp.Or(txn.assumedRole(), txn.role), q.Plan); err != nil {
			return err
		}
		undo := t.Mark()
		if q.Lock[0].Wait == sql.SkipLocked {
			t.Hide(txn.locks.Unavailable(txn.owner, wanted))
		}
		keys, names, err := txn.rowsToLock(ctx, t, q)
		if err != nil {
			undo()
			return err
		}
		rows := wanted(names...)
		locked := txn.locks.TryAcquire(txn.owner, rows) == nil
		if locked && txn.owner.Behind() {
			undo()
			if _, err := txn.catchUp(ctx); err != nil {
				return err
			}
			continue
		}
		if locked && !refreshed && txn.missedCommit(ctx) {
			undo()
			if _, err := txn.refresh(ctx); err != nil {
				return err
			}
			refreshed = true
			continue
		}
		if locked {
			txn.noteRowLock()
			err := sendRows(t)
			if undo(); err != nil || standalone {
				return err
			}
			return txn.validateLockedRows(ctx, t.Catalog(), q, keys)
		}
		undo()
		refreshed = false
		switch wait := q.Lock[0].Wait; {
		case wait == sql.SkipLocked && try < 10: // a row was locked in the meantime, so skip it too
			continue
		case wait == sql.NoWait:
			return &pgwire.Error{
				SQLState: "55P03", Message: fmt.Sprintf("could not obtain lock on row in relation %q",
					t.Catalog().ByID(q.Held[0].Relation).Name),
			}
		}
		if err := txn.awaitRelease(ctx, rows); err != nil {
			return err
		}
		if !txn.usesSnapshot() {
			if err := txn.advance(ctx); err != nil {
				return err
			}
		}
	}
}

// strongest returns the mode that covers all locking clauses of a query.
func strongest(clauses []statement.Locking) sql.LockStrength {
	for _, s := range []sql.LockStrength{sql.ForUpdate, sql.ForNoKeyUpdate, sql.ForShare} {
		if slices.ContainsFunc(clauses, func(l statement.Locking) bool { return l.Strength == s }) {
			return s
		}
	}
	return clauses[0].Strength
}

// locksFor returns the locks that a locking clause takes on rows. FOR UPDATE also blocks
// transactions that reference a row, and FOR KEY SHARE blocks only those that delete it.
func locksFor(s sql.LockStrength, names []string) RowLockSet {
	keyLocks := make([]string, len(names))
	for i, name := range names {
		keyLocks[i] = keyLockName(name)
	}
	switch s {
	case sql.ForUpdate:
		return RowLockSet{Exclusive: append(keyLocks, names...)}
	case sql.ForNoKeyUpdate:
		return RowLockSet{Exclusive: names}
	case sql.ForShare:
		return RowLockSet{Shared: names}
	default:
		return RowLockSet{Shared: keyLocks}
	}
}

// rowsToLock returns the primary keys of the rows that a query locks, by table, and their lock
// names.
func (txn *transaction) rowsToLock(ctx context.Context, t LocalTxn, q *sql.Select) (
	keys [][][]value.Datum, names []string, err error,
) {
	a, err := txn.queries.Answer(ctx, t, q.Keys)
	if err != nil {
		return nil, nil, err
	}
	defer a.Free()
	rows, err := a.AllRows()
	if err != nil {
		return nil, nil, err
	}
	keys = make([][][]value.Datum, len(q.Held))
	for _, r := range rows.Rows {
		r = r[:len(rows.Visible)]
		at := len(r)
		for i := len(q.Held) - 1; i >= 0; i-- {
			h := q.Held[i]
			at -= h.Columns
			key := r[at : at+h.Columns]
			if slices.ContainsFunc(key, value.Datum.IsNull) { // from the nullable side of an outer join
				continue
			}
			keys[i], names = append(keys[i], key), append(names, t.RowName(h.Relation, key))
		}
	}
	return keys, names, nil
}

// validateLockedRows buffers a query for the locked rows, with its result digest. Validators then
// detect a conflict if another node changes one of the rows.
func (txn *transaction) validateLockedRows(
	ctx context.Context, cat *catalog.Catalog, q *sql.Select, keys [][][]value.Datum,
) error {
	for i, h := range q.Held {
		if len(keys[i]) == 0 {
			continue
		}
		def, query := cat.ByID(h.Relation), ""
		if len(keys[i]) > keysPerTerm { // IN would take quadratic work
			query = "SELECT * FROM " + sql.Written(cat, def) + " WHERE " +
				keyList{cat, def, def.Name}.condition(keys[i])
		} else {
			query = rowsByKeyQuery(cat, def, keys[i])
		}
		text, err := sql.WithCustomSettings(query, q.Custom)
		if err != nil {
			return err
		}
		one := bufferedStatement{Text: text, Role: txn.assumedRole(), ReadOnly: true}
		done, err := txn.Run(ctx, one)
		if err != nil {
			return err
		}
		one.Digest = done.Digest
		if err := txn.Buffer.Add(one); err != nil {
			return err
		}
	}
	return nil
}

// rowsByKeyQuery returns a query for the rows of a table with the given primary keys.
func rowsByKeyQuery(cat *catalog.Catalog, def *catalog.Relation, keys [][]value.Datum) string {
	columns := make([]string, len(def.Key))
	for c, k := range def.Key {
		columns[c] = texts.QuoteIdent(def.Columns[k].Name)
	}
	rows := make([]string, len(keys))
	for n, key := range keys {
		vals := make([]string, len(key))
		for c, d := range key {
			vals[c] = pgcatalog.Literal(d, def.Columns[def.Key[c]].Type)
		}
		rows[n] = "(" + strings.Join(vals, ", ") + ")"
	}
	return "SELECT * FROM " + sql.Written(cat, def) + " WHERE (" + strings.Join(columns, ", ") +
		") IN (" + strings.Join(rows, ", ") + ")"
}
