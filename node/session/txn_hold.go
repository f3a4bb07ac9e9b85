package session

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"weir/node/pgcatalog"
	"weir/node/pgwire"
	"weir/stream/catalog"
	"weir/stream/expr"
	"weir/stream/sql"
	"weir/stream/value"
)

// Hold answers a query with FOR UPDATE: show gives its rows to the program. They are the block's
// until it ends: other sessions of this node wait for them, and if another node changes one, COMMIT
// fails with 40001. A block that is alone has nothing but this query, and nothing to compare.
func (b *Block) Hold(
	ctx context.Context, q *sql.Select, alone bool, show func(TxnState) error,
) error {
	waiting, cancel := b.session.Variables().Patient(ctx)
	defer cancel()
	take := func(names ...string) RowLockRows { return rowsOf(q.Lock[0].Strength, names) }
	for try := 1; ; try++ {
		t, err := b.opened(ctx)
		if err != nil {
			return err
		}
		if err := t.MayRead(b.role, q.Plan); err != nil {
			return err
		}
		undo := t.Mark()
		if q.Lock[0].Wait == sql.SkipLocked {
			t.Hide(b.locks.Held(b.owner, take))
		}
		keys, names, err := b.heldRows(ctx, t, q)
		if err != nil {
			undo()
			return err
		}
		rows := take(names...)
		if b.locks.Take(b.owner, rows) == nil {
			err := show(t)
			if undo(); err != nil || alone {
				return err
			}
			return b.keep(ctx, t.Catalog(), q, keys)
		}
		undo()
		switch wait := q.Lock[0].Wait; {
		case wait == sql.SkipLocked && try < 10: // somebody was quicker: skip that row too
			continue
		case wait == sql.NoWait:
			return &pgwire.Error{
				SQLState: "55P03", Message: fmt.Sprintf("could not obtain lock on row in relation %q",
					t.Catalog().ByID(q.Held[0].Relation).Name),
			}
		}
		if err := b.locks.Wait(waiting, b.owner, rows); err != nil {
			return err
		}
		if !b.snapshot() {
			if err := b.rerun(ctx); err != nil {
				return err
			}
		}
	}
}

// rowsOf says what others may not do with rows under a strength: FOR UPDATE keeps out who refers to
// one, and FOR KEY SHARE only who deletes one.
func rowsOf(s sql.LockStrength, names []string) RowLockRows {
	stay := make([]string, len(names))
	for i, name := range names {
		stay[i] = Stays(name)
	}
	switch s {
	case sql.ForUpdate:
		return RowLockRows{Written: append(stay, names...)}
	case sql.ForNoKeyUpdate:
		return RowLockRows{Written: names}
	case sql.ForShare:
		return RowLockRows{Needed: names}
	default:
		return RowLockRows{Needed: stay}
	}
}

// heldRows are the keys of the rows that a query names, by table, and the names of these rows.
func (b *Block) heldRows(ctx context.Context, t txnTrial, q *sql.Select) (
	keys [][][]value.Datum, names []string, err error,
) {
	a, err := b.queries.Answer(ctx, t, q.Keys)
	if err != nil {
		return nil, nil, err
	}
	defer a.Free()
	rows := a.Rows()
	keys = make([][][]value.Datum, len(q.Held))
	for _, r := range rows.Rows {
		r = r[:len(rows.Visible)]
		at := len(r)
		for i := len(q.Held) - 1; i >= 0; i-- {
			h := q.Held[i]
			at -= h.Columns
			key := r[at : at+h.Columns]
			if slices.ContainsFunc(key, value.Datum.IsNull) { // of the nullable side of a join
				continue
			}
			keys[i], names = append(keys[i], key), append(names, t.RowName(h.Relation, key))
		}
	}
	return keys, names, nil
}

// keep adds the rows that a block holds to what it has been shown.
func (b *Block) keep(
	ctx context.Context, cat *catalog.Catalog, q *sql.Select, keys [][][]value.Datum,
) error {
	for i, h := range q.Held {
		if len(keys[i]) == 0 {
			continue
		}
		one := Statement{Text: rowsText(cat, cat.ByID(h.Relation), keys[i]), Reads: true}
		done, err := b.Run(ctx, one)
		if err != nil {
			return err
		}
		one.Shown = done.Shown
		if err := b.Queue.Add(one, false); err != nil {
			return err
		}
	}
	return nil
}

// rowsText is a query for the rows of a table with some keys.
func rowsText(cat *catalog.Catalog, def *catalog.Relation, keys [][]value.Datum) string {
	columns := make([]string, len(def.Key))
	for c, k := range def.Key {
		columns[c] = expr.QuoteIdent(def.Columns[k].Name)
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
