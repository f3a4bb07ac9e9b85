package bind

import (
	"cmp"
	"slices"

	"github.com/multigres/multigres/go/common/parser/ast"

	"weir/internal/txt"
	"weir/stream/catalog"
	"weir/stream/expr"
	"weir/stream/plan"
	"weir/stream/policy"
	"weir/stream/sql/order"
	"weir/stream/sql/parse"
	"weir/stream/sql/statement"
)

// A catalog.PolicyQuery is bound for each use, like the query of a table function. Its subqueries
// become joins above the scan, whose own scans are subject to privileges and policies as usual.

// policyFilter is the condition that the policies of one relation put on its rows.
type policyFilter struct {
	def     *catalog.Relation
	through []plan.PlainView // the plain views by which def is reached
	cond    expr.Expr        // over the columns of def
	columns []int            // that cond or its subqueries read
	space   *space           // nil unless cond includes a catalog.PolicyQuery
	// volatile lists the volatile routines that it calls, once it has been applied.
	volatile []uint32
}

// bindPolicies returns the conjunction of the conditions that pick takes from the policies of def.
func (b *binder) bindPolicies(
	def *catalog.Relation, set policy.Set, through []plan.PlainView,
	pick func(policy.Set) []expr.Expr,
) (_ *policyFilter, err error) {
	f := &policyFilter{def: def, through: through}
	bound, firstRef := map[*catalog.PolicyQuery]expr.Expr{}, len(b.outerRefs)
	conds := pick(set.Binding(func(q *catalog.PolicyQuery) expr.Expr {
		if f.space == nil {
			f.space = &space{width: len(def.Columns)}
		}
		if bound[q] == nil && err == nil {
			usedNow := b.usesNow
			bound[q], err = b.usePolicyQuery(f, q)
			b.info.PolicyNow = b.info.PolicyNow || b.usesNow && !usedNow
		}
		return cmp.Or(bound[q], boolConst(false))
	}))
	if f.space != nil { // a policy for ALL would otherwise be joined once for each command
		conds = slices.CompactFunc(conds, b.equal)
	}
	f.cond = allOf(conds)
	f.columns = expr.Columns(f.cond)
	for _, o := range b.outerRefs[firstRef:] {
		if o.space == f.space && o.expr != nil {
			f.columns = append(f.columns, expr.Columns(o.expr)...)
		}
	}
	return f, err
}

// enterPolicies marks the policies of f as being applied until leave is called. The locking clauses
// of the statement do not extend to their subqueries.
func (b *binder) enterPolicies(f *policyFilter) (leave func()) {
	applying, locks, inPolicy := b.applying, b.locks, b.inPolicy
	b.applying, b.locks, b.inPolicy = append(slices.Clip(applying), f), nil, true
	return func() { b.applying, b.locks, b.inPolicy = applying, locks, inPolicy }
}

// policyPath returns the plain views with whose privileges the current policy reads.
func (b *binder) policyPath() []plan.PlainView {
	if len(b.applying) == 0 {
		return nil
	}
	return b.applying[len(b.applying)-1].through
}

// VaryingPolicies returns the error for an operation that cannot apply a catalog.PolicyQuery.
func VaryingPolicies(operation, relation string) *parse.Error {
	return &parse.Error{
		SQLState: "0A000",
		Message:  txt.Sprintf("%s is not supported under the policies of %q", operation, relation),
		Hint: "One of them depends on a subquery, a function, the time or the session's settings. " +
			"Compute its condition in a materialized view, and put a policy on that.",
	}
}

// usePolicyQuery binds a stored condition for one use in the statement.
func (b *binder) usePolicyQuery(f *policyFilter, q *catalog.PolicyQuery) (expr.Expr, error) {
	if past, ok := b.opts.RowSecurity.(statement.PastState); ok && past.Past() {
		return nil, VaryingPolicies("reading a past height", f.def.Name)
	}
	raw, err := b.parsePolicyQuery(q.SQL)
	if err != nil {
		return nil, err
	}
	names, _ := q.Options.Bindings()
	if b.reader(f.through) != b.opts.Role && slices.ContainsFunc(names, b.isTableFunction) {
		// PostgreSQL would run the function, unlike the rest, with the privileges of the reader.
		return nil, b.unsupported(0, "reading through another role's view a relation whose policy "+
			"calls a table function is", "Give the view security_invoker, or use a view in the policy.")
	}
	if hasSubLink(raw.Tree) &&
		slices.ContainsFunc(b.applying, func(o *policyFilter) bool { return o.def.ID == f.def.ID }) {
		return nil, b.errorf(0, stateInvalid, "infinite recursion detected in policy for relation %q",
			f.def.Name)
	}
	b.info.Varying = f.def.Name
	defer b.enterPolicies(f)()
	recorded, noted := b.opts.Bindings, b.info.Bindings
	b.opts.Bindings, b.info.Bindings = names, nil
	e, err := b.policyCondition(raw, f.space, &expansion{
		function: &catalog.Function{}, stored: true, literals: new(RecordedSettings(q.Options)),
	})
	b.opts.Bindings, b.info.Bindings = recorded, noted
	return e, err
}

func (b *binder) isTableFunction(o catalog.Binding) bool {
	f := b.catalog.FunctionByID(o.ID)
	return f != nil && f.Kind() == catalog.TableFunction
}

