package dml

import (
	"slices"

	"weir/app/table"
	"weir/app/tx"
	"weir/app/writeset"
	"weir/internal/txt"
	"weir/protocol/legacy"
	"weir/stream/catalog"
	"weir/stream/engine"
	"weir/stream/expr"
	"weir/stream/sql"
	"weir/stream/value"
)

// triggerQueue fires the triggers of one statement, with its parts and its referential actions.
// BEFORE triggers fire at once. AFTER triggers are queued, and take turns with the checks and
// actions of foreign keys in the order of the rows that caused them.
type triggerQueue struct {
	s      *writeset.State
	tables map[uint32]*tableTriggers
	begun  []tableEvent       // those whose AFTER STATEMENT triggers have yet to be queued
	after  []*writeset.Firing // Trigger is nil in one that has been cancelled or deferred
	acting bool               // a referential action is running
	// firedBefore is set once a BEFORE trigger has fired.
	firedBefore bool
	checkers    []*Checker // of the statement and its parts
}

type tableEvent struct {
	*tableTriggers
	event catalog.Event
}

// tableTriggers implements table.Triggers for one table in one statement.
type tableTriggers struct {
	q     *triggerQueue
	def   *catalog.Relation
	list  []catalog.Trigger
	row   value.Type
	shown []int    // the columns that are the fields of row
	named []int    // the columns that the current UPDATE assigns
	watch *watcher // of the current writer, if its actions and checks take turns with the triggers

	begun       catalog.Event
	transitions map[catalog.Event]*writeset.Transition
	ends        map[catalog.Event][]*writeset.Firing // the AFTER STATEMENT firings in the queue
}

// attach makes a writer fire the triggers of its table. It returns nil if there are none.
func (q *triggerQueue) attach(w *table.Writer, def *catalog.Relation) (*tableTriggers, *tx.Reject) {
	if !def.HasTriggers() || q.s.Routines == nil {
		return nil, nil
	}
	t := q.tables[def.ID]
	if t == nil {
		q.s.Budget.Charge(int64(len(def.Columns)/4+len(def.Options.Get(catalog.OptionTriggers))/64), 0)
		row, err := def.RowType()
		if err != nil {
			return nil, tx.RejectError(err)
		}
		t = &tableTriggers{q: q, def: def, list: def.Triggers(), row: row, shown: def.ShownColumns()}
		t.ends = map[catalog.Event][]*writeset.Firing{}
		if q.tables == nil {
			q.tables = map[uint32]*tableTriggers{}
		}
		q.tables[def.ID] = t
	}
	if w != nil {
		w.Triggers, w.RowByRow = t, w.RowByRow || t.has(true, true, ^catalog.Event(0))
		if t.watch, _ = w.Watch.(*watcher); q.s.X.Rules.Has(legacy.ActionsPrecedeTriggers) {
			t.watch = nil
		}
		if t.watch != nil {
			t.watch.ordered = true
		}
	}
	return t, nil
}

// has reports whether the table has an enabled trigger of a kind for one of some events.
func (t *tableTriggers) has(before, forEachRow bool, e catalog.Event) bool {
	return t != nil && slices.ContainsFunc(t.list, func(one catalog.Trigger) bool {
		return one.Before == before && one.ForEachRow == forEachRow && one.Fires(e)
	})
}

// begin fires the BEFORE STATEMENT triggers for each of some events, unless they have fired. named
// lists the columns that an UPDATE assigns.
func (t *tableTriggers) begin(events catalog.Event, named []int) *tx.Reject {
	if t == nil {
		return nil
	}
	t.named = t.withGenerated(named)
	for e := catalog.OnInsert; e <= catalog.OnTruncate; e <<= 1 {
		if events&e != 0 && !slices.Contains(t.q.begun, tableEvent{t, e}) {
			t.q.begun = append(t.q.begun, tableEvent{t, e})
		}
		if events&^t.begun&e == 0 {
			continue
		}
		t.begun |= e
		if slices.ContainsFunc(t.list, func(one catalog.Trigger) bool {
			return one.Fires(e) && one.OldTable+one.NewTable != ""
		}) {
			if t.transitions == nil {
				t.transitions = map[catalog.Event]*writeset.Transition{}
			}
			t.transitions[e] = &writeset.Transition{}
		}
		if rej := t.each(true, false, e, nil, nil, func(f *writeset.Firing) (bool, *tx.Reject) {
			_, rej := t.q.s.Routines.Fire(f)
			return true, rej
		}); rej != nil {
			return rej
		}
	}
	return nil
}

