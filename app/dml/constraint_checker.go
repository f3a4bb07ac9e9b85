package dml

import (
	"bytes"
	"cmp"
	"slices"

	"weir/app/replicated"
	"weir/app/table"
	"weir/app/tx"
	"weir/app/units"
	"weir/app/writeset"
	"weir/internal/txt"
	"weir/protocol/legacy"
	"weir/stream/batch"
	"weir/stream/catalog"
	"weir/stream/expr"
	"weir/stream/fn/library"
	"weir/stream/value"
)

// Checker enforces the UNIQUE, EXCLUDE and FOREIGN KEY constraints that one statement touches.
//
// Each constraint has its own unit of entries, so that one lookup finds a conflicting row or the
// children of a parent:
//
//	constraint  key                            value
//	UNIQUE      the columns                    row keys, each prefixed with its length
//	REFERENCES  the columns, then the row key  01
//	EXCLUDE     see overlapGroup
//
// Columns longer than maxEntryBytes are hashed. A row with NULL in the columns has no entry, except
// under NULLS NOT DISTINCT. Between transactions, a UNIQUE entry lists exactly one row.
//
// A table.Watcher updates the entries as rows change. At the end of the statement, the Checker runs
// the referential actions and then the immediate checks. Deferred checks are queued in the write
// set until the end of the transaction. A Checker must never recheck the work of earlier
// statements, or scan an entire table except to validate a new constraint.
type Checker struct {
	s     *writeset.State
	atEnd bool // defer all checks to the end of the transaction
	open  func(rel *replicated.Relation, ck *Checker) *table.Writer

	parentChanges []parentChange // changes that await their referential actions, in order
	checks        []queuedCheck  // due at the end of the statement, in order
	overdue       []check        // those of NO ACTION that precede a trigger which is already queued
	checked       []uint32       // foreign keys whose new rows need no check; see skip
	unvalidated   *tx.Reject     // set if a lookup used a constraint that is still being validated
	fault         *tx.Reject     // set if removing rows has exhausted the budget for function calls
	acted         int            // child rows changed by referential actions
	added         int            // rows stored so far
	writers       []*table.Writer
	writerOf      map[uint32]*table.Writer
	triggers      *triggerQueue  // nil if actions cannot fire triggers
	settings      value.Settings // of the statement, for SET DEFAULT
}

// check is a pending check of constraint id of table of, for the given values.
type check struct {
	of, id uint32
	vals   []value.Datum
	parent bool // caused by the removal of a parent row
}

// queuedCheck is a check that runs before the AFTER trigger with the given position.
type queuedCheck struct {
	check
	position int
	deferred bool // it then joins the transaction's queue instead
}

// parentChange is a deleted or updated parent row, together with a foreign key that may reference
// it. next is nil for a deletion.
type parentChange struct {
	child, id uint32
	old, next []value.Datum
	cascades  bool // it is an update with ON UPDATE CASCADE
	batch     int  // equal for rows that were all removed before any of them was stored again
	collides  bool // its children would join those of a parent whose action has yet to run
	position  int  // as in queuedCheck
}

// action returns the referential action of f that applies to the change.
func (l *parentChange) action(f *catalog.Reference) catalog.Action {
	if l.next == nil {
		return f.OnDelete
	}
	return f.OnUpdate
}

// newChecker returns the Checker for a statement. open creates writers for child tables. With
// atEnd, all checks are deferred to the end of the transaction, for rows whose order the client did
// not choose.
func newChecker(
	s *writeset.State, atEnd bool, open func(*replicated.Relation, *Checker) *table.Writer,
) *Checker {
	return &Checker{s: s, atEnd: atEnd, open: open}
}

// Deltas passes the deltas that referential actions made in child tables to stage.
func (ck *Checker) Deltas(stage func(relation uint32, delta *batch.Batch)) {
	for _, w := range ck.writers {
		w.Deltas(stage)
	}
}

// enqueue queues a check for the end of the statement or of the transaction.
func (ck *Checker) enqueue(c check, timing catalog.Timing) {
	ck.enqueueAt(c, timing, ck.triggers.position())
}

