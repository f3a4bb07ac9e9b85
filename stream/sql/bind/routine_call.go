package bind

import (
	"cmp"
	"slices"

	"github.com/multigres/multigres/go/common/parser/ast"

	"weir/protocol/feature"
	"weir/stream/catalog"
	"weir/stream/expr"
	"weir/stream/fn"
	"weir/stream/fn/volatile"
	"weir/stream/plan"
	"weir/stream/value"
)

// routineOf decodes the Routine of f.
func (b *binder) routineOf(f *catalog.Function) *catalog.Routine {
	b.Pay(f.RoutineBytes() / 8)
	return f.Routine()
}

// forArguments adapts the candidates of a call to its number of arguments, by repeating the element
// type of a VARIADIC parameter.
func forArguments(list []*catalog.Function, args []scalar) []*catalog.Function {
	if !slices.ContainsFunc(list, (*catalog.Function).IsVariadic) {
		return list
	}
	var fixed, expanded []*catalog.Function
	for _, f := range list {
		last := len(f.Args) - 1
		if !f.IsVariadic() || len(args) <= last || args[len(args)-1].variadic {
			fixed = append(fixed, f)
			continue
		}
		g := *f
		element := catalog.Argument{Type: f.Args[last].Type.ElemType()}
		g.Args = slices.Concat(f.Args[:last], slices.Repeat([]catalog.Argument{element}, len(args)-last))
		g.SetDefaults(nil)
		if !slices.ContainsFunc(list, func(o *catalog.Function) bool {
			return o != f &&
				g.SameKinds(o)
		}) {
			expanded = append(expanded, &g)
		}
	}
	return append(fixed, expanded...)
}

// packVariadic undoes forArguments for the chosen candidate, and collects its last arguments in an
// array.
func (b *binder) packVariadic(f *catalog.Function, args []scalar, c *exprContext) (
	*catalog.Function, []scalar, error,
) {
	declared := b.catalog.FunctionByID(f.ID)
	if !f.IsVariadic() || declared == f {
		return f, args, nil
	}
	last := len(declared.Args) - 1
	elements := ast.NewNodeList()
	for _, a := range args[last:] {
		elements.Append(operandOf(a))
	}
	array, err := b.array(&ast.ArrayExpr{Elements: elements}, &declared.Args[last].Type, c)
	return declared, append(args[:last:last], array), err
}

// operandOf returns a syntax node that stands for a bound expression.
func operandOf(s scalar) ast.Node { return &boundOperand{ast.NewA_Const(nil, s.at), s} }

// resolveRoutine resolves a call among user-defined routines and functions of any kind.
func (b *binder) resolveRoutine(call *ast.FuncCall, c *exprContext) (
	f *catalog.Function, args []scalar, err error,
) {
	call = b.withoutRegclassCasts(call)
	plain := *call
	plain.FuncVariadic = false
	in, schema, name := b.calledIn(call)
	list, err := b.positional(call, name)
	if err = cmp.Or(err, b.checkPlainCall(&plain)); err != nil {
		return nil, nil, err
	}
	if args, err = b.exprs(list, c); err != nil {
		return nil, nil, err
	}
	if call.FuncVariadic {
		args[len(args)-1].variadic = true
	}
	if in != nil {
		f, err = b.namedOverload(call, b.candidates(in, schema, name), args)
	}
	if err == nil && f == nil {
		err = b.noFunction(call, args)
	}
	if err != nil {
		return nil, nil, err
	}
	b.noteBinding(catalog.ClassFunction, schema, name, f.ID)
	return b.packVariadic(f, args, c)
}

