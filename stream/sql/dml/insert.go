package dml

import (
	"slices"

	"github.com/multigres/multigres/go/common/parser/ast"

	"weir/stream/catalog"
	"weir/stream/expr"
	"weir/stream/plan"
	"weir/stream/sql/ddl"
	"weir/stream/sql/order"
	"weir/stream/sql/parse"
	"weir/stream/sql/scope"
	"weir/stream/sql/statement"
)

// target looks up the target relation of a statement, which must have one of the given kinds.
func (b *Binder) target(
	n *ast.RangeVar, verb string, kinds ...catalog.Kind,
) (*catalog.Relation, error) {
	r, err := b.Relation(n)
	if err != nil {
		return nil, err
	}
	if slices.Contains(kinds, r.Kind) {
		return r, nil
	}
	e := b.Errorf(n.Location(), scope.StateWrongObject, "cannot %s %q", verb, r.Name)
	switch r.Kind {
	case catalog.PlainView:
		e = b.Errorf(n.Location(), scope.StateUnsupported, "cannot %s view %q", verb, r.Name)
		e.Hint = "Change the rows of the table that it reads."
	case catalog.Stream:
		e.Detail = "It is a stream: its rows do not change."
		e.Hint = "In a stream created WITH (corrections = true), DELETE retracts a row. Here, append a " +
			"row that makes up for the wrong one, or ERASE its batch and rebuild the views."
		if r.Corrected() {
			e.Hint = "DELETE the wrong row and INSERT the right one, in one transaction."
		}
	case catalog.View:
		e.Detail = "It is a materialized view: its rows are computed by its query."
	default:
		e.Detail = "Its rows are maintained by the system."
	}
	return nil, e
}

// Insert binds INSERT.
func (b *Binder) Insert(s *ast.InsertStmt) (statement.Statement, error) {
	r, err := b.target(s.Relation, "insert into", catalog.Stream, catalog.Table)
	if err != nil {
		return nil, err
	}
	leave, err := b.WithClause(s.WithClause)
	if err != nil {
		return nil, err
	}
	defer leave()
	cols, err := b.insertColumns(s.Cols, r)
	if err != nil {
		return nil, err
	}
	b.Restricting(r.ID, nil) // sets Info.Restricted; the writer checks the rows
	b.override = s.Override
	st := &statement.Insert{Target: r.ID, Name: r.Name, Kind: r.Kind}
	if err := b.insertSource(s, r, cols, st); err != nil {
		return nil, err
	}
	sc := b.rowScope(r, s.Relation.Alias)
	if st.Conflict, err = b.onConflict(s.OnConflictClause, r, sc); err != nil {
		return nil, err
	}
	if r.Kind == catalog.Stream && scope.HasItems(s.ReturningList) {
		return nil, b.Unsupported(s.Relation.Location(), "RETURNING on a stream is",
			"Select the rows afterwards: a session sees its own writes.")
	}
	if st.Returning, err = b.returning(s.ReturningList, plan.Types(targetFields(r)), sc); err != nil {
		return nil, err
	}
	if st.Rows != nil {
		err = b.CheckPlan(st.Source)
		b.PayCompile(st.Source)
	} else {
		st.Source, err = b.FinishPlanFor(st.Source, order.Inserted)
	}
	if err != nil {
		return nil, err
	}
	return st, b.checkStreamInsert(st, "", s.Relation.Location())
}

// insertSource binds the source of the rows: VALUES, a query or DEFAULT VALUES.
func (b *Binder) insertSource(
	s *ast.InsertStmt, r *catalog.Relation, cols []int, st *statement.Insert,
) (err error) {
	q, ok := s.SelectStmt.(*ast.SelectStmt)
	switch {
	case !ok || q == nil:
		row, err := b.insertRow(nil, r, cols, false, s.Relation.Location())
		if err != nil {
			return err
		}
		st.Rows = [][]expr.Expr{row}
	case scope.HasItems(q.ValuesLists) && q.WithClause == nil && !scope.HasItems(q.SortClause) &&
		parse.IsNil(q.LimitCount) && parse.IsNil(q.LimitOffset):
		space := &scope.Space{}
		if st.Rows, err = b.insertValues(q, r, cols, scope.HasItems(s.Cols), space); err != nil {
			return err
		}
		if space.Subqueries > 0 {
			st.Source, err = b.OrderedValues(targetFields(r), st.Rows, space)
			st.Rows = nil
			return err
		}
	default:
		st.Source, err = b.insertQuery(q, r, cols, scope.HasItems(s.Cols))
		return err
	}
	st.Source = b.ValuesNode(targetFields(r), st.Rows)
	return nil
}

