package pgcatalog

import (
	"regexp"
	"slices"
	"strings"

	"github.com/multigres/multigres/go/common/parser/ast"

	"weir/internal/sqlquote"
	"weir/stream/catalog"
	"weir/stream/sql/parse"
	"weir/stream/value"
)

// Restoring reports whether a session has run the preamble of a dump.
func Restoring(settings map[string]string) bool {
	checks := settings["check_function_bodies"]
	return (checks == "false" || checks == "off") && settings["xmloption"] == "content"
}

// IsDirective reports whether a statement is a directive of a dump; see dump.go.
func IsDirective(text string) bool { return strings.HasPrefix(text, directivePrefix) }

// Restored translates a statement of pg_dump into the one that recreates the dumped object. It
// returns other statements unchanged.
func Restored(text string) string {
	if IsDirective(text) {
		toks, _ := parse.Tokens(text[len(directivePrefix):])
		if len(toks) == 1 && toks[0].Kind == parse.String {
			if list, rest, _ := parse.Split(toks[0].Text); len(list) == 0 && rest != "" {
				return rest
			}
		}
	}
	if strings.Contains(text, "CONSTRAINT weir_") {
		return expandMarker(text)
	}
	if strings.HasPrefix(text, "CREATE MATERIALIZED VIEW ") ||
		strings.HasPrefix(text, "CREATE OR REPLACE MATERIALIZED VIEW ") {
		text = withViewOptions(text)
	}
	return withData(text)
}

var noData = regexp.MustCompile(
	`(?is)^CREATE\s+(?:OR\s+REPLACE\s+)?MATERIALIZED\s+VIEW\s.*\s(WITH\s+NO\s+DATA)$`)

// withData removes WITH NO DATA from CREATE MATERIALIZED VIEW. pg_dump emits that clause, and a
// REFRESH after the tables' rows, but in Weir a view is always up to date with its inputs.
func withData(text string) string {
	if n := len(text) - len("DATA"); n < 0 || !strings.EqualFold(text[n:], "DATA") {
		return text
	}
	if at := noData.FindStringSubmatchIndex(text); at != nil {
		return text[:at[2]]
	}
	return text
}

// EmitWithData is withData for a text that does not parse, because WITH NO DATA follows EMIT ON
// WINDOW CLOSE, which must end its statement.
func EmitWithData(text string) string {
	words := []string{"emit", "on", "window", "close", "with", "no", "data"}
	toks, _ := parse.Tokens(text)
	out := []byte(text)
	for i := 0; i+len(words) <= len(toks); i++ {
		if clause := toks[i : i+len(words)]; slices.EqualFunc(clause, words, isWord) {
			for _, t := range clause[4:] {
				copy(out[t.Start:t.End], "    ")
			}
		}
	}
	return string(out)
}

// withViewOptions rewrites the options of a view from pg_dump's spelling. That has a string for the
// list in key = '(b, a)', and no quotes around a setting that looks like a name.
func withViewOptions(text string) string {
	toks, _ := parse.Tokens(text)
	end := slices.IndexFunc(toks, func(t parse.Token) bool { return isWord(t, "as") })
	for i := end - 3; i >= 0; i-- { // backwards, so that the offsets stay valid
		switch name, to := toks[i], toks[i+2]; {
		case toks[i+1].Text != "=":
		case name.Text == "key" && to.Kind == parse.String:
			text = text[:name.Start] + "key = " + to.Text + text[to.End:]
		case to.Kind == parse.Word && slices.Contains(value.SettingNames(), name.Text):
			text = text[:to.Start] + sqlquote.Literal(to.Text) + text[to.End:]
		}
	}
	return text
}

// expandMarker replaces the marker of a CREATE TABLE with the elements and options in its literal.
func expandMarker(text string) string {
	toks, err := parse.Tokens(text)
	if err != nil || len(toks) < 2 || !isWord(toks[0], "create") || !isWord(toks[1], "table") {
		return text
	}
	// The tokens are , CONSTRAINT name CHECK ( literal IS NOT NULL ).
	const length = 10
	for i := 0; i+length < len(toks); i++ {
		m := toks[i : i+length]
		if m[0].Text != "," || !isWord(m[1], "constraint") || m[5].Kind != parse.String ||
			m[2].Text != streamMarker && m[2].Text != historyMarker && m[2].Text != keyMarker {
			continue
		}
		elements, options, ok := splitMarker(m[5].Text)
		if !ok {
			return text
		}
		kind := "TABLE"
		if m[2].Text == streamMarker {
			kind = "STREAM"
		}
		if elements != "" {
			elements = ", " + elements
		}
		return "CREATE " + kind + text[toks[1].End:m[0].Start] + elements + text[m[length-1].End:] +
			options
	}
	return text
}

// splitMarker splits "(elements) options".
func splitMarker(literal string) (elements, options string, ok bool) {
	toks, _ := parse.Tokens(literal)
	depth := 0
	for _, t := range toks {
		switch {
		case t.Kind == parse.Sign && t.Text == "(":
			depth++
		case depth == 0:
			return "", "", false
		case t.Kind == parse.Sign && t.Text == ")":
			if depth--; depth == 0 {
				return literal[toks[0].End:t.Start], literal[t.End:], true
			}
		}
	}
	return "", "", false
}

// MarkedStream returns the name of the stream that a statement of a dump creates. held is set if
// the dump restores its watermarks after its rows.
func MarkedStream(raw *parse.Raw, cat *catalog.Catalog) (name catalog.Name, held, ok bool) {
	s, ok := raw.Tree.(*ast.CreateStmt)
	if !ok || !strings.Contains(raw.Text, "CONSTRAINT "+streamMarker+" ") {
		return name, false, false
	}
	name.Name = s.Relation.RelName
	name.Schema, ok = cat.SchemaNamed(s.Relation.SchemaName)
	return name, strings.Contains(raw.Text, heldComment), ok
}

// SetSequence returns the sequence that a dump's call of setval sets, or nil for another statement.
func SetSequence(text string, cat *catalog.Catalog) *catalog.Relation {
	rest, ok := strings.CutPrefix(text, "SELECT pg_catalog.setval(")
	if !ok {
		return nil
	}
	if toks, _ := parse.Tokens(rest); len(toks) > 0 && toks[0].Kind == parse.String {
		if parts := catalog.Dotted(toks[0].Text); len(parts) == 2 {
			return relationOf(cat, &ast.RangeVar{SchemaName: parts[0], RelName: parts[1]})
		}
	}
	return nil
}

// MayGrantItself reports whether a role lacks a privilege on a relation of one of its sub-roles.
func MayGrantItself(state State, role, privilege string, r *catalog.Relation) bool {
	m, ok := state.(Members)
	isOwner := func(o Member) bool { return o.Name == r.Owner && o.Org == role }
	return ok && r.Owner != role && slices.ContainsFunc(m.Members(), isOwner) &&
		!slices.ContainsFunc(m.Grants(), func(g Grant) bool {
			return g.Relation == r.ID && (g.Role == role || g.Role == "") &&
				slices.Contains(g.Rights, privilege)
		})
}

// relationOf returns the relation with a schema-qualified name, as dumps write it, or nil.
func relationOf(cat *catalog.Catalog, name *ast.RangeVar) *catalog.Relation {
	if name == nil {
		return nil
	}
	schema, ok := cat.SchemaNamed(name.SchemaName)
	if !ok {
		return nil
	}
	return cat.Within(schema).Lookup(name.RelName)
}
