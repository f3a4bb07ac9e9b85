package call

import (
	"github.com/multigres/multigres/go/common/parser/ast"

	"weir/internal/canon"
	"weir/internal/invariant"
	"weir/stream/catalog"
	"weir/stream/expr"
	"weir/stream/fn/library"
	"weir/stream/plan"
	"weir/stream/sql/expression"
	"weir/stream/sql/parse"
	"weir/stream/sql/scope"
)

// A user-defined aggregate is an expression over built-in aggregates. A call adds those to its
// query block, so views retract rows from it as they do from any other aggregate.

// EncodeAggregate returns the Body of an aggregate. In root, column i is the result of call i. In
// the calls, column i is argument i.
func EncodeAggregate(root expr.Expr, calls []expression.AggCall) []byte {
	add := func(b []byte, e expr.Expr) []byte {
		if e == nil {
			return canon.AppendString(b, "")
		}
		return canon.AppendString(b, expr.AppendExpr(nil, e))
	}
	b := canon.AppendUvarint(add(nil, root), uint64(len(calls)))
	for _, c := range calls {
		b = canon.AppendString(append(b, byte(c.Func)), c.Name)
		b = canon.AppendBool(canon.AppendBool(b, c.Distinct), c.Direct)
		for _, e := range []expr.Expr{expr.Const{T: c.Type}, c.Arg, c.Extra, c.Filter} {
			b = add(b, e)
		}
		b = canon.AppendUvarint(b, uint64(len(c.Order)))
		for _, o := range c.Order {
			b = canon.AppendBool(canon.AppendBool(add(b, o.Expr), o.Desc), o.NullsFirst)
		}
	}
	return b
}

// decodeAggregate reverses EncodeAggregate for one call of f.
func (b *Binder) decodeAggregate(at int, f *catalog.Function, c *expression.Context) (
	root expr.Expr, calls []expression.AggCall, err error,
) {
	rd := canon.NewReader(f.Body)
	next := func() (e expr.Expr) {
		if code := rd.Bytes(); len(code) > 0 && err == nil {
			e, err = b.instantiate(at, f, code, c)
		}
		return e
	}
	root = next()
	for range rd.Count() {
		call := expression.AggCall{
			Func: plan.AggFunc(rd.Byte()), Name: rd.String(), Distinct: rd.Bool(), Direct: rd.Bool(),
			Type: b.StoredExpr(rd.Bytes()).Type(), Arg: next(), Extra: next(), Filter: next(), At: at,
		}
		for range rd.Count() {
			call.Order = append(call.Order,
				expression.OrderExpr{Expr: next(), Desc: rd.Bool(), NullsFirst: rd.Bool()})
		}
		calls = append(calls, call)
	}
	invariant.Check(rd.Close() == nil, "the body of aggregate %s does not decode", f.Name)
	return root, calls, err
}

// userAggregate binds a call of a user-defined aggregate, with or without OVER.
func (b *Binder) userAggregate(f *ast.FuncCall, c *expression.Context) (scope.Scalar, error) {
	at := f.Location()
	inner, err := b.userAggregateContext(f, c)
	if err != nil {
		return scope.Scalar{}, err
	}
	fn, args, err := b.ResolveKind(f, catalog.AggregateFunction, inner)
	if err != nil {
		return scope.Scalar{}, err
	}
	filter, err := b.rowFilter(f, fn, args, inner)
	if err != nil {
		return scope.Scalar{}, err
	}
	root, calls, err := b.decodeAggregate(at, fn, c)
	if err != nil {
		return scope.Scalar{}, err
	}
	with, all := make([]expr.Expr, len(args)), expression.AggCall{Filter: filter}
	for i, a := range args {
		with[i], all.Order = a.Expr, append(all.Order, expression.OrderExpr{Expr: a.Expr})
	}
	if f.Over == nil && len(b.Enclosing) > 0 && b.ownerOf(&all, c.Scope.Space) >= 0 {
		return scope.Scalar{}, b.Unsupported(at, "aggregate "+fn.Name+" of an outer query is",
			"Compute it in the outer query.")
	}
	var w *expression.BoundWindow
	if f.Over != nil {
		if w, err = b.Window(f.Over, c.Windows, inner); err != nil {
			return scope.Scalar{}, err
		}
	}
	results := make([]expr.Expr, len(calls))
	for i, call := range calls {
		if err := b.specialize(&call, with, filter); err != nil {
			return scope.Scalar{}, err
		}
		if f.Over == nil {
			results[i] = scope.ColumnAt(scope.AggBase+c.Aggregates.Add(call), call.Type)
		} else if results[i], err = b.overPart(f, call, w, c); err != nil {
			return scope.Scalar{}, err
		}
	}
	return scope.Scalar{Expr: b.Substitute(root, results), At: at}, nil
}

