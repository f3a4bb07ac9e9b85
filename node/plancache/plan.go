package plancache

import (
	"reflect"
	"slices"
	"strings"
	"weak"

	"weir/stream/catalog"
	"weir/stream/expr"
	"weir/stream/plan"
	"weir/stream/sql"
	"weir/stream/value"
)

// kept is a query as it was bound for some values.
type kept struct {
	cat     weak.Pointer[catalog.Catalog] // an idle session keeps no catalog of the past alive
	options sql.Options                   // without Args
	args    []value.Datum
	query   sql.Select
	terms   []expr.Expr // of its filter
}

// Bind is sql.Bind.
func (r *Raw) Bind(cat *catalog.Catalog, o sql.Options) (sql.Statement, error) {
	if r.shape == nil || o.Parts != nil || o.Calls != nil {
		return r.bind(cat, o)
	}
	k := r.shape.find(cat, o)
	if k != nil {
		if q := r.filled(k, o.Args); q != nil {
			return q, nil
		}
	}
	stmt, err := r.bind(cat, o)
	if q, ok := stmt.(*sql.Select); ok && err == nil && k == nil {
		r.learn(q, cat, o)
	}
	return stmt, err
}

func (r *Raw) bind(cat *catalog.Catalog, o sql.Options) (sql.Statement, error) {
	if r.shape != nil && r.Tree == nil {
		raws, err := parseParser(r.whole)
		if err != nil {
			return nil, err
		}
		r.Raw = raws[0]
	}
	return sql.Bind(r.Raw, cat, o)
}

// find returns what was bound with the same catalog and options, nil if nothing.
func (s *shape) find(cat *catalog.Catalog, o sql.Options) *kept {
	args := o.Args
	o.Args = nil
	for _, k := range s.plans {
		differs := func(i int) bool { return args != nil && args[i] != k.args[i] }
		if k.cat.Value() == cat && (k.args == nil) == (args == nil) && len(k.args) == len(args) &&
			!slices.ContainsFunc(s.counts, differs) && reflect.DeepEqual(&k.options, &o) {
			return k
		}
	}
	return nil
}

// learn keeps a query whose filter has the terms of the shape, each value as it was given.
func (r *Raw) learn(q *sql.Select, cat *catalog.Catalog, o sql.Options) {
	filter, scan := filterOf(q.Plan)
	if filter == nil || len(q.Views) > 0 || len(q.Notices) > 0 || q.Draws || q.Lock != nil ||
		q.Keys != nil || len(q.SettingUses) > 0 || o.Args != nil && len(o.Args) != len(q.Params) {
		return
	}
	k := &kept{cat: weak.Make(cat), options: o, args: slices.Clone(o.Args), query: *q}
	k.options.Args, k.options.Path = nil, slices.Clone(o.Path)
	k.options.ParamTypes = slices.Clone(o.ParamTypes)
	if k.terms = termsOf(filter.Pred, nil); len(k.terms) != len(r.shape.terms) {
		return
	}
	for i, t := range r.shape.terms {
		if t.column != "" && !r.matches(k, t, k.terms[i], scan) {
			return
		}
	}
	s := r.shape
	s.plans = slices.DeleteFunc(s.plans, func(old *kept) bool { return old.cat != k.cat })
	if s.plans = append(s.plans, k); len(s.plans) > MaxPlans {
		s.plans = slices.Delete(s.plans, 0, 1)
	}
}

// filterOf returns the only filter of a plan, which is over its only scan; nil if there is none.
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

func termsOf(e expr.Expr, out []expr.Expr) []expr.Expr {
	and, ok := e.(*expr.And)
	if !ok {
		return append(out, e)
	}
	for _, a := range and.Args {
		out = termsOf(a, out)
	}
	return out
}

// matches reports whether a term was bound as a comparison with its own value.
func (r *Raw) matches(k *kept, t term, bound expr.Expr, scan *plan.Scan) bool {
	call, ok := bound.(*expr.Call)
	if !ok || !strings.HasPrefix(string(call.Fn), t.function) || len(call.Args) != 2 {
		return false
	}
	c, constant := call.Args[1].(expr.Const)
	columns := expr.Columns(call.Args[0])
	if !constant || len(columns) != 1 || scan.Fields[columns[0]].Name != t.column {
		return false
	}
	if !plain(scan.Fields[columns[0]].Type) || !plain(c.T) ||
		t.param && !plain(k.query.Params[t.index]) {
		return false
	}
	d, ok := r.valueOf(k, t, k.args, c.T)
	return ok && d == c.D
}

// plain reports whether a type is compared with values as they are: none that is padded, has labels
// or a spelling of its own.
func plain(t value.Type) bool {
	n, padded := t.Length()
	return t == value.Of(t.Kind) || t == value.UnboundedVarchar() || n > 0 && !padded
}

// valueOf is the value of a term as one of a type; not ok if that is the binder's to say.
func (r *Raw) valueOf(k *kept, t term, args []value.Datum, as value.Type) (value.Datum, bool) {
	var d value.Datum
	switch {
	case !t.param:
		d = r.literals[t.index].Datum
	case args == nil:
		return d, true // it stands as NULL
	case args[t.index].Kind != k.query.Params[t.index].Kind:
		return d, false
	default:
		d = args[t.index]
	}
	switch {
	case d.Kind.IsInteger() && as.Kind.IsInteger():
		_, most := d.Kind.IntRange()
		_, room := as.Kind.IntRange()
		return value.NewInt(as.Kind, d.I), most <= room
	case d.Kind == value.Text && as.Kind == value.UUID && !t.param:
		d, err := value.Parse(d.S, as)
		return d, err == nil
	}
	return d, d.Kind == as.Kind
}

// filled is a kept query with the values of this text and these parameters; nil if one of them
// needs the binder.
func (r *Raw) filled(k *kept, args []value.Datum) *sql.Select {
	terms := slices.Clone(k.terms)
	for i, t := range r.shape.terms {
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

// withTerms is a plan with other terms in its filter.
func withTerms(n plan.Node, terms []expr.Expr) plan.Node {
	if f, ok := n.(*plan.Filter); ok {
		return &plan.Filter{Input: f.Input, Pred: replaced(f.Pred, &terms)}
	}
	return n.With([]plan.Node{withTerms(n.Children()[0], terms)})
}

// replaced takes from the front of terms one for each of a condition.
func replaced(e expr.Expr, terms *[]expr.Expr) expr.Expr {
	and, ok := e.(*expr.And)
	if !ok {
		e, *terms = (*terms)[0], (*terms)[1:]
		return e
	}
	args := make([]expr.Expr, len(and.Args))
	for i, a := range and.Args {
		args[i] = replaced(a, terms)
	}
	return &expr.And{Args: args}
}
