package bind

import (
	"slices"

	"github.com/multigres/multigres/go/common/parser/ast"

	"weir/protocol"
	"weir/protocol/feature"
	"weir/stream/catalog"
	"weir/stream/expr"
	"weir/stream/plan"
	"weir/stream/sql/parse"
	"weir/stream/sql/statement"
)

// This file decides whether the query of a plain view is automatically updatable, by PostgreSQL's
// rules. It binds the view's text again, because rewriting has erased the clauses from its plan.

// viewLayer is a plain view whose query selects from one relation.
type viewLayer struct {
	def   *catalog.Relation
	raw   *parse.Raw
	query *ast.SelectStmt
	from  *ast.RangeVar
	input *catalog.Relation // with the column names that the query knows
}

// notUpdatable completes "Views ... are not automatically updatable".
type notUpdatable string

const (
	notOneRelation notUpdatable = "that do not select from a single table or view"
	noColumns      notUpdatable = "that have no updatable columns"
)

func (why notUpdatable) sentence() string {
	return "Views " + string(why) + " are not automatically updatable."
}

// enterView makes the binder read the text of a view until leave is called.
func (b *binder) enterView(l *viewLayer) (leave func()) {
	recorded, noted, named := b.opts.Bindings, b.info.Bindings, b.named
	b.opts.Bindings, _ = l.def.Options.Bindings()
	b.info.Bindings, b.named = nil, map[uint32]*plan.Named{}
	leaveText := b.enterText(l.raw, &expansion{
		function: &catalog.Function{}, stored: true, literals: new(RecordedSettings(l.def.Options)),
	})
	return func() {
		volatile := b.hasVolatile
		leaveText()
		b.hasVolatile = b.hasVolatile || volatile
		b.opts.Bindings, b.info.Bindings, b.named = recorded, noted, named
	}
}

// openView parses the query of a view, and finds its input.
func (b *binder) openView(view *catalog.Relation) (*viewLayer, notUpdatable, error) {
	if _, ok := view.Options.Bindings(); !ok {
		return nil, "", b.unsupported(0, "writing through a view from protocol version 2 is",
			"Define "+parse.QuoteIdent(view.Name)+" again with CREATE OR REPLACE VIEW.")
	}
	raw, err := b.parsePolicyQuery(view.SQL)
	if err != nil {
		return nil, "", err
	}
	l := &viewLayer{def: view, raw: raw, query: raw.Tree.(*ast.ViewStmt).Query.(*ast.SelectStmt)}
	if why := l.clauses(); why != "" {
		return nil, why, nil
	}
	defer b.enterView(l)()
	if l.input, err = b.relation(l.from); err != nil {
		return nil, "", err
	}
	kind := l.input.Kind
	if kind != catalog.Table && kind != catalog.PlainView && kind != catalog.Stream ||
		b.systemTime(l.from) != nil {
		return nil, notOneRelation, nil
	}
	return l, "", nil
}

// clauses checks the clauses of the query, and sets l.from.
func (l *viewLayer) clauses() notUpdatable {
	q := l.query
	switch {
	case q.DistinctClause != nil:
		return "containing DISTINCT"
	case HasItems(q.GroupClause):
		return "containing GROUP BY"
	case !parse.IsNil(q.HavingClause):
		return "containing HAVING"
	case parse.Qualify(q) != nil:
		return "containing QUALIFY"
	case q.Op != ast.SETOP_NONE:
		return "containing UNION, INTERSECT, or EXCEPT"
	case q.WithClause != nil:
		return "containing WITH"
	case !parse.IsNil(q.LimitCount) || !parse.IsNil(q.LimitOffset):
		return "containing LIMIT or OFFSET"
	case len(Items(q.FromClause)) != 1 || len(l.raw.Clauses.Matches) > 0:
		return notOneRelation
	}
	if l.from, _ = q.FromClause.Items[0].(*ast.RangeVar); l.from == nil {
		return notOneRelation
	}
	return ""
}

