package bind

import (
	"slices"
	"strings"

	"weir/stream/expr"
	"weir/stream/fn"
	"weir/stream/fn/times"
	"weir/stream/plan"
	"weir/stream/value"
)

// A block that groups by time_bucket_gapfill gets these nodes above its groups and HAVING:
//
//	Project     the groups' columns, with NULL aggregates in new rows, then locf and interpolate
//	Flatten     the buckets of each part (times.GapFill)
//	Flatten     three parts for each group: the gap before it, itself, and the gap at the end
//	Over        the previous group of the same partition, and with a finish the next one
//
// A gap thus belongs to the group that ends it. Without a finish, nothing depends on later groups,
// so a view can emit the gap when that group closes.

// gapColumns are the columns from which the rows of a gap are computed.
type gapColumns struct {
	own, prev, next expr.Expr   // the buckets of the group and its neighbours
	values, before  []expr.Expr // the argument of each fill, in the group and the previous one
	part, bucket    expr.Expr
	elapsed, gap    expr.Expr
}

// fillsGaps reports whether the block calls time_bucket_gapfill, locf or interpolate.
func (blk *block) fillsGaps() bool {
	g := blk.scope.gaps
	return g != nil && (g.bucket != nil || len(g.fills) > 0)
}

// checkGaps rejects a block that fills gaps but does not group by their buckets.
func (b *binder) checkGaps(blk *block) error {
	switch g := blk.scope.gaps; {
	case !blk.fillsGaps():
	case g.bucket == nil:
		return b.errorf(g.fills[0].at, stateGrouping, "%s needs GROUP BY time_bucket_gapfill",
			g.fills[0].name)
	case b.findGroup(blk, g.bucket) < 0:
		return b.errorf(g.at, stateGrouping, "time_bucket_gapfill must be an item of GROUP BY")
	case blk.sets != nil:
		return b.unsupported(g.at, "time_bucket_gapfill with grouping sets is",
			"Write one query for each set, and combine them with UNION ALL.")
	}
	return nil
}

// fillGaps adds the missing buckets to the groups of a block. The result has the columns of groups,
// followed by one for each call of locf and interpolate.
func (b *binder) fillGaps(blk *block, groups plan.Node) (_ plan.Node, err error) {
	g := blk.scope.gaps
	if err := b.inferGapRange(blk.scope); err != nil {
		return nil, err
	}
	x := &flinkExpansion{b: b, at: g.at}
	fields, time := groups.Schema(), b.findGroup(blk, g.bucket)
	c := &gapColumns{own: ColumnAt(time, fields[time].Type)}
	args := projectFirst(groups, len(fields))
	args.Input = &plan.Filter{Input: groups, Pred: x.apply("isfinite", scalar{expr: c.own}).expr}
	for _, f := range g.fills {
		e, err := b.overGroups(blk, f.arg)
		if err != nil {
			return nil, err
		}
		c.values = append(c.values, ColumnAt(len(args.Exprs), e.Type()))
		args.Exprs, args.Names = append(args.Exprs, e), append(args.Names, f.name)
	}
	args.Hide = nil
	n, _, err := b.joinSubqueriesIn(blk, args)
	if err != nil {
		return nil, err
	}
	if len(blk.group.list) == 1 && g.start != nil && g.finish != nil {
		n = &plan.Join{Left: oneRow(), Right: n, Kind: plan.LeftJoin} // the range may have no group
	}
	n = g.neighbours(n, len(blk.group.list), time, c)
	if blk.emit {
		if n, err = b.emitGaps(n, g, time); err != nil {
			return nil, err
		}
		blk.emit = false
	}
	if n, err = b.gapRows(n, g, c); err != nil {
		return nil, err
	}
	out := projectFirst(groups, len(fields))
	out.Input, out.Exprs[time], out.Hide = n, c.bucket, nil
	for i := len(blk.group.list); i < len(fields); i++ {
		out.Exprs[i] = c.byPart("=", out.Exprs[i], nil)
	}
	for i, f := range g.fills {
		out.Exprs, out.Names = append(out.Exprs, c.fill(x, f, i)), append(out.Names, f.name)
	}
	g.node = out
	b.PayPlan(out)
	return out, x.err
}

// neighbours adds the columns of c that come from the adjacent groups. The first keys columns of in
// are the grouping columns, of which time is the bucket.
func (g *gapFill) neighbours(in plan.Node, keys, time int, c *gapColumns) plan.Node {
	over, width := &plan.Over{Input: in, Keys: []plan.SortKey{{Col: time}}}, plan.Width(in)
	for i := range keys {
		if i != time {
			over.PartitionBy = append(over.PartitionBy, i)
		}
	}
	add := func(f plan.OverFunc, of expr.Expr, skipNulls bool) expr.Expr {
		over.Calls = append(over.Calls, plan.OverCall{
			Func: f, Args: expr.Columns(of), Type: of.Type(), IgnoreNulls: skipNulls,
			Frame: plan.Frame{End: plan.Bound{Kind: plan.CurrentRow}},
		})
		over.Names = append(over.Names, f.Def().Name)
		return ColumnAt(width+len(over.Calls)-1, of.Type())
	}
	c.prev, c.next = add(plan.OverLag, c.own, false), expr.Const{T: c.own.Type()}
	if g.finish != nil {
		c.next = add(plan.OverLead, c.own, false)
	}
	for i, f := range g.fills {
		c.before = append(c.before, add(plan.OverLag, c.values[i], f.skipNulls))
	}
	return over
}

