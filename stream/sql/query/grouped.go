package query

import (
	"slices"

	"weir/stream/catalog"
	"weir/stream/expr"
	"weir/stream/plan"
	"weir/stream/sql/expression"
	"weir/stream/sql/scope"
)

// grouped makes the groups of a block, if it has any, and moves its outputs over them. Behind them
// stand the expressions that its set-returning and its window functions read, for setRows and
// windows to take.
func (b *Binder) grouped(blk *Block) (*Rows, error) {
	b.orderByArrival(blk)
	r := &Rows{In: blk.in, Outs: blk.Outs, names: blk.Names}
	if blk.isGrouped() {
		if err := b.overGroupNode(blk, r); err != nil {
			return nil, err
		}
	}
	r.Outs = slices.Clip(r.Outs)
	blk.calls.Each(func(e *expr.Expr) { r.Outs = append(r.Outs, scope.Scalar{Expr: *e}) })
	blk.overs.Each(func(e *expr.Expr) { r.Outs = append(r.Outs, scope.Scalar{Expr: *e}) })
	return r, nil
}

// overGroupNode makes the groups, keeps those that HAVING keeps, and moves outputs and window
// functions over them.
func (b *Binder) overGroupNode(blk *Block, r *Rows) error {
	if err := b.groupSets(blk); err != nil {
		return err
	}
	if blk.emit && blk.emitsGroups() {
		b.addWindowEnd(blk)
	}
	b.addDependents(blk)
	n, err := b.groupNode(blk)
	if err != nil {
		return err
	}
	if r.In = n; blk.emit && blk.emitsGroups() {
		if r.In, err = b.emitGroups(blk, n); err != nil {
			return err
		}
		blk.emit = false // done
	}
	if blk.sets != nil && b.Options.RowOrder { // their UNION ALL implies no order
		r.In = &plan.Sort{Input: r.In, Limit: -1}
	}
	if blk.having != nil {
		having, err := b.overGroups(blk, blk.having)
		if err != nil {
			return err
		}
		r.In = scope.Filtered(r.In, scope.Conjuncts(having))
		if nows := b.ViewNows; len(nows) > 0 && scope.ReadsNow(having) && b.Options.EventTime {
			if r.In, err = b.TemporalFilters(r.In, nows[len(nows)-1]); err != nil {
				return err
			}
		}
	}
	r.Outs = nil
	for _, s := range blk.Outs {
		e, err := b.overGroups(blk, s.Expr)
		if err != nil {
			return err
		}
		r.Outs = append(r.Outs, scope.Scalar{Expr: e, Param: s.Param, At: s.At, Varchar: s.Varchar})
	}
	if err := b.overGroupSets(blk, r.Outs); err != nil {
		return err
	}
	var fault error
	blk.overs.Each(func(e *expr.Expr) {
		moved, err := b.overGroups(blk, *e)
		if *e = moved; fault == nil {
			fault = err
		}
	})
	return fault
}

// groupNode is an Aggregate over a projection of what it needs, or one for each grouping set.
func (b *Binder) groupNode(blk *Block) (plan.Node, error) {
	if len(blk.group.List) == 0 && len(blk.aggs.Calls) == 0 { // one row has to be there
		blk.aggs.Add(expression.AggCall{Func: plan.CountStar, Name: "count", Type: scope.Int8Type})
	}
	if err := b.directArgs(blk); err != nil {
		return nil, err
	}
	pre := scope.NewPreProject(blk.in)
	outNames := blk.outputNames()
	all := &plan.Aggregate{Input: pre.Node}
	for _, g := range blk.group.List {
		i := pre.Column(blk.calls.Remap(g, blk.calls.Below), outNames(g))
		all.GroupBy = append(all.GroupBy, i)
		all.Names = append(all.Names, pre.Node.Names[i])
	}
	for _, c := range blk.aggs.Calls {
		all.Calls = append(all.Calls, c.ToPlan(pre))
		all.Names = append(all.Names, c.Name)
	}
	if blk.sets == nil {
		return b.PreserveGroups(all), nil
	}
	all.Input = b.OnceIfVolatile(all.Input) // each set reads it
	return b.groupingSets(blk, all)
}