func (ck *Checker) enqueueAt(c check, timing catalog.Timing, position int) {
	if !c.parent && slices.Contains(ck.checked, c.id) {
		return
	}
	if ck.atEnd || ck.s.Timings.Deferred(c.id, timing) {
		if !c.parent && ck.ordersDeferred() {
			ck.checks = append(ck.checks, queuedCheck{c, position, true})
		} else {
			deferCheck(ck.s, c)
		}
		return
	}
	if position < ck.triggers.position() {
		ck.overdue = append(ck.overdue, c)
		return
	}
	if n := len(ck.checks); n > 0 && ck.checks[n-1].id == c.id && ck.checks[n-1].parent == c.parent &&
		slices.EqualFunc(ck.checks[n-1].vals, c.vals, same) {
		return // consecutive rows often share a parent
	}
	ck.checks = append(ck.checks, queuedCheck{c, position, false})
}

func deferCheck(s *writeset.State, c check) {
	s.DeferredChecks = &writeset.DeferredCheck{
		Prev: s.DeferredChecks, Table: c.of, ID: c.id, Values: c.vals, Parent: c.parent,
	}
}

// ordersDeferred reports whether deferred checks must take turns with the statement's triggers.
func (ck *Checker) ordersDeferred() bool {
	return !ck.atEnd && ck.triggers != nil && len(ck.triggers.tables) > 0 &&
		!ck.s.X.Rules.Has(legacy.DeferredEventsOutOfOrder)
}

// takeDeferred removes and returns the deferred checks, including those of NO ACTION.
func (ck *Checker) takeDeferred() (out []queuedCheck) {
	if !ck.ordersDeferred() {
		return nil
	}
	ck.parentChanges = slices.DeleteFunc(ck.parentChanges, func(l parentChange) bool {
		f := ck.s.Catalog().ByID(l.child).Reference(l.id)
		deferred := l.action(f) == catalog.NoAction && ck.s.Timings.Deferred(l.id, f.Timing)
		if deferred {
			out = append(out, queuedCheck{check{l.child, l.id, l.old, true}, l.position, true})
		}
		return deferred
	})
	ck.checks = slices.DeleteFunc(ck.checks, func(c queuedCheck) bool {
		if c.deferred {
			out = append(out, c)
		}
		return c.deferred
	})
	return out
}

// End finishes the statement. It runs the referential actions, and then the immediate checks.
func (ck *Checker) End() *tx.Reject { return ck.runBefore(0) }

// runBefore runs the actions and checks that precede the AFTER trigger with a position. It is
// called for each position in turn, since in PostgreSQL they are triggers in the same queue.
func (ck *Checker) runBefore(position int) *tx.Reject {
	if ck.unvalidated != nil {
		return ck.unvalidated
	}
	if ck.fault != nil {
		return ck.fault
	}
	if position == 0 {
		ck.orderCascades()
	}
	for len(ck.parentChanges) > 0 && ck.parentChanges[0].position <= position {
		if ck.s.Budget.Gone() {
			return table.BudgetExceeded()
		}
		l := &ck.parentChanges[0]
		ck.parentChanges = ck.parentChanges[1:]
		if rej := ck.runAction(l); rej != nil || ck.fault != nil {
			return cmp.Or(rej, ck.fault)
		}
	}
	for ; len(ck.overdue) > 0; ck.overdue = ck.overdue[1:] {
		if rej := runCheck(ck.s, ck.overdue[0]); rej != nil {
			return rej
		}
	}
	for ; len(ck.checks) > 0 && ck.checks[0].position <= position; ck.checks = ck.checks[1:] {
		if c := ck.checks[0]; c.deferred {
			deferCheck(ck.s, c.check)
		} else if rej := runCheck(ck.s, c.check); rej != nil {
			return rej
		}
	}
	return nil
}

// runDeferred runs the deferred checks and triggers of the constraints in ids, or all of them if
// ids is nil. That includes those which the triggers defer in turn.
func runDeferred(s *writeset.State, ids []uint32) *tx.Reject {
	for {
		if fired, rej := runDue(s, ids); rej != nil || !fired {
			return rej
		}
	}
}

