package dml

import (
	"slices"

	"weir/app/blind"
	"weir/app/replicated"
	"weir/app/table"
	"weir/app/tx"
	"weir/app/writeset"
	"weir/internal/invariant"
	"weir/protocol/feature"
	"weir/protocol/legacy"
	"weir/stream/batch"
	"weir/stream/catalog"
	"weir/stream/cost"
	"weir/stream/expr"
	"weir/stream/plan"
	"weir/stream/sql"
	"weir/stream/value"
)

// Change is the effect of one statement on a table.
type Change struct {
	w        *table.Writer
	checker  *Checker
	triggers *tableTriggers // nil if the table has none
	returned *table.Returned
	parts    []*Change // of the data-modifying statements in its WITH

	// read holds the result of a SELECT that has such statements.
	read [][]value.Datum
	rows int64
}

// Open starts a change to a table in the write set. Its rows are charged to budget, and referential
// actions to the transaction's budget. With atEnd, all constraints are checked at the end of the
// transaction. The caller must finish with Done.
func Open(s *writeset.State, rel *replicated.Relation, budget *batch.Budget, atEnd bool) *Change {
	all := &struct { // one allocation
		Change
		checker Checker
		w       table.Writer
	}{checker: Checker{s: s, atEnd: atEnd, open: childWriter}}
	all.Change = Change{w: initWriter(&all.w, s, rel, budget, &all.checker), checker: &all.checker}
	return &all.Change
}

// childWriter returns the writer for the referential actions on a table.
func childWriter(child *replicated.Relation, ck *Checker) *table.Writer {
	w := initWriter(&table.Writer{}, ck.s, child, ck.s.Budget, ck)
	w.Digest = nil // child rows are not part of the result
	return w
}

// Writer returns the writer for the table's rows.
func (c *Change) Writer() *table.Writer { return c.w }

// Done runs the referential actions and the immediate constraint checks of the change.
func (c *Change) Done() *tx.Reject {
	if c.checker == nil { // a SELECT
		return nil
	}
	return c.checker.End()
}

// CheckDeferred runs the deferred constraint checks. It is called after the last operation of a
// transaction, and when a session commits.
func CheckDeferred(s *writeset.State) *tx.Reject {
	s.Leases = nil // no client has seen the values that deferred triggers take
	return runDeferred(s, nil)
}

// Rows returns the number of rows inserted, updated or deleted.
func (c *Change) Rows() int64 {
	if c.w == nil { // a SELECT or SET CONSTRAINTS
		return c.rows
	}
	return c.w.Rows()
}

// Returned returns the RETURNING rows, if Run was asked to keep them.
func (c *Change) Returned() [][]value.Datum {
	if c.read != nil {
		return c.read
	}
	return c.returned.Take()
}

// Deltas passes the delta of every table that the change touched to stage.
func (c *Change) Deltas(stage func(relation uint32, delta *batch.Batch)) {
	for _, p := range c.parts {
		p.Deltas(stage)
	}
	if c.w == nil {
		return
	}
	c.w.Deltas(stage)
	c.checker.Deltas(stage)
}

// Run executes INSERT, UPDATE, DELETE, MERGE, SET CONSTRAINTS, or a SELECT with data-modifying
// statements in its WITH. With keep, it retains the RETURNING rows. For any other statement, ok is
// false.
func Run(s *writeset.State, stmt sql.Statement, keep bool) (c *Change, ok bool, rej *tx.Reject) {
	switch st := stmt.(type) {
	case *sql.Insert, *sql.Update, *sql.Delete, *sql.Merge:
	case *sql.Select:
		if len(st.Parts) == 0 {
			return nil, false, nil
		}
	case *sql.SetConstraints:
		if c, rej = setConstraints(s, st); rej == nil {
			rej = c.Done()
		}
		return c, true, rej
	default:
		return nil, false, nil
	}
	c, rej = newRun(s, stmt).all(stmt, keep)
	return c, true, rej
}

// schemaOf returns the schema name of the table that stmt modifies.
func schemaOf(s *writeset.State, stmt sql.Statement) string {
	id := uint32(0)
	switch st := stmt.(type) {
	case *sql.Insert:
		id = st.Target
	case *sql.Update:
		id = st.Target
	case *sql.Delete:
		id = st.Target
	case *sql.Merge:
		id = st.Target
	}
	if def := s.Catalog().ByID(id); def != nil {
		return s.Catalog().SchemaName(def.Schema)
	}
	return ""
}

// setConstraints executes SET CONSTRAINTS. Constraints that become immediate have their deferred
// checks run now.
func setConstraints(s *writeset.State, st *sql.SetConstraints) (*Change, *tx.Reject) {
	s.Timings = s.Timings.With(st.Constraints, st.Deferred)
	c := &Change{checker: newChecker(s, false, nil)}
	if st.Deferred {
		return c, nil
	}
	return c, runDeferred(s, st.Constraints)
}

