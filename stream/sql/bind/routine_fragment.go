package bind

import (
	"cmp"
	"slices"
	"strconv"

	"github.com/multigres/multigres/go/common/parser/ast"

	"weir/protocol/feature"
	"weir/protocol/legacy"
	"weir/stream/catalog"
	"weir/stream/expr"
	"weir/stream/plan"
	"weir/stream/routine"
	"weir/stream/sql/parse"
	"weir/stream/sql/plpgsql"
	"weir/stream/sql/statement"
	"weir/stream/value"
)

// Fragment binds fragment i of a routine's body over the current types of its variables.
func Fragment(
	u *plpgsql.Unit, i int, in statement.Frame, cat *catalog.Catalog, opts statement.Options,
	rewriter func(plan.Node) plan.Node,
) (*statement.Fragment, error) {
	fr := &frame{Frame: in, unit: u, Fragment: &u.Fragments[i]}
	if fr.Dynamic {
		fr.Fragment = new(u.Fragments[i])
		fr.SQL = in.Text
	}
	raw, err := parseFragment(fr.Fragment, opts)
	if err != nil {
		return nil, err
	}
	out := &statement.Fragment{}
	bindWith := func(by func(*binder) error) error {
		st, err := bindBy(func(b *binder) (statement.Statement, error) {
			b.routine = fr
			if err := b.checkDynamic(); err != nil {
				return nil, err
			}
			if err := by(b); err != nil || out.Statement != nil && out.Expr == nil {
				return out.Statement, err
			}
			return &statement.Select{Plan: projectOne(out.Expr)}, nil
		}, raw, cat, opts, rewriter)
		if err == nil {
			role, settings := out.Role, out.ReadsSettings // of the query that the value comes from
			out.Info = *st.Common()
			out.Role, out.ReadsSettings = out.Role || role, out.ReadsSettings || settings
		}
		return err
	}
	evaluate := func(b *binder) (err error) {
		out.Expr, out.Type, err = b.fragmentValue()
		return err
	}
	// Most expressions need no plan. The attempt fails for subqueries, aggregates and sets.
	if fr.SQL == "" {
		err = bindWith(evaluate)
	} else if !isBareSelect(raw) || bindWith(evaluate) != nil {
		out.Expr = nil
		err = bindWith(func(b *binder) (err error) {
			if out.Statement, err = b.sessionCommand(); out.Statement != nil || err != nil {
				return err
			}
			if !takesVariables(raw.Tree) {
				b.routine = nil
			}
			if out.Statement, err = b.ignoringStorage(); err == nil {
				_, err = statement.RowType(out.Statement)
			}
			if err == nil && !b.rules.Has(legacy.RecordsLoseDomains) {
				out.Domains = b.resultDomains(out.Statement)
			}
			return err
		})
		if err == nil && fr.Use != plpgsql.Statement {
			if fr.query, _ = out.Statement.(*statement.Select); fr.query == nil {
				return nil, &parse.Error{SQLState: stateSyntax, Message: "an expression cannot have INTO"}
			}
			err = bindWith(evaluate)
		}
	}
	if fr.rebound != "" {
		return nil, changedSinceCreation(u.Function, fr.rebound)
	}
	slices.Sort(fr.uses)
	out.Uses = slices.Compact(fr.uses)
	return out, explainMissingCatalog(fr.explainMissingColumn(err))
}

func projectOne(e expr.Expr) plan.Node {
	return &plan.Project{Input: oneRow(), Exprs: []expr.Expr{e}, Names: []string{"value"}}
}

// expressionPrefix makes a query of an expression.
const expressionPrefix = "SELECT "

// parseFragment parses the SQL of a fragment, with an expression as a query.
func parseFragment(f *plpgsql.Fragment, opts statement.Options) (*parse.Raw, error) {
	if f.Use == plpgsql.Statement {
		return parseOne(f.SQL, opts)
	}
	return parseOne(expressionPrefix+cmp.Or(f.SQL, "NULL"), opts)
}