// directArgs checks that the direct arguments of WITHIN GROUP are the same in all rows of a group.
func (b *Binder) directArgs(blk *Block) error {
	args := slices.Clip(blk.aggs.Hypothetical)
	for _, c := range blk.aggs.Calls {
		if c.Direct {
			args = append(args, scope.Scalar{Expr: c.Extra, At: c.At})
		}
	}
	for _, a := range args {
		grouped, err := b.overGroups(blk, a.Expr)
		if err != nil {
			e := b.AsError(err)
			e.Detail = "Direct arguments of an ordered-set aggregate must use only grouped columns."
			return e
		}
		if b.Options.ExactValues &&
			slices.ContainsFunc(expr.Columns(grouped), func(i int) bool { return !blk.inEverySet(i) }) {
			return b.Unsupported(a.At, "a direct argument that some grouping set omits is",
				"Write one query for each set, and combine them with UNION ALL.")
		}
	}
	return nil
}

// outputNames finds the name of the output that an expression is, for readable plans.
func (blk *Block) outputNames() func(expr.Expr) string {
	var set scope.ExprSet
	var names []string
	for i, s := range blk.Outs {
		if _, isNew := set.Add(s.Expr); isNew {
			names = append(names, blk.Names[i])
		}
	}
	return func(e expr.Expr) string {
		if i := set.Find(e); i >= 0 {
			return names[i]
		}
		return "group"
	}
}

// overGroups moves an expression from the rows to the groups: grouping expressions, aggregate
// calls and calls of GROUPING become columns; any other column is ungrouped. Window functions
// come later and stay as they are.
func (b *Binder) overGroups(blk *Block, e expr.Expr) (expr.Expr, error) {
	var fault error
	groups, calls := len(blk.group.List), len(blk.aggs.Calls)
	out := mapDown(e, func(e expr.Expr) (expr.Expr, bool) {
		if i := b.findGroup(blk, e); i >= 0 {
			return scope.ColumnAt(i, e.Type()), true
		}
		c, ok := e.(expr.Column)
		switch {
		case !ok:
			return nil, false
		case c.Index >= scope.OverBase:
		case c.Index >= scope.GroupingBase && blk.sets == nil:
			return expr.Const{D: zero4, T: scope.Int4Type}, true
		case c.Index >= scope.GroupingBase:
			return scope.ColumnAt(groups+calls+c.Index-scope.GroupingBase, c.T), true
		case c.Index >= scope.AggBase:
			return scope.ColumnAt(groups+c.Index-scope.AggBase, c.T), true
		case fault == nil:
			fault = b.ungrouped(blk, c.Index)
		}
		return e, true
	})
	return out, fault
}

// findGroup returns the number of the grouping expression that e is, -1 if it is none.
func (b *Binder) findGroup(blk *Block, e expr.Expr) int {
	b.Pay(2)
	if len(blk.group.List) > 0 {
		b.PayExpr(e)
	}
	return blk.group.Find(e)
}

func (b *Binder) ungrouped(blk *Block, index int) error {
	b.PaySearch(len(blk.Scope.Cols))
	name := "?"
	for _, c := range blk.Scope.Cols {
		if c.Index == index {
			if name = c.Name; c.Table != "" {
				name = c.Table + "." + c.Name
			}
			break
		}
	}
	return b.Errorf(blk.Seen[index], scope.StateGrouping,
		"column %q must appear in the GROUP BY clause or be used in an aggregate function", name)
}

// addDependents groups also by columns that are named outside aggregates and depend on grouped
// ones: columns of a relation whose whole key is grouped by.
func (b *Binder) addDependents(blk *Block) {
	visit := func(e expr.Expr) {
		mapDown(e, func(e expr.Expr) (expr.Expr, bool) {
			if b.findGroup(blk, e) >= 0 {
				return e, true
			}
			c, ok := e.(expr.Column)
			if ok && c.Index < scope.AggBase && b.depends(blk, c.Index) {
				i, _ := blk.group.Add(e)
				for s := range blk.sets {
					blk.sets[s] = append(blk.sets[s], i)
				}
			}
			return nil, false
		})
	}
	for _, s := range blk.Outs {
		visit(s.Expr)
	}
	if blk.having != nil {
		visit(blk.having)
	}
	blk.overs.Each(func(e *expr.Expr) { visit(*e) })
	blk.calls.Each(func(e *expr.Expr) { visit(*e) })
}

