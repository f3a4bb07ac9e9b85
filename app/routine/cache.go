package routine

import (
	"maps"
	"slices"
	"strings"

	"weir/app/dml"
	"weir/app/statement"
	"weir/app/table"
	"weir/app/tx"
	"weir/stream/catalog"
	"weir/stream/cost"
	"weir/stream/expr"
	"weir/stream/plan"
	bytecode "weir/stream/routine"
	"weir/stream/sql"
	"weir/stream/sql/plpgsql"
	"weir/stream/sql/template"
	"weir/stream/value"
)

// Compiled bodies and bound fragments go into the plan caches of the write set and the node; see
// writeset.State.PaidPlan. A fragment that depends on privileges, or that failed to bind, is cached
// only in the executor, which lasts for one statement of a transaction.

// compiled is a routine with its compiled body.
type compiled struct {
	*plpgsql.Unit
	key any // its function, a doKey or a whenKey
	f   *catalog.Function
	r   *catalog.Routine
	// setPath is the search path of its SET clause, or nil. ownPath is the one for a definer.
	setPath, ownPath []string
	work             int64
}

// The keys of compiled bodies, besides the *catalog.Function of a routine.
type (
	doKey   string
	whenKey string
)

func (x *executor) compile(id uint32) (*compiled, *value.Error) {
	f := x.s.Catalog().FunctionByID(id)
	if f == nil || !f.IsRoutine() {
		return nil, value.Errorf(value.StateUndefined, "routine %d does not exist", id)
	}
	return x.compiled(f, func(m *cost.Meter) (c *compiled, err error) {
		m.Pay(f.RoutineBytes() / 8)
		c = &compiled{f: f, r: f.Routine()}
		if path, set := sql.RoutinePath(c.r); set {
			c.setPath = path
			if i := slices.Index(path, "$user"); i >= 0 {
				path[i] = f.Owner
			}
		}
		c.ownPath = append(slices.Clip(c.r.Path), x.s.Catalog().SchemaName(f.Schema), catalog.PublicName)
		c.Unit, err = plpgsql.Compile(f, c.r, m)
		return c, err
	})
}

func (x *executor) compileDo(source string) (*compiled, *value.Error) {
	return x.compiled(doKey(source), func(m *cost.Meter) (c *compiled, err error) {
		c = &compiled{f: &catalog.Function{}, r: sql.DoRoutine(source, x.s.X.Rules)}
		c.Unit, err = plpgsql.Compile(c.f, c.r, m)
		return c, err
	})
}

func (x *executor) compileWhen(text string) (*compiled, *value.Error) {
	return x.compiled(whenKey(text), func(m *cost.Meter) (c *compiled, err error) {
		c = &compiled{r: sql.DoRoutine(text, x.s.X.Rules)}
		c.Unit, err = plpgsql.CompileWhen(text, m)
		return c, err
	})
}

func (x *executor) compiled(key any, compile func(*cost.Meter) (*compiled, error)) (
	*compiled, *value.Error,
) {
	c, _ := x.s.PaidPlan(key).(*compiled)
	if c != nil {
		return c, nil
	}
	if c, _ = x.s.SharedPlan(key).(*compiled); c != nil {
		if !x.s.Budget.Take(c.work) {
			return nil, x.fail(table.BudgetExceeded())
		}
	} else {
		var err error
		rej := x.s.Planning(func(m *cost.Meter) {
			if c, err = compile(m); err == nil {
				c.key, c.work = key, m.Used()
			}
		})
		if rej == nil && err != nil {
			rej = statement.Refused(err)
		}
		if rej != nil {
			return nil, x.fail(rej)
		}
		x.s.SharePlan(key, c, c.work)
	}
	x.s.KeepPlan(key, c)
	return c, nil
}

// fragmentKey identifies the bindings of a fragment that differ at most in what bound.fits
// compares.
type fragmentKey struct {
	body               any // compiled.key; unlike the Unit, it does not depend on what was cached
	fragment           int
	role, rights, path string
	scope              string
	settings           value.Settings
	private            bool
}

// maxVariants is the number of bindings that are cached for one fragmentKey.
const maxVariants = 4

