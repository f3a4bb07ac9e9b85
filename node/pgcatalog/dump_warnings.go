package pgcatalog

import (
	"cmp"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/multigres/multigres/go/common/parser/ast"

	"weir/app/link"
	"weir/node/pgwire"
	"weir/protocol"
	"weir/stream/catalog"
	"weir/stream/expr"
	"weir/stream/fn/texts"
	"weir/stream/plan"
	"weir/stream/sql"
	"weir/stream/sql/bind"
	"weir/stream/sql/parse"
	"weir/stream/value"
	"weir/stream/window"
)

// RowCounter is implemented by a State that can count rows without reading them.
type RowCounter interface {
	// StoredRows returns the number of rows in the log of a stream, and how many of them are erased.
	// For a large stored relation it returns an estimate.
	StoredRows(relation uint32) (stored, erased int64)
}

// MayHaveRows reports whether a relation stores rows, or the state cannot tell.
func MayHaveRows(s State, relation uint32) bool {
	counter, ok := s.(RowCounter)
	if !ok {
		return true
	}
	stored, _ := counter.StoredRows(relation)
	return stored > 0
}

// severity says when a loss makes a dump fail, unless the session has accepted it.
type severity uint8

const (
	warnsOnly     severity = iota // the relation is restored with the same rows and rules
	failsWithRows                 // unless the dump has only definitions
	failsAlways
)

// relationLosses lists what a dump cannot carry, each with the test for the relations affected.
var relationLosses = []struct {
	severity severity
	message  string
	affects  func(*tables, *catalog.Relation) bool
}{
	{
		failsWithRows, "a dump omits what these views computed from expired or erased rows",
		(*tables).readsLostRows,
	},
	{
		failsWithRows,
		"these views have left out late rows or corrections, and will include them after a restore",
		func(t *tables, r *catalog.Relation) bool {
			if r.Kind != catalog.View || !t.readsAll(r.Inputs...) {
				return false
			}
			_, _, late := t.Keeps(r.ID)
			return late > 0
		},
	},
	{
		failsWithRows,
		"these views depend on how or when rows arrived, and can have other rows after a restore",
		(*tables).readsArrival,
	},
	{
		failsWithRows,
		"these views depend on the order of arrival across streams, which a dump does not keep",
		(*tables).mergesStreams,
	},
	{
		failsWithRows,
		"a dump has only the last query of these views, which will apply to their earlier periods too",
		func(_ *tables, r *catalog.Relation) bool { return r.Options.Get(catalog.OptionCutover) != "" },
	},
	{
		failsWithRows,
		"these views are suspended or being replaced, and will be computed anew after a restore",
		func(t *tables, r *catalog.Relation) bool {
			status, _ := t.Status(r.ID)
			_, replaced := t.Status(catalog.SuccessorOf(r.ID))
			return r.Kind == catalog.View && (status.State == catalog.Suspended || replaced)
		},
	},
	{
		warnsOnly,
		"a dump has the rows of these streams in order, but not their arrival times, producers, " +
			"signatures, lateness or rejected rows",
		func(t *tables, r *catalog.Relation) bool {
			return r.Kind == catalog.Stream && MayHaveRows(t.State, r.ID)
		},
	},
	{
		failsWithRows,
		"a dump omits the retracted rows of these streams, and the record of their corrections",
		func(t *tables, r *catalog.Relation) bool {
			corrections := t.Catalog().CorrectionsOf(r)
			return corrections != nil && MayHaveRows(t.State, corrections.ID)
		},
	},
	{
		failsAlways,
		"these views name objects that no longer exist, and cannot be restored until they are replaced",
		func(t *tables, r *catalog.Relation) bool {
			bindings, _ := r.Options.Bindings()
			return r.Kind == catalog.View && slices.ContainsFunc(bindings, func(b catalog.Binding) bool {
				return t.Catalog().ByID(b.ID) == nil && t.Catalog().FunctionByID(b.ID) == nil
			})
		},
	},
	{failsWithRows, "a dump omits the watermarks of these streams", (*tables).losesWatermark},
	{
		failsWithRows,
		"a dump has the current rows of these tables, but not their history",
		func(_ *tables, r *catalog.Relation) bool { return r.Kind == catalog.Table && r.Versioned },
	},
	{
		failsAlways,
		"a dump omits the links of these relations, which will import no more rows",
		func(_ *tables, r *catalog.Relation) bool { return r.Linked() },
	},
	{
		warnsOnly,
		"a dump has copies of the functions in SQL that the indexes of these tables call, which will " +
			"not follow CREATE OR REPLACE FUNCTION",
		func(t *tables, r *catalog.Relation) bool {
			inSQL := func(id uint32) bool {
				f := t.Catalog().FunctionByID(id)
				return f != nil && !f.IsRoutine()
			}
			return slices.ContainsFunc(r.Uniques, func(u catalog.Unique) bool {
				return slices.ContainsFunc(u.Calls, inSQL)
			})
		},
	},
}

