package dml

import (
	"slices"

	"weir/app/tx"
	"weir/app/writeset"
	"weir/stream/plan"
	"weir/stream/sql"
	"weir/stream/value"
)

// run runs one statement with those that change data in its WITH. All of them find the rows that
// there were before it. Each comes behind those whose rows it reads; the others come behind the
// statement itself, the last one first, as in PostgreSQL: of several changes of a row the first
// stays.
type run struct {
	s     *writeset.State
	parts []*sql.Part
	begun map[*sql.Part]bool
	done  []ran // in the order in which they ran
}

// ran is a statement that has run, whose constraints are still to be judged.
type ran struct {
	*Change
	stmt sql.Statement
}

// asks reports whether a statement has queries beside the one that finds its rows.
func asks(stmt sql.Statement) bool {
	if len(stmt.Common().Parts) > 0 {
		return true
	}
	if st, ok := stmt.(*sql.Insert); ok && st.Conflict != nil && st.Conflict.Asked != nil {
		return true
	}
	r := sql.Returns(stmt)
	return r != nil && r.Asked != nil
}

// all runs the statement and its parts. The change is that of the statement, and has the others.
func (r *run) all(stmt sql.Statement, keep bool) (*Change, *tx.Reject) {
	if asks(stmt) {
		defer r.s.Hold()()
	}
	main, rej := r.one(stmt, keep, true)
	for _, p := range slices.Backward(r.parts) {
		if rej == nil {
			rej = r.part(p)
		}
	}
	for _, d := range r.done {
		if rej == nil {
			rej = r.placed(d.stmt, d.Done())
		}
		if rej == nil && d.Change != main {
			main.parts = append(main.parts, d.Change)
		}
	}
	return main, rej
}

// placed adds the schema to a refusal of a row.
func (r *run) placed(stmt sql.Statement, rej *tx.Reject) *tx.Reject {
	if rej != nil && rej.Table != "" && rej.Schema == "" {
		rej.Schema = schemaOf(r.s, stmt)
	}
	return rej
}

// part runs a part, unless it has run.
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

// one runs a statement behind the parts whose rows it reads. What the program is not shown is in no
// digest.
func (r *run) one(stmt sql.Statement, keep, shown bool) (c *Change, rej *tx.Reject) {
	for _, p := range plans(stmt) {
		for _, number := range plan.GivenBy(p) {
			i := slices.IndexFunc(r.parts, func(p *sql.Part) bool { return p.Number == number })
			if i < 0 {
				continue // rows that the statement asks about itself
			}
			if rej := r.part(r.parts[i]); rej != nil {
				return nil, rej
			}
		}
	}
	switch st := stmt.(type) {
	case *sql.Insert:
		c, rej = r.insert(st, keep, shown)
	case *sql.Update:
		c, rej = r.update(st, keep, shown)
	case *sql.Delete:
		c, rej = r.deleteRows(st, keep, shown)
	case *sql.Select:
		var rows [][]value.Datum
		rows, rej = Read(r.s, st)
		if c = (&Change{rows: int64(len(rows))}); keep {
			c.read = rows
		}
	}
	if rej == nil {
		rej = c.answer(r.s, sql.Returns(stmt))
	}
	if rej != nil {
		return nil, r.placed(stmt, rej)
	}
	r.done = append(r.done, ran{c, stmt})
	return c, nil
}

// plans are the queries of a statement.
func plans(stmt sql.Statement) (out []plan.Node) {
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
	case *sql.Select:
		add(st.Plan)
	}
	if r := sql.Returns(stmt); r != nil && r.Asked != nil {
		add(r.Asked.Plan)
	}
	return out
}

// answer gives what RETURNING asks with subqueries.
func (c *Change) answer(s *writeset.State, r *sql.Returning) *tx.Reject {
	return c.returned.Answer(func(rows [][]value.Datum) ([][]value.Datum, *tx.Reject) {
		return ask(s, r.Asked, rows)
	})
}

// ask answers a query over rows that a statement has at hand.
func ask(s *writeset.State, q *sql.Asked, rows [][]value.Datum) ([][]value.Datum, *tx.Reject) {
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
	return out.Rows, nil
}
