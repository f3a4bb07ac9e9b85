package bind

import (
	"slices"
	"strings"

	"weir/internal/txt"
	"weir/protocol/legacy"
	"weir/stream/catalog"
	"weir/stream/expr"
	"weir/stream/fn/aggregates"
	"weir/stream/fn/texts"
	"weir/stream/fn/volatile"
	"weir/stream/plan"
	"weir/stream/value"
)

// The trailing spaces of a char(n) follow from its type. Those of a bpchar, such as the result of
// coalesce(c, 'x'), follow from its origin: Padded evaluates the same expression over padded
// operands. For a column of a subquery it leaves a call of texts.PadChar, and resolvePadding then
// makes the subquery compute a second, padded column. Only the first is ever compared.

// padded returns an expression of the same type as e, whose char values have their trailing spaces.
// Its value must not be compared or stored as that type.
func (b *binder) padded(e expr.Expr) expr.Expr {
	t := e.Type()
	if !t.HasChar() || charOperand(texts.PadChar, e) != nil {
		return e
	}
	if b.Pay(exprTicks); !t.HasUnboundedChar() {
		return CharCall(texts.PadChar, e, t)
	}
	if operand := charOperand(texts.TrimChar, e); operand != nil {
		return relabel(operand, t)
	}
	each := func(list []expr.Expr) []expr.Expr {
		out := make([]expr.Expr, len(list))
		for i, e := range list {
			out[i] = b.padded(e)
		}
		return out
	}
	switch e := e.(type) {
	case expr.Const:
		return e
	case *expr.Coalesce:
		return &expr.Coalesce{Args: each(e.Args), T: t}
	case *expr.Row:
		return &expr.Row{Args: each(e.Args), T: t}
	case *expr.Field:
		return expr.NewField(b.padded(e.Arg), e.Index)
	case *expr.Case:
		out := &expr.Case{Whens: e.Whens, Thens: each(e.Thens), T: t}
		if e.Else != nil {
			out.Else = b.padded(e.Else)
		}
		return out
	case *expr.Call:
		if e.Fn == volatile.Let {
			return &expr.Call{Fn: e.Fn, Args: append(slices.Clone(e.Args[:2]), b.padded(e.Args[2])), T: t}
		}
		if ignoresSpaces(e) {
			return &expr.Call{Fn: e.Fn, Args: each(e.Args), T: t}
		}
	}
	b.pads = true
	return CharCall(texts.PadChar, e, t)
}

// ignoresSpaces reports whether a call selects the same values from padded arguments.
func ignoresSpaces(c *expr.Call) bool {
	switch name, _, _ := strings.Cut(string(c.Fn), "("); {
	case c.Fn == volatile.LetValue:
		return false
	case name == "array_remove" || name == "array_replace":
		searched, ok := c.Args[1].(expr.Const)
		return ok && searched.D.IsNull()
	}
	return true
}

// repad applies Padded again where the operand of texts.PadChar has been substituted.
func (b *binder) repad(e expr.Expr) expr.Expr {
	return expr.Rewrite(e, func(e expr.Expr) expr.Expr {
		if operand := unpadded(e); operand != nil {
			return b.padded(operand)
		}
		return e
	})
}

// unpadded returns the operand of e if e is a call that resolvePadding must replace, or nil.
func unpadded(e expr.Expr) expr.Expr {
	if operand := charOperand(texts.PadChar, e); operand != nil && e.Type().HasUnboundedChar() {
		return operand
	}
	return nil
}

// forOutput returns e as a client must see it. A char(n) is padded when it is sent.
func (b *binder) forOutput(e expr.Expr) expr.Expr {
	if n, _ := e.Type().Length(); n > 0 || b.rules.Has(legacy.CharLosesPadding) {
		return e
	}
	return b.padded(e)
}

