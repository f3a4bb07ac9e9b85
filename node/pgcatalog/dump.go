package pgcatalog

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"weir/internal/sqlquote"
	"weir/node/pgwire"
	"weir/stream/catalog"
	"weir/stream/expr"
	"weir/stream/plan"
	"weir/stream/sql/parse"
	"weir/stream/value"
)

// pg_dump writes every stream and table as CREATE TABLE. Whatever that statement cannot express is
// presented to pg_dump as a marker: a CHECK constraint that is always true, whose literal holds the
// missing table elements and options. PostgreSQL restores it as a harmless constraint, and a Weir
// session expands it; see restore.go.
const (
	streamMarker  = "weir_stream"
	historyMarker = "weir_history"
	keyMarker     = "weir_key"
)

// Dumping reports whether a session with the given settings belongs to pg_dump. The application
// name can be overridden, but pg_dump always turns synchronised scans off.
func Dumping(settings map[string]string) bool {
	return settings["application_name"] == "pg_dump" || settings["synchronize_seqscans"] == "off"
}

// dumpedChecks returns the CHECK constraints of a relation as pg_dump must see them.
func dumpedChecks(r *catalog.Relation) []catalog.Check {
	var name string
	var elements, options []string
	switch {
	case autoCreated(r):
		return r.Checks
	case r.Kind == catalog.Stream:
		name, elements, options = streamMarker, watermarkClauses(r), streamOptions(r)
	case r.Kind == catalog.Table && r.Versioned:
		name, options = historyMarker, []string{"history = true"}
		if r.RowNumber() < 0 { // the history is organised by this key, so it cannot be added later
			elements = []string{keyClause(r)}
		}
		if r.Retention.Micros != 0 {
			options = append(options, "history_retention = "+intervalLiteral(r.Retention.Micros))
		}
	case r.Kind == catalog.Table && r.Blinding() != 0: // the same holds for a blinded tree
		name, elements = keyMarker, []string{keyClause(r)}
	default:
		return r.Checks
	}
	rest := "(" + strings.Join(elements, ", ") + ")"
	if len(options) > 0 {
		rest += " WITH (" + strings.Join(options, ", ") + ")"
	}
	marker := catalog.Check{
		Name: name, SQL: "(" + sqlquote.Literal(rest) + " IS NOT NULL)",
		Expr: expr.AppendExpr(nil, textOf(rest)),
	}
	written := slices.DeleteFunc(slices.Clone(r.Checks), func(c catalog.Check) bool {
		return verifiesGenerated(r, c)
	})
	return append(written, marker)
}

func keyClause(r *catalog.Relation) string {
	return "CONSTRAINT " + expr.QuoteIdent(catalog.KeyName(r)) + " PRIMARY KEY " + Columns(r, r.Key)
}

// verifiesGenerated reports whether c is the constraint that CREATE STREAM adds for a generated
// column.
func verifiesGenerated(r *catalog.Relation, c catalog.Check) bool {
	return r.Kind == catalog.Stream &&
		strings.HasSuffix(strings.TrimRight(c.Name, "0123456789"), "_generated") &&
		slices.ContainsFunc(r.Columns, func(col catalog.Column) bool {
			return col.Computed && strings.HasPrefix(strings.TrimPrefix(c.SQL, "("),
				col.Name+" IS NOT DISTINCT FROM ")
		})
}

// checks returns the CHECK constraints that the catalogs show for a relation.
func (t *tables) checks(r *catalog.Relation) []catalog.Check {
	if Dumping(t.Settings) {
		return dumpedChecks(r)
	}
	return r.Checks
}

func watermarkClauses(r *catalog.Relation) (out []string) {
	for _, w := range r.Watermarks {
		column := expr.QuoteIdent(r.Columns[w.Column].Name)
		clause := "WATERMARK FOR " + column + " AS " + column
		if w.DelayMicros != 0 {
			clause += " - INTERVAL " + intervalLiteral(w.DelayMicros)
		}
		if w.Global {
			clause += " GLOBAL"
		}
		out = append(out, clause)
	}
	return out
}

func streamOptions(r *catalog.Relation) (out []string) {
	if r.Retention.Micros != 0 {
		out = append(out, "retention = "+intervalLiteral(r.Retention.Micros))
	}
	if r.Retention.Bytes != 0 {
		out = append(out, fmt.Sprintf("retention_bytes = '%d'", r.Retention.Bytes))
	}
	if r.IdleMicros() != 0 {
		out = append(out, catalog.IdleTimeout+" = "+intervalLiteral(r.IdleMicros()))
	}
	if r.Corrected() {
		out = append(out, catalog.OptionCorrections+" = true")
	}
	if r.KeepsSigners() {
		out = append(out, catalog.OptionLineage+" = true")
	}
	return out
}

func intervalLiteral(micros int64) string {
	return "'" +
		string(value.AppendText(nil, value.NewInterval(value.IntervalValue{Micros: micros}))) +
		"'"
}

// viewOptions returns the reloptions of a materialized view that are stored only in its statement.
func viewOptions(r *catalog.Relation) (out []string) {
	if r.Kind != catalog.View || !strings.Contains(r.SQL, "WITH") {
		return nil
	}
	if r.StateEntries != 0 {
		out = append(out, fmt.Sprint("state_entries=", r.StateEntries))
	}
	toks, _ := parse.Tokens(r.SQL) // it was parsed when the view was created
	for i := 0; i+2 < len(toks) && !isWord(toks[i], "as"); i++ {
		switch {
		case toks[i+1].Text != "=":
		case toks[i].Text == "allowed_lateness":
			out = append(out, "allowed_lateness="+toks[i+2].Text)
		case toks[i].Text == "key":
			out = append(out, "key="+Columns(r, r.Key))
		}
	}
	return out
}

func isWord(t parse.Token, word string) bool { return t.Kind == parse.Word && t.Text == word }

// DumpWarnings returns warnings about what a dump of the relations that a plan reads will lose.
// pg_dump prints them with --verbose.
func DumpWarnings(s State, p plan.Node) (out []*pgwire.Error) {
	warn := func(format string, args ...any) {
		out = append(out, &pgwire.Error{
			Severity: "WARNING", SQLState: "01000", Message: fmt.Sprintf(format, args...),
			Hint: "weir backup preserves everything.",
		})
	}
	for _, id := range plan.Inputs(p) {
		r := s.Catalog().ByID(id)
		if r != nil && r.Kind == catalog.Table && r.Versioned {
			warn("the dump has the current rows of %q, but not their history", r.Name)
		}
		if r == nil || r.Kind != catalog.Stream && r.Kind != catalog.OnTime {
			continue
		}
		stream := cmp.Or(r.Of, r.ID)
		for _, view := range s.Catalog().All() {
			if view.Kind != catalog.View || !slices.ContainsFunc(view.Inputs, func(in uint32) bool {
				return in == stream || s.Catalog().ByID(in).Of == stream
			}) {
				continue
			}
			if _, _, late := s.Keeps(view.ID); late > 0 {
				warn("%q has left out late rows, which it will include after a restore", view.Name)
			}
		}
	}
	return out
}
