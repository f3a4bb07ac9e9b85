package bind

import (
	"cmp"
	"slices"
	"strconv"
	"strings"

	"weir/internal/substr"
	"weir/protocol/legacy"
	"weir/stream/catalog"
	"weir/stream/expr"
	"weir/stream/fn/volatile"
	"weir/stream/routine"
	"weir/stream/sql/plpgsql"
	"weir/stream/sql/statement"
	"weir/stream/value"
)

// maxComputationNodes limits the expression nodes of a routine that is inlined. A larger one is
// interpreted.
const maxComputationNodes = 16384

// compileComputation gives a function that only computes a value a Body, so that it is inlined like
// one in SQL and needs no transaction. It leaves any other function as it is. Errors in the body
// are reported when a call reaches them.
func (b *binder) compileComputation(f *catalog.Function, r *catalog.Routine, u *plpgsql.Unit) {
	changing := func(p catalog.Parameter) bool { return p.Of != 0 } // the type may be altered
	if r.ResultOf != 0 || slices.ContainsFunc(r.Parameters, changing) ||
		slices.ContainsFunc(u.Variables, isRecordVariable) {
		return
	}
	c := &computation{b: b, f: f, r: r, u: u}
	if e := c.compile(); e != nil {
		b.info.SettingUses = append(b.info.SettingUses, c.info.SettingUses...)
		f.Options = b.withBindings(f.Options, slices.Concat(b.info.Bindings, c.info.Bindings))
		f.Body = expr.AppendExpr(nil, e)
	}
}

func isRecordVariable(v plpgsql.Variable) bool { return v.Dynamic && v.Name != "" }

// refuse notes an obstacle, and returns false.
func (c *computation) refuse(obstacle string) bool {
	c.obstacle = cmp.Or(c.obstacle, obstacle)
	return false
}

// checkDeclaration reports whether all but the statements of a routine allow it to be compiled.
func (c *computation) checkDeclaration() bool {
	switch r := c.r; {
	case c.f.Kind() != catalog.ScalarFunction ||
		r.Returns != catalog.ReturnsValue && r.Returns != catalog.ReturnsOutputs:
		return c.refuse("does not return a single value of a declared type")
	case r.Dynamic:
		return c.refuse("has EXECUTE")
	case slices.ContainsFunc(r.Parameters,
		func(p catalog.Parameter) bool { return p.Of == catalog.Regclass }):
		return c.refuse("has a parameter of type regclass")
	case r.Writes:
		return c.refuse("writes or locks")
	case slices.ContainsFunc(r.Settings,
		func(o catalog.Option) bool { return o.Name != SearchPathSetting }):
		return c.refuse("has a SET clause for another setting than search_path")
	}
	return true
}

// compile returns the routine as an expression over its arguments, or nil.
func (c *computation) compile() expr.Expr {
	b, f, r, u := c.b, c.f, c.r, c.u
	if !c.checkDeclaration() {
		return nil
	}
	c.types, c.records = frameTypes(f, r, u), map[int]value.Type{}
	c.fragments, c.cursors = make([]expr.Expr, len(u.Fragments)), make([]value.Type, u.Program.Cursors)
	for i := range u.Program.Code {
		if !c.follow(&u.Program.Code[i]) {
			return nil
		}
	}
	var args []expr.Expr
	for _, p := range r.Parameters {
		args = append(args, expr.Const{T: p.Type})
	}
	for i, k := range r.Passed(f) {
		args[k] = ColumnAt(i, f.Args[i].Type)
	}
	for i, e := range c.fragments {
		if e == nil { // the query of a cursor that is never opened
			c.fragments[i] = boolConst(false)
		}
	}
	result := ""
	if r.Volatility == "volatile" && !b.rules.Has(legacy.UnusedCallsSkipped) {
		result = expr.VolatileResult
	}
	given, fragments := plainRow(args, ""), plainRow(append(c.fragments,
		expr.NewVariable(volatile.Local, u.Result, f.Result)), result)
	if given == nil || fragments == nil {
		c.refuse("is too large")
		return nil
	}
	e := expr.NewCompute(u.Program, given, fragments)
	switch b.PayExpr(e); {
	case sizeOf(e, maxComputationNodes) > maxComputationNodes:
		c.refuse("is too large")
	case r.Definer && expr.ReadsRole(e):
		c.refuse("depends on the current role")
	case !c.assignsRecords(e):
	default:
		err := b.checkExpr(e, argumentTypes(f))
		if err == nil {
			return e
		}
		c.fail(err)
	}
	return nil
}

