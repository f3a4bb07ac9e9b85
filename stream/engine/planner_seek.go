package engine

import (
	"bytes"
	"cmp"
	"math"
	"slices"
	"strings"

	"weir/stream/access"
	"weir/stream/batch"
	"weir/stream/expr"
	"weir/stream/fn"
	"weir/stream/fn/library"
	"weir/stream/plan"
	"weir/stream/row"
	"weir/stream/state"
	"weir/stream/value"
)

// seekWork is the work of finding the path for one outer row, besides passes over its condition.
const seekWork = 24

// seeker is the inner side of an index nested-loop join.
type seeker struct {
	*planner
	rows plan.Node // a scan with its filters and projections
	// limit, if set, returns a query that needs of some of those rows what the plan needs of them.
	limit func(plan.Node) plan.Node
	// ordered is set if seeking pays only where the limit ends a path early.
	ordered bool
	left    int  // rows that may still be read
	full    bool // keep has failed
}

// seek visits at least those rows that satisfy some conditions and that the limit needs, until
// visit returns false. It reports false if that fails, or would read the whole relation or too
// much.
func (s *seeker) seek(conditions []expr.Expr, visit func([]value.Datum) bool) bool {
	for i, c := range conditions {
		if conditions[i] = fold(c, s.ctx.Env); neverTrue(conditions[i]) {
			return true
		}
	}
	rows := filtered(s.rows, conditions)
	if s.limit == nil {
		return s.readAll(rows, rows, false, visit)
	}
	query, found := s.limit(rows), false
	ok := s.readAll(query, rows, s.ordered, func(r []value.Datum) bool {
		found = true
		return visit(r)
	})
	if _, skipsNulls := query.(*plan.Aggregate); ok && skipsNulls && !found {
		// A group exists even if all its values are NULL, and one of its rows shows that.
		return s.readAll(rows, rows, false, func(r []value.Datum) bool {
			visit(r)
			return false
		})
	}
	return ok
}

// readAll visits those of some rows that are on the paths of a query over them.
func (s *seeker) readAll(query, rows plan.Node, ordered bool, visit func([]value.Datum) bool) bool {
	scan := scanOf(rows)
	r := s.rels[scan.Relation]
	if !payPlan(&s.env, query, 1) || !s.env.Budget.Charge(seekWork, 0) {
		return false
	}
	paths, overlap := pathsOf(
		pathsThrough(Accesses(query, s.env.Indexes, s.env.Budget), s.env.Indexes), scan.Relation)
	return !overlap && scan.Version == r.def.Version &&
		!slices.ContainsFunc(paths, func(p access.Path) bool {
			return !p.First() && (p.Whole() || ordered) || !s.read(r, p, rows, visit)
		}) && !s.full
}

// keep adds a row to a part of the plan, and reports whether there was room.
func (s *seeker) keep(to *plan.Values, r []value.Datum) bool {
	to.Rows = append(to.Rows, r)
	s.full = s.full || !s.hold(rowBytes(r))
	return !s.full
}

// neverTrue recognises a constant other than true, and a comparison with NULL.
func neverTrue(e expr.Expr) bool {
	if c, ok := e.(*expr.Call); ok {
		f, _ := library.Find(c.Fn)
		return f != nil && !f.Nullable && slices.ContainsFunc(c.Args, func(arg expr.Expr) bool {
			k, constant := arg.(expr.Const)
			return constant && k.D.IsNull()
		})
	}
	k, constant := e.(expr.Const)
	return constant && (k.D.IsNull() || !k.D.Bool())
}

// read is seek for one path.
func (s *seeker) read(
	r *relation, p access.Path, rows plan.Node, visit func([]value.Datum) bool,
) (ok bool) {
	first, ok := p.Read(r.def.Key), true
	var end []byte
	next := func(key, entry []byte) bool {
		if end != nil && bytes.Compare(key, end) >= 0 != p.Backward {
			return false
		}
		copies, stored := r.datums(entry)
		s.ctx.Tick()
		s.env.Budget.ChargeElements(1, batch.ReadElements, stored...)
		if ok = copies <= uint64(s.left) && r.payEntry(s.env.Budget, entry) &&
			s.env.Budget.Charge(rowWork(rows), rowBytes(stored)); !ok {
			return false
		}
		if s.left -= int(copies); first != nil && end == nil {
			end, _ = first.Next(stored, int64(copies))
		}
		out, fault := evalRow(rows, stored, s.ctx.Env)
		for ok = fault == nil; out != nil && copies > 0; copies-- {
			if !visit(out) {
				return false
			}
		}
		return ok
	}
	if p.Backward {
		state.ScanBackward(s.env.reader(p), p.Lo, p.Hi, next)
	} else {
		s.env.reader(p).Scan(p.Lo, p.Hi, next)
	}
	return ok && !s.env.Budget.Gone()
}

