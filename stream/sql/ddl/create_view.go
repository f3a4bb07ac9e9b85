package ddl

import (
	"crypto/sha256"
	"slices"

	"github.com/multigres/multigres/go/common/parser/ast"

	"weir/stream/catalog"
	"weir/stream/plan"
	"weir/stream/sql/parse"
	"weir/stream/sql/query"
	"weir/stream/sql/scope"
	"weir/stream/sql/statement"
	"weir/stream/value"
)

// CreateView binds CREATE MATERIALIZED VIEW ... AS SELECT.
func (b *Binder) CreateView(s *ast.CreateTableAsStmt) (statement.Statement, error) {
	q, ok := s.Query.(*ast.SelectStmt)
	if s.ObjType != ast.OBJECT_MATVIEW || !ok {
		return nil, b.Unsupported(b.Raw.Offset, "CREATE TABLE AS is",
			"Use CREATE MATERIALIZED VIEW: its rows are kept up to date.")
	}
	rel := s.Into.Rel
	r, exists, err := b.NewDefinition(rel, catalog.View, s.IfNotExists)
	if err != nil || exists {
		return &statement.CreateView{Relation: r, Exists: exists}, err
	}
	if err := b.viewOptions(r, s.Into); err != nil {
		return nil, err
	}
	n, err := b.viewPlan(q, r)
	if err != nil {
		return nil, err
	}
	b.recordSettings(r)
	var names []string // hidden columns come last and have no aliases
	for _, f := range n.Schema() {
		if !f.Hidden {
			names = append(names, f.Name)
		}
	}
	if names, err = b.ColumnAliases(rel.RelName, names, s.Into.ColNames, rel.Location()); err != nil {
		return nil, err
	}
	for i, f := range n.Schema() {
		if f.Hidden {
			names = append(names, scope.UnusedName(f.Name, names))
		}
		if f.Type.Kind == value.Record {
			return nil, b.PseudoTypeError(names[i], rel.Location())
		}
		r.Columns = append(r.Columns,
			catalog.Column{Name: names[i], Type: f.Type, Hidden: f.Hidden})
	}
	if err := b.viewKey(r, plan.Derive(n)); err != nil {
		return nil, err
	}
	if len(b.Params) > 0 {
		return nil, b.Errorf(0, scope.StateNoParameter, "parameters are not allowed in a definition")
	}
	slices.Sort(b.Views)
	r.Uses, r.Frozen = slices.Compact(slices.Clone(b.Views)), b.Watermarked(n)
	r.Inputs, r.EmitOnClose = plan.Inputs(n), b.Raw.Clauses.EmitOnClose
	b.recordViewOptions(r)
	r.Plan = plan.EncodeAs(r.PlanCodec, n)
	r.PlanHash = sha256.Sum256(r.Plan)
	if err := b.CheckDefinition(r, rel.Location()); err != nil {
		return nil, err
	}
	if r.ID != 0 {
		if err := b.replaceable(r, n, rel.Location()); err != nil {
			return nil, err
		}
	}
	return &statement.CreateView{
		Relation: r, Plan: n, Replaces: r.ID != 0, Retained: b.Raw.Clauses.Retained,
	}, nil
}

// recordViewOptions sets the options of a view that follow from binding its query.
func (b *Binder) recordViewOptions(r *catalog.Relation) {
	if b.Options.LongKeys {
		r.Options = r.Options.With(catalog.OptionLongKeys, "on")
	}
	if b.Options.CompleteViews {
		b.Catalog.NoteInputViews(r)
		r.Options = r.Options.WithBindings(b.Bindings)
	}
	for _, number := range b.ListedEnums {
		b.Pay(scope.ColumnTicks + len(r.Options))
		r.Options = r.Options.With(catalog.OptionListsEnum(number), "on")
	}
}

