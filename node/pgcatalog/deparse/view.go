package deparse

import (
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/multigres/multigres/go/common/parser/ast"

	"weir/stream/catalog"
	"weir/stream/fn/texts"
	"weir/stream/sql"
	"weir/stream/sql/parse"
	"weir/stream/value"
)

// view is a parsed CREATE VIEW statement with the bindings of its names.
type view struct {
	names
	def      *catalog.Relation
	cat      *catalog.Catalog // with path as its search path
	path     []string
	start    int // the first token of the query
	bindings []catalog.Binding
	aliased  bool // the statement has a list of column names
	times    []parse.SystemTime
}

// View returns the query of a view, using the catalog's current names under a search path. A nil
// path means public.
func View(def *catalog.Relation, cat *catalog.Catalog, path []string) string {
	if path != nil {
		cat = cat.Along(path)
	}
	def = withExplicitLiterals(withoutCheckOption(def), cat, path)
	v := readView(def, cat, path)
	if v == nil {
		return Query(def.SQL)
	}
	statement := v.renamedInPlace()
	if !v.aliased && def.Version == 1 && !slices.ContainsFunc(v.sources, func(s *source) bool {
		return s.changed() || s.def != nil && s.def.Name != s.name
	}) {
		return Query(statement)
	}
	want := v.bind(def.SQL, v.bindings)
	got := v.bind(statement, nil)
	if !want.equals(got) && !(got != nil && v.ignoresLayouts()) {
		statement = v.shadowed()
		got = v.bind(statement, nil)
	}
	return v.withColumnNames(statement, got)
}

var checkOption = regexp.MustCompile(`(?i) WITH (LOCAL |CASCADED )?CHECK OPTION$`)

// withoutCheckOption removes the clause that follows the query of a view. Its options have that.
func withoutCheckOption(def *catalog.Relation) *catalog.Relation {
	out := *def
	out.SQL = checkOption.ReplaceAllString(def.SQL, "")
	return &out
}

// withExplicitLiterals rewrites the literals of a plain view that were parsed with its session's
// time zone or date style, so that they have the same values under all settings.
func withExplicitLiterals(
	def *catalog.Relation, cat *catalog.Catalog, path []string,
) *catalog.Relation {
	opts := sql.Options{Settings: sql.RecordedSettings(def.Options)}
	if opts.Settings == (value.Settings{}) {
		return def
	}
	opts.Bindings, _ = def.Options.Bindings()
	v, out := &view{cat: cat, path: path}, *def
	if stmt, err := v.statement(def.SQL, opts); err == nil {
		out.SQL = sql.WithExplicitLiterals(def.SQL, stmt.Common().SettingUses)
	}
	return &out
}

// readView parses the definition of a view and binds its sources. It returns nil if the statement
// does not parse.
func readView(def *catalog.Relation, cat *catalog.Catalog, path []string) *view {
	v := &view{names: names{text: newText(def.SQL)}, def: def, cat: cat, path: path}
	raws, err := parse.Parse(def.SQL)
	if err != nil || len(raws) != 1 || v.text == nil {
		return nil
	}
	var query ast.Node
	switch s := raws[0].Tree.(type) {
	case *ast.ViewStmt:
		query, v.aliased = s.Query, len(items(s.Aliases)) > 0
	case *ast.CreateTableAsStmt:
		query, v.aliased = s.Query, len(items(s.Into.ColNames)) > 0
	}
	offset := len(def.SQL) - len(Query(def.SQL))
	v.start = v.find(0, func(i int) bool { return v.toks[i].Start >= offset })
	q, ok := query.(*ast.SelectStmt)
	if !ok || v.start < 0 {
		return nil
	}
	v.query(q, nil)
	v.times = raws[0].Clauses.SystemTimes
	if v.bindings, ok = def.Options.Bindings(); !ok {
		v.bindings = v.inferBindings()
	}
	for _, s := range v.sources {
		i := slices.IndexFunc(v.bindings, func(b catalog.Binding) bool {
			return b.Class == catalog.ClassRelation && b.Schema == s.schema && b.Name == s.name
		})
		if i >= 0 && s.first >= 0 {
			s.binding, s.def = &v.bindings[i], cat.ByID(v.bindings[i].ID)
		}
		if s.def != nil {
			s.useFormerLayout()
		}
	}
	if aliased := *def; v.aliasNamesakes() {
		aliased.SQL = v.String()
		return readView(&aliased, cat, path)
	}
	return v
}