// depends reports whether the columns that are grouped by in every set decide a column.
func (b *Binder) depends(blk *Block, col int) bool {
	scan, at, path := b.scanOfColumn(blk.in, col)
	if scan == nil {
		return b.castsGroup(blk, col)
	}
	if len(scan.Key) == 0 {
		return false
	}
	key := scan.Key
	if r := b.Catalog.ByID(scan.Relation); b.Options.CompleteViews && r != nil &&
		r.Kind == catalog.Table && len(scan.Columns) == len(r.Columns) {
		key = r.ShownKey() // a dump adds the primary key after the table
	}
	have := map[int]bool{}
	for i, g := range blk.group.List {
		c, ok := g.(expr.Column)
		b.PaySearch(16 + len(blk.sets)*len(blk.group.List))
		if !ok || !blk.inEverySet(i) {
			continue
		}
		if s, k, p := b.scanOfColumn(blk.in, c.Index); s != nil && p == path {
			have[k] = true
		}
	}
	for _, k := range key {
		if !have[k] {
			return false
		}
	}
	return at >= 0 && len(key) > 0
}

// castsGroup reports whether a column is one that USING has cast from a column which every set
// groups by or decides.
func (b *Binder) castsGroup(blk *Block, col int) bool {
	cols := blk.Scope.Cols
	i := slices.IndexFunc(cols, func(c scope.Column) bool { return c.Index == col && c.CastOf != nil })
	if i < 0 {
		return false
	}
	b.PaySearch(len(cols) + len(blk.group.List)*(1+len(blk.sets)))
	from := *cols[i].CastOf
	at := slices.IndexFunc(blk.group.List, func(g expr.Expr) bool {
		c, ok := g.(expr.Column)
		return ok && c.Index == from
	})
	return at >= 0 && blk.inEverySet(at) || b.depends(blk, from)
}

// scanOfColumn finds the relation of FROM that a column belongs to, the column there, and the way
// to it, which differs for each mention of one relation.
func (b *Binder) scanOfColumn(n plan.Node, col int) (*plan.Scan, int, string) {
	path := ""
	for {
		b.Pay(2 + b.NumRelations/4)
		switch at := n.(type) {
		case *plan.Scan:
			return at, col, path
		case *plan.Filter, *plan.Sort, *plan.Once:
			n = at.Children()[0]
		case *plan.Flatten:
			if n = at.Input; col >= plan.Width(n) {
				return nil, -1, ""
			}
		case *plan.Project:
			c, ok := at.Exprs[col].(expr.Column)
			if !ok {
				return nil, -1, ""
			}
			n, col = at.Input, c.Index
		case *plan.Join:
			if left := plan.Width(at.Left); col < left {
				n, path = at.Left, path+"l"
			} else {
				n, col, path = at.Right, col-left, path+"r"
			}
		default:
			return nil, -1, ""
		}
	}
}

// mapDown rewrites an expression from the top: f gives the replacement of a subtree, or says no
// and is asked for its operands.
func mapDown(e expr.Expr, f func(expr.Expr) (expr.Expr, bool)) expr.Expr {
	if out, ok := f(e); ok {
		return out
	}
	list := func(in []expr.Expr) []expr.Expr {
		out := make([]expr.Expr, len(in))
		for i, c := range in {
			out[i] = mapDown(c, f)
		}
		return out
	}
	switch e := e.(type) {
	case *expr.Call:
		return &expr.Call{Fn: e.Fn, Args: list(e.Args), T: e.T}
	case *expr.And:
		return &expr.And{Args: list(e.Args)}
	case *expr.Or:
		return &expr.Or{Args: list(e.Args)}
	case *expr.Coalesce:
		return &expr.Coalesce{Args: list(e.Args), T: e.T}
	case *expr.Row:
		return &expr.Row{Args: list(e.Args), T: e.T}
	case *expr.Field:
		return expr.NewField(mapDown(e.Arg, f), e.Index)
	case *expr.Case:
		out := &expr.Case{Whens: list(e.Whens), Thens: list(e.Thens), T: e.T}
		if e.Else != nil {
			out.Else = mapDown(e.Else, f)
		}
		return out
	}
	return e
}