// bound is a bound fragment. It is immutable.
type bound struct {
	// Fragment is nil if it can be bound only with the values of its variables, as for LIMIT n.
	*sql.Fragment
	value expr.Expr   // Fragment.Expr, with the variables as columns
	rows  value.Type  // Fragment.RowType
	reads []uint32    // the relations that its statement reads
	infos []*sql.Info // of Expr and Statement
	calls int64       // the expr.RoutineSurcharge of value
	// program is that of Statement, or nil.
	program *template.Program
	// integers, if not nil, evaluates value, which has so many operations and that kind.
	integers   expr.Integers
	operations int
	kind       value.Kind
	// appends is set if the fragment only appends an element to the variable array.
	appends bool
	array   int

	catalog *catalog.Catalog
	uses    []int
	types   []bytecode.Type // of uses
	tables  []sql.Transition
	caller  *expr.Caller // nil if it does not depend on the caller
	work    int64
}

// fits reports whether binding the fragment now would give b.
func (b *bound) fits(h *host, f *bytecode.Frame) bool {
	for i, v := range b.uses {
		if f.Types[v] != b.types[i] {
			return false
		}
	}
	s, c := h.s, b.caller
	return b.catalog == s.Catalog() && slices.Equal(b.tables, h.tables) && (c == nil ||
		c.Subject == s.Subject && c.SessionRole == s.Member.Session && maps.Equal(c.Settings, s.Custom))
}

// bind returns fragment i, bound for the current types of the variables, if its functions may be
// called. It may change the rights for that fragment, so the caller must restore them.
func (h *host) bind(f *bytecode.Frame, i int) (b *bound, rej *tx.Reject) {
	if b, rej = h.lookUp(f, i); rej == nil && h.s.ShowsIdentity(b.Statement, b.reads, b.infos...) {
		usual := h.bound[i]
		h.bound[i] = nil
		h.s.WithholdIdentity()
		b, rej = h.lookUp(f, i)
		h.bound[i] = usual
	}
	if rej != nil {
		return nil, rej
	}
	h.statement = b.infos
	return b, h.s.MayCall(b.infos...)
}

func (h *host) lookUp(f *bytecode.Frame, i int) (b *bound, rej *tx.Reject) {
	if h.Fragments[i].Dynamic { // never cached, as in PostgreSQL
		b, _, rej = h.bindNow(f, i, f.Values)
		return b, rej
	}
	if b = h.bound[i]; b == nil || !b.fits(h, f) {
		if b, rej = h.generic(f, i); rej != nil {
			return nil, rej
		}
		h.bound[i] = b
	}
	if h.steps += len(b.uses) / 8; b.Fragment != nil {
		return b, nil
	}
	b, _, rej = h.bindNow(f, i, f.Values)
	return b, rej
}

// generic returns the binding of a fragment that has placeholders for its variables.
func (h *host) generic(f *bytecode.Frame, i int) (*bound, *tx.Reject) {
	if cat := h.s.Catalog(); cat != h.cached { // a nested statement may have changed it
		h.cache, h.cached = nil, cat
	}
	if h.steps += stepsPerUnit + len(h.path); h.f == nil || h.f.ID == 0 { // its key is its text
		h.steps += len(h.r.Source) / 1024
	}
	rights, path := h.s.Rights().Key(), strings.Join(h.path, "\x00")
	scope, lasts := h.s.ScopeKey()
	key := fragmentKey{h.key, i, h.s.Member.Role, rights, path, scope, h.settings, h.private}
	find := func(entry any) (list []*bound, b *bound) {
		list, _ = entry.([]*bound)
		if k := slices.IndexFunc(list, func(b *bound) bool { return b.fits(h, f) }); k >= 0 {
			b = list[k]
		}
		return list, b
	}
	add := func(list []*bound, b *bound) []*bound {
		return append([]*bound{b}, list[:min(len(list), maxVariants-1)]...)
	}
	paid, b := find(h.s.PaidPlan(key))
	if b != nil {
		return b, nil
	}
	own, b := find(h.cache[key])
	if b != nil {
		return b, nil
	}
	others, b := find(h.s.SharedPlan(key))
	if b != nil {
		if !h.s.Budget.Take(b.work) { // stop where binding would have
			return nil, table.BudgetExceeded()
		}
		h.s.KeepPlan(key, add(paid, b))
		return b, nil
	}
	b, shareable, rej := h.bindNow(f, i, nil)
	switch {
	case h.s.Budget.Gone():
		return nil, table.BudgetExceeded()
	case rej != nil: // the error is reported if it recurs with the values
		b = &bound{catalog: h.cached, tables: h.tables}
	case !isData(b.Statement): // DDL is changed by running it
		return b.once(), nil
	case shareable && lasts:
		h.s.SharePlan(key, add(others, b), b.work)
		h.s.KeepPlan(key, add(paid, b))
		return b, nil
	}
	if h.cache == nil {
		h.cache = map[any]any{}
	}
	h.cache[key] = add(own, b)
	return b, nil
}

