package plancache

import (
	"reflect"
	"slices"
	"strings"
	"weak"

	"weir/node/memory"
	"weir/stream/catalog"
	"weir/stream/cost"
	"weir/stream/expr"
	"weir/stream/plan"
	"weir/stream/sql"
	"weir/stream/sql/bind"
	generic "weir/stream/sql/template"
	"weir/stream/value"
)

// cachedPlan is a query as it was bound for one set of values.
type cachedPlan struct {
	cat     weak.Pointer[catalog.Catalog] // weak, so that an idle session does not pin an old catalog
	options sql.Options                   // without Args, RowSecurity and Barrier
	args    []value.Datum
	query   sql.Select
	generic *generic.Plan // replaces query for a write or a call; nil if that has none
	terms   []expr.Expr   // the conjuncts of its filter
}

// Bind is equivalent to sql.Bind, but uses and fills the plan cache.
func (r *Raw) Bind(cat *catalog.Catalog, o sql.Options) (sql.Statement, error) {
	if r.template == nil || o.Parts != nil || o.Calls != nil {
		return r.bind(cat, o)
	}
	if r.shape.Key != "" {
		if stmt := r.bindWrite(cat, o); stmt != nil {
			return stmt, nil
		}
		return r.bind(cat, o)
	}
	k := r.template.find(cat, o)
	if k != nil {
		if q := r.instantiate(k, o.Args); q != nil {
			return q, nil
		}
	}
	stmt, err := r.bind(cat, o)
	if q, ok := stmt.(*sql.Select); ok && err == nil && k == nil && r.PlanBytes <= MaxPlanBytes {
		r.cachePlan(q, cat, o)
	}
	return stmt, err
}

func (r *Raw) bind(cat *catalog.Catalog, o sql.Options) (sql.Statement, error) {
	if r.template != nil && r.Tree == nil {
		raws, err := parseOnWorker(r.queryString, o.Rules.Database(), nil)
		if err != nil {
			return nil, err
		}
		raws[0].Settings, raws[0].Custom = r.Settings, r.Custom
		r.Raw = raws[0]
	}
	if o.Meter != nil {
		return sql.Bind(r.Raw, cat, o)
	}
	step := memory.Step{Pool: r.Memory}
	defer step.Close()
	o.Meter = cost.New(cost.MaxWork).Watch(step.Watch)
	stmt, err := sql.Bind(r.Raw, cat, o)
	r.PlanBytes = cost.TickBytes * cost.Unit * o.Meter.Used()
	return stmt, step.Cause(err)
}

// find returns the plan that was bound with the same catalog and options, or nil.
func (s *template) find(cat *catalog.Catalog, o sql.Options) *cachedPlan {
	args := o.Args
	for _, k := range s.plans {
		differs := func(i int) bool { return args != nil && args[i] != k.args[i] }
		if k.cat.Value() == cat && (k.args == nil) == (args == nil) && len(k.args) == len(args) &&
			!slices.ContainsFunc(s.limitParams, differs) && sameOptions(&k.options, &o) {
			return k
		}
	}
	return nil
}

// sameOptions reports whether two sets of options are equal, apart from Args, RowSecurity and
// Barrier. reflect.DeepEqual would take longer than a point lookup.
func sameOptions(a, b *sql.Options) bool {
	return a.LoadModules == b.LoadModules && a.Rules == b.Rules && a.Settings == b.Settings &&
		a.Role == b.Role && a.Collations == b.Collations &&
		a.Unordered == b.Unordered && a.Temporary == b.Temporary && a.CheckBodies == b.CheckBodies &&
		a.Placeholders == b.Placeholders && slices.Equal(a.ParamTypes, b.ParamTypes) &&
		(a.Path == nil) == (b.Path == nil) && slices.Equal(a.Path, b.Path) &&
		sameTarget(a.Caller, b.Caller) && sameTarget(a.OwnCaller, b.OwnCaller) &&
		sameTarget(a.Variables, b.Variables) && sameTarget(a.Meter, b.Meter) &&
		sameTarget(a.Parts, b.Parts) && sameTarget(a.Calls, b.Calls) &&
		(a.Bindings == nil && b.Bindings == nil || reflect.DeepEqual(a.Bindings, b.Bindings))
}

func sameTarget[T any](a, b *T) bool { return a == b || reflect.DeepEqual(a, b) }

// cachePlan caches a bound query if the conjuncts of its filter correspond to the template's terms
// and contain each value unchanged.
func (r *Raw) cachePlan(q *sql.Select, cat *catalog.Catalog, o sql.Options) {
	filter, scan := filterOf(q.Plan)
	if filter == nil || q.Restricted != "" ||
		len(q.Views) > 0 || len(q.Notices) > 0 || q.Draws || q.Lock != nil ||
		q.Keys != nil || len(q.SettingUses) > 0 || o.Args != nil && len(o.Args) != len(q.Params) {
		return
	}
	k := &cachedPlan{cat: weak.Make(cat), options: o, args: slices.Clone(o.Args), query: *q}
	k.options.Args, k.options.Barrier, k.options.Path = nil, nil, slices.Clone(o.Path)
	k.options.ParamTypes, k.options.RowSecurity = slices.Clone(o.ParamTypes), nil
	if k.terms = bind.Conjuncts(filter.Pred); len(k.terms) != len(r.template.terms) {
		return
	}
	for i, t := range r.template.terms {
		if t.column != "" && !r.matches(k, t, k.terms[i], scan) {
			return
		}
	}
	r.template.add(k)
}

