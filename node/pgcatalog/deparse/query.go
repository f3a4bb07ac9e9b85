package deparse

import (
	"maps"
	"slices"
	"strings"

	"github.com/multigres/multigres/go/common/parser/ast"

	"weir/stream/sql/parse"
)

// Qualified puts schemas before the names of relations that a query has without one. schema
// returns "" for a name that is to stay as it is.
func Qualified(query string, schema func(relation string) string) string {
	raws, err := parse.Parse(query)
	toks, bad := parse.Tokens(query)
	if err != nil || bad != nil || len(raws) != 1 || parse.IsNil(raws[0].Tree) {
		return query
	}
	schemas := map[int]string{} // by where the names stand
	local := map[string]bool{}  // names that WITH gives
	parse.Visit(raws[0].Tree, func(n ast.Node) bool {
		if c, ok := n.(*ast.CommonTableExpr); ok {
			local[c.Ctename] = true
		}
		return true
	})
	add := func(name string, at int) {
		s := schema(name)
		if s == "" || local[name] {
			return
		}
		i := slices.IndexFunc(toks, func(t parse.Token) bool { return t.Start >= at })
		if i < 0 {
			i = len(toks)
		}
		for ; i >= 0; i-- { // TABLE t is said to stand behind its name
			if i < len(toks) && toks[i].Text == name {
				schemas[toks[i].Start] = s
				return
			}
		}
	}
	parse.Visit(raws[0].Tree, func(n ast.Node) bool {
		switch n := n.(type) {
		case *ast.RangeVar:
			if n.SchemaName == "" {
				add(n.RelName, n.Location())
			}
		case *ast.RangeFunction: // TUMBLE(s, ...)
			parse.Visit(n.Functions, func(n ast.Node) bool {
				c, ok := n.(*ast.ColumnRef)
				if ok && len(c.Fields.Items) == 1 {
					if name, ok := c.Fields.Items[0].(*ast.String); ok {
						add(name.SVal, c.Location())
					}
				}
				return !ok
			})
		}
		return true
	})
	var b strings.Builder
	at := 0
	for _, place := range slices.Sorted(maps.Keys(schemas)) {
		b.WriteString(query[at:place] + parse.QuoteIdent(schemas[place]) + ".")
		at = place
	}
	return b.String() + query[at:]
}

// Body takes the body out of a CREATE FUNCTION: the text behind AS, or a SELECT of what stands
// behind RETURN.
func Body(statement string) string {
	toks, err := parse.Tokens(statement)
	if err != nil {
		return ""
	}
	depth := 0 // an argument may be named return
	for i, t := range toks {
		after := func(word string) bool {
			return i > 0 && depth == 0 && toks[i-1].Kind == parse.Word && toks[i-1].Text == word
		}
		switch {
		case t.Kind == parse.String && after("as"):
			return t.Text
		case after("return"):
			return "SELECT " + statement[t.Start:]
		case statement[t.Start] == '(':
			depth++
		case statement[t.Start] == ')':
			depth--
		}
	}
	return ""
}
