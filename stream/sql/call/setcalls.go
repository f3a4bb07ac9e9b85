package call

import (
	"slices"

	"github.com/multigres/multigres/go/common/parser/ast"

	"weir/stream/fn"
	"weir/stream/fn/library"
	"weir/stream/plan"
	"weir/stream/sql/expression"
	"weir/stream/sql/parse"
	"weir/stream/sql/scope"
	"weir/stream/value"
)

// setRecord returns the columns of a set-returning call as one record. The record is NULL once this
// call has run out of rows while other calls continue. The first column indicates that, since it is
// never NULL otherwise.
func (b *Binder) setRecord(call *expression.SetCall, at int) (scope.Scalar, error) {
	var fields []scope.Scalar
	var names []string
	for i, col := range call.Columns {
		fields = append(fields, call.Scalar(i, at))
		names = append(names, col.Name)
	}
	s, err := b.Record(fields, names, at)
	if err != nil {
		return scope.Scalar{}, err
	}
	s.Expr = scope.UnlessNull(fields[0].Expr, s.Expr)
	return s, nil
}

// SetCall binds a set-returning function in an expression. The result is its only column, or a
// record if it has several.
func (b *Binder) SetCall(f *ast.FuncCall, c *expression.Context) (scope.Scalar, error) {
	call, err := b.CollectSet(f, c)
	if err != nil {
		return scope.Scalar{}, err
	}
	if len(call.Columns) != 1 {
		return b.setRecord(call, f.Location())
	}
	return call.Scalar(0, f.Location()), nil
}

// CollectSet binds a call of a set-returning function and adds it to c.Sets.
func (b *Binder) CollectSet(f *ast.FuncCall, c *expression.Context) (*expression.SetCall, error) {
	if c.Sets == nil {
		return nil, b.noSetHere(f.Location(), c)
	}
	if err := b.CheckPlainCall(f); err != nil {
		return nil, err
	}
	if err := b.CountFrom(1, f.Location()); err != nil {
		return nil, err
	}
	args, err := b.Exprs(f.Args, c)
	if err != nil {
		return nil, err
	}
	call, cols, err := b.ResolveSetCall(f, args)
	if err != nil {
		return nil, err
	}
	if len(cols) == 1 {
		cols[0].Name = scope.CalledName(f)
	}
	i := c.Sets.Add(expression.SetCall{Func: call.Fn, Args: call.Args, Columns: cols})
	return &c.Sets.Calls[i], nil
}

// SetField binds (f(x)).name, where f is a set-returning function with several columns. ok is false
// for other expressions.
func (b *Binder) SetField(
	e *ast.A_Indirection, c *expression.Context,
) (s scope.Scalar, ok bool, err error) {
	f := b.SetCallIn(e)
	if f == nil || len(e.Indirection.Items) != 1 {
		return scope.Scalar{}, false, nil
	}
	name, isName := e.Indirection.Items[0].(*ast.String)
	if !isName {
		return scope.Scalar{}, false, nil
	}
	call, err := b.CollectSet(f, c)
	if err != nil {
		return scope.Scalar{}, true, err
	}
	if len(call.Columns) == 1 {
		return scope.Scalar{}, true, b.Errorf(e.Location(), scope.StateWrongObject,
			"column notation .%s applied to type %s, which is not a composite type", name.SVal,
			call.Columns[0].Type)
	}
	for i, col := range call.Columns {
		if col.Name == name.SVal {
			return call.Scalar(i, e.Location()), true, nil
		}
	}
	return scope.Scalar{}, true, b.Errorf(e.Location(), scope.StateNoColumn,
		"column %q not found in data type of %s", name.SVal, scope.LastPart(f.Funcname))
}

// SetCallIn returns the operand of an indirection if it is a call of a set-returning function, and
// nil otherwise.
func (b *Binder) SetCallIn(e *ast.A_Indirection) *ast.FuncCall {
	f, ok := scope.StripParens(e.Arg).(*ast.FuncCall)
	if !ok || !b.IsSet(f) {
		return nil
	}
	return f
}

