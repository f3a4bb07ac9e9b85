package dml

import (
	"slices"
	"strconv"

	"weir/app/replicated"
	"weir/app/table"
	"weir/app/tx"
	"weir/app/writeset"
	"weir/internal/invariant"
	"weir/stream/catalog"
	"weir/stream/expr"
	"weir/stream/index"
	"weir/stream/value"
)

// watch keeps the entries of a table's constraints while a statement changes its rows, and notes
// what is to be judged at the end of that.
type watch struct {
	j        *Judge
	def      *catalog.Relation
	children []*catalog.Relation // tables that refer to it
	referred []referredKey       // made from children when the first row leaves
	indexes  []*catalog.Index    // that follow its rows at once, so that statements can read them
	known    *tx.Reject          // why constraints do not know all rows
	where    conditions
	orphans  bool // rows need no parents yet
}

// Watch returns what judges the constraints of a table beside its key; nil: it has none, and no
// table refers to it.
func (j *Judge) Watch(rel *replicated.Relation) table.Watcher {
	id := rel.Def.ID
	w := &watch{
		j: j, def: rel.Def, children: j.s.Catalog().ReferredBy(id), indexes: j.s.Indexes(id),
	}
	if len(w.def.Uniques)+len(w.def.References)+len(w.children)+len(w.indexes) == 0 {
		return nil
	}
	j.s.Budget.Charge(int64(len(w.children)), 0)
	if len(w.def.Uniques) > 0 {
		w.known = Unchecked(j.s, rel.Def)
	}
	return w
}

// alone returns what judges the unique constraints of a table that has no indexes and no children
// yet, and makes the entries of its foreign keys, for Parents; nil: it has none of both.
func alone(s *writeset.State, def *catalog.Relation) table.Watcher {
	if len(def.Uniques)+len(def.References) == 0 {
		return nil
	}
	return &watch{j: newConstraint(s, false, nil), def: def, orphans: true}
}

// conditions are those of partial unique indexes, decoded, by their bytes.
type conditions map[string]expr.Expr

// holds reports whether a unique constraint concerns a row.
func (c *conditions) holds(u *catalog.Unique, vals []value.Datum) bool {
	if u.Where == nil {
		return true
	}
	e := (*c)[string(u.Where)]
	if e == nil {
		var err error
		e, _, err = expr.DecodeExpr(u.Where)
		invariant.Check(err == nil, "the condition of index %q does not decode: %v", u.Name, err)
		if *c == nil {
			*c = conditions{}
		}
		(*c)[string(u.Where)] = e
	}
	d, fault := expr.EvalRow(e, vals, expr.Env{})
	if fault != nil && slices.ContainsFunc(vals, value.Datum.HasInfinite) {
		return false // a difference of infinite times, the one way in which a condition can fail
	}
	invariant.Check(fault == nil, "the condition of index %q fails: %v", u.Name, fault)
	return !d.IsNull() && d.Bool()
}

// place is the key of the entry that a row has in a unique constraint; nil: none.
func (c *conditions) place(u *catalog.Unique, vals []value.Datum) []byte {
	if !c.holds(u, vals) {
		return nil
	}
	picked, nulls := pick(vals, u.Columns)
	if nulls > 0 && !u.NullsNotDistinct {
		return nil
	}
	return entryKey(picked)
}

// Came implements table.Watcher.
func (w *watch) Came(key, entry []byte, vals, old []value.Datum) *tx.Reject {
	for _, x := range w.indexes {
		w.j.s.Entries(x.ID).Queue(index.AppendKeyDatums(nil, x, vals, key), entry)
	}
	for i := range w.def.Uniques {
		u := &w.def.Uniques[i]
		if u.Where == nil && w.keepsEntry(u.Columns, old, vals) {
			continue
		}
		at := w.where.place(u, vals)
		if at == nil {
			continue
		}
		entries := w.j.s.Judged(w.def, u.ID)
		old := entries.Get(at)
		if old != nil && u.Timing == catalog.Immediate && !w.j.atEnd {
			return w.j.s.Conceal(w.def, replicated.DuplicateRefused(w.def, u.Name, u.Columns, vals))
		}
		if !w.j.s.Budget.Take(entryWork(old)) && old != nil {
			return table.Overworked()
		}
		entries.Set(at, withHolder(old, key))
		if old != nil {
			w.j.note(check{of: w.def.ID, id: u.ID, vals: must(pick(vals, u.Columns))}, u.Timing)
		}
	}
	for i := range w.def.References {
		f := &w.def.References[i]
		picked, nulls := pick(vals, f.Columns)
		if nulls > 0 {
			if f.Full && nulls < len(picked) {
				return mixed(w.j.s, w.def, f, picked)
			}
			continue
		}
		if w.keepsEntry(f.Columns, old, vals) {
			continue
		}
		w.j.s.Judged(w.def, f.ID).Set(append(entryKey(picked), key...), []byte{1})
		w.j.s.Budget.Take(1)
		if w.orphans {
			continue
		}
		if old != nil {
			if was, _ := pick(old, f.Columns); slices.EqualFunc(was, picked, same) {
				continue // its parent was judged when the row got it
			}
		}
		w.j.note(check{of: w.def.ID, id: f.ID, vals: picked}, f.Timing)
	}
	return nil
}

