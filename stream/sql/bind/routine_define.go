package bind

import (
	"cmp"
	"slices"
	"strconv"
	"strings"

	"github.com/multigres/multigres/go/common/parser/ast"

	"weir/internal/txt"
	"weir/protocol/feature"
	"weir/protocol/legacy"
	"weir/stream/catalog"
	"weir/stream/fn"
	"weir/stream/fn/library"
	"weir/stream/sql/parse"
	"weir/stream/sql/statement"
	"weir/stream/value"
)

// MaxRoutineArgs limits the arguments of a routine; exceeding it is SQLSTATE 54023. A call also has
// the routine's id and its result type as operands.
const MaxRoutineArgs = fn.MaxArgs - 2

// defineFunction binds CREATE FUNCTION, CREATE AGGREGATE and CREATE PROCEDURE. A function in SQL is
// inlined or expanded if it can be, because views and proofs can then use it. Otherwise it is a
// routine.
func (b *binder) defineFunction(s *ast.CreateFunctionStmt) (statement.Statement, error) {
	language := "sql"
	aggregate := b.raw.Clauses.Aggregate
	for _, n := range Items(s.Options) {
		if d, ok := n.(*ast.DefElem); ok && d.Defname == "language" {
			language, _ = settingText(d.Arg)
		} else if ok && marksAggregate(d) {
			aggregate = true
		}
	}
	language = txt.ToLower(language)
	if !b.rules.Supports(feature.Routines) || aggregate || language != "sql" &&
		language != catalog.PLpgSQL {
		return b.defineInlined(s)
	}
	var refusal error
	if language == "sql" && b.raw.Clauses.Atomic == nil {
		info := b.info
		st, err := b.defineInlined(s)
		if err == nil && !b.callsItself(st.(*statement.CreateFunction)) {
			return st, nil
		}
		refusal, b.info = err, info
	}
	st, err := b.defineRoutine(s, language)
	if err == nil && refusal != nil && b.opts.CheckBodies && b.asError(refusal).SQLState == "42P13" &&
		st.Function.Result.Kind != value.Record && st.Function.Routine().Returns == catalog.ReturnsValue {
		return nil, refusal
	}
	return st, err
}

// callsItself reports whether a function has inlined the one that it replaces, or one of its
// callers.
func (b *binder) callsItself(st *statement.CreateFunction) bool {
	return st.Replaces != 0 &&
		slices.ContainsFunc(b.withCallers([]uint32{st.Replaces}), st.Function.Options.Calls)
}

// defineRoutine binds the definition of a function or procedure that has a catalog.Routine.
func (b *binder) defineRoutine(s *ast.CreateFunctionStmt, language string) (
	*statement.CreateFunction, error,
) {
	parts, _ := NameParts(s.FuncName)
	schema, err := b.functionSchema(parts)
	if err != nil {
		return nil, err
	}
	f := &catalog.Function{
		Schema: schema, Name: parts[len(parts)-1], Owner: b.opts.Role, SQL: b.raw.Canonical,
		Functions: library.Version,
	}
	r := &catalog.Routine{Language: language, Volatility: "volatile", Path: b.opts.Path}
	if err := cmp.Or(b.routineSignature(s, f, r), b.routineOptions(s, f, r)); err != nil {
		return nil, err
	}
	if err := b.catalog.CheckNewFunction(f, s.Replace); err != nil {
		return nil, b.positioned(b.raw.Offset, err)
	}
	u, err := b.compileBody(f, r)
	if err != nil {
		return nil, err
	}
	f.SetRoutine(r)
	st, old := &statement.CreateFunction{Function: f}, b.catalog.SameFunction(f)
	if old != nil {
		st.Replaces = old.ID
	}
	if err := cmp.Or(b.checkNotBuiltin(f), b.checkRoutineReplacement(old, f)); err != nil {
		return nil, err
	}
	// The relations of a signature are recorded as Parameter.Of. Their columns must stay current.
	signature := slices.DeleteFunc(b.info.Bindings, func(o catalog.Binding) bool {
		return o.Class == catalog.ClassRelation
	})
	b.info.Bindings = signature
	if b.compileComputation(f, r, u); b.callsItself(st) {
		f.Body = nil
	}
	if f.Body == nil {
		f.Options = b.withBindings(f.Options, signature)
	}
	if f.Body == nil && r.Atomic && !b.rules.Has(legacy.StandardBodiesBindLate) {
		b.recordStandardBody(f, r)
	}
	b.recordCallees(st)
	if b.opts.CheckBodies && language == "sql" && !b.inStoredText() {
		err = b.checkSQLBody(f, r, u)
	}
	return st, err
}

