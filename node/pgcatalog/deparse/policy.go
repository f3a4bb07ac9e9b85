package deparse

import (
	"slices"
	"strings"

	"weir/stream/catalog"
	"weir/stream/fn/texts"
)

// Policy returns the condition of a policy, using the catalog's current names under a search path.
func Policy(q *catalog.PolicyQuery, cat *catalog.Catalog, path []string) string {
	if path != nil {
		cat = cat.Along(path)
	}
	def := withExplicitLiterals(&catalog.Relation{
		Kind: catalog.PlainView, SQL: "CREATE VIEW policy AS " + q.SQL, Options: q.Options,
	}, cat, path)
	v := readView(def, cat, path)
	if v == nil {
		return q.SQL
	}
	statement := v.renamedInPlace()
	if statement == def.SQL && !slices.ContainsFunc(v.sources, (*source).changed) ||
		v.bind(def.SQL, v.bindings).equals(v.bind(statement, nil)) {
		_, condition := cutAtRow(Query(statement))
		return condition[1 : len(condition)-1] // or else each dump would add parentheses
	}
	// A subquery gives the policy's row its former names, as WITH queries do for other relations.
	head, condition := cutAtRow(Query(v.shadowed()))
	row := v.sources[0]
	return "exists(" + head + " (SELECT " + strings.Join(v.formerColumns(row), ", ") + ") " +
		texts.QuoteIdent(row.name) + " WHERE " + condition + ")"
}

// cutAtRow returns the query of a policy up to its outermost FROM, and its parenthesised condition.
func cutAtRow(query string) (head, condition string) {
	t, depth := newText(query), 0
	for i, tok := range t.toks {
		switch {
		case t.is(i, "("):
			depth++
		case t.is(i, ")"):
			depth--
		case depth == 0 && t.is(i, "from"):
			head = query[:tok.End]
		case depth == 0 && t.is(i, "where"):
			return head, strings.TrimSpace(query[tok.End:])
		}
	}
	return head, ""
}
