package dml

import (
	"bytes"
	"cmp"
	"math"
	"slices"

	"weir/protocol/legacy"
	"weir/stream/catalog"
	"weir/stream/engine"
	"weir/stream/row"
	"weir/stream/value"
)

// referredKey is a key of a table, with the foreign keys that reference it. There may be thousands,
// so they are grouped to let a row whose key is NULL or unchanged skip them all.
type referredKey struct {
	columns []int // sorted
	by      []referrer
}

// referrer is a foreign key of a child table.
type referrer struct {
	position int // position among all foreign keys to the table; actions run in this order
	child    uint32
	key      *catalog.Reference
}

// referredKeys groups the foreign keys to the table by the columns that they reference.
func (w *watcher) referredKeys() []referredKey {
	if w.referred != nil {
		return w.referred
	}
	at, position := map[string]int{}, 0
	for _, child := range w.children {
		w.checker.s.Budget.Charge(int64(len(child.References)), 0)
		for i := range child.References {
			f := &child.References[i]
			if f.Parent != w.def.ID {
				continue
			}
			columns := slices.Sorted(slices.Values(f.To))
			name := nameOf(columns)
			if _, known := at[name]; !known {
				at[name], w.referred = len(w.referred), append(w.referred, referredKey{columns: columns})
			}
			k := &w.referred[at[name]]
			k.by, position = append(k.by, referrer{position, child.ID, f}), position+1
		}
	}
	return w.referred
}

func nameOf(columns []int) string {
	name := make([]rune, len(columns))
	for i, c := range columns {
		name[i] = rune(c)
	}
	return string(name)
}

// queueActions queues the referential actions for a row that was deleted, or updated to next.
func (w *watcher) queueActions(vals, next []value.Datum) {
	if w.checker.s.Budget.Gone() { // the transaction will be rejected
		return
	}
	var affected []referrer
	for _, k := range w.referredKeys() {
		if slices.ContainsFunc(k.columns, func(c int) bool { return vals[c].IsNull() }) {
			continue
		}
		changed := func(c int) bool { return next == nil || !w.sameKey(vals[c], next[c]) }
		if slices.ContainsFunc(k.columns, changed) {
			affected = append(affected, k.by...)
		}
	}
	slices.SortFunc(affected, func(a, b referrer) int { return cmp.Compare(a.position, b.position) })
	for _, r := range affected {
		if !w.checker.s.Budget.Take(1) {
			return
		}
		w.checker.s.Budget.Charge(0, 2*engine.DatumBytes*int64(len(r.key.To)))
		l := parentChange{child: r.child, id: r.key.ID, old: must(pick(vals, r.key.To))}
		l.position = w.checker.triggers.position()
		if next != nil {
			l.next = must(pick(next, r.key.To))
			l.cascades, l.batch = r.key.OnUpdate == catalog.Cascade, w.checker.added
		}
		w.checker.parentChanges = append(w.checker.parentChanges, l)
	}
}

// sameKey reports whether an update leaves a referenced value unchanged. As in PostgreSQL, changing
// 1.5 to 1.50 triggers the referential actions.
func (w *watcher) sameKey(old, next value.Datum) bool {
	identical := old == next && math.Signbit(old.F) == math.Signbit(next.F) // == equates -0 and 0
	if identical || w.checker.s.X.Rules.Has(legacy.EqualKeysSkipActions) {
		return same(old, next)
	}
	return bytes.Equal(row.AppendRowDatums(nil, []value.Datum{old}),
		row.AppendRowDatums(nil, []value.Datum{next}))
}