func must(vals []value.Datum, _ int) []value.Datum { return vals }

// Gone implements table.Watcher.
func (w *watch) Gone(key []byte, vals, next []value.Datum) {
	for _, x := range w.indexes {
		moves := func(c catalog.IndexColumn) bool { return !same(vals[c.Column], next[c.Column]) }
		if !w.keepsEntry(nil, vals, next) || slices.ContainsFunc(x.Columns, moves) { // else overwritten
			w.j.s.Entries(x.ID).Queue(index.AppendKeyDatums(nil, x, vals, key), nil)
		}
	}
	for i := range w.def.Uniques {
		u := &w.def.Uniques[i]
		if u.Where == nil && w.keepsEntry(u.Columns, vals, next) {
			continue
		}
		if at := w.where.place(u, vals); at != nil {
			entries := w.j.s.Judged(w.def, u.ID)
			old := entries.Get(at)
			entries.Set(at, withoutHolder(old, key))
			w.j.s.Budget.Take(entryWork(old))
		}
	}
	for i := range w.def.References {
		f := &w.def.References[i]
		if picked, nulls := pick(vals, f.Columns); nulls == 0 && !w.keepsEntry(f.Columns, vals, next) {
			w.j.s.Judged(w.def, f.ID).Set(append(entryKey(picked), key...), nil)
			w.j.s.Budget.Take(1)
		}
	}
	w.orphan(vals, next)
}

// keepsEntry reports whether a row that becomes another keeps its key and some columns, so that its
// entry for them need not be removed and added again. Before metered execution it always is, since
// that counts as work.
func (w *watch) keepsEntry(columns []int, old, next []value.Datum) bool {
	if old == nil || next == nil || !w.j.s.X.Rules.MeteredExecution {
		return false
	}
	changed := func(c int) bool { return !same(old[c], next[c]) }
	return !slices.ContainsFunc(columns, changed) && !slices.ContainsFunc(w.def.Key, changed)
}

func same(a, b value.Datum) bool {
	return a.IsNull() == b.IsNull() && (a.IsNull() || value.Compare(a, b) == 0)
}

// Holder implements table.Watcher.
func (w *watch) Holder(constraint uint32, vals []value.Datum) []byte {
	if w.known != nil {
		w.j.unknown = w.known
	}
	for i := range w.def.Uniques {
		u := &w.def.Uniques[i]
		if constraint == 0 && u.Timing != catalog.Immediate || constraint != 0 && constraint != u.ID {
			continue
		}
		if at := w.where.place(u, vals); at != nil {
			if entry := w.j.s.Judged(w.def, u.ID).Get(at); entry != nil {
				return holders(entry)[0]
			}
		}
	}
	return nil
}

// missing refuses a row whose parent is not there.
func missing(s *writeset.State, def *catalog.Relation, f *catalog.Reference,
	vals []value.Datum,
) *tx.Reject {
	rej := tx.RejectSQL("23503", "insert or update on table "+strconv.Quote(def.Name)+
		" violates foreign key constraint "+strconv.Quote(f.Name))
	rej.Detail = named(s, def, f.Columns, vals) + " is not present in table " +
		strconv.Quote(s.Catalog().ByID(f.Parent).Name) + "."
	rej.Object = object(s, def, f.Name)
	return rej
}

// mixed refuses a row that names a part of a parent.
func mixed(s *writeset.State, def *catalog.Relation, f *catalog.Reference,
	vals []value.Datum,
) *tx.Reject {
	rej := missing(s, def, f, vals)
	rej.Detail = "MATCH FULL does not allow mixing of null and nonnull key values."
	return rej
}

// referred refuses to take a row away that has children.
func referred(s *writeset.State, def *catalog.Relation, f *catalog.Reference,
	vals []value.Datum,
) *tx.Reject {
	parent := s.Catalog().ByID(f.Parent)
	rej := tx.RejectSQL("23503", "update or delete on table "+strconv.Quote(parent.Name)+
		" violates foreign key constraint "+strconv.Quote(f.Name)+" on table "+
		strconv.Quote(def.Name))
	rej.Detail = named(s, parent, f.To, vals) + " is still referenced from table " +
		strconv.Quote(def.Name) + "."
	rej.Object = object(s, def, f.Name)
	return rej
}

// named is agreed.KeyText for values that were picked already. A role that may not read the table
// is not shown them.
func named(s *writeset.State, def *catalog.Relation, columns []int, picked []value.Datum) string {
	if !s.Reads(def) {
		return "Key"
	}
	return replicated.KeyText(def, columns, spread(def, columns, picked))
}

func object(s *writeset.State, def *catalog.Relation, constraint string) tx.Object {
	return tx.Object{
		Schema: s.Catalog().SchemaName(def.Schema), Table: def.Name, Constraint: constraint,
	}
}