// checkRoutineReplacement is checkReplacement for a function f that may be a routine, as may old.
func (b *binder) checkRoutineReplacement(old, f *catalog.Function) error {
	if old == nil {
		return nil
	}
	was, now := b.routineOf(old), b.routineOf(f)
	if (old.Kind() == catalog.Procedure) != (f.Kind() == catalog.Procedure) ||
		(old.Kind() == catalog.AggregateFunction) != (f.Kind() == catalog.AggregateFunction) {
		return b.errorf(b.raw.Offset, stateWrongObject, "cannot change routine kind")
	}
	if b.declaresOtherTypes(old, f) || was != nil && now != nil &&
		!slices.EqualFunc(was.Passed(old), now.Passed(f), func(i, k int) bool {
			return was.Parameters[i].Of == now.Parameters[k].Of
		}) {
		return b.unsupported(b.raw.Offset, "overloading "+f.Name+" by types that are stored alike is",
			"Use another name, or drop the existing function first.")
	}
	result := func(f *catalog.Function, r *catalog.Routine) (key [3]any) {
		columns, t := f.Columns(), f.Result
		if len(columns) > 1 {
			fields := make([]value.Field, len(columns))
			for i, c := range columns {
				fields[i] = value.Field{Name: c.Name, Type: c.Type}
			}
			t, _ = value.RecordOf(fields)
		} else if t.Kind == value.Record && (was == nil || now == nil) {
			t, _ = value.RecordOf(t.RecordFields()) // a table function does not keep the type's name
		}
		key = [3]any{returnsSet(f) || columns != nil, catalog.ReturnsValue, t}
		if r != nil && r.Returns != catalog.ReturnsOutputs {
			key[1] = r.Returns
		}
		if r != nil && was != nil && now != nil && r.ResultOf != 0 { // its columns may have changed
			key[2] = r.ResultOf
		}
		return key
	}
	compared := *f
	if compared.Result, compared.Options = old.Result, old.Options; result(old, was) != result(f,
		now) {
		compared.Result = noType
	}
	compared.SetDefaults(f.Defaults())
	for i, a := range old.Args {
		if a.Name != "" && a.Name != f.Args[i].Name && compared.Result != noType {
			return b.errorf(b.raw.Offset, "42P13", "cannot change name of input parameter %q", a.Name)
		}
	}
	return b.checkReplacement(old, &compared)
}

// signatureTypeOf resolves a type in the signature of a routine.
func (b *binder) signatureTypeOf(name *ast.TypeName) (t value.Type, of uint32, err error) {
	plain := *name
	plain.Setof = false
	if parts, _ := NameParts(name.Names); name.PctType {
		t, of, err = b.typeOfColumn(parts)
	} else if last := parts[len(parts)-1]; strings.HasPrefix(last, "any") || last == "refcursor" ||
		last == "record" || last == "event_trigger" {
		if t, of, err = b.namedType(&plain); err != nil {
			err = b.unsupported(name.Location(), "a parameter or result of type "+last+" is",
				"Use a concrete type, with one overload for each.")
		}
	} else {
		t, of, err = b.namedType(&plain)
	}
	if of == 0 {
		t = withoutModifier(t)
	}
	return t, of, err
}