// runDue is one round of runDeferred. It reports whether it has fired a trigger.
func runDue(s *writeset.State, ids []uint32) (fired bool, rej *tx.Reject) {
	var due []*writeset.DeferredCheck
	var rest *writeset.DeferredCheck
	var keep []*writeset.DeferredCheck
	for u := s.DeferredChecks; u != nil; u = u.Prev {
		if ids == nil || slices.Contains(ids, u.ID) {
			due = append(due, u)
		} else {
			keep = append(keep, u)
		}
	}
	s.Budget.Charge(int64(len(keep)*(1+len(ids)/64)), 0)
	for _, u := range slices.Backward(keep) {
		next := *u
		next.Prev = rest
		rest = &next
	}
	all := s.DeferredChecks
	s.DeferredChecks = rest
	for _, u := range slices.Backward(due) {
		if u.Fire != nil {
			fired, rej = true, u.Fire()
		} else {
			rej = runCheck(s, check{u.Table, u.ID, u.Values, u.Parent})
		}
		if rej != nil {
			s.DeferredChecks = all
			return false, rej
		}
	}
	return fired, nil
}

// runCheck runs one check against the current write set. It passes if the constraint has been
// dropped.
func runCheck(s *writeset.State, c check) *tx.Reject {
	rel := s.Relation(c.of)
	if rel == nil {
		return nil
	}
	if !s.Budget.Take(1) {
		return table.BudgetExceeded()
	}
	if st := s.Staging; st != nil {
		st.Checking = true
		defer func() { st.Checking = false }()
	}
	if u := rel.Def.UniqueBy(c.id); u != nil {
		if u.Exclusion.Overlap != 0 {
			return groupOf(s, rel.Def, u, c.vals).recheck()
		}
		if len(holders(s.ConstraintEntries(rel.Def, u.ID).Get(entryKey(c.vals)))) > 1 {
			rej := uniqueViolation(s, rel.Def, u, c.vals)
			rej.Schema = s.Catalog().SchemaName(rel.Def.Schema)
			return rej
		}
		return nil
	}
	f := rel.Def.Reference(c.id)
	if f == nil {
		return nil
	}
	// An ALTER TABLE may have changed either type since the check was deferred.
	mine, theirs := typesOf(rel.Def, f.Columns), typesOf(s.Relation(f.Parent).Def, f.To)
	child, fits := coerceInts(c.vals, mine)
	parent, _ := coerceInts(c.vals, theirs)
	if s.X.Rules.Has(legacy.DeferredChecksKeepOldTypes) {
		parent, child, fits = c.legacyKeys(mine, theirs)
	}
	if !fits || parent != nil && hasParent(s, f, parent) ||
		len(childrenOf(s, rel.Def, f, child, 1)) == 0 {
		return nil
	}
	if c.parent {
		return stillReferenced(s, rel.Def, f, c.vals)
	}
	return missingParent(s, rel.Def, f, c.vals)
}

func typesOf(def *catalog.Relation, columns []int) []value.Type {
	out := make([]value.Type, len(columns))
	for i, c := range columns {
		out[i] = def.Columns[c].Type
	}
	return out
}

func spread(def *catalog.Relation, columns []int, picked []value.Datum) []value.Datum {
	vals := make([]value.Datum, len(def.Columns))
	for i, c := range columns {
		vals[c] = picked[i]
	}
	return vals
}

// hasParent reports whether a parent row has vals in the columns that f references.
func hasParent(s *writeset.State, f *catalog.Reference, vals []value.Datum) bool {
	def := s.Relation(f.Parent).Def
	order := func(columns []int) []value.Datum {
		out := make([]value.Datum, len(columns))
		for i, c := range columns {
			at := slices.Index(f.To, c)
			if at < 0 {
				return nil
			}
			out[i] = vals[at]
		}
		return out
	}
	if len(def.Key) == len(f.To) {
		if key := order(def.Key); key != nil {
			s.Need(units.RowsOf(def), entryKey(key))
			return s.Row(def.ID, entryKey(key)) != nil
		}
	}
	for i := range def.Uniques {
		u := &def.Uniques[i]
		if len(u.Columns) != len(f.To) || u.Where != nil || !u.OnColumns() {
			continue
		}
		if vals := order(u.Columns); vals != nil {
			s.Need(units.Constraint(def, u.ID), entryKey(vals))
			entry := s.ConstraintEntries(def, u.ID).Get(entryKey(vals))
			if entry != nil && s.Staging != nil { // the job must notice if the parent changes
				s.Row(def.ID, holders(entry)[0])
			}
			return entry != nil
		}
	}
	return false
}

