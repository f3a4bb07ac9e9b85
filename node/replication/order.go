package replication

import (
	"context"
	"slices"

	"weir/internal/applyorder"
	"weir/internal/invariant"
	"weir/node/subscribe"
	"weir/stream/batch"
	"weir/stream/catalog"
	"weir/stream/expr"
	"weir/stream/fn"
	"weir/stream/row"
	"weir/stream/value"
)

// Limits on the changes of one relation in one block that are held back, in bytes of their
// messages. Beyond them, the block is read twice. They are variables for tests.
var (
	maxHeldInserts = 4 << 20
	// Further updates are split if they change a unique value.
	maxHeldUpdates = 64 << 20
)

// rowAt is a row of a batch. The zero value is no row.
type rowAt struct {
	*batch.Batch
	i int
}

// each passes the changes of the block at height to visit. A retraction and an insertion with the
// same key are one change, even if they are in different chunks.
func (c *changes) each(ctx context.Context, height int64, visit func(old, now rowAt) error) error {
	var old rowAt // a retracted row that may yet turn out to be updated
	for c.chunk != nil && c.chunk.Height == height {
		for i := range c.chunk.Rows.Len {
			now := rowAt{c.chunk.Rows, i}
			if old.Batch != nil && (now.Weight(i) < 0 || !c.sameKey(old.Batch, old.i, now.Batch, i)) {
				if err := visit(old, rowAt{}); err != nil {
					return err
				}
				old = rowAt{}
			}
			if now.Weight(i) < 0 {
				old = now
				continue
			}
			if err := visit(old, now); err != nil {
				return err
			}
			old = rowAt{}
		}
		if err := c.next(ctx); err != nil {
			return err
		}
	}
	if old.Batch == nil {
		return nil
	}
	return visit(old, rowAt{})
}

// sorter sends the changes of one relation in one block in an order that a subscriber with unique
// constraints can apply: deletes, updates as package applyorder sorts them, and inserts.
type sorter struct {
	*transaction
	*changes
	uniques  []unique
	from, to []byte // buffers for entries

	updates     []heldUpdate
	moves       [][]applyorder.Move // of each of updates
	inserts     [][]byte
	updateBytes int
	insertBytes int
	reread      bool // some inserts are not held
}

// heldUpdate holds the message of an update and, if it may have to be split, that of the delete.
type heldUpdate struct{ update, delete []byte }

// sorted sends the changes of one relation.
func (t *transaction) sorted(ctx context.Context, c *changes) error {
	s := &sorter{transaction: t, changes: c, uniques: uniquesOf(c.Relation)}
	if err := c.each(ctx, t.height, s.hold); err != nil {
		return err
	}
	ordered, split := applyorder.Sort(s.moves, len(s.uniques))
	var messages [][]byte
	for _, i := range split {
		messages = append(messages, s.updates[i].delete)
	}
	for _, i := range ordered {
		messages = append(messages, s.updates[i].update)
	}
	for _, i := range split {
		s.updates[i].update[0] = 'I' // an Insert message differs only in its type
		messages = append(messages, s.updates[i].update)
	}
	if !s.reread {
		messages = append(messages, s.inserts...)
	}
	for _, m := range messages {
		if err := t.change(c.relationInfo, func(b []byte) []byte { return append(b, m...) }); err != nil {
			return err
		}
	}
	if s.reread {
		return s.rereadInserts(ctx)
	}
	return nil
}

// hold sends a delete, and holds other changes back.
func (s *sorter) hold(old, now rowAt) error {
	switch {
	case now.Batch == nil:
		return s.sendRow(s.relationInfo, old, rowAt{})
	case old.Batch == nil:
		if s.reread = s.reread || s.insertBytes >= maxHeldInserts; !s.reread {
			m := s.insert(nil, now.Batch, now.i)
			s.inserts, s.insertBytes = append(s.inserts, m), s.insertBytes+len(m)
		}
		return nil
	}
	moves := s.uniqueMoves(old, now)
	if s.updateBytes >= maxHeldUpdates {
		if len(moves) > 0 {
			now, s.reread = rowAt{}, true
		}
		return s.sendRow(s.relationInfo, old, now)
	}
	u := heldUpdate{update: s.update(nil, now.Batch, now.i)}
	if len(moves) > 0 {
		u.delete = s.delete(nil, old.Batch, old.i)
	}
	for c := range now.Cols { // the subscriber may have constraints of its own on any column
		if !old.Cols[c].Identical(old.i, now.Cols[c], now.i) {
			s.from, s.to = appendValue(s.from[:0], old, c), appendValue(s.to[:0], now, c)
			moves = applyorder.AppendMove(moves, len(s.uniques)+c, s.from, s.to)
		}
	}
	s.updates, s.moves = append(s.updates, u), append(s.moves, moves)
	s.updateBytes += len(u.update)
	return nil
}

