package bind

import (
	"bytes"
	"fmt"
	"slices"

	"weir/internal/txt"
	"weir/stream/catalog"
	"weir/stream/expr"
	"weir/stream/plan"
	"weir/stream/sql/parse"
	"weir/stream/sql/statement"
)

// misfit says why a stored definition cannot read a view that was reshaped.
type misfit struct {
	// column is one that it uses, and that was dropped or retyped. If it is empty, the definition
	// relies on the view's former key, hidden columns or lack of retractions.
	column string
}

func (b *binder) misfitError(view *catalog.Relation, m misfit, user string) error {
	what := "change the key of"
	if m.column != "" {
		what = txt.Sprintf("drop or retype column %q of", m.column)
	}
	e := b.errorf(0, stateDependents, "cannot %s materialized view %q because %s depends on it", what,
		view.Name, user)
	e.Hint = "Replace or drop that in the same transaction. A plain view, function or policy can " +
		"use the new columns only after the switch."
	return e
}

// usedScans calls visit for the scans of a plan whose columns are used. A scan that needs none
// still has the first.
func usedScans(n plan.Node, visit func(s *plan.Scan, used bool)) {
	if s, ok := n.(*plan.Scan); ok {
		visit(s, true)
	}
	for _, c := range n.Children() {
		if s, ok := c.(*plan.Scan); ok {
			visit(s, !slices.Equal(s.Columns, []int{0}) || readsInput(n))
		} else {
			usedScans(c, visit)
		}
	}
}

// readsInput reports whether a node may read a column of its input.
func readsInput(n plan.Node) (reads bool) {
	switch n := n.(type) {
	case *plan.Project:
		return slices.ContainsFunc(n.Exprs, func(e expr.Expr) bool { return len(expr.Columns(e)) > 0 })
	case *plan.Aggregate:
		for _, c := range n.Calls {
			c.Columns(func(int) { reads = true })
		}
		return reads || len(n.GroupBy) > 0
	}
	return true
}

// misfitOf returns why the plan of user, a view of either kind, does not fit view, or nil.
func (b *binder) misfitOf(cat *catalog.Catalog, user, view *catalog.Relation) (m *misfit) {
	if b.PaySearch(len(user.Inputs) + len(user.Uses)); len(user.Plan) == 0 ||
		!slices.Contains(user.Inputs, view.ID) && !slices.Contains(user.Uses, view.ID) {
		return nil
	}
	var claims [][]int // the keys that its scans assume
	again := false
	usedScans(b.decode(user.Plan), func(s *plan.Scan, used bool) {
		if s.Relation != view.ID || m != nil {
			return
		}
		b.payDefinition(view)
		now := view.ColumnsAt(s.Version)
		again = again || s.AppendOnly && !view.AppendOnly && user.Kind == catalog.View
		for i, c := range s.Columns {
			if f := s.Fields[i]; now[c] < 0 && used {
				if again = true; !f.Hidden {
					m = &misfit{f.Name}
				}
			}
		}
		var key []int
		for _, k := range s.Key {
			key = append(key, now[s.Columns[k]])
		}
		if len(key) > 0 && !slices.Contains(key, -1) && (len(view.Key) == 0 ||
			slices.ContainsFunc(view.Key, func(k int) bool { return !slices.Contains(key, k) })) {
			claims = append(claims, key)
		}
	})
	if m == nil && (again || slices.ContainsFunc(claims, func(key []int) bool {
		return b.reliesOnKey(cat, user, view, key)
	})) {
		return &misfit{}
	}
	return m
}

// reliesOnKey reports whether the text of user would be planned differently if view had that key.
func (b *binder) reliesOnKey(cat *catalog.Catalog, user, view *catalog.Relation, key []int) bool {
	if user.Options.Get(catalog.OptionCutover) != "" {
		return true // its text lacks the earlier queries
	}
	b.Pay(cat.Len())
	keyed, former := *view, cat.Clone()
	keyed.Key = key
	former.Replace(&keyed)
	was := b.planWithoutKeys(former, user)
	return was == nil || !bytes.Equal(was, b.planWithoutKeys(cat, user))
}

// planWithoutKeys binds the text of a view, and encodes its plan with only those consequences of
// the keys of its inputs that affect its execution. It returns nil if the text does not bind.
func (b *binder) planWithoutKeys(cat *catalog.Catalog, view *catalog.Relation) (out []byte) {
	r, err := b.replan(cat, view)
	if err != nil {
		return nil
	}
	n := b.decode(r.Plan)
	plan.Walk(n, func(n plan.Node) {
		if a, ok := n.(*plan.Asof); ok {
			b.PayDerive(a)
			out = fmt.Append(out, a.Ties())
		}
	})
	n = plan.Transform(n, func(n plan.Node) plan.Node {
		s, ok := n.(*plan.Scan)
		if !ok {
			return n
		}
		bare := *s
		bare.Key = nil
		return &bare
	})
	return append(fmt.Append(out, r.Key), plan.EncodeAs(r.PlanCodec, n)...)
}

