package dml

import (
	"math"
	"slices"

	"weir/app/replicated"
	"weir/app/table"
	"weir/app/tx"
	"weir/app/writeset"
	"weir/internal/invariant"
	"weir/internal/txt"
	"weir/protocol/legacy"
	"weir/stream/catalog"
	"weir/stream/expr"
	"weir/stream/fn"
	"weir/stream/index"
	"weir/stream/value"
)

// watcher maintains the constraint and index entries of a table while a statement changes its rows,
// and queues the resulting checks.
type watcher struct {
	checker     *Checker
	def         *catalog.Relation
	children    []*catalog.Relation // tables that reference this one
	referred    []referredKey       // built from children on first use
	indexes     []*catalog.Index    // updated immediately, so that statements can use them
	late        []lateCopy
	unvalidated *tx.Reject // set while constraints are being validated
	where       conditions
	skipParents bool // do not check for parent rows yet

	// If ordered is set, placeRow is called for each row. unplaced has the ranges of
	// Checker.parentChanges for the rows that have been removed but not placed, and firstCheck is the
	// number of Checker.checks before the last row was added.
	ordered    bool
	unplaced   [][2]int
	firstCheck int
}

// placeRow makes the actions and checks of the next row precede the AFTER trigger with a position.
func (w *watcher) placeRow(position int, removed, added bool) {
	ck := w.checker
	if removed && len(w.unplaced) > 0 {
		for i := w.unplaced[0][0]; i < w.unplaced[0][1]; i++ {
			ck.parentChanges[i].position = position
		}
		w.unplaced = w.unplaced[1:]
	}
	for i := w.firstCheck; added && i < len(ck.checks); i++ {
		ck.checks[i].position = position
	}
}

// Watch returns the watcher that enforces a table's constraints other than its primary key. It
// returns nil if the table has no such constraints, no copies of its rows and no children.
func (ck *Checker) Watch(rel *replicated.Relation) table.Watcher {
	id := rel.Def.ID
	children, indexes := ck.s.Catalog().ReferredBy(id), ck.s.Indexes(id)
	late := lateCopies(ck.s, rel.Def)
	if len(rel.Def.Uniques)+len(rel.Def.References)+len(children)+len(indexes)+len(late) == 0 {
		return nil
	}
	w := &watcher{checker: ck, def: rel.Def, children: children, indexes: indexes, late: late}
	ck.s.Budget.Charge(int64(len(w.children)), 0)
	if len(w.def.Uniques) > 0 {
		w.unvalidated = RequireValidated(ck.s, rel.Def)
	}
	return w
}

// loadWatcher returns the watcher for a load, which has no indexes or children. It enforces unique
// constraints and writes foreign key entries for CheckParents. It returns nil if def has neither
// kind of constraint.
func loadWatcher(s *writeset.State, def *catalog.Relation) table.Watcher {
	if len(def.Uniques)+len(def.References) == 0 {
		return nil
	}
	return &watcher{checker: newChecker(s, false, nil), def: def, skipParents: true}
}

// conditions caches the decoded predicates of partial unique indexes by their encoding.
type conditions map[string]expr.Expr

// holds reports whether a row satisfies the predicate of a unique constraint. Under metered
// execution it is false once the function calls of s are exhausted.
func (c *conditions) holds(s *writeset.State, u *catalog.Unique, vals []value.Datum) bool {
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
	var env fn.Env
	if s.Calls.IsDetailed() { // a predicate must not fail, so only the total is limited
		env.Meter = s.NewCalls(math.MaxInt64, s.Calls.Left)
		defer func() { s.Calls.Spend(env.Meter.Units) }()
	}
	d, fault := expr.EvalRow(e, vals, env)
	if env.Meter.Out() {
		return false
	}
	if fault != nil && slices.ContainsFunc(vals, value.Datum.HasInfinite) {
		return false // subtracting infinite times is the only way a predicate can fail
	}
	invariant.Check(fault == nil, "the condition of index %q fails: %v", u.Name, fault)
	return !d.IsNull() && d.Bool()
}

