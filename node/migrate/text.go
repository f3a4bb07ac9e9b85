package migrate

import (
	"fmt"
	"strings"

	"weir/internal/sqlquote"
	"weir/stream/catalog"
	"weir/stream/fn/texts"
	"weir/stream/sql/parse"
)

func quote(name string) string { return texts.QuoteIdent(name) }

func qualify(schema, name string) string { return quote(schema) + "." + quote(name) }

// nameOf returns the qualified name of a relation, type or function, without parameters.
func nameOf(cat *catalog.Catalog, o catalog.Object) string {
	return qualify(cat.SchemaName(o.Named().Schema), o.Named().Name)
}

func relationName(cat *catalog.Catalog, r *catalog.Relation) string {
	return nameOf(cat, catalog.Object{Relation: r})
}

// duration returns the literal of a retention, in the largest unit that divides it.
func duration(micros int64) string {
	unit := "microsecond"
	for _, next := range []struct {
		name   string
		factor int64
	}{{"second", 1e6}, {"minute", 60}, {"hour", 60}, {"day", 24}} {
		if micros%next.factor != 0 {
			break
		}
		unit, micros = next.name, micros/next.factor
	}
	if micros != 1 {
		unit += "s"
	}
	return fmt.Sprintf("'%d %s'", micros, unit)
}

// tokens is a statement with a cursor, for the few clauses that the planner reads itself.
type tokens []parse.Token

// tokenise returns no tokens for a text that has a lexical error.
func tokenise(text string) tokens {
	list, _ := parse.Tokens(text)
	return list
}

// skip consumes the given keywords or signs, if they all follow.
func (t *tokens) skip(words ...string) bool {
	for i, w := range words {
		if i >= len(*t) || (*t)[i].Text != w || (*t)[i].Kind != parse.Word && (*t)[i].Kind != parse.Sign {
			return false
		}
	}
	*t = (*t)[len(words):]
	return true
}

// next consumes a token, and returns its text, or "" at the end.
func (t *tokens) next() (text string) {
	if len(*t) > 0 {
		text, *t = (*t)[0].Text, (*t)[1:]
	}
	return text
}

// name consumes a name, whose schema is home unless it is qualified.
func (t *tokens) name(home string) (schema, name string) {
	if schema, name = home, t.next(); t.skip(".") {
		schema, name = name, t.next()
	}
	return schema, name
}

// kind consumes the words for a kind of object, and returns it, or "" for any other words.
func (t *tokens) kind() string {
	for _, kind := range []string{
		kindMaterializedView, "view", "table", "stream", "source", "sequence", "function", "aggregate",
		"procedure", kindType, kindDomain, kindSchema, kindRole,
	} {
		if t.skip(strings.Fields(kind)...) {
			return kind
		}
	}
	return ""
}

// normalise returns a text that is equal for statements that differ only in layout and in needless
// quotes.
func normalise(text string) string {
	var b strings.Builder
	for _, t := range tokenise(text) {
		if t.Kind == parse.String {
			t.Text = sqlquote.Literal(t.Text)
		}
		b.WriteString(t.Text + "\x00")
	}
	return b.String()
}

// lineWidth is the length above which a select list gets a line for each item.
const lineWidth = 100

var clauseWords = map[string]bool{
	"select": true, "from": true, "where": true, "group": true, "having": true, "window": true,
	"qualify": true, "order": true, "union": true, "intersect": true, "except": true, "emit": true,
	"join": true, "left": true, "right": true, "full": true, "cross": true, "inner": true,
	"asof": true, "natural": true,
}

// indent lays out a query, which the catalog keeps in one line, with a line for each clause. It
// changes only white space between tokens.
func indent(query string) string {
	list := tokenise(query)
	var out, items []string
	start, depth, clause := 0, 0, ""
	end := func(at int) {
		items = append(items, strings.TrimSpace(query[start:at]))
		line := strings.Join(items, " ")
		if len(line) > lineWidth {
			line = strings.Join(items, "\n    ")
		}
		out, items, start = append(out, line), nil, at
	}
	for i, t := range list {
		switch sign := t.Kind == parse.Sign; {
		case sign && (t.Text == "(" || t.Text == "["):
			depth++
		case sign && (t.Text == ")" || t.Text == "]"):
			depth--
		case depth > 0:
		case sign && t.Text == "," && clause == "select":
			items, start = append(items, strings.TrimSpace(query[start:t.End])), t.End
		case t.Kind == parse.Word && clauseWords[t.Text] && beginsClause(list, i):
			if clause = t.Text; i > 0 {
				end(t.Start)
			}
		}
	}
	end(len(query))
	return "  " + strings.Join(out, "\n  ")
}

// beginsClause tells a keyword from a function or a name, and from the second word of a clause.
func beginsClause(list tokens, i int) bool {
	if i == 0 || i+1 == len(list) {
		return i == 0
	}
	switch before := list[i-1].Text; list[i].Text {
	case "select", "where", "having":
		return true
	case "left", "right":
		return list[i+1].Text != "(" && !clauseWords[before]
	default:
		return !clauseWords[before] && !strings.Contains(" . * distinct within outer on as ",
			" "+before+" ") || before == "*" && list[i].Text == "from"
	}
}