// padResult applies forOutput to the columns of a top-level query, which is a projection or a sort
// of one. The sort keys keep their values.
func (b *binder) padResult(n plan.Node) plan.Node {
	if !slices.ContainsFunc(n.Schema(), func(f plan.Field) bool { return f.Type.HasChar() }) {
		return n
	}
	var sort plan.Sort
	if s, ok := n.(*plan.Sort); ok {
		sort, n = *s, s.Input
		sort.Keys = slices.Clone(s.Keys)
	}
	p := n.(*plan.Project)
	for i, f := range p.Schema() {
		e := p.Exprs[i]
		padded := b.forOutput(e)
		if f.Hidden || padded == e {
			continue
		}
		for k, key := range sort.Keys {
			if key.Col == i && !expr.Draws(e) {
				sort.Keys[k].Col, p = len(p.Exprs), withColumn(p, e, true)
			}
		}
		p = p.WithScalars(slices.Replace(slices.Clone(p.Exprs), i, i+1, padded)).(*plan.Project)
	}
	if sort.Input == nil {
		return p
	}
	sort.Input = p
	return &sort
}

const paddedName = "padded"

// withColumn returns p with one more output.
func withColumn(p *plan.Project, e expr.Expr, hidden bool) *plan.Project {
	hide := make([]bool, len(p.Exprs), len(p.Exprs)+1)
	copy(hide, p.Hide)
	return &plan.Project{
		Input: p.Input, Exprs: append(slices.Clip(p.Exprs), e),
		Names: append(slices.Clip(p.Names), paddedName), Hide: append(hide, hidden),
	}
}

// resolvePadding replaces the calls that Padded has left in a plan.
func (b *binder) resolvePadding(n plan.Node) (_ plan.Node, err error) {
	if !b.pads {
		return n, nil
	}
	if kids := slices.Clone(n.Children()); len(kids) > 0 {
		for i := range kids {
			if kids[i], err = b.resolvePadding(kids[i]); err != nil {
				return nil, err
			}
		}
		n = n.With(kids)
	}
	return b.padNode(n)
}

// padNode replaces the calls that Padded has left in the expressions of n itself.
func (b *binder) padNode(n plan.Node) (plan.Node, error) {
	var operand expr.Expr
	es := slices.Clone(n.Scalars())
	b.PayExpr(es...)
	for i := range es {
		es[i] = b.repad(es[i])
		walkWhile(es[i], func(e expr.Expr) bool {
			if operand == nil {
				operand = unpadded(e)
			}
			return operand == nil
		})
	}
	if len(es) > 0 {
		n = n.WithScalars(es)
	}
	if operand == nil {
		return n, nil
	}
	col, ok := operand.(expr.Column)
	if !ok {
		return nil, b.lostSpaces()
	}
	wide, at, err := b.widenInput(n, col.Index)
	if err != nil {
		return nil, err
	}
	es = slices.Clone(wide.Scalars())
	for i := range es {
		es[i] = expr.Rewrite(es[i], func(e expr.Expr) expr.Expr {
			if unpadded(e) == operand {
				return ColumnAt(at, col.T)
			}
			return e
		})
	}
	out, err := b.padNode(wide.WithScalars(es))
	if err != nil || plan.Width(out) == plan.Width(n) {
		return out, err
	}
	return projectFirst(moveLast(out, at), plan.Width(n)), nil
}

func (b *binder) lostSpaces() error {
	e := b.errorf(0, texts.ErrLostSpaces.SQLState, "%s", texts.ErrLostSpaces.Msg)
	e.Hint = "Cast the values that it is made from to text, or to char(n) with one length."
	return e
}

// widenInput returns n with the padded copy of an input column among its input columns, and the
// index of the copy.
func (b *binder) widenInput(n plan.Node, col int) (_ plan.Node, at int, err error) {
	switch n := n.(type) {
	case *plan.Project, *plan.Filter, *plan.Sort, *plan.TopN, *plan.Over, *plan.Flatten,
		*plan.Aggregate, *plan.Window, *plan.EmitOnClose, *plan.TemporalFilter:
		in := n.Children()[0]
		if col >= plan.Width(in) {
			break
		}
		wide, err := b.withPadded(in, col)
		if err != nil {
			return nil, 0, err
		}
		return n.With([]plan.Node{wide}), plan.Width(in), nil
	case *plan.Join:
		out, left := *n, plan.Width(n.Left)
		if col >= left {
			out.Right, err = b.withPadded(n.Right, col-left)
			return &out, left + plan.Width(n.Right), err
		}
		if out.Left, err = b.withPadded(n.Left, col); n.Residual != nil {
			out.Residual = expr.Remap(n.Residual, func(i int) int {
				if i >= left {
					i++
				}
				return i
			})
		}
		return &out, left, err
	}
	return nil, 0, b.lostSpaces()
}

