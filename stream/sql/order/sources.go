package order

import (
	"slices"

	"weir/internal/invariant"
	"weir/stream/catalog"
	"weir/stream/cost"
	"weir/stream/expr"
	"weir/stream/fn/library"
	"weir/stream/plan"
	"weir/stream/value"
)

// This file handles the nodes that create or propagate an order.

func (r *resolver) scan(n *plan.Scan) orderedNode {
	n = r.Keyed(n)
	out := orderedNode{node: n, keys: ascending(n.Key), unique: len(n.Key) > 0}
	if len(n.Key) == 1 && n.Fields[n.Key[0]].Name == catalog.RowNumberColumn {
		out.strength = incidental // row numbers are the actual insertion order
	}
	return out
}

// byLastColumn orders a node by its last column, which numbers its rows.
func byLastColumn(n plan.Node) orderedNode {
	return orderedNode{
		node: n, keys: ascending([]int{plan.Width(n) - 1}), strength: stated,
		unique: true,
	}
}

func (r *resolver) values(n *plan.Values) orderedNode {
	if len(n.Rows) <= 1 {
		return orderedNode{node: n, unique: true}
	}
	r.Pay(len(n.Rows) * (1 + len(n.Fields)))
	out := &plan.Values{Fields: append(slices.Clip(n.Fields), counter("position"))}
	for i, row := range n.Rows {
		out.Rows = append(out.Rows, append(slices.Clip(row), value.NewInt8(int64(i))))
	}
	return byLastColumn(out)
}

func given(n *plan.Given) orderedNode {
	if n.Key != nil {
		return orderedNode{node: n, keys: ascending(n.Key), unique: true}
	}
	out := *n
	out.Fields, out.Numbered = append(slices.Clip(n.Fields), counter("position")), true
	return byLastColumn(&out)
}

func (r *resolver) project(n *plan.Project) orderedNode {
	in := r.ordered(n.Input)
	p := *n
	p.Exprs, p.Names, p.Hide = slices.Clip(n.Exprs), slices.Clip(n.Names), slices.Clip(n.Hide)
	if p.Input = in.node; r.advancesSequence(n) {
		p.Input = &plan.Sort{Input: in.node, Keys: breakTies(nil, in.keys), Limit: -1}
	}
	return in.through(&p)
}

// sort derives the order of a subquery's ORDER BY. A Sort without keys discards the order.
func (r *resolver) sort(n *plan.Sort) orderedNode {
	if len(n.Keys) == 0 {
		return orderedNode{node: r.plain(n.Input)}
	}
	in := r.ordered(n.Input)
	in.keys, in.strength = concatKeys(keysOf(n.Keys), in.keys), stated
	return in
}

func (r *resolver) flatten(n *plan.Flatten) orderedNode {
	return flattened(n, r.ordered(n.Input))
}

func flattened(n *plan.Flatten, in orderedNode) orderedNode {
	in = in.total()
	first := plan.Width(in.node)
	f := *n
	if f.Input = in.node; !f.Ordinality {
		f.Fields, f.Ordinality = append(slices.Clip(n.Fields), counter("ordinality")), true
	}
	in.node, in.strength = &f, stated
	in.keys = concatKeys(in.keys, ascending([]int{first + len(f.Fields) - 1}))
	return in.arrange(append(span(0, plan.Width(n.Input)), span(first, len(n.Fields))...))
}

// slot is a column of a union that holds a sort key of one or more of its branches.
type slot struct {
	typ              value.Type
	desc, nullsFirst bool
}

func (r *resolver) union(n *plan.UnionAll) orderedNode {
	branches := make([]orderedNode, len(n.Inputs))
	for i, branch := range n.Inputs {
		branches[i] = r.ordered(branch)
	}
	return united(r.Meter, n, branches)
}

