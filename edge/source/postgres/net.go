package postgres

import (
	"context"
	"fmt"
	"slices"

	"weir/stream/row"
	"weir/stream/value"
)

// netChanges collects the current transaction's changes to tables whose key may be duplicate for a
// while, as a deferrable key is during UPDATE t SET id = id + 1. Applied one by one, such changes
// would overwrite other rows. These tables have a full replica identity, so the changes can be
// consolidated as a multiset of rows.
type netChanges struct {
	rows  []*netRow // in order of appearance
	byRow map[string]*netRow
	size  changeSet // bounds the size of the consolidated changes
}

// netRow is a row, and the number of times that it was added minus the times that it was removed.
type netRow struct {
	t     *table
	vals  []value.Datum
	count int
}

// collect records that a row was replaced by another. Either may be nil. The changes must fit into
// one Weir transaction, since only their sum is valid.
func (s *session) collect(t *table, old, vals []value.Datum) error {
	n := &s.net
	if n.byRow == nil {
		n.byRow = map[string]*netRow{}
	}
	for i, v := range [][]value.Datum{old, vals} {
		if v == nil {
			continue
		}
		id := t.name + "\x00" + string(row.AppendRowDatums(nil, v))
		if n.byRow[id] == nil {
			n.byRow[id] = &netRow{t: t, vals: v}
			n.rows = append(n.rows, n.byRow[id])
			n.size.changes = append(n.size.changes, nil)
			n.size.bytes += rowBytes(v)
			n.size.touch(t)
		}
		n.byRow[id].count += 2*i - 1
	}
	if full(&n.size) && !s.split {
		return tooLarge(n.size.touched)
	} else if full(&n.size) {
		return s.recompare(fmt.Errorf("a large transaction has changed table %s, whose key is "+
			"deferrable or not enforced", t.name), n.size.touched...)
	}
	return nil
}

// addNetChanges adds the consolidated changes to the current transaction. Rows are inserted and not
// upserted, so that the network rejects a key that remains duplicate.
func (s *session) addNetChanges(ctx context.Context) error {
	n := s.net
	if s.net = (netChanges{}); len(n.rows) == 0 {
		return nil
	}
	if err := s.makeSpace(ctx, &n.size); err != nil {
		return err
	}
	removed := map[string]bool{}
	for _, r := range n.rows {
		if r.count < 0 {
			removed[r.t.id(r.vals)] = true
		}
	}
	for _, r := range n.rows {
		for range r.count {
			op, id := row.OpInsert, r.t.id(r.vals)
			if removed[id] {
				op, removed[id] = row.OpUpsert, false
			}
			s.add(&change{t: r.t, op: op, vals: slices.Clone(r.vals)})
		}
	}
	for _, r := range n.rows {
		if r.count < 0 && removed[r.t.id(r.vals)] {
			s.add(&change{t: r.t, op: row.OpDelete, vals: r.t.onlyKey(r.vals)})
		}
	}
	if err := s.complete(ctx); err != nil {
		return err
	}
	if full(&s.open) && !s.split {
		return tooLarge(s.open.touched)
	} else if full(&s.open) { // through generated columns
		return s.recompare(fmt.Errorf("a large transaction has changed %s",
			describeTables(n.size.touched)), n.size.touched...)
	}
	return nil
}