// add stores a plan, and evicts those for other catalogs and, if necessary, the oldest.
func (s *template) add(k *cachedPlan) {
	s.plans = slices.DeleteFunc(s.plans, func(old *cachedPlan) bool { return old.cat != k.cat })
	if s.plans = append(s.plans, k); len(s.plans) > MaxPlans {
		s.plans = slices.Delete(s.plans, 0, 1)
	}
}

// filterOf returns the filter and the scan of a plan that has a single filter directly over a
// single scan. It returns nil for any other plan.
func filterOf(n plan.Node) (*plan.Filter, *plan.Scan) {
	switch n := n.(type) {
	case *plan.Sort, *plan.Project, *plan.Aggregate:
		return filterOf(n.Children()[0])
	case *plan.Filter:
		if scan, ok := n.Input.(*plan.Scan); ok && len(scan.Through) == 0 {
			return n, scan
		}
	}
	return nil, nil
}

// matches reports whether a term was bound as a comparison of its column with its value.
func (r *Raw) matches(k *cachedPlan, t term, bound expr.Expr, scan *plan.Scan) bool {
	call, ok := bound.(*expr.Call)
	if !ok || !strings.HasPrefix(string(call.Fn), t.function) || len(call.Args) != 2 {
		return false
	}
	c, constant := call.Args[1].(expr.Const)
	columns := expr.Columns(call.Args[0])
	if !constant || len(columns) != 1 || scan.Fields[columns[0]].Name != t.column {
		return false
	}
	if !comparesDirectly(scan.Fields[columns[0]].Type) || !comparesDirectly(c.T) ||
		t.param && !comparesDirectly(k.query.Params[t.index]) {
		return false
	}
	d, ok := r.valueOf(k, t, k.args, c.T)
	return ok && d == c.D
}

// comparesDirectly reports whether values are compared with the type without any conversion. That
// excludes padded, enum and text-backed types.
func comparesDirectly(t value.Type) bool {
	n, padded := t.Length()
	return t == value.Of(t.Kind) || t == value.UnboundedVarchar() || n > 0 && !padded
}

// valueOf returns the value of a term, converted to a type. It returns false if the conversion
// needs the binder.
func (r *Raw) valueOf(
	k *cachedPlan, t term, args []value.Datum, as value.Type,
) (value.Datum, bool) {
	var d value.Datum
	switch {
	case !t.param:
		d = r.literals[t.index].Datum
	case args == nil:
		return d, true // an unbound parameter is NULL in the plan
	case args[t.index].Kind != k.query.Params[t.index].Kind:
		return d, false
	default:
		d = args[t.index]
	}
	switch {
	case d.Kind.IsInteger() && as.Kind.IsInteger():
		_, most := d.Kind.IntRange()
		_, limit := as.Kind.IntRange()
		return value.NewInt(as.Kind, d.I), most <= limit
	case d.Kind == value.Text && as.Kind == value.UUID && !t.param:
		d, err := value.Parse(d.S, as)
		return d, err == nil
	}
	return d, d.Kind == as.Kind
}

// instantiate returns a copy of a cached query with this statement's literals and the given
// parameters. It returns nil if one of the values needs the binder.
func (r *Raw) instantiate(k *cachedPlan, args []value.Datum) *sql.Select {
	terms := slices.Clone(k.terms)
	for i, t := range r.template.terms {
		if t.column == "" {
			continue
		}
		call := *terms[i].(*expr.Call)
		as := call.Args[1].Type()
		d, ok := r.valueOf(k, t, args, as)
		if !ok {
			return nil
		}
		call.Args = []expr.Expr{call.Args[0], expr.Const{D: d, T: as}}
		terms[i] = &call
	}
	q := k.query
	q.Plan = withTerms(q.Plan, terms)
	return &q
}

// withTerms returns a copy of a plan with different conjuncts in its filter.
func withTerms(n plan.Node, terms []expr.Expr) plan.Node {
	if f, ok := n.(*plan.Filter); ok {
		return &plan.Filter{Input: f.Input, Pred: replaceTerms(f.Pred, &terms)}
	}
	return n.With([]plan.Node{withTerms(n.Children()[0], terms)})
}

// replaceTerms replaces each conjunct of a condition with the next element of terms, which it
// consumes.
func replaceTerms(e expr.Expr, terms *[]expr.Expr) expr.Expr {
	and, ok := e.(*expr.And)
	if !ok {
		e, *terms = (*terms)[0], (*terms)[1:]
		return e
	}
	args := make([]expr.Expr, len(and.Args))
	for i, a := range and.Args {
		args[i] = replaceTerms(a, terms)
	}
	return &expr.And{Args: args}
}