// viewPlan binds the query of a materialized view, whose rows are unordered.
func (b *Binder) viewPlan(q *ast.SelectStmt, r *catalog.Relation) (plan.Node, error) {
	b.InView = true
	n, err := b.RootQuery(q)
	if err != nil {
		return nil, err
	}
	s, ok := n.(*plan.Sort)
	if o := (&query.Ordering{}); ok {
		o.Sort = *s
		switch {
		case o.HasLimit():
			n = o.Top(s.Input)
		case scope.HasItems(q.DistinctClause): // DISTINCT ON has already used the order
			n = s.Input
		default:
			b.Notice("01000", "ORDER BY in a materialized view is ignored",
				"Order the query over the view.")
			n = s.Input
		}
	}
	if n, err = b.WithLateness(b.StoredTypes(scope.VisibleOnly(n), r)); err != nil {
		return nil, err
	}
	if err := b.NoNow(n); err != nil {
		return nil, err
	}
	if err := b.EmitsOnce(n); err != nil {
		return nil, err
	}
	if n, err = b.FinishPlan(withKey(n)); err != nil {
		return nil, err
	}
	if n, err = b.AdmitLateRows(n); err != nil {
		return nil, err
	}
	if n, err = b.CloseWindows(n); err != nil {
		return nil, err
	}
	return b.SubtractCorrections(n)
}

func (b *Binder) viewOptions(r *catalog.Relation, into *ast.IntoClause) error {
	for _, n := range scope.Items(into.Options) {
		d, ok := n.(*ast.DefElem)
		if !ok {
			continue
		}
		var err error
		switch {
		case d.Defname == "allowed_lateness":
			err = b.AllowedLateness(d)
		case d.Defname == "state_entries" && !b.Options.Former:
			r.StateEntries, err = b.StateEntries(d)
		case d.Defname == catalog.OptionOnError && b.Options.CompleteViews:
			err = b.OnError(r, d)
		case slices.Contains(value.SettingNames(), d.Defname) && b.Options.SessionZones:
			err = b.viewSetting(r, d)
		default:
			err = b.Errorf(n.Location(), scope.StateBadParameter, "unrecognized parameter %q", d.Defname)
		}
		if err != nil {
			return err
		}
	}
	switch {
	case into.SkipData:
		return b.Unsupported(into.Rel.Location(), "WITH NO DATA is", "")
	case into.AccessMethod != "" || into.TableSpaceName != "":
		return b.Unsupported(into.Rel.Location(), "TABLESPACE and USING are", "")
	}
	return nil
}

// viewKey sets the key of a view to the key derived from its plan. WITH (key = (...)) may reorder
// its columns.
func (b *Binder) viewKey(r *catalog.Relation, p plan.Props) error {
	if b.Options.ExactValues {
		r.Options = r.Options.With(catalog.OptionExactValues, "on")
	}
	r.AppendOnly = p.AppendOnly
	r.Key = p.Key
	declaredKey := b.Raw.Clauses.Key
	if declaredKey == nil {
		return nil
	}
	var key []int
	for _, n := range declaredKey {
		i := ColumnNamed(r.Columns, n.Name)
		if i < 0 {
			return b.Errorf(n.At, scope.StateNoColumn, "column %q does not exist", n.Name)
		}
		if slices.Contains(key, i) {
			return b.Errorf(n.At, scope.StateDuplicateColumn, "column %q appears twice in the key", n.Name)
		}
		key = append(key, i)
	}
	if !slices.Equal(slices.Sorted(slices.Values(key)), slices.Sorted(slices.Values(p.Key))) {
		var have []string
		for _, k := range p.Key {
			have = append(have, r.Columns[k].Name)
		}
		e := b.Errorf(declaredKey[0].At, scope.StateBadTable,
			"WITH (key = ...) can only reorder the key that the query has")
		e.Hint = "The query has no key other than the entire row."
		if len(have) > 0 {
			e.Hint = "The key of the query is " + quotedList(have) + "."
		}
		return e
	}
	r.Key = key
	return nil
}

func quotedList(names []string) string {
	out := ""
	for i, n := range names {
		if i > 0 {
			out += ", "
		}
		out += parse.QuoteIdent(n)
	}
	return "(" + out + ")"
}