// withGenerated adds the generated columns that depend on some columns. As in PostgreSQL, it adds
// all of them if a BEFORE trigger could change any column.
func (t *tableTriggers) withGenerated(named []int) []int {
	all := t.has(true, true, catalog.OnUpdate) &&
		!t.q.s.X.Rules.Has(legacy.GeneratedColumnSkipsTrigger)
	for i, c := range t.def.Columns {
		if !c.Computed || len(named) == 0 {
			continue
		}
		if e, _, err := expr.DecodeExpr(c.Default); all || err == nil &&
			slices.ContainsFunc(expr.Columns(e), func(c int) bool { return slices.Contains(named, c) }) {
			named = append(slices.Clip(named), i)
		}
	}
	return named
}

// each calls visit for the triggers of a kind that apply, in order, until it returns false. It may
// replace Firing.New for the next one.
func (t *tableTriggers) each(
	before, forEachRow bool, e catalog.Event, old, next []value.Datum,
	visit func(*writeset.Firing) (bool, *tx.Reject),
) *tx.Reject {
	s := t.q.s
	if s.Budget.Charge(int64(len(t.list)/8), 0); !t.has(before, forEachRow, e) {
		return nil
	}
	f := writeset.Firing{Table: t.def, Event: e, Row: t.row, Old: t.record(old), New: t.record(next)}
	for i := range t.list {
		one := &t.list[i]
		if one.Before != before || one.ForEachRow != forEachRow || !one.Fires(e) ||
			e == catalog.OnUpdate && one.Columns != nil &&
				!slices.ContainsFunc(one.Columns, func(c int) bool { return slices.Contains(t.named, c) }) {
			continue
		}
		f.Trigger, f.Transition, f.InAction = one, t.transitions[e], before && t.q.acting
		ok, rej := s.Routines.Applies(&f)
		if ok && rej == nil {
			t.q.firedBefore = t.q.firedBefore || before
			if ok, rej = visit(&f); !ok {
				return rej
			}
		}
		if rej != nil {
			return rej
		}
	}
	return nil
}

func (t *tableTriggers) fields(vals []value.Datum) []value.Datum {
	t.q.s.Budget.Charge(0, engine.DatumBytes*int64(len(t.shown))+int64(value.TextBytes(vals)))
	out := make([]value.Datum, len(t.shown))
	for i, c := range t.shown {
		out[i] = vals[c]
	}
	return out
}

func (t *tableTriggers) record(vals []value.Datum) value.Datum {
	if vals == nil {
		return value.NullDatum
	}
	return value.NewRecord(t.fields(vals))
}

// Before implements table.Triggers.
func (t *tableTriggers) Before(
	e catalog.Event, old, next []value.Datum,
) ([]value.Datum, *tx.Reject) {
	out := next
	if e == catalog.OnDelete {
		out = old
	} else if e == catalog.OnUpdate && t.has(true, true, e) {
		next = slices.Clone(next) // generated columns are computed later, and NULL until then
		for _, c := range t.shown {
			if t.def.Columns[c].Computed {
				next[c] = value.NullDatum
			}
		}
	}
	rej := t.each(true, true, e, old, next, func(f *writeset.Firing) (bool, *tx.Reject) {
		returned, rej := t.q.s.Routines.Fire(f)
		if rej != nil || returned.IsNull() {
			out = nil
			return false, rej
		}
		if e != catalog.OnDelete {
			f.New = returned
			for i, d := range value.RecordValues(returned) {
				if c := t.shown[i]; !t.def.Columns[c].Computed {
					out[c] = d
				}
			}
		}
		return true, nil
	})
	return out, rej
}

// After implements table.Triggers.
func (t *tableTriggers) After(e catalog.Event, old, next []value.Datum) *tx.Reject {
	if rows := t.transitions[e]; rows != nil {
		if old != nil {
			rows.Old = append(rows.Old, t.fields(old))
		}
		if next != nil {
			rows.New = append(rows.New, t.fields(next))
		}
	}
	position := len(t.q.after)
	rej := t.each(false, true, e, old, next, t.q.enqueue)
	if t.watch != nil {
		for position < len(t.q.after) && t.q.after[position].Trigger.Name < foreignKeyTrigger {
			position++
		}
		t.watch.placeRow(position, old != nil, next != nil)
	}
	return rej
}