// moveLast moves one column of n behind the others.
func moveLast(n plan.Node, col int) plan.Node {
	p := projectFirst(n, plan.Width(n))
	if col == len(p.Exprs)-1 {
		return n
	}
	e := p.Exprs[col]
	p.Exprs, p.Names = slices.Delete(p.Exprs, col, col+1), slices.Delete(p.Names, col, col+1)
	p.Hide = slices.Delete(p.Hide, col, col+1)
	return withColumn(p, e, false)
}

// withPadded returns n with one more column at the end: the padded copy of its column col.
func (b *binder) withPadded(n plan.Node, col int) (_ plan.Node, err error) {
	fields := n.Schema()
	b.Pay(columnTicks * len(fields))
	if err := b.countParts(len(fields), 0); err != nil {
		return nil, err
	}
	switch n := n.(type) {
	case *plan.Project:
		return b.padNode(withColumn(n, b.padded(n.Exprs[col]), false))
	case *plan.Values: // constants with trailing spaces are projections
		return withColumn(projectFirst(n, len(fields)), ColumnAt(col, fields[col].Type), false), nil
	case *plan.UnionAll:
		inputs := make([]plan.Node, len(n.Inputs))
		for i := 0; i < len(inputs) && err == nil; i++ {
			inputs[i], err = b.withPadded(n.Inputs[i], col)
		}
		return &plan.UnionAll{Inputs: inputs}, err
	case *plan.Aggregate:
		return b.paddedGroups(n, col, fields[col].Type)
	case *plan.Over:
		if i := col - plan.Width(n.Input); i >= 0 {
			return b.paddedOver(n, n.Calls[i])
		}
	case *plan.Flatten:
		if i := col - plan.Width(n.Input); i >= 0 {
			return b.paddedUnnest(n, i)
		}
	}
	wide, at, err := b.widenInput(n, col)
	if err != nil {
		return nil, err
	}
	return moveLast(wide, at), nil
}

// paddedGroups is withPadded for an aggregation. A group returns one of the forms of its key.
func (b *binder) paddedGroups(n *plan.Aggregate, col int, t value.Type) (plan.Node, error) {
	var call plan.AggCall
	if col < len(n.GroupBy) {
		call = plan.Call(aggregates.Representative, n.GroupBy[col], t)
	} else {
		call = n.Calls[col-len(n.GroupBy)]
	}
	in, call, err := b.paddedCall(n.Input, call)
	return &plan.Aggregate{
		Input: in, GroupBy: n.GroupBy, Calls: append(slices.Clip(n.Calls), call),
		Names: append(slices.Clip(n.Names), paddedName),
	}, err
}

// paddedCall returns an aggregate call over the padded copy of its argument, and its new input.
func (b *binder) paddedCall(in plan.Node, c plan.AggCall) (plan.Node, plan.AggCall, error) {
	if c.Distinct && c.Func == plan.ArrayAgg { // it would distinguish the forms of a value
		return nil, c, b.lostSpaces()
	}
	arg := c.Arg
	c.Arg, c.OrderBy = plan.Width(in), slices.Clone(c.OrderBy)
	switch c.Func { // the spaces must not take part in comparisons
	case plan.Min:
		c.Func, c.Extra = plan.MinBy, arg
	case plan.Max:
		c.Func, c.Extra = plan.MaxBy, arg
	}
	for i, key := range c.OrderBy {
		if key.Col == arg && c.Func != plan.ArrayAgg {
			c.OrderBy[i].Col = c.Arg
		}
	}
	in, err := b.withPadded(in, arg)
	return in, c, err
}