// Added implements table.Watcher.
func (w *watcher) Added(key, entry []byte, vals, old []value.Datum) *tx.Reject {
	w.checker.added++
	w.firstCheck = len(w.checker.checks)
	w.chargeLateCopies(key, vals)
	for _, x := range w.indexes {
		w.checker.s.Entries(x.ID).Queue(index.AppendKeyDatums(nil, x, vals, key), entry)
	}
	for i := range w.def.Uniques {
		u := &w.def.Uniques[i]
		if u.Where == nil && u.OnColumns() && w.keepsEntry(u.Columns, old, vals) {
			continue
		}
		at, picked, rej := w.where.uniqueKey(w.checker.s, w.def, u, vals)
		if rej != nil {
			return rej
		}
		if at == nil {
			continue
		}
		if u.Exclusion.Overlap != 0 {
			if rej := w.addRanges(u, key, picked); rej != nil {
				return rej
			}
			continue
		}
		entries := w.checker.s.ConstraintEntries(w.def, u.ID)
		old := entries.Get(at)
		if old != nil && u.Timing == catalog.Immediate && !w.checker.atEnd {
			return uniqueViolation(w.checker.s, w.def, u, picked)
		}
		if !w.checker.s.Budget.Take(entryWork(old)) && old != nil {
			return table.BudgetExceeded()
		}
		entries.Set(at, withHolder(old, key))
		if old != nil {
			w.checker.enqueue(check{of: w.def.ID, id: u.ID, vals: picked}, u.Timing)
		}
	}
	for i := range w.def.References {
		f := &w.def.References[i]
		picked, nulls := pick(vals, f.Columns)
		if nulls > 0 {
			if f.Full && nulls < len(picked) {
				return partialNull(w.checker.s, w.def, f, picked)
			}
			continue
		}
		if w.keepsEntry(f.Columns, old, vals) {
			continue
		}
		w.checker.s.ConstraintEntries(w.def, f.ID).Set(append(entryKey(picked), key...), []byte{1})
		w.checker.s.Budget.Take(1)
		if w.skipParents {
			continue
		}
		if old != nil {
			if was, _ := pick(old, f.Columns); slices.EqualFunc(was, picked, same) {
				continue // unchanged, so it was checked earlier
			}
		}
		w.checker.enqueue(check{of: w.def.ID, id: f.ID, vals: picked}, f.Timing)
	}
	return nil
}

func must(vals []value.Datum, _ int) []value.Datum { return vals }

// Removed implements table.Watcher.
func (w *watcher) Removed(key []byte, vals, next []value.Datum) {
	if w.checker.fault != nil {
		return
	}
	w.chargeLateCopies(key, vals)
	for _, x := range w.indexes {
		moves := func(c catalog.IndexColumn) bool {
			return c.Expr != "" || !same(vals[c.Column], next[c.Column])
		}
		if !w.keepsEntry(nil, vals, next) || slices.ContainsFunc(x.Columns, moves) {
			// otherwise it is overwritten
			w.checker.s.Entries(x.ID).Queue(index.AppendKeyDatums(nil, x, vals, key), nil)
		}
	}
	for i := range w.def.Uniques {
		u := &w.def.Uniques[i]
		if u.Where == nil && u.OnColumns() && w.keepsEntry(u.Columns, vals, next) {
			continue
		}
		// A row whose expression fails has no entry. It exists only while its index is being validated.
		at, picked, _ := w.where.uniqueKey(w.checker.s, w.def, u, vals)
		if calls := w.checker.s.Calls; calls.IsDetailed() && calls.Out() {
			w.checker.fault = callsExhausted()
		}
		if at != nil && u.Exclusion.Overlap != 0 {
			groupOf(w.checker.s, w.def, u, picked).remove(key)
		} else if at != nil {
			entries := w.checker.s.ConstraintEntries(w.def, u.ID)
			old := entries.Get(at)
			entries.Set(at, withoutHolder(old, key))
			w.checker.s.Budget.Take(entryWork(old))
		}
	}
	for i := range w.def.References {
		f := &w.def.References[i]
		if picked, nulls := pick(vals, f.Columns); nulls == 0 && !w.keepsEntry(f.Columns, vals, next) {
			w.checker.s.ConstraintEntries(w.def, f.ID).Set(append(entryKey(picked), key...), nil)
			w.checker.s.Budget.Take(1)
		}
	}
	first := len(w.checker.parentChanges)
	if w.queueActions(vals, next); w.ordered {
		w.unplaced = append(w.unplaced, [2]int{first, len(w.checker.parentChanges)})
	}
}