// userAggregateContext checks the place and the syntax of a call, and returns the context of its
// arguments.
func (b *Binder) userAggregateContext(
	f *ast.FuncCall, c *expression.Context,
) (*expression.Context, error) {
	at, name := f.Location(), scope.LastPart(f.Funcname)
	switch {
	case f.AggDistinct:
		return nil, b.Unsupported(at, "DISTINCT in a user-defined aggregate is",
			"Remove the duplicates in a subquery, or write DISTINCT in the body of "+name+".")
	case f.AggWithinGroup || scope.HasItems(f.AggOrder):
		return nil, b.Unsupported(at, "ORDER BY in a user-defined aggregate is",
			"Pass the sort key as an argument, and write ORDER BY in the body of "+name+".")
	case f.FuncVariadic:
		return nil, b.Unsupported(at, "VARIADIC is", "")
	case c.Match != nil:
		return nil, b.Unsupported(at, "a user-defined aggregate in MATCH_RECOGNIZE is", "")
	case f.Over == nil:
		return &expression.Context{
			Scope: c.Scope, Clause: "an aggregate", InAggregate: true, Seen: c.Seen,
		}, b.aggregateAllowed(at, "aggregate functions are", c)
	case c.Windows == nil:
		return nil, b.noWindowHere(at, c)
	}
	return &expression.Context{
		Scope: c.Scope, Clause: "OVER", Aggregates: c.Aggregates, InOver: true, Seen: c.Seen,
	}, nil
}

// rowFilter returns the condition for the rows that a call aggregates, or nil for all rows. A
// strict aggregate ignores rows with a NULL argument.
func (b *Binder) rowFilter(
	f *ast.FuncCall, fn *catalog.Function, args []scope.Scalar, inner *expression.Context,
) (filter expr.Expr, err error) {
	if !parse.IsNil(f.AggFilter) {
		c := *inner
		c.Clause = "FILTER"
		if filter, err = b.Condition(f.AggFilter, &c); err != nil {
			return nil, err
		}
		if expr.Draws(filter) {
			return nil, b.Unsupported(f.Location(), "a volatile FILTER of "+fn.Name+" is",
				"Compute it in a subquery in FROM.")
		}
	}
	if !fn.Strict || len(args) == 0 {
		return filter, nil
	}
	known, err := b.AllKnown(args)
	return andThen(filter, known), err
}

// AllKnown returns the condition that no argument is NULL.
func (b *Binder) AllKnown(args []scope.Scalar) (expr.Expr, error) {
	var known []expr.Expr
	for _, a := range args {
		s, err := b.Apply(a.At, "is_not_null", a)
		if err != nil {
			return nil, err
		}
		known = append(known, s.Expr)
	}
	return scope.AllOf(known), nil
}

// andThen returns the conjunction of two conditions, of which the second can fail only for rows
// that satisfy the first. Either may be nil.
func andThen(first, second expr.Expr) expr.Expr {
	switch {
	case first == nil:
		return second
	case second == nil:
		return first
	case expr.CanFail(second):
		return &expr.Case{Whens: []expr.Expr{first}, Thens: []expr.Expr{second}, T: scope.BoolType}
	}
	return scope.AllOf([]expr.Expr{first, second})
}

// specialize substitutes the arguments and the filter of a call into an aggregate of its body.
func (b *Binder) specialize(call *expression.AggCall, with []expr.Expr, filter expr.Expr) error {
	var err error
	call.Each(func(e *expr.Expr) {
		if err == nil {
			err = b.countUses(call.At, *e, with, false)
		}
		if err == nil {
			*e = b.Substitute(*e, with)
		}
	})
	if err != nil || filter == nil {
		return err
	}
	call.Filter = andThen(filter, call.Filter)
	call.Guard()
	call.Each(func(e *expr.Expr) {
		if err == nil {
			err = b.CountRepeat(scope.Scalar{Expr: *e, At: call.At})
		}
	})
	return err
}

// overPart adds one aggregate of the body as a window function, and returns its result.
func (b *Binder) overPart(
	f *ast.FuncCall, agg expression.AggCall, w *expression.BoundWindow, c *expression.Context,
) (expr.Expr, error) {
	if agg.Distinct || len(agg.Order) > 0 {
		return nil, b.Unsupported(f.Location(), "OVER for aggregate "+scope.LastPart(f.Funcname)+" is",
			"Its body has DISTINCT, ORDER BY or WITHIN GROUP, which window functions cannot have.")
	}
	for _, e := range w.Partition { // Spec encodes the window again
		b.PayExpr(e)
	}
	for _, o := range w.Order {
		b.PayExpr(o.Expr)
	}
	if library.AggregateNamed(agg.Name).OrderSensitive {
		agg.Order = w.Order
	}
	return scope.ColumnAt(scope.OverBase+c.Windows.Add(expression.WindowCall{
		Func: plan.OverAggregate, Name: agg.Name, Agg: agg, Type: agg.Type, Frame: w.Frame,
		Spec: c.Windows.Spec(w.WindowSpec),
	}), agg.Type), nil
}