// rereadInserts reads the block again, and sends its inserts and the second halves of the updates
// that hold has split.
func (s *sorter) rereadInserts(ctx context.Context) (err error) {
	again := &changes{relationInfo: s.relationInfo, warn: s.warn}
	again.feed, err = s.Changes.Open(ctx, subscribe.Request{
		Query: scan(s.Relation), Catalog: s.catalog, After: s.height - 1, UpTo: s.height,
	})
	if err != nil {
		return err
	}
	defer again.feed.Close()
	if err := again.next(ctx); err != nil {
		return err
	}
	updates := 0
	return again.each(ctx, s.height, func(old, now rowAt) error {
		if now.Batch == nil {
			return nil
		}
		if old.Batch != nil {
			if updates++; updates <= len(s.updates) || len(s.uniqueMoves(old, now)) == 0 {
				return nil
			}
		}
		return s.sendRow(s.relationInfo, rowAt{}, now)
	})
}

// appendValue appends a value so that equal ones have equal bytes. It appends nothing for NULL.
func appendValue(dst []byte, r rowAt, column int) []byte {
	if r.Cols[column].IsNull(r.i) {
		return dst
	}
	return row.AppendKeyColumn(dst, r.Cols[column], r.i)
}

// uniqueMoves returns how an update changes the row's entries in the relation's constraints.
func (s *sorter) uniqueMoves(old, now rowAt) (moves []applyorder.Move) {
	if len(s.uniques) == 0 {
		return nil
	}
	// Expressions number the hidden columns too.
	before, after := make([]value.Datum, len(s.Columns)), make([]value.Datum, len(s.Columns))
	for i, c := range s.columns {
		before[c], after[c] = old.Cols[i].Datum(old.i), now.Cols[i].Datum(now.i)
	}
	for i, u := range s.uniques {
		s.from, s.to = u.appendEntry(s.from[:0], before), u.appendEntry(s.to[:0], after)
		moves = applyorder.AppendMove(moves, i, s.from, s.to)
	}
	return moves
}

// unique is a unique constraint with its expressions decoded.
type unique struct {
	keys             []expr.Expr
	where            expr.Expr // nil if the constraint covers all rows
	nullsNotDistinct bool
}

func uniquesOf(r *catalog.Relation) (out []unique) {
	decode := func(code []byte) expr.Expr {
		e, _, err := expr.DecodeExpr(code)
		invariant.Check(err == nil, "an index of %q does not decode: %v", r.Name, err)
		return e
	}
	for _, u := range r.Uniques {
		if u.Primary && slices.Equal(u.Columns, r.ShownKey()) {
			continue // an update keeps its key
		}
		if u.AllowsDuplicates || u.Exclusion.Overlap != 0 { // equal ranges can be empty
			continue
		}
		made := unique{nullsNotDistinct: u.NullsNotDistinct}
		for _, c := range u.IndexColumns() {
			if c.Expr == "" {
				made.keys = append(made.keys, expr.Column{Index: c.Column})
			} else {
				made.keys = append(made.keys, decode([]byte(c.Expr)))
			}
		}
		if u.Where != nil {
			made.where = decode(u.Where)
		}
		out = append(out, made)
	}
	return out
}

// appendEntry appends the entry of a row to the empty dst, or nothing if it has none.
func (u *unique) appendEntry(dst []byte, values []value.Datum) []byte {
	if u.where != nil {
		env := fn.Env{Limits: fn.StoredLimits}
		if d, fault := expr.EvalRow(u.where, values, env); fault != nil || d.IsNull() ||
			!d.Bool() {
			return dst
		}
	}
	for _, key := range u.keys {
		d, fault := expr.EvalRow(key, values, fn.Env{Limits: fn.StoredLimits})
		if fault != nil || d.IsNull() && !u.nullsNotDistinct {
			return dst[:0]
		}
		dst = row.AppendKeyDatum(dst, d)
	}
	return dst
}