func parseOne(text string, opts statement.Options) (*parse.Raw, error) {
	raws, err := parse.ParseAs(text, parse.StoredSyntax(opts.Rules), opts.Meter)
	if err != nil {
		return nil, err
	}
	if len(raws) != 1 || raws[0].Settings != nil || raws[0].Clauses.AsOf != nil {
		return nil, notInRoutine()
	}
	return &raws[0], nil
}

func notInRoutine() error {
	return &parse.Error{
		SQLState: stateUnsupported,
		Message:  "SET STATEMENT, AS OF HEIGHT and statement sets are not supported in a routine",
	}
}

// firstTarget returns the first expression of a SELECT.
func firstTarget(raw *parse.Raw) ast.Node {
	return raw.Tree.(*ast.SelectStmt).TargetList.Items[0].(*ast.ResTarget).Val
}

// isBareSelect reports whether a statement is a SELECT with nothing but a select list.
func isBareSelect(raw *parse.Raw) bool {
	q, ok := raw.Tree.(*ast.SelectStmt)
	return ok && q.Op == ast.SETOP_NONE && q.WithClause == nil && q.IntoClause == nil &&
		q.DistinctClause == nil && !slices.ContainsFunc([]*ast.NodeList{
		q.FromClause, q.ValuesLists, q.GroupClause, q.SortClause, q.WindowClause, q.LockingClause,
	}, HasItems) && !slices.ContainsFunc([]ast.Node{
		q.WhereClause, q.HavingClause, q.LimitCount, q.LimitOffset,
	}, func(n ast.Node) bool { return !parse.IsNil(n) })
}

// takesVariables reports whether names in a statement can refer to variables. Those in definitions
// cannot.
func takesVariables(tree ast.Stmt) bool {
	switch s := tree.(type) {
	case *ast.SelectStmt, *ast.InsertStmt, *ast.UpdateStmt, *ast.DeleteStmt, *ast.MergeStmt,
		*ast.CallStmt:
		return true
	case *ast.CreateTableAsStmt:
		return s.ObjType != ast.OBJECT_MATVIEW
	}
	return false
}

// fragmentValue binds a fragment that needs no plan, or the conversion of its query's value.
func (b *binder) fragmentValue() (e expr.Expr, t routine.Type, err error) {
	c := &exprContext{scope: &scope{}, clause: "a routine"}
	if fr := b.routine; fr.Part.Argument() >= 0 && fr.argumentField() < 0 {
		s, err := b.defaultToText(fr.variable(fr.Target, 0)) // it keeps its value
		return s.expr, fr.typeOf(fr.Target), err
	}
	s, err := b.fragmentSource(c)
	if err != nil {
		return nil, t, err
	}
	switch fr := b.routine; fr.Use {
	case plpgsql.Statement:
		e = s.expr
	case plpgsql.Condition:
		e, err = b.convert(s, boolType)
	case plpgsql.Integer:
		e, err = b.convert(s, int4Type)
	case plpgsql.Output:
		e, err = b.outputText(s)
	case plpgsql.Array:
		if e = s.expr; s.typ().Kind != value.Array {
			err = b.errorf(0, stateMismatch, "FOREACH expression must yield an array, not type %s", s.typ())
		}
	default:
		e, t, err = b.assignVariable(s, c)
	}
	if err != nil {
		return nil, t, err
	}
	if t.Type = e.Type(); t.Kind == value.Null { // a record becomes unassigned
		return expr.Const{T: textType}, t, nil
	}
	n, err := b.resolvePadding(projectOne(e))
	if err != nil {
		return nil, t, err
	}
	e = n.Scalars()[0]
	return e, t, b.checkExpr(e, nil)
}