// rowWork is the work of evalRow, besides that of its calls.
func rowWork(n plan.Node) int64 { return 2 + planSize(n)/4 }

// evalRow applies the filters and projections over a scan to a stored row. It returns nil if the
// row does not pass.
func evalRow(n plan.Node, stored []value.Datum, env fn.Env) ([]value.Datum, *value.Error) {
	if scan, ok := n.(*plan.Scan); ok {
		out := make([]value.Datum, len(scan.Columns))
		for i, c := range scan.Columns {
			out[i] = stored[c]
		}
		return out, nil
	}
	in, err := evalRow(n.Children()[0], stored, env)
	if in == nil {
		return nil, err
	}
	out, err := expr.ProjectRow(n.Scalars(), in, env)
	switch _, filter := n.(*plan.Filter); {
	case err != nil || filter && (out[0].IsNull() || !out[0].Bool()):
		return nil, err
	case filter:
		return in, nil
	}
	return append([]value.Datum{}, out...), nil
}

// limitOf returns seeker.limit for the rows below a node that keeps only the first or the extreme
// rows of each partition, or nil. column maps the node's input to those rows, or to -1. fixed
// reports whether a column has one value in all rows of a seek.
func limitOf(n plan.Node, column func(int) int, fixed func(int) bool) func(plan.Node) plan.Node {
	varies := func(c int) bool { return !fixed(c) }
	switch n := n.(type) {
	case *plan.TopN:
		order := plan.Sort{Limit: n.Offset + n.Limit, Ties: true}
		for _, k := range n.Keys {
			if k.Col = column(k.Col); k.Col < 0 {
				break
			}
			order.Keys = append(order.Keys, k)
		}
		if n.Kind == plan.DenseRank || n.Limit <= 0 || order.Limit <= 0 || order.Keys == nil ||
			slices.ContainsFunc(n.PartitionBy, varies) {
			return nil
		}
		return func(rows plan.Node) plan.Node { return order.With([]plan.Node{rows}) }
	case *plan.Aggregate:
		if len(n.Calls) != 1 || slices.ContainsFunc(n.GroupBy, varies) {
			return nil
		}
		c := n.Calls[0]
		if c.Func != plan.Min && c.Func != plan.Max || c.Filter >= 0 || column(c.Arg) < 0 {
			return nil
		}
		c.Arg = column(c.Arg)
		return func(rows plan.Node) plan.Node {
			return &plan.Aggregate{Input: rows, Calls: []plan.AggCall{c}, Names: n.Names[len(n.GroupBy):]}
		}
	}
	return nil
}

// matchingGroups returns a join in which a side that groups a large relation, such as a correlated
// subquery, reads only the groups that a small other side can match.
func (x *planner) matchingGroups(j *plan.Join) plan.Node {
	out := *j
	out.Right = cmp.Or(x.groupsOf(j.Right, j.RightKeys, j.Left, j.LeftKeys), j.Right)
	if j.Kind == plan.InnerJoin || j.Kind == plan.SemiJoin {
		out.Left = cmp.Or(x.groupsOf(j.Left, j.LeftKeys, out.Right, j.RightKeys), j.Left)
	}
	if out.Left == j.Left && out.Right == j.Right {
		return j
	}
	return &out
}

// matchingDomain returns the right side of a join with a subquery that is correlated by more than
// equalities, or nil. Such a subquery is evaluated for its domain, all values of the outer columns,
// and joined on coalesce(value, constant) and value IS NULL. The result has only the part of the
// domain that occurs in left, which stands for j.Left.
func (x *planner) matchingDomain(j *plan.Join, left plan.Node) plan.Node {
	p, ok := j.Right.(*plan.Project)
	var columns, from, nullTests []int
	for i := 1; ok && i < len(j.RightKeys); i++ {
		if c := nullSafeColumn(p.Exprs[j.RightKeys[i-1]], p.Exprs[j.RightKeys[i]]); c >= 0 {
			columns, from = append(columns, c), append(from, j.LeftKeys[i-1])
			nullTests = append(nullTests, j.LeftKeys[i])
		}
	}
	if columns == nil || !payPlan(&x.env, j, 1) || x.rowsRead(left, &x.env) > MaxLookupKeys {
		return nil
	}
	// A NULL has matches too, which no lookup by equality finds.
	tests := x.evaluate(withColumns(left, nullTests), maxSeekRows)
	if tests == nil || slices.ContainsFunc(tests.Rows, func(r []value.Datum) bool {
		return slices.ContainsFunc(r, value.Datum.Bool)
	}) {
		return nil
	}
	if rows := x.groupsOf(p.Input, columns, left, from); rows != nil {
		return p.With([]plan.Node{rows})
	}
	return nil
}

