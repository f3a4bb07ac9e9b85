package pgcatalog

import (
	"maps"
	"slices"
	"strings"

	"weir/stream/catalog"
	"weir/stream/expr"
	"weir/stream/fn"
	"weir/stream/fn/library"
	"weir/stream/plan"
	"weir/stream/value"
)

// entries lists what a function of the catalog returns, by key.
type entries func(*tables) map[string]string

// entry is lookup in a list that is long. subject is the OID or name to which the key belongs. With
// Source.Deferred, the list is made by Fill, and only for the subjects that the query has.
func (t *tables) entry(list entries, subject, key expr.Expr) expr.Expr {
	if !t.Deferred {
		return lookup(list(t), key)
	}
	t.deferred = append(t.deferred, list)
	id := library.DeferredID(subject.Type().Kind)
	number := constant(len(t.deferred)-1, value.Of(small))
	return &expr.Call{Fn: id, Args: []expr.Expr{number, subject, cast(key, text)}, T: value.Of(text)}
}

// wanted has, for some columns of a plan, all values that a row may have there and still matter.
type wanted map[int][]value.Datum

// filler replaces the scans and deferred entries of one plan.
type filler struct {
	views Views
	t     *tables // nil if the plan uses only Weir's own listings
	scans map[uint32]int
	whole map[int64]map[string]string // the deferred lists that were needed in full
}

// Fill returns a plan in which each scan of a virtual relation is replaced by its rows, and each
// deferred entry by a lookup. It leaves out rows that conditions and joins would drop.
func (v Views) Fill(n plan.Node) plan.Node {
	f := &filler{views: v, scans: map[uint32]int{}, whole: map[int64]map[string]string{}}
	f.t = v[relations[0].ID].tables
	plan.Walk(n, func(n plan.Node) {
		if s, ok := n.(*plan.Scan); ok {
			f.scans[s.Relation]++
		}
	})
	return f.fill(n, nil)
}

func (f *filler) fill(n plan.Node, want wanted) plan.Node {
	if s, ok := n.(*plan.Scan); ok && f.views[s.Relation].Def != nil {
		return f.rows(s, want)
	}
	inputs := slices.Clone(n.Children())
	if len(inputs) == 0 {
		return n
	}
	n = f.resolve(n, false)
	wants := make([]wanted, len(inputs))
	for i := range wants {
		wants[i] = wanted{}
	}
	for c, values := range want {
		if input, column := plan.InputColumn(n, c); column >= 0 {
			wants[input][column] = values
		}
	}
	switch n := n.(type) {
	case *plan.Filter:
		maps.Copy(wants[0], constantsIn(n.Pred))
	case *plan.Join:
		f.join(n, inputs, wants)
		return f.resolve(n.With(inputs), true)
	}
	for i, in := range inputs {
		inputs[i] = f.fill(in, wants[i])
	}
	return f.resolve(n.With(inputs), true)
}

// join fills one input of a join, and then the other with what matches it.
func (f *filler) join(n *plan.Join, inputs []plan.Node, wants []wanted) {
	first, keys := 0, [2][]int{n.LeftKeys, n.RightKeys}
	if (n.Kind == plan.InnerJoin || n.Kind == plan.SemiJoin) && len(wants[0]) == 0 &&
		!f.selects(n.Left) && (len(wants[1]) > 0 || f.selects(n.Right)) {
		first = 1
	}
	second := 1 - first
	inputs[first] = f.fill(inputs[first], wants[first])
	for i, c := range keys[second] {
		values, ok := valuesOf(inputs[first], keys[first][i])
		if had, known := wants[second][c]; ok && n.Kind != plan.FullJoin &&
			(!known || len(values) < len(had)) {
			wants[second][c] = values
		}
	}
	inputs[second] = f.fill(inputs[second], wants[second])
}

// selects reports whether a plan compares an identifying column with constants.
func (f *filler) selects(p plan.Node) (found bool) {
	plan.Walk(p, func(n plan.Node) {
		if filter, ok := n.(*plan.Filter); ok && !found {
			if s, ok := filter.Input.(*plan.Scan); ok && f.views[s.Relation].Def != nil {
				_, found = f.identities(s, constantsIn(f.resolve(n, false).Scalars()[0]))
			}
		}
	})
	return found
}

// identities returns the OIDs or names to which the wanted rows of a scan belong.
func (f *filler) identities(s *plan.Scan, want wanted) (keys []value.Datum, ok bool) {
	def := f.views[s.Relation].Def
	for i, c := range s.Columns {
		values, known := want[i]
		if known && slices.Contains(identifying[def.Name], def.Columns[c].Name) &&
			(!ok || len(values) < len(keys)) {
			keys, ok = values, true
		}
	}
	return keys, ok
}

// rows returns at least the wanted rows of a scan.
func (f *filler) rows(s *plan.Scan, want wanted) *plan.Values {
	v := f.views[s.Relation]
	rows := v.Rows
	// The numbers of rows depend on the focus, so two scans must not compare them.
	if keys, ok := f.identities(s, want); ok &&
		(f.scans[s.Relation] == 1 || !slices.Contains(s.Columns, v.Def.Key[0])) {
		rows = f.t.focusedOn(keys).view(v.Def, s.Columns).Rows
	} else if v.tables != nil {
		rows = f.t.view(v.Def, s.Columns).Rows
	}
	out := &plan.Values{Fields: s.Fields}
	for _, row := range rows() {
		picked := make([]value.Datum, len(s.Columns))
		for i, c := range s.Columns {
			picked[i] = row[c]
		}
		out.Rows = append(out.Rows, picked)
	}
	return out
}

