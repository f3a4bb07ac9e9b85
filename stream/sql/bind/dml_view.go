package bind

import (
	"cmp"
	"slices"

	"github.com/multigres/multigres/go/common/parser/ast"

	"weir/stream/catalog"
	"weir/stream/expr"
	"weir/stream/plan"
	"weir/stream/sql/parse"
	"weir/stream/sql/statement"
)

// A write through plain views is bound as a write to the table under them. The names of the
// outermost view stand for expressions over the table's row, and the condition of each view filters
// the table as a policy does, with the privileges of the view's owner.

// viewTarget is the chain of views that a statement writes through.
type viewTarget struct {
	// table is a private copy of the table's definition, with the defaults of the views. The code that
	// binds a write passes it around, and finds the viewTarget by binder.viewOf.
	table  *catalog.Relation
	layers []*viewLayer // outermost first
	// columns has the columns of each layer, and then those of the table.
	columns [][]*viewColumn
	path    []plan.PlainView
	through *statement.Through
}

// viewColumn is a column of a view, in terms of the table under it.
type viewColumn struct {
	b      *binder
	expr   expr.Expr // over the table's row; nil if it needs a subquery
	source int       // the column of the view's input that it stands for, or -1
	stored int       // likewise for the table
	used   bool
}

// viewOf returns the views by which a statement reaches its target r, or nil.
func (b *binder) viewOf(r *catalog.Relation) *viewTarget { return b.viewTargets[r] }

// viewTable returns the table that a write through a view changes.
func (b *binder) viewTable(view *catalog.Relation, verb string, at int) (*catalog.Relation, error) {
	v, err := b.openViews(view, verb, at)
	if err != nil {
		return nil, err
	}
	v.through = &statement.Through{}
	for _, l := range v.layers {
		step := plan.PlainView{ID: l.def.ID, Owner: l.def.Owner}
		if l.def.Invoker() {
			step.Owner = ""
		}
		if _, err := b.restrictedInFunctions(l.def, at); err != nil {
			return nil, err
		}
		v.path, b.info.Views = append(v.path, step), append(b.info.Views, step.ID)
		v.through.Views = append(v.through.Views, statement.WrittenView{ID: step.ID, Owner: step.Owner})
	}
	v.path[0].Named = b.namedIn(view)
	for _, c := range v.columns[0] {
		v.through.Shown = append(v.through.Shown, c.stored)
	}
	for i, l := range slices.Backward(v.layers) { // the outermost default prevails
		for n, c := range v.columns[i] {
			code := l.def.Columns[n].Default
			if code == nil || c.stored < 0 || verb == deleteVerb {
				continue
			}
			stored := &v.table.Columns[c.stored]
			if stored.Identity == catalog.IdentityAlways {
				return nil, b.identityError(at, *stored, "a view cannot give column %q a default")
			}
			stored.Default = code
		}
	}
	if b.viewTargets == nil {
		b.viewTargets = map[*catalog.Relation]*viewTarget{}
	}
	b.viewTargets[v.table] = v
	return v.table, nil
}

// openViews follows a view down to its table. It returns the error for a command that one of the
// views on the way does not accept.
func (b *binder) openViews(view *catalog.Relation, verb string, at int) (*viewTarget, error) {
	v, r := &viewTarget{}, view
	var lists [][]expr.Expr
	for r.Kind == catalog.PlainView {
		if err := b.countFrom(1, at); err != nil {
			return nil, err
		}
		var list []expr.Expr
		l, why, err := b.openView(r)
		if l != nil {
			list, why, err = b.selectList(l)
		}
		if list != nil && verb != deleteVerb &&
			!slices.ContainsFunc(list, func(e expr.Expr) bool { return l.source(e) >= 0 }) {
			why = noColumns
		}
		if why != "" {
			e := b.errorf(0, "55000", "cannot %s view %q", verb, r.Name)
			e.Detail, e.Hint = why.sentence(), "Write to its tables, or call a procedure that does."
			return nil, e
		} else if err != nil {
			return nil, err
		}
		v.layers, lists, r = append(v.layers, l), append(lists, list), b.catalog.ByID(l.input.ID)
	}
	instead := "Write to " + parse.QuoteIdent(r.Name) + " itself."
	switch {
	case r.Kind == catalog.Stream:
		return nil, b.unsupported(at, "writing to a stream through a view is", instead)
	case r.System():
		return nil, b.unsupported(at, "writing to a system table through a view is", instead)
	case catalog.IsTemporary(view.ID) && !catalog.IsTemporary(r.ID): // validators lack the view
		return nil, b.unsupported(at, "writing to a permanent table through a temporary view is", instead)
	}
	b.payDefinition(r)
	table := *r
	table.Columns, v.table = slices.Clone(r.Columns), &table
	return v, b.composeColumns(v, lists)
}