// nullSafeColumn returns c for the expressions coalesce(c, ...) and c IS NULL, and otherwise -1.
func nullSafeColumn(filled, test expr.Expr) int {
	first, ok := filled.(*expr.Coalesce)
	call, isCall := test.(*expr.Call)
	if ok && isCall && strings.HasPrefix(string(call.Fn), "is_null(") {
		if c, plain := first.Args[0].(expr.Column); plain && call.Args[0] == expr.Expr(c) {
			return c.Index
		}
	}
	return -1
}

// groupsOf returns n without the groups whose keys do not occur in other, or nil.
func (x *planner) groupsOf(n plan.Node, keys []int, other plan.Node, otherKeys []int) plan.Node {
	o := originOf(n, keys)
	if !o.grouped || scanOf(o.node) == nil {
		return nil
	}
	var columns, from []int
	for i, c := range o.columns {
		if c >= 0 {
			columns, from = append(columns, c), append(from, otherKeys[i])
		}
	}
	// Its origin has at least the same values, and may be smaller than what is joined to it.
	if source := originOf(other, from); !slices.Contains(source.columns, -1) &&
		x.rowsRead(source.node, &x.env) <= MaxLookupKeys {
		other, from = source.node, source.columns
	} else if x.rowsRead(other, &x.env) > MaxLookupKeys {
		return nil
	}
	wanted := x.evaluate(withColumns(other, from), maxSeekRows)
	if wanted == nil || !x.isLarge(o.node, len(wanted.Rows)) {
		return nil
	}
	s := &seeker{planner: x, rows: o.node, left: maxSeekRows}
	s.limit = limitOf(o.parent, func(c int) int { return c },
		func(c int) bool { return slices.Contains(columns, c) })
	found := &plan.Values{Fields: o.node.Schema()}
	keep := func(r []value.Datum) bool { return s.keep(found, r) }
	seen := map[string]bool{}
	for _, key := range wanted.Rows {
		if id := string(row.AppendKeyDatums(nil, key)); !seen[id] {
			seen[id] = true
			if equal := equalities(found.Fields, columns, key); equal == nil || !s.seek(equal, keep) {
				return nil
			}
		}
	}
	return o.replace(found)
}

// equalities returns the conditions that some columns have the given values, or nil if their types
// need more than the plain operator.
func equalities(fields []plan.Field, columns []int, values []value.Datum) (out []expr.Expr) {
	for i, c := range columns {
		t := fields[c].Type
		id, as, result, err := library.Resolve("=", []value.Type{value.Of(t.Kind), value.Of(t.Kind)})
		if err != nil || t.Kind >= value.JSONB || as[0].Kind != t.Kind || as[1].Kind != t.Kind {
			return nil
		}
		args := []expr.Expr{expr.Column{Index: c, T: t}, expr.Const{D: values[i], T: t}}
		out = append(out, &expr.Call{Fn: id, Args: args, T: result})
	}
	return out
}

// nestedLoop returns the rows of a join on an inequality, for which it seeks those of one side by
// key or index. It omits some that the nodes above, nearest last, would drop. It returns nil if
// there is no path, or an executor would do better.
func (x *planner) nestedLoop(j *plan.Join, above []plan.Node) plan.Node {
	var conditions []expr.Expr
	if j.Residual != nil {
		conditions = plan.Conjuncts(j.Residual)
	}
	if len(above) > 0 && j.Kind == plan.InnerJoin {
		if f, ok := above[len(above)-1].(*plan.Filter); ok {
			conditions, above = slices.Concat(conditions, plan.Conjuncts(f.Pred)), above[:len(above)-1]
		}
	}
	width := plan.Width(j.Left)
	l := loop{join: j, conditions: conditions}
	l.outer, l.inner = joinInput{j.Left, j.LeftKeys, 0}, joinInput{j.Right, j.RightKeys, width}
	rows := x.runLoop(l, above)
	if rows == nil && j.Kind == plan.InnerJoin {
		l.outer, l.inner = l.inner, l.outer
		rows = x.runLoop(l, above)
	}
	if rows == nil {
		return nil
	}
	return rows
}

// loop is a join with one of its inputs as the outer one.
type loop struct {
	join         *plan.Join
	conditions   []expr.Expr // over the columns of both inputs
	outer, inner joinInput
}

type joinInput struct {
	node  plan.Node
	keys  []int
	first int // its first column among those of a pair
}

// column returns its own number for a column of a pair, or -1.
func (in joinInput) column(c int) int {
	if c -= in.first; c >= 0 && c < plan.Width(in.node) {
		return c
	}
	return -1
}

