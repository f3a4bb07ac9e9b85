package bind

import (
	"crypto/sha256"
	"slices"

	"github.com/multigres/multigres/go/common/parser/ast"

	"weir/protocol/feature"
	"weir/protocol/legacy"
	"weir/stream/catalog"
	"weir/stream/plan"
	"weir/stream/sql/parse"
	"weir/stream/sql/statement"
	"weir/stream/value"
)

// defineView binds CREATE MATERIALIZED VIEW ... AS SELECT.
func (b *binder) defineView(s *ast.CreateTableAsStmt) (statement.Statement, error) {
	q, ok := s.Query.(*ast.SelectStmt)
	if s.ObjType != ast.OBJECT_MATVIEW || !ok {
		return nil, b.unsupported(b.raw.Offset, "CREATE TABLE AS is",
			"Use CREATE MATERIALIZED VIEW: its rows are kept up to date.")
	}
	rel := s.Into.Rel
	r, exists, err := b.newDefinition(rel, catalog.View, s.IfNotExists)
	if err != nil || exists {
		return &statement.CreateView{Relation: r, Exists: exists}, err
	}
	into, kept, err := b.keepOptions(r, s.Into)
	if err != nil {
		return nil, err
	}
	if err := b.materializedViewOptions(r, into); err != nil {
		return nil, err
	}
	n, err := b.viewPlan(q, r)
	if err != nil {
		return nil, err
	}
	b.recordSettings(r)
	if err := b.materializedColumns(r, n, into); err != nil {
		return nil, err
	}
	if err := b.viewKey(r, plan.Derive(n)); err != nil {
		return nil, err
	}
	kept.apply(r)
	if len(b.params) > 0 {
		return nil, b.errorf(0, stateNoParameter, "parameters are not allowed in a definition")
	}
	slices.Sort(b.info.Views)
	r.Uses, r.Frozen = slices.Compact(slices.Clone(b.info.Views)), b.watermarked(n)
	r.Inputs, r.EmitOnClose = plan.Inputs(n), b.raw.Clauses.EmitOnClose
	b.recordViewOptions(r)
	r.Plan = plan.EncodeAs(r.PlanCodec, n)
	r.PlanHash = sha256.Sum256(r.Plan)
	if err := b.checkDefinition(r, rel.Location()); err != nil {
		return nil, err
	}
	if r.ID != 0 {
		if err := b.replaceable(r, n, rel.Location()); err != nil {
			return nil, err
		}
		if old := b.catalog.ByID(r.ID); len(r.ShownColumns()) > len(old.ShownColumns()) {
			if err := b.checkWholeRows(old, r); err != nil {
				return nil, err
			}
		}
	}
	cutover, err := b.cutover(r)
	if err != nil {
		return nil, err
	}
	st := &statement.CreateView{
		Relation: r, Plan: n, Replaces: r.ID != 0, Retained: b.raw.Clauses.Retained, Cutover: cutover,
	}
	return st, b.retraceReaders(st, rel.Location())
}

// materializedColumns sets the columns of a view to those of its plan.
func (b *binder) materializedColumns(r *catalog.Relation, n plan.Node, into *ast.IntoClause) error {
	var names []string // hidden columns come last and have no aliases
	for _, f := range n.Schema() {
		if !f.Hidden {
			names = append(names, f.Name)
		}
	}
	names, err := b.columnAliases(into.Rel.RelName, names, into.ColNames, into.Rel.Location())
	if err != nil {
		return err
	}
	for i, f := range n.Schema() {
		if f.Hidden {
			names = append(names, unusedName(f.Name, names))
		}
		if !isStorable(f.Type) {
			return b.pseudoTypeError(names[i], into.Rel.Location())
		}
		r.Columns = append(r.Columns,
			catalog.Column{Name: names[i], Type: f.Type, Hidden: f.Hidden})
	}
	return nil
}

// recordViewOptions sets the options of a view that follow from binding its query.
func (b *binder) recordViewOptions(r *catalog.Relation) {
	if b.rules.Supports(feature.LongKeys) {
		r.Options = r.Options.With(catalog.OptionLongKeys, "on")
	}
	if b.rules.Supports(feature.DefinitionVersions) {
		r.Options = r.Options.WithDefinedUnder(b.rules.Version())
	}
	if b.rules.Supports(feature.StoredBindings) {
		b.catalog.NoteInputViews(r)
		r.Options = r.Options.WithBindings(b.info.Bindings)
	}
	for _, number := range b.listedEnums {
		b.Pay(columnTicks + len(r.Options))
		r.Options = r.Options.With(catalog.OptionListsEnum(number), "on")
	}
}

