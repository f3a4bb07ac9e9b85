package plan

import (
	"slices"

	"weir/stream/expr"
	"weir/stream/fn"
	"weir/stream/value"
)

// When the query of a view is replaced, a subtree of the old plan can become part of the new one
// together with its state, so that its input rows need not be read again. This file finds such
// subtrees. Nodes are identified by their number in preorder, from 1.

// Graft is a plan that contains a subtree of an earlier plan.
type Graft struct {
	Plan Node
	// From is the subtree in the earlier plan, and To the Project with Separate above it in Plan.
	From, To int
	// Groups is set if the subtree is an Aggregate, whose output is read from its state. Otherwise it
	// is the whole earlier plan, whose output is the view's stored rows.
	Groups bool
	// Changed is the number of leading nodes of the subtree that have lost expressions. A row that
	// has failed in one of them is missing from the stored rows for a reason that no longer applies.
	Changed int
	// Same is set if the columns of the earlier plan keep their values, and no further row can fail.
	Same bool
	// Leftovers is set if the subtree computes what the new plan does not use. A row that fails there
	// is missing although the new query would have it.
	Leftovers bool
}

// Pay charges for visiting expressions. It may panic.
type Pay func(...expr.Expr)

// separate returns the node that marks n as grafted.
func separate(n Node) *Project {
	out := &Project{Input: n, Separate: true}
	for i, f := range n.Schema() {
		out.Exprs = append(out.Exprs, expr.Column{Index: i, T: f.Type})
		out.Names = append(out.Names, f.Name)
	}
	return out
}

// shapes numbers subtrees like Subtrees, but ignores names, versions of calls and earlier grafts.
type shapes struct {
	subtrees Subtrees
	bare     map[Node]Node
}

func (s *shapes) equal(a, b Node) bool {
	x, _ := s.subtrees.Number(s.strip(a))
	y, _ := s.subtrees.Number(s.strip(b))
	return x == y
}

func (s *shapes) strip(n Node) Node {
	if out, ok := s.bare[n]; ok {
		return out
	}
	kids := slices.Clone(n.Children())
	for i, c := range kids {
		kids[i] = s.strip(c)
	}
	out := asInVersion3(n.With(kids))
	switch n := out.(type) {
	case *Scan:
		c := *n
		c.Fields = make([]Field, len(n.Fields))
		for i, f := range n.Fields {
			c.Fields[i].Type = f.Type
		}
		out = &c
	case *Project:
		n.Names, n.Hide = make([]string, len(n.Names)), nil
		if n.Separate && slices.Equal(n.Exprs, separate(n.Input).Exprs) { // inlining can change it
			out = n.Input
		}
	case *Aggregate:
		n.Names = make([]string, len(n.Names))
	}
	if s.bare == nil {
		s.bare = map[Node]Node{}
	}
	s.bare[n] = out
	return out
}

// chain is a plan seen as projections, filters and emissions over a base.
type chain struct {
	base    Node
	nodes   int         // above the base
	outputs []expr.Expr // over the columns of the base
	// conditions encodes the filters and emissions, in terms of the columns of the base.
	conditions []byte
}

func chainOf(n Node, pay Pay) (c chain) {
	switch n := n.(type) {
	case *Project:
		c = chainOf(n.Input, pay)
		outputs := make([]expr.Expr, len(n.Exprs))
		for i, e := range n.Exprs {
			outputs[i] = expr.Substitute(e, c.outputs)
		}
		c.outputs = outputs
		pay(outputs...)
	case *Filter:
		c = chainOf(n.Input, pay)
		pred := expr.Substitute(n.Pred, c.outputs)
		pay(pred)
		c.conditions = appendExpr(append(c.conditions, tagFilter), expr.AsInVersion3(pred))
	case *EmitOnClose:
		c = chainOf(n.Input, pay)
		bare := *n
		bare.WindowEnd, bare.WindowStart = 0, 0
		c.conditions = bare.encode(c.conditions)
		for _, col := range n.Passed() {
			pay(c.outputs[col])
			c.conditions = appendExpr(c.conditions, expr.AsInVersion3(c.outputs[col]))
		}
	default:
		return chain{base: n, outputs: separate(n).Exprs}
	}
	c.nodes++
	return c
}