// boundedColumn returns the column of the inner input that a condition compares with the outer row,
// or -1.
func (l *loop) boundedColumn(e expr.Expr) int {
	inner := func(c int) bool { return l.inner.column(c) >= 0 }
	if less, greater, ok := plan.Inequality(e); ok {
		for _, sides := range [][2]expr.Expr{{less, greater}, {greater, less}} {
			own, other := expr.Columns(sides[0]), expr.Columns(sides[1])
			if len(own) == 1 && inner(own[0]) && len(other) > 0 && !slices.ContainsFunc(other, inner) {
				return l.inner.column(own[0])
			}
		}
	}
	return -1
}

// maySeek reports whether the key or an index of the inner input has a bounded column, and also the
// first key of the join, if that has one.
func (x *planner) maySeek(l *loop) bool {
	scan := scanOf(l.inner.node)
	if scan == nil {
		return false
	}
	orders := [][]int{x.rels[scan.Relation].def.Key}
	for _, index := range x.env.Indexes.Indexes(scan.Relation) {
		var columns []int
		for _, c := range index.Columns {
			columns = append(columns, c.Column)
		}
		orders = append(orders, columns)
	}
	return slices.ContainsFunc(l.conditions, func(e expr.Expr) bool {
		o := originOf(l.inner.node, append([]int{l.boundedColumn(e)}, l.inner.keys...))
		for o.descend() {
		}
		return o.node == scan && slices.ContainsFunc(orders, func(order []int) bool {
			return !slices.ContainsFunc(o.columns[:min(2, len(o.columns))], func(c int) bool {
				return c < 0 || !slices.Contains(order, scan.Columns[c])
			})
		})
	})
}

// limit returns seeker.limit for the nodes above an inner join.
func (l *loop) limit(above []plan.Node) func(plan.Node) plan.Node {
	paired := func(c int) int { return c }
	for _, n := range slices.Backward(above) {
		project, ok := n.(*plan.Project)
		if !ok {
			return limitOf(n, func(c int) int { return l.inner.column(paired(c)) },
				func(c int) bool { return l.outer.column(paired(c)) >= 0 })
		}
		below := paired
		paired = func(c int) int {
			if _, c = plan.InputColumn(project, c); c < 0 {
				return -1
			}
			return below(c)
		}
	}
	return nil
}

func (x *planner) runLoop(l loop, above []plan.Node) *plan.Values {
	if !x.maySeek(&l) {
		return nil
	}
	s := &seeker{planner: x, rows: l.inner.node, left: int(cmp.Or(x.env.MaxRows, math.MaxInt32))}
	if l.join.Kind == plan.InnerJoin {
		s.limit = l.limit(above)
	}
	// Without a limit it reads all pairs, which a hash table or an interval tree finds sooner.
	if keyed := len(l.inner.keys) > 0; s.limit != nil {
		s.ordered = keyed
	} else if keyed || x.env.vectorizes(l.join) && !l.join.Kind.Half() {
		if s.left = maxSeekRows; x.rowsRead(l.outer.node, &x.env) > MaxLookupKeys {
			return nil
		}
	}
	if !x.isLarge(l.inner.node, 0) {
		return nil
	}
	held := x.held
	outer := x.evaluate(l.outer.node, s.left)
	if outer == nil {
		return nil
	}
	out := &plan.Values{Fields: l.join.Schema()}
	for _, r := range outer.Rows {
		if !l.pair(s, r, out) {
			x.held = held
			return nil
		}
	}
	return out
}

// pair adds the rows of the join for one outer row to out, and reports whether that has succeeded.
func (l *loop) pair(s *seeker, outer []value.Datum, out *plan.Values) bool {
	fields, kind := l.inner.node.Schema(), l.join.Kind
	operands, key := make([]expr.Expr, len(outer)+len(fields)), []value.Datum(nil)
	for i, f := range l.outer.node.Schema() {
		operands[l.outer.first+i] = expr.Const{D: outer[i], T: f.Type}
	}
	for i, f := range fields {
		operands[l.inner.first+i] = expr.Column{Index: i, T: f.Type}
	}
	for _, c := range l.outer.keys {
		key = append(key, outer[c])
	}
	conditions := equalities(fields, l.inner.keys, key)
	if len(conditions) < len(key) {
		return false
	}
	for _, c := range l.conditions {
		conditions = append(conditions, expr.Substitute(c, operands))
	}
	emit := func(inner []value.Datum) bool {
		r := make([]value.Datum, len(out.Fields))
		copy(r[l.outer.first:], outer)
		copy(r[l.inner.first:], inner)
		return s.keep(out, r)
	}
	matched := false
	ok := s.seek(conditions, func(inner []value.Datum) bool {
		matched = true
		return !kind.Half() && emit(inner)
	})
	if ok && kind != plan.InnerJoin && matched == (kind == plan.SemiJoin) {
		return emit(nil)
	}
	return ok
}