// aliasNamesakes gives an alias to a relation that only its schema tells from another, as
// PostgreSQL does, so that a qualifier alone identifies each. It reports whether there was one.
func (v *view) aliasNamesakes() bool {
	var taken []string
	for _, t := range v.toks {
		taken = append(taken, t.Text)
	}
	for _, s := range v.sources {
		if s.alias != nil || s.first < 0 || s.windowed || v.is(s.first-1, "table") || !v.hides(s) {
			continue
		}
		stem := strings.ToValidUTF8(s.name[:min(len(s.name), catalog.MaxNameBytes-4)], "")
		alias := texts.QuoteIdent(unusedName(stem, &taken))
		for _, r := range v.references {
			switch n := len(r.parts); {
			case r.first < 0:
			case n > 1 && r.resolve() == s:
				v.replace(r.first, r.last-2, alias)
			case n == 1 && r.resolve() == nil && r.scope.find(r.parts[0]) == s: // the whole row
				v.replace(r.first, r.last, alias)
			}
		}
		_, _, end := v.systemTimeOf(s)
		end = max(end, s.last)
		v.replace(end, end, v.edited(end, end)+" "+alias)
		return true
	}
	return false
}

// hides reports whether a source has the qualifier of an earlier one in its FROM clause, or of an
// outer one that a reference reaches through its schema.
func (v *view) hides(s *source) bool {
	return s.scope.find(s.name) != s || slices.ContainsFunc(v.references, func(r reference) bool {
		return len(r.parts) > 2 && r.scope.find(r.parts[len(r.parts)-2]) == s && r.resolve() != s &&
			r.resolve() != nil
	})
}

// renamedInPlace returns the statement with each former name replaced by the current one.
func (v *view) renamedInPlace() string {
	clear(v.edits)
	v.renameObjects(v.start, v.bindings, v.cat)
	for _, s := range v.sources {
		if s.def == nil {
			continue
		}
		inPath := v.cat.Visible(v.cat.ByID(s.def.ID))
		visible := inPath && !slices.Contains(v.ctes, s.def.Name)
		schema := v.cat.SchemaName(s.def.Schema)
		if !stillResolves(s.binding, s.def.Name, schema, visible || s.def.Name == s.name && inPath) {
			v.replace(s.first, s.last, qualified(schema, s.def.Name, visible))
		}
	}
	for i := range v.references {
		if r := &v.references[i]; r.first >= 0 {
			if with := v.renamedReference(r); with != "" {
				v.replace(r.first, r.last, with)
			}
		}
	}
	return v.String()
}

// currentQualifier returns the qualifier for a source's columns after renaming in place.
func currentQualifier(s *source) string {
	if s.alias != nil || s.def == nil {
		return texts.QuoteIdent(s.qualifier())
	}
	return texts.QuoteIdent(s.def.Name)
}

// renamedReference returns the replacement for a column reference, or "" if it needs no change.
func (v *view) renamedReference(r *reference) string {
	name, s := r.parts[len(r.parts)-1], r.resolve()
	if name == "*" && len(r.parts) == 1 {
		if r.scope.others || !slices.ContainsFunc(r.scope.sources, (*source).changed) {
			return ""
		}
		return expandedStar(r.scope.sources, len(r.scope.sources) > 1)
	}
	if s == nil || s.def == nil {
		return ""
	}
	moved := s.alias == nil && (s.def.Name != s.name ||
		len(r.parts) > 2 && r.parts[len(r.parts)-3] != v.cat.SchemaName(s.def.Schema))
	switch {
	case name == "*" && s.changed():
		return expandedStar([]*source{s}, true)
	case name == "*" && moved:
		return currentQualifier(s) + ".*"
	}
	now, _ := s.renamed(name)
	ambiguous := slices.ContainsFunc(v.sources, func(o *source) bool {
		return (o.def == nil || o.def.ID != s.def.ID) &&
			(o.nameIsNew(now) || now != name && hasColumn(o, now))
	})
	if now == "" || now == name && !(moved && len(r.parts) > 1) && !(ambiguous && len(r.parts) == 1) {
		return ""
	}
	out := texts.QuoteIdent(now)
	if len(r.parts) > 1 || ambiguous {
		out = currentQualifier(s) + "." + out
	}
	if r.target && now != name {
		out += " AS " + texts.QuoteIdent(name)
	}
	return out
}

