package dml

import (
	"slices"

	"weir/app/tx"
	"weir/app/writeset"
	"weir/stream/plan"
	"weir/stream/sql"
	"weir/stream/value"
)

// run executes one statement together with the data-modifying statements in its WITH, called parts.
// All of them see the rows as of the start of the statement. A part runs before any statement that
// reads its rows. The remaining parts run after the main statement in reverse order, as in
// PostgreSQL. If several change the same row, the first change wins.
type run struct {
	s     *writeset.State
	parts []*sql.Part
	begun map[*sql.Part]bool
	done  []executed // in execution order

	slice         *slice // nil unless a staged job runs the statement
	triggers      triggerQueue
	callsRoutines bool
	readsPart     bool // the statement that is running reads the rows of a part
	settings      value.Settings

	policySeesChanges bool // see sql.Info

	// The room in done and triggers.checkers that a statement without parts needs.
	onlyDone    [1]executed
	onlyChecker [1]*Checker
}

func newRun(s *writeset.State, stmt sql.Statement) *run {
	info := stmt.Common()
	r := &run{s: s, parts: info.Parts, triggers: triggerQueue{s: s}, callsRoutines: info.CallsRoutines}
	r.settings, r.policySeesChanges = info.Settings, info.PolicySeesChanges
	r.done, r.triggers.checkers = r.onlyDone[:0], r.onlyChecker[:0]
	return r
}

// executed is a statement that has run but whose constraints have not been checked yet.
type executed struct {
	*Change
	stmt sql.Statement
}

// hasSubqueries reports whether stmt runs queries other than the one that finds its rows.
func hasSubqueries(stmt sql.Statement) bool {
	if info := stmt.Common(); len(info.Parts) > 0 || info.Varying != "" || info.CallsRoutines {
		return true
	}
	if st, ok := stmt.(*sql.Insert); ok && st.Conflict != nil && st.Conflict.Asked != nil {
		return true
	}
	r := sql.Returns(stmt)
	return r != nil && r.Asked != nil || sql.ThroughOf(stmt).Plans() != nil
}

// all executes the statement and its parts. The returned Change includes those of the parts.
func (r *run) all(stmt sql.Statement, keep bool) (*Change, *tx.Reject) {
	if rej := checkCTIDs(r.s, stmt.Common().CTIDs); rej != nil {
		return nil, rej
	}
	if hasSubqueries(stmt) {
		defer r.s.PinSnapshot()()
	}
	main, rej := r.one(stmt, keep, true)
	for _, p := range slices.Backward(r.parts) {
		if rej == nil {
			rej = r.part(p)
		}
	}
	for _, d := range r.done {
		if rej == nil && d.Change != main {
			main.parts = append(main.parts, d.Change)
		}
	}
	if rej == nil {
		rej = r.triggers.fire(r.checkBefore)
	}
	return main, rej
}

// checkBefore is Checker.runBefore for the statement and its parts.
func (r *run) checkBefore(position int) *tx.Reject {
	for _, d := range r.done {
		if d.checker == nil { // a SELECT
			continue
		}
		if rej := d.checker.runBefore(position); rej != nil {
			return r.withSchema(d.stmt, rej)
		}
	}
	return nil
}

// withSchema adds the schema name to a rejection that names a table.
func (r *run) withSchema(stmt sql.Statement, rej *tx.Reject) *tx.Reject {
	if rej != nil && rej.Table != "" && rej.Schema == "" {
		rej.Schema = schemaOf(r.s, stmt)
	}
	return rej
}

// part executes p unless it has already started.
func (r *run) part(p *sql.Part) *tx.Reject {
	if r.begun[p] {
		return nil
	}
	if r.begun == nil {
		r.begun = map[*sql.Part]bool{}
	}
	r.begun[p] = true
	c, rej := r.one(p.Statement, p.Number != 0, false)
	if rej == nil && p.Number != 0 {
		r.s.Give(p.Number, c.Returned())
	}
	return rej
}

// one executes a statement after the parts whose rows it reads. Its result enters the result digest
// only if it is visible to the client.
func (r *run) one(stmt sql.Statement, keep, visible bool) (c *Change, rej *tx.Reject) {
	readsPart := false
	for _, p := range Plans(stmt) {
		for _, number := range plan.GivenBy(p) {
			i := slices.IndexFunc(r.parts, func(p *sql.Part) bool { return p.Number == number })
			if i < 0 {
				continue // rows that the statement supplies to its own subqueries
			}
			if rej := r.part(r.parts[i]); rej != nil {
				return nil, rej
			}
			readsPart = true
		}
	}
	r.readsPart = readsPart
	switch st := stmt.(type) {
	case *sql.Insert:
		c, rej = r.insert(st, keep, visible)
	case *sql.Update:
		c, rej = r.update(st, keep, visible)
	case *sql.Delete:
		c, rej = r.deleteRows(st, keep, visible)
	case *sql.Merge:
		c, rej = r.merge(st)
	case *sql.Select:
		var rows [][]value.Datum
		rows, rej = Read(r.s, st)
		if c = (&Change{rows: int64(len(rows))}); keep {
			c.read = rows
		}
	}
	if rej == nil {
		rej = c.evalReturning(r.s, sql.Returns(stmt))
	}
	if rej == nil {
		rej = r.triggers.endStatements()
	}
	if rej != nil {
		return nil, r.withSchema(stmt, rej)
	}
	r.done = append(r.done, executed{c, stmt})
	return c, nil
}

// Plans returns the query plans of a statement, without those of its parts.
func Plans(stmt sql.Statement) (out []plan.Node) {
	add := func(p plan.Node) {
		if p != nil {
			out = append(out, p)
		}
	}
	switch st := stmt.(type) {
	case *sql.Insert:
		add(st.Source)
		if st.Conflict != nil && st.Conflict.Asked != nil {
			add(st.Conflict.Asked.Plan)
		}
	case *sql.Update:
		add(st.Source)
	case *sql.Delete:
		add(st.Source)
	case *sql.Merge:
		add(st.Source)
	case *sql.Select:
		add(st.Plan)
	}
	if r := sql.Returns(stmt); r != nil && r.Asked != nil {
		add(r.Asked.Plan)
	}
	return append(out, sql.ThroughOf(stmt).Plans()...)
}

// evalReturning evaluates a RETURNING clause that contains subqueries.
func (c *Change) evalReturning(s *writeset.State, r *sql.Returning) *tx.Reject {
	return c.returned.Answer(func(rows [][]value.Datum) ([][]value.Datum, *tx.Reject) {
		return queryOver(s, r.Asked, rows)
	})
}

// queryOver evaluates a query over rows that the statement supplies.
func queryOver(
	s *writeset.State, q *sql.Asked, rows [][]value.Datum,
) ([][]value.Datum, *tx.Reject) {
	if len(rows) == 0 {
		return nil, nil
	}
	for i, r := range rows {
		rows[i] = append(r[:len(r):len(r)], value.NewInt8(int64(i)))
	}
	s.Give(q.Number, rows)
	out, rej := s.Answer(q.Plan)
	if rej != nil {
		return nil, rej
	}
	return out, nil
}
