package dml

import (
	"weir/app/replicated"
	"weir/app/table"
	"weir/app/tx"
	"weir/app/writeset"
	"weir/internal/invariant"
	"weir/stream/batch"
	"weir/stream/catalog"
	"weir/stream/expr"
	"weir/stream/plan"
	"weir/stream/sql"
	"weir/stream/value"
)

// Change is what a statement has done to a table.
type Change struct {
	w        *table.Writer
	judge    *Judge
	returned *table.Returned
	parts    []*Change // of statements in its WITH

	// read are the rows of a query with such statements.
	read [][]value.Datum
	rows int64
}

// Open begins to change a table as the body has it so far. A budget pays for its rows, that of the
// body for what foreign keys do. With atEnd constraints are judged at the end of the transaction.
// Whoever writes ends it with Done.
func Open(s *writeset.State, rel *replicated.Relation, budget *batch.Budget, atEnd bool) *Change {
	j := newConstraint(s, atEnd, func(child *replicated.Relation, j *Judge) *table.Writer {
		w := writer(s, child, s.Budget, j)
		w.Shown = nil // nobody has seen the rows of children
		return w
	})
	return &Change{w: writer(s, rel, budget, j), judge: j}
}

// Writer writes the rows.
func (c *Change) Writer() *table.Writer { return c.w }

// Done judges the constraints that the change touches, after what foreign keys do.
func (c *Change) Done() *tx.Reject {
	if c.judge == nil { // a query
		return nil
	}
	return c.judge.End()
}

// Settle judges the constraints that wait for the end of the transaction. It comes behind the last
// operation of a body, and when a session commits.
func Settle(s *writeset.State) *tx.Reject { return constraintSettle(s, nil) }

// Rows is how many rows were inserted, changed or deleted.
func (c *Change) Rows() int64 {
	if c.w == nil { // a query, or a statement about constraints
		return c.rows
	}
	return c.w.Rows()
}

// Returned are the rows of RETURNING, if they were to be kept.
func (c *Change) Returned() [][]value.Datum {
	if c.read != nil {
		return c.read
	}
	return c.returned.Take()
}

// Deltas hands over which rows left and came, in all tables that the change has touched.
func (c *Change) Deltas(stage func(relation uint32, delta *batch.Batch)) {
	for _, p := range c.parts {
		p.Deltas(stage)
	}
	if c.w == nil {
		return
	}
	c.w.Deltas(stage)
	c.judge.Deltas(stage)
}