// Read executes a query and adds its rows to the result digest.
func Read(s *writeset.State, q *sql.Select) ([][]value.Datum, *tx.Reject) {
	rows, rej := s.Select(q)
	for _, r := range rows {
		s.Digest.Row(r)
	}
	return rows, rej
}

// Writer returns a writer that does not enforce unique constraints or foreign keys, for rewriting a
// table. The caller must call Fill afterwards.
func Writer(s *writeset.State, rel *replicated.Relation, budget *batch.Budget) *table.Writer {
	return initWriter(&table.Writer{}, s, rel, budget, nil)
}

// initWriter makes w a writer for a table in the write set. If ck is not nil, it enforces the
// constraints.
func initWriter(
	w *table.Writer, s *writeset.State, rel *replicated.Relation, budget *batch.Budget, ck *Checker,
) *table.Writer {
	s.Budget.Charge(rel.OpenWork, 0)
	w.Init(rel, s.Rows(rel.Def.ID), s.Now, s.Hooks(rel.Def))
	w.LateIndexes = s.FillingIndexes(rel.Def.ID) + blind.WeightOf(rel.Def)
	w.IndexedColumns = s.IndexedColumns(rel.Def)
	w.NoDeltas = s.InGroup && !s.X.Engine.Reads(rel.Def.ID)
	w.Rules, w.Budget, w.Wide, w.Digest = s.X.Rules, budget, s.Budget, s.Digest
	if w.MaxRows = int(s.MaxRows); s.Staging == nil {
		w.BeforeWrite = logChanges(s, rel.Def)
	} else {
		w.NoDeltas = true
	}
	if def := s.Catalog().HistoryOf(rel.Def); def != nil {
		history := s.Relation(def.ID)
		invariant.Check(history != nil, "history %d of table %d is not loaded", def.ID, rel.Def.ID)
		by := s.Stamp()
		if s.InSession() && !catalog.IsTemporary(def.ID) {
			by.Time++ // the block that commits the version is later than the snapshot, and than now()
		}
		w.KeepHistory(history, s.Rows(def.ID), by)
	}
	w.SetEnv(s.Env())
	if ck != nil && s.X.Rules.Supports(feature.Constraints) {
		w.Watch = ck.Watch(rel)
	}
	if ck != nil && rel.Def.HasTriggers() { // until a statement's triggerQueue takes over
		w.Triggers = noTriggers{rel.Def}
	}
	return w
}

// open starts the Change of one statement.
func (r *run) open(rel *replicated.Relation, ret *sql.Returning, keep, visible bool) *Change {
	s := r.s
	c := Open(s, rel, s.Budget, false)
	c.checker.triggers, c.w.RowByRow = &r.triggers, r.callsRoutines
	r.triggers.checkers = append(r.triggers.checkers, c.checker)
	c.checker.settings = r.settings
	if s.Digest.CoversFoundRows() {
		c.w.Readable = s.ReadableColumns(rel.Def)
	}
	if len(r.parts) > 0 {
		c.w.Touched = func(key []byte) bool { return s.Touched(rel.Def.ID, key) }
	} else if r.slice != nil {
		c.w.Touched = r.slice.touched
	}
	if ret != nil {
		if c.returned = table.Returning(ret, keep); visible {
			c.returned.SetDigest(s.Digest)
		}
	}
	return c
}

// begin makes a change fire the triggers of its table, and fires those before the statement. It is
// called once the rows have been found, since what those triggers write is not among them.
func (r *run) begin(c *Change, id uint32, events catalog.Event, named []int) *tx.Reject {
	t, rej := r.triggers.attach(c.w, r.s.Relation(id).Def)
	if rej != nil {
		return rej
	}
	c.triggers = t
	if r.readsPart && r.triggers.firedBefore && t.has(true, false, events) &&
		!r.s.X.Rules.Has(legacy.WithPrecedesStatementTrigger) {
		rej := tx.RejectSQL("0A000", "a statement with a BEFORE STATEMENT trigger cannot read a WITH "+
			"query that fires BEFORE triggers")
		rej.Hint = "Use two statements."
		return rej
	}
	return t.beginWith(c.w, events, named)
}

