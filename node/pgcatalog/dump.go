package pgcatalog

import (
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/multigres/multigres/go/common/parser/ast"

	"weir/internal/sqlquote"
	"weir/stream/catalog"
	"weir/stream/expr"
	"weir/stream/fn/texts"
	"weir/stream/sql/bind"
	"weir/stream/sql/parse"
	"weir/stream/value"
	"weir/stream/window"
)

// pg_dump knows only PostgreSQL's objects. The catalogs show it everything else in three forms that
// PostgreSQL restores harmlessly, and that a Weir session translates (see restore.go):
//
//   - A marker is a CHECK constraint that is always true. Its literal holds the table elements and
//     options that CREATE TABLE lacks.
//   - A directive is a SET of the custom setting weir.restore, whose value is a statement that must
//     follow the rows. pg_dump sees directives as the definition of a rule, which it copies.
//   - A comment names the time zone and styles of a definition; see dump_settings.go.
//
// What none of them can carry is listed in dump_warnings.go.
const (
	streamMarker  = "weir_stream"
	historyMarker = "weir_history"
	keyMarker     = "weir_key"
	// heldComment ends the marker of a stream whose watermarks are set by directives.
	heldComment = " /* watermarks follow the rows */"

	directivePrefix = "SET weir.restore = "
	postDataRule    = "weir_post_data"
	postDataOf      = 13 << 28 // added to the ID of a relation to form the OID of that rule
)

// Dumping reports whether a session with the given settings belongs to pg_dump. The application
// name can be overridden, but pg_dump always turns synchronised scans off.
func Dumping(settings map[string]string) bool {
	return settings["application_name"] == "pg_dump" || settings["synchronize_seqscans"] == "off"
}

// AsksForRows reports whether a query of pg_dump is the one for the order in which to refresh
// views. pg_dump omits it with --schema-only, and sends it before it reads any rule.
func AsksForRows(text string) bool { return strings.Contains(text, " AS refrelkind ") }

// dumpedChecks returns the CHECK constraints of a relation as pg_dump must see them.
func (t *tables) dumpedChecks(r *catalog.Relation) []catalog.Check {
	var name string
	var elements, options []string
	switch {
	case autoCreated(r):
		return r.DeclaredChecks()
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
	case r.Kind == catalog.Table && r.RowNumber() < 0: // nor would a later key organise the rows
		name, elements = keyMarker, []string{keyClause(r)}
	default:
		return r.DeclaredChecks()
	}
	rest := "(" + strings.Join(elements, ", ") + ")"
	if len(options) > 0 {
		rest += " WITH (" + strings.Join(options, ", ") + ")"
	}
	if t.dumpsWatermarks(r) {
		rest += heldComment
	}
	marker := catalog.Check{
		Name: name, SQL: "(" + sqlquote.Literal(rest) + " IS NOT NULL)",
		Expr: expr.AppendExpr(nil, textOf(rest)),
	}
	written := slices.DeleteFunc(r.DeclaredChecks(), func(c catalog.Check) bool {
		return verifiesGenerated(r, c) || r.Kind == catalog.Stream && c.NotValid // see laterChecks
	})
	return append(written, marker)
}

func keyClause(r *catalog.Relation) string {
	return "CONSTRAINT " + texts.QuoteIdent(catalog.KeyName(r)) + " PRIMARY KEY " + Columns(r, r.Key)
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
		return t.dumpedChecks(r)
	}
	return r.DeclaredChecks()
}