// keepsEntry reports whether an update leaves the row's key and the given columns unchanged, so
// that its entry need not be rewritten.
func (w *watcher) keepsEntry(columns []int, old, next []value.Datum) bool {
	if old == nil || next == nil || w.checker.s.X.Rules.Has(legacy.UpdatesRewriteEntries) {
		return false
	}
	changed := func(c int) bool { return !same(old[c], next[c]) }
	return !slices.ContainsFunc(columns, changed) && !slices.ContainsFunc(w.def.Key, changed)
}

func same(a, b value.Datum) bool {
	return a.IsNull() == b.IsNull() && (a.IsNull() || value.Compare(a, b) == 0)
}

// Holder implements table.Watcher.
func (w *watcher) Holder(constraint uint32, vals []value.Datum) []byte {
	if w.unvalidated != nil {
		w.checker.unvalidated = w.unvalidated
	}
	for i := range w.def.Uniques {
		u := &w.def.Uniques[i]
		if constraint == 0 && u.Timing != catalog.Immediate || constraint != 0 && constraint != u.ID ||
			u.AllowsDuplicates {
			continue
		}
		at, picked, rej := w.where.uniqueKey(w.checker.s, w.def, u, vals)
		if rej != nil {
			return nil // inserting the row reports the error
		}
		if at != nil && u.Exclusion.Overlap != 0 {
			if other := groupOf(w.checker.s, w.def, u, picked).conflict(nil); other != nil {
				return other.rowKey
			}
		} else if at != nil {
			if entry := w.checker.s.ConstraintEntries(w.def, u.ID).Get(at); entry != nil {
				return holders(entry)[0]
			}
		}
	}
	return nil
}

// missingParent returns the rejection for a row whose parent does not exist.
func missingParent(s *writeset.State, def *catalog.Relation, f *catalog.Reference,
	vals []value.Datum,
) *tx.Reject {
	rej := tx.RejectSQL("23503", "insert or update on table "+txt.Quote(def.Name)+
		" violates foreign key constraint "+txt.Quote(f.Name))
	rej.Detail = keyDetail(s, def, f.Columns, vals) + " is not present in table " +
		txt.Quote(s.Catalog().ByID(f.Parent).Name) + "."
	rej.Object = object(s, def, f.Name)
	return rej
}

// partialNull returns the rejection for a partly NULL key under MATCH FULL.
func partialNull(s *writeset.State, def *catalog.Relation, f *catalog.Reference,
	vals []value.Datum,
) *tx.Reject {
	rej := missingParent(s, def, f, vals)
	rej.Detail = "MATCH FULL does not allow mixing of null and nonnull key values."
	return rej
}

// stillReferenced returns the rejection for removing a row that has children.
func stillReferenced(s *writeset.State, def *catalog.Relation, f *catalog.Reference,
	vals []value.Datum,
) *tx.Reject {
	parent := s.Catalog().ByID(f.Parent)
	rej := tx.RejectSQL("23503", "update or delete on table "+txt.Quote(parent.Name)+
		" violates foreign key constraint "+txt.Quote(f.Name)+" on table "+
		txt.Quote(def.Name))
	rej.Detail = keyDetail(s, parent, f.To, vals) + " is still referenced from table " +
		txt.Quote(def.Name) + "."
	rej.Object = object(s, def, f.Name)
	return rej
}

// keyDetail is replicated.KeyText for values already picked from a row. It hides them from a role
// that may not read the table.
func keyDetail(
	s *writeset.State, def *catalog.Relation, columns []int, picked []value.Datum,
) string {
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