// foreignKeyTrigger begins the names of the triggers by which PostgreSQL enforces foreign keys. The
// triggers of a row fire in the order of their names.
const foreignKeyTrigger = "RI_ConstraintTrigger_a"

// firingBytes is charged for each queued firing, besides its rows.
const firingBytes = 512

func (q *triggerQueue) enqueue(f *writeset.Firing) (bool, *tx.Reject) {
	if !q.s.Budget.Charge(1, firingBytes) {
		return false, table.BudgetExceeded()
	}
	q.after = append(q.after, new(*f))
	return true, nil
}

// position returns the number of AFTER triggers that have been queued. q may be nil.
func (q *triggerQueue) position() int {
	if q == nil {
		return 0
	}
	return len(q.after)
}

// beginWith is begin for the statement of a writer, which may be nil.
func (t *tableTriggers) beginWith(w *table.Writer, events catalog.Event, named []int) *tx.Reject {
	if w == nil || !t.has(true, false, events) {
		return t.begin(events, named)
	}
	w.RowByRow = true // so that the writer notices rows that they have changed
	defer w.Observe()()
	return t.begin(events, named)
}

// inAction calls change, which is a referential action, between the triggers of the child table.
func (q *triggerQueue) inAction(
	w *table.Writer, child *catalog.Relation, f *catalog.Reference, deletes bool,
	change func() *tx.Reject,
) *tx.Reject {
	if q == nil || !child.HasTriggers() || q.s.Routines == nil {
		return change()
	}
	e, named := catalog.OnUpdate, f.Columns
	if deletes {
		e, named = catalog.OnDelete, nil
	}
	q.acting = true
	defer func() { q.acting, q.begun = false, nil }()
	t, rej := q.attach(w, child)
	if rej == nil {
		rej = t.beginWith(w, e, named)
	}
	if rej == nil {
		rej = change()
	}
	if rej != nil {
		return rej
	}
	return t.end(e)
}

// end queues the AFTER STATEMENT triggers for an event. It cancels those that are still queued from
// an earlier part or action, so that they fire once, after all rows.
func (t *tableTriggers) end(e catalog.Event) *tx.Reject {
	for _, f := range t.ends[e] {
		f.Trigger = nil
	}
	first := len(t.q.after)
	rej := t.each(false, false, e, nil, nil, t.q.enqueue)
	t.ends[e] = slices.Clone(t.q.after[first:])
	return rej
}

// endStatements queues the AFTER STATEMENT triggers for the events that have begun, last first.
func (q *triggerQueue) endStatements() *tx.Reject {
	for _, b := range slices.Backward(q.begun) {
		if rej := b.end(b.event); rej != nil {
			return rej
		}
	}
	q.begun = nil
	return nil
}

// fire fires the queued triggers, and calls check before each position and after the last. That
// may queue further triggers, which form the next round.
func (q *triggerQueue) fire(check func(position int) *tx.Reject) *tx.Reject {
	for i, round := 0, 0; ; i++ {
		if i == round {
			round = q.deferFrom(i)
		}
		if rej := check(i); rej != nil || i == len(q.after) {
			return rej
		}
		if i == round {
			round = q.deferFrom(i)
		}
		f := q.after[i]
		if f.Trigger == nil {
			continue
		}
		if f.Trigger.OldTable+f.Trigger.NewTable != "" {
			// Its transition tables must not change any more, so a later action is a new statement.
			if t := q.tables[f.Table.ID]; t.transitions[f.Event] == f.Transition {
				t.begun, t.ends[f.Event] = t.begun&^f.Event, nil
			}
		}
		if _, rej := q.s.Routines.Fire(f); rej != nil {
			return rej
		}
	}
}