// Run runs a statement, with those in its WITH that change data; with keep the rows of RETURNING
// are kept. ok is false for one that is none of these.
func Run(s *writeset.State, stmt sql.Statement, keep bool) (c *Change, ok bool, rej *tx.Reject) {
	switch st := stmt.(type) {
	case *sql.Insert, *sql.Update, *sql.Delete:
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
	c, rej = (&run{s: s, parts: stmt.Common().Parts}).all(stmt, keep)
	return c, true, rej
}

// schemaOf is the schema of the table that a statement changes.
func schemaOf(s *writeset.State, stmt sql.Statement) string {
	id := uint32(0)
	switch st := stmt.(type) {
	case *sql.Insert:
		id = st.Target
	case *sql.Update:
		id = st.Target
	case *sql.Delete:
		id = st.Target
	}
	if def := s.Catalog().ByID(id); def != nil {
		return s.Catalog().SchemaName(def.Schema)
	}
	return ""
}

// setConstraints changes when constraints are judged. Those that are judged at once from now on are
// judged for what has waited.
func setConstraints(s *writeset.State, st *sql.SetConstraints) (*Change, *tx.Reject) {
	s.Timings = s.Timings.With(st.Constraints, st.Deferred)
	c := &Change{judge: newConstraint(s, false, nil)}
	if st.Deferred {
		return c, nil
	}
	return c, constraintSettle(s, st.Constraints)
}

// Read runs a query, and sums up what it shows.
func Read(s *writeset.State, q *sql.Select) ([][]value.Datum, *tx.Reject) {
	res, rej := s.Answer(q.Plan)
	if rej != nil {
		return nil, rej
	}
	for _, r := range res.Rows {
		s.Shown.Row(r)
	}
	return res.Rows, nil
}

// Writer writes to a table without judging its unique constraints and foreign keys: for rows that
// are written anew. constraint.Fill comes after it.
func Writer(s *writeset.State, rel *replicated.Relation, budget *batch.Budget) *table.Writer {
	return writer(s, rel, budget, nil)
}

// writer writes to a table of a statement.
func writer(
	s *writeset.State, rel *replicated.Relation, budget *batch.Budget, j *Judge,
) *table.Writer {
	s.Budget.Charge(rel.OpenWork, 0)
	w := table.NewWriter(rel, s.Rows(rel.Def.ID), s.Now)
	w.LateIndexes = s.FillingIndexes(rel.Def.ID)
	w.Lenient, w.Budget, w.Wide, w.Shown = !s.X.Rules.Exact, budget, s.Budget, s.Shown
	w.Conceal = func(rej *tx.Reject) *tx.Reject { return s.Conceal(rel.Def, rej) }
	w.Number = func() int64 { return s.NumberRow(rel.Def.ID) }
	if def := s.Catalog().HistoryOf(rel.Def); def != nil {
		history := s.Relation(def.ID)
		invariant.Check(history != nil, "history %d of table %d is not loaded", def.ID, rel.Def.ID)
		w.KeepHistory(history, s.Rows(def.ID), s.Stamp())
	}
	w.Evaluate(s.Env())
	if j != nil && s.X.Rules.Programs {
		w.Watch = j.Watch(rel)
	}
	return w
}

// open begins what a statement does.
func (r *run) open(rel *replicated.Relation, ret *sql.Returning, keep, shown bool) *Change {
	s := r.s
	c := Open(s, rel, s.Budget, false)
	if len(r.parts) > 0 {
		c.w.Touched = func(key []byte) bool { return s.Touched(rel.Def.ID, key) }
	}
	c.w.Ask = func(q *sql.Asked, rows [][]value.Datum) ([][]value.Datum, *tx.Reject) {
		return ask(s, q, rows)
	}
	if ret != nil {
		if c.returned = table.Returning(ret, keep); shown {
			c.returned.Show(s.Shown)
		}
	}
	return c
}

// found lists the rows that a statement names, in key order: those that its query finds, or those
// of a key or a condition.
func (r *run) found(
	w *table.Writer, stmt sql.Statement, def *catalog.Relation, key []expr.Expr, where expr.Expr,
	source plan.Node,
) ([]table.Row, *tx.Reject) {
	s := r.s
	if source == nil && len(r.parts) == 0 &&
		(key != nil || where == nil || len(s.Indexes(def.ID)) == 0 || !s.X.Rules.Programs) {
		return w.Matching(key, where)
	}
	if source == nil { // an index may know the rows, or another part has changed them
		source = sql.Changed(def, stmt)
	}
	rows, rej := s.AnswerAll(source)
	if rej != nil {
		return nil, rej
	}
	return w.Found(rows.Rows)
}

// update changes rows.
func (r *run) update(st *sql.Update, keep, shown bool) (*Change, *tx.Reject) {
	s := r.s
	rel, rej := s.Target(st.Target, sql.PrivUpdate)
	if rej != nil {
		return nil, rej
	}
	c := r.open(rel, st.Returning, keep, shown)
	w, out := c.w, c.returned
	old, rej := r.found(w, st, rel.Def, st.Key, st.Where, st.Source)
	if rej != nil {
		return nil, rej
	}
	if rej := w.UpdateRows(old, st.Set, out); rej != nil {
		return nil, rej
	}
	return c, nil
}

// deleteRows removes rows.
func (r *run) deleteRows(st *sql.Delete, keep, shown bool) (*Change, *tx.Reject) {
	s := r.s
	if rel := s.Relation(st.Target); rel != nil && rel.Def.Corrected() {
		return r.retract(rel, st, keep, shown)
	}
	rel, rej := s.Target(st.Target, sql.PrivDelete)
	if rej != nil {
		return nil, rej
	}
	c := r.open(rel, st.Returning, keep, shown)
	w, out := c.w, c.returned
	old, rej := r.found(w, st, rel.Def, st.Key, st.Where, st.Source)
	if rej != nil {
		return nil, rej
	}
	if rej := w.DeleteRows(old, out); rej != nil {
		return nil, rej
	}
	return c, nil
}

// insert runs INSERT into a table.
func (r *run) insert(st *sql.Insert, keep, shown bool) (*Change, *tx.Reject) {
	s := r.s
	rel, rej := s.Target(st.Target, sql.PrivInsert)
	if rej != nil {
		return nil, rej
	}
	if st.Kind != catalog.Table {
		return nil, tx.RejectSQL("0A000",
			"rows are added to a stream by an append operation, not by a signed statement")
	}
	if st.Conflict != nil && st.Conflict.Set != nil {
		if _, rej := s.Target(st.Target, sql.PrivUpdate); rej != nil {
			return nil, rej
		}
	}
	if st.Returning != nil {
		if rej := s.MayReadAll(st.Target); rej != nil {
			return nil, rej
		}
	}
	rows, rej := insertedRows(s, st)
	if rej != nil {
		return nil, rej
	}
	c := r.open(rel, st.Returning, keep, shown)
	w, out := c.w, c.returned
	if rej := w.InsertRows(rows, st.Conflict, out); rej != nil {
		return nil, rej
	}
	return c, nil
}

// insertedRows evaluates what an INSERT gives: VALUES in written order, a query in the order of its
// answer.
func insertedRows(s *writeset.State, st *sql.Insert) ([][]value.Datum, *tx.Reject) {
	if st.Rows == nil {
		rows, rej := s.Answer(st.Source)
		if rej != nil {
			return nil, rej
		}
		return rows.Rows, nil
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