// DumpLoses is the setting with which pg_dump accepts that a restore gives other results.
const DumpLoses = "weir.dump_loses"

// loss is something that a dump cannot carry.
type loss struct {
	severity  severity
	message   string
	names     []string // of all objects that are affected
	relations []uint32 // to which the names belong, if any
}

func (l *loss) add(name string, r *catalog.Relation) {
	l.names, l.relations = append(l.names, name), append(l.relations, r.ID)
}

// Losses lists what a dump of a database would lose.
type Losses struct{ list []loss }

// DumpLosses returns what a dump of the whole database would lose.
func DumpLosses(s Source) *Losses {
	t, list := &tables{Source: s}, []loss(nil)
	dumped, _ := t.Catalog().InOrder()
	dumped = slices.DeleteFunc(dumped, autoCreated)
	for _, kind := range relationLosses {
		l := loss{severity: kind.severity, message: kind.message}
		for _, r := range t.affected(dumped, kind.affects) {
			l.add(t.qualified(r), r)
		}
		list = append(list, l)
	}
	list = slices.Concat(list, t.definitionLosses(dumped), t.prerequisites(dumped))
	return &Losses{slices.DeleteFunc(list, func(l loss) bool { return len(l.names) == 0 })}
}

// definitionLosses returns the parts of definitions and grants that a dump cannot write.
func (t *tables) definitionLosses(dumped []*catalog.Relation) []loss {
	columns := loss{severity: failsAlways, message: "a restore computes these generated columns " +
		"under the settings of their table's other columns, not their own"}
	writers := loss{
		severity: failsAlways, message: "a dump omits the WRITERS of the grants on these streams",
	}
	retracts := loss{
		severity: failsAlways, message: "a dump omits the grants of RETRACT on these streams",
	}
	grants := t.grants()
	for _, r := range dumped {
		list, _ := otherSettings(r)
		for _, c := range list {
			columns.add(t.qualified(r)+"."+c, r)
		}
		if slices.ContainsFunc(grants[r.ID], func(g Grant) bool { return len(g.Writers) > 0 }) {
			writers.add(t.qualified(r), r)
		}
		if slices.ContainsFunc(grants[r.ID], func(g Grant) bool {
			return slices.Contains(g.Rights, "RETRACT")
		}) {
			retracts.add(t.qualified(r), r)
		}
	}
	return []loss{columns, writers, retracts}
}

// prerequisites returns what must be prepared for a restore, like the roles.
func (t *tables) prerequisites(dumped []*catalog.Relation) (out []loss) {
	warn := func(message string, names []string) {
		out = append(out, loss{message: message, names: names})
	}
	warn("a dump omits these models, which must be imported before the restore", t.modelNames())
	warn("a dump omits these servers", t.serverNames())
	owners, joint := t.owningOrganisations(dumped), []string(nil)
	for _, m := range t.members() {
		if m.Joint != nil && slices.Contains(owners, m.Name) {
			joint = append(joint, m.Name)
		}
	}
	warn("a dump omits these joint roles and the history of their approvals, so their objects can be "+
		"restored only with --no-owner, and must then be handed over again", joint)
	if len(owners) > 1 {
		warn("no role can restore the objects of all these organisations, so each must dump and "+
			"restore its own schemas", owners)
	}
	return out
}

// Warnings returns a warning for each loss. Each names all objects that are affected, since pg_dump
// prints only the notices of its first query, before it reveals which it will dump.
func (all *Losses) Warnings() (out []*pgwire.Error) {
	for _, l := range all.list {
		out = append(out, &pgwire.Error{
			Severity: "WARNING", SQLState: "01000", Message: l.message + ": " + strings.Join(l.names, ", "),
		})
	}
	if len(out) > 0 {
		out[len(out)-1].Hint = "weir backup preserves everything."
	}
	return out
}

// Check returns an error if a dump would not restore a relation as it is.
func (all *Losses) Check(relation uint32, withRows bool) error {
	for _, l := range all.list {
		i := slices.Index(l.relations, relation)
		if i >= 0 && (l.severity == failsAlways || l.severity == failsWithRows && withRows) {
			return &pgwire.Error{
				SQLState: "55000", Message: l.message + ": " + l.names[i],
				Hint: "Use weir backup, which preserves everything. To accept the losses that the " +
					"warnings list, set PGOPTIONS='-c " + DumpLoses + "=on'.",
			}
		}
	}
	return nil
}

var asksForView = regexp.MustCompile(`^SELECT pg_catalog\.pg_get_viewdef\('(\d+)'`)