// GraftRows returns a plan that is equivalent to next and computes it from the output of old, or
// nil if it finds none.
func GraftRows(old, next Node, pay Pay) *Graft { return graftRows(old, next, false, pay) }

// graftRows implements GraftRows. With keepAll, old keeps even the expressions that can fail.
func graftRows(old, next Node, keepAll bool, pay Pay) *Graft {
	was, is := chainOf(old, pay), chainOf(next, pay)
	if !slices.Equal(was.conditions, is.conditions) || !new(shapes).equal(was.base, is.base) {
		return nil
	}
	wanted := map[string]bool{}
	for _, e := range is.outputs {
		wanted[exprKey(e)] = true
	}
	// An expression that can fail may stay only if next evaluates it unconditionally too.
	stored, needed := map[string]int{}, make([]bool, len(was.outputs))
	for i, e := range slices.Backward(was.outputs) {
		if needed[i] = keepAll || wanted[exprKey(e)] || !expr.CanFail(e); needed[i] {
			stored[exprKey(e)] = i
		}
	}
	g := &Graft{From: 1, To: 2, Same: len(is.outputs) >= len(was.outputs)}
	if slices.Contains(needed, false) {
		if old, g.Changed = without(old, needed), was.nodes; old == nil {
			return nil
		}
	}
	// While an expression is rewritten, the columns of old are numbered after those of the base.
	width := Width(was.base)
	both := slices.Concat(separate(was.base).Exprs, was.outputs)
	out := &Project{Input: separate(old)}
	for i, f := range next.Schema() {
		e := expr.Rewrite(is.outputs[i], func(e expr.Expr) expr.Expr {
			original := expr.Substitute(e, both)
			pay(original)
			_, constant := e.(expr.Const) // some functions need one as their argument
			if at, ok := stored[exprKey(original)]; ok && !constant {
				return expr.Column{Index: width + at, T: e.Type()}
			}
			return e
		})
		if cols := expr.Columns(e); len(cols) > 0 && cols[0] < width {
			return nil
		}
		e = expr.Shift(e, -width)
		g.Same = g.Same && !expr.CanFail(e) &&
			(i >= len(was.outputs) || exprKey(is.outputs[i]) == exprKey(was.outputs[i]))
		out.Exprs, out.Names = append(out.Exprs, e), append(out.Names, f.Name)
		out.Hide = append(out.Hide, f.Hidden)
	}
	g.Plan = out
	return g
}

// without replaces by NULL the expressions of a chain that can fail and are not needed. It returns
// nil if that would change the state of an operator.
func without(n Node, needed []bool) Node {
	var below []bool
	need := func(e expr.Expr) {
		for _, c := range expr.Columns(e) {
			below[c] = true
		}
	}
	switch p := n.(type) {
	case *Project:
		exprs := slices.Clone(p.Exprs)
		below = make([]bool, Width(p.Input))
		for i, e := range exprs {
			if needed[i] {
				need(e)
			} else if expr.CanFail(e) {
				exprs[i] = expr.Const{D: value.NullDatum, T: e.Type()}
			}
		}
		n = p.WithScalars(exprs)
	case *Filter:
		below = slices.Clone(needed)
		need(p.Pred)
	case *EmitOnClose:
		for i, e := range chainOf(p, func(...expr.Expr) {}).outputs { // the caller has paid
			if !needed[i] && expr.CanFail(e) {
				return nil
			}
		}
		return n
	default:
		return n
	}
	if in := without(n.Children()[0], below); in != nil {
		return n.With([]Node{in})
	}
	return nil
}