const setHint = "You might be able to move the set-returning function into a LATERAL FROM item."

// setClauseNames maps clauses that forbid set-returning functions to their names in PostgreSQL's
// messages.
var setClauseNames = map[string]string{
	"CHECK": "check constraints", "DEFAULT": "DEFAULT expressions",
}

// noSetHere returns the error for a set-returning function in a context that does not allow one.
func (b *Binder) noSetHere(at int, c *expression.Context) error {
	var e *parse.Error
	switch {
	case c.NoSets != "":
		e = b.Errorf(at, scope.StateUnsupported, "set-returning functions are not allowed in %s",
			c.NoSets)
	case c.InOver:
		e = b.Errorf(at, scope.StateUnsupported,
			"window function calls cannot contain set-returning function calls")
	case c.InAggregate && c.Clause != "FILTER", c.Clause == "GROUPING":
		e = b.Errorf(at, scope.StateUnsupported,
			"aggregate function calls cannot contain set-returning function calls")
	case c.Clause == InFrom:
		return b.Errorf(at, scope.StateUnsupported,
			"set-returning functions must appear at top level of FROM")
	default:
		clause, ok := setClauseNames[c.Clause]
		if !ok {
			clause = clauseName(c.Clause)
		}
		return b.Errorf(at, scope.StateUnsupported, "set-returning functions are not allowed in %s",
			clause)
	}
	e.Hint = setHint
	return e
}

// ResolveSet resolves the overload of a set-returning function and coerces its arguments.
func (b *Binder) ResolveSet(
	name string, args []scope.Scalar, at int,
) (call plan.SetCall, cols []fn.SetColumn, err error) {
	if args, err = b.JSONToJSONB(args); err != nil {
		return call, nil, err
	}
	types := make([]value.Type, len(args))
	for i, a := range args {
		types[i] = a.Type()
	}
	fn, casts, cols, err := library.ResolveSet(name, types)
	if err != nil {
		e := b.AsError(err)
		e.Position = b.Raw.Position(at)
		e.Hint = "No function matches the given name and argument types. " +
			"You might need to add explicit type casts."
		return call, nil, e
	}
	if name == "unnest" && b.Options.ExactValues && types[0].HasChar() {
		cols[0].Type, casts = types[0].ElemType(), types
	}
	if b.Options.EnumOrder && name == "unnest" && plan.HasEnum(types[0]) {
		cols[0].Type = types[0].ElemType()
	}
	if name == "unnest" && b.Options.ExactValues && types[0].ElemType().Read() {
		cols[0].Type = types[0].ElemType()
	}
	if err := b.RejectCollation(name, args); err != nil {
		return call, nil, err
	}
	collation, _ := b.CommonCollation(types, at) // only "C" is left
	cols = slices.Clone(cols)
	for i := range cols {
		cols[i].Type = scope.CollatedType(cols[i].Type, collation)
	}
	call.Fn, call.Width = b.SetVariant(fn, slices.Concat(casts, types)...), len(cols)
	for i, a := range args {
		e, err := b.CoerceImplicit(a, casts[i])
		if err != nil {
			return call, nil, err
		}
		call.Args = append(call.Args, e)
	}
	return b.LocalizeSet(call), cols, nil
}

// CheckPlainCall rejects VARIADIC and the syntax that only aggregates and window functions allow.
func (b *Binder) CheckPlainCall(f *ast.FuncCall) error {
	parts, _ := scope.NameParts(f.Funcname)
	name := parts[len(parts)-1]
	if f.Over != nil || f.AggDistinct || f.AggStar || f.AggFilter != nil ||
		scope.HasItems(f.AggOrder) {
		return b.Errorf(f.Location(), scope.StateWrongObject, "%s is not an aggregate function", name)
	}
	if f.FuncVariadic {
		return b.Unsupported(f.Location(), "VARIADIC is", "")
	}
	return nil
}

// InFrom is the clause name for the arguments of a function in FROM.
const InFrom = "function in FROM"