// DumpedRelation returns the relation that a statement shows pg_dump to have selected, or 0. It
// locks each table, which binds a TABLE statement, and asks for the query of each view.
func DumpedRelation(raw *parse.Raw, cat *catalog.Catalog) uint32 {
	if m := asksForView.FindStringSubmatch(raw.Text); m != nil {
		id, _ := strconv.ParseUint(m[1], 10, 32)
		return uint32(id)
	}
	q, ok := raw.Tree.(*ast.SelectStmt)
	if !ok || !strings.HasPrefix(raw.Text, "TABLE ") || len(bind.Items(q.FromClause)) != 1 {
		return 0
	}
	from, _ := q.FromClause.Items[0].(*ast.RangeVar)
	if r := relationOf(cat, from); r != nil {
		return r.ID
	}
	return 0
}

// affected returns the relations that pass a test, and the views that depend on a view that does.
// The relations must be in the order of their dependencies.
func (t *tables) affected(
	relations []*catalog.Relation, test func(*tables, *catalog.Relation) bool,
) (out []*catalog.Relation) {
	views := map[uint32]bool{}
	for _, r := range relations {
		if test(t, r) || slices.ContainsFunc(t.dependenciesOf(r), func(id uint32) bool {
			return views[id]
		}) {
			views[r.ID] = r.Kind == catalog.View || r.Kind == catalog.PlainView
			out = append(out, r)
		}
	}
	return out
}

// source returns the relation that holds the rows of r: its stream or table, or r itself.
func (t *tables) source(r *catalog.Relation) *catalog.Relation {
	return t.Catalog().ByID(cmp.Or(r.Of, r.ID))
}

// isIncomplete reports whether r is a stream or a history that has lost rows.
func (t *tables) isIncomplete(r *catalog.Relation) bool {
	of := t.source(r)
	if r.Kind == catalog.History {
		return of.Options.Get(catalog.OptionGap) == catalog.GapPruned || of.ErasedHeight() > 0
	}
	status, _ := t.Status(of.ID)
	return of.Kind == catalog.Stream && len(status.CompleteFrom) > 0
}

// readsLostRows reports whether r is a materialized view over an incomplete relation.
func (t *tables) readsLostRows(r *catalog.Relation) bool {
	return r.Kind == catalog.View && slices.ContainsFunc(r.Inputs, func(id uint32) bool {
		return t.isIncomplete(t.Catalog().ByID(id))
	})
}

// readsArrival reports whether r is a view that reads a history, names a companion of a stream, or
// reads a system column that a restore changes. Offsets change only if rows are missing.
func (t *tables) readsArrival(r *catalog.Relation) (found bool) {
	if r.Kind != catalog.View && r.Kind != catalog.PlainView {
		return false
	}
	bindings, _ := r.Options.Bindings()
	for _, b := range bindings {
		in := t.Catalog().ByID(b.ID)
		found = found || b.Class == catalog.ClassRelation && in != nil && in.Of != 0 &&
			in.Kind != catalog.Errors
	}
	p, err := plan.Decode(r.Plan)
	if found || err != nil {
		return found
	}
	unpruned := plainMatchInputs(p)
	plan.Walk(p, func(n plan.Node) {
		scan, ok := n.(*plan.Scan)
		if !ok || t.Catalog().ByID(scan.Relation) == nil {
			return
		}
		in := t.Catalog().ByID(scan.Relation)
		found = found || in.Kind == catalog.History
		for _, f := range scan.Fields {
			// Scans have columns that the query does not use: all of them in a plain view, and the offset
			// as the key.
			named := strings.Contains(r.SQL, f.Name)
			switch {
			case !in.Events() || !strings.HasPrefix(f.Name, "weir_"):
			case f.Name == catalog.HiddenNames[catalog.HiddenOffset]:
				found = found || named && (t.isIncomplete(in) || t.source(in).Corrected())
			case f.Name == catalog.HiddenNames[catalog.HiddenHeight] && r.Arrival() == catalog.ByBlock:
				found = found || named // see mergesStreams
			default:
				found = found || named || r.Kind == catalog.View && !unpruned[scan]
			}
		}
	})
	return found
}

