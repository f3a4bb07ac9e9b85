package dml

import (
	"slices"

	"github.com/multigres/multigres/go/common/parser/ast"

	"weir/stream/catalog"
	"weir/stream/expr"
	"weir/stream/plan"
	"weir/stream/sql/expression"
	"weir/stream/sql/order"
	"weir/stream/sql/parse"
	"weir/stream/sql/scope"
	"weir/stream/sql/statement"
	"weir/stream/sql/unnest"
)

// merge is a MERGE that is being bound. Its expressions refer to the columns of the target table,
// followed by those of the source.
type merge struct {
	*Binder
	r              *catalog.Relation
	target, source *unnest.FromList
	// A WHEN NOT MATCHED clause sees only the source, and the others see both relations.
	sourceScope, both *scope.Scope
}

// Merge binds MERGE.
func (b *Binder) Merge(s *ast.MergeStmt) (statement.Statement, error) {
	switch {
	case !b.Options.MoreDML:
		return nil, b.NeedsVersion3(b.Raw.Offset, "MERGE")
	case scope.HasItems(s.ReturningList):
		return nil, b.Unsupported(b.Raw.Offset, "RETURNING in MERGE is",
			"Use INSERT ... ON CONFLICT, UPDATE ... FROM or DELETE ... USING.")
	}
	leave, err := b.WithClause(s.WithClause)
	if err != nil {
		return nil, err
	}
	defer leave()
	m, err := b.mergeRelations(s)
	if err != nil {
		return nil, err
	}
	on, err := b.Condition(s.JoinCondition, &expression.Context{Scope: m.both, Clause: "JOIN/ON"})
	if err != nil {
		return nil, err
	}
	st := &statement.Merge{Target: m.r.ID}
	for _, n := range scope.Items(s.MergeWhenClauses) {
		a, err := m.action(n.(*ast.MergeWhenClause), st.Actions)
		if err != nil {
			return nil, err
		}
		st.Actions = append(st.Actions, a)
	}
	joined, err := m.join(scope.Conjuncts(on), st.Actions, s.Relation.Location())
	if err != nil {
		return nil, err
	}
	st.Source, err = m.planSource(joined, st.Actions)
	return st, err
}

// mergeRelations binds the target and the source, which cannot refer to each other.
func (b *Binder) mergeRelations(s *ast.MergeStmt) (*merge, error) {
	r, err := b.target(s.Relation, "merge into", catalog.Table)
	if err != nil {
		return nil, err
	}
	at, space := s.Relation.Location(), &scope.Space{}
	if err := b.CountFrom(1, at); err != nil {
		return nil, err
	}
	m := &merge{
		Binder: b, r: r, target: &unnest.FromList{Space: space}, source: &unnest.FromList{Space: space},
	}
	target := b.rowScope(r, s.Relation.Alias)
	target.Space = space
	m.target.AddItem(scope.ScanOf(r), target.Tables[0], columnNames(r), at)
	m.sourceScope, err = b.FromNode(m.source, s.SourceRelation, &scope.Scope{Space: space})
	if err != nil {
		return nil, err
	}
	m.both, err = b.ConcatScopes(target, m.sourceScope, s.SourceRelation.Location())
	return m, err
}

// action binds a WHEN clause that follows the given ones.
func (m *merge) action(
	w *ast.MergeWhenClause, earlier []statement.MergeAction,
) (a statement.MergeAction, err error) {
	a.Matched = w.MatchKind == ast.MERGE_WHEN_MATCHED
	m.PaySearch(len(earlier))
	switch {
	case w.MatchKind == ast.MERGE_WHEN_NOT_MATCHED_BY_SOURCE:
		return a, m.Unsupported(w.Location(), "WHEN NOT MATCHED BY SOURCE is",
			"Use a separate DELETE or UPDATE with NOT EXISTS, in the same transaction.")
	case slices.ContainsFunc(earlier, func(e statement.MergeAction) bool {
		return e.Matched == a.Matched && e.When == nil
	}):
		return a, m.Errorf(w.Location(), scope.StateSyntax,
			"unreachable WHEN clause specified after unconditional WHEN clause")
	}
	sc := m.sourceScope
	if a.Matched {
		sc = m.both
	}
	if !parse.IsNil(w.Condition) {
		a.When, err = m.Condition(w.Condition, &expression.Context{Scope: sc, Clause: "WHEN"})
		if err != nil {
			return a, err
		}
	}
	targets := ast.NewNodeList()
	for _, t := range w.TargetList {
		targets.Items = append(targets.Items, t)
	}
	switch w.CommandType {
	case ast.CMD_INSERT:
		a.Do = statement.PrivInsert
		a.Row, err = m.insertedRow(w, targets)
	case ast.CMD_UPDATE:
		a.Do = statement.PrivUpdate
		m.Pay(4 * len(m.r.Columns))
		a.Row, _, err = m.assignments(targets, m.r, sc)
	case ast.CMD_DELETE:
		a.Do = statement.PrivDelete
	}
	return a, err
}