// fragmentSource binds the value of a fragment before its conversion.
func (b *binder) fragmentSource(c *exprContext) (scalar, error) {
	fr := b.routine
	var list []scalar
	switch {
	case fr.query != nil:
		for _, col := range fr.query.Columns {
			list = append(list, scalar{expr: fr.placeholder(len(fr.Types), col.Type)})
		}
	case fr.SQL == "" && fr.Source < 0:
		return scalar{expr: expr.Const{}}, nil
	case fr.SQL == "":
		return b.partOfVariable()
	case fr.Use == plpgsql.Statement:
		var names []string
		for _, n := range Items(b.raw.Tree.(*ast.SelectStmt).TargetList) {
			t := n.(*ast.ResTarget)
			fields, fieldNames, star, err := b.expandStar(t.Val, c)
			if !star {
				fields, fieldNames = make([]scalar, 1), []string{cmp.Or(t.Name, OutputName(t.Val))}
				fields[0], err = b.bindExpr(t.Val, c)
			}
			if list, names = append(list, fields...), append(names, fieldNames...); err != nil {
				return scalar{}, err
			}
		}
		s, err := b.record(list, names, 0)
		if err == nil && !b.rules.Has(legacy.RecordsLoseDomains) {
			err = keepFieldDomains(s.expr.(*expr.Row), list)
		}
		return s, err
	default:
		for _, n := range Items(b.raw.Tree.(*ast.SelectStmt).TargetList) {
			s, err := b.bindExpr(n.(*ast.ResTarget).Val, c)
			if list = append(list, s); err != nil {
				return scalar{}, err
			}
		}
	}
	if len(list) != 1 {
		return scalar{}, b.errorf(0, stateSyntax, "query returned %d columns", len(list))
	}
	return list[0], nil
}

// argumentField returns the field that a plpgsql.ArgumentPart selects, or -1.
func (fr *frame) argumentField() int {
	name := strconv.Itoa(fr.Part.Argument())
	return slices.IndexFunc(fr.typeOf(fr.Source).RecordFields(),
		func(f value.Field) bool { return f.Name == name })
}

// partOfVariable binds the value of a fragment that has a plpgsql.Part.
func (b *binder) partOfVariable() (scalar, error) {
	fr := b.routine
	s := fr.variable(fr.Source, 0)
	fields := s.typ().RecordFields()
	b.Pay(columnTicks * len(fields))
	index := int(fr.Part)
	switch toRow := fr.Path == "" && fr.isRow(fr.Target); {
	case fr.Part == plpgsql.Whole:
		return s, nil
	case fr.Part.Argument() >= 0:
		index = fr.argumentField()
	case s.typ().Kind != value.Record:
		return s, b.errorf(0, stateMismatch, "cannot assign non-composite value to a row variable")
	case index >= 0:
	case toRow && (fr.Part == plpgsql.Fitting || len(fields) != 1 ||
		fields[0].Type.Kind != value.Record):
		return s, nil
	case fr.Exact && len(fields) != 1:
		return s, b.resultMismatch(len(fields), 1)
	default:
		index = 0
	}
	if index >= len(fields) {
		return scalar{expr: expr.Const{}}, nil
	}
	return fieldAt(s, index, 0), nil
}

func (b *binder) resultMismatch(have, want int) error {
	e := b.errorf(0, stateMismatch, "structure of query does not match function result type")
	e.Detail = "Number of returned columns (" + strconv.Itoa(have) +
		") does not match expected column count (" + strconv.Itoa(want) + ")."
	return e
}

