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

// merge is a MERGE that is being bound. Its expressions refer to the columns of the target table,
// followed by those of the source.
type merge struct {
	b              *binder
	r              *catalog.Relation
	target, source *fromList
	// A WHEN NOT MATCHED clause sees only the source, and the others see both relations.
	sourceScope, both *scope
}

// merge binds MERGE.
func (b *binder) merge(s *ast.MergeStmt) (statement.Statement, error) {
	switch {
	case !b.rules.Supports(feature.Merge):
		return nil, b.needsVersion3(b.raw.Offset, "MERGE")
	case HasItems(s.ReturningList):
		return nil, b.unsupported(b.raw.Offset, "RETURNING in MERGE is",
			"Use INSERT ... ON CONFLICT, UPDATE ... FROM or DELETE ... USING.")
	}
	leave, err := b.withClause(s.WithClause)
	if err != nil {
		return nil, err
	}
	defer leave()
	m, err := b.mergeRelations(s)
	if err != nil {
		return nil, err
	}
	on, err := b.bindCondition(s.JoinCondition, &exprContext{scope: m.both, clause: "JOIN/ON"})
	if err != nil {
		return nil, err
	}
	st := &statement.Merge{Target: m.r.ID}
	for _, n := range Items(s.MergeWhenClauses) {
		a, err := m.action(n.(*ast.MergeWhenClause), st.Actions)
		if err != nil {
			return nil, err
		}
		st.Actions = append(st.Actions, a)
	}
	joined, err := m.join(Conjuncts(on), st.Actions, s.Relation.Location())
	if err != nil {
		return nil, err
	}
	st.Source, err = m.planSource(joined, st.Actions)
	return st, err
}

// mergeRelations binds the target and the source, which cannot refer to each other.
func (b *binder) mergeRelations(s *ast.MergeStmt) (*merge, error) {
	r, err := b.writeTarget(s.Relation, "merge into", catalog.Table)
	if err != nil {
		return nil, err
	}
	at, space := s.Relation.Location(), &space{}
	if err := b.countFrom(1, at); err != nil {
		return nil, err
	}
	m := &merge{
		b: b, r: r, target: &fromList{space: space}, source: &fromList{space: space},
	}
	target := b.targetScope(r, s.Relation.Alias)
	target.space = space
	m.target.addItem(ScanOf(r), target.tables[0], columnNames(r), at)
	m.sourceScope, err = b.fromNode(m.source, s.SourceRelation, &scope{space: space})
	if err != nil {
		return nil, err
	}
	m.both, err = b.concatScopes(target, m.sourceScope, s.SourceRelation.Location())
	return m, err
}

// action binds a WHEN clause that follows the given ones.
func (m *merge) action(
	w *ast.MergeWhenClause, earlier []statement.MergeAction,
) (a statement.MergeAction, err error) {
	a.Matched = w.MatchKind == ast.MERGE_WHEN_MATCHED
	m.b.PaySearch(len(earlier))
	switch {
	case w.MatchKind == ast.MERGE_WHEN_NOT_MATCHED_BY_SOURCE:
		return a, m.b.unsupported(w.Location(), "WHEN NOT MATCHED BY SOURCE is",
			"Use a separate DELETE or UPDATE with NOT EXISTS, in the same transaction.")
	case slices.ContainsFunc(earlier, func(e statement.MergeAction) bool {
		return e.Matched == a.Matched && e.When == nil
	}):
		return a, m.b.errorf(w.Location(), stateSyntax,
			"unreachable WHEN clause specified after unconditional WHEN clause")
	}
	sc := m.sourceScope
	if a.Matched {
		sc = m.both
	}
	if !parse.IsNil(w.Condition) {
		a.When, err = m.b.bindCondition(w.Condition, &exprContext{scope: sc, clause: "WHEN"})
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
		m.b.Pay(4 * len(m.r.Columns))
		a.Row, a.Named, err = m.b.assignments(targets, m.r, sc)
	case ast.CMD_DELETE:
		a.Do = statement.PrivDelete
	}
	return a, err
}

// insertedRow binds the values of WHEN NOT MATCHED THEN INSERT.
func (m *merge) insertedRow(w *ast.MergeWhenClause, targets *ast.NodeList) ([]expr.Expr, error) {
	cols, err := m.b.insertColumns(targets, m.r)
	if err != nil {
		return nil, err
	}
	row := make([]scalar, len(Items(w.Values)))
	for i, n := range Items(w.Values) {
		row[i], err = m.b.setValue(n, &exprContext{scope: m.sourceScope, clause: "VALUES"})
		if err != nil {
			return nil, err
		}
	}
	m.b.override = w.Override
	values, err := m.b.insertRow(row, m.r, cols, HasItems(targets), w.Location())
	if err != nil {
		return nil, err
	}
	return values, m.b.checkAssignedConstants(values...)
}

// join joins the source with the target. It keeps the source rows without a match only if an action
// may insert them.
func (m *merge) join(
	on []expr.Expr, actions []statement.MergeAction, at int,
) (fromItem, error) {
	if !slices.ContainsFunc(actions, func(a statement.MergeAction) bool { return !a.Matched }) {
		m.source.items = append(m.source.items, m.target.items...)
		m.source.conds = append(m.source.conds, on...)
		return m.b.joined(m.source)
	}
	source, err := m.b.joined(m.source)
	if err != nil {
		return source, err
	}
	sides, err := m.b.outerOn(m.source.space, plan.LeftJoin, source, m.target.items[0], on, at)
	if err != nil {
		return source, err
	}
	on = nil
	for _, c := range sides.conds {
		on = append(on, Conjuncts(c)...)
	}
	return m.b.joinItems(m.source.space, plan.LeftJoin, sides.left, sides.right, on)
}

// planSource plans the query that returns the target row and whatever else the actions read,
// including the results of their subqueries, and rewrites the actions to read its rows. The actions
// are not part of the query, so that only the chosen one can fail or take a sequence value.
func (m *merge) planSource(
	joined fromItem, actions []statement.MergeAction,
) (plan.Node, error) {
	space := m.source.space
	l := m.b.linker(inClauseOrder(joined, space.width), space,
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
		err := l.checkWritingSubqueries(*e, true)
		if err == nil {
			*e, err = l.expr(*e)
		}
		if err != nil {
			return nil, err
		}
	}
	p := newPreProject(l.node)
	column := func(i int) int { return p.column(ColumnAt(i, p.fields[i].Type), "") }
	for i := range m.r.Columns {
		column(i)
	}
	list := make([]expr.Expr, len(exprs))
	for i, e := range exprs {
		*e = expr.Remap(*e, column)
		list[i] = *e
	}
	if err := m.b.checkExprs(plan.Types(p.node.Schema()), list); err != nil {
		return nil, err
	}
	return m.b.finishPlanFor(p.node, order.Inserted)
}