// insertedRow binds the values of WHEN NOT MATCHED THEN INSERT.
func (m *merge) insertedRow(w *ast.MergeWhenClause, targets *ast.NodeList) ([]expr.Expr, error) {
	cols, err := m.insertColumns(targets, m.r)
	if err != nil {
		return nil, err
	}
	row := make([]scope.Scalar, len(scope.Items(w.Values)))
	for i, n := range scope.Items(w.Values) {
		row[i], err = m.setValue(n, &expression.Context{Scope: m.sourceScope, Clause: "VALUES"})
		if err != nil {
			return nil, err
		}
	}
	m.override = w.Override
	values, err := m.insertRow(row, m.r, cols, scope.HasItems(targets), w.Location())
	if err != nil {
		return nil, err
	}
	return values, m.CheckAssignedConstants(values...)
}

// join joins the source with the target. It keeps the source rows without a match only if an action
// may insert them.
func (m *merge) join(
	on []expr.Expr, actions []statement.MergeAction, at int,
) (unnest.FromItem, error) {
	if !slices.ContainsFunc(actions, func(a statement.MergeAction) bool { return !a.Matched }) {
		m.source.Items = append(m.source.Items, m.target.Items...)
		m.source.Conds = append(m.source.Conds, on...)
		return m.Joined(m.source)
	}
	source, err := m.Joined(m.source)
	if err != nil {
		return source, err
	}
	sides, err := m.OuterOn(m.source.Space, plan.LeftJoin, source, m.target.Items[0], on, at)
	if err != nil {
		return source, err
	}
	on = nil
	for _, c := range sides.Conds {
		on = append(on, scope.Conjuncts(c)...)
	}
	return m.JoinItems(m.source.Space, plan.LeftJoin, sides.Left, sides.Right, on)
}

// planSource plans the query that returns the target row and whatever else the actions read,
// including the results of their subqueries, and rewrites the actions to read its rows. The actions
// are not part of the query, so that only the chosen one can fail or take a sequence value.
func (m *merge) planSource(
	joined unnest.FromItem, actions []statement.MergeAction,
) (plan.Node, error) {
	space := m.source.Space
	l := m.Linker(inClauseOrder(joined, space.Width), space,
		func(e expr.Expr) (expr.Expr, error) { return e, nil })
	var exprs []*expr.Expr
	for i := range actions {
		if actions[i].When != nil {
			exprs = append(exprs, &actions[i].When)
		}
		for j := range actions[i].Row {
			exprs = append(exprs, &actions[i].Row[j])
		}
	}
	for _, e := range exprs {
		var err error
		if *e, err = l.Expr(*e); err != nil {
			return nil, err
		}
	}
	p := scope.NewPreProject(l.Node)
	column := func(i int) int { return p.Column(scope.ColumnAt(i, p.Fields[i].Type), "") }
	for i := range m.r.Columns {
		column(i)
	}
	list := make([]expr.Expr, len(exprs))
	for i, e := range exprs {
		*e = expr.Remap(*e, column)
		list[i] = *e
	}
	if err := m.checkExprs(plan.Types(p.Node.Schema()), list); err != nil {
		return nil, err
	}
	return m.FinishPlanFor(p.Node, order.Inserted)
}
