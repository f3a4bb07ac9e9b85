package sqldiff

import (
	"maps"
	"slices"
	"strconv"
	"strings"
)

// A hook expands a symbol that depends on the schema or the scope. It returns nil if there is
// nothing suitable.
type hook func(g *generator, e *env) *node

// settingHooks produce no text but modify the env, so they are expanded first.
var settingHooks = []string{
	"@type", "@key", "@wants", "@wants_one", "@nested", "@closed", "@local", "@shallow", "@excluded",
	"@unmatched", "@outer", "@x", "@y", "@xy",
}

var hooks map[string]hook

func init() {
	hooks = map[string]hook{
		// Types and values.
		"@type":     setting(func(g *generator, e *env) { e.typ = g.anyType() }),
		"@key":      setting(func(g *generator, e *env) { e.typ = g.keyType(e) }),
		"@shallow":  setting(func(_ *generator, e *env) { e.depth++ }),
		"@literal":  (*generator).literal,
		"@quoted":   (*generator).quoted,
		"@cast":     func(_ *generator, e *env) *node { return text(e.typ.sql) },
		"@declared": func(g *generator, e *env) *node { return g.expand(e.typ.name+".type", e) },
		"@sortable": func(g *generator, e *env) *node { return g.canonical(e.typ, e) },
		"@call":     (*generator).call,

		// Scopes: a nested scope sees the enclosing query, a closed one does not, and a local one has
		// only the relations of the current query.
		"@nested": setting(func(_ *generator, e *env) {
			e.scope = &scope{outer: e.scope, with: e.scope.with}
		}),
		"@closed": setting(func(_ *generator, e *env) { e.scope = &scope{with: e.scope.with} }),
		"@local": setting(func(_ *generator, e *env) {
			e.scope = &scope{from: e.scope.from, with: e.scope.with}
		}),
		"@column":  (*generator).column,
		"@table":   (*generator).table,
		"@derived": (*generator).derived,
		"@cte":     (*generator).cte,

		// The columns that a query yields.
		"@wants": setting((*generator).wants),
		"@wants_one": setting(func(_ *generator, e *env) {
			e.wanted = []column{{name: "x1", typ: e.typ}}
		}),
		"@names":     eachWanted(func(_ *generator, _ *env, c column) *node { return text(c.name) }),
		"@row":       eachWanted(named("@sortable")),
		"@constants": eachWanted(plain("constant")),
		"@arrays":    eachWanted(plain("unnested")),
		"@order":     eachWanted(sortKey),

		// The table that a statement changes.
		"@target":      func(g *generator, e *env) *node { return g.target(e, "") },
		"@written":     func(g *generator, e *env) *node { return g.target(e, "w") },
		"@excluded":    setting(func(_ *generator, e *env) { e.scope.add("excluded", e.target.columns) }),
		"@inserted":    func(g *generator, e *env) *node { return g.inserted(e, false) },
		"@selected":    func(g *generator, e *env) *node { return g.inserted(e, true) },
		"@no_sequence": (*generator).noSequence,
		"@assigned":    eachWanted(plain("assigned")),
		"@csv":         func(g *generator, e *env) *node { return g.copyRows(e, true) },
		"@tsv":         func(g *generator, e *env) *node { return g.copyRows(e, false) },
		"@own":         (*generator).own,
		"@own_array":   (*generator).ownArray,
		"@own_jsonb":   (*generator).ownJSONB,
		"@same":        func(_ *generator, e *env) *node { return text(e.column) },
		"@unmatched": setting(func(_ *generator, e *env) { // the target is the first relation
			e.scope = &scope{from: e.scope.from[1:], with: e.scope.with}
		}),
		"@retyped":    (*generator).retyped,
		"@unique":     func(g *generator, e *env) *node { return g.oneOf(e.target.keys) },
		"@constraint": func(g *generator, e *env) *node { return g.oneOf(e.target.constraints) },

		// DDL.
		"@new_table":  (*generator).newTable,
		"@new_column": (*generator).newColumn,
		"@name":       func(g *generator, _ *env) *node { return text(g.name("")) },
		"@parent":     (*generator).parent,
		"@view":       (*generator).view,
		"@sequence":   func(g *generator, _ *env) *node { return g.oneOf(g.schema.sequences) },
	}
	maps.Copy(hooks, viewHooks())
}

