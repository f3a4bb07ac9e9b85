package bind

import (
	"cmp"
	"slices"
	"strings"

	"github.com/multigres/multigres/go/common/parser/ast"

	"weir/internal/txt"
	"weir/protocol/feature"
	"weir/protocol/legacy"
	"weir/stream/catalog"
	"weir/stream/expr"
	"weir/stream/fn/aggregates"
	"weir/stream/fn/library"
	"weir/stream/plan"
	"weir/stream/sql/parse"
	"weir/stream/sql/statement"
	"weir/stream/value"
)

// maxFunctionNodes is the maximum number of expression nodes in a function body, including the
// functions that it inlines. Exceeding it is SQLSTATE 54001.
const maxFunctionNodes = 1024

// The hints for rules, and for routines and triggers in earlier protocol versions.
const (
	useViews      = "To keep derived rows up to date, use a materialized view."
	needsRoutines = "It needs protocol version 4."
)

// defineInlined binds the definition of a function that is no routine.
func (b *binder) defineInlined(s *ast.CreateFunctionStmt) (statement.Statement, error) {
	at := b.raw.Offset
	parts, _ := NameParts(s.FuncName)
	schema, err := b.functionSchema(parts)
	if err = cmp.Or(err, b.checkInlinable(s)); err != nil {
		return nil, err
	}
	if s.IsProcedure {
		return nil, b.unsupported(at, "CREATE PROCEDURE is", needsRoutines)
	}
	if b.raw.Clauses.Aggregate && !b.rules.Supports(feature.FunctionKinds) {
		return nil, b.needsVersion3(at, "CREATE AGGREGATE")
	}
	for _, n := range Items(s.Options) { // before the signature, which may name its own types
		if d, ok := n.(*ast.DefElem); ok && d.Defname == "language" &&
			!b.rules.Has(legacy.LanguageCheckedLate) {
			language, _ := settingText(d.Arg)
			if !strings.EqualFold(language, "sql") && !b.isWasm(language) {
				return nil, b.noLanguage(language)
			}
		}
	}
	f := &catalog.Function{
		Schema: schema, Name: parts[len(parts)-1], Owner: b.opts.Role, SQL: b.raw.Canonical,
		Functions: library.Version,
	}
	if err := b.functionSignature(s, f); err != nil {
		return nil, err
	}
	language, as, err := b.functionOptions(s, f)
	if err != nil {
		return nil, err
	}
	if err := b.catalog.CheckNewFunction(f, s.Replace); err != nil {
		return nil, b.positioned(at, err)
	}
	if err := b.checkNotBuiltin(f); err != nil {
		return nil, err
	}
	old := b.catalog.SameFunction(f)
	if old != nil && !b.isWasm(language) && b.declaresOtherTypes(old, f) {
		return nil, b.unsupported(at, "overloading "+f.Name+" by types that are all stored as text is",
			"Use another name, or drop the existing function first.")
	}
	check := b.checkReplacement
	if old != nil && old.IsRoutine() {
		check = b.checkRoutineReplacement
	}
	if err := check(old, f); err != nil {
		return nil, err
	}
	st := &statement.CreateFunction{Function: f}
	switch {
	case b.isWasm(language):
		err = b.moduleBody(s, st, as)
	case len(as) == 1:
		err = b.functionBody(f, as[0], s)
	default:
		err = b.functionBody(f, "", s)
	}
	if err != nil {
		return nil, err
	}
	if old != nil {
		st.Replaces = old.ID
	}
	return st, nil
}

// checkReplacement checks that f accepts the calls of old, which may be nil.
func (b *binder) checkReplacement(old, f *catalog.Function) error {
	var message string
	switch {
	case old == nil:
		return nil
	case !old.SameResult(f):
		message = "cannot change return type of existing function"
	case f.Required() > old.Required():
		message = "cannot remove parameter defaults from existing function"
	default:
		return nil
	}
	e := b.errorf(b.raw.Offset, "42P13", "%s", message)
	e.Hint = "Use DROP FUNCTION " + old.Signature() + " first."
	return e
}

// declaresOtherTypes reports whether f differs from old in parameter types that the catalog does
// not tell apart, such as text and json. Modules and functions from before protocol version 3 have
// not kept these types.
func (b *binder) declaresOtherTypes(old, f *catalog.Function) bool {
	if b.rules.Has(legacy.SignaturesLoseTextTypes) || old.Module() != nil || old.IsModel() {
		return false
	}
	_, kept := old.Options.Bindings()
	return kept && !slices.EqualFunc(old.Args, f.Args, func(x, y catalog.Argument) bool {
		return x.Type.Kind != value.Text || x.Type == y.Type
	})
}