// parsePolicyQuery parses catalog.PolicyQuery.SQL.
func (b *binder) parsePolicyQuery(text string) (*parse.Raw, error) {
	raws, err := parse.ParseAs(text, parse.StoredSyntax(b.rules), b.Meter)
	if err != nil {
		return nil, err
	}
	return raws[0].Merged()
}

// enterText makes the binder read a stored text, apart from the statement, until leave is called.
func (b *binder) enterText(raw *parse.Raw, x *expansion) (leave func()) {
	was := *b
	b.raw, b.expansion, b.outer, b.with, b.recursion = raw, x, nil, nil, nil
	b.consumed, b.boundTimes, b.enclosing, b.depth = nil, nil, nil, 0
	b.inInsert, b.exactModifiers, b.qualifying, b.hasVolatile = false, false, nil, false
	return func() {
		b.raw, b.expansion, b.outer, b.with = was.raw, was.expansion, was.outer, was.with
		b.recursion, b.consumed, b.boundTimes = was.recursion, was.consumed, was.boundTimes
		b.enclosing, b.depth, b.inInsert = was.enclosing, was.depth, was.inInsert
		b.exactModifiers, b.qualifying = was.exactModifiers, was.qualifying
		b.hasVolatile = was.hasVolatile
	}
}

// policyCondition binds the WHERE clause of raw over the columns of the relation in its FROM
// clause. No name of the statement is visible in it.
func (b *binder) policyCondition(raw *parse.Raw, s *space, x *expansion) (expr.Expr, error) {
	defer b.enterText(raw, x)()
	q := raw.Tree.(*ast.SelectStmt)
	name := q.FromClause.Items[0].(*ast.RangeVar)
	r, err := b.relation(name)
	if err != nil {
		return nil, err
	}
	sc := b.rowScope(r)
	sc.cols = slices.DeleteFunc(sc.cols, func(c scopeColumn) bool { return c.hidden })
	sc.tables, sc.space = []string{name.RelName}, s
	for i := range sc.cols {
		sc.cols[i].table, sc.cols[i].schema = name.RelName, name.SchemaName
	}
	firstRef := len(b.outerRefs)
	e, err := b.bindCondition(q.WhereClause, &exprContext{scope: sc, clause: "policy expressions"})
	switch {
	case err != nil:
		return nil, withoutPosition(b.asError(err))
	case b.hasVolatile && !b.volatileOnlyByRoutines(e, b.outerRefs[firstRef:]):
		return nil, b.unsupported(0, "a volatile function in a policy is",
			"Store its result in a column, and use that column.")
	case len(b.locks) > 0:
		return nil, b.unsupported(0, "a locking clause in a policy is", "Leave it out.")
	}
	return e, nil
}

// applyPolicies returns the rows of in that pass f. at maps the columns of the relation to those of
// in, and is nil if they are the same.
func (b *binder) applyPolicies(f *policyFilter, in plan.Node, at func(int) int) (plan.Node, error) {
	over := func(e expr.Expr) (expr.Expr, error) {
		if at != nil {
			e = expr.Remap(e, at)
		}
		return e, nil
	}
	cond, _ := over(f.cond)
	if f.space == nil {
		return &plan.Filter{Input: in, Pred: cond}, nil
	}
	defer b.enterPolicies(f)()
	// The placeholder keeps the passes below away from in, which has had them or will.
	rows := b.newGiven(in.Schema())
	l := b.linker(rows, f.space, over)
	if err := l.filter(Conjuncts(cond)); err != nil {
		return nil, err
	}
	n, err := b.resolvePadding(projectFirst(l.node, len(rows.Fields)))
	if err == nil {
		n, err = b.resolveOrder(n, order.Unordered)
	}
	if err != nil {
		return nil, err
	}
	b.PayPlan(n)
	n, err = b.withPolicies(plan.Transform(b.withPolicyCalls(f, n), func(n plan.Node) plan.Node {
		if s, ok := n.(*plan.Scan); ok && len(s.Through) == 0 {
			reached := *s
			reached.Through = f.through
			return &reached
		}
		return n
	}))
	if err != nil {
		return nil, err
	}
	in = b.onceIfVolatile(in) // a correlated subquery may read it a second time
	return plan.Transform(n, func(n plan.Node) plan.Node {
		if g, ok := n.(*plan.Given); ok && g.Number == rows.Number {
			b.PayPlan(in)
			return in
		}
		return n
	}), nil
}

// PolicyColumns returns the columns that a stored condition reads, by relation. cat must have all
// that it names.
func PolicyColumns(
	q *catalog.PolicyQuery, cat *catalog.Catalog, opts statement.Options,
	rewriter func(plan.Node) plan.Node,
) (map[uint32][]int, error) {
	opts.Settings = RecordedSettings(q.Options)
	opts.Bindings, _ = q.Options.Bindings()
	b := newBinder(nil, cat, opts, rewriter)
	raw, err := b.parsePolicyQuery(q.SQL)
	if err != nil {
		return nil, err
	}
	out := map[uint32][]int{}
	_, err = bindBy(func(b *binder) (statement.Statement, error) {
		b.inPlainView, b.inPolicy = true, true
		n, _, err := b.rows(b.raw.Tree.(*ast.SelectStmt))
		if err == nil {
			n, err = b.finishPlan(n)
		}
		if err != nil {
			return nil, err
		}
		plan.Walk(n, func(n plan.Node) {
			if s, ok := n.(*plan.Scan); ok {
				out[s.Relation] = append(out[s.Relation], s.Columns...)
			}
		})
		return &statement.Select{Plan: n}, nil
	}, raw, cat, opts, rewriter)
	return out, err
}