// united orders by the index of the branch, then by the keys of that branch. Branches share a key
// column if type and direction agree, and a branch is NULL in the columns that it does not use.
func united(m *cost.Meter, n *plan.UnionAll, branches []orderedNode) orderedNode {
	width := plan.Width(n)
	out := orderedNode{strength: stated, unique: true, keys: ascending([]int{width})}
	var slots []slot
	filled := make([]map[int]expr.Expr, len(n.Inputs))
	for i, in := range branches {
		out.unique = out.unique && in.unique
		fields, next := in.node.Schema(), 0
		filled[i] = map[int]expr.Expr{}
		for _, k := range in.keys {
			want := slot{fields[k.Col].Type, k.Desc, k.NullsFirst}
			for next < len(slots) && slots[next] != want {
				next++
			}
			if next == len(slots) {
				slots = append(slots, want)
			}
			filled[i][next] = column(k.Col, fields)
			next++
		}
	}
	m.Pay(len(n.Inputs) * (width + len(slots)*(1+(width+len(slots))/16)))
	u := &plan.UnionAll{}
	for i, in := range branches {
		p := projectColumns(in.node, span(0, width))
		appendHidden(p, number(i), "branch")
		for j, s := range slots {
			e, ok := filled[i][j]
			if !ok {
				e = expr.Const{T: s.typ}
			}
			appendHidden(p, e, "order")
		}
		u.Inputs = append(u.Inputs, p)
	}
	for j, s := range slots {
		k := plan.SortKey{Col: width + 1 + j, Desc: s.desc, NullsFirst: s.nullsFirst}
		out.keys = append(out.keys, key{SortKey: k})
	}
	out.node = u
	return out
}

// join derives the order of a nested loop join. A right side with at most one match, such as a
// scalar subquery, does not affect the order.
func (r *resolver) join(n *plan.Join) orderedNode {
	out, right := r.ordered(n.Left), orderedNode{node: r.plain(n.Right), unique: true}
	if !n.Kind.Half() {
		if in := r.ordered(n.Right); n.Kind == plan.FullJoin || !in.uniqueOn(n.RightKeys) {
			right = in
			out = out.outerOf(right)
		}
	}
	return joined(r.Meter, n, out, right)
}

// joined rebuilds a join over two ordered sides, and orders it by the first, then by the second.
func joined(m *cost.Meter, n *plan.Join, out, right orderedNode) orderedNode {
	width, first := plan.Width(n.Left), plan.Width(out.node)
	j := *n
	if j.Left, j.Right = out.node, right.node; j.Residual != nil {
		m.PayExpr(j.Residual)
		j.Residual = expr.Remap(j.Residual, func(c int) int {
			if c >= width {
				c += first - width
			}
			return c
		})
	}
	inner := slices.Clone(right.keys)
	for i := range inner {
		inner[i].Col += first
	}
	out.node, out.keys, out.unique = &j, concatKeys(out.keys, inner), out.unique && right.unique
	return out.arrange(append(span(0, width), span(first, plan.Width(n)-width)...))
}

// uniqueOn reports whether the given columns are known to identify at most one row.
func (in orderedNode) uniqueOn(cols []int) bool {
	return in.unique &&
		!slices.ContainsFunc(in.keys, func(k key) bool { return !slices.Contains(cols, k.Col) })
}

// outerOf adjusts the order of in for use as the outer loop over inner. PostgreSQL chooses among
// join methods, so an incidental order is not preserved.
func (in orderedNode) outerOf(inner orderedNode) orderedNode {
	switch {
	case inner.strength == stated:
		in = in.total()
		in.strength = stated
	case in.strength == incidental:
		in.strength = byKey
	}
	return in
}

func self(n *plan.Self) orderedNode {
	return orderedNode{
		node: &plan.Self{Fields: append(slices.Clip(n.Fields), counter("round"))},
		keys: []key{{plan.SortKey{Col: len(n.Fields)}, true}},
	}
}

// recursive orders a recursive UNION ALL breadth-first. UNION cannot count iterations, since the
// counter would make duplicate rows distinct.
func (r *resolver) recursive(n *plan.Recursive) orderedNode {
	if n.Distinct {
		return r.byOwnKey(n)
	}
	step := r.ordered(n.Step)
	at := slices.IndexFunc(step.keys, func(k key) bool { return k.round })
	if at < 0 {
		return r.byOwnKey(n)
	}
	int8 := value.Of(value.Int8)
	add, _, _, err := library.Resolve("+", []value.Type{int8, int8})
	invariant.Check(err == nil, "bigints cannot be added: %v", err)
	round := expr.Column{Index: step.keys[at].Col, T: int8}
	cols := span(0, plan.Width(n))
	first, next := projectColumns(r.plain(n.Init), cols), projectColumns(step.node, cols)
	appendHidden(first, number(0), "round")
	appendHidden(next, &expr.Call{Fn: add, Args: []expr.Expr{round, number(1)}, T: int8}, "round")
	out := byLastColumn(&plan.Recursive{Init: first, Step: next})
	out.unique = false
	return out
}
