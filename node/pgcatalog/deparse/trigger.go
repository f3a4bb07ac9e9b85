package deparse

import (
	"strings"

	"weir/internal/sqlquote"
	"weir/stream/catalog"
	"weir/stream/fn/texts"
	"weir/stream/sql/bind"
)

// Events returns the events of a trigger, in the order in which PostgreSQL prints them.
func Events(t *catalog.Trigger) (out []catalog.Event) {
	for _, e := range []catalog.Event{
		catalog.OnInsert, catalog.OnDelete, catalog.OnUpdate, catalog.OnTruncate,
	} {
		if t.Events&e != 0 {
			out = append(out, e)
		}
	}
	return out
}

// Timing returns BEFORE or AFTER, and ROW or STATEMENT.
func Timing(t *catalog.Trigger) (when, each string) {
	when, each = "AFTER", "STATEMENT"
	if t.Before {
		when = "BEFORE"
	}
	if t.ForEachRow {
		each = "ROW"
	}
	return when, each
}

// Trigger returns the CREATE TRIGGER statement of a trigger on r. Its pretty form has no needless
// parentheses, and no schema for a visible table.
func Trigger(r *catalog.Relation, t *catalog.Trigger, cat *catalog.Catalog, pretty bool) string {
	var events, columns []string
	for _, c := range t.Columns {
		columns = append(columns, texts.QuoteIdent(r.Columns[c].Name))
	}
	for _, e := range Events(t) {
		if events = append(events, e.String()); e == catalog.OnUpdate && columns != nil {
			events[len(events)-1] += " OF " + strings.Join(columns, ", ")
		}
	}
	when, each := Timing(t)
	out := "TRIGGER " + texts.QuoteIdent(t.Name) + " " + when + " " + strings.Join(events, " OR ") +
		" ON " + qualified(cat.SchemaName(r.Schema), r.Name, pretty && cat.Visible(r))
	if t.Constraint {
		out = "CONSTRAINT " + out + map[catalog.Timing]string{
			catalog.Immediate:         " NOT DEFERRABLE INITIALLY IMMEDIATE",
			catalog.Deferrable:        " DEFERRABLE INITIALLY IMMEDIATE",
			catalog.InitiallyDeferred: " DEFERRABLE INITIALLY DEFERRED",
		}[t.Timing]
	}
	if t.OldTable+t.NewTable != "" {
		out += " REFERENCING"
	}
	if t.OldTable != "" {
		out += " OLD TABLE AS " + texts.QuoteIdent(t.OldTable)
	}
	if t.NewTable != "" {
		out += " NEW TABLE AS " + texts.QuoteIdent(t.NewTable)
	}
	out += " FOR EACH " + each
	if condition := Condition(r, t, cat); condition != "" && pretty {
		out += " WHEN " + condition
	} else if condition != "" {
		out += " WHEN (" + condition + ")"
	}
	return "CREATE " + out + " " + Action(t, cat)
}

// Condition returns the WHEN condition of a trigger in one pair of parentheses, or "". It is the
// same for a trigger that was restored from a dump, which has two pairs.
func Condition(r *catalog.Relation, trigger *catalog.Trigger, cat *catalog.Catalog) string {
	t := newText(trigger.When)
	if t == nil {
		return ""
	}
	first, last := 0, len(t.toks)-1
	for t.is(first, "(") && t.closing(first) == last {
		first, last = first+1, last-1
	}
	for i := range t.toks {
		if (t.is(i, "old") || t.is(i, "new")) && !t.is(i-1, ".") {
			t.replace(i, i, t.toks[i].Text)
		}
	}
	t.renameObjects(first, bind.WhenBindings(cat, r, trigger), cat)
	return "(" + t.edited(first, last) + ")"
}

// closing returns the token that closes the parenthesis at token open.
func (t *text) closing(open int) int {
	depth := 0
	return t.find(open, func(i int) bool {
		if t.is(i, "(") {
			depth++
		} else if t.is(i, ")") {
			depth--
		}
		return depth == 0
	})
}

// Action returns the EXECUTE FUNCTION clause of a trigger.
func Action(t *catalog.Trigger, cat *catalog.Catalog) string {
	args := make([]string, len(t.Args))
	for i, a := range t.Args {
		args[i] = sqlquote.Literal(a)
	}
	return "EXECUTE FUNCTION " + functionName(cat.FunctionByID(t.Function), cat) +
		"(" + strings.Join(args, ", ") + ")"
}