func setting(set func(*generator, *env)) hook {
	return func(g *generator, e *env) *node {
		set(g, e)
		return text("")
	}
}

func (g *generator) oneOf(texts []string) *node {
	if len(texts) == 0 {
		return nil
	}
	return text(pick(g, texts))
}

func (g *generator) anyType() *sqlType {
	p := g.choose(g.grammar["type"], nil)
	g.used = append(g.used, p)
	return types[p.text]
}

// keyType picks a comparable type, usually that of a column in scope.
func (g *generator) keyType(e *env) *sqlType {
	for {
		t := g.anyType()
		if len(e.scope.from) > 0 && !g.oneIn(5) {
			if r := pick(g, e.scope.from); len(r.columns) > 0 {
				t = pick(g, r.columns).typ
			}
		}
		if t.comparable() {
			return t
		}
	}
}

func (g *generator) canonical(t *sqlType, e *env) *node {
	if !t.comparable() {
		return nil
	}
	return sequence(text(t.canonical[0]), g.expression(t, *e), text(t.canonical[1]))
}

func (s *scope) add(alias string, columns []column) {
	s.from = append(slices.Clip(s.from), &relation{name: alias, columns: columns})
}

func (g *generator) column(e *env) *node {
	var names []string
	for s := e.scope; s != nil && (len(names) == 0 || g.oneIn(3)); s = s.outer {
		for _, r := range s.from {
			for _, c := range r.columns {
				if c.typ == e.typ {
					names = append(names, strings.TrimPrefix(r.name+"."+c.name, "."))
				}
			}
		}
	}
	return g.oneOf(names)
}

// table generates a FROM item: a table, a view or a WITH query.
func (g *generator) table(e *env) *node {
	all := slices.Concat(g.schema.tables, g.schema.tables, g.schema.views)
	if len(e.scope.with) > 0 && !g.oneIn(4) {
		all = e.scope.with
	}
	if len(all) == 0 {
		return nil
	}
	r, alias := pick(g, all), g.name("a")
	e.scope.add(alias, r.columns)
	return text(r.name + " " + alias)
}

// derived generates the alias of a subquery that yields the wanted columns.
func (g *generator) derived(e *env) *node {
	alias := g.name("a")
	e.scope.add(alias, e.wanted)
	return sequence(text(alias+" ("), g.expand("@names", e), text(")"))
}

// cte names a WITH query that yields the wanted columns.
func (g *generator) cte(e *env) *node {
	r := &relation{name: g.name("q"), columns: e.wanted}
	e.scope.with = append(slices.Clip(e.scope.with), r)
	return sequence(text(r.name+" ("), g.expand("@names", e), text(")"))
}

// wants picks the columns of a query, usually with types that some table has.
func (g *generator) wants(e *env) {
	e.wanted = nil
	from := &env{scope: &scope{from: g.schema.tables}}
	for i := range 1 + g.rand.IntN(3) {
		e.wanted = append(e.wanted, column{name: "x" + strconv.Itoa(i+1), typ: g.keyType(from)})
	}
}

type itemFunc func(g *generator, e *env, c column) *node

// eachWanted returns a hook that lists one item per wanted column. Shrinking does not shorten the
// list.
func eachWanted(item itemFunc) hook {
	return func(g *generator, e *env) *node {
		n := &node{}
		for i, c := range e.wanted {
			one := *e
			one.typ = c.typ
			made := item(g, &one, c)
			if made == nil {
				return nil
			}
			if i > 0 {
				n.children = append(n.children, text(", "))
			}
			n.children = append(n.children, made)
		}
		return n
	}
}

func plain(symbol string) itemFunc {
	return func(g *generator, e *env, _ column) *node { return g.expand(symbol, e) }
}

func named(symbol string) itemFunc {
	return func(g *generator, e *env, c column) *node {
		if n := g.expand(symbol, e); n != nil {
			return sequence(n, text(" AS "+c.name))
		}
		return nil
	}
}

func sortKey(g *generator, e *env, c column) *node {
	at := slices.IndexFunc(e.wanted, func(w column) bool { return w.name == c.name })
	return sequence(text(strconv.Itoa(at+1)), g.expand("direction", &env{scope: e.scope}))
}