func watermarkClauses(r *catalog.Relation) (out []string) {
	for _, w := range r.Watermarks {
		column := texts.QuoteIdent(r.Columns[w.Column].Name)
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

// streamOptions returns the options with which a stream is created.
func streamOptions(r *catalog.Relation) (out []string) {
	if r.Corrected() {
		out = append(out, catalog.OptionCorrections+" = true")
	}
	if r.KeepsSigners() {
		out = append(out, catalog.OptionLineage+" = true")
	}
	return out
}

// timedOptions returns the other options of a stream. They are set after its rows and views have
// been restored, which takes time: rows would expire, or fall behind an idle stream's watermark.
func timedOptions(r *catalog.Relation) (out []string) {
	if r.Retention.Micros != 0 {
		out = append(out, "retention = "+intervalLiteral(r.Retention.Micros))
	}
	if r.Retention.Bytes != 0 {
		out = append(out, fmt.Sprintf("retention_bytes = '%d'", r.Retention.Bytes))
	}
	if r.IdleMicros() != 0 {
		out = append(out, catalog.IdleTimeout+" = "+intervalLiteral(r.IdleMicros()))
	}
	return out
}

func (t *tables) qualified(r *catalog.Relation) string {
	return displayName(t.Catalog(), r, r.Name, false)
}

// postData returns the statements that a dump runs after the rows of a relation, or "".
func (t *tables) postData(r *catalog.Relation) string {
	if !Dumping(t.Settings) {
		return ""
	}
	list := t.dumpedSecurity(r)
	if autoCreated(r) {
		return strings.Join(list, "\n")
	}
	alter, clauses := "ALTER TABLE ", t.advanceClauses(r)
	var options []string
	if r.Kind == catalog.Stream {
		alter, options = "ALTER STREAM ", timedOptions(r)
		clauses = append(t.laterChecks(r), clauses...)
	}
	if micros, set := r.BacklogRetention(); set {
		options = append(options, catalog.OptionBacklogRetention+" = "+intervalLiteral(micros))
	}
	if r.Final() { // the tables of a closing view would otherwise refuse their rows
		options = append(options, catalog.OptionAppendOnly+" = true")
	}
	if options != nil {
		clauses = append(clauses, "SET ("+strings.Join(options, ", ")+")")
	}
	for _, c := range clauses {
		list = append(list, directivePrefix+sqlquote.Literal(alter+t.qualified(r)+" "+c)+";")
	}
	return strings.Join(list, "\n")
}

// laterChecks returns the clauses of ALTER STREAM for the constraints that were added to a stream,
// which its older rows may violate.
func (t *tables) laterChecks(r *catalog.Relation) (out []string) {
	names := bind.CheckNames(r)
	for _, c := range r.DeclaredChecks() {
		if c.NotValid {
			out = append(out, "ADD CONSTRAINT "+texts.QuoteIdent(names[c.Name])+" CHECK "+
				t.settingsComment(dependenceOf(c.Expr).Settings)+enclosed(checkText(t.alongPath(), r, c)))
		}
	}
	return out
}

func (t *tables) dumpsWatermarks(r *catalog.Relation) bool {
	_, known := t.State.(Watermarked)
	return known && r.Kind == catalog.Stream && len(r.Watermarks) > 0
}

// advanceClauses returns the clauses of ALTER STREAM that restore the watermarks of a stream. Each
// watermark gets one, even without a value, since it also ends the hold of the restoring session.
func (t *tables) advanceClauses(r *catalog.Relation) (out []string) {
	if !t.dumpsWatermarks(r) {
		return nil
	}
	var progress []window.Progress
	if t.DumpsRows && t.readsAll(r.ID) { // a watermark reveals a value of a row
		progress = t.State.(Watermarked).Progress(r.ID)
	}
	for k, w := range r.Watermarks {
		column, to := r.Columns[w.Column], "'-infinity'"
		if k < len(progress) && progress[k].Watermark >= value.MinTimestamp {
			now := "now()" // the target's block time may be behind
			if column.Type.Kind == value.Timestamp {
				now += " AT TIME ZONE 'UTC'"
			}
			at := value.NewInt(column.Type.Kind, progress[k].Watermark)
			to = "least(" + Literal(at, value.Of(column.Type.Kind)) + ", " + now + ")"
		}
		out = append(out, "ADVANCE WATERMARK FOR "+texts.QuoteIdent(column.Name)+" TO "+to)
	}
	return out
}

func (t *tables) readsAll(relations ...uint32) bool {
	return t.ReadsAll == nil || t.ReadsAll(relations)
}

// ruleFunctions returns the overloads of pg_get_ruledef.
func (t *tables) ruleFunctions() []*catalog.Function {
	texts := map[string]string{}
	for _, r := range t.Catalog().All() {
		if text := t.postData(r); text != "" {
			texts[digitsOf(postDataOf+int(r.ID))] = text
		}
	}
	body := lookup(texts, argument(0, number))
	return []*catalog.Function{
		function("pg_get_ruledef", body, number), function("pg_get_ruledef", body, number, truth),
	}
}

// exportSnapshot returns the function pg_export_snapshot, with which the workers of a parallel dump
// read the same height.
func (t *tables) exportSnapshot() []*catalog.Function {
	return []*catalog.Function{function("pg_export_snapshot", textOf(fmt.Sprint("h", t.Height)))}
}

var dumpCursor = regexp.MustCompile(`(?s)^SELECT .* FROM ONLY `)

// InArrivalOrder adds ORDER BY to the query with which pg_dump --inserts reads a stream. It returns
// other statements unchanged.
func InArrivalOrder(raw *parse.Raw, cat *catalog.Catalog) string {
	q, ok := raw.Tree.(*ast.SelectStmt)
	if !ok || !dumpCursor.MatchString(raw.Text) || len(bind.Items(q.FromClause)) != 1 ||
		bind.HasItems(q.SortClause) {
		return raw.Text
	}
	from, _ := q.FromClause.Items[0].(*ast.RangeVar)
	if r := relationOf(cat, from); r == nil || r.Kind != catalog.Stream {
		return raw.Text
	}
	return raw.Text + " ORDER BY " + catalog.HiddenNames[catalog.HiddenOffset]
}

func intervalLiteral(micros int64) string {
	return "'" +
		string(value.AppendText(nil, value.NewInterval(value.IntervalValue{Micros: micros}))) +
		"'"
}

// viewOptions returns the reloptions of a materialized view that are stored only in its statement.
func viewOptions(r *catalog.Relation) (out []string) {
	if r.Kind != catalog.View {
		return nil
	}
	if r.StateEntries != 0 {
		out = append(out, fmt.Sprint("state_entries=", r.StateEntries))
	}
	if !declaresOptions.MatchString(r.SQL) {
		return out
	}
	raws, err := parse.Parse(r.SQL)
	if err != nil { // versions 1 and 2 accepted invalid text
		return out
	}
	if s, ok := raws[0].Tree.(*ast.CreateTableAsStmt); ok {
		for _, n := range bind.Items(s.Into.Options) {
			d, _ := n.(*ast.DefElem)
			if text, ok := d.Arg.(*ast.String); ok && d.Defname == "allowed_lateness" &&
				text.SVal != "default" {
				out = append(out, d.Defname+"="+text.SVal)
			}
		}
	}
	if raws[0].Clauses.Key != nil {
		out = append(out, "key="+Columns(r, r.Key))
	}
	return out
}

// declaresOptions spares viewOptions the parsing of most views.
var declaresOptions = regexp.MustCompile(`(?i)\b(allowed_lateness|key)"?\s*=`)

func isWord(t parse.Token, word string) bool { return t.Kind == parse.Word && t.Text == word }
