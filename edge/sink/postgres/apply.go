package postgres

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgconn"

	"weir/internal/applyorder"
)

// row holds the values of a row as text, with nil for NULL.
type row = []*string

// change is the net change to one key. One of the rows may be nil.
type change struct{ old, now row }

// apply applies changes so that the unique constraints of the table hold after each row: deletes
// first, then updates as package applyorder sorts them, then inserts.
func (t *Target) apply(ctx context.Context, all []change) error {
	var deletes, rest []row
	var contested []change // updates of columns that a unique index reads
	var moves [][]applyorder.Move
	var inserts []row
	for _, c := range all {
		switch {
		case c.now == nil:
			deletes = append(deletes, c.old)
		case c.old == nil:
			inserts = append(inserts, c.now)
		case !slices.ContainsFunc(t.constraints.uniques, c.affects):
			rest = append(rest, c.now)
		default:
			contested, moves = append(contested, c), append(moves, t.moves(c))
		}
	}
	ordered, split := applyorder.Sort(moves, len(t.constraints.uniques))
	upserts := rest
	for _, i := range slices.Concat(ordered, split) {
		upserts = append(upserts, contested[i].now)
	}
	if len(contested) < 2 {
		return t.write(ctx, deletes, upserts, inserts)
	}
	var cyclic []change
	for _, i := range split {
		cyclic = append(cyclic, contested[i])
	}
	// Only the server knows which rows conflict in an index with expressions or a predicate. If the
	// order does not suit it, all contested rows give up their old entries first.
	err := pgx.BeginFunc(ctx, t.tx, func(pgx.Tx) error { // a savepoint
		return t.releaseAndWrite(ctx, cyclic, deletes, upserts, inserts)
	})
	if isConflict(err) {
		err = t.releaseAndWrite(ctx, contested, deletes, upserts, inserts)
	}
	return err
}

func isConflict(err error) bool {
	pg, ok := errors.AsType[*pgconn.PgError](err)
	return ok && (pg.Code == "23505" || pg.Code == "23P01")
}

// affects reports whether an update changes a column that an index reads.
func (c change) affects(u uniqueIndex) bool {
	return slices.ContainsFunc(u.columns, func(i int) bool { return !equal(c.old[i], c.now[i]) })
}

func equal(a, b *string) bool { return a == b || a != nil && b != nil && *a == *b }

// moves returns how an update changes the row's entries in the unique indexes. For an index that is
// not exact, it guesses that the columns, together or alone, are the entry.
func (t *Target) moves(c change) (moves []applyorder.Move) {
	entry := func(r row, columns []int) []byte {
		if slices.ContainsFunc(columns, func(i int) bool { return r[i] == nil }) {
			return nil
		}
		return appendKey(nil, r, columns)
	}
	n := len(t.constraints.uniques)
	for i, u := range t.constraints.uniques {
		if !u.exact {
			i += n
			for _, column := range u.columns {
				alone := []int{column}
				moves = applyorder.AppendMove(moves, 2*n+column, entry(c.old, alone), entry(c.now, alone))
			}
		}
		moves = applyorder.AppendMove(moves, i, entry(c.old, u.columns), entry(c.now, u.columns))
	}
	return moves
}

// releaseAndWrite is like write, but first takes the rows of some updates out of the unique
// indexes. It deletes them if that has no other effect, and otherwise gives them temporary values.
func (t *Target) releaseAndWrite(
	ctx context.Context, some []change, deletes, upserts, inserts []row,
) error {
	if t.constraints.reinsertable {
		deletes = slices.Clip(deletes)
		for _, c := range some {
			deletes = append(deletes, c.old)
		}
		return t.write(ctx, deletes, upserts, inserts)
	}
	for _, u := range t.constraints.uniques {
		var old []row
		for _, c := range some {
			if u.free >= 0 && c.affects(u) {
				old = append(old, c.old)
			}
		}
		if old == nil {
			continue
		}
		taken := arrays(slices.Concat(upserts, inserts), []int{u.free})
		args := slices.Concat(taken, arrays(old, t.sql.key))
		if _, err := t.tx.Exec(ctx, t.sql.park(u.free, u.temporary), args...); err != nil {
			return fmt.Errorf("%w: %w", errNoTemporaryValue, err)
		}
	}
	return t.write(ctx, deletes, upserts, inserts)
}

var errNoTemporaryValue = errors.New("rows exchange unique values, and the table does not accept " +
	"a temporary value in between: make its unique constraints DEFERRABLE")

// write deletes, upserts and inserts rows, in that order. An insert fails if its key is taken. It
// uses one statement, because foreign keys are checked, and their actions run, at the end of each.
func (t *Target) write(ctx context.Context, deletes, upserts, inserts []row) error {
	var plain, nullable []row // with keys that have no NULL, and with others
	for _, r := range deletes {
		if slices.ContainsFunc(t.sql.key, func(k int) bool { return r[k] == nil }) {
			nullable = append(nullable, r)
		} else {
			plain = append(plain, r)
		}
	}
	args := slices.Concat(arrays(upserts, t.sql.all), arrays(inserts, t.sql.all))
	for _, rows := range [][]row{plain, nullable} {
		if len(rows) > 0 {
			args = append(args, arrays(rows, t.sql.key)...)
		}
	}
	_, err := t.tx.Exec(ctx, t.sql.write(len(plain) > 0, len(nullable) > 0), args...)
	return err
}

// arrays returns one array of texts for each of some columns.
func arrays(rows []row, columns []int) []any {
	out := make([]any, len(columns))
	for n, c := range columns {
		texts := make([]*string, len(rows))
		for i, r := range rows {
			texts[i] = r[c]
		}
		out[n] = texts
	}
	return out
}