// plainMatchInputs returns the scans of the patterns that use no system column but the offset. They
// have all of them nonetheless.
func plainMatchInputs(p plan.Node) map[*plan.Scan]bool {
	plain := map[*plan.Scan]bool{}
	plan.Walk(p, func(n plan.Node) {
		match, ok := n.(*plan.Match)
		if !ok {
			return
		}
		project, ok := match.Input.(*plan.Project)
		if !ok {
			return
		}
		scan, ok := project.Input.(*plan.Scan)
		if !ok {
			return
		}
		used := slices.Concat(match.PartitionBy, match.Rest(), []int{match.TimeCol})
		for _, nav := range match.Navs {
			used = append(used, nav.Col)
		}
		system := func(c int) bool {
			name := scan.Fields[c].Name
			return strings.HasPrefix(name, "weir_") && name != catalog.HiddenNames[catalog.HiddenOffset]
		}
		plain[scan] = !slices.ContainsFunc(used, func(c int) bool {
			return c >= 0 && slices.ContainsFunc(expr.Columns(project.Exprs[c]), system)
		})
	})
	return plain
}

// mergesStreams reports whether r is a view whose rows depend on how those of several streams are
// interleaved. A view that only stores that order for its readers does not.
func (t *tables) mergesStreams(r *catalog.Relation) bool {
	p := t.orderedPlan(r)
	if p == nil {
		return false
	}
	observes, unites, placed, merged := r.Arrival() == "", false, false, false
	plan.Walk(p, func(n plan.Node) {
		switch n := n.(type) {
		case *plan.Aggregate, *plan.TopN, *plan.Over, *plan.Asof, *plan.Match:
			observes = true
		case *plan.UnionAll:
			unites = true
		case *plan.Scan:
			in := t.Catalog().ByID(n.Relation)
			for _, f := range n.Fields {
				// Streams from before protocol version 4 are merged by their heights.
				placed = placed || f.Name == catalog.PositionColumn ||
					f.Name == catalog.HiddenNames[catalog.HiddenHeight] && in != nil && in.Events() &&
						!in.HasPositions()
				merged = merged || f.Hidden && in != nil &&
					(in.Arrival() == catalog.ByPosition || in.Arrival() == catalog.ByBlock)
			}
		}
	})
	return observes && (merged || unites && placed)
}

// orderedPlan returns the plan of a view with its row order made explicit, or nil. The stored plan
// of a plain view leaves that to the queries that read it.
func (t *tables) orderedPlan(r *catalog.Relation) plan.Node {
	switch r.Kind {
	case catalog.View:
		if p, err := plan.Decode(r.Plan); err == nil {
			return p
		}
	case catalog.PlainView:
		raws, err := sql.Parse("TABLE " + texts.QuoteIdent(t.Catalog().SchemaName(r.Schema)) + "." +
			texts.QuoteIdent(r.Name))
		if err != nil {
			return nil
		}
		// A view that cannot be bound has no rows that could differ.
		st, err := sql.Bind(raws[0], t.Catalog(), sql.Options{
			Role: r.Owner, Rules: protocol.Rules{}.In(t.Rules.Database()),
		})
		if query, ok := st.(*sql.Select); ok && err == nil {
			return query.Plan
		}
	}
	return nil
}

// losesWatermark reports whether r has a watermark that a restore does not set. A restore leaves
// that of an empty stream alone, because its rows may be loaded later.
func (t *tables) losesWatermark(r *catalog.Relation) bool {
	if r.Kind != catalog.Stream || len(r.Watermarks) == 0 {
		return false
	}
	if !t.dumpsWatermarks(r) || !t.readsAll(r.ID) {
		return true
	}
	counter, ok := t.State.(RowCounter)
	if !ok {
		return true
	}
	rows, gone := counter.StoredRows(r.ID)
	if corrections := t.Catalog().CorrectionsOf(r); corrections != nil {
		retracted, _ := counter.StoredRows(corrections.ID)
		gone += retracted
	}
	return rows <= gone && slices.ContainsFunc(t.State.(Watermarked).Progress(r.ID),
		func(p window.Progress) bool { return p.Watermark > value.MinTimestamp })
}

func (t *tables) modelNames() (out []string) {
	for _, f := range t.Catalog().Functions("") {
		if f.IsModel() {
			out = append(out,
				texts.QuoteIdent(t.Catalog().SchemaName(f.Schema))+"."+texts.QuoteIdent(f.Name))
		}
	}
	return out
}

func (t *tables) serverNames() (out []string) {
	if linked, ok := t.State.(Linked); ok {
		for _, server := range link.Servers(linked.Links()) {
			out = append(out, server.Name)
		}
	}
	return out
}

// owningOrganisations returns the organisations that own the relations, or any function or type.
func (t *tables) owningOrganisations(relations []*catalog.Relation) (out []string) {
	owners := map[string]bool{}
	for _, r := range slices.Concat(relations, t.Catalog().Types()) {
		owners[r.Owner] = true
	}
	for _, f := range t.Catalog().Functions("") {
		owners[f.Owner] = true
	}
	for _, m := range t.members() {
		if owners[m.Name] && m.Org != "" && !slices.Contains(out, m.Org) {
			out = append(out, m.Org)
		}
	}
	return out
}