// interpretedCall binds a call of a routine that runs in a transaction. result overrides its type
// unless that is noType.
func (b *binder) interpretedCall(
	at int, f *catalog.Function, args []scalar, result value.Type, c *exprContext,
) (*expr.Call, error) {
	r := b.routineOf(f)
	switch {
	case r.Returns == catalog.ReturnsTrigger:
		return nil, b.errorf(at, stateUnsupported, "trigger functions can only be called as triggers")
	case r.Returns == catalog.ReturnsRecord && result == noType:
		return nil, b.errorf(at, stateSyntax,
			"a column definition list is required for functions returning \"record\"")
	}
	if b.needsComputation(f, c) { // it returns a set
		_, err := b.inlineLate(at, f, args, c)
		return nil, err
	}
	if err := b.checkRoutinePlace(at, f.Name, c); err != nil {
		return nil, err
	}
	args, err := b.withDefaults(at, f, args, len(f.Args), c)
	if err == nil && result == noType {
		result, err = b.currentType(f.Result, r.ResultOf)
	}
	if err = cmp.Or(err, b.checkCollation(f, args)); err != nil {
		return nil, err
	}
	var list []expr.Expr
	for i, k := range r.Passed(f) {
		p := r.Parameters[k]
		t, err := b.currentType(p.Type, p.Of)
		e := expr.Expr(expr.Const{T: t})
		if err == nil && p.Mode.Input() {
			if e, err = b.coerceImplicit(args[i], t); err == nil {
				e, err = b.checkDomains(e, p.Of)
			}
		}
		if list = append(list, e); err != nil {
			return nil, err
		}
	}
	b.callsUDF, b.hasVolatile = true, true
	return routineCall(f.ID, result, list...), nil
}

// routineCall returns the call of a user's routine or a built-in one.
func routineCall(id uint32, result value.Type, args ...expr.Expr) *expr.Call {
	head := []expr.Expr{number(int64(id)), expr.Const{T: result}}
	return &expr.Call{Fn: volatile.Routine, Args: append(head, args...), T: result}
}

// checkRoutinePlace rejects the call of a routine where no transaction can run it.
func (b *binder) checkRoutinePlace(at int, name string, c *exprContext) error {
	if (!b.inView || b.inPlainView) && !b.forProof && !c.noTime {
		return nil
	}
	return b.unsupported(at, "calling "+name+" in "+b.placeOf(c)+" is",
		"Only a function that computes a value from its arguments can be called here.")
}

func (b *binder) placeOf(c *exprContext) string {
	switch {
	case b.inView && !b.inPlainView:
		return "a materialized view"
	case b.forProof:
		return "a proof"
	}
	return c.clause
}

// builtinRoutineCall binds the built-in functions that need the transaction's routines.
func (b *binder) builtinRoutineCall(f *ast.FuncCall, name string, c *exprContext) (
	_ scalar, ok bool, _ error,
) {
	if typ := b.identifierCall(f); typ != "" {
		s, err := b.identifier(typ, f.Args.Items[0], true, c)
		return s, true, err
	}
	if name == currentSchema && !HasItems(f.Args) {
		s, ok := b.homeSchema(f.Location())
		return s, ok, nil
	}
	if name != "pg_trigger_depth" || HasItems(f.Args) || !b.rules.Supports(feature.Triggers) {
		return scalar{}, false, nil
	}
	b.hasVolatile = true
	return scalar{expr: routineCall(catalog.TriggerDepthRoutine, int4Type), at: f.Location()}, true,
		b.checkRoutinePlace(f.Location(), name, c)
}

// callsRoutine reports whether a call names a user-defined function for which is holds.
func (b *binder) callsRoutine(f *ast.FuncCall, is func(*catalog.Function) bool) bool {
	if !b.rules.Supports(feature.Routines) || !b.catalog.HasFunctions() {
		return false
	}
	in, schema, name := b.calledIn(f)
	if in == nil || schema == "" && b.isBuiltin(name) {
		return false
	}
	defer func(callable []catalog.Name) { b.info.Callable = callable }(b.info.Callable)
	return slices.ContainsFunc(b.candidates(in, schema, name), is)
}

func returnsSet(f *catalog.Function) bool { return f.Kind() == catalog.SetFunction }

