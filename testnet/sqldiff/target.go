package sqldiff

import (
	"slices"
	"strings"
)

// This file contains the hooks for the table that a statement changes or defines.

// target picks a table and brings it into scope, under an alias or with bare column names.
func (g *generator) target(e *env, alias string) *node {
	if len(g.schema.tables) == 0 {
		return nil
	}
	e.target = pick(g, g.schema.tables)
	// The columns of a view do not say which defaults come from sequences.
	if alias != "" && len(g.schema.views) > 0 && len(g.schema.sequences) == 0 {
		if v := pick(g, g.schema.views); strings.HasPrefix(v.name, "u") { // meant to be updatable
			e.target = v
		}
	}
	e.scope.add(alias, e.target.columns)
	if alias == "" {
		return text(e.target.name)
	}
	return text(e.target.name + " AS " + alias)
}

// inserted picks the columns of an INSERT. If a query supplies them, they must be sortable.
func (g *generator) inserted(e *env, sortable bool) *node {
	e.wanted = nil
	for _, c := range e.target.columns {
		switch {
		case sortable && !c.typ.comparable():
		case c.always && !g.oneIn(30), c.sequenced && !g.oneIn(5):
		case c.required || !g.oneIn(5):
			e.wanted = append(e.wanted, c)
		}
	}
	if len(e.wanted) == 0 {
		return nil
	}
	if g.oneIn(4) {
		slices.Reverse(e.wanted)
	}
	return sequence(text("("), g.expand("@names", e), text(")"))
}

// noSequence fails if the rows of an INSERT would get sequence values that depend on their order.
func (g *generator) noSequence(e *env) *node {
	if slices.ContainsFunc(e.target.columns, func(c column) bool { return c.sequenced }) {
		return nil
	}
	return text("")
}

// own picks a column of the target, and makes its type the current one.
func (g *generator) own(e *env) *node {
	if len(e.target.columns) == 0 {
		return nil
	}
	c := pick(g, e.target.columns)
	if c.always {
		c = pick(g, e.target.columns)
	}
	e.typ, e.column = c.typ, c.name
	return text(c.name)
}

// ownArray picks an array column of the target, and makes the type of its elements the current one.
func (g *generator) ownArray(e *env) *node {
	n := g.ownWhere(e, func(t *sqlType) bool { return strings.HasSuffix(t.sql, "[]") })
	if n != nil {
		e.typ = types[strings.TrimSuffix(e.typ.name, "s")]
	}
	return n
}

func (g *generator) ownJSONB(e *env) *node {
	return g.ownWhere(e, func(t *sqlType) bool { return t.sql == "jsonb" })
}

// ownWhere is like own for the columns whose type passes a test.
func (g *generator) ownWhere(e *env, test func(*sqlType) bool) *node {
	columns := slices.DeleteFunc(slices.Clone(e.target.columns), func(c column) bool {
		return !test(c.typ)
	})
	if len(columns) == 0 {
		return nil
	}
	c := pick(g, columns)
	e.typ, e.column = c.typ, c.name
	return text(c.name)
}

// retyped is like own, for ALTER TYPE. It avoids columns whose default the old type has rounded,
// because Weir keeps the rounded value and PostgreSQL the original.
func (g *generator) retyped(e *env) *node {
	n := g.own(e)
	if n == nil || slices.ContainsFunc(e.target.columns, func(c column) bool {
		return c.name == n.text && c.rounded
	}) {
		return nil
	}
	return n
}

var tsvEscapes = strings.NewReplacer(`\`, `\\`, "\t", `\t`, "\n", `\n`)

// copyRows generates the data of a COPY in csv or text format.
func (g *generator) copyRows(e *env, csv bool) *node {
	n := &node{}
	for range 1 + g.rand.IntN(4) {
		fields := make([]string, len(e.wanted))
		for i, c := range e.wanted {
			switch null := !c.required && g.oneIn(8); {
			case csv && !null:
				fields[i] = `"` + strings.ReplaceAll(g.value(c.typ), `"`, `""`) + `"`
			case !csv && null:
				fields[i] = `\N`
			case !csv:
				fields[i] = tsvEscapes.Replace(g.value(c.typ))
			}
		}
		separator := "\t"
		if csv {
			separator = ","
		}
		n.children = append(n.children, text(strings.Join(fields, separator)+"\n"))
	}
	return n
}

// maxTables and maxViews keep the comparison after each statement cheap.
const maxTables, maxViews = 4, 3

func (g *generator) newTable(e *env) *node {
	if len(g.schema.tables) >= maxTables {
		return nil
	}
	e.target = &relation{name: g.name("t")}
	return text(e.target.name)
}

// newColumn adds a column of the current type to the target and to the scope.
func (g *generator) newColumn(e *env) *node {
	c := column{name: g.name("c"), typ: e.typ}
	if len(g.schema.tables) == 0 || !slices.Contains(g.schema.tables, e.target) {
		e.target.columns = append(e.target.columns, c)
	}
	e.scope.add("", []column{c})
	e.column = c.name
	return text(c.name)
}

// parent picks a key of the current type for a foreign key to reference. A column gets at most one
// foreign key, because the order of two referential actions is unspecified.
func (g *generator) parent(e *env) *node {
	if g.referring[e.column] {
		return nil
	}
	g.referring[e.column] = true
	var keys []string
	for _, r := range g.schema.tables {
		for _, c := range r.columns {
			if c.typ == e.typ && slices.Contains(r.keys, c.name) {
				keys = append(keys, r.name+" ("+c.name+")")
			}
		}
	}
	return g.oneOf(keys)
}

// view returns "VIEW v1" or "MATERIALIZED VIEW m2" for an existing view.
func (g *generator) view(*env) *node {
	if len(g.schema.views) == 0 {
		return nil
	}
	name := pick(g, g.schema.views).name
	if materialized(name) {
		return text("MATERIALIZED VIEW " + name)
	}
	return text("VIEW " + name)
}

func materialized(name string) bool { return name[0] == 'm' }