// once returns a copy of b that fits no later execution.
func (b *bound) once() *bound {
	out := *b
	out.catalog = nil
	return &out
}

// isData reports whether a statement, which may be nil, changes at most rows.
func isData(stmt sql.Statement) bool {
	switch stmt.(type) {
	case nil, *sql.Select, *sql.Insert, *sql.Update, *sql.Delete, *sql.Merge:
		return true
	}
	return false
}

// bindNow binds a fragment and charges for that. shareable is set unless privileges were consulted.
func (h *host) bindNow(f *bytecode.Frame, i int, values []value.Datum) (
	b *bound, shareable bool, rej *tx.Reject,
) {
	s := h.s
	b = &bound{catalog: s.Catalog(), tables: h.tables}
	caller := &expr.Caller{Subject: s.Subject, SessionRole: s.Member.Session, Settings: s.Custom}
	o, left := s.Binding(s.Member.Role), s.Budget.Left
	o.Path, o.Settings, o.Caller, o.Temporary = h.searchPath(), h.settings, caller, false
	spy := &privilegeSpy{RowSecurity: o.RowSecurity, hides: o.Barrier.Hides, catalog: b.catalog}
	o.RowSecurity, o.Barrier.Hides = spy, spy.Hides
	temporary := false
	cat := b.catalog.Telling(func(r *catalog.Relation) {
		temporary = temporary ||
			catalog.IsTemporary(r.ID)
	})
	inScope := s.BindInScope
	if h.Fragments[i].Dynamic {
		inScope = h.bindDynamic
	}
	rej = inScope(cat, func(cat *catalog.Catalog) *tx.Reject {
		return s.ChargeBinding(o, func(o sql.Options) *tx.Reject {
			var err error
			in := sql.Frame{Types: f.Types, Values: values, Tables: h.tables, Text: h.text}
			if b.Fragment, err = sql.BindFragment(h.Unit, i, in, cat, o); err != nil {
				return statement.Refused(err)
			}
			return nil
		})
	})
	if temporary {
		rej = temporaryInRoutine()
	}
	if rej != nil {
		return nil, false, rej
	}
	b.describe(f, caller)
	b.compileIntegers()
	if values == nil && s.HasPrograms() { // otherwise it runs only once
		if rej := s.Planning(func(m *cost.Meter) {
			b.program = template.Compile(b.Statement, b.catalog, m)
		}); rej != nil {
			return nil, false, rej
		}
	}
	b.work = left - s.Budget.Left
	return b, !spy.asked, nil
}

func temporaryInRoutine() *tx.Reject {
	rej := tx.RejectSQL("0A000", "a routine cannot use a temporary relation")
	rej.Hint, rej.Private = "Validators do not have it. Use a permanent table, or an array.", true
	return rej
}

// describe fills in what follows from b.Fragment.
func (b *bound) describe(f *bytecode.Frame, caller *expr.Caller) {
	b.uses, b.rows = b.Uses, b.RowType()
	if b.infos = []*sql.Info{&b.Info}; b.Expr != nil && b.Statement != nil {
		b.infos = append(b.infos, b.Statement.Common())
	}
	for _, v := range b.uses {
		b.types = append(b.types, f.Types[v])
	}
	if b.Role || b.ReadsSettings {
		b.caller = caller
	}
	if b.Expr != nil {
		b.value = expr.Rewrite(b.Expr, func(e expr.Expr) expr.Expr {
			if v := expr.VariableOf(e); v >= 0 {
				return expr.Column{Index: v, T: e.Type()}
			}
			return e
		})
		b.calls, b.array = expr.RoutineSurcharge(b.value), expr.AppendsTo(b.value)
		b.appends = b.array >= 0 && b.Statement == nil
	}
	for _, p := range dml.Plans(b.Statement) {
		b.reads = append(b.reads, plan.Inputs(p)...)
	}
}

// privilegeSpy notes whether binding has asked something that the catalog alone does not answer.
type privilegeSpy struct {
	sql.RowSecurity
	hides   func(relation uint32) bool
	catalog *catalog.Catalog
	asked   bool
}

// Restricting implements sql.RowSecurity.
func (p *privilegeSpy) Restricting(relation uint32, role string) *catalog.Relation {
	if def := p.catalog.ByID(relation); def != nil && def.ActivePolicies() != "" {
		p.asked = true
	}
	return p.RowSecurity.Restricting(relation, role)
}

// Hides is sql.Barrier.Hides.
func (p *privilegeSpy) Hides(relation uint32) bool {
	p.asked = true
	return p.hides(relation)
}
