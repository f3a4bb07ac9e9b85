package bind

import (
	"strconv"
	"strings"

	"github.com/multigres/multigres/go/common/parser/ast"

	"weir/protocol"
	"weir/protocol/feature"
	"weir/stream/catalog"
	"weir/stream/expr"
	"weir/stream/plan"
	"weir/stream/sql/statement"
	"weir/stream/value"
)

// callsUserProcedure reports whether CALL means a procedure of the catalog. Unless it names a
// schema other than public, a built-in procedure that takes so many arguments has precedence, so
// that nobody can capture another's votes.
func (b *binder) callsUserProcedure(call *ast.FuncCall) (bool, error) {
	in, schema, name := b.calledIn(call)
	if !b.rules.Supports(feature.Routines) || in == nil {
		return false, nil
	}
	if p := procedures[name]; !p.takes(len(Items(call.Args))) || !b.rules.Supports(p.since) ||
		schema != "" && schema != catalog.PublicName {
		return len(b.candidates(in, schema, name)) > 0, nil
	}
	for _, f := range b.candidates(in, schema, name) {
		if f.Kind() == catalog.Procedure && f.Required() <= len(Items(call.Args)) &&
			len(Items(call.Args)) <= len(f.Args) && (f.Owner == b.opts.Role || name == "transfer") {
			if schema != "" {
				return true, nil
			}
			e := b.errorf(call.Location(), "42725", "procedure %s is not unique", name)
			e.Hint = "Write " + b.catalog.SchemaName(f.Schema) + "." + name + ", or pg_catalog." + name +
				" for the built-in procedure."
			return false, e
		}
	}
	return false, nil
}

// takes reports whether p is a built-in procedure that accepts n arguments.
func (p procedure) takes(n int) bool {
	return p.parameters != nil && len(p.parameters)-p.optional <= n &&
		n <= len(p.parameters)+len(p.added)
}

// callUserProcedure binds CALL of a procedure of the catalog.
func (b *binder) callUserProcedure(call *ast.FuncCall) (statement.Statement, error) {
	at, c := call.Location(), &exprContext{scope: &scope{}, clause: "CALL argument"}
	f, args, err := b.resolveRoutine(call, c)
	if err != nil {
		e := *b.asError(err)
		parts, _ := NameParts(call.Funcname)
		if rest := strings.TrimPrefix(e.Message, "function"); e.SQLState == stateNoFunction &&
			strings.HasPrefix(rest, " "+strings.Join(parts, ".")) {
			e.Message, e.Hint = "procedure"+rest, "No procedure matches the given name and argument types."
		}
		return nil, &e
	}
	if f.Kind() != catalog.Procedure {
		e := b.errorf(at, stateWrongObject, "%s is not a procedure", f.Signature())
		e.Hint = "To call a function, use SELECT."
		return nil, e
	}
	e, err := b.interpretedCall(at, f, args, noType, c)
	if err != nil {
		return nil, err
	}
	st := &statement.Select{Command: "CALL"}
	for i, p := range b.routineOf(f).Parameters {
		if !p.Mode.Output() {
			continue
		}
		field := e.T.RecordFields()[len(st.Columns)]
		if b.routine != nil && !b.routine.Dynamic { // see plpgsql.ArgumentPart
			if field.Name, err = b.outputArgument(call, i, p.Name); err != nil {
				return nil, err
			}
		}
		st.Columns = append(st.Columns, plan.Field{Name: field.Name, Type: field.Type})
	}
	if st.Plan, err = b.resolvePadding(projectOne(e)); err != nil {
		return nil, err
	}
	return st, b.checkPlan(st.Plan)
}

// outputArgument returns the position at which a routine's CALL passes output parameter i.
func (b *binder) outputArgument(call *ast.FuncCall, i int, name string) (string, error) {
	for position, n := range Items(call.Args) {
		named, ok := n.(*ast.NamedArgExpr)
		if ok && named.Name != name || !ok && position != i {
			continue
		}
		if ok {
			n = named.Arg
		}
		var parts []string
		switch ref := n.(type) {
		case *ast.ParamRef:
			parts = []string{"$" + strconv.Itoa(ref.Number)}
		case *ast.ColumnRef:
			if splitSubscripts(ref) == nil {
				parts, _ = NameParts(ref.Fields)
			}
		}
		if v, used := b.lookupVariable(parts); used > 0 && b.routine.unit.Variables[v].Constant {
			return "", b.errorf(0, "22005", "variable %q is declared CONSTANT", parts[used-1])
		} else if used > 0 && used >= len(parts)-1 {
			return strconv.Itoa(position), nil
		}
	}
	return "", b.errorf(call.Location(), stateSyntax, "procedure parameter %q is an output parameter "+
		"but corresponding argument is not writable", name)
}

// doBlock binds DO.
func (b *binder) doBlock(s *ast.DoStmt) (statement.Statement, error) {
	r := DoRoutine("", b.rules)
	for _, n := range Items(s.Args) {
		if d := n.(*ast.DefElem); d.Defname == "as" {
			r.Source, _ = settingText(d.Arg)
		} else if language, _ := settingText(d.Arg); language != catalog.PLpgSQL {
			return nil, b.noLanguage(language)
		}
	}
	if _, err := b.compileBody(&catalog.Function{}, r); err != nil {
		return nil, err
	}
	b.hasVolatile, b.info.Sets = true, r.Writes || b.reachesWrite(nil, r.Names)
	source := expr.Const{D: value.NewText(r.Source), T: textType}
	return &statement.Select{
		Command: "DO", Plan: projectOne(routineCall(catalog.DoRoutine, textType, source)),
	}, nil
}

// DoRoutine returns the routine that a DO block is.
func DoRoutine(source string, rules protocol.Rules) *catalog.Routine {
	return &catalog.Routine{
		Language: catalog.PLpgSQL, Source: source, Returns: catalog.ReturnsVoid, Volatility: "volatile",
		Dynamic: rules.Supports(feature.DynamicExecute),
	}
}