// deferFrom moves the deferred triggers from a position on to the transaction's queue, with the
// deferred checks between them. It returns the position after the last trigger.
func (q *triggerQueue) deferFrom(position int) int {
	s := q.s
	var checks []queuedCheck
	for _, ck := range q.checkers {
		checks = append(checks, ck.takeDeferred()...)
	}
	slices.SortStableFunc(checks, func(a, b queuedCheck) int { return a.position - b.position })
	for i, f := range q.after[position:] {
		for ; len(checks) > 0 && checks[0].position <= position+i; checks = checks[1:] {
			deferCheck(s, checks[0].check)
		}
		if f.Trigger == nil {
			continue
		}
		if id := f.Trigger.ConstraintID(f.Table.ID); s.Timings.Deferred(id, f.Trigger.Timing) {
			s.DeferredChecks = &writeset.DeferredCheck{
				Prev: s.DeferredChecks, Table: f.Table.ID, ID: id, Fire: s.Routines.Defer(new(*f)),
			}
			f.Trigger = nil
		}
	}
	for _, c := range checks {
		deferCheck(s, c.check)
	}
	return len(q.after)
}

// AroundTruncate calls truncate between the triggers of some tables.
func AroundTruncate(s *writeset.State, tables []uint32, truncate func() *tx.Reject) *tx.Reject {
	q := &triggerQueue{s: s}
	for _, id := range tables {
		def := s.Catalog().ByID(id)
		if def == nil || !def.HasTriggers() {
			continue
		}
		rej := s.MayOwn(def)
		if rej == nil && s.Routines == nil {
			_, rej = noTriggers{def}.Before(catalog.OnTruncate, nil, nil)
		}
		if rej != nil {
			return rej
		}
		t, rej := q.attach(nil, def)
		if rej == nil {
			rej = t.begin(catalog.OnTruncate, nil)
		}
		if rej != nil {
			return rej
		}
	}
	if rej := truncate(); rej != nil {
		return rej
	}
	slices.Reverse(q.begun)
	if rej := q.endStatements(); rej != nil {
		return rej
	}
	return q.fire(func(int) *tx.Reject { return nil })
}

// noTriggers is the table.Triggers of a writer that cannot fire any. It rejects a row for which one
// would fire.
type noTriggers struct{ def *catalog.Relation }

// Before implements table.Triggers.
func (n noTriggers) Before(e catalog.Event, old, next []value.Datum) ([]value.Datum, *tx.Reject) {
	if e == catalog.OnDelete {
		next = old
	}
	return next, n.After(e, nil, nil)
}

// After implements table.Triggers.
func (n noTriggers) After(e catalog.Event, _, _ []value.Datum) *tx.Reject {
	for _, t := range n.def.Triggers() {
		if t.Fires(e) {
			rej := tx.RejectSQL("0A000", "this way of writing cannot fire the trigger "+
				txt.Quote(t.Name)+" of table "+txt.Quote(n.def.Name))
			rej.Hint = "Use INSERT, UPDATE or DELETE, with as many rows as fit into a transaction."
			return rej
		}
	}
	return nil
}

// mergeEvents returns the events of a MERGE, and the columns that it may change in a row.
func mergeEvents(st *sql.Merge) (events catalog.Event, named []int) {
	for _, a := range st.Actions {
		switch a.Do {
		case sql.PrivInsert:
			events |= catalog.OnInsert
		case sql.PrivDelete:
			events |= catalog.OnDelete
		case sql.PrivUpdate:
			events, named = events|catalog.OnUpdate, append(named, a.Named...)
		}
	}
	return events, named
}

// guardTarget is for a statement that computes all its rows before it writes the first, where
// PostgreSQL interleaves the two. The result must be called in between. It rejects the statement if
// a routine could have noticed the difference, or has changed the rows that were found.
func (r *run) guardTarget(id uint32) func(rows int, found bool) *tx.Reject {
	s := r.s
	if !r.callsRoutines || s.Routines == nil {
		return func(int, bool) *tx.Reject { return nil }
	}
	reads, mark := s.Routines.Reads(id), s.Rows(id).Mark()
	return func(rows int, found bool) *tx.Reject {
		wrote := s.Rows(id).Mark() != mark
		if (rows < 2 || !wrote && s.Routines.Reads(id) == reads) && !(wrote && found && rows > 0) {
			return nil
		}
		return errVolatileUse(s.Relation(id).Def)
	}
}

func errVolatileUse(def *catalog.Relation) *tx.Reject {
	rej := tx.RejectSQL("0A000", "calling a volatile function that uses "+txt.Quote(def.Name)+
		", in a statement that changes its rows, is not supported")
	rej.Hint = "If it only reads, declare it STABLE. It then sees the rows as they were before the " +
		"statement. Otherwise change one row at a time, or use a trigger."
	return rej
}