var parameterModes = map[ast.FunctionParameterMode]catalog.Mode{
	ast.FUNC_PARAM_IN: catalog.In, ast.FUNC_PARAM_DEFAULT: catalog.In, ast.FUNC_PARAM_OUT: catalog.Out,
	ast.FUNC_PARAM_INOUT: catalog.InOut, ast.FUNC_PARAM_VARIADIC: catalog.Variadic,
	ast.FUNC_PARAM_TABLE: catalog.TableOut,
}

// routineSignature binds the parameters and the result of a routine.
func (b *binder) routineSignature(
	s *ast.CreateFunctionStmt, f *catalog.Function, r *catalog.Routine,
) (err error) {
	invalid := func(format string, args ...any) error {
		return b.errorf(b.raw.Offset, "42P13", format, args...)
	}
	if s.IsProcedure {
		f.Options = f.Options.With(catalog.OptionKind, string(catalog.Procedure))
	}
	var defaults [][]byte
	variadic := false
	for _, n := range Items(s.Parameters) {
		d := n.(*ast.FunctionParameter)
		p := catalog.Parameter{Argument: catalog.Argument{Name: d.Name}, Mode: parameterModes[d.Mode]}
		if p.Mode == catalog.In && b.identifierType(d.ArgType) == "regclass" {
			p.Type, p.Of = textType, catalog.Regclass
		} else if p.Type, p.Of, err = b.signatureTypeOf(d.ArgType); err != nil {
			return err
		}
		b.PaySearch(2 * len(r.Parameters))
		passed, hasDefault := p.Mode.Input() || s.IsProcedure, !parse.IsNil(d.DefExpr)
		switch {
		case p.Name != "" && slices.ContainsFunc(r.Parameters, func(o catalog.Parameter) bool {
			return o.Name == p.Name && (r.Language == catalog.PLpgSQL ||
				o.Mode.Input() && p.Mode.Input() || o.Mode.Output() && p.Mode.Output())
		}):
			return invalid("parameter name %q used more than once", p.Name)
		case passed && variadic:
			return invalid("VARIADIC parameter must be the last input parameter")
		case p.Mode == catalog.Variadic && p.Type.Kind != value.Array:
			return invalid("VARIADIC parameter must be an array")
		case hasDefault && !p.Mode.Input():
			return invalid("only input parameters can have default values")
		case passed && !hasDefault && len(defaults) > 0:
			return invalid("input parameters after one with a default value must also have defaults")
		}
		r.Parameters, variadic = append(r.Parameters, p), variadic || p.Mode == catalog.Variadic
		if passed {
			f.Args = append(f.Args, p.Argument)
		}
		if hasDefault {
			code, err := b.parameterDefault(f, d.DefExpr)
			if defaults = append(defaults, code); err != nil {
				return err
			}
		}
	}
	if f.SetDefaults(defaults); len(f.Args) > MaxRoutineArgs {
		return b.limitf(0, "54023", "routines cannot have more than %d arguments", MaxRoutineArgs)
	}
	return b.routineResult(s, f, r)
}