// NameComputations prepares an expression for expr.PrintSQL. The program of an inlined routine has
// no form in SQL, so it becomes the call of the function that it came from. calls has the functions
// that the definition is known to call, as those of an index.
func NameComputations(cat *catalog.Catalog, e expr.Expr, calls ...uint32) expr.Expr {
	var guarded expr.Expr // the last call, if inline has put it in a test for NULL arguments
	return expr.Rewrite(e, func(e expr.Expr) expr.Expr {
		if c, ok := e.(*expr.Case); ok && guarded != nil && c.Else == guarded {
			guarded = nil
			return c.Else
		}
		call, ok := e.(*expr.Call)
		if !ok || call.Fn != volatile.Compute {
			return e
		}
		f := computingFunction(withCallees(cat, calls), call)
		if f == nil {
			f = computingFunction(cat.Functions(""), call)
		}
		if f == nil {
			return e
		}
		var args []expr.Expr
		for _, k := range f.Routine().Passed(f) {
			args = append(args, expr.Children(call.Args[1])[k])
		}
		if e = printableCall(cat, f, args, call.T); f.Strict && len(args) > 0 {
			guarded = e
		}
		return e
	})
}

// withCallees returns the given functions, followed by all those that they inline.
func withCallees(cat *catalog.Catalog, ids []uint32) (out []*catalog.Function) {
	ids = slices.Clone(ids)
	for i := 0; i < len(ids); i++ {
		if f := cat.FunctionByID(ids[i]); f != nil && !slices.Contains(out, f) {
			out = append(out, f)
			bindings, _ := f.Options.Bindings()
			for _, o := range bindings {
				ids = append(ids, o.ID)
			}
		}
	}
	return out
}

// computingFunction returns the function that a call of volatile.Compute came from, or nil. A
// program has the signature of its function, but no schema. Where that is ambiguous, the fragments
// decide, unless inlining has changed them.
func computingFunction(candidates []*catalog.Function, call *expr.Call) *catalog.Function {
	var found []*catalog.Function
	program := []byte(call.Args[0].(expr.Const).D.S)
	for _, f := range candidates {
		if !f.IsRoutine() || !substr.ContainsBytes(f.Body, program) {
			continue
		}
		body, _, _ := expr.DecodeExpr(f.Body)
		own, ok := body.(*expr.Call)
		if !ok || !expr.Equal(own.Args[0], call.Args[0]) {
			continue
		}
		if expr.Equal(own.Args[2], call.Args[2]) {
			return f
		}
		found = append(found, f)
	}
	if len(found) != 1 {
		return nil
	}
	return found[0]
}

// plainRow returns a row of expressions, or nil if that exceeds a limit. last names its last field,
// unless it is empty.
func plainRow(list []expr.Expr, last string) *expr.Row {
	fields := make([]value.Field, len(list))
	for i, e := range list {
		fields[i] = value.Field{Name: "f" + strconv.Itoa(i+1), Type: e.Type()}
	}
	if last != "" {
		fields[len(fields)-1].Name = last
	}
	t, err := value.RecordOf(fields)
	if err != nil {
		return nil
	}
	return &expr.Row{Args: list, T: t}
}

// frameTypes returns the types of a routine's variables when it starts.
func frameTypes(f *catalog.Function, r *catalog.Routine, u *plpgsql.Unit) []routine.Type {
	types := routine.NewFrame(u.Program).Types
	for i, p := range r.Parameters {
		types[i] = routine.Type{Type: p.Type, Of: p.Of}
	}
	types[u.Result] = routine.Type{Type: f.Result, Of: r.ResultOf}
	return types
}

// computation binds the fragments of a routine in the order of its text. That gives the types that
// they have at run time, because only variables of type record can change theirs.
type computation struct {
	b         *binder
	f         *catalog.Function
	r         *catalog.Routine
	u         *plpgsql.Unit
	types     []routine.Type
	cursors   []value.Type // of their rows
	fragments []expr.Expr
	info      statement.Info // the Bindings and SettingUses of all fragments

	late    bool               // see compileLate
	records map[int]value.Type // the only type of each variable of type record
	// obstacle says why the routine does more than compute, as a predicate of its name. calleeHint is
	// the complete hint if that is due to another routine.
	obstacle, calleeHint string
}