// composeColumns sets v.columns, given the select list of each layer.
func (b *binder) composeColumns(v *viewTarget, lists [][]expr.Expr) error {
	v.columns = make([][]*viewColumn, len(v.layers)+1)
	var below []*viewColumn
	var inputs []expr.Expr // the expressions of below
	for i, c := range v.table.Columns {
		inputs = append(inputs, ColumnAt(i, c.Type))
		below = append(below, &viewColumn{b: b, expr: inputs[i], source: i, stored: i})
	}
	v.columns[len(v.layers)] = below
	for i, l := range slices.Backward(v.layers) {
		var all []expr.Expr
		for n, e := range lists[i] {
			c := &viewColumn{b: b, source: l.source(e), stored: -1}
			missing := func(column int) bool { return below[column].expr == nil }
			if e != nil && !slices.ContainsFunc(expr.Columns(e), missing) {
				c.expr = b.substitute(e, inputs)
			}
			if c.source >= 0 {
				c.stored = below[c.source].stored
			}
			v.columns[i] = append(v.columns[i], c)
			all = append(all, cmp.Or[expr.Expr](c.expr, expr.Const{T: l.def.Columns[n].Type}))
		}
		if err := b.checkRowExprs(v.table, all); err != nil {
			return err
		}
		below, inputs = v.columns[i], all
	}
	return nil
}

// overTable makes the columns of sc, which are those of a view, stand for their expressions.
func (sc *scope) overTable(columns []*viewColumn) {
	for i := range sc.cols {
		sc.cols[i].index, sc.cols[i].computed = 0, columns[i]
	}
}

// at returns the value of the column for a row of the table that begins at the given index. One
// that needs a subquery is NULL, until throughOf rejects the statement.
func (c *viewColumn) at(first int, null expr.Const) expr.Expr {
	if c.used = true; c.expr == nil {
		return null
	}
	c.b.PayExpr(c.expr)
	return expr.Shift(c.expr, first)
}

// assign returns the table's column for a column of the outermost view, to which INSERT or SET
// assigns.
func (v *viewTarget) assign(b *binder, column int, inserts bool) (int, error) {
	for i, l := range v.layers {
		list, verb := &v.through.Views[i].Updated, "update"
		if inserts {
			list, verb = &v.through.Views[i].Inserted, "insert into"
		}
		if b.PaySearch(len(*list)); !slices.Contains(*list, column) {
			*list = append(*list, column)
		}
		name := l.def.Columns[column].Name
		if column = v.columns[i][column].source; column < 0 {
			e := b.errorf(0, stateUnsupported, "cannot %s column %q of view %q", verb, name, l.def.Name)
			e.Detail = "View columns that are not columns of their base relation are not updatable."
			return 0, e
		}
	}
	return column, nil
}

// insertDefaults counts the columns to which the views give defaults as inserted into the relations
// under those views, so that their owners need the privilege. It adds those of the table to named.
func (v *viewTarget) insertDefaults(b *binder, named []int) []int {
	var columns []int // of the current layer's input
	for i, l := range v.layers {
		b.Pay(len(l.def.Columns))
		inserted := &v.through.Views[i].Inserted
		*inserted = append(*inserted, columns...)
		for n, c := range l.def.Columns {
			if c.Default != nil && v.columns[i][n].stored >= 0 {
				columns = append(columns, n)
			}
		}
		for k, n := range columns {
			columns[k] = v.columns[i][n].source
		}
		slices.Sort(columns)
		columns = slices.Compact(columns)
	}
	return slices.Concat(named, columns)
}

// namedTarget returns the relation whose columns a write to r names: r, or the view over it.
func (b *binder) namedTarget(r *catalog.Relation) *catalog.Relation {
	if v := b.viewOf(r); v != nil {
		return v.layers[0].def
	}
	return r
}

// insertedColumns converts the first n target columns of an INSERT to those of the table.
func (v *viewTarget) insertedColumns(b *binder, cols []int, n int) ([]int, error) {
	out, from := slices.Clone(cols), map[int]int{}
	for i, c := range cols[:n] {
		var err error
		if out[i], err = v.assign(b, c, true); err != nil {
			return nil, err
		}
		if other, seen := from[out[i]]; seen && other != c {
			return nil, b.errorf(0, stateSyntax, "multiple assignments to same column %q",
				v.table.Columns[out[i]].Name)
		}
		from[out[i]] = c
	}
	return out, nil
}

