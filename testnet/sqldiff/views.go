package sqldiff

import (
	"math/rand/v2"
	"slices"
	"strings"
	"sync"

	"weir/stream/fn/aggregates"
	"weir/stream/value"
)

// A view query reads three fixed tables, so generating it needs no server. Its grammar is
// grammar/views. The tests of this package maintain such queries in the engine while the tables
// change, and other tests use them as a source of plans.

// ViewSchema defines the tables that view queries read, in Weir, PostgreSQL and SQLite.
const ViewSchema = `CREATE TABLE t0 (id bigint PRIMARY KEY, a bigint, b bigint, s text);
CREATE TABLE t1 (id bigint PRIMARY KEY, a bigint, b bigint, s text);
CREATE TABLE t2 (id bigint PRIMARY KEY, a bigint, b bigint, s text);
`

var (
	viewColumns = []column{
		{name: "id", typ: types["big"]},
		{name: "a", typ: types["big"]},
		{name: "b", typ: types["big"]},
		{name: "s", typ: types["text"]},
	}
	viewTables = []*relation{
		{name: "t0", columns: viewColumns},
		{name: "t1", columns: viewColumns},
		{name: "t2", columns: viewColumns},
	}
)

var viewRules = sync.OnceValue(func() grammar {
	rules, err := loadGrammar(viewGrammar)
	if err != nil {
		panic(err) // the files are embedded
	}
	return rules
})

// ViewQuery returns the view query of a seed. Its first column is called x1.
func ViewQuery(seed uint64) string { return newViewGenerator(seed).viewQuery().root.String() }

func newViewGenerator(seed uint64) *generator {
	return &generator{
		grammar: viewRules(), rand: rand.New(rand.NewPCG(seed, 0)), schema: &schema{tables: viewTables},
	}
}

func (g *generator) viewQuery() statement {
	for {
		if s, ok := g.statement("query"); ok {
			return s
		}
	}
}

// viewHooks returns the hooks that only grammar/views uses.
func viewHooks() map[string]hook {
	return map[string]hook{
		// Scopes: that of the enclosing query, and tables that a production itself calls x and y.
		"@outer": setting(func(_ *generator, e *env) { e.scope = e.scope.outer }),
		"@x":     aliases("x"),
		"@y":     aliases("y"),
		"@xy":    aliases("x", "y"),

		// Select lists and aliases without casts and column lists, which SQLite lacks.
		"@outputs":  eachWanted(named("T")),
		"@windows":  eachWanted(named("@windowed")),
		"@windowed": func(g *generator, e *env) *node { return g.expand(e.typ.name+".windowed", e) },
		"@groups":   (*generator).groups,
		"@alias": func(g *generator, e *env) *node {
			alias := g.name("a")
			e.scope.add(alias, e.wanted)
			return text(alias)
		},
		"@equijoin": (*generator).equijoin,

		"@additive_of_big":  additive(value.Int8),
		"@additive_of_bool": additive(value.Bool),
	}
}

// aliases returns a hook that opens a scope with one of the tables under each name.
func aliases(names ...string) hook {
	return setting(func(_ *generator, e *env) {
		e.scope = &scope{}
		for _, name := range names {
			e.scope.add(name, viewColumns)
		}
	})
}

// groups generates a select list of keys and aggregates, and leaves its GROUP BY clause for @same.
func (g *generator) groups(e *env) *node {
	var keys []string
	list := eachWanted(func(g *generator, e *env, c column) *node {
		if c.typ == types["big"] && !g.oneIn(3) {
			return named("aggregate")(g, e, c)
		}
		key, constant := g.expand("group_key", e), true
		if key == nil {
			return nil
		}
		key.walk(func(n *node) { constant = constant && n.symbol != "@column" })
		if constant { // GROUP BY would take it for a position
			return nil
		}
		// The key is plain text, because shrinking could not change both of its copies.
		keys = append(keys, key.String())
		return text(key.String() + " AS " + c.name)
	})(g, e)
	if e.column = ""; len(keys) > 0 {
		e.column = "GROUP BY " + strings.Join(keys, ", ")
	}
	return list
}

// equijoin equates an integer column of the newest relation with one of an earlier relation.
func (g *generator) equijoin(e *env) *node {
	columnOf := func(from []*relation) *node {
		return g.column(&env{typ: types["big"], scope: &scope{from: from}})
	}
	newest := len(e.scope.from) - 1
	left, right := columnOf(e.scope.from[:newest]), columnOf(e.scope.from[newest:])
	if left == nil || right == nil {
		return nil
	}
	return sequence(left, text(" = "), right)
}

// additive returns a hook that names an aggregate of PostgreSQL over a type, whose result does not
// depend on the order of rows.
func additive(k value.Kind) hook {
	var names []string
	for _, f := range aggregates.All() {
		for _, form := range f.Forms {
			if !f.Own && f.Family == aggregates.Additive && slices.Equal(form.Args, []value.Kind{k}) {
				names = append(names, f.Name)
			}
		}
	}
	return func(g *generator, _ *env) *node { return g.oneOf(names) }
}