// follow binds the fragments of an instruction, and reports whether it only computes.
func (c *computation) follow(in *routine.Instruction) bool {
	a, ok := in.Args, true
	bind := func(i int) routine.Type {
		t, computes := c.bind(i)
		ok = ok && computes
		return t
	}
	switch in.Op {
	case routine.Assign, routine.Into:
		t := bind(a[1])
		return ok && c.assign(a[0], t)
	case routine.JumpUnless:
		bind(a[1])
	case routine.Execute:
		bind(a[0])
	case routine.Open:
		c.cursors[a[0]] = bind(a[1]).Type
	case routine.OpenArray:
		c.cursors[a[0]] = bind(a[1]).ElemType()
	case routine.OpenRange:
		bind(a[1])
		bind(a[2])
		c.cursors[a[0]] = bind(a[3]).Type
	case routine.IfEmpty, routine.Next:
		return c.assign(a[2], routine.Type{Type: c.cursors[a[1]]})
	case routine.Fetch:
		return c.refuse("has FETCH or MOVE; use a FOR loop")
	case routine.Diagnostic:
		if c.types[a[0]].Type = textType; in.Text[0] == routine.RowCount {
			c.types[a[0]].Type = Int8Type
		}
	case routine.Raise:
		for _, i := range a {
			bind(i)
		}
		return ok && (!slices.Contains([]string{"warning", "notice", "info"}, in.Text[0]) ||
			c.refuse("raises a notice"))
	}
	return ok
}

// assign sets the type of a variable, and reports whether it has had no other.
func (c *computation) assign(v int, t routine.Type) bool {
	if c.types[v] = t; !isRecordVariable(c.u.Variables[v]) || t.Kind == value.Null {
		return true
	}
	c.records[v] = cmp.Or(c.records[v], t.Type)
	return c.records[v] == t.Type ||
		c.refuse("gives rows of different types to the record "+c.u.Variables[v].Name)
}

// bind binds a fragment as a part of a stored expression, and reports whether it only computes.
func (c *computation) bind(i int) (t routine.Type, computes bool) {
	fr := &frame{Frame: statement.Frame{Types: c.types}, unit: c.u, Fragment: &c.u.Fragments[i]}
	raw, err := parseFragment(fr.Fragment, c.b.opts)
	if err == nil && c.late {
		e, t := c.bindLate(fr, raw)
		return t, e != nil && c.keep(i, e)
	}
	if err != nil || !isBareSelect(raw) {
		return t, false
	}
	sub := c.b.bodyBinder(raw)
	if path, set := SearchPath(c.r); set {
		sub.along(path)
	}
	sub.routine, sub.function = fr, c.f
	e, t, err := sub.fragmentValue()
	if err != nil || expr.Draws(e) || sub.checkConsumed() != nil || t.Of != 0 ||
		slices.ContainsFunc(sub.info.Bindings, func(o catalog.Binding) bool {
			return o.Class == catalog.ClassRelation // %TYPE
		}) {
		return t, false
	}
	c.info.Bindings = append(c.info.Bindings, sub.info.Bindings...)
	c.info.SettingUses = append(c.info.SettingUses, sub.info.SettingUses...)
	return t, c.keep(i, e)
}

// keep stores a fragment, which then reads variables from the frame.
func (c *computation) keep(i int, e expr.Expr) bool {
	c.fragments[i] = expr.Rewrite(e, func(e expr.Expr) expr.Expr {
		if v := expr.VariableOf(e); v >= 0 {
			return expr.NewVariable(volatile.Local, v, e.Type())
		}
		return e
	})
	return true
}

// SearchPath returns the search path that a routine's SET clause names.
func SearchPath(r *catalog.Routine) (path []string, set bool) {
	text, set := strings.CutSuffix(r.Settings.Get(SearchPathSetting), "\x00")
	return strings.Split(text, "\x00"), set
}

// checkSQLBody reports the errors that PostgreSQL finds when a function in SQL is created. It stops
// at the first statement that defines something, since the later ones may depend on that.
func (b *binder) checkSQLBody(f *catalog.Function, r *catalog.Routine, u *plpgsql.Unit) error {
	opts := b.bodyOptions()
	if path, set := SearchPath(r); set {
		opts.Path = path
	}
	cat := b.catalog.Clone() // it may call itself
	self := *f
	cat.CreateFunction(&self)
	in := statement.Frame{Types: frameTypes(f, r, u)}
	for i, fragment := range u.Fragments {
		bound, err := Fragment(u, i, in, cat, opts, nil)
		if err != nil && in.Values == nil && b.asError(err).SQLState == stateUnsupported {
			return nil // it may need the values of the parameters
		}
		if err != nil && fragment.SQL == "" && r.Returns != catalog.ReturnsRecord {
			e := b.errorf(0, "42P13", "return type mismatch in function declared to return %s", f.Result)
			e.Detail = b.asError(err).Detail
			return e
		}
		if err != nil && fragment.SQL != "" {
			return b.bodyError(f, err)
		}
		if next := i + 1; err == nil && next < len(u.Fragments) && u.Fragments[next].SQL == "" {
			in.Types[u.Fragments[next].Source].Type = bound.RowType()
		}
		if raw, _ := parseFragment(&fragment, opts); !takesVariables(raw.Tree) {
			break
		}
	}
	return nil
}