// emitGaps holds each group, and the gap before it, back until its bucket closes.
func (b *binder) emitGaps(n plan.Node, g *gapFill, time int) (plan.Node, error) {
	if g.finish != nil {
		return nil, b.unsupported(b.raw.Clauses.EmitAt,
			"EMIT ON WINDOW CLOSE with a finish for time_bucket_gapfill is",
			"A gap is final only when a later bucket has closed. Remove the upper bound of the time.")
	}
	frozen, _ := b.groupMarks(n)
	if !frozen[time] && b.rewriter != nil {
		n = b.rewriter(n) // as in emitGroups
		frozen, _ = b.groupMarks(n)
	}
	if !frozen[time] {
		return nil, b.noWatermark(n, n.Schema()[time].Name)
	}
	return &plan.EmitOnClose{Input: n, WindowEnd: time}, nil
}

// gapRows repeats each group for its own bucket and for those of its gaps.
func (b *binder) gapRows(in plan.Node, g *gapFill, c *gapColumns) (plan.Node, error) {
	x := &flinkExpansion{b: b, at: g.at}
	parts, _, err := b.resolveSet("generate_series", []scalar{x.integer(-1), x.integer(1)}, g.at)
	if err != nil {
		return nil, err
	}
	width, t := plan.Width(in), c.own.Type()
	c.part, c.bucket = ColumnAt(width, int4Type), ColumnAt(width+1, t)
	c.elapsed, c.gap = ColumnAt(width+2, Int8Type), ColumnAt(width+3, Int8Type)
	args := []expr.Expr{
		intervalAt(0, g.shape.size).expr, intervalAt(0, g.shape.offset).expr,
		x.text(b.windowZone(g.shape, t.Kind)).expr, c.part, c.prev, c.own, c.next, g.start, g.finish,
	}
	form := fn.SetForm{Name: times.GapFill}
	for i, e := range args {
		if e == nil {
			args[i] = expr.Const{T: t}
		}
		form.Args = append(form.Args, args[i].Type().Kind)
	}
	return &plan.Flatten{
		Input: &plan.Flatten{
			Input: in, Calls: []plan.SetCall{parts}, Fields: []plan.Field{{Name: "part", Type: int4Type}},
		},
		Calls: []plan.SetCall{{Fn: form.ID(), Args: args, Width: 3}},
		Fields: []plan.Field{
			{Name: "bucket", Type: t}, {Name: "elapsed", Type: Int8Type}, {Name: "gap", Type: Int8Type},
		},
	}, nil
}

// byPart returns then for the rows whose part compares with 0 by op, and otherwise the last
// argument, which may be nil.
func (c *gapColumns) byPart(op string, then, otherwise expr.Expr) expr.Expr {
	return &expr.Case{
		Whens: []expr.Expr{Compare(op, c.part, expr.Const{D: zero4, T: int4Type})},
		Thens: []expr.Expr{then}, Else: otherwise, T: then.Type(),
	}
}

// fill returns the result of call i of locf or interpolate.
func (c *gapColumns) fill(x *flinkExpansion, f gapValue, i int) expr.Expr {
	v, before := c.values[i], c.before[i]
	if f.name == "locf" {
		if f.skipNulls {
			v = &expr.Coalesce{Args: []expr.Expr{v, before}, T: v.Type()}
		}
		return c.byPart("<", before, v)
	}
	wide := func(e expr.Expr) scalar {
		if k := v.Type().Kind; k == value.Float4 || k == value.Float8 {
			return x.cast(scalar{expr: e}, value.Float8)
		}
		return x.cast(scalar{expr: e}, value.Numeric)
	}
	rise := x.apply("*", x.apply("-", wide(v), wide(before)), wide(c.elapsed))
	line := x.cast(x.apply("+", wide(before), x.apply("/", rise, wide(c.gap))), v.Type().Kind)
	return c.byPart("=", v, line.expr)
}

// inSessionZone replaces times.SessionZone in a node of a plain view.
func (b *binder) inSessionZone(n plan.Node) plan.Node {
	switch n := n.(type) {
	case *plan.Window:
		if n.Calendar != nil && n.Calendar.Zone == times.SessionZone {
			w := *n.Calendar
			w.Zone = b.windowZone(tumble{}, value.TimestampTZ)
			return n.WithCalendar(w)
		}
	case *plan.Flatten:
		const zoneArg = 2
		if args := n.Calls[0].Args; strings.HasPrefix(string(n.Calls[0].Fn), times.GapFill+"(") {
			if zone, ok := args[zoneArg].(expr.Const); ok && zone.D.S == times.SessionZone {
				args = slices.Clone(args)
				zone.D.S = b.windowZone(tumble{}, value.TimestampTZ)
				args[zoneArg] = zone
				return n.WithScalars(args)
			}
		}
	}
	return n
}