// insertColumns returns the indexes of the target columns, in the order of the column list.
func (b *Binder) insertColumns(list *ast.NodeList, r *catalog.Relation) ([]int, error) {
	var out []int
	for _, n := range scope.Items(list) {
		t, ok := n.(*ast.ResTarget)
		if !ok {
			continue
		}
		if scope.HasItems(t.Indirection) {
			return nil, b.Unsupported(n.Location(), "assigning to a part of a column is", "")
		}
		i, err := b.targetColumn(r, t.Name, n.Location())
		if err != nil {
			return nil, err
		}
		if slices.Contains(out, i) {
			return nil, b.Errorf(n.Location(), scope.StateDuplicateColumn,
				"column %q specified more than once", t.Name)
		}
		out = append(out, i)
	}
	if out == nil {
		out = r.ShownColumns()
	}
	return out, nil
}

// targetColumn looks up a column that a statement assigns to.
func (b *Binder) targetColumn(r *catalog.Relation, name string, at int) (int, error) {
	i := ddl.ColumnNamed(r.Columns, name)
	switch {
	case i < 0:
		return 0, b.Errorf(at, scope.StateNoColumn, "column %q of relation %q does not exist", name,
			r.Name)
	case r.Columns[i].Hidden:
		return 0, b.Errorf(at, scope.StateUnsupported, "cannot assign to system column %q", name)
	}
	return i, nil
}

// insertValues binds VALUES and coerces each value to the type of its column.
func (b *Binder) insertValues(
	q *ast.SelectStmt, r *catalog.Relation, cols []int, listed bool, s *scope.Space,
) ([][]expr.Expr, error) {
	b.InInsert = true
	rows, err := b.ValueRows(q, s)
	b.InInsert = false
	if err != nil {
		return nil, err
	}
	out := make([][]expr.Expr, len(rows))
	for i, row := range rows {
		if out[i], err = b.insertRow(row, r, cols, listed, q.Location()); err != nil {
			return nil, err
		}
	}
	return out, nil
}

func targetFields(r *catalog.Relation) []plan.Field {
	out := make([]plan.Field, len(r.Columns))
	for i, c := range r.Columns {
		out[i] = plan.Field{Name: c.Name, Type: c.Type}
	}
	return out
}

// insertRow assigns a row to the target columns, and fills the other columns with their defaults.
func (b *Binder) insertRow(
	row []scope.Scalar, r *catalog.Relation, cols []int, listed bool, at int,
) ([]expr.Expr, error) {
	if !listed && b.Options.FlinkSQL && len(row) < len(cols) &&
		!slices.ContainsFunc(row, func(s scope.Scalar) bool { return s.IsDefault }) {
		if physical := b.PhysicalColumns(r, cols); len(physical) == len(row) {
			cols = physical
		}
	}
	if len(row) > len(cols) {
		return nil, b.Errorf(row[len(cols)].At, scope.StateSyntax,
			"INSERT has more expressions than target columns")
	}
	if len(row) < len(cols) && listed {
		return nil, b.Errorf(at, scope.StateSyntax, "INSERT has more target columns than expressions")
	}
	b.Pay(4 * len(r.Columns))
	out := make([]expr.Expr, len(r.Columns))
	for i, s := range row {
		if s.IsDefault {
			continue
		}
		c := r.Columns[cols[i]]
		if c.Computed {
			return nil, b.generatedError(s.At, c, "cannot insert a non-DEFAULT value into column %q")
		}
		if c.Identity != catalog.NoIdentity && b.override == ast.OVERRIDING_USER_VALUE {
			continue
		}
		if c.Identity == catalog.IdentityAlways && b.override != ast.OVERRIDING_SYSTEM_VALUE {
			e := b.identityError(s.At, c, "cannot insert a non-DEFAULT value into column %q")
			e.Hint = "Use OVERRIDING SYSTEM VALUE to override."
			return nil, e
		}
		e, err := b.assignTo(s, c)
		if err != nil {
			return nil, err
		}
		out[cols[i]] = e
	}
	for i, c := range r.Columns {
		if out[i] == nil {
			out[i] = b.DefaultOf(r, c)
		}
	}
	return out, nil
}