// GraftGroups returns next with one Aggregate replaced by its equal in old, such that the rest
// reads no relation that has lost rows, or nil if there is none. An aggregate that groups by a
// column with a watermark does not qualify, because it frees the groups of closed windows.
// The old aggregate may have further calls, or have them in another order.
func GraftGroups(old, next Node, lost func(relation uint32) bool, pay Pay) *Graft {
	var was, is []Node
	Walk(old, func(n Node) { was = append(was, n) })
	Walk(next, func(n Node) { is = append(is, n) })
	// The aggregate must contain the first and the last scan that has lost rows.
	first, last := -1, -1
	for i, n := range is {
		switch n := n.(type) {
		case *EmitOnClose, *Recursive, *Session: // these are not compiled node by node
			return nil
		case *Scan:
			if lost(n.Relation) {
				if last = i; first < 0 {
					first = i
				}
			}
		}
	}
	m := &matcher{pay: pay}
	for to, n := range is[:max(first, 0)] {
		if _, ok := n.(*Aggregate); !ok || to+Size(n) <= last {
			continue
		}
		var columns []int
		from := slices.IndexFunc(was, func(o Node) bool {
			_, ok := o.(*Aggregate)
			if ok {
				columns, ok = m.match(o, n)
			}
			return ok && !slices.Contains(columns, missing)
		})
		if from < 0 {
			continue
		}
		if len(FrozenColumns(n)) > 0 || sharesLeaves(was, from) ||
			sharesFrontier(old, was[from]) || sharesFrontier(next, n) {
			return nil
		}
		mark := separate(was[from])
		if !m.equal(was[from], n) {
			next = replaceAt(next, to, picked(mark, columns, n))
			return &Graft{Plan: next, From: from + 1, To: to + 2, Groups: true, Leftovers: true}
		}
		mark.Names = n.(*Aggregate).Names
		return &Graft{Plan: replaceAt(next, to, mark), From: from + 1, To: to + 1, Groups: true}
	}
	return nil
}

// sharesFrontier reports whether a subtree frees its state by the watermarks of inputs outside it.
func sharesFrontier(root, subtree Node) bool {
	inside := len(LateInputs(subtree))
	return inside > 0 && inside < len(LateInputs(root))
}

// sharesLeaves reports whether the subtree at an index of a plan in preorder may share operators
// with the rest of the plan.
func sharesLeaves(nodes []Node, at int) bool {
	var s Subtrees
	inside, end := map[int]bool{}, at+Size(nodes[at])
	for _, n := range nodes[at:end] {
		number, _ := s.Number(n)
		inside[number] = true
	}
	return slices.ContainsFunc(slices.Concat(nodes[:at], nodes[end:]), func(n Node) bool {
		number, _ := s.Number(n)
		return inside[number]
	})
}

// replaceAt replaces the node that has the given index in preorder, from 0.
func replaceAt(n Node, at int, by Node) Node {
	if at == 0 {
		return by
	}
	kids := slices.Clone(n.Children())
	at--
	for i, c := range kids {
		size := Size(c)
		if at < size {
			kids[i] = replaceAt(c, at, by)
			break
		}
		at -= size
	}
	return n.With(kids)
}

// Cutover divides the rows of a view between its old and its new query.
type Cutover struct {
	Column int
	First  value.Datum // the least value of Column to which the new query applies
	// New and Old are complementary predicates over the columns of the new query.
	New, Old expr.Expr
}

// Graft returns the plan that has the rows of next from the cutover on, and those of old before it.
// Both must have the same hidden columns. Columns that old lacks are NULL in its rows.
func (c *Cutover) Graft(old, next Node) *Graft {
	mark, fields := separate(old), next.Schema()
	shown, added := len(Visible(old.Schema())), len(fields)-len(mark.Exprs)
	padded := &Project{Input: mark, Exprs: slices.Clone(mark.Exprs)}
	for _, f := range slices.Backward(fields[shown : shown+added]) {
		padded.Exprs = slices.Insert(padded.Exprs, shown,
			expr.Expr(expr.Const{D: value.NullDatum, T: f.Type}))
	}
	for _, f := range fields {
		padded.Names, padded.Hide = append(padded.Names, f.Name), append(padded.Hide, f.Hidden)
	}
	out := &UnionAll{Inputs: []Node{
		&Filter{Input: next, Pred: c.New}, &Filter{Input: padded, Pred: c.Old},
	}}
	return &Graft{Plan: out, From: 1, To: Size(out) - Size(old)}
}

// IsCutover reports whether n is a result of Cutover.Graft, whose branches have no row in common.
func (n *UnionAll) IsCutover() bool {
	next, isFirst := n.Inputs[0].(*Filter)
	old, isLast := n.Inputs[len(n.Inputs)-1].(*Filter)
	if len(n.Inputs) != 2 || !isFirst || !isLast {
		return false
	}
	// HAVING over a graft by groups has the same nodes, but not the complementary predicate.
	if test, name := baseCall(old.Pred); name != "is_not_true" ||
		exprKey(test.Args[0]) != exprKey(next.Pred) {
		return false
	}
	if p, ok := old.Input.(*Project); ok {
		mark, ok := p.Input.(*Project)
		return ok && mark.Separate
	}
	return false
}