// routineResult binds RETURNS, which must agree with the output parameters.
func (b *binder) routineResult(
	s *ast.CreateFunctionStmt, f *catalog.Function, r *catalog.Routine,
) (err error) {
	invalid := func(message string) error { return b.errorf(b.raw.Offset, "42P13", "%s", message) }
	var outputs []value.Field
	for _, p := range r.Parameters {
		if p.Mode.Output() {
			name := cmp.Or(p.Name, "column"+strconv.Itoa(len(outputs)+1))
			outputs, r.ResultOf = append(outputs, value.Field{Name: name, Type: p.Type}), p.Of
		}
	}
	written := ""
	if t := s.ReturnType; t != nil {
		if written = LastPart(t.Names); HasItems(t.ArrayBounds) || inUserSchema(t.Names) {
			written = "?"
		}
		if t.Setof {
			f.Options = f.Options.With(catalog.OptionKind, string(catalog.SetFunction))
		}
	}
	switch f.Result = textType; {
	case len(outputs) == 1 && !s.IsProcedure:
		r.Returns, f.Result = catalog.ReturnsOutputs, outputs[0].Type
		if written == "" || r.Parameters[len(r.Parameters)-1].Mode == catalog.TableOut {
			return nil
		}
		if t, _, err := b.signatureTypeOf(s.ReturnType); err != nil || t != f.Result {
			return invalid("function result type must be " + f.Result.String() +
				" because of OUT parameters")
		}
	case len(outputs) > 0 && written != "" && written != "record":
		return invalid("function result type must be record because of OUT parameters")
	case len(outputs) > 0:
		r.Returns, r.ResultOf = catalog.ReturnsOutputs, 0
		f.Result, err = b.recordOf(outputs)
	case s.IsProcedure || written == "void":
		r.Returns = catalog.ReturnsVoid
	case written == "":
		return invalid("function result type must be specified")
	case written == "trigger" && r.Language != catalog.PLpgSQL:
		return invalid("SQL functions cannot return type trigger")
	case written == "trigger" && len(r.Parameters) > 0:
		return invalid("trigger functions cannot have declared arguments")
	case written == "trigger":
		r.Returns = catalog.ReturnsTrigger
	case written == "record":
		r.Returns, f.Result = catalog.ReturnsRecord, value.Of(value.Record)
	default:
		f.Result, r.ResultOf, err = b.signatureTypeOf(s.ReturnType)
	}
	return err
}

// routineOptions binds the options of a routine, and its body. A later option overrides an earlier
// one, which ALTER FUNCTION relies on.
func (b *binder) routineOptions(
	s *ast.CreateFunctionStmt, f *catalog.Function, r *catalog.Routine,
) error {
	bodies, language := 0, false
	for _, n := range Items(s.Options) {
		d := n.(*ast.DefElem)
		text, _ := settingText(d.Arg)
		switch d.Defname {
		case "as":
			if list, ok := d.Arg.(*ast.NodeList); ok {
				text, _ = settingText(list.Items[0])
				bodies += len(list.Items) - 1
			}
			r.Source, bodies = text, bodies+1
		case "language":
			language = true
		case "strict":
			f.Strict = text == "true"
		case "volatility":
			r.Volatility = text
		case "security":
			r.Definer = text == "true"
		case "set":
			if err := b.routineSetting(d.Arg.(*ast.VariableSetStmt), r); err != nil {
				return err
			}
		case "parallel", "leakproof", "cost", "rows": // hints for PostgreSQL's planner
		default:
			return b.unsupported(b.raw.Offset, txt.ToUpper(d.Defname)+" of a function is",
				"Leave out the clause.")
		}
	}
	if body := b.raw.Clauses.Atomic; body != nil {
		r.Source, r.Atomic, bodies = *body, true, bodies+1
	} else if !parse.IsNil(s.SQLBody) {
		r.Source, r.Atomic, bodies = b.raw.Text[standardBody(b.raw.Text):], true, bodies+1
	}
	switch {
	case s.IsProcedure && (f.Strict || r.Volatility != "volatile"):
		return b.errorf(b.raw.Offset, "42P13", "invalid attribute in procedure definition")
	case !language && !r.Atomic:
		return b.errorf(b.raw.Offset, "42P13", "no language specified")
	case bodies != 1 || r.Atomic && r.Language != "sql":
		return b.errorf(b.raw.Offset, "42P13", "a function must have exactly one body in its language")
	}
	return nil
}

// standardBody returns the offset of RETURN or BEGIN ATOMIC in a CREATE FUNCTION, or its length.
func standardBody(text string) int {
	tokens, _ := parse.Tokens(text)
	depth := 0
	for i, t := range tokens {
		switch word := t.Kind == parse.Word && depth == 0 && i > 3; {
		case t.Kind == parse.Sign && t.Text == "(":
			depth++
		case t.Kind == parse.Sign && t.Text == ")":
			depth--
		case word && t.Text == "return" && tokens[i-1].Text != "." && tokens[i-1].Text != "function":
			return t.Start
		case word && t.Text == "atomic" && tokens[i-1].Text == "begin":
			return tokens[i-1].Start
		}
	}
	return len(text)
}

