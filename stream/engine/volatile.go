package engine

import (
	"slices"

	"weir/stream/expr"
	"weir/stream/fn"
	"weir/stream/plan"
	"weir/stream/value"
)

// This file evaluates queries that call volatile functions such as nextval and random (see
// fn.VolatileSource).
//
// Operators may evaluate an expression any number of times and in any order, but a volatile
// function must be called exactly once for each row, in row order. Volatile expressions are
// therefore evaluated outside the circuit: the subplan below them is run and materialized, the
// expressions are evaluated row by row, and the rest of the plan runs over the result.

// VolatileEvaluator evaluates plans that call volatile functions. It has no access to stored state
// or sessions: Run evaluates the non-volatile subplans, and Env supplies the volatile values.
type VolatileEvaluator struct {
	// Run returns all rows of a non-volatile plan, with hidden columns after the visible ones.
	Run func(p plan.Node) (*Rows, error)
	Env fn.Env
	// Once caches the rows of each plan.Once node that has been evaluated. The plans of one statement
	// must share it. It may be nil if the statement has only one plan.
	Once map[int][][]value.Datum
}

// Answer evaluates a plan and returns all its rows, with hidden columns after the visible ones.
func (h *VolatileEvaluator) Answer(p plan.Node) (*Rows, error) {
	if !plan.Draws(p) {
		return h.Run(p)
	}
	order := plan.Sort{Input: p, Limit: -1}
	top, ordered := p.(*plan.Sort)
	if ordered {
		order = *top
	}
	last, ok := order.Input.(*plan.Project)
	isVolatile := func(k plan.SortKey) bool { return expr.Draws(last.Exprs[k.Col]) }
	if !ok || !slices.ContainsFunc(last.Exprs, expr.Draws) ||
		slices.ContainsFunc(order.Keys, isVolatile) {
		p, err := h.materializeVolatile(p)
		if err != nil {
			return nil, err
		}
		return h.Run(p)
	}
	input, err := h.materializeVolatile(last.Input)
	if err != nil {
		return nil, err
	}
	below, es := splitVolatile(last, input)
	order.Input = below
	rows, err := h.Run(&order)
	if err != nil {
		return nil, err
	}
	return h.projectVolatile(last, es, rows)
}

// splitVolatile splits a projection in two. below computes the non-volatile expressions, followed
// by the input columns that the volatile ones read. es are the original expressions, rewritten over
// the output of below.
func splitVolatile(p *plan.Project, input plan.Node) (below *plan.Project, es []expr.Expr) {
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

// projectVolatile evaluates es, the expressions of projection p, for each row in order. It puts
// hidden columns after the visible ones.
func (h *VolatileEvaluator) projectVolatile(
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
		if out.Rows[i], err = evalAll(picked, r, h.Env); err != nil {
			return nil, err
		}
	}
	return out, nil
}

// materializeVolatile replaces each volatile projection and filter in a plan with a Values node
// that contains its rows.
func (h *VolatileEvaluator) materializeVolatile(p plan.Node) (plan.Node, error) {
	if !plan.Draws(p) {
		return p, nil
	}
	if once, ok := p.(*plan.Once); ok {
		return h.once(once)
	}
	if f, ok := p.(*plan.Flatten); ok && slices.ContainsFunc(f.Scalars(), expr.CallsRoutine) {
		p = hoistArguments(f)
	}
	children := slices.Clone(p.Children())
	for i, c := range children {
		var err error
		if children[i], err = h.materializeVolatile(c); err != nil {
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
		return nil, value.Errorf("0A000", "volatile functions are not supported here")
	}
	in, err := h.Run(unhide(children[0]))
	if err != nil {
		return nil, err
	}
	out := &plan.Values{Fields: fields}
	for _, r := range in.Rows {
		if pred != nil {
			d, err := evalAll([]expr.Expr{pred}, r, h.Env)
			if err != nil {
				return nil, err
			}
			if !d[0].Bool() {
				continue
			}
		}
		row, err := evalAll(es, r, h.Env)
		if err != nil {
			return nil, err
		}
		out.Rows = append(out.Rows, row)
	}
	return out, nil
}

// hoistArguments moves the arguments of set-returning functions into a projection below them.
func hoistArguments(f *plan.Flatten) plan.Node {
	below, above := &plan.Project{Input: f.Input}, &plan.Project{}
	add := func(p *plan.Project, e expr.Expr, as plan.Field) {
		p.Exprs, p.Names = append(p.Exprs, e), append(p.Names, as.Name)
		p.Hide = append(p.Hide, as.Hidden)
	}
	width, args := plan.Width(f.Input), slices.Clone(f.Scalars())
	for i, field := range f.Schema() {
		if i < width {
			add(below, expr.Column{Index: i, T: field.Type}, field)
		} else {
			i += len(args)
		}
		add(above, expr.Column{Index: i, T: field.Type}, field)
	}
	for i, e := range args {
		add(below, e, plan.Field{Name: "argument"})
		args[i] = expr.Column{Index: width + i, T: e.Type()}
	}
	above.Input = f.With([]plan.Node{below}).WithScalars(args)
	return above
}

// once evaluates a subquery on first use and returns the cached rows afterwards.
func (h *VolatileEvaluator) once(n *plan.Once) (plan.Node, error) {
	rows, ok := h.Once[n.Number]
	if !ok {
		p, err := h.materializeVolatile(n.Input)
		if err != nil {
			return nil, err
		}
		out, err := h.Run(unhide(p))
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

// unhide makes all columns of a plan visible, so that they keep their positions. A Sort remains the
// root.
func unhide(p plan.Node) plan.Node {
	if s, ok := p.(*plan.Sort); ok {
		return s.With([]plan.Node{unhide(s.Input)})
	}
	out := &plan.Project{Input: p}
	for i, f := range p.Schema() {
		out.Exprs = append(out.Exprs, expr.Column{Index: i, T: f.Type})
		out.Names = append(out.Names, f.Name)
	}
	return out
}

// evalAll evaluates a list of expressions over one row.
func evalAll(list []expr.Expr, row []value.Datum, env fn.Env) ([]value.Datum, error) {
	out, fault := expr.ProjectRow(list, row, env)
	if fault != nil {
		return nil, fault
	}
	return out, nil
}