// findRows returns the rows that a statement targets, in key order. They come from its source
// query, or else from its key or predicate.
func (r *run) findRows(
	w *table.Writer, stmt sql.Statement, def *catalog.Relation, key []expr.Expr, where expr.Expr,
	source plan.Node,
) ([]table.Row, *tx.Reject) {
	if r.slice != nil {
		return w.Found(r.slice.rows)
	}
	s := r.s
	guard := r.guardTarget(def.ID)
	plain := source == nil && len(r.parts) == 0 && !(r.callsRoutines && where != nil) &&
		s.Restricting(def.ID, s.Member.Role) == nil
	if plain && key == nil && where != nil && !r.callsRoutines {
		if rows, ok := s.LookUp(def, where); ok {
			return w.Current(rows)
		}
	}
	if plain && (key != nil || where == nil) {
		return w.Matching(key, where)
	}
	stmt, rej := s.WithoutRegisters(stmt)
	if rej != nil {
		return nil, rej
	}
	if plain && (len(s.Indexes(def.ID)) == 0 || !s.X.Rules.Supports(feature.IndexedWrites)) {
		if s.X.Rules.Supports(feature.AccessPaths) {
			return w.Matching(nil, where, s.KeyRanges(sql.Changed(def, stmt), def.ID)...)
		}
		return w.Matching(nil, where)
	}
	if source == nil { // an index may help, or another part may have changed the rows
		source = sql.Changed(def, stmt)
	}
	rows, rej := s.AnswerAll(source)
	if rej == nil {
		rej = guard(len(rows.Rows), true)
	}
	if rej == nil && len(rows.Rows) > 1 && r.policySeesChanges {
		rej = errVolatileUse(def)
	}
	if rej != nil {
		return nil, rej
	}
	return w.Found(rows.Rows)
}

// update executes UPDATE.
func (r *run) update(st *sql.Update, keep, visible bool) (*Change, *tx.Reject) {
	s := r.s
	rel, rej := s.TargetColumns(st.Target, sql.PrivUpdate,
		writeset.Access{Reads: st.Reads, Written: st.Named, Through: st.Through})
	if rej != nil {
		return nil, rej
	}
	c := r.open(rel, st.Returning, keep, visible)
	views, rej := r.throughViews(c, rel.Def, st.Through)
	if rej != nil {
		return nil, rej
	}
	w, out := c.w, c.returned
	old, rej := r.findRows(w, st, rel.Def, st.Key, st.Where, st.Source)
	if rej == nil {
		rej = r.begin(c, st.Target, catalog.OnUpdate, st.Named)
	}
	if rej != nil {
		return nil, rej
	}
	w.Policies = s.PoliciesThrough(st.Through, st.Target, st.Restriction == sql.ByCommandAndSelect)
	r.queryPolicies(w, st.Checks)
	w.Named = st.Named
	if !s.X.Rules.Has(legacy.ExclusionCheckedAfterUpdate) && len(old) > 1 {
		w.RowByRow = w.RowByRow || slices.ContainsFunc(rel.Def.Uniques, func(u catalog.Unique) bool {
			return u.Excludes() && u.Timing == catalog.Immediate
		})
	}
	if rej := views.finish(w.Policies.Finish(w.UpdateRows(old, st.Set, out))); rej != nil {
		return nil, rej
	}
	return c, nil
}

// deleteRows executes DELETE.
func (r *run) deleteRows(st *sql.Delete, keep, visible bool) (*Change, *tx.Reject) {
	s := r.s
	if rel := s.Relation(st.Target); rel != nil && rel.Def.Corrected() {
		return r.retract(rel, st, keep, visible)
	}
	rel, rej := s.TargetColumns(st.Target, sql.PrivDelete,
		writeset.Access{Reads: st.Reads, Through: st.Through})
	if rej != nil {
		return nil, rej
	}
	c := r.open(rel, st.Returning, keep, visible)
	if _, rej := r.throughViews(c, rel.Def, st.Through); rej != nil {
		return nil, rej
	}
	w, out := c.w, c.returned
	old, rej := r.findRows(w, st, rel.Def, st.Key, st.Where, st.Source)
	if rej == nil {
		rej = r.begin(c, st.Target, catalog.OnDelete, nil)
	}
	if rej != nil {
		return nil, rej
	}
	if rej := w.DeleteRows(old, out); rej != nil {
		return nil, rej
	}
	return c, nil
}