// inputScope returns the scope of the view's FROM clause.
func (b *binder) inputScope(l *viewLayer) (*scope, error) {
	name, schema, aliases := l.from.RelName, l.from.SchemaName, (*ast.NodeList)(nil)
	if a := l.from.Alias; a != nil {
		name, schema, aliases = a.AliasName, "", a.ColNames
	} else if schema == "" {
		schema = b.schemaOf(l.input)
	}
	b.Pay(columnTicks * len(l.input.Columns))
	sc := &scope{tables: []string{name}, space: &space{width: len(l.input.Columns)}}
	var names []string
	for i, c := range l.input.Columns {
		sc.cols = append(sc.cols, scopeColumn{
			table: name, schema: schema, name: c.Name, typ: c.Type, index: i, hidden: c.Hidden,
		})
		if !c.Hidden {
			sc.star, names = append(sc.star, i), append(names, c.Name)
		}
	}
	names, err := b.columnAliases(name, names, aliases, 0)
	for n, alias := range names {
		sc.cols[sc.star[n]].name = alias
	}
	return sc, err
}

// selectList binds the columns of a view over those of its input. One that has a subquery is nil.
func (b *binder) selectList(l *viewLayer) (list []expr.Expr, _ notUpdatable, _ error) {
	defer b.enterView(l)()
	sc, err := b.inputScope(l)
	if err != nil {
		return nil, "", err
	}
	blk := &block{scope: sc, seen: map[int]int{}}
	if err = b.windowClause(blk, l.query.WindowClause); err == nil {
		err = b.targets(blk, l.query.TargetList)
	}
	for _, n := range Items(l.query.SortClause) { // it can make the query an aggregation too
		key := StripParens(n.(*ast.SortBy).Node)
		if _, isName := key.(*ast.ColumnRef); err == nil && !isName {
			_, err = b.bindExpr(key, blk.ctx("ORDER BY"))
		}
	}
	switch {
	case err != nil:
		return nil, "", withoutPosition(b.asError(err))
	case len(blk.aggs.calls) > 0:
		return nil, "that return aggregate functions", nil
	case len(blk.overs.calls) > 0:
		return nil, "that return window functions", nil
	case len(blk.calls.calls) > 0:
		return nil, "that return set-returning functions", nil
	case len(blk.outs) != len(l.def.Columns): // a composite value has other fields by now
		return nil, "whose columns have changed", nil
	}
	for i, s := range blk.outs {
		e, err := b.coerceAssign(s, l.def.Columns[i].Type)
		if c, plain := s.expr.(expr.Column); plain {
			e = c
		} else if err != nil {
			return nil, "", withoutPosition(b.asError(err))
		} else if b.hasSubquery(e) {
			e = nil
		}
		list = append(list, e)
	}
	return list, "", nil
}

// withoutPosition returns an error in a stored text, which is not that of the statement.
func withoutPosition(e *parse.Error) error {
	out := *e
	out.Position = 0
	return &out
}

// source returns the column of the input that e, an item of selectList, stands for, or -1.
func (l *viewLayer) source(e expr.Expr) int {
	if c, plain := e.(expr.Column); plain && !l.input.Columns[c.Index].Hidden {
		return c.Index
	}
	return -1
}

// checkCheckOption rejects a check option on a view whose own query is not updatable.
func (b *binder) checkCheckOption(view *catalog.Relation) error {
	if view.Options.Get(catalog.OptionCheck) == "" {
		return nil
	}
	sub := newBinder(b.raw, b.catalog, b.opts, b.rewriter)
	sub.inPlainView = true
	l, why, err := sub.openView(view)
	if l != nil {
		var list []expr.Expr
		list, why, err = sub.selectList(l)
		if list != nil && !slices.ContainsFunc(list, func(e expr.Expr) bool { return l.source(e) >= 0 }) {
			why = noColumns
		}
	}
	if err != nil || why == "" {
		return err
	}
	e := b.errorf(0, stateUnsupported,
		"WITH CHECK OPTION is supported only on automatically updatable views")
	e.Hint = why.sentence()
	return e
}

// UpdatableColumns reports for each column of a plain view whether INSERT and UPDATE can assign to
// it. The result is nil if the view does not even accept DELETE.
func UpdatableColumns(view *catalog.Relation, cat *catalog.Catalog, rules protocol.Rules) []bool {
	if !rules.Supports(feature.UpdatableViews) {
		return nil
	}
	b := newBinder(&parse.Raw{}, cat, statement.Options{Rules: rules}, nil)
	b.inPlainView = true
	v, err := b.openViews(view, deleteVerb, 0)
	if err != nil {
		return nil
	}
	out := make([]bool, len(view.Columns))
	for i, c := range v.columns[0] {
		out[i] = c.stored >= 0
	}
	return out
}
