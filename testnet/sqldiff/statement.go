package sqldiff

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"weir/internal/sqlquote"
)

// node is a node of a derivation tree.
type node struct {
	symbol   string // nodes with the same symbol are interchangeable
	text     string
	children []*node
	flags    flags

	optional bool // it can be left out
	list     bool // its children are separated by commas
	quoted   bool // its text is the value of a string literal or a parameter
}

func text(s string) *node { return &node{text: s} }

func sequence(children ...*node) *node { return &node{children: children} }

func (n *node) walk(visit func(*node)) {
	visit(n)
	for _, c := range n.children {
		c.walk(visit)
	}
}

// render writes the SQL text. If params is not nil, literals become parameters.
func (n *node) render(b *strings.Builder, params *[][]byte) {
	switch {
	case n.quoted && params != nil:
		*params = append(*params, []byte(n.text))
		b.WriteString("$" + strconv.Itoa(len(*params)))
	case n.quoted:
		b.WriteString(sqlquote.Literal(n.text))
	default:
		b.WriteString(n.text)
	}
	for i, c := range n.children {
		if n.list && i > 0 {
			b.WriteString(", ")
		}
		c.render(b, params)
	}
}

func (n *node) String() string {
	var b strings.Builder
	n.render(&b, nil)
	return b.String()
}

// child returns the text of the child with the given symbol.
func (n *node) child(symbol string) string {
	return n.children[slices.IndexFunc(n.children, func(c *node) bool {
		return c.symbol == symbol
	})].String()
}

// statement is a generated statement.
type statement struct {
	root     *node
	prepared bool // it uses the extended protocol, with its literals as parameters
}

// request is a statement as it is sent.
type request struct {
	sql      string
	params   [][]byte
	prepared bool
	data     string // data for COPY FROM STDIN
}

const copyData = " DATA "

func (s statement) request() request {
	var b strings.Builder
	r := request{prepared: s.prepared}
	if s.prepared {
		s.root.render(&b, &r.params)
	} else {
		s.root.render(&b, nil)
	}
	if r.sql = strings.TrimSpace(b.String()); strings.HasPrefix(r.sql, "COPY ") {
		r.sql, r.data, _ = strings.Cut(b.String(), copyData)
	}
	return r
}

func (r request) String() string {
	switch {
	case r.data != "":
		return r.sql + ";\n" + r.data + `\.`
	case r.prepared:
		return fmt.Sprintf("%s; -- prepared, with %q", r.sql, r.params)
	}
	return r.sql + ";"
}

func (s statement) flags() (f flags) {
	s.root.walk(func(n *node) { f |= n.flags })
	return f
}

// ambiguity returns a query that yields a row if the join of a write matches a target row twice, in
// which case PostgreSQL uses an arbitrary match.
func (s statement) ambiguity() (query string) {
	s.root.walk(func(n *node) {
		if n.flags&joined != 0 {
			query = fmt.Sprintf("SELECT FROM %s, %s WHERE %s GROUP BY w.ctid HAVING count(*) > 1",
				n.child("@written"), n.child("sources"), n.child("match"))
		}
	})
	return query
}