// viewPlan binds the query of a materialized view, whose rows are unordered.
func (b *binder) viewPlan(q *ast.SelectStmt, r *catalog.Relation) (plan.Node, error) {
	b.inView, b.view = true, r
	n, err := b.rootQuery(q)
	if err != nil {
		return nil, err
	}
	s, ok := n.(*plan.Sort)
	if o := (&ordering{}); ok {
		o.sort = *s
		switch {
		case o.hasLimit():
			n = o.top(s.Input)
		case HasItems(q.DistinctClause): // DISTINCT ON has already used the order
			n = s.Input
		default:
			b.notice("01000", "ORDER BY in a materialized view is ignored",
				"Order the query over the view.")
			n = s.Input
		}
	}
	if n, err = b.storedTypes(visibleOnly(n), r); err != nil {
		return nil, err
	}
	if n, err = b.withLateness(n); err != nil {
		return nil, err
	}
	if err := b.noNow(n); err != nil {
		return nil, err
	}
	if err := b.emitsOnce(n); err != nil {
		return nil, err
	}
	if n, err = b.finishPlan(withKey(n)); err != nil {
		return nil, err
	}
	if n, err = b.admitLateRows(n); err != nil {
		return nil, err
	}
	if n, err = b.closeWindows(n); err != nil {
		return nil, err
	}
	return b.subtractCorrections(n)
}

func (b *binder) materializedViewOptions(r *catalog.Relation, into *ast.IntoClause) error {
	for _, n := range Items(into.Options) {
		d, ok := n.(*ast.DefElem)
		if !ok {
			continue
		}
		var err error
		switch {
		case b.isBacklogOption(d):
			err = b.backlogOption(r, d, false)
		case d.Defname == "allowed_lateness":
			err = b.allowedLateness(d)
		case d.Defname == "state_entries" && !b.rules.Has(legacy.StateEntriesRejected):
			r.StateEntries, err = b.stateEntries(d)
		case d.Defname == catalog.OptionOnError && b.rules.Supports(feature.OnError):
			err = b.onError(r, d)
		case slices.Contains(value.SettingNames(), d.Defname) && b.rules.Supports(feature.SessionZones):
			err = b.viewSetting(r, d)
		default:
			err = b.errorf(n.Location(), stateBadParameter, "unrecognized parameter %q", d.Defname)
		}
		if err != nil {
			return err
		}
	}
	switch {
	case into.SkipData:
		return b.unsupported(into.Rel.Location(), "WITH NO DATA is",
			"Leave it out: the view is filled in the background.")
	case into.AccessMethod != "" || into.TableSpaceName != "":
		return b.unsupported(into.Rel.Location(), "TABLESPACE and USING are", hintStorage)
	}
	return nil
}

// viewKey sets the key of a view to the key derived from its plan. WITH (key = (...)) may reorder
// its columns.
func (b *binder) viewKey(r *catalog.Relation, p plan.Props) error {
	if !b.rules.Has(legacy.GroupingNormalisesValues) {
		r.Options = r.Options.With(catalog.OptionExactValues, "on")
	}
	if r.Arrival() != "" { // order columns may be unique, but readers look rows up by the others
		p.Key = nil
	}
	r.AppendOnly = p.AppendOnly
	r.Key = p.Key
	declaredKey := b.raw.Clauses.Key
	if declaredKey == nil {
		return nil
	}
	var key []int
	for _, n := range declaredKey {
		i := columnNamed(r.Columns, n.Name)
		if i < 0 {
			return b.errorf(n.At, stateNoColumn, "column %q does not exist", n.Name)
		}
		if slices.Contains(key, i) {
			return b.errorf(n.At, stateDuplicateColumn, "column %q appears twice in the key", n.Name)
		}
		key = append(key, i)
	}
	if !slices.Equal(slices.Sorted(slices.Values(key)), slices.Sorted(slices.Values(p.Key))) {
		var have []string
		for _, k := range p.Key {
			have = append(have, r.Columns[k].Name)
		}
		e := b.errorf(declaredKey[0].At, stateBadTable,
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
