package bind

import (
	"slices"

	"weir/protocol/feature"
	"weir/protocol/legacy"
	"weir/stream/catalog"
	"weir/stream/expr"
	"weir/stream/plan"
)

// grouped makes the groups of a block, if it has any, and moves its outputs over them. Behind them
// stand the expressions that its set-returning and its window functions read, for setRows and
// windows to take.
func (b *binder) grouped(blk *block) (*rows, error) {
	if err := b.checkGaps(blk); err != nil {
		return nil, err
	}
	if b.rules.Has(legacy.ProctimeTiesStopAtUnion) {
		b.legacyProctimeTies(blk)
	}
	r := &rows{in: blk.in, outs: blk.outs, names: blk.names}
	if blk.isGrouped() {
		if err := b.overGroupNode(blk, r); err != nil {
			return nil, err
		}
	}
	r.outs = slices.Clip(r.outs)
	blk.calls.each(func(e *expr.Expr) { r.outs = append(r.outs, scalar{expr: *e}) })
	blk.overs.each(func(e *expr.Expr) { r.outs = append(r.outs, scalar{expr: *e}) })
	return r, nil
}

// overGroupNode makes the groups, keeps those that HAVING keeps, and moves outputs and window
// functions over them.
func (b *binder) overGroupNode(blk *block, r *rows) error {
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
	if r.in = n; blk.emit && blk.emitsGroups() {
		if r.in, err = b.emitGroups(blk, n); err != nil {
			return err
		}
		blk.emit = false // done
	}
	if blk.sets != nil && !b.rules.Has(legacy.RowsLoseOrder) { // their UNION ALL has no order
		r.in = &plan.Sort{Input: r.in, Limit: -1}
	}
	if blk.having != nil {
		having, err := b.overGroups(blk, blk.having)
		if err != nil {
			return err
		}
		r.in = Filtered(r.in, Conjuncts(having))
		if nows := b.viewNows; len(nows) > 0 && ReadsNow(having) &&
			b.rules.Supports(feature.NowInHaving) {
			if r.in, err = b.temporalFilters(r.in, nows[len(nows)-1]); err != nil {
				return err
			}
		}
	}
	if blk.fillsGaps() {
		if r.in, err = b.fillGaps(blk, r.in); err != nil {
			return err
		}
	}
	r.outs = nil
	for _, s := range blk.outs {
		e, err := b.overGroups(blk, s.expr)
		if err != nil {
			return err
		}
		r.outs = append(r.outs, scalar{expr: e, param: s.param, at: s.at, varchar: s.varchar})
	}
	if err := b.overGroupSets(blk, r.outs); err != nil {
		return err
	}
	var fault error
	blk.overs.each(func(e *expr.Expr) {
		moved, err := b.overGroups(blk, *e)
		if *e = moved; fault == nil {
			fault = err
		}
	})
	return fault
}

// groupNode is an Aggregate over a projection of what it needs, or one for each grouping set.
func (b *binder) groupNode(blk *block) (plan.Node, error) {
	if len(blk.group.list) == 0 && len(blk.aggs.calls) == 0 { // one row has to be there
		blk.aggs.add(aggCall{function: plan.CountStar, name: "count", typ: Int8Type})
	}
	if err := b.directArgs(blk); err != nil {
		return nil, err
	}
	pre := newPreProject(blk.in)
	outNames := blk.outputNames()
	all := &plan.Aggregate{Input: pre.node}
	for _, g := range blk.group.list {
		i := pre.column(blk.calls.remap(g, blk.calls.below), outNames(g))
		all.GroupBy = append(all.GroupBy, i)
		all.Names = append(all.Names, pre.node.Names[i])
	}
	for _, c := range blk.aggs.calls {
		all.Calls = append(all.Calls, c.toPlan(pre))
		all.Names = append(all.Names, c.name)
	}
	if blk.sets == nil {
		return b.preserveGroups(all), nil
	}
	all.Input = b.onceIfVolatile(all.Input) // each set reads it
	return b.groupingSets(blk, all)
}

// directArgs checks that the direct arguments of WITHIN GROUP are the same in all rows of a group.
func (b *binder) directArgs(blk *block) error {
	args := slices.Clip(blk.aggs.hypothetical)
	for _, c := range blk.aggs.calls {
		if c.direct {
			args = append(args, scalar{expr: c.extra, at: c.at})
		}
	}
	for _, a := range args {
		grouped, err := b.overGroups(blk, a.expr)
		if err != nil {
			e := b.asError(err)
			e.Detail = "Direct arguments of an ordered-set aggregate must use only grouped columns."
			return e
		}
		if !b.rules.Has(legacy.DirectArgumentsUnchecked) &&
			slices.ContainsFunc(expr.Columns(grouped), func(i int) bool { return !blk.inEverySet(i) }) {
			return b.unsupported(a.at, "a direct argument that some grouping set omits is",
				"Write one query for each set, and combine them with UNION ALL.")
		}
	}
	return nil
}

