package bind

import (
	"cmp"
	"slices"
	"strings"

	"weir/internal/substr"
	"weir/protocol/feature"
	"weir/stream/catalog"
	"weir/stream/expr"
	"weir/stream/fn/volatile"
	"weir/stream/routine"
	"weir/stream/sql/parse"
	"weir/stream/sql/plpgsql"
	"weir/stream/sql/statement"
)

// A routine that only computes, but has domains, rows or queries over its variables, has no Body.
// Statements interpret it, so its types can be altered. It is compiled for each definition in which
// no statement can run, and its bindings make that definition depend on what it calls.

// needsComputation reports whether f is a routine without a Body, and is called in a place that
// takes only routines that compute.
func (b *binder) needsComputation(f *catalog.Function, c *exprContext) bool {
	switch {
	case f == nil || !f.Interpreted() || !b.rules.Supports(feature.LateComputations):
		return false
	case c.clause == "column generation expressions" || c.clause == "index expressions":
		return b.routineOf(f).Volatility == "immutable" // any other is 42P17, as in PostgreSQL
	}
	return b.compilesCalls(c) || b.forProof || c.noTime && c.clause != "POLICY"
}

// compilesCalls reports whether such a place compiles a routine that has no Body.
func (b *binder) compilesCalls(c *exprContext) bool {
	return len(b.computing) > 0 || b.inView && !b.inPlainView || c.clause == "CHECK" ||
		c.clause == "column generation expressions"
}

// recordCallees adds to the bindings of a new routine those that its late compilation needs.
func (b *binder) recordCallees(st *statement.CreateFunction) {
	f := st.Function
	if f.Body != nil || !b.rules.Supports(feature.LateComputations) {
		return
	}
	if c := b.compileLate(f); c.obstacle == "" {
		was := f.Options
		signature, _ := was.Bindings()
		if f.Options = was.WithBindings(slices.Concat(signature, c.info.Bindings)); b.callsItself(st) {
			f.Options = was
		}
	}
}

// compileLate compiles a copy of f over the current types. Its Body is set unless there is an
// obstacle.
func (b *binder) compileLate(f *catalog.Function) *computation {
	c := &computation{b: b, f: new(*f), r: b.routineOf(f), late: true}
	if slices.Contains(b.computing, f.ID) {
		c.refuse("is recursive")
		return c
	}
	var err error
	c.f.Args = slices.Clone(f.Args)
	for i, k := range c.r.Passed(f) {
		if p := &c.r.Parameters[k]; err == nil {
			p.Type, err = b.currentType(p.Type, p.Of)
			c.f.Args[i].Type = p.Type
		}
	}
	if err == nil {
		c.f.Result, err = b.currentType(f.Result, c.r.ResultOf)
	}
	if err == nil {
		c.u, err = plpgsql.Compile(c.f, c.r, b.Meter)
	}
	if err != nil {
		c.fail(err)
	} else if e := c.compile(); e != nil {
		c.f.Body = expr.AppendExpr(nil, e)
	}
	return c
}

// inlineLate binds the call of a routine without a Body where needsComputation holds.
func (b *binder) inlineLate(
	at int, f *catalog.Function, args []scalar, in *exprContext,
) (scalar, error) {
	c := b.compileLate(f)
	for _, o := range c.info.Bindings {
		if o.Class != catalog.ClassFunction {
			continue
		}
		if o.Name != "" && !f.Options.Calls(o.ID) {
			c.refuse("is older than " + o.Name + ", which it calls; run its CREATE OR REPLACE again")
		}
		b.noteBinding(o.Class, "", "", o.ID) // the statement needs EXECUTE on it
	}
	if !b.compilesCalls(in) {
		c.refuse("has a domain, a row type or a query, so only materialized views, checks and " +
			"generated columns can call it")
	}
	if c.obstacle != "" {
		return scalar{}, b.unsupported(at, "calling "+f.Name+" in "+b.placeOf(in)+" is",
			cmp.Or(c.calleeHint, "Only a function that computes a value from its arguments can be "+
				"called here, and "+f.Name+" "+c.obstacle+"."))
	}
	args, err := b.withDefaults(at, f, args, len(f.Args), in)
	if err != nil {
		return scalar{}, err
	}
	args = slices.Clone(args)
	for i, k := range c.r.Passed(f) {
		e, err := b.coerceImplicit(args[i], c.f.Args[i].Type)
		if err == nil {
			e, err = b.checkDomains(e, c.r.Parameters[k].Of)
		}
		if err != nil {
			return scalar{}, err
		}
		args[i].expr = e
	}
	return b.inline(at, c.f, args, in)
}

// withLateCalls applies inlineLate to the calls in the body of an inlined function.
func (b *binder) withLateCalls(at int, body expr.Expr, c *exprContext) (_ expr.Expr, err error) {
	if !expr.CallsRoutine(body) {
		return body, nil
	}
	body = expr.Rewrite(body, func(e expr.Expr) expr.Expr {
		f := b.catalog.FunctionByID(expr.RoutineOf(e))
		if err != nil || !b.needsComputation(f, c) {
			return e
		}
		var args []scalar
		for _, a := range e.(*expr.Call).Args[2:] {
			args = append(args, scalar{expr: a, at: at})
		}
		var s scalar
		s, err = b.inlineLate(at, f, args, c)
		return cmp.Or(s.expr, e)
	})
	return body, err
}