// callsScalarOrTable reports whether a call names both a scalar and a table function.
func (b *binder) callsScalarOrTable(f *ast.FuncCall) bool {
	scalar := func(g *catalog.Function) bool { return g.Kind() == catalog.ScalarFunction }
	return b.rules.Supports(feature.ScalarAndSetOverloads) &&
		b.callsKind(f, catalog.TableFunction) && b.callsRoutine(f, scalar)
}

// packedColumn is the column that unnestRows yields.
var packedColumn = []fn.SetColumn{{Name: "row", Type: value.Of(value.Bytea)}}

// unnestRows returns the set-returning call that yields the packed rows of a routine.
func (b *binder) unnestRows(call *expr.Call, at int) (plan.SetCall, error) {
	rows := &expr.Call{
		Fn: volatile.RoutineRows, Args: call.Args,
		T: value.ArrayOf(value.Of(value.Bytea)),
	}
	set, _, err := b.resolveSet("unnest", []scalar{{expr: rows, at: at}}, at)
	return set, err
}

// unpackRow returns the value of type t in an element that unnestRows yields.
func (b *binder) unpackRow(element expr.Expr, t value.Type) (expr.Expr, error) {
	packed, err := value.RecordOf([]value.Field{{Name: "row", Type: t}})
	if err != nil {
		return nil, err
	}
	row := &expr.Call{Fn: volatile.Unpack, Args: []expr.Expr{element}, T: packed}
	return &expr.Field{Arg: row, T: t}, nil
}

// setRoutineCall binds the call of a set-returning routine in a select list.
func (b *binder) setRoutineCall(call *ast.FuncCall, c *exprContext) (scalar, error) {
	at := call.Location()
	overloads := b.rules.Supports(feature.ScalarAndSetOverloads)
	if c.sets == nil && !overloads {
		return scalar{}, b.noSetHere(at, c)
	}
	f, args, err := b.resolveRoutine(call, c)
	if err == nil && overloads && f.Kind() == catalog.ScalarFunction {
		_, schema, name := b.calledIn(call)
		return b.callUDF(at, schema, name, f, args, c)
	}
	if c.sets == nil {
		return scalar{}, cmp.Or(err, b.noSetHere(at, c))
	}
	if err == nil && !returnsSet(f) {
		err = b.wrongFunctionKind(at, f)
	}
	if err = cmp.Or(err, b.countFrom(1, at)); err != nil {
		return scalar{}, err
	}
	e, err := b.interpretedCall(at, f, args, noType, c)
	if err != nil {
		return scalar{}, err
	}
	set, err := b.unnestRows(e, at)
	if err != nil {
		return scalar{}, err
	}
	i := c.sets.add(setCall{function: set.Fn, args: set.Args, columns: packedColumn})
	row, err := b.unpackRow(c.sets.calls[i].scalar(0, at).expr, e.T)
	return scalar{expr: row, at: at}, err
}

// fromRoutine binds a routine in FROM. A row is expanded to its fields.
func (b *binder) fromRoutine(
	list *fromList, n *ast.RangeFunction, call *ast.FuncCall, left *scope,
) (*scope, error) {
	at, c := n.Location(), &exprContext{scope: &scope{outer: left}, clause: inFrom}
	f, args, err := b.resolveRoutine(call, c)
	if err = cmp.Or(err, b.countFrom(1, at)); err != nil {
		return nil, err
	}
	if f.Kind() == catalog.TableFunction { // an overload that is expanded
		return b.fromTableFunction(list, n, call, left)
	}
	declared, err := b.columnDefinitions(n, f)
	if err != nil {
		return nil, err
	}
	p, row, err := b.routineRows(at, f, args, declared, n.Ordinality, c)
	if err != nil {
		return nil, err
	}
	table := LastPart(call.Funcname)
	if n.Alias != nil {
		table = n.Alias.AliasName
	}
	for i, field := range row.Type().RecordFields() {
		b.PayExpr(row)
		p.Exprs = append(p.Exprs, &expr.Field{Arg: row, Index: i, T: field.Type})
		p.Names = append(p.Names, field.Name)
	}
	sole := row.Type().Kind != value.Record
	if sole {
		p.Exprs, p.Names = []expr.Expr{row}, []string{cmp.Or(b.outputName(f), table)}
	}
	if n.Ordinality {
		p.Exprs, p.Names = append(p.Exprs, ColumnAt(1, Int8Type)), append(p.Names, ordinality)
	}
	sc, err := b.addAliased(list, p, table, slices.Clone(p.Names), n.Alias, at)
	if err == nil && sole && !n.Ordinality {
		sc.cols[0].sole = true
	}
	return sc, err
}

