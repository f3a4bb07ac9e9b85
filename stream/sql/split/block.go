package split

import (
	"slices"
	"strconv"

	"github.com/multigres/multigres/go/common/parser/ast"

	"weir/stream/sql/parse"
)

// block is a query block: one SELECT, divided into its clauses.
type block struct {
	with     tokens // with its keyword
	distinct bool
	on       tokens // of DISTINCT ON
	items    tokens
	source   tokens // FROM and WHERE, with their keywords
	group    tokens
	having   tokens
	window   tokens
	order    tokens
	limit    tokens // LIMIT, OFFSET and FETCH, with their keywords
}

var setOperators = []string{"union", "intersect", "except"}

// parseBlock divides a valid query. It returns nil unless the query is a single SELECT with FROM
// and without QUALIFY.
func parseBlock(q tokens) *block {
	if q.find(setOperators...) < len(q) || q.find("from") == len(q) {
		return nil
	}
	if raws, err := parse.Parse(q.String()); err != nil ||
		parse.Qualify(raws[0].Tree.(*ast.SelectStmt)) != nil {
		return nil
	}
	cut := func(skip int, words ...string) (tail tokens) {
		i := q.find(words...)
		q, tail = q[:i], q[min(i+skip, len(q)):]
		return tail
	}
	b := &block{}
	b.limit = cut(0, "limit", "offset", "fetch")
	b.order = cut(2, "order")
	b.window = cut(1, "window")
	b.having = cut(1, "having")
	b.group = cut(2, "group")
	b.source = cut(0, "from")
	b.items = cut(1, "select")
	b.with = q
	if b.distinct = b.items.is(0, "distinct"); b.distinct || b.items.is(0, "all") {
		b.items = b.items[1:]
	}
	if b.items.is(0, "on") {
		b.on, b.items = b.items.inside(1), b.items[b.items.next(1):]
	}
	return b
}

// selecting returns a query for other expressions over the block's input rows.
func (b *block) selecting(distinct string, items ...string) string {
	return clause("", b.with.String()) + selectList(distinct, items) + clause("", b.source.String())
}

// grouping returns the clauses between WHERE and ORDER BY.
func (b *block) grouping() string {
	return clause("GROUP BY", b.group.String()) + clause("HAVING", b.having.String()) +
		clause("WINDOW", b.window.String())
}

// quantifier returns the block's DISTINCT clause, with other expressions after ON.
func (b *block) quantifier(on string) string {
	switch {
	case on != "":
		return "DISTINCT ON (" + on + ")"
	case b.distinct:
		return "DISTINCT"
	}
	return ""
}

// expressions returns the select list without its aliases, or nil if it contains a star.
func (b *block) expressions() (out []tokens) {
	for _, item := range b.items.list() {
		if star := item.find("*"); star == 0 || item.is(star-1, ".") {
			return nil
		}
		raws, err := parse.Parse("SELECT " + item.String())
		if err != nil {
			return nil
		}
		if raws[0].Tree.(*ast.SelectStmt).TargetList.Items[0].(*ast.ResTarget).Name != "" {
			if item = item[:len(item)-1]; item.is(len(item)-1, "as") {
				item = item[:len(item)-1]
			}
		}
		out = append(out, item)
	}
	return out
}

// sortTerm divides an item of ORDER BY into its expression and its direction.
func sortTerm(item tokens) (expression tokens, direction string) {
	n := item.find("asc", "desc", "using")
	if n == len(item) && item.is(n-2, "nulls") && item.is(n-1, "first", "last") {
		n -= 2
	}
	if n < len(item) {
		direction = " " + item[n:].String()
	}
	return unwrap(item[:n]), direction
}

// unwrap removes redundant parentheses around an expression.
func unwrap(e tokens) tokens {
	for e.parenthesised() && !e.subquery(0) && len(e.inside(0).list()) == 1 {
		e = e.inside(0)
	}
	return e
}

// outputIndex returns the output column that a position or a bare name refers to, or -1.
func outputIndex(e tokens, names []string) int {
	if e = unwrap(e); len(e) != 1 {
		return -1
	}
	if e.column() {
		return slices.Index(names, e[0].Text)
	}
	if n, err := strconv.Atoi(e[0].written); err == nil && n <= len(names) {
		return n - 1
	}
	return -1
}