// replan returns the definition that the text of a view of either kind has in cat. It leaves the
// views above it alone.
func (b *binder) replan(cat *catalog.Catalog, view *catalog.Relation) (*catalog.Relation, error) {
	if view.Kind == catalog.PlainView {
		return b.rebindPlainView(cat, view)
	}
	st, err := b.rebindViewAlone(cat, view, true)
	if err != nil {
		return nil, err
	}
	return st.Relation, nil
}

// adaptReaders sets st.Unfit and st.Adapted.
func (b *binder) adaptReaders(st *statement.CreateView) error {
	view := st.Relation
	if !view.WasReshaped() {
		return nil
	}
	b.Pay(b.catalog.Len())
	next := b.catalog.Next().Clone()
	if err := b.replaceAcyclic(next, view); err != nil {
		return err
	}
	for _, user := range slices.Backward(next.Dependents(view.ID)) {
		user = next.ByID(user.ID)
		m := b.misfitOf(next, user, view)
		if m == nil {
			continue
		}
		st.Unfit = append(st.Unfit, user.ID)
		if m.column != "" || user.Options.Get(catalog.OptionCutover) != "" {
			continue
		}
		now, err := b.rebindView(next, user)
		if err != nil {
			continue // a later statement may replace it
		}
		for _, one := range append([]*statement.CreateView{now}, now.Rebuilt...) {
			st.Adapted = append(st.Adapted, one)
			if err := b.replaceWithAdapted(next, one, st.Retained); err != nil {
				return err
			}
		}
	}
	return nil
}

// replaceWithAdapted applies a statement to cat, and passes FROM RETAINED on to its Adapted.
func (b *binder) replaceWithAdapted(
	cat *catalog.Catalog, st *statement.CreateView, retained bool,
) error {
	st.Retained = retained
	err := b.replaceAcyclic(cat, st.Relation)
	for i := 0; i < len(st.Adapted) && err == nil; i++ {
		err = b.replaceWithAdapted(cat, st.Adapted[i], retained)
	}
	return err
}

// CheckReaders returns an error if one of the given relations or functions does not fit a view of
// cat that was reshaped.
func CheckReaders(
	cat *catalog.Catalog, view *catalog.Relation, users []catalog.Object, opts statement.Options,
	rewriter func(plan.Node) plan.Node,
) error {
	b := newBinder(&parse.Raw{}, cat.Counting(opts.Meter.PayScan), opts, rewriter)
	for _, o := range users {
		if f := o.Function; f != nil {
			if m := b.misfitOfText(f, view); m != nil && f.Kind() == catalog.TableFunction {
				return b.misfitError(view, *m, "function "+f.Signature())
			}
		} else if err := b.checkReader(o.Relation, view); err != nil {
			return err
		}
	}
	return nil
}

func (b *binder) checkReader(user, view *catalog.Relation) error {
	if m := b.misfitOf(b.catalog, user, view); m != nil {
		return b.misfitError(view, *m, b.dependent(user))
	}
	if user.Kind == catalog.View && slices.Contains(user.Uses, view.ID) { // it has inlined the query
		if _, err := b.replan(b.catalog, user); lostColumnOf(err) != "" {
			return b.misfitError(view, misfit{lostColumnOf(err)}, b.dependent(user))
		}
	}
	if !user.HasPolicyQueries() {
		return nil
	}
	b.payOptions(user.Options, 1)
	for _, p := range user.RowSecurity().Policies {
		for _, q := range p.Queries() {
			text := &catalog.Function{Body: []byte(q.SQL), Options: q.Options}
			if m := b.misfitOfText(text, view); m != nil {
				return b.misfitError(view, *m, "policy "+p.Name+" on "+b.dependent(user))
			}
		}
	}
	return nil
}

// misfitOfText is misfitOf for a query that is bound for each use.
func (b *binder) misfitOfText(f *catalog.Function, view *catalog.Relation) *misfit {
	b.payOptions(f.Options, 1)
	bindings, _ := f.Options.Bindings()
	for _, o := range bindings {
		if o.ID != view.ID {
			continue
		}
		for i, c := range view.FormerLayout(o.Version) {
			if i < len(o.Columns) && !c.Hidden && c.In(view) < 0 &&
				b.mayRead(string(f.Body), o.Name, o.Columns[i]) {
				return &misfit{o.Columns[i]}
			}
		}
	}
	return nil
}