func hasColumn(s *source, name string) bool {
	_, has := s.renamed(name)
	return has
}

// expandedStar returns a select list of the original columns of the sources, under their original
// names.
func expandedStar(sources []*source, qualify bool) string {
	var list []string
	for _, s := range sources {
		prefix := ""
		if qualify {
			prefix = currentQualifier(s) + "."
		}
		list = append(list, s.selectList(s.column, prefix)...)
	}
	return strings.Join(list, ", ")
}

// selectList returns the select list entries that * originally expanded to.
func (s *source) selectList(column func(i int) (then, now string), prefix string) (list []string) {
	for i := range s.columnCount() {
		c := &s.def.Columns[i]
		switch then, now := column(i); {
		case then == "" || c.Hidden && !c.Dropped():
		case now == "": // dropped, so the query cannot depend on it
			list = append(list, "NULL::"+c.Type.String()+" AS "+texts.QuoteIdent(then))
		case now == then:
			list = append(list, prefix+texts.QuoteIdent(now))
		default:
			list = append(list, prefix+texts.QuoteIdent(now)+" AS "+texts.QuoteIdent(then))
		}
	}
	return list
}

// shadowed returns the statement with a WITH query for each relation whose columns have changed.
// The WITH query exposes the former columns.
func (v *view) shadowed() string {
	clear(v.edits)
	v.renameObjects(v.start, v.bindings, v.cat)
	var ctes []string
	shadows := map[*catalog.Binding]string{}
	taken := slices.Clone(v.ctes)
	for _, s := range v.sources {
		if s.def == nil {
			continue
		}
		full := qualified(v.cat.SchemaName(s.def.Schema), s.def.Name, false)
		if s.changed() && v.aliasFormerColumns(s, full) {
			continue
		}
		name, with := s.def.Name, full
		// Neither the argument of TUMBLE nor TABLE t can have an alias.
		if s.changed() || name != s.name && (s.windowed || v.is(s.first-1, "table")) {
			if shadows[s.binding] == "" {
				shadows[s.binding] = unusedName(s.name, &taken)
				ctes = append(ctes, texts.QuoteIdent(shadows[s.binding])+" AS (SELECT "+
					strings.Join(v.formerColumns(s), ", ")+" FROM "+full+")")
			}
			name, with = shadows[s.binding], texts.QuoteIdent(shadows[s.binding])
		}
		if name != s.name && s.alias == nil && !s.windowed && !v.is(s.first-1, "table") {
			with += " " + texts.QuoteIdent(s.name)
		}
		v.replace(s.first, s.last, with)
	}
	for _, r := range v.references {
		if len(r.parts) > 2 && r.first >= 0 { // without the schema
			v.replace(r.first, r.last, v.original(r.last-2, r.last))
		}
	}
	statement := v.String()
	if len(ctes) == 0 {
		return statement
	}
	query := Query(statement)
	return statement[:len(statement)-len(query)] + withCTEs(query, strings.Join(ctes, ", "))
}

// formerColumns returns the select list of the WITH query for a source, including the hidden
// columns that the text mentions.
func (v *view) formerColumns(s *source) []string {
	list := s.selectList(s.baseColumn, "")
	for i, c := range s.def.RowSpace() {
		hidden := c.Hidden || i >= len(s.def.Columns)
		if hidden && v.count(v.start, c.Name) > 0 {
			list = append(list, texts.QuoteIdent(c.Name))
		}
	}
	return list
}

func unusedName(name string, taken *[]string) string {
	out := name
	for n := 1; slices.Contains(*taken, out); n++ {
		out = name + "_" + strconv.Itoa(n)
	}
	*taken = append(*taken, out)
	return out
}

// withCTEs inserts WITH queries before any existing ones in a query in canonical form.
func withCTEs(query, ctes string) string {
	for _, prefix := range []string{"WITH RECURSIVE ", "WITH "} {
		if len(query) > len(prefix) && strings.EqualFold(query[:len(prefix)], prefix) {
			return prefix + ctes + ", " + query[len(prefix):]
		}
	}
	return "WITH " + ctes + " " + query
}