// routineRows returns an empty projection over the rows of a call, and the value of each. Column 1
// of its input numbers them if numbered is set.
func (b *binder) routineRows(
	at int, f *catalog.Function, args []scalar, declared value.Type, numbered bool, c *exprContext,
) (*plan.Project, expr.Expr, error) {
	if f.Kind() != catalog.ScalarFunction && !returnsSet(f) {
		return nil, nil, b.wrongFunctionKind(at, f)
	}
	if !f.Interpreted() || !returnsSet(f) && b.needsComputation(f, c) {
		s, err := b.inline(at, f, args, c)
		if err != nil {
			return nil, nil, err
		}
		in := &plan.Project{
			Input: oneRow(), Exprs: []expr.Expr{s.expr, number(1)}, Names: []string{"row", ordinality},
		}
		return &plan.Project{Input: in}, ColumnAt(0, s.typ()), nil
	}
	e, err := b.interpretedCall(at, f, args, declared, c)
	if err != nil {
		return nil, nil, err
	}
	return b.rowsOfCall(e, numbered, at)
}

// rowsOfCall is routineRows for a call that has been bound.
func (b *binder) rowsOfCall(e *expr.Call, numbered bool, at int) (*plan.Project, expr.Expr, error) {
	set, err := b.unnestRows(e, at)
	if err != nil {
		return nil, nil, err
	}
	in := &plan.Flatten{
		Input: oneRow(), Calls: []plan.SetCall{set}, Ordinality: numbered,
		Fields: []plan.Field{{Name: "row", Type: packedColumn[0].Type}},
	}
	if numbered {
		in.Fields = append(in.Fields, plan.Field{Name: ordinality, Type: Int8Type})
	}
	row, err := b.unpackRow(ColumnAt(0, packedColumn[0].Type), e.T)
	return &plan.Project{Input: in}, row, err
}

// outputName returns the name of the only output parameter of a function, or "".
func (b *binder) outputName(f *catalog.Function) string {
	if r := b.routineOf(f); r != nil {
		for _, p := range r.Parameters {
			if p.Mode.Output() {
				return p.Name
			}
		}
	}
	return ""
}

// columnDefinitions returns the record type that f(...) AS t(a int, ...) declares, or noType.
func (b *binder) columnDefinitions(n *ast.RangeFunction, f *catalog.Function) (value.Type, error) {
	if !HasItems(n.ColDefList) {
		return noType, nil
	}
	if r := b.routineOf(f); r == nil || r.Returns != catalog.ReturnsRecord {
		return noType, b.errorf(n.Location(), stateSyntax,
			"a column definition list is only allowed for functions returning \"record\"")
	}
	var fields []value.Field
	for _, item := range n.ColDefList.Items {
		d := item.(*ast.ColumnDef)
		t, err := b.modifiedType(d.TypeName)
		if err != nil {
			return noType, err
		}
		domain := b.domainNamed(d.TypeName)
		fields = append(fields, value.Field{Name: d.Colname, Type: t.Type, Domain: domain})
	}
	return b.recordOf(fields)
}

func (b *binder) recordOf(fields []value.Field) (value.Type, error) {
	b.Pay(columnTicks * len(fields))
	t, err := value.RecordOf(fields)
	if err != nil {
		return noType, err
	}
	return t, nil
}