// assignVariable returns the value and the type of the fragment's target after s is assigned to it.
func (b *binder) assignVariable(s scalar, c *exprContext) (e expr.Expr, t routine.Type, err error) {
	fr := b.routine
	v := fr.unit.Variables[fr.Target]
	switch {
	case fr.Use == plpgsql.Declaration:
		if t, err = b.declaredVariableType(); err != nil {
			return nil, t, err
		}
	case !v.Dynamic || fr.Path != "":
		t = fr.typeOf(fr.Target)
	case v.Name == "" && !(fr.Exact && s.expr == expr.Const{}): // RETURN NULL fits any type
		s, err = b.defaultToText(s)
		return s.expr, t, err
	case s.typ().Kind == value.Record || s.expr == expr.Const{}:
		return s.expr, t, nil
	default:
		return nil, t, b.errorf(0, stateMismatch,
			"cannot assign non-composite value to a record variable")
	}
	if t.Kind == value.Null {
		return nil, t, b.notAssigned(fr.Target)
	}
	var path []ast.Node
	if fr.Path != "" {
		raw, err := parseOne("SELECT (0)"+fr.Path, b.opts)
		if err != nil {
			return nil, t, err
		}
		path = firstTarget(raw).(*ast.A_Indirection).Indirection.Items
	}
	if path == nil {
		e, err = b.convert(s, t.Type)
	} else {
		e, err = b.assignPath(fr.variable(fr.Target, 0), path, s, c)
	}
	if err == nil && t.Of == catalog.Regclass {
		return b.lookUp("regclass", e, false, textType), t, nil
	}
	if err == nil && (path == nil || b.checksWholeRow(t.Type)) {
		e, err = b.checkDomains(e, t.Of)
	}
	return e, t, err
}

// declaredVariableType resolves the type in a declaration.
func (b *binder) declaredVariableType() (t routine.Type, err error) {
	fr := b.routine
	if fr.Like == nil {
		raw, err := parseOne("SELECT CAST(NULL AS "+fr.TypeName+")", b.opts)
		if err != nil {
			return t, err
		}
		return b.variableType(firstTarget(raw).(*ast.TypeCast).TypeName)
	}
	if v, used := fr.Scope.Lookup(fr.Like, fr.isRow); used == len(fr.Like) {
		return fr.typeOf(v), nil
	} else if used > 0 && used == len(fr.Like)-1 {
		s, err := b.fieldOfVariable(v, fr.Like[used:], 0)
		if err == nil {
			t.Type = s.typ()
		}
		return t, err
	}
	t.Type, t.Of, err = b.typeOfColumn(fr.Like)
	return t, err
}

// variableType is modifiedType with the types of the system catalogs.
func (b *binder) variableType(name *ast.TypeName) (routine.Type, error) {
	if b.identifierType(name) == "regclass" {
		return routine.Type{Type: textType, Of: catalog.Regclass}, nil
	}
	t, err := b.modifiedType(name)
	if kind, ok := catalogKinds[LastPart(name.Names)]; ok && err != nil && !inUserSchema(name.Names) &&
		!HasItems(name.ArrayBounds) && b.rules.Supports(feature.CatalogsInRoutines) {
		return routine.Type{Type: value.Of(kind)}, nil
	}
	return t, err
}

// modifiedType is namedType for a variable or a column, which unlike a parameter has a length.
func (b *binder) modifiedType(name *ast.TypeName) (t routine.Type, err error) {
	if LastPart(name.Names) == "bpchar" && HasItems(name.ArrayBounds) &&
		b.rules.Supports(feature.CharArrayVariables) {
		t.Type, err = b.columnType(name)
		return t, err
	}
	if t.Type, t.Of, err = b.namedType(name); err == nil && t.Of == 0 && HasItems(name.Typmods) {
		t.Type, err = b.typeName(name)
	}
	return t, err
}

// typeOfColumn resolves [schema.]relation.column%TYPE.
func (b *binder) typeOfColumn(parts []string) (value.Type, uint32, error) {
	parts, n := append([]string{"", ""}, parts...), len(parts)+2
	if n == 3 {
		return noType, 0, b.errorf(0, stateSyntax, "invalid type name \"%s%%TYPE\"", parts[2])
	}
	r, err := b.relation(&ast.RangeVar{SchemaName: parts[n-3], RelName: parts[n-2]})
	if err != nil {
		return noType, 0, err
	}
	i := columnNamed(r.Columns, parts[n-1])
	if i < 0 {
		return noType, 0, b.errorf(0, stateNoColumn, "column %q of relation %q does not exist",
			parts[n-1], r.Name)
	}
	t, of := b.namedColumnType(r, i)
	return t, of, nil
}