// functionSchema returns the schema in which a function is created.
func (b *binder) functionSchema(parts []string) (uint32, error) {
	at := b.raw.Offset
	switch {
	case len(parts) > 2,
		!b.rules.Supports(feature.Schemas) && len(parts) == 2 && parts[0] != catalog.PublicName:
		return 0, b.unsupported(at, "names with a schema are",
			"Leave out the database, and before protocol version 2 the schema.")
	case !b.rules.Supports(feature.Schemas):
		return catalog.Public, nil
	case len(parts) == 2:
		return b.creationSchema(parts[0], at)
	}
	return b.creationSchema("", at)
}

// plainType returns t without its type modifier. An enum keeps it, since the body and its callers
// need the order of its labels.
func (b *binder) plainType(t value.Type) value.Type {
	if !b.rules.Has(legacy.SignaturesLoseEnums) && plan.HasEnum(t) || t.HoldsRows() {
		return t
	}
	if !b.rules.Supports(feature.ArrayParameters) {
		return value.Of(t.Kind)
	}
	return value.Type{Kind: t.Kind, Elem: t.Elem}
}

// functionOptions binds the options that follow the signature, and returns the strings after AS.
func (b *binder) functionOptions(s *ast.CreateFunctionStmt, f *catalog.Function) (
	language string, as []string, err error,
) {
	at := b.raw.Offset
	aggregate := b.raw.Clauses.Aggregate
	for _, n := range Items(s.Options) {
		d, ok := n.(*ast.DefElem)
		if !ok {
			continue
		}
		switch d.Defname {
		case "language":
			language, _ = settingText(d.Arg)
		case "as":
			items := []ast.Node{d.Arg}
			if list, ok := d.Arg.(*ast.NodeList); ok {
				items = list.Items
			}
			as = make([]string, len(items))
			for i, n := range items {
				as[i], _ = settingText(n)
			}
		case "strict":
			text, _ := settingText(d.Arg)
			f.Strict = text == "true"
		case "volatility":
			if text, _ := settingText(d.Arg); f.Volatile() && text != "volatile" {
				f.SetStable()
			}
		case "parallel", "leakproof", "cost": // ignored, since the body is inlined
		default:
			table := f.Kind() == catalog.TableFunction
			if table && d.Defname == "rows" { // an estimate, like COST
				continue
			}
			if table || !b.rules.Supports(feature.FunctionKinds) || !marksAggregate(d) {
				what := txt.ToUpper(d.Defname) + " of a function is"
				return "", nil, b.unsupported(at, what, "Leave out the clause, or use LANGUAGE plpgsql.")
			}
			aggregate = true
		}
	}
	if aggregate {
		f.Options = f.Options.With(catalog.OptionKind, string(catalog.AggregateFunction))
	}
	if language == "" && s.SQLBody == nil {
		return "", nil, b.errorf(at, "42P13", "no language specified")
	}
	if language != "" && txt.ToLower(language) != "sql" && !b.isWasm(language) {
		return "", nil, b.noLanguage(language)
	}
	return language, as, nil
}

func (b *binder) noLanguage(name string) error {
	return b.unsupported(b.raw.Offset, "language \""+name+"\" is",
		"Use LANGUAGE sql, or from protocol version 4 on plpgsql.")
}

// checkNotBuiltin rejects a signature that a built-in function or special syntax already has, since
// no call could reach the new function.
func (b *binder) checkNotBuiltin(f *catalog.Function) error {
	types := argumentTypes(f)
	_, casts, _, err := library.Resolve(f.Name, types)
	k, _ := value.KindByName(f.Name)
	exact := err == nil && !k.Ranged() // see rangeCall
	for i := range casts {
		exact = exact && casts[i] == types[i]
	}
	aggregate := aggregates.ByName(f.Name) != nil && !aggregatesRanges(f.Name) ||
		!b.rules.Has(legacy.JSONAggregatesNotReserved) &&
			(f.Name == "json_agg" || f.Name == "json_object_agg")
	switch f.Name {
	case "now", "transaction_timestamp", "statement_timestamp", "tumble", "hop", "cumulate",
		"session", "timezone":
		exact = true
	}
	if !exact && !aggregate {
		return b.checkKind(f)
	}
	return b.errorf(b.raw.Offset, "42723", "function %q already exists with same argument types",
		f.Name)
}

func isImmutable(s *ast.CreateFunctionStmt) bool {
	return slices.ContainsFunc(Items(s.Options), func(n ast.Node) bool {
		d, ok := n.(*ast.DefElem)
		if !ok || d.Defname != "volatility" {
			return false
		}
		text, _ := settingText(d.Arg)
		return text == "immutable"
	})
}

