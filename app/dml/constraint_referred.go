package dml

import (
	"cmp"
	"slices"

	"weir/stream/catalog"
	"weir/stream/engine"
	"weir/stream/value"
)

// referredKey is a key of a table with the foreign keys that refer to it. Thousands may refer to
// one key, so a row whose key is NULL or stays the same must not look at each of them.
type referredKey struct {
	columns []int // ascending
	by      []referrer
}

// referrer is a foreign key of a child table.
type referrer struct {
	place int // among all that refer to the table, which is the order in which they act
	child uint32
	key   *catalog.Reference
}

// referredKeys groups the foreign keys that refer to the table.
func (w *watch) referredKeys() []referredKey {
	if w.referred != nil {
		return w.referred
	}
	at, place := map[string]int{}, 0
	for _, child := range w.children {
		w.j.s.Budget.Charge(int64(len(child.References)), 0)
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
			k.by, place = append(k.by, referrer{place, child.ID, f}), place+1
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

// orphan notes the foreign keys whose children may have lost their parent, since a row has left or
// has become next.
func (w *watch) orphan(vals, next []value.Datum) {
	if w.j.s.Budget.Gone() { // the transaction is rejected
		return
	}
	var affected []referrer
	for _, k := range w.referredKeys() {
		if slices.ContainsFunc(k.columns, func(c int) bool { return vals[c].IsNull() }) {
			continue
		}
		changed := func(c int) bool { return next == nil || !same(vals[c], next[c]) }
		if slices.ContainsFunc(k.columns, changed) {
			affected = append(affected, k.by...)
		}
	}
	slices.SortFunc(affected, func(a, b referrer) int { return cmp.Compare(a.place, b.place) })
	for _, r := range affected {
		if !w.j.s.Budget.Take(1) {
			return
		}
		w.j.s.Budget.Charge(0, 2*engine.DatumBytes*int64(len(r.key.To)))
		l := left{child: r.child, id: r.key.ID, old: must(pick(vals, r.key.To))}
		if next != nil {
			l.next = must(pick(next, r.key.To))
		}
		w.j.left = append(w.j.left, l)
	}
}
