package bind

import (
	"slices"
	"strconv"
	"strings"

	"github.com/multigres/multigres/go/common/parser/ast"

	"weir/internal/txt"
	"weir/protocol/legacy"
	"weir/stream/catalog"
	"weir/stream/expr"
	"weir/stream/plan"
	"weir/stream/sql/parse"
	"weir/stream/value"
)

// keptOptions is what CREATE OR REPLACE MATERIALIZED VIEW takes over from the old definition.
type keptOptions struct {
	key     []int            // the old key, if its order was declared
	columns []catalog.Column // the old columns
	// written are the kept options that only the text of a definition records, as name = value.
	written []string
}

// keepOptions gives r the options and settings of the view that it replaces. It returns the options
// of the statement that remain to be bound: option = DEFAULT only prevents one from being kept.
func (b *binder) keepOptions(r *catalog.Relation, into *ast.IntoClause) (
	_ *ast.IntoClause, kept keptOptions, _ error,
) {
	if b.rules.Has(legacy.ReplaceResetsOptions) {
		return into, kept, nil
	}
	rest, given := *into, map[string]bool{}
	rest.Options = ast.NewNodeList()
	for _, n := range Items(into.Options) {
		if d, ok := n.(*ast.DefElem); ok {
			if given[d.Defname] = true; resetsOption(d) {
				continue
			}
		}
		rest.Options.Append(n)
	}
	old := b.catalog.ByID(r.ID)
	if old == nil {
		return &rest, kept, nil
	}
	b.keepSettings(old, r, given)
	for _, name := range []string{catalog.OptionOnError, catalog.OptionBacklogRetention} {
		if !given[name] {
			r.Options = r.Options.With(name, old.Options.Get(name))
		}
	}
	if !given["state_entries"] && old.StateEntries > 0 {
		r.StateEntries = old.StateEntries
		kept.written = append(kept.written, "state_entries = "+strconv.FormatUint(r.StateEntries, 10))
	}
	raws, err := parse.ParseAs(old.SQL, parse.StoredSyntax(b.rules), b.Meter)
	if err != nil {
		return nil, kept, err
	}
	if raws[0].Clauses.Key != nil && b.raw.Clauses.Key == nil {
		kept.key, kept.columns = old.Key, old.Columns
	}
	for _, n := range Items(raws[0].Tree.(*ast.CreateTableAsStmt).Into.Options) {
		d, ok := n.(*ast.DefElem)
		if ok && d.Defname == "allowed_lateness" && !given[d.Defname] && !resetsOption(d) {
			text, _ := settingText(d.Arg)
			rest.Options.Append(d)
			kept.written = append(kept.written,
				d.Defname+" = '"+strings.ReplaceAll(text, "'", "''")+"'")
		}
	}
	return &rest, kept, nil
}

// resetsOption reports whether an option of a materialized view is set to DEFAULT.
func resetsOption(d *ast.DefElem) bool {
	text, _ := settingText(d.Arg)
	return text == "default" && slices.Contains(append(value.SettingNames(), catalog.OptionOnError,
		catalog.OptionBacklogRetention, "state_entries", "allowed_lateness"), d.Defname)
}

// keepSettings binds the new query under the settings of the old one. A view that has the default
// settings may record none, so it is assumed to depend on them if it handles dates or instants.
func (b *binder) keepSettings(old, r *catalog.Relation, given map[string]bool) {
	names := value.SettingNames()
	if !slices.ContainsFunc(names, func(name string) bool { return old.Options.Get(name) != "" }) &&
		!handlesDates(b.decode(old.Plan)) {
		return
	}
	settings := RecordedSettings(old.Options)
	for _, name := range names {
		if given[name] {
			continue
		}
		to := settings.Get(name)
		if name == value.TimeZone && b.opts.Settings.Get(name) != to {
			b.notice("00000", "materialized view "+txt.Quote(r.Name)+" keeps its time zone "+to,
				"WITH (timezone = ...) changes it.")
		}
		_, _ = b.opts.Settings.Set(name, to) // it was valid when it was stored
		r.Options = r.Options.With(name, old.Options.Get(name))
	}
}

func handlesDates(p plan.Node) (found bool) {
	dated := func(t value.Type) bool {
		return slices.ContainsFunc([]value.Kind{value.Date, value.Timestamp, value.TimestampTZ},
			func(k value.Kind) bool { return t.Kind == k || t.Elem == k })
	}
	plan.Walk(p, func(n plan.Node) {
		if s, ok := n.(*plan.Scan); ok {
			found = found || slices.ContainsFunc(plan.Types(s.Fields), dated)
		}
		for _, e := range n.Scalars() {
			expr.Walk(e, func(e expr.Expr) bool {
				found = found || dated(e.Type())
				return !found
			})
		}
	})
	return found
}

// apply keeps the order of the key, if that has the same columns, and adds the kept options to the
// text of the definition.
func (k keptOptions) apply(r *catalog.Relation) {
	sorted := func(key []int) []int { return slices.Sorted(slices.Values(key)) }
	k.key = slices.Clone(k.key)
	for i, c := range k.key { // the new query may have moved them
		if was := k.columns[c]; !was.Hidden {
			k.key[i] = columnNamed(r.Columns, was.Name)
		}
	}
	if len(k.key) > 0 && slices.Equal(sorted(k.key), sorted(r.Key)) {
		var names []string
		for _, c := range k.key {
			names = append(names, r.Columns[c].Name)
		}
		r.Key, k.written = k.key, append(k.written, "key = "+quotedList(names))
	}
	if len(k.written) == 0 {
		return
	}
	list := strings.Join(k.written, ", ")
	toks, _ := parse.Tokens(r.SQL) // it has just been parsed
	for i, t := range toks {
		switch {
		case t.Kind != parse.Word || i > 0 && toks[i-1].Text == ".":
		case t.Text == "with":
			r.SQL = r.SQL[:toks[i+1].End] + list + ", " + r.SQL[toks[i+1].End:]
			return
		case t.Text == "as" || t.Text == "from" || t.Text == "tablespace":
			r.SQL = r.SQL[:t.Start] + "WITH (" + list + ") " + r.SQL[t.Start:]
			return
		}
	}
}