// bindViewFilter binds the WHERE clause of layer i for one use. It returns nil if there is none.
func (b *binder) bindViewFilter(v *viewTarget, i int) (*policyFilter, error) {
	l := v.layers[i]
	if parse.IsNil(l.query.WhereClause) {
		return nil, nil
	}
	f := &policyFilter{def: l.def, through: v.path[:i+1]}
	defer b.enterPolicies(f)()
	defer b.enterView(l)()
	sc, err := b.inputScope(l)
	if err != nil {
		return nil, err
	}
	sc.overTable(v.columns[i+1])
	sc.space.width = len(v.table.Columns)
	f.cond, err = b.bindCondition(l.query.WhereClause, &exprContext{scope: sc, clause: "WHERE"})
	if err != nil {
		return nil, withoutPosition(b.asError(err))
	}
	if sc.space.subqueries > 0 {
		f.space = sc.space
	}
	return f, nil
}

// filterByViews restricts the target of an UPDATE or DELETE to the rows that its views show.
func (ch *changedRows) filterByViews(v *viewTarget) error {
	item := &ch.list.items[0]
	for i := range slices.Backward(v.layers) {
		f, err := ch.b.bindViewFilter(v, i)
		if err == nil && f != nil {
			item.node, err = ch.b.applyPolicies(f, item.node, nil)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// hasFilter reports whether a view hides rows, and thus reads the table. v may be nil.
func (v *viewTarget) hasFilter() bool {
	return v != nil && slices.ContainsFunc(v.layers, func(l *viewLayer) bool {
		return !parse.IsNil(l.query.WhereClause)
	})
}

// The rows that the writer tests against the conditions of views.
type testedRows uint8

const (
	noRows testedRows = iota
	newRows
	newAndConflictingRows
)

// throughOf returns the value for the field Through of a write to r, whose other clauses are bound.
func (b *binder) throughOf(r *catalog.Relation, tested testedRows) (*statement.Through, error) {
	v := b.viewOf(r)
	if v == nil {
		return nil, nil
	}
	cascades := false
	for i, l := range v.layers {
		option := l.def.Options.Get(catalog.OptionCheck)
		enforced := cascades || option != ""
		cascades = cascades || option == "cascaded"
		if tested == newAndConflictingRows || tested == newRows && enforced {
			if err := b.addViewFilter(v, i, enforced); err != nil {
				return nil, err
			}
		}
	}
	for i, l := range v.layers {
		for n, c := range v.columns[i] {
			if c.used && c.expr == nil {
				return nil, b.unsupported(0, "reading a column with a subquery in a write through a view is",
					"Read column "+parse.QuoteIdent(l.def.Columns[n].Name)+" in a separate SELECT.")
			}
		}
	}
	return v.through, nil
}

func (b *binder) addViewFilter(v *viewTarget, i int, enforced bool) error {
	f, err := b.bindViewFilter(v, i)
	if f == nil {
		return err
	}
	out := statement.ViewFilter{View: f.def.Name, Enforced: enforced}
	if f.space != nil {
		out.Asked, err = b.passingRows(v.table, f)
	} else {
		out.Cond, err = f.cond, b.checkRowExprs(v.table, []expr.Expr{f.cond})
	}
	v.through.Filters = slices.Insert(v.through.Filters, 0, out)
	return err
}

// pathTo returns the views by which a write reaches its target r.
func (b *binder) pathTo(r *catalog.Relation) []plan.PlainView {
	if v := b.viewOf(r); v != nil {
		return v.path
	}
	return nil
}

// viewCheckOption stores the check option of CREATE VIEW in r.
func (b *binder) viewCheckOption(s *ast.ViewStmt, r *catalog.Relation) error {
	if s.WithCheckOption == ast.NO_CHECK_OPTION {
		return nil
	}
	if r.Options.Get(catalog.OptionCheck) != "" {
		return b.errorf(0, stateBadParameter, `parameter "check_option" specified more than once`)
	}
	option := "cascaded"
	if s.WithCheckOption == ast.LOCAL_CHECK_OPTION {
		option = "local"
	}
	r.Options = r.Options.With(catalog.OptionCheck, option)
	return nil
}

// setViewDefault binds SET DEFAULT and DROP DEFAULT on a plain view. Nothing records what such a
// default depends on, so it may use only what cannot be dropped or redefined.
func (c *alteration) setViewDefault(cmd *ast.AlterTableCmd) error {
	named := len(c.b.info.Bindings)
	if err := c.setDefault(cmd); err != nil || parse.IsNil(cmd.Def) {
		return err
	}
	col := c.next.Columns[columnNamed(c.next.Columns, cmd.Name)]
	if len(c.b.info.Bindings) > named || plan.HasEnum(col.Type) || col.Type.HoldsRows() ||
		len(DefaultSequences(col)) > 0 {
		return c.b.unsupported(cmp.Or(cmd.Def.Location(), c.at),
			"a default of a view that uses a sequence, or a user-defined type or function, is",
			"Give the default to the column of the table.")
	}
	return nil
}