// childrenOf returns the keys of up to limit rows that reference vals.
func childrenOf(
	s *writeset.State, def *catalog.Relation, f *catalog.Reference, vals []value.Datum, limit int,
) (keys [][]byte) {
	prefix := entryKey(vals)
	s.ConstraintEntries(def, f.ID).Scan(prefix, prefixEnd(prefix), func(key, _ []byte) bool {
		keys = append(keys, bytes.Clone(key[len(prefix):]))
		return len(keys) < limit
	})
	return keys
}

// prefixEnd returns the smallest key greater than all keys with the given prefix. It cannot
// overflow, because prefixes start with row.KeyTag.
func prefixEnd(prefix []byte) []byte {
	out := bytes.Clone(prefix)
	for i := len(out) - 1; ; i-- {
		if out[i]++; out[i] != 0 {
			return out[:i+1]
		}
	}
}

// runAction runs the ON DELETE or ON UPDATE action of a foreign key for one parent row.
func (ck *Checker) runAction(l *parentChange) *tx.Reject {
	rel := ck.s.Relation(l.child)
	f := rel.Def.Reference(l.id)
	action := l.action(f)
	if action == catalog.NoAction {
		ck.enqueueAt(check{l.child, l.id, l.old, true}, f.Timing, l.position)
		return nil
	}
	vals, fits := coerceInts(l.old, typesOf(rel.Def, f.Columns))
	if !fits {
		return nil
	}
	// each row costs at least two units
	limit := ck.s.Budget.Within(int64(table.StatementRows-ck.acted) + 1)
	if action == catalog.Restrict {
		limit = 1
	}
	keys := childrenOf(ck.s, rel.Def, f, vals, int(limit))
	deletes := action == catalog.Cascade && l.next == nil
	switch {
	case len(keys) == 0 && action == catalog.Restrict:
		return nil
	case len(keys) == 0: // its statement triggers fire all the same
		return ck.triggers.inAction(nil, rel.Def, f, deletes, func() *tx.Reject { return nil })
	case action == catalog.Restrict:
		return stillReferenced(ck.s, rel.Def, f, l.old)
	}
	parent := ck.s.Catalog().ByID(f.Parent)
	if parent.Options.Get(catalog.OptionActionsDisabled) != "" {
		return actionDisabled(parent, f)
	}
	if l.collides {
		return ck.cascadeCollision(f)
	}
	if ck.acted += len(keys); ck.acted > table.StatementRows {
		return table.TooManyRows()
	}
	w := ck.writerOf[l.child]
	if w == nil {
		w = ck.open(rel, ck)
		if ck.writerOf == nil {
			ck.writerOf = map[uint32]*table.Writer{}
		}
		ck.writerOf[l.child], ck.writers = w, append(ck.writers, w)
	}
	var rej *tx.Reject
	if deletes {
		rows := w.Lookup(keys, nil)
		rej = ck.triggers.inAction(w, rel.Def, f, true, func() *tx.Reject {
			return w.DeleteRows(rows, nil)
		})
	} else {
		rej = ck.updateChildren(w, keys, l, action)
	}
	if rej == nil && w.RowByRow { // a trigger may have kept a child, which PostgreSQL would orphan
		ck.enqueue(check{l.child, l.id, l.old, true}, f.Timing)
	}
	return rej
}

// actionDisabled returns the rejection for an action that PostgreSQL would skip, leaving orphans.
func actionDisabled(parent *catalog.Relation, f *catalog.Reference) *tx.Reject {
	rej := tx.RejectSQL("55000", "foreign key constraint "+txt.Quote(f.Name)+
		" needs its action, but all triggers of table "+txt.Quote(parent.Name)+" are disabled")
	rej.Hint = "Run ENABLE TRIGGER ALL, or drop the constraint."
	return rej
}

