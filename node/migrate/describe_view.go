package migrate

import (
	"slices"
	"strings"

	"weir/internal/sqlquote"
	"weir/node/pgcatalog/deparse"
	"weir/stream/catalog"
	"weir/stream/plan"
	"weir/stream/sql"
	"weir/stream/value"
)

// view describes a plain or materialized view. Its columns and the options that need a new query
// are parts without statements, since only a replacement changes them.
func (p *describer) view(o *object) {
	r, settings := o.relation, value.Settings{}
	for _, i := range r.ShownColumns() {
		c := r.Columns[i]
		o.parts = append(o.parts, part{
			class: classColumn, name: c.Name, body: deparse.TypeName(c.Type, p.cat), inline: true,
		})
	}
	fixed := func(name, value string) {
		o.parts = append(o.parts, part{class: classOption, name: name, body: value, inline: true})
	}
	if r.Invoker() {
		fixed(catalog.OptionInvoker, "true")
	}
	if option := r.Options.Get(catalog.OptionCheck); option != "" {
		fixed(catalog.OptionCheck, option)
	}
	if r.Kind == catalog.View {
		p.viewOptions(o, fixed)
	} else {
		settings = sql.RecordedSettings(r.Options)
	}
	query := strings.TrimRight(deparse.View(r, p.cat, []string{}), "; \n")
	o.parts = append(o.parts, part{
		class: classDefinition, body: normalise(sql.WithSettings(query, settings)), inline: true,
		alter: " AS\n" + indent(query),
	})
	o.create = defineView(o, "CREATE", nil, "")
}

// defineView returns a statement that creates or replaces a view. reset has further options, and
// from is a clause such as FROM RETAINED.
func defineView(o *object, verb string, reset []string, from string) string {
	text := verb + " " + strings.ToUpper(o.kind) + " " + o.name + o.with(reset...) + from +
		o.part(classDefinition, "").alter
	if o.kind == kindMaterializedView {
		return text
	}
	return sql.WithSettings(text, sql.RecordedSettings(o.relation.Options))
}

func (p *describer) viewOptions(o *object, fixed func(name, value string)) {
	r := o.relation
	for _, option := range p.clauses.ViewOptions(r) {
		switch name, text, _ := strings.Cut(option, "="); name {
		case "state_entries":
			o.option(name, text, true)
		case "key":
			fixed(name, text)
		default:
			fixed(name, sqlquote.Literal(text))
		}
	}
	if text := r.OnError(); text != "" {
		o.option(catalog.OptionOnError, sqlquote.Literal(text), true)
	}
	settings := sql.RecordedSettings(r.Options)
	for _, name := range settings.Changed() {
		fixed(name, sqlquote.Literal(settings.Get(name)))
	}
	p.backlogRetention(o)
	if p.cat.ReadsExpiring(r) {
		o.loses = "what " + o.name + " has computed from expired rows"
	}
}

// scanned returns the types of the columns that the plan of a view reads, by "relation.column".
func scanned(cat *catalog.Catalog, view *catalog.Relation) map[string]string {
	types := map[string]string{}
	p, err := plan.DecodeLinked(view.Plan, cat.Blob)
	if err != nil {
		return types
	}
	cat = cat.Along([]string{})
	plan.Walk(p, func(n plan.Node) {
		if scan, ok := n.(*plan.Scan); ok && cat.ByID(scan.Relation) != nil {
			in, name := cat.ByID(scan.Relation), relationName(cat, cat.Source(scan.Relation))
			columns, now := in.RowSpace(), in.ColumnsAt(scan.Version)
			for i, f := range scan.Fields {
				// The plan has the names of its time. System columns of a stream move, but keep theirs.
				if at := scan.Columns[i]; !f.Hidden && at < len(now) && now[at] >= 0 && now[at] < len(columns) {
					f.Name = columns[now[at]].Name
				}
				types[name+"."+quote(f.Name)] = deparse.TypeName(f.Type, cat)
			}
		}
	})
	return types
}

// keyOf returns the names of the key columns of a relation, or nil if they are not all visible.
func keyOf(r *catalog.Relation) (names []string) {
	if slices.ContainsFunc(r.Key, func(i int) bool { return r.Columns[i].Hidden }) {
		return nil
	}
	for _, i := range r.Key {
		names = append(names, r.Columns[i].Name)
	}
	return names
}
