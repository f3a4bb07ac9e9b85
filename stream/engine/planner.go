package engine

import (
	"cmp"
	"slices"

	"weir/stream/expr"
	"weir/stream/fn"
	"weir/stream/fn/times"
	"weir/stream/operator"
	"weir/stream/plan"
	"weir/stream/value"
)

// The planner keeps a small question from reading whole relations. Package access finds ranges from
// constants, so the planner makes constants: it evaluates now() and the small parts of a plan,
// reads the rows that those need by key or index, and puts them into the plan as VALUES.
//
//	planner_limit.go      ORDER BY ... LIMIT over joins, subqueries and groups
//	planner_seek.go       correlated subqueries, and joins on inequalities
//	planner_overlap.go    && and @> under an EXCLUDE constraint
//	planner_recursion.go  recursions that follow keys
//
// Each step is optional. It gives up after an error or too many rows, and leaves both to the
// executor. A row that cannot reach the result may be dropped before it fails, as in PostgreSQL.
// Choices depend only on the plan and on stored rows, and a budget pays for all work, so that
// validators can plan too. In blocks, all of this is part of the protocol.
type planner struct {
	*Engine
	env  Env // for the parts of the plan, which are not planned again
	ctx  *operator.Context
	held int64 // bytes of the rows that it has put into the plan
}

// planned evaluates a plan with the help of the planner.
func (e *Engine) planned(p plan.Node, env Env) (*Answer, error) {
	env.Seeks = false
	x := &planner{Engine: e, env: env, ctx: env.context()}
	if watch := env.Watch; watch != nil {
		env.Watch = func(held int64) error { return watch(x.held + held) }
		x.env.Watch = env.Watch
	}
	x.env.Emit, x.env.profile, x.env.clock = nil, nil, nil
	if p = FoldStable(p, x.ctx.Env); !e.mayRestructure(p) {
		return e.Answer(p, env)
	}
	if order, ok := p.(*plan.Sort); ok {
		attempts := env
		attempts.Emit = nil // an attempt may be discarded
		if a := x.firstRows(order, attempts); a != nil {
			return a, nil
		}
		p = limitBranches(order)
	}
	return e.Answer(x.reduce(p), env)
}

// mayRestructure reports whether a plan has a step that the planner could help, and no node that
// needs the watermarks of its input.
func (e *Engine) mayRestructure(p plan.Node) bool {
	may, helps := true, false
	plan.Walk(p, func(n plan.Node) {
		switch n := n.(type) {
		case *plan.Scan:
			may = may && e.rels[n.Relation] != nil
		case *plan.Join:
			helps = true
		case *plan.Sort:
			helps = helps || n.Limit > 0
		case *plan.TopN:
			helps = helps || n.Limit > 0
		case *plan.Filter:
			helps = helps || slices.ContainsFunc(plan.Conjuncts(n.Pred), isOverlapTest)
		case *plan.Values, *plan.Project, *plan.Aggregate, *plan.Over, *plan.UnionAll,
			*plan.SetOp, *plan.Flatten, *plan.Recursive, *plan.Self:
		default:
			may = false
		}
	})
	return may && helps && !plan.Draws(p)
}

// reduce applies the planner's steps from the leaves upwards, so that the rows that one has read
// can make the next one possible.
func (x *planner) reduce(n plan.Node) plan.Node { return x.reduceBelow(n, nil) }

// reduceBelow is reduce for a node whose ancestors are given, nearest last.
func (x *planner) reduceBelow(n plan.Node, above []plan.Node) plan.Node {
	switch n := n.(type) {
	case *plan.Recursive:
		return x.recursion(n)
	case *plan.TopN:
		if rows := x.topRows(n); rows != nil {
			return rows
		}
	case *plan.Filter:
		if bounded := x.boundOverlap(n); bounded != n {
			return bounded
		}
	}
	if wanted := equalRowsWanted(n, above); wanted > 0 {
		if rows := x.anyRows(n, wanted); rows != nil {
			return rows
		}
	}
	inputs := slices.Clone(n.Children())
	for i, in := range inputs {
		if j, ok := n.(*plan.Join); ok && i == 1 && j.Kind != plan.FullJoin {
			in = cmp.Or(x.matchingDomain(j, inputs[0]), in)
		}
		inputs[i] = x.reduceBelow(in, append(above, n))
	}
	if !slices.Equal(inputs, n.Children()) {
		n = n.With(inputs)
	}
	if j, ok := n.(*plan.Join); ok && j.Kind != plan.FullJoin && payPlan(&x.env, j, 1) {
		if pairs := x.nestedLoop(j, above); pairs != nil {
			return pairs
		}
		return x.matchingGroups(j)
	}
	return n
}

// FoldStable replaces now() in the conditions of a plan, and what is then constant, by its value.
func FoldStable(p plan.Node, env fn.Env) plan.Node {
	inputs := slices.Clone(p.Children())
	for i, in := range inputs {
		inputs[i] = FoldStable(in, env)
	}
	if !slices.Equal(inputs, p.Children()) {
		p = p.With(inputs)
	}
	switch p.(type) {
	case *plan.Filter, *plan.Join:
		if list := p.Scalars(); len(list) == 1 && expr.Calls(list[0], times.NowFunc) {
			return p.WithScalars([]expr.Expr{fold(list[0], env)})
		}
	}
	return p
}