// identityError returns the error for assigning to a column that is GENERATED ALWAYS AS IDENTITY.
func (b *Binder) identityError(at int, c catalog.Column, message string) *parse.Error {
	e := b.Errorf(at, "428C9", message, c.Name)
	e.Detail = "Column \"" + c.Name + "\" is an identity column defined as GENERATED ALWAYS."
	return e
}

// generatedError returns the error for assigning to a column that is GENERATED ALWAYS AS ...
// STORED.
func (b *Binder) generatedError(at int, c catalog.Column, message string) *parse.Error {
	e := b.Errorf(at, "428C9", message, c.Name)
	e.Detail = "Column \"" + c.Name + "\" is a generated column."
	return e
}

// assignTo coerces a value to the type of a column.
func (b *Binder) assignTo(s scope.Scalar, c catalog.Column) (expr.Expr, error) {
	e, err := b.CoerceAssign(s, c.Type)
	if err == nil {
		return e, nil
	}
	perr := b.AsError(err)
	if perr.SQLState == scope.StateMismatch && !s.Untyped() {
		perr.Message = "column \"" + c.Name + "\" is of type " + b.TypeText(c.Type) +
			" but expression is of type " + b.TypeText(s.Type())
		perr.Hint = "You will need to rewrite or cast the expression."
	}
	return nil, perr
}

// insertQuery binds the query of INSERT ... SELECT.
func (b *Binder) insertQuery(
	q *ast.SelectStmt, r *catalog.Relation, cols []int, listed bool,
) (plan.Node, error) {
	if b.Options.Programs && scope.HasItems(q.SortClause) {
		return b.insertOrdered(q, r, cols, listed)
	}
	src, err := b.Subquery(q)
	if err != nil {
		return nil, err
	}
	row, err := b.insertRow(src.Outs, r, cols, listed, q.Location())
	if err != nil {
		return nil, err
	}
	p := &plan.Project{Input: src.In, Exprs: row}
	for _, c := range r.Columns {
		p.Names = append(p.Names, c.Name)
	}
	return p, b.CheckAssignedConstants(row...)
}

// insertOrdered binds INSERT ... SELECT with ORDER BY. Rows are inserted in that order, so that
// sequence values follow it.
func (b *Binder) insertOrdered(
	q *ast.SelectStmt, r *catalog.Relation, cols []int, listed bool,
) (plan.Node, error) {
	o, leave, err := b.Ordered(q)
	if err != nil {
		return nil, err
	}
	defer leave()
	row, err := b.insertRow(o.SelectList(), r, cols, listed, q.Location())
	if err != nil {
		return nil, err
	}
	p := &plan.Project{Input: o.In, Exprs: row, Hide: make([]bool, len(row))}
	for _, c := range r.Columns {
		p.Names = append(p.Names, c.Name)
	}
	s := o.Sort
	s.Input, s.Keys = p, slices.Clone(s.Keys)
	for i := range s.Keys {
		by, err := b.DefaultToText(o.Outs[s.Keys[i].Col])
		if err != nil {
			return nil, err
		}
		s.Keys[i].Col = len(p.Exprs)
		b.PayExpr(by.Expr)
		p.Exprs, p.Hide = append(p.Exprs, by.Expr), append(p.Hide, true)
		b.Pay(6 * len(p.Names))
		p.Names = append(p.Names, scope.UnusedName("order", p.Names))
	}
	return &s, b.CheckAssignedConstants(row...)
}