// bindQuery binds a fragment that needs a plan. next returns a new binder for it.
func (c *computation) bindQuery(fr *frame, next func() *binder) (expr.Expr, routine.Type, error) {
	sub := next()
	st, err := sub.ignoringStorage()
	if err == nil {
		err = sub.checkConsumed()
	}
	q, ok := st.(*statement.Select)
	if err != nil || !c.adopt(sub) || !ok && !c.refuse("runs "+st.Tag()) {
		return nil, routine.Type{}, err
	}
	l := &lowering{b: sub, variables: c.u.Program.Variables}
	sub.PayPlan(q.Plan)
	visible := l.node(projectFirst(q.Plan, len(q.Columns))).(*expr.Call)
	switch {
	case l.lacking != "":
		c.refuse("has a query with " + l.lacking + "; use a loop instead")
		return nil, routine.Type{}, nil
	case l.err != nil:
		return nil, routine.Type{}, l.err
	case fr.Use == plpgsql.Statement:
		visible.T, err = statement.RowType(q)
		return visible, routine.Type{Type: visible.T}, err
	}
	fr.query, sub = q, next()
	e, t, err := sub.fragmentValue()
	if err != nil || !c.adopt(sub) {
		return nil, t, err
	}
	return expr.Rewrite(e, func(e expr.Expr) expr.Expr {
		if expr.VariableOf(e) == len(fr.Types) {
			return expr.NewQuery(expr.QueryOnly, e.Type(), visible)
		}
		return e
	}), t, nil
}

// bindLate is bind for a late compilation. It returns nil after an obstacle.
func (c *computation) bindLate(fr *frame, raw *parse.Raw) (expr.Expr, routine.Type) {
	next := func() *binder {
		opts := c.b.bodyOptions()
		opts.Bindings, opts.RowSecurity = nil, nil
		sub := newBinder(raw, c.b.catalog, opts, c.b.rewriter)
		path, set := SearchPath(c.r)
		if !set {
			path = append(slices.Clip(c.r.Path), c.b.catalog.SchemaName(c.f.Schema), catalog.PublicName)
		}
		sub.along(path)
		sub.inBody, sub.routine, sub.function = true, fr, c.f
		sub.computing = append(slices.Clip(c.b.computing), c.f.ID)
		return sub
	}
	if isBareSelect(raw) {
		sub := next()
		e, t, err := sub.fragmentValue()
		if err == nil && sub.checkConsumed() == nil {
			if !c.adopt(sub) {
				return nil, t
			}
			return e, t
		} else if err != nil && fr.SQL == "" {
			c.fail(err)
			return nil, t
		}
	}
	e, t, err := c.bindQuery(fr, next)
	if err != nil {
		c.fail(err)
		return nil, t
	}
	return e, t
}

// adopt takes over what the binder of a fragment has found, and reports whether that only computes.
func (c *computation) adopt(sub *binder) bool {
	c.info.Bindings = append(c.info.Bindings, sub.info.Bindings...)
	for _, o := range sub.info.Bindings {
		if o.Class == catalog.ClassRelation {
			return c.refuse("uses the relation " + o.Name + "; join that, and pass its values")
		}
	}
	return !sub.hasVolatile || c.refuse("calls a volatile function")
}

// fail makes the error of a fragment the obstacle.
func (c *computation) fail(err error) {
	e := c.b.asError(err)
	if c.obstacle == "" && e.SQLState == stateUnsupported && c.calleeHint == "" &&
		strings.HasPrefix(e.Message, "calling ") {
		c.calleeHint = e.Hint
	}
	c.refuse("has a statement that fails there: " + e.Message)
}

// isCompiledInto reports whether a relation may hold a late compilation of a routine.
func (b *binder) isCompiledInto(f *catalog.Function) bool {
	if !f.Interpreted() || !b.rules.Supports(feature.LateComputations) {
		return false
	}
	computes := func(code []byte) bool {
		b.PaySearch(len(code))
		return substr.ContainsBytes(code, []byte(volatile.Compute))
	}
	return slices.ContainsFunc(b.functionUsers(b.withCallers([]uint32{f.ID})),
		func(r *catalog.Relation) bool {
			return computes(r.Plan) || slices.ContainsFunc(storedExprs(r), computes)
		})
}

// assignsRecords reports whether each variable of type record has a row whenever it is read. A
// compiled routine would read NULL where PostgreSQL raises an error.
func (c *computation) assignsRecords(whole expr.Expr) bool {
	isNull := func(i int) bool {
		k, ok := c.fragments[i].(expr.Const)
		return ok && k.D.IsNull()
	}
	for v, variable := range c.u.Variables {
		if _, used := c.records[v]; !used {
			continue
		}
		c.b.PayExpr(whole)
		if c.u.Program.MayReadUnassigned(v, func(i int) (reads bool) {
			expr.Walk(c.fragments[i], func(e expr.Expr) bool {
				call, ok := e.(*expr.Call)
				reads = reads || ok && call.Fn == volatile.Local && call.Args[0].(expr.Const).D.I == int64(v)
				return !reads
			})
			return reads
		}, isNull) {
			return c.refuse("may read the record " + variable.Name + " before it is assigned")
		}
	}
	return true
}
