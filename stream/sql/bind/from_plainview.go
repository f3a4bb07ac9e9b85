package bind

import (
	"cmp"
	"slices"

	"github.com/multigres/multigres/go/common/parser/ast"

	"weir/protocol/legacy"
	"weir/stream/catalog"
	"weir/stream/expr"
	"weir/stream/fn/volatile"
	"weir/stream/plan"
)

// plainView expands a reference to a plain view. In the definition of another plain view it remains
// a scan, so that the referenced view can be replaced later.
func (b *binder) plainView(r *catalog.Relation, at int) (n plan.Node, names []string, err error) {
	for _, c := range r.Columns {
		names = append(names, c.Name)
	}
	if b.inPlainView {
		return scanPlain(r), names, nil
	}
	if n, err = b.expandView(r, b.policyPath(), at); err == nil {
		err = b.checkWritingView(n, at)
	}
	if err != nil {
		return nil, nil, err
	}
	if slices.ContainsFunc(r.Columns, func(c catalog.Column) bool { return c.Hidden }) {
		n = hideColumns(n, r) // see recordedRelation
	}
	if b.excludesLateRows() {
		n = b.onTime(n)
	}
	return n, names, nil
}

// hideColumns hides the columns of a plain view's query that are hidden in its definition.
func hideColumns(n plan.Node, r *catalog.Relation) plan.Node {
	p := &plan.Project{Input: n}
	for i, c := range r.Columns {
		p.Exprs = append(p.Exprs, ColumnAt(i, c.Type))
		p.Names, p.Hide = append(p.Names, c.Name), append(p.Hide, c.Hidden)
	}
	return p
}

// isPlainView reports whether a name in FROM refers to a plain view and is not shadowed by a CTE.
func (b *binder) isPlainView(n *ast.RangeVar) bool {
	if n.SchemaName == "" && b.findWith(n.RelName) != nil {
		return false
	}
	r, err := b.relation(n)
	return err == nil && r.Kind == catalog.PlainView
}

// scanPlain returns the scan that represents a plain view in the query of another plain view.
func scanPlain(r *catalog.Relation) *plan.Scan {
	s := ScanOf(r)
	s.Stored = true // its rows can be duplicated and retracted
	return s
}

// expandView returns the plan of a plain view, adapted to the current catalog. through lists the
// plain views that are already being expanded.
func (b *binder) expandView(
	r *catalog.Relation, through []plan.PlainView, at int,
) (plan.Node, error) {
	b.info.Views = append(b.info.Views, r.ID)
	n, err := b.instantiateView(b.decode(r.Plan), map[int]int{}, at)
	if err == nil && catalog.IsTemporary(r.ID) {
		err = b.checkColumnsRemain(r, n, at)
	}
	if err != nil {
		return nil, err
	}
	n = b.applySettingsToPlan(n, r.SQL)
	filter, policies, err := b.selectPolicy(r, through)
	if err != nil {
		return nil, err
	}
	if filter != nil && filter.space == nil {
		n, filter = &plan.Filter{Input: n, Pred: filter.cond}, nil
	}
	view := plan.PlainView{ID: r.ID, Owner: r.Owner, Policies: policies}
	if r.Invoker() {
		view.Owner = ""
	}
	b.Pay(4 * len(through))
	invoked, err := b.restrictedInFunctions(r, at)
	if err != nil {
		return nil, err
	}
	n, err = b.resolveScans(n, append(slices.Clip(through), view), invoked, at)
	if err != nil || filter == nil {
		return n, err
	}
	return b.applyPolicies(filter, n, nil) // its subqueries are no part of the view's query
}

// instantiateView prepares the stored plan of a plain view for one use. It fills in the current
// labels of enums, and gives plan.Once nodes fresh numbers. onces maps the stored numbers to the
// new ones.
func (b *binder) instantiateView(n plan.Node, onces map[int]int, at int) (plan.Node, error) {
	if b.rules.Has(legacy.PlainViewHidesVolatility) && b.rules.Has(legacy.ViewsCannotListLabels) {
		return n, nil
	}
	kids, es := slices.Clone(n.Children()), slices.Clone(n.Scalars())
	var err error
	for i, c := range kids {
		if kids[i], err = b.instantiateView(c, onces, at); err != nil {
			return nil, err
		}
	}
	once, volatile := n.(*plan.Once)
	for i, e := range es {
		es[i], volatile = b.withLabels(e), volatile || expr.Draws(e)
	}
	if volatile && b.inView {
		return nil, b.unsupported(at, "a view with volatile functions in a materialized view is",
			"Every validator must get the same value.")
	}
	b.hasVolatile = b.hasVolatile || volatile
	b.info.Sets = b.info.Sets || slices.ContainsFunc(es, setsSequence)
	if once == nil {
		return n.With(kids).WithScalars(es), nil
	}
	if onces[once.Number] == 0 {
		onces[once.Number] = b.nextOnce()
	}
	return &plan.Once{Input: kids[0], Number: onces[once.Number]}, nil
}

func setsSequence(e expr.Expr) bool {
	return !walkWhile(e, func(e expr.Expr) bool {
		c, ok := e.(*expr.Call)
		return !ok || c.Fn != volatile.Set
	})
}

// resolveScans rebinds the scans in the plan of a plain view to the current definitions, and
// expands those of other plain views. The reader's policies apply to the relations in invoked.
func (b *binder) resolveScans(
	n plan.Node, through []plan.PlainView, invoked []uint32, at int,
) (plan.Node, error) {
	n, err := b.withCurrentBounds(n, at)
	if err != nil {
		return nil, err
	}
	for _, e := range n.Scalars() {
		b.usesNow = b.usesNow || ReadsNow(e)
	}
	s, ok := n.(*plan.Scan)
	if !ok {
		kids := slices.Clone(n.Children())
		for i, c := range kids {
			var err error
			if kids[i], err = b.resolveScans(c, through, invoked, at); err != nil {
				return nil, err
			}
		}
		return n.With(kids), nil
	}
	if err := b.countFrom(1, at); err != nil {
		return nil, err
	}
	r := b.catalog.ByID(s.Relation)
	if r == nil { // a proof contains only the definitions that its query needs
		return nil, b.errorf(at, stateNoTable, "relation %d does not exist", s.Relation)
	}
	asReader := slices.Contains(invoked, cmp.Or(r.Of, r.ID))
	if r.Kind != catalog.PlainView {
		if s = rebindScan(s, r, through); asReader {
			return b.withReaderPolicies(s)
		}
		return s, nil
	}
	in, err := b.expandView(r, through, at)
	if err == nil && asReader {
		var filter *policyFilter
		if filter, _, err = b.selectPolicy(r, nil); err == nil {
			in, err = b.applyPolicies(filter, in, nil)
		}
	}
	if err != nil {
		return nil, err
	}
	p := &plan.Project{Input: in}
	for i, f := range s.Fields {
		p.Exprs = append(p.Exprs, ColumnAt(s.Columns[i], f.Type))
		p.Names = append(p.Names, f.Name)
	}
	return p, nil
}
