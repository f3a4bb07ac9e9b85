package pgcatalog

import (
	"regexp"
	"slices"
	"strings"

	"github.com/multigres/multigres/go/common/parser/ast"

	"weir/stream/catalog"
	"weir/stream/sql/parse"
)

// Restored translates a statement of pg_dump into the one that recreates the dumped object. It
// returns other statements unchanged.
func Restored(text string) string {
	if strings.Contains(text, "CONSTRAINT weir_") {
		return expandMarker(text)
	}
	if strings.HasPrefix(text, "CREATE MATERIALIZED VIEW ") ||
		strings.HasPrefix(text, "CREATE OR REPLACE MATERIALIZED VIEW ") {
		text = withKeyList(text)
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

// withKeyList unquotes the view option key = '(b, a)', because pg_dump writes options as strings.
func withKeyList(text string) string {
	toks, _ := parse.Tokens(text)
	for i := 0; i+2 < len(toks) && !isWord(toks[i], "as"); i++ {
		if list := toks[i+2]; toks[i].Text == "key" && toks[i+1].Text == "=" &&
			list.Kind == parse.String {
			return text[:toks[i].Start] + "key = " + list.Text + text[list.End:]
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

// RestatesKey reports whether a statement is pg_dump's ALTER TABLE ONLY ... ADD CONSTRAINT for the
// primary key that a table already has, because its marker has declared it. A table without
// history qualifies only under the settings of a dump.
func RestatesKey(raw *parse.Raw, cat *catalog.Catalog, settings map[string]string) bool {
	s, ok := raw.Tree.(*ast.AlterTableStmt)
	if !ok || s.Relation == nil || s.Relation.Inh || s.Cmds == nil || len(s.Cmds.Items) != 1 {
		return false
	}
	cmd, ok := s.Cmds.Items[0].(*ast.AlterTableCmd)
	if !ok || cmd.Subtype != ast.AT_AddConstraint {
		return false
	}
	c, ok := cmd.Def.(*ast.Constraint)
	if !ok || c.Contype != ast.CONSTR_PRIMARY || c.Deferrable || c.Keys == nil {
		return false
	}
	return slices.ContainsFunc(cat.All(), func(r *catalog.Relation) bool {
		marked := r.Versioned || r.Kind == catalog.Table && settings["row_security"] == "off"
		return marked && r.Name == s.Relation.RelName && catalog.KeyName(r) == c.Conname &&
			cat.SchemaName(r.Schema) == s.Relation.SchemaName &&
			slices.EqualFunc(r.Key, c.Keys.Items, func(column int, n ast.Node) bool {
				name, ok := n.(*ast.String)
				return ok && name.SVal == r.Columns[column].Name
			})
	})
}
