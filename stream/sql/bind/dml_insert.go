package bind

import (
	"slices"

	"github.com/multigres/multigres/go/common/parser/ast"

	"weir/protocol/feature"
	"weir/stream/catalog"
	"weir/stream/expr"
	"weir/stream/plan"
	"weir/stream/sql/order"
	"weir/stream/sql/parse"
	"weir/stream/sql/statement"
)

// writeTarget looks up the target relation of a statement, which must have one of the given kinds.
// For a plain view it returns the table under it; see viewOf.
func (b *binder) writeTarget(
	n *ast.RangeVar, verb string, kinds ...catalog.Kind,
) (*catalog.Relation, error) {
	r, err := b.relation(n)
	if err != nil {
		return nil, err
	}
	if slices.Contains(kinds, r.Kind) {
		return r, nil
	}
	if r.Kind == catalog.PlainView && b.rules.Supports(feature.UpdatableViews) &&
		slices.Contains([]string{"insert into", "update", deleteVerb}, verb) {
		return b.viewTable(r, verb, n.Location())
	}
	e := b.errorf(n.Location(), stateWrongObject, "cannot %s %q", verb, r.Name)
	switch r.Kind {
	case catalog.PlainView:
		e = b.errorf(n.Location(), stateUnsupported, "cannot %s view %q", verb, r.Name)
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

// insert binds INSERT.
func (b *binder) insert(s *ast.InsertStmt) (statement.Statement, error) {
	r, err := b.writeTarget(s.Relation, "insert into", catalog.Stream, catalog.Table)
	if err != nil {
		return nil, err
	}
	leave, err := b.withClause(s.WithClause)
	if err != nil {
		return nil, err
	}
	defer leave()
	cols, err := b.insertColumns(s.Cols, b.namedTarget(r))
	if err != nil {
		return nil, err
	}
	b.restricting(r.ID, b.pathTo(r)) // sets Info.Restricted; the writer checks the rows
	b.override = s.Override
	st := &statement.Insert{Target: r.ID, Name: r.Name, Kind: r.Kind}
	if err := b.insertSource(s, r, cols, st); err != nil {
		return nil, err
	}
	st.Named, st.Reads = b.inserted, b.namedIn(r)
	if v := b.viewOf(r); v != nil {
		st.Named = v.insertDefaults(b, st.Named)
	}
	sc := b.targetScope(r, s.Relation.Alias)
	if st.Conflict, err = b.onConflict(s.OnConflictClause, r, sc); err != nil {
		return nil, err
	}
	if r.Kind == catalog.Stream && HasItems(s.ReturningList) {
		return nil, b.unsupported(s.Relation.Location(), "RETURNING on a stream is",
			"Select the rows afterwards: a session sees its own writes.")
	}
	if st.Returning, err = b.returning(s.ReturningList, plan.Types(targetFields(r)), sc); err != nil {
		return nil, err
	}
	if st.Checks, err = b.insertChecks(r, st); err != nil {
		return nil, err
	}
	tested := newRows
	if st.Conflict != nil && st.Conflict.Set != nil {
		tested = newAndConflictingRows
	}
	if st.Through, err = b.throughOf(r, tested); err != nil {
		return nil, err
	}
	if st.Rows != nil {
		err = b.checkPlan(st.Source)
		b.PayCompile(st.Source)
	} else {
		st.Source, err = b.finishPlanFor(st.Source, order.Inserted)
	}
	if err != nil {
		return nil, err
	}
	return st, b.checkStreamInsert(st, "", s.Relation.Location())
}

// insertSource binds the source of the rows: VALUES, a query or DEFAULT VALUES.
func (b *binder) insertSource(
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
	case HasItems(q.ValuesLists) && q.WithClause == nil && !HasItems(q.SortClause) &&
		parse.IsNil(q.LimitCount) && parse.IsNil(q.LimitOffset):
		space := &space{}
		if st.Rows, err = b.insertValues(q, r, cols, HasItems(s.Cols), space); err != nil {
			return err
		}
		if space.subqueries > 0 {
			st.Source, err = b.orderedValues(targetFields(r), st.Rows, space)
			st.Rows = nil
			return err
		}
	default:
		st.Source, err = b.insertQuery(q, r, cols, HasItems(s.Cols))
		return err
	}
	st.Source = b.valuesNode(targetFields(r), st.Rows)
	return nil
}

// insertColumns returns the indexes of the target columns, in the order of the column list.
func (b *binder) insertColumns(list *ast.NodeList, r *catalog.Relation) ([]int, error) {
	var out []int
	b.insertParts = map[int][]ast.Node{}
	for _, n := range Items(list) {
		t, ok := n.(*ast.ResTarget)
		if !ok {
			continue
		}
		part := HasItems(t.Indirection)
		if part && !b.rules.Supports(feature.UserTypes) {
			return nil, b.unsupported(n.Location(), "assigning to a part of a column is",
				"Assign the whole value.")
		}
		i, err := b.targetColumn(r, t.Name, n.Location())
		if err != nil {
			return nil, err
		}
		if at := slices.Index(out, i); at >= 0 && (!part || b.insertParts[at] == nil) {
			return nil, b.errorf(n.Location(), stateDuplicateColumn,
				"column %q specified more than once", t.Name)
		}
		if part {
			b.insertParts[len(out)] = t.Indirection.Items
		}
		out = append(out, i)
	}
	if out == nil {
		out = r.ShownColumns()
	}
	return out, nil
}

// targetColumn looks up a column that a statement assigns to.
func (b *binder) targetColumn(r *catalog.Relation, name string, at int) (int, error) {
	i := columnNamed(r.Columns, name)
	switch {
	case i < 0:
		return 0, b.errorf(at, stateNoColumn, "column %q of relation %q does not exist", name,
			r.Name)
	case r.Columns[i].Hidden:
		return 0, b.errorf(at, stateUnsupported, "cannot assign to system column %q", name)
	}
	return i, nil
}

// insertValues binds VALUES and coerces each value to the type of its column.
func (b *binder) insertValues(
	q *ast.SelectStmt, r *catalog.Relation, cols []int, listed bool, s *space,
) ([][]expr.Expr, error) {
	b.inInsert = true
	rows, err := b.valueRows(q, s)
	b.inInsert = false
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
func (b *binder) insertRow(
	row []scalar, r *catalog.Relation, cols []int, listed bool, at int,
) ([]expr.Expr, error) {
	v := b.viewOf(r)
	if !listed && b.rules.Supports(feature.FlinkSQL) && len(row) < len(cols) && v == nil &&
		!slices.ContainsFunc(row, func(s scalar) bool { return s.isDefault }) {
		if physical := b.physicalColumns(r, cols); len(physical) == len(row) {
			cols = physical
		}
	}
	if len(row) > len(cols) {
		return nil, b.errorf(row[len(cols)].at, stateSyntax,
			"INSERT has more expressions than target columns")
	}
	if len(row) < len(cols) && listed {
		return nil, b.errorf(at, stateSyntax, "INSERT has more target columns than expressions")
	}
	if v != nil {
		var err error
		if cols, err = v.insertedColumns(b, cols, len(row)); err != nil {
			return nil, err
		}
	}
	b.Pay(4 * len(r.Columns))
	b.inserted = cols[:len(row)]
	out := make([]expr.Expr, len(r.Columns))
	for i, s := range row {
		if s.isDefault && b.insertParts[i] == nil {
			continue
		}
		c := r.Columns[cols[i]]
		if c.Computed {
			return nil, b.generatedError(s.at, c, "cannot insert a non-DEFAULT value into column %q")
		}
		if c.Identity != catalog.NoIdentity && b.override == ast.OVERRIDING_USER_VALUE {
			continue
		}
		if c.Identity == catalog.IdentityAlways && b.override != ast.OVERRIDING_SYSTEM_VALUE {
			e := b.identityError(s.at, c, "cannot insert a non-DEFAULT value into column %q")
			e.Hint = "Use OVERRIDING SYSTEM VALUE to override."
			return nil, e
		}
		e, err := b.insertValue(s, c, out[cols[i]], b.insertParts[i])
		if err != nil {
			return nil, err
		}
		out[cols[i]] = e
	}
	for i, c := range r.Columns {
		if out[i] == nil {
			out[i] = b.defaultOf(r, c)
		}
	}
	return out, nil
}

// insertValue assigns s to a column, or to the part that path selects. old has the parts that the
// row has assigned so far, or is nil.
func (b *binder) insertValue(
	s scalar, c catalog.Column, old expr.Expr, path []ast.Node,
) (expr.Expr, error) {
	if path == nil {
		return b.assignTo(s, c)
	}
	if old == nil {
		old = expr.Const{T: c.Type}
	}
	return b.assignWithin(c, old, path, s, &exprContext{scope: &scope{}, clause: "INSERT"})
}

// identityError returns the error for assigning to a column that is GENERATED ALWAYS AS IDENTITY.
func (b *binder) identityError(at int, c catalog.Column, message string) *parse.Error {
	e := b.errorf(at, "428C9", message, c.Name)
	e.Detail = "Column \"" + c.Name + "\" is an identity column defined as GENERATED ALWAYS."
	return e
}

// generatedError returns the error for assigning to a column that is GENERATED ALWAYS AS ...
// STORED.
func (b *binder) generatedError(at int, c catalog.Column, message string) *parse.Error {
	e := b.errorf(at, "428C9", message, c.Name)
	e.Detail = "Column \"" + c.Name + "\" is a generated column."
	return e
}

// assignTo coerces a value to the type of a column.
func (b *binder) assignTo(s scalar, c catalog.Column) (expr.Expr, error) {
	e, err := b.coerceAssign(s, c.Type)
	if err == nil {
		return e, nil
	}
	perr := b.asError(err)
	if perr.SQLState == stateMismatch && !s.untyped() {
		perr.Message = "column \"" + c.Name + "\" is of type " + b.typeText(c.Type) +
			" but expression is of type " + b.typeText(s.typ())
		perr.Hint = "You will need to rewrite or cast the expression."
	}
	return nil, perr
}

// insertQuery binds the query of INSERT ... SELECT.
func (b *binder) insertQuery(
	q *ast.SelectStmt, r *catalog.Relation, cols []int, listed bool,
) (plan.Node, error) {
	if b.rules.Supports(feature.OrderedInserts) && HasItems(q.SortClause) {
		return b.insertOrdered(q, r, cols, listed)
	}
	src, err := b.subquery(q)
	if err != nil {
		return nil, err
	}
	row, err := b.insertRow(src.outs, r, cols, listed, q.Location())
	if err != nil {
		return nil, err
	}
	p := &plan.Project{Input: src.in, Exprs: row}
	for _, c := range r.Columns {
		p.Names = append(p.Names, c.Name)
	}
	return p, b.checkAssignedConstants(row...)
}

// insertOrdered binds INSERT ... SELECT with ORDER BY. Rows are inserted in that order, so that
// sequence values follow it.
func (b *binder) insertOrdered(
	q *ast.SelectStmt, r *catalog.Relation, cols []int, listed bool,
) (plan.Node, error) {
	o, leave, err := b.ordered(q)
	if err != nil {
		return nil, err
	}
	defer leave()
	row, err := b.insertRow(o.selectList(), r, cols, listed, q.Location())
	if err != nil {
		return nil, err
	}
	p := &plan.Project{Input: o.in, Exprs: row, Hide: make([]bool, len(row))}
	for _, c := range r.Columns {
		p.Names = append(p.Names, c.Name)
	}
	s := o.sort
	s.Input, s.Keys = p, slices.Clone(s.Keys)
	for i := range s.Keys {
		by, err := b.defaultToText(o.outs[s.Keys[i].Col])
		if err != nil {
			return nil, err
		}
		s.Keys[i].Col = len(p.Exprs)
		b.PayExpr(by.expr)
		p.Exprs, p.Hide = append(p.Exprs, by.expr), append(p.Hide, true)
		b.Pay(6 * len(p.Names))
		p.Names = append(p.Names, unusedName("order", p.Names))
	}
	return &s, b.checkAssignedConstants(row...)
}