// updateChildren runs an action that assigns new values to the child rows with the given keys.
func (ck *Checker) updateChildren(
	w *table.Writer, keys [][]byte, l *parentChange, action catalog.Action,
) *tx.Reject {
	def := ck.s.Relation(l.child).Def
	next, rej := ck.newChildValues(def, def.Reference(l.id), l, action)
	if rej != nil {
		return rej
	}
	var volatile map[int]expr.Expr
	if action == catalog.SetDefault && !ck.s.X.Rules.Has(legacy.SetDefaultEvaluatedOnce) {
		volatile = ck.volatileDefaults(def, next)
	}
	used := false // next has gone to a row
	rows := w.Lookup(keys, func(old []value.Datum) []value.Datum {
		out := slices.Clone(old)
		for c, d := range next {
			if e := volatile[c]; e != nil && used && rej == nil {
				var again []value.Datum
				again, rej = ck.s.EvalAs(def, e)
				copy(out[c:], again)
			} else if d != nil {
				out[c] = *d
			}
		}
		used = true
		return out
	})
	if rej == nil {
		rej = ck.triggers.inAction(w, def, def.Reference(l.id), false, func() *tx.Reject {
			return w.UpdateRows(rows, nil, nil)
		})
	}
	if rej == nil && action == catalog.SetDefault {
		// Children whose default equals their old value did not change, so no check was queued for them.
		return runCheck(ck.s, check{l.child, l.id, l.old, true})
	}
	return rej
}

// volatileDefaults returns the defaults of assigned columns that each row must evaluate anew.
func (ck *Checker) volatileDefaults(
	def *catalog.Relation, assigned []*value.Datum,
) map[int]expr.Expr {
	out := map[int]expr.Expr{}
	for c, d := range assigned {
		if d == nil || len(def.Columns[c].Default) == 0 {
			continue
		}
		if e, _, err := expr.DecodeExpr(def.Columns[c].Default); err == nil && expr.Draws(e) {
			out[c] = ck.withSettings(e)
		}
	}
	return out
}

// withSettings fills the time zone and formats of the statement into a default.
func (ck *Checker) withSettings(e expr.Expr) expr.Expr {
	if ck.settings == (value.Settings{}) || ck.s.X.Rules.Has(legacy.SetDefaultInUTC) {
		return e
	}
	return expr.Rewrite(e, func(e expr.Expr) expr.Expr {
		if call, ok := e.(*expr.Call); ok && call.Fn == library.SettingsFunc {
			return expr.Const{D: value.NewText(ck.settings.String()), T: call.T}
		}
		return e
	})
}

// newChildValues returns the values that an action assigns to child rows, by column. A nil element
// leaves the column unchanged.
func (ck *Checker) newChildValues(
	def *catalog.Relation, f *catalog.Reference, l *parentChange, action catalog.Action,
) ([]*value.Datum, *tx.Reject) {
	out := make([]*value.Datum, len(def.Columns))
	if action == catalog.Cascade {
		vals, fits := coerceInts(l.next, typesOf(def, f.Columns))
		if !fits {
			return nil, tx.RejectSQL("22003", "integer out of range")
		}
		for i, c := range f.Columns {
			if !ck.s.X.Rules.Has(legacy.CascadesIgnoreModifiers) {
				if rej := ck.fit(def, f, c, &vals[i]); rej != nil {
					return nil, rej
				}
			}
			out[c] = &vals[i]
		}
		return out, nil
	}
	columns := f.Columns
	if l.next == nil && len(f.Set) > 0 {
		columns = f.Set
	}
	for _, c := range columns {
		out[c] = &value.Datum{}
		*out[c] = value.NullDatum
		if action != catalog.SetDefault || len(def.Columns[c].Default) == 0 {
			continue
		}
		e, _, err := expr.DecodeExpr(def.Columns[c].Default)
		if err != nil {
			return nil, tx.Rejectf(tx.CodeInternal, "the default of column %q does not decode",
				def.Columns[c].Name)
		}
		vals, rej := ck.s.EvalAs(def, ck.withSettings(e))
		if rej != nil {
			return nil, rej
		}
		out[c] = &vals[0]
	}
	return out, nil
}