// LatestQuery is the inverse of Cutover.Graft. It returns next, and the column of the cutover.
func LatestQuery(grafted Node) (next Node, column int) {
	f := grafted.(*UnionAll).Inputs[0].(*Filter)
	return f.Input, expr.Columns(f.Pred)[0]
}

// Origin returns the scan and its output column that a column is a copy of, if each row of the plan
// comes from one row of that scan. Otherwise it returns nil.
func Origin(n Node, col int) (*Scan, int) {
	switch n := n.(type) {
	case *Scan:
		return n, col
	case *Filter, *Retract:
		return Origin(n.Children()[0], col)
	case *Project:
		if c, ok := n.Exprs[col].(expr.Column); ok {
			return Origin(n.Input, c.Index)
		}
	case *UnionAll:
		if n.IsCutover() {
			return Origin(n.Inputs[0], col)
		}
	}
	return nil, 0
}

// Losses describes the rows that relations no longer have.
type Losses struct {
	Of func(relation uint32) bool
	// Latest returns an upper bound of an output column of a scan over those rows, or NULL.
	Latest func(s *Scan, col int) value.Datum
}

func (l Losses) affect(n Node) bool { return slices.ContainsFunc(Inputs(n), l.Of) }

// Bound returns an upper bound of a column over the rows of a plan on which lost rows have an
// effect. It is NULL if there are no such rows. ok is false if no bound is known.
func (l Losses) Bound(n Node, col int) (_ value.Datum, ok bool) {
	if !l.affect(n) {
		return value.NullDatum, true
	}
	switch n := n.(type) {
	case *Scan:
		d := l.Latest(n, col)
		return d, !d.IsNull()
	case *Filter, *EmitOnClose, *Frontier, *DropClosed, *Retract, *Lateness, *LateInput:
		return l.Bound(n.Children()[0], col) // further inputs read the same stream
	case *Admit:
		if col >= Width(n.OnTime) {
			col = n.TimeCol
		}
		return l.Bound(n.OnTime, col)
	case *Aggregate:
		if col < len(n.GroupBy) {
			return l.Bound(n.Input, n.GroupBy[col])
		}
	case *Window:
		if width := Width(n.Input); col < width {
			return l.Bound(n.Input, col)
		} else if col == width { // a window starts at or before its rows
			return l.Bound(n.Input, n.TimeCol)
		} else if t, ok := l.Bound(n.Input, n.TimeCol); ok {
			return n.latestEnd(t)
		}
	case *Project:
		if from := Carries(n.Exprs[col]); from >= 0 {
			row := make([]value.Datum, Width(n.Input))
			if row[from], ok = l.Bound(n.Input, from); ok {
				d, err := expr.EvalRow(n.Exprs[col], row, fn.Env{})
				return d, err == nil && !d.IsNull()
			}
		}
	case *Asof:
		if col < Width(n.Left) && !l.affect(n.Right) {
			return l.Bound(n.Left, col)
		}
	case *Join:
		switch width := Width(n.Left); {
		case col < width && n.Kind != FullJoin && !l.affect(n.Right):
			return l.Bound(n.Left, col)
		case col >= width && n.Kind == InnerJoin && !l.affect(n.Left):
			return l.Bound(n.Right, col-width)
		}
	case *UnionAll:
		latest := value.NullDatum
		for _, in := range n.Inputs {
			d, ok := l.Bound(in, col)
			if !ok {
				return d, false
			}
			if !d.IsNull() && (latest.IsNull() || d.I > latest.I) {
				latest = d
			}
		}
		return latest, true
	}
	return value.NullDatum, false
}

// latestEnd returns an upper bound of the ends of the windows that contain a time up to t.
func (n *Window) latestEnd(t value.Datum) (_ value.Datum, ok bool) {
	if t.IsNull() {
		return t, true
	}
	if n.Calendar == nil {
		return value.NewInt(t.Kind, t.I+n.SizeMicros), t.I+n.SizeMicros > t.I
	}
	grid, err := n.Calendar.Grid()
	if err != nil {
		return t, false
	}
	run, err := grid.Containing(t.I)
	if err != nil {
		return t, false
	}
	_, end := run.At(run.Len - 1)
	return value.NewInt(t.Kind, end), true
}