// functionBody binds the body, which is SELECT expression or RETURN expression.
func (b *binder) functionBody(f *catalog.Function, text string, st *ast.CreateFunctionStmt) error {
	tree := st.SQLBody
	if f.Kind() == catalog.TableFunction {
		return b.tableBody(f, text, tree)
	}
	raw := b.raw
	var n ast.Node
	var err error
	if ret, ok := tree.(*ast.ReturnStmt); ok {
		n = ret.ReturnVal
	} else if !parse.IsNil(tree) {
		return b.unsupported(b.raw.Offset, "BEGIN ATOMIC is", "Write RETURN expression.")
	} else if n, raw, err = b.selectBody(f, text); err != nil {
		return err
	}
	sub := b.bodyBinder(raw)
	sub.function = f
	sub.lateLiterals = raw != b.raw && !isImmutable(st) &&
		!b.rules.Has(legacy.BodyLiteralsIgnoreCaller)
	sc := &scope{tables: []string{f.Name}}
	for i, a := range f.Args {
		if a.Name != "" {
			sc.cols = append(sc.cols, scopeColumn{table: f.Name, name: a.Name, typ: a.Type, index: i})
		}
	}
	c := &exprContext{scope: sc, clause: "a function"}
	if f.Kind() == catalog.AggregateFunction {
		c.aggregates = &aggregateCalls{}
	}
	s, err := sub.bindExpr(n, c)
	if err == nil && raw != b.raw {
		err = sub.checkConsumed()
	}
	if err != nil {
		return b.bodyError(f, err)
	}
	e, err := coerceDeclaredType(sub, s, f.Result)
	if err != nil {
		perr := b.errorf(0, "42P13", "return type mismatch in function declared to return %s",
			f.Result)
		perr.Detail = "Actual return type is " + s.typ().String() + "."
		return perr
	}
	b.info.SettingUses = append(b.info.SettingUses, sub.info.SettingUses...)
	if b.rules.Supports(feature.StoredBindings) {
		f.Options = b.withBindings(f.Options, append(b.info.Bindings, sub.info.Bindings...))
	}
	if c.aggregates != nil {
		return b.aggregateBody(f, e, c.aggregates, argumentTypes(f))
	}
	if err := b.checkExpr(e, argumentTypes(f)); err != nil {
		return b.bodyError(f, err)
	}
	if err := b.checkFunctionSize(sizeOf(e, maxFunctionNodes)); err != nil {
		return err
	}
	f.Body = expr.AppendExpr(nil, e)
	return nil
}

func argumentTypes(f *catalog.Function) []value.Type {
	types := make([]value.Type, len(f.Args))
	for i, a := range f.Args {
		types[i] = a.Type
	}
	return types
}

func (b *binder) checkFunctionSize(nodes int) error {
	if nodes <= maxFunctionNodes {
		return nil
	}
	return b.limitf(0, stateTooComplex,
		"the body of a function can have at most %d expression nodes", maxFunctionNodes)
}

// selectBody parses a body given as a string, which must be a single SELECT of a single expression.
func (b *binder) selectBody(f *catalog.Function, text string) (ast.Node, *parse.Raw, error) {
	raws, err := parse.FunctionBody(text, b.rules, b.Meter)
	if err != nil {
		return nil, nil, b.bodyError(f, err)
	}
	if len(raws) != 1 || !b.rules.Has(legacy.UnusedClausesIgnored) &&
		(raws[0].Clauses.AsOf != nil || raws[0].Clauses.EmitOnClose) {
		return nil, nil, b.unsupported(b.raw.Offset, "a function body other than a single SELECT is",
			"Write one SELECT without AS OF HEIGHT and EMIT, or use LANGUAGE plpgsql.")
	}
	q, ok := raws[0].Tree.(*ast.SelectStmt)
	if !ok || HasItems(q.FromClause) || HasItems(q.ValuesLists) || q.WithClause != nil ||
		!parse.IsNil(q.WhereClause) || HasItems(q.GroupClause) || HasItems(q.SortClause) ||
		!parse.IsNil(q.HavingClause) || !parse.IsNil(q.LimitCount) || !parse.IsNil(q.LimitOffset) ||
		q.Op != ast.SETOP_NONE || q.DistinctClause != nil {
		return nil, nil, b.unsupported(b.raw.Offset, "a function other than SELECT expression is",
			"Use a view for a query that reads relations.")
	}
	list := Items(q.TargetList)
	if len(list) != 1 {
		e := b.errorf(b.raw.Offset, "42P13",
			"return type mismatch in function declared to return %s", f.Result)
		e.Detail = "Final statement must return exactly one column."
		return nil, nil, e
	}
	t, ok := list[0].(*ast.ResTarget)
	if !ok {
		return nil, nil, b.errorf(b.raw.Offset, stateSyntax, "malformed body of a function")
	}
	return t.Val, &raws[0], nil
}