// insert executes INSERT on a table.
func (r *run) insert(st *sql.Insert, keep, visible bool) (*Change, *tx.Reject) {
	s := r.s
	access := writeset.Access{Reads: st.Reads, Written: st.Named, Through: st.Through}
	rel, rej := s.TargetColumns(st.Target, sql.PrivInsert, access)
	if rej != nil {
		return nil, rej
	}
	if st.Kind == catalog.Stream && (s.InRoutine() || isNewStream(s, st.Target)) {
		return r.appendRows(rel, st)
	}
	if st.Kind != catalog.Table {
		return nil, tx.RejectSQL("0A000",
			"rows are added to a stream by an append operation, not by a signed statement")
	}
	if st.Conflict != nil && st.Conflict.Set != nil {
		access.Written = st.Conflict.Named
		if _, rej := s.TargetColumns(st.Target, sql.PrivUpdate, access); rej != nil {
			return nil, rej
		}
	}
	if st.Returning != nil {
		if rej := s.MayReadTarget(st.Target, access); rej != nil {
			return nil, rej
		}
	}
	if rej := checkConstants(s, st); rej != nil {
		return nil, rej
	}
	// With routines, each row of VALUES is inserted before the next is evaluated.
	interleaved := st.Routines && st.Rows != nil && st.Conflict == nil && r.slice == nil
	var rows [][]value.Datum
	if guard := r.guardTarget(st.Target); r.slice != nil {
		rows = r.slice.rows
	} else if !interleaved {
		if rows, rej = insertedRows(s, st); rej == nil {
			rej = guard(len(rows), false)
		}
		if rej != nil {
			return nil, rej
		}
	}
	c := r.open(rel, st.Returning, keep, visible)
	views, rej := r.throughViews(c, rel.Def, st.Through)
	if rej == nil {
		rej = r.beginInsert(c, st)
	}
	if rej != nil {
		return nil, rej
	}
	w, out := c.w, c.returned
	w.Policies = s.PoliciesThrough(st.Through, st.Target, st.ReadsTarget())
	r.queryPolicies(w, st.Checks)
	if st.Conflict != nil {
		w.Ask = func(q *sql.Asked, rows [][]value.Datum) ([][]value.Datum, *tx.Reject) {
			return queryOver(s, q, rows)
		}
	}
	rej = w.InsertRows(rows, st.Conflict, out)
	for i := 0; interleaved && i < len(st.Rows) && rej == nil; i++ {
		var vals []value.Datum
		if vals, rej = s.Eval(st.Rows[i]); rej == nil {
			rej = w.InsertRows([][]value.Datum{vals}, nil, out)
		}
	}
	if rej := views.finish(w.Policies.Finish(rej)); rej != nil {
		return nil, rej
	}
	return c, nil
}

// checkConstants rejects an INSERT whose VALUES have a constant that fails, before it takes any
// value of a sequence. PostgreSQL finds those when it plans the statement.
func checkConstants(s *writeset.State, st *sql.Insert) *tx.Reject {
	if !st.Draws || s.X.Rules.Has(legacy.FailedConstantsTakeValues) {
		return nil
	}
	for _, row := range st.Rows {
		for i, e := range row {
			if _, folded := e.(expr.Const); folded || !expr.IsConst(e) {
				continue
			}
			if _, rej := s.Eval(row[i : i+1]); rej != nil {
				return rej
			}
		}
	}
	return nil
}

// beginInsert is begin for an INSERT.
func (r *run) beginInsert(c *Change, st *sql.Insert) *tx.Reject {
	on := st.Conflict
	if on == nil || on.Set == nil {
		return r.begin(c, st.Target, catalog.OnInsert, nil)
	}
	rej := r.begin(c, st.Target, catalog.OnInsert|catalog.OnUpdate, on.Named)
	if rej == nil && on.Asked != nil && c.triggers.has(true, true, catalog.OnInsert) {
		return tx.RejectSQL("0A000", "a subquery in ON CONFLICT DO UPDATE is not supported on a table "+
			"with a BEFORE INSERT trigger")
	}
	return rej
}

// queryPolicies lets the policies of a writer, if it has any, run the checks of its statement.
func (r *run) queryPolicies(w *table.Writer, checks sql.RowChecks) {
	if w.Policies != nil {
		w.Policies.Query(checks, r.checkRows)
	}
}

// checkRows runs one of the sql.RowChecks. It charges for compiling the plan, which ON CONFLICT
// runs for each row.
func (r *run) checkRows(q *sql.Asked, rows [][]value.Datum) ([][]value.Datum, *tx.Reject) {
	if rej := r.s.Planning(func(m *cost.Meter) { m.PayCompile(q.Plan) }); rej != nil {
		return nil, rej
	}
	return queryOver(r.s, q, rows)
}

// insertedRows evaluates the rows of an INSERT, in the order of its VALUES or of its query's
// result.
func insertedRows(s *writeset.State, st *sql.Insert) ([][]value.Datum, *tx.Reject) {
	if st.Rows == nil {
		return s.Answer(st.Source)
	}
	out := make([][]value.Datum, len(st.Rows))
	for i, list := range st.Rows {
		var rej *tx.Reject
		if out[i], rej = s.Eval(list); rej != nil {
			return nil, rej
		}
	}
	return out, nil
}