// SearchPathSetting is the name under which catalog.Routine.Settings has a search path, whose
// schemas are joined by NUL.
const SearchPathSetting = "search_path"

// ignoredSettings have no effect on results.
var ignoredSettings = []string{
	"client_min_messages", "log_min_messages", "work_mem", "jit", "statement_timeout", "lock_timeout",
	"enable_seqscan", "enable_nestloop", "enable_hashjoin", "enable_mergejoin", "plan_cache_mode",
}

// routineSetting binds a SET or RESET clause.
func (b *binder) routineSetting(s *ast.VariableSetStmt, r *catalog.Routine) error {
	name := txt.ToLower(s.Name)
	for _, known := range value.SettingNames() {
		if strings.EqualFold(known, name) {
			name = known
		}
	}
	var values []string
	for _, n := range Items(s.Args) {
		text, _ := settingText(n)
		values = append(values, text)
	}
	to := strings.Join(values, ", ")
	switch {
	case s.Kind == ast.VAR_RESET_ALL:
		r.Settings = nil
		return nil
	case s.Kind == ast.VAR_RESET || s.Kind == ast.VAR_SET_DEFAULT:
	case name == SearchPathSetting:
		if s.Kind == ast.VAR_SET_CURRENT {
			values = b.opts.Path
		}
		to = strings.Join(values, "\x00") + "\x00"
	case slices.Contains(ignoredSettings, name):
	case s.Kind == ast.VAR_SET_VALUE && b.customSet(s) != nil:
		to += "\x00" // an option cannot be empty
	case s.Kind == ast.VAR_SET_VALUE && slices.Contains(value.SettingNames(), name):
		if _, err := new(value.Settings).Set(name, to); err != nil {
			return err
		}
	default:
		return b.unsupported(b.raw.Offset, "SET "+name+" in the definition of a routine is",
			"It can set search_path, the time zone and formats, and custom settings.")
	}
	r.Settings = r.Settings.With(name, to)
	return nil
}

// alterFunction binds ALTER FUNCTION with options, as CREATE OR REPLACE with the options added.
func (b *binder) alterFunction(s *ast.AlterFunctionStmt) (statement.Statement, error) {
	old, err := b.functionNamed(s.Func, false)
	if err != nil {
		return nil, err
	}
	actions, body := b.raw.Canonical[alterActions(b.raw.Canonical):], standardBody(old.SQL)
	text := old.SQL[:body] + " " + strings.TrimSuffix(actions, " restrict") + " " + old.SQL[body:]
	st, err := b.rebindDefinition(b.catalog, text, old.Options, func(sub *binder) (
		statement.Statement, error,
	) {
		create := sub.raw.Tree.(*ast.CreateFunctionStmt)
		create.Replace = true
		create.FuncName = ast.NewNodeList(
			ast.NewString(b.catalog.SchemaName(old.Schema)), ast.NewString(old.Name))
		if r := old.Routine(); r != nil {
			sub.along(r.Path)
		} else {
			sub.along(b.opts.Path)
		}
		return sub.createFunction(create)
	})
	if err != nil {
		return nil, err
	}
	altered := st.(*statement.CreateFunction)
	if altered.Alters = true; old.Options.HasBodyBindings() { // its names keep their meaning
		altered.Function.Options = altered.Function.Options.WithBodyBindings(old.Options.BodyBindings())
	}
	return altered, nil
}

// along makes a binder of a stored definition resolve names that it has not recorded through a
// path.
func (b *binder) along(path []string) {
	if b.opts.Path = path; path != nil {
		b.catalog = b.catalog.Along(path)
	}
}

// alterActions returns the offset of the options in an ALTER FUNCTION.
func alterActions(text string) int {
	tokens, _ := parse.Tokens(text)
	i := 3
	if tokens[i].Text == "." {
		i += 2
	}
	for depth := 0; depth > 0 || tokens[i].Text == "("; i++ {
		if tokens[i].Kind == parse.Sign {
			depth += strings.Count(tokens[i].Text, "(") - strings.Count(tokens[i].Text, ")")
		}
	}
	return tokens[i].Start
}
