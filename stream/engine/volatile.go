package engine

import (
	"slices"

	"weir/stream/expr"
	"weir/stream/plan"
	"weir/stream/value"
)

// FORMER PACKAGE behind runs queries that draw: see fn.Draws.
//
// Operators are free to compute an expression as often as they like, and in any order. What draws
// must be computed once for each row, in the order of the rows. So it is computed behind them: the
// query below runs first, its rows get their values here, and the rest of the query runs over the
// outcome.
//
// It knows neither state nor sessions: a Host runs what draws nothing.

// Host runs plans that draw nothing, and has what expressions draw from.
type Host struct {
	// Run gives all rows of a plan, the columns that are hidden behind the others.
	Run func(p plan.Node) (*Rows, error)
	Env expr.Env
	// Once has the rows of each plan.Once that has run. The plans of one statement share it; it may
	// be nil if there is only one.
	Once map[int][][]value.Datum
}

// Answer runs a plan, and gives all of its rows, the columns that are hidden behind the others.
func (h *Host) Answer(p plan.Node) (*Rows, error) {
	if !plan.Draws(p) {
		return h.Run(p)
	}
	order := plan.Sort{Input: p, Limit: -1}
	top, ordered := p.(*plan.Sort)
	if ordered {
		order = *top
	}
	last, ok := order.Input.(*plan.Project)
	drawn := func(k plan.SortKey) bool { return expr.Draws(last.Exprs[k.Col]) }
	if !ok || !slices.ContainsFunc(last.Exprs, expr.Draws) || slices.ContainsFunc(order.Keys, drawn) {
		p, err := h.settled(p)
		if err != nil {
			return nil, err
		}
		return h.Run(p)
	}
	input, err := h.settled(last.Input)
	if err != nil {
		return nil, err
	}
	below, es := split(last, input)
	order.Input = below
	rows, err := h.Run(&order)
	if err != nil {
		return nil, err
	}
	return h.drawRows(last, es, rows)
}

// split is a projection without what draws, with the columns behind it that this reads; es are its
// expressions over those.
func split(p *plan.Project, input plan.Node) (below *plan.Project, es []expr.Expr) {
	below = &plan.Project{Input: input, Names: slices.Clone(p.Names)}
	var read []int
	for _, e := range p.Exprs {
		if expr.Draws(e) {
			read = append(read, expr.Columns(e)...)
			e = expr.Const{T: e.Type()}
		}
		below.Exprs = append(below.Exprs, e)
	}
	slices.Sort(read)
	read = slices.Compact(read)
	fields := input.Schema()
	for _, c := range read {
		below.Exprs = append(below.Exprs, expr.Column{Index: c, T: fields[c].Type})
		below.Names = append(below.Names, fields[c].Name)
	}
	for i, e := range p.Exprs {
		if expr.Draws(e) {
			es = append(es, expr.Remap(e, func(c int) int {
				at, _ := slices.BinarySearch(read, c)
				return len(p.Exprs) + at
			}))
		} else {
			es = append(es, expr.Column{Index: i, T: e.Type()})
		}
	}
	return below, es
}

// drawRows computes the rows of a projection, those that are hidden behind the others.
func (h *Host) drawRows(
	p *plan.Project, es []expr.Expr, in *Rows,
) (*Rows, error) {
	fields := p.Schema()
	visible := plan.Visible(fields)
	order := slices.Clone(visible)
	for i := range fields {
		if fields[i].Hidden {
			order = append(order, i)
		}
	}
	out := &Rows{Visible: make([]int, len(visible)), Rows: make([][]value.Datum, len(in.Rows))}
	picked := make([]expr.Expr, len(order))
	for i, at := range order {
		picked[i] = es[at]
		out.Types, out.Names = append(out.Types, fields[at].Type), append(out.Names, fields[at].Name)
	}
	for i := range out.Visible {
		out.Visible[i] = i
	}
	for i, r := range in.Rows {
		var err error
		if out.Rows[i], err = evaluated(picked, r, h.Env); err != nil {
			return nil, err
		}
	}
	return out, nil
}

// settled puts rows in the place of each projection and each filter of a plan that draws.
func (h *Host) settled(p plan.Node) (plan.Node, error) {
	if !plan.Draws(p) {
		return p, nil
	}
	if once, ok := p.(*plan.Once); ok {
		return h.once(once)
	}
	children := slices.Clone(p.Children())
	for i, c := range children {
		var err error
		if children[i], err = h.settled(c); err != nil {
			return nil, err
		}
	}
	if p = p.With(children); !slices.ContainsFunc(p.Scalars(), expr.Draws) {
		return p, nil
	}
	fields := p.Schema()
	var es []expr.Expr
	var pred expr.Expr
	switch n := p.(type) {
	case *plan.Project:
		es = n.Exprs
	case *plan.Filter:
		pred = n.Pred
		for i, f := range fields {
			es = append(es, expr.Column{Index: i, T: f.Type})
		}
	default:
		return nil, value.Errorf("0A000", "what differs from call to call is not supported here")
	}
	in, err := h.Run(shown(children[0]))
	if err != nil {
		return nil, err
	}
	out := &plan.Values{Fields: fields}
	for _, r := range in.Rows {
		if pred != nil {
			d, err := evaluated([]expr.Expr{pred}, r, h.Env)
			if err != nil {
				return nil, err
			}
			if !d[0].Bool() {
				continue
			}
		}
		row, err := evaluated(es, r, h.Env)
		if err != nil {
			return nil, err
		}
		out.Rows = append(out.Rows, row)
	}
	return out, nil
}

// once evaluates a subquery the first time that it is read.
func (h *Host) once(n *plan.Once) (plan.Node, error) {
	rows, ok := h.Once[n.Number]
	if !ok {
		p, err := h.settled(n.Input)
		if err != nil {
			return nil, err
		}
		out, err := h.Run(shown(p))
		if err != nil {
			return nil, err
		}
		if h.Once == nil {
			h.Once = map[int][][]value.Datum{}
		}
		rows, h.Once[n.Number] = out.Rows, out.Rows
	}
	return &plan.Values{Fields: n.Schema(), Rows: rows}, nil
}

// shown shows all columns of a plan, in their places. A Sort stays on top.
func shown(p plan.Node) plan.Node {
	if s, ok := p.(*plan.Sort); ok {
		return s.With([]plan.Node{shown(s.Input)})
	}
	out := &plan.Project{Input: p}
	for i, f := range p.Schema() {
		out.Exprs = append(out.Exprs, expr.Column{Index: i, T: f.Type})
		out.Names = append(out.Names, f.Name)
	}
	return out
}

// evaluated are the values of expressions over a row.
func evaluated(list []expr.Expr, row []value.Datum, env expr.Env) ([]value.Datum, error) {
	out := make([]value.Datum, len(list))
	for i, e := range list {
		d, fault := expr.EvalRow(e, row, env)
		if fault != nil {
			return nil, fault
		}
		out[i] = d
	}
	return out, nil
}