// paddedOver is withPadded for the result of a window function.
func (b *binder) paddedOver(n *plan.Over, call plan.OverCall) (_ plan.Node, err error) {
	out, fields := *n, n.Input.Schema()
	if call.Func == plan.OverAggregate {
		out.Input, call.Call, err = b.paddedCall(n.Input, call.Call)
	}
	call.Args = slices.Clone(call.Args)
	for i, arg := range call.Args {
		if err == nil && fields[arg].Type.HasUnboundedChar() {
			call.Args[i] = plan.Width(out.Input)
			out.Input, err = b.withPadded(out.Input, arg)
		}
	}
	if err != nil {
		return nil, err
	}
	out.Calls = append(slices.Clip(n.Calls), call)
	out.Names = append(slices.Clip(n.Names), paddedName)
	p, from, to := projectFirst(&out, plan.Width(&out)), len(fields), plan.Width(out.Input)
	p.Exprs, p.Names = slices.Delete(p.Exprs, from, to), slices.Delete(p.Names, from, to)
	p.Hide = slices.Delete(p.Hide, from, to)
	return p, nil
}

// paddedUnnest is withPadded for field i of a Flatten, which only unnest can give the type bpchar.
func (b *binder) paddedUnnest(n *plan.Flatten, i int) (plan.Node, error) {
	var call plan.SetCall
	end := 0
	for _, c := range n.Calls {
		if end <= i {
			call = c
		}
		end += c.Width
	}
	call.Args = []expr.Expr{b.padded(call.Args[0])}
	out := *n
	out.Calls = append(slices.Clip(n.Calls), call)
	out.Fields = slices.Insert(slices.Clone(n.Fields), end, n.Fields[i])
	padded, err := b.padNode(&out)
	if err != nil {
		return nil, err
	}
	return moveLast(padded, plan.Width(n.Input)+end), nil
}

// storedTypes gives the visible columns of a query the types that they have in the new relation r.
// A bpchar is stored as text, so it must have no trailing spaces. A view that is replaced keeps its
// text columns, because earlier protocol versions inferred text for more expressions. A plain view
// likewise keeps a time without the precision 6, which they dropped.
func (b *binder) storedTypes(n plan.Node, r *catalog.Relation) (plan.Node, error) {
	if b.rules.Has(legacy.CharBecomesText) {
		return n, nil
	}
	if s, ok := n.(*plan.Sort); ok {
		in, err := b.storedTypes(s.Input, r)
		if err != nil {
			return nil, err
		}
		return s.With([]plan.Node{in}), nil
	}
	var old []catalog.Column
	if replaced := b.catalog.ByID(r.ID); r.ID != 0 && replaced != nil {
		old = replaced.Columns
	}
	fields := n.Schema()
	var p *plan.Project
	for i, f := range fields {
		elem, plain := ElementOf(f.Type), withElement(f.Type, textType)
		length, padded := elem.Length()
		keeps := i < len(old) && old[i].Type == plain &&
			(padded || length > 0 || elem == value.UnboundedVarchar())
		if r.Kind == catalog.PlainView && i < len(old) && onlyRenames(old[i].Type, f.Type) &&
			elem == value.SixDigits(elem.Kind) {
			keeps, plain = true, old[i].Type
		}
		if f.Hidden || !keeps && (elem != value.UnboundedChar() || r.Kind == catalog.PlainView) {
			continue
		}
		if p == nil {
			p = editableProjection(n)
		}
		e := p.Exprs[i]
		if padded && (b.rules.Has(legacy.CharColumnsAreText) || !b.equal(b.padded(e), e)) {
			b.legacyStoredCharNotice(f.Name, plain.String())
			if err := b.refuseMisread(legacy.CharColumnsAreText, 0,
				"storing the char values of column "+txt.Quote(f.Name)+" as text is",
				"Cast the column to text, which drops trailing spaces, or to char(n)."); err != nil {
				return nil, err
			}
		}
		p.Exprs[i] = relabel(e, plain)
	}
	if p == nil {
		return n, nil
	}
	return p, nil
}