// outputNames finds the name of the output that an expression is, for readable plans.
func (blk *block) outputNames() func(expr.Expr) string {
	var set exprSet
	var names []string
	for i, s := range blk.outs {
		if _, isNew := set.add(s.expr); isNew {
			names = append(names, blk.names[i])
		}
	}
	return func(e expr.Expr) string {
		if i := set.find(e); i >= 0 {
			return names[i]
		}
		return "group"
	}
}

// overGroups moves an expression from the rows to the groups: grouping expressions, aggregate
// calls and calls of GROUPING become columns; any other column is ungrouped. Window functions
// come later and stay as they are.
func (b *binder) overGroups(blk *block, e expr.Expr) (expr.Expr, error) {
	var fault error
	groups, calls := len(blk.group.list), len(blk.aggs.calls)
	out := mapDown(e, func(e expr.Expr) (expr.Expr, bool) {
		if i := b.findGroup(blk, e); i >= 0 {
			return ColumnAt(i, e.Type()), true
		}
		c, ok := e.(expr.Column)
		switch {
		case !ok:
			return nil, false
		case c.Index >= overBase:
		case c.Index >= fillBase:
			return ColumnAt(groups+calls+c.Index-fillBase, c.T), true
		case c.Index >= groupingBase && blk.sets == nil:
			return expr.Const{D: zero4, T: int4Type}, true
		case c.Index >= groupingBase:
			return ColumnAt(groups+calls+c.Index-groupingBase, c.T), true
		case c.Index >= aggBase:
			return ColumnAt(groups+c.Index-aggBase, c.T), true
		case fault == nil:
			fault = b.ungrouped(blk, c.Index)
		}
		return e, true
	})
	return out, fault
}

// findGroup returns the number of the grouping expression that e is, -1 if it is none.
func (b *binder) findGroup(blk *block, e expr.Expr) int {
	b.Pay(2)
	if len(blk.group.list) > 0 {
		b.PayExpr(e)
	}
	return blk.group.find(e)
}

func (b *binder) ungrouped(blk *block, index int) error {
	b.PaySearch(len(blk.scope.cols))
	name := "?"
	for _, c := range blk.scope.cols {
		if c.index == index {
			if name = c.name; c.table != "" {
				name = c.table + "." + c.name
			}
			break
		}
	}
	return b.errorf(blk.seen[index], stateGrouping,
		"column %q must appear in the GROUP BY clause or be used in an aggregate function", name)
}

// addDependents groups also by columns that are named outside aggregates and depend on grouped
// ones: columns of a relation whose whole key is grouped by.
func (b *binder) addDependents(blk *block) {
	visit := func(e expr.Expr) {
		mapDown(e, func(e expr.Expr) (expr.Expr, bool) {
			if b.findGroup(blk, e) >= 0 {
				return e, true
			}
			c, ok := e.(expr.Column)
			if ok && c.Index < aggBase && b.depends(blk, c.Index) {
				i, _ := blk.group.add(e)
				for s := range blk.sets {
					blk.sets[s] = append(blk.sets[s], i)
				}
			}
			return nil, false
		})
	}
	for _, s := range blk.outs {
		visit(s.expr)
	}
	if blk.having != nil {
		visit(blk.having)
	}
	blk.overs.each(func(e *expr.Expr) { visit(*e) })
	blk.calls.each(func(e *expr.Expr) { visit(*e) })
}

// depends reports whether the columns that are grouped by in every set decide a column.
func (b *binder) depends(blk *block, col int) bool {
	scan, at, path := b.scanOfColumn(blk.in, col)
	if scan == nil {
		return b.castsGroup(blk, col)
	}
	if len(scan.Key) == 0 {
		return false
	}
	key := scan.Key
	if r := b.catalog.ByID(scan.Relation); !b.rules.Has(legacy.AddedKeyDeterminesNothing) &&
		r != nil && r.Kind == catalog.Table && len(scan.Columns) == len(r.Columns) {
		key = r.ShownKey() // a dump adds the primary key after the table
	}
	have := map[int]bool{}
	for i, g := range blk.group.list {
		c, ok := g.(expr.Column)
		b.PaySearch(16 + len(blk.sets)*len(blk.group.list))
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
func (b *binder) castsGroup(blk *block, col int) bool {
	cols := blk.scope.cols
	i := slices.IndexFunc(cols, func(c scopeColumn) bool { return c.index == col && c.castOf != nil })
	if i < 0 {
		return false
	}
	b.PaySearch(len(cols) + len(blk.group.list)*(1+len(blk.sets)))
	from := *cols[i].castOf
	at := slices.IndexFunc(blk.group.list, func(g expr.Expr) bool {
		c, ok := g.(expr.Column)
		return ok && c.Index == from
	})
	return at >= 0 && blk.inEverySet(at) || b.depends(blk, from)
}

// scanOfColumn finds the relation of FROM that a column belongs to, the column there, and the way
// to it, which differs for each mention of one relation.
func (b *binder) scanOfColumn(n plan.Node, col int) (*plan.Scan, int, string) {
	path := ""
	for {
		b.Pay(2 + b.numRelations/4)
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
