package sqldiff

import (
	"math/rand/v2"
	"slices"
	"strconv"
)

// generator generates the statements of one program.
type generator struct {
	grammar   grammar
	rand      *rand.Rand
	schema    *schema
	referring map[string]bool // columns that already have a foreign key
	names     int             // number of names generated
	used      []*production   // productions of the current statement
}

// env is the context of an expansion. A production works on a copy, so a hook that changes it
// affects the rest of that production only.
type env struct {
	typ    *sqlType  // the current type
	wanted []column  // the columns that a query must yield
	scope  *scope    // shared with enclosing productions until a hook opens a new one
	target *relation // the table that the statement changes
	column string    // the column of target that was named last
	depth  int       // nesting depth of expressions
	levels int       // nesting depth of rules

	context []string // the words that enclosing productions have set
}

type scope struct {
	outer *scope
	from  []*relation // named by their aliases
	with  []*relation
}

// maxLevels limits recursion in the grammar. A deeper expansion fails, and another is tried.
const maxLevels = 24

func pick[T any](g *generator, from []T) T { return from[g.rand.IntN(len(from))] }

func (g *generator) oneIn(n int) bool { return g.rand.IntN(n) == 0 }

func (g *generator) name(prefix string) string {
	g.names++
	return prefix + strconv.Itoa(g.names)
}

// statement expands a rule. It returns false if the schema lacks an object that the rule needs.
func (g *generator) statement(rule string) (statement, bool) {
	g.used = g.used[:0]
	root := g.expand(rule, &env{scope: &scope{}, typ: types["int"]})
	if root == nil {
		return statement{}, false
	}
	s := statement{root: root}
	s.prepared = s.flags()&defines == 0 && s.request().data == "" && g.oneIn(5)
	return s, true
}

// expand expands a symbol. It returns nil if that is impossible in this context.
func (g *generator) expand(symbol string, e *env) (n *node) {
	switch {
	case symbol == "T":
		return g.expression(e.typ, *e)
	case types[symbol] != nil:
		return g.expression(types[symbol], *e)
	case hooks[symbol] != nil:
		n = hooks[symbol](g, e)
	case e.levels < maxLevels:
		for try := 0; try < 4 && n == nil; try++ {
			n = g.produce(g.choose(g.grammar[symbol], e.context), *e)
		}
	}
	if n != nil {
		n.symbol = symbol
	}
	return n
}

func (g *generator) choose(productions []*production, context []string) *production {
	productions = slices.DeleteFunc(slices.Clone(productions), func(p *production) bool {
		return !p.appliesIn(context)
	})
	total := 0
	for _, p := range productions {
		total += p.weight
	}
	at := g.rand.IntN(total)
	return productions[slices.IndexFunc(productions, func(p *production) bool {
		at -= p.weight
		return at < 0
	})]
}

func (g *generator) produce(p *production, e env) *node {
	e.levels++
	e.context = p.inner(e.context)
	shared, before, used := e.scope, *e.scope, len(g.used)
	n := &node{children: make([]*node, len(p.parts)), flags: p.flags}
	for _, first := range []bool{true, false} {
		for i, part := range p.parts {
			if part.first != first {
				continue
			}
			if n.children[i] = g.part(part, &e); n.children[i] == nil {
				*shared, g.used = before, g.used[:used]
				return nil
			}
		}
	}
	g.used = append(g.used, p)
	return n
}

func (g *generator) part(p part, e *env) *node {
	switch {
	case p.symbol == "":
		return text(pick(g, p.texts))
	case p.optional:
		if g.oneIn(3) {
			if n := g.expand(p.symbol, e); n != nil {
				return &node{children: []*node{n}, optional: true}
			}
		}
		return text("")
	case p.list:
		return list(1+g.rand.IntN(3), func(int) *node { return g.expand(p.symbol, e) })
	}
	return g.expand(p.symbol, e)
}

// list joins n items with commas. It returns nil if any item is nil.
func list(n int, item func(i int) *node) *node {
	l := &node{list: true, children: make([]*node, n)}
	for i := range n {
		if l.children[i] = item(i); l.children[i] == nil {
			return nil
		}
	}
	return l
}

// expression generates an expression of type t. The probability of a leaf grows with the depth.
func (g *generator) expression(t *sqlType, e env) (n *node) {
	e.typ = t
	e.depth++
	if compound := 3 - e.depth; g.rand.IntN(4) < compound || t.name == "bool" && compound >= 0 ||
		e.depth < 5 && g.oneIn(10) {
		rule := t.name + ".expression"
		if g.oneIn(5) {
			rule = "generic"
		}
		n = g.expand(rule, &e)
	}
	if n == nil && !g.oneIn(4) {
		n = g.expand("@column", &e)
	}
	if n == nil {
		n = g.literal(&e)
	}
	if n == nil {
		return nil
	}
	return &node{symbol: t.name, children: []*node{n}}
}

// literal generates a constant. A grammar can replace PostgreSQL's notation by a rule.
func (g *generator) literal(e *env) *node {
	if rule := e.typ.name + ".literal"; g.grammar[rule] != nil {
		return g.expand(rule, e)
	}
	if g.oneIn(16) {
		return text("NULL::" + e.typ.sql)
	}
	return sequence(g.quoted(e), text("::"+e.typ.sql))
}

func (g *generator) quoted(e *env) *node {
	return &node{quoted: true, text: g.value(e.typ)}
}

// value returns a random value of type t in text form.
func (g *generator) value(t *sqlType) string {
	return g.expand(t.name+".value", &env{scope: &scope{}}).String()
}