// view returns a system relation, of which the given columns are read; nil means all.
func (t *tables) view(def *catalog.Relation, columns []int) View {
	return View{Def: def, tables: t, Rows: func() [][]value.Datum {
		rows := t.generators()[def.Name]
		if rows == nil {
			return nil
		}
		t.unread = func(name string) bool {
			return columns != nil &&
				!slices.ContainsFunc(columns, func(c int) bool { return def.Columns[c].Name == name })
		}
		defer func() { t.unread = nil }()
		return filled(def, rows())
	}}
}

// constantsIn returns the columns that a condition compares with a constant or a list of them.
func constantsIn(condition expr.Expr) wanted {
	out := wanted{}
	for _, e := range plan.Conjuncts(condition) {
		if column, values := alternativesOf(e); column >= 0 {
			out[column] = values
		}
	}
	return out
}

// alternativesOf recognises =, = ANY and OR over one column. It returns the column -1 otherwise.
func alternativesOf(e expr.Expr) (column int, values []value.Datum) {
	switch e := e.(type) {
	case *expr.Or:
		for i, arg := range e.Args {
			c, some := alternativesOf(arg)
			if c < 0 || i > 0 && c != column {
				return -1, nil
			}
			column, values = c, append(values, some...)
		}
		return column, values
	case *expr.Call:
		name, _, _ := strings.Cut(string(e.Fn), "(")
		for i := 0; i < 2 && (name == "eq" || name == "any.eq" && i == 0); i++ {
			c, isColumn := e.Args[i].(expr.Column)
			k, isConstant := e.Args[1-i].(expr.Const)
			switch {
			case !isColumn || !isConstant:
			case name == "eq" || k.D.IsNull():
				return c.Index, []value.Datum{k.D}
			default:
				return c.Index, value.ArrayElems(k.D)
			}
		}
	}
	return -1, nil
}

// valuesOf returns at least the values of a column, other than NULL, if they come from VALUES.
func valuesOf(n plan.Node, column int) (out []value.Datum, ok bool) {
	switch n := n.(type) {
	case *plan.Values:
		for _, r := range n.Rows {
			out = append(out, r[column])
		}
		return out, true
	case *plan.Join:
		if width := plan.Width(n.Left); column >= width {
			return valuesOf(n.Right, column-width)
		}
		return valuesOf(n.Left, column)
	}
	input, column := plan.InputColumn(n, column)
	if column < 0 {
		return nil, false
	}
	return valuesOf(n.Children()[input], column)
}

// resolve replaces the deferred entries in the expressions of a node: those of constants, or all if
// its inputs are filled.
func (f *filler) resolve(n plan.Node, filled bool) plan.Node {
	if f.t == nil || f.t.deferred == nil || len(n.Scalars()) == 0 {
		return n
	}
	scalars := slices.Clone(n.Scalars())
	for i := range scalars {
		scalars[i] = expr.Rewrite(scalars[i], func(e expr.Expr) expr.Expr {
			if c, ok := e.(*expr.Call); ok && library.IsDeferred(c.Fn) {
				return f.lookup(c, n, filled)
			}
			return folded(e)
		})
	}
	return n.WithScalars(scalars)
}

// lookup is resolve for one entry.
func (f *filler) lookup(c *expr.Call, n plan.Node, filled bool) expr.Expr {
	number := c.Args[0].(expr.Const).D.I
	list, subjects, known := f.t.deferred[number], []value.Datum(nil), false
	switch subject := c.Args[1].(type) {
	case expr.Const:
		subjects, known = []value.Datum{subject.D}, true
	case expr.Column:
		if _, join := n.(*plan.Join); filled && join {
			subjects, known = valuesOf(n, subject.Index)
		} else if filled && len(n.Children()) == 1 {
			subjects, known = valuesOf(n.Children()[0], subject.Index)
		}
	}
	switch {
	case known:
		return expr.Rewrite(lookup(list(f.t.focusedOn(subjects)), c.Args[2]), folded)
	case !filled:
		return c
	case f.whole[number] == nil:
		f.whole[number] = list(f.t)
	}
	return lookup(f.whole[number], c.Args[2])
}

// folded evaluates an operation over constants, unless that fails. It also drops the branches that
// a constant rules out, since the cast of a name to an OID has some.
func folded(e expr.Expr) expr.Expr {
	known := func(e expr.Expr) bool {
		k, ok := e.(expr.Const)
		return ok && !k.D.IsNull()
	}
	if c, ok := e.(*expr.Coalesce); ok && known(c.Args[0]) {
		return expr.Const{D: c.Args[0].(expr.Const).D, T: c.T}
	}
	if _, constant := e.(expr.Const); !constant && expr.IsConst(e) {
		env := fn.Env{Meter: fn.NewMeter(foldWork, foldWork)}
		if d, err := expr.EvalRow(e, nil, env); err == nil {
			return expr.Const{D: d, T: e.Type()}
		}
	}
	return e
}

// foldWork bounds the evaluation of one such operation. The query does what needs more.
const foldWork = 10_000