// fold evaluates now() and the operations over constants. One that fails is left, so that it fails
// only if a row reaches it.
func fold(e expr.Expr, env fn.Env) expr.Expr {
	return expr.Rewrite(e, func(e expr.Expr) expr.Expr {
		if c, ok := e.(*expr.Call); ok && c.Fn == times.NowFunc || expr.IsFoldable(e) {
			if d, err := expr.EvalRow(e, nil, env); err == nil {
				return expr.Const{D: d, T: e.Type()}
			}
		}
		return e
	})
}

// evaluate returns the rows of a part of the plan, or nil after an error or more than most rows.
func (x *planner) evaluate(n plan.Node, most int) *plan.Values {
	env := x.env
	if most <= maxSeekRows { // a circuit starts sooner, and stops at the limit
		env.Vectorized, env.MaxRows = nil, int64(most)
	}
	return x.valuesOf(n.Schema(), x.answer(n, env), most)
}

// answer returns nil if a plan fails.
func (x *planner) answer(p plan.Node, env Env) *Answer {
	if !payPlan(&env, p, lookupPasses) || !payPatterns(&env, p) ||
		!env.Budget.Charge(subqueryWork, 0) {
		return nil
	}
	a, err := x.Answer(p, env)
	if err != nil || a.Fault != nil {
		return nil
	}
	return a
}

// subqueryWork is the fixed work of evaluating a part of a plan.
const subqueryWork = 128

// valuesOf closes an answer, and returns its rows. It returns nil if a is nil or has too many.
func (x *planner) valuesOf(fields []plan.Field, a *Answer, most int) *plan.Values {
	if a == nil {
		return nil
	}
	defer a.Close()
	if a.Len() > most || !x.hold(a.RowsBytes()) {
		return nil
	}
	return &plan.Values{Fields: fields, Rows: a.Rows().Rows}
}

// maxHeldBytes bounds the rows that the planner keeps in memory. An executor may spill instead.
const maxHeldBytes = 128 << 20

// hold accounts for rows that stay in the plan, and reports whether there is room for them.
func (x *planner) hold(bytes int64) bool {
	if x.held+bytes > maxHeldBytes {
		return false
	}
	x.held += bytes
	x.ctx.Held = x.held
	x.ctx.Tick()
	return x.env.Budget.Charge(0, 2*bytes) // a circuit copies them
}

func withColumns(n plan.Node, columns []int) plan.Node {
	out, fields := &plan.Project{Input: n}, n.Schema()
	for _, c := range columns {
		out.Exprs = append(out.Exprs, expr.Column{Index: c, T: fields[c].Type})
		out.Names = append(out.Names, fields[c].Name)
	}
	return out
}

// isLarge reports whether reading all that a plan needs costs more than a number of lookups.
func (x *planner) isLarge(p plan.Node, lookups int) bool {
	enough := minLookupRows + rowsPerLookup*lookups
	paths := pathsThrough(Accesses(p, x.env.Indexes, x.env.Budget), x.env.Indexes)
	return x.countEntries(paths, &x.env, enough) > enough
}

// origin is the part of a plan from which some of its columns come unchanged. Dropping the rows of
// that part with certain values in them drops exactly the plan's rows with those values.
type origin struct {
	node    plan.Node
	columns []int     // of node; -1 for one that comes from elsewhere
	parent  plan.Node // nil if node is the whole plan
	grouped bool      // the rows are grouped on the way
	// replace returns the plan with other rows in place of node.
	replace func(plan.Node) plan.Node
}

// originOf follows columns down to a scan with its filters and projections, or as far as it can.
func originOf(n plan.Node, columns []int) origin {
	o := origin{node: n, columns: columns, replace: func(n plan.Node) plan.Node { return n }}
	for scanOf(o.node) == nil && o.descend() {
	}
	return o
}

// descend moves to the input that has the first of the remaining columns, if there is one.
func (o *origin) descend() bool {
	n, input, below := o.node, -1, make([]int, len(o.columns))
	for i, c := range o.columns {
		if below[i] = -1; c < 0 {
			continue
		}
		if in, column := plan.InputColumn(n, c); column >= 0 && (input < 0 || in == input) {
			input, below[i] = in, column
		}
	}
	if input < 0 {
		return false
	}
	switch n.(type) {
	case *plan.Aggregate, *plan.TopN, *plan.Over:
		o.grouped = true
	}
	outer := o.replace
	o.node, o.columns, o.parent = n.Children()[input], below, n
	o.replace = func(rows plan.Node) plan.Node {
		inputs := slices.Clone(n.Children())
		inputs[input] = rows
		return outer(n.With(inputs))
	}
	return true
}

// scanOf returns the scan of a table or view of which n only filters and projects the rows, or nil.
func scanOf(n plan.Node) *plan.Scan {
	switch n := n.(type) {
	case *plan.Filter, *plan.Project:
		return scanOf(n.Children()[0])
	case *plan.Scan:
		if n.Stored {
			return n
		}
	}
	return nil
}

// rowBytes is the memory of a row of VALUES.
func rowBytes(r []value.Datum) int64 { return int64(DatumBytes*(len(r)+1) + value.TextBytes(r)) }