// bodyError adapts an error in a function body, whose position does not refer to the statement's
// text.
func (b *binder) bodyError(f *catalog.Function, err error) error {
	e := *b.asError(err)
	e.Position = 0
	if e.Detail == "" {
		e.Detail = "The error is in the body of SQL function \"" + f.Name + "\"."
	}
	return &e
}

// dropFunction binds DROP FUNCTION. Without feature.FunctionDependencies, callers keep their
// inlined copy of the body.
func (b *binder) dropFunction(s *ast.DropStmt) (statement.Statement, error) {
	st := &statement.DropFunction{
		Aggregates: s.RemoveType == ast.OBJECT_AGGREGATE,
		Procedures: s.RemoveType == ast.OBJECT_PROCEDURE,
	}
	for _, n := range Items(s.Objects) {
		o, ok := n.(*ast.ObjectWithArgs)
		if !ok {
			return nil, b.errorf(b.raw.Offset, stateSyntax, "malformed DROP FUNCTION")
		}
		f, err := b.functionNamed(o, s.MissingOk)
		if err != nil {
			return nil, err
		}
		if f != nil {
			st.Functions = append(st.Functions, f.ID)
		}
	}
	if b.rules.Supports(feature.FunctionDependencies) && len(st.Functions) > 0 {
		return st, b.dropFunctionUsers(st, s.Behavior == ast.DropCascade)
	}
	return st, nil
}

// identityArguments returns the types that identify a function. They include those of OUT
// parameters only for a procedure.
func (b *binder) identityArguments(o *ast.ObjectWithArgs) (list []*ast.TypeName) {
	if !b.rules.Supports(feature.Routines) || !HasItems(o.ObjfuncArgs) {
		for _, n := range Items(o.Objargs) {
			list = append(list, n.(*ast.TypeName))
		}
		return list
	}
	for _, n := range o.ObjfuncArgs.Items {
		if p := n.(*ast.FunctionParameter); p.Mode != ast.FUNC_PARAM_OUT ||
			b.objectType() == ast.OBJECT_PROCEDURE {
			list = append(list, p.ArgType)
		}
	}
	return list
}

// functionNamed looks up the function that a statement names. If there is none and missingOK is
// set, it returns nil.
func (b *binder) functionNamed(o *ast.ObjectWithArgs, missingOK bool) (
	*catalog.Function, error,
) {
	want, in := &catalog.Function{Name: LastPart(o.Objname)}, b.catalog
	if parts, _ := NameParts(o.Objname); len(parts) == 2 && b.rules.Supports(feature.Schemas) {
		schema, err := b.schema(parts[0], b.raw.Offset)
		if err != nil {
			return nil, err
		}
		in = b.catalog.Within(schema)
	}
	for _, tn := range b.identityArguments(o) {
		t, err := b.signatureType(tn)
		if err != nil && b.rules.Supports(feature.Routines) {
			t, _, err = b.signatureTypeOf(tn)
		}
		if b.identifierType(tn) == "regclass" {
			t, err = textType, nil
		}
		if err != nil {
			return nil, err
		}
		arg := catalog.Argument{Type: value.Of(t.Kind)}
		if !b.rules.Has(legacy.ArrayFunctionsNotFound) {
			arg.Type = withoutModifier(t)
		}
		want.Args = append(want.Args, arg)
	}
	f, named := in.FunctionLike(want), want.Signature()
	if f != nil && b.declaresOtherTypes(f, want) {
		f = nil
		for _, other := range slices.Backward(in.FunctionsWithHidden(want.Name)) {
			if other.SameKinds(want) && !b.declaresOtherTypes(other, want) {
				f = other
			}
		}
	}
	if o.ArgsUnspecified {
		f, named = nil, want.Name
		switch all := in.Functions(want.Name); {
		case len(all) == 1:
			f = all[0]
		case len(all) > 1:
			e := b.errorf(b.raw.Offset, "42725", "function name %q is not unique", want.Name)
			e.Hint = "Specify the argument list to select the function unambiguously."
			return nil, e
		}
	}
	switch {
	case f != nil && f.IsModel():
		return nil, b.errorf(b.raw.Offset, stateWrongObject, "%q is a model", f.Name)
	case f != nil:
		return f, b.checkAggregate(f)
	case missingOK:
		b.notice("00000", "function "+named+" does not exist, skipping", "")
		return nil, nil
	case o.ArgsUnspecified:
		return nil, b.errorf(b.raw.Offset, "42883", "could not find a function named %q", named)
	}
	return nil, b.errorf(b.raw.Offset, "42883", "function %s does not exist", named)
}
