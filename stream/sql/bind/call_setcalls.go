package bind

import (
	"slices"

	"github.com/multigres/multigres/go/common/parser/ast"

	"weir/protocol/legacy"
	"weir/stream/fn"
	"weir/stream/fn/library"
	"weir/stream/plan"
	"weir/stream/sql/parse"
	"weir/stream/value"
)

// setRecord returns the columns of a set-returning call as one record. The record is NULL once this
// call has run out of rows while other calls continue. The first column indicates that, since it is
// never NULL otherwise.
func (b *binder) setRecord(call *setCall, at int) (scalar, error) {
	var fields []scalar
	var names []string
	for i, col := range call.columns {
		fields = append(fields, call.scalar(i, at))
		names = append(names, col.Name)
	}
	s, err := b.record(fields, names, at)
	if err != nil {
		return scalar{}, err
	}
	s.expr = unlessNull(fields[0].expr, s.expr)
	return s, nil
}

// setCall binds a set-returning function in an expression. The result is its only column, or a
// record if it has several.
func (b *binder) setCall(f *ast.FuncCall, c *exprContext) (scalar, error) {
	call, err := b.collectSet(f, c)
	if err != nil {
		return scalar{}, err
	}
	if len(call.columns) != 1 {
		return b.setRecord(call, f.Location())
	}
	return call.scalar(0, f.Location()), nil
}

// collectSet binds a call of a set-returning function and adds it to c.Sets.
func (b *binder) collectSet(f *ast.FuncCall, c *exprContext) (*setCall, error) {
	if c.sets == nil {
		return nil, b.noSetHere(f.Location(), c)
	}
	if err := b.checkPlainCall(f); err != nil {
		return nil, err
	}
	if err := b.countFrom(1, f.Location()); err != nil {
		return nil, err
	}
	args, err := b.setArguments(f, c)
	if err != nil {
		return nil, err
	}
	call, cols, err := b.resolveSetCall(f, args)
	if err != nil {
		return nil, err
	}
	if len(cols) == 1 {
		cols[0].Name = calledName(f)
	}
	i := c.sets.add(setCall{function: call.Fn, args: call.Args, columns: cols})
	return &c.sets.calls[i], nil
}

// setField binds (f(x)).name, where f is a set-returning function with several columns. ok is false
// for other expressions.
func (b *binder) setField(
	e *ast.A_Indirection, c *exprContext,
) (s scalar, ok bool, err error) {
	f := b.setCallIn(e)
	if f == nil || len(e.Indirection.Items) != 1 {
		return scalar{}, false, nil
	}
	name, isName := e.Indirection.Items[0].(*ast.String)
	if !isName {
		return scalar{}, false, nil
	}
	call, err := b.collectSet(f, c)
	if err != nil {
		return scalar{}, true, err
	}
	if len(call.columns) == 1 && call.columns[0].Type.Kind == value.Record {
		s, err = b.field(call.scalar(0, e.Location()), name.SVal, e.Location())
		return s, true, err
	}
	if len(call.columns) == 1 {
		return scalar{}, true, b.errorf(e.Location(), stateWrongObject,
			"column notation .%s applied to type %s, which is not a composite type", name.SVal,
			call.columns[0].Type)
	}
	for i, col := range call.columns {
		if col.Name == name.SVal {
			return call.scalar(i, e.Location()), true, nil
		}
	}
	return scalar{}, true, b.errorf(e.Location(), stateNoColumn,
		"column %q not found in data type of %s", name.SVal, LastPart(f.Funcname))
}

// setCallIn returns the operand of an indirection if it is a call of a set-returning function, and
// nil otherwise.
func (b *binder) setCallIn(e *ast.A_Indirection) *ast.FuncCall {
	f, ok := StripParens(e.Arg).(*ast.FuncCall)
	if !ok || !b.isSet(f) {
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
func (b *binder) noSetHere(at int, c *exprContext) error {
	var e *parse.Error
	switch {
	case c.noSets != "":
		e = b.errorf(at, stateUnsupported, "set-returning functions are not allowed in %s",
			c.noSets)
	case c.inOver:
		e = b.errorf(at, stateUnsupported,
			"window function calls cannot contain set-returning function calls")
	case c.inAggregate && c.clause != "FILTER", c.clause == "GROUPING":
		e = b.errorf(at, stateUnsupported,
			"aggregate function calls cannot contain set-returning function calls")
	case c.clause == inFrom:
		return b.errorf(at, stateUnsupported,
			"set-returning functions must appear at top level of FROM")
	default:
		clause, ok := setClauseNames[c.clause]
		if !ok {
			clause = clauseName(c.clause)
		}
		return b.errorf(at, stateUnsupported, "set-returning functions are not allowed in %s",
			clause)
	}
	e.Hint = setHint
	return e
}

// resolveSet resolves the overload of a set-returning function and coerces its arguments.
func (b *binder) resolveSet(
	name string, args []scalar, at int,
) (call plan.SetCall, cols []fn.SetColumn, err error) {
	if args, err = b.jsonToJSONB(args); err != nil {
		return call, nil, err
	}
	types := make([]value.Type, len(args))
	for i, a := range args {
		types[i] = a.typ()
	}
	fn, casts, cols, err := library.ResolveSet(name, types)
	if err != nil {
		e := b.asError(err)
		e.Position = b.raw.Position(at)
		e.Hint = "No function matches the given name and argument types. " +
			"You might need to add explicit type casts."
		return call, nil, e
	}
	if name == "unnest" { // its overloads would return these elements as text
		switch t := types[0]; {
		case t.HasChar() && !b.rules.Has(legacy.CharBecomesText):
			cols[0].Type, casts = t.ElemType(), types
		case plan.HasEnum(t) && !b.rules.Has(legacy.EnumsSortAsText),
			!b.rules.Has(legacy.TextBackedBecomesText) && t.ElemType().Read():
			cols[0].Type = t.ElemType()
		}
	}
	if err := b.rejectCollation(name, args); err != nil {
		return call, nil, err
	}
	collation, _ := b.commonCollation(types, at) // only "C" is left
	cols = slices.Clone(cols)
	for i := range cols {
		cols[i].Type = collatedType(cols[i].Type, collation)
	}
	call.Fn, call.Width = b.setVariant(fn, slices.Concat(casts, types)...), len(cols)
	for i, a := range args {
		e, err := b.coerceImplicit(a, casts[i])
		if err != nil {
			return call, nil, err
		}
		call.Args = append(call.Args, e)
	}
	call.Fn = b.extendSet(call.Fn, call.Args)
	b.checkPath(string(fn), call.Args)
	return b.localizeSet(call), cols, nil
}

// checkPlainCall rejects VARIADIC and the syntax that only aggregates and window functions allow.
func (b *binder) checkPlainCall(f *ast.FuncCall) error {
	parts, _ := NameParts(f.Funcname)
	name := parts[len(parts)-1]
	if f.Over != nil || f.AggDistinct || f.AggStar || f.AggFilter != nil ||
		HasItems(f.AggOrder) {
		return b.errorf(f.Location(), stateWrongObject, "%s is not an aggregate function", name)
	}
	if f.FuncVariadic {
		return b.unsupported(f.Location(), "VARIADIC is", "Pass the elements as separate arguments.")
	}
	return nil
}

// inFrom is the clause name for the arguments of a function in FROM.
const inFrom = "function in FROM"
