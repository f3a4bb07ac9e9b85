package sqldiff

import (
	"context"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"
)

// Difference describes a statement after which Weir silently disagrees with PostgreSQL, or that
// causes an internal error.
type Difference struct {
	Kind           string
	Program        []string // the last statement shows the difference
	Weir, Postgres string
}

func (d *Difference) Error() string {
	lines := append([]string{d.Kind}, d.Program...)
	return fmt.Sprintf("%s\n  Weir: %s\n  PostgreSQL: %s", strings.Join(lines, "\n"),
		d.Weir, d.Postgres)
}

func differ(kind string, weir, postgres *result) *Difference {
	return &Difference{Kind: kind, Weir: weir.String(), Postgres: postgres.String()}
}

// maxRows is the relation size at which a program ends, because its joins would take too long.
const maxRows = 150

// errDiverged ends a program whose two states may differ for a harmless reason, or have grown too
// large.
var errDiverged = errors.New("the states have diverged")

// run is one execution of a program on both systems.
type run struct {
	weir, postgres *server
	schema         *schema
	report         *Report // nil while shrinking
	inherited      flags   // flags inherited from the queries of views
	restarts       int     // number of times that the sequences were realigned
	strict         bool    // see RunScript
	routines       bool    // see routines.go
	changedSchema  bool    // the open transaction has run DDL
	cascaded       flags   // cascades, if an accepted statement of the open transaction had it
	undumped       bool    // there has been DDL since the last restore
}

// Transaction statuses of the wire protocol.
const idle, failed = 'I', 'E'

const abort = "SELECT 1 / 0"

func (r *run) both(ctx context.Context, sql string) error {
	return errors.Join(r.weir.exec(ctx, sql).err, r.postgres.exec(ctx, sql).err)
}

// begin resets both systems to an empty schema.
func (r *run) begin(ctx context.Context) error {
	r.schema = &schema{}
	for _, sql := range []string{
		"ROLLBACK", "RESET ALL; SET search_path = p", "DROP SCHEMA IF EXISTS p CASCADE",
		"CREATE SCHEMA p", "CREATE TYPE mood AS ENUM ('sad', 'ok', 'happy', 'ecstatic')",
		"CREATE FUNCTION f(x int) RETURNS int LANGUAGE sql IMMUTABLE RETURN x",
		"SET statement_timeout = '20s'", // a join of joins can take minutes in both systems
	} {
		if err := r.both(ctx, sql); err != nil {
			return fmt.Errorf("%s: %w", sql, err)
		}
	}
	r.weir.takeNotices()
	r.postgres.takeNotices()
	if r.routines {
		return r.defineRoutines(ctx)
	}
	return nil
}

// step runs a statement and compares everything that it may have changed. It reports whether both
// systems accepted it. The error is a *Difference, errDiverged or a connection error.
func (r *run) step(ctx context.Context, s statement) (accepted bool, err error) {
	f, req := s.flags()|r.inherited, s.request()
	if f&defines != 0 && strings.Contains(req.sql, "VIEW") {
		r.inherited = f & lazy
	}
	if err := r.restoreBefore(ctx, req.sql); err != nil {
		return false, err
	}
	if f&joined != 0 && r.ambiguous(ctx, s) {
		return false, nil
	}
	weir := r.weir.send(ctx, req)
	forPostgres := req
	forPostgres.sql = strings.ReplaceAll(req.sql, "MATERIALIZED VIEW", "VIEW")
	var postgres *result
	if strings.HasPrefix(weir.state(), "53") || weir.state() == "54000" {
		return false, errDiverged // too large for Weir, so PostgreSQL could take very long
	}
	if weir.err == nil {
		postgres = r.postgres.send(ctx, forPostgres)
	} else {
		postgres = r.rehearse(ctx, forPostgres)
	}
	r.report.count(req, weir, postgres)
	if err := r.outcome(ctx, f, weir, postgres); err != nil {
		return false, err
	}
	if r.routines || r.strict && f&refused == 0 {
		if err := r.compareMessages(weir, postgres); err != nil {
			return false, err
		}
	}
	if len(req.params) == 0 {
		if err := r.checkProof(req.sql, weir); err != nil {
			return false, err
		}
	}
	accepted = weir.err == nil && postgres.err == nil
	if a, b := r.weir.TxStatus(), r.postgres.TxStatus(); a != b {
		return false, differ(fmt.Sprintf("transaction status %c, not %c", a, b), weir, postgres)
	}
	if f&reads != 0 || r.postgres.TxStatus() == failed {
		return accepted, nil
	}
	undone := !accepted || weir.tag == "ROLLBACK"
	if r.changedSchema = r.changedSchema || f&defines != 0; f&defines != 0 && accepted ||
		undone && r.changedSchema {
		if r.schema, err = readSchema(ctx, r.postgres); err != nil {
			return false, err
		}
	}
	r.changedSchema = r.changedSchema && r.postgres.TxStatus() != idle
	if undone || weir.tag == "COMMIT" || f&leases != 0 {
		if err := r.alignSequences(ctx); err != nil {
			return false, err
		}
	}
	if accepted && r.postgres.TxStatus() != idle {
		r.cascaded |= f & cascades
	} else if weir.tag == "COMMIT" { // materialized views are compared only now
		f |= r.cascaded
	}
	if r.postgres.TxStatus() == idle {
		r.cascaded = 0
	}
	return accepted, r.compareRelations(ctx, f)
}

// ambiguous reports whether the result of a write with a join is undefined.
func (r *run) ambiguous(ctx context.Context, s statement) bool {
	before, after := "", ""
	if r.postgres.TxStatus() != idle {
		before, after = "SAVEPOINT probe; ", "ROLLBACK TO probe; RELEASE probe"
	}
	res := r.postgres.exec(ctx, before+s.ambiguity())
	if after != "" {
		r.postgres.exec(ctx, after)
	}
	return res.err != nil || len(res.rows) > 0
}

// rehearse returns PostgreSQL's response to a statement that Weir has rejected, and leaves
// PostgreSQL as if it had rejected the statement too.
func (r *run) rehearse(ctx context.Context, req request) *result {
	const check = "SET CONSTRAINTS ALL IMMEDIATE"
	pg := r.postgres
	switch {
	case req.sql == "COMMIT":
		defer pg.exec(ctx, "ROLLBACK")
		return pg.exec(ctx, check)
	case pg.TxStatus() != idle:
		defer pg.exec(ctx, abort)
		return pg.send(ctx, req)
	case strings.Contains(req.sql, "SAVEPOINT"):
		return pg.send(ctx, req)
	}
	pg.exec(ctx, "BEGIN")
	defer pg.exec(ctx, "ROLLBACK")
	res := pg.send(ctx, req)
	if res.err == nil {
		res.err = pg.exec(ctx, check).err
	}
	return res
}

// aggregatesNothing reports whether a result is one row of several NULLs.
func aggregatesNothing(r *result) bool {
	return len(r.rows) == 1 && len(r.rows[0]) > 1 &&
		!slices.ContainsFunc(r.rows[0], func(v string) bool { return v != null })
}

// outcome compares the responses of the two systems to a statement.
func (r *run) outcome(ctx context.Context, f flags, weir, postgres *result) error {
	switch w, p := weir.state(), postgres.state(); {
	case w == connectionFailure || p == connectionFailure:
		return errors.Join(weir.err, postgres.err)
	case p == queryCanceled, w == queryCanceled, w == outcomeUnknown:
		return errDiverged
	case strings.HasPrefix(w, "XX"),
		w != "" && strings.Contains(weir.err.Error(), "cannot be planned"):
		return differ("internal error", weir, postgres)
	case r.strict && (f&refused == 0 && w != p || f&refused != 0 && w == ""):
		return differ("outcome", weir, postgres)
	case w != "" && p == "" && strings.HasPrefix(w, "23") && f&reordered == 0:
		return differ("false violation "+w, weir, postgres)
	case w != "":
		return nil
	case p == "":
		if what := compare(weir, postgres, f&ordered != 0); what != "" {
			return differ(what, weir, postgres)
		}
		return nil
	case p[:2] == "22" && strings.HasSuffix(weir.tag, " 0"): // PostgreSQL folds constants first
	case p[:2] == "22" && aggregatesNothing(weir): // and before an aggregate over no rows
	case p[:2] == "22" && f&upserts != 0: // even in a DO UPDATE that no row reaches
	case !tolerated(f, p) && !lenient.MatchString(postgres.err.Error()):
		return differ("accepted, not "+p, weir, postgres)
	case p == uniqueViolation:
		if err := r.checkKeys(ctx); err != nil {
			return err
		}
	}
	if r.postgres.TxStatus() == failed {
		r.weir.exec(ctx, abort)
	} else if f&reads == 0 {
		return errDiverged
	}
	return nil
}

const uniqueViolation, queryCanceled, outcomeUnknown = "23505", "57014", "08007"

// lenient matches PostgreSQL's errors for statements that have only one sensible meaning, and that
// Weir accepts.
var lenient = regexp.MustCompile(
	`as arbiters|RETURNING must have at least one column|which collation|JOIN/USING types|` +
		`json = json|cannot cast type ((json|mood) to|.* to (json|mood) )|operator class for access|` +
		`default for column .* cannot be cast|out of range for sequence|cannot drop column|` +
		`can only be updated to DEFAULT|automatically to type json|operator does not exist: .*mood|` +
		`function (lower|upper|length)\((json|mood)\) does not exist|` +
		`operator does not exist: anyarray|` + // a foreign key between arrays of char or varchar
		`query-specified row type do not match`) // a MERGE with several SET (a) = (SELECT ...)

// tolerated reports whether Weir may succeed where PostgreSQL fails with the given SQLSTATE.
func tolerated(f flags, state string) bool {
	switch {
	case state == "0A000", state == "55006", state == "42P17", state == "XX000":
		// Limitations and bugs of PostgreSQL, such as pending trigger events.
		return true
	case state == "42883" || state == "42725":
		return f&calls != 0
	case state == uniqueViolation:
		return f&reordered != 0
	}
	return f&lazy != 0 && (state[:2] == "22" || state == "21000")
}

// checkKeys checks Weir's unique keys after an UPDATE that failed PostgreSQL's row-by-row check.
func (r *run) checkKeys(ctx context.Context) error {
	for _, t := range r.schema.tables {
		for _, key := range t.keys {
			sql := fmt.Sprintf("SELECT %[2]s FROM %[1]s WHERE num_nulls(%[2]s) = 0 GROUP BY %[2]s "+
				"HAVING count(*) > 1", t.name, key)
			if res := r.weir.exec(ctx, sql); len(res.rows) > 0 && r.weir.TxStatus() == idle {
				return differ("duplicate key", res, &result{})
			}
		}
	}
	return nil
}

// alignSequences restarts the sequences of both systems at the same value. Gaps are unspecified: a
// failed statement consumes values, and a node caches values for transactions and nextval.
func (r *run) alignSequences(ctx context.Context) error {
	if len(r.schema.sequences) == 0 {
		return nil
	}
	r.restarts++
	calls := make([]string, len(r.schema.sequences))
	for i, name := range r.schema.sequences {
		calls[i] = fmt.Sprintf("setval('%s', %d)", name, 50*r.restarts)
	}
	if r.both(ctx, "SELECT "+strings.Join(calls, ", ")) != nil {
		return errDiverged // beyond the range of a sequence
	}
	return nil
}

// visible returns the schema without the views that may currently differ. A materialized view
// reflects a transaction only after COMMIT, and plain views may read such a view.
func (r *run) visible() *schema {
	if r.postgres.TxStatus() == idle ||
		!slices.ContainsFunc(r.schema.views, func(v *relation) bool { return materialized(v.name) }) {
		return r.schema
	}
	return &schema{tables: r.schema.tables, sequences: r.schema.sequences}
}

// compareRelations compares the rows of every table and view.
func (r *run) compareRelations(ctx context.Context, f flags) error {
	var queries []string
	for _, t := range slices.Concat(r.schema.tables, r.visible().views) {
		queries = append(queries, "SELECT * FROM "+t.name)
	}
	if len(queries) == 0 {
		return nil
	}
	sql := strings.Join(queries, ";")
	weir, postgres := r.weir.script(ctx, sql), r.postgres.script(ctx, sql)
	if postgres[len(postgres)-1].err != nil { // a view fails for some row
		return errDiverged
	}
	for i, query := range queries {
		w, p := weir[i], postgres[i]
		switch {
		case strings.HasPrefix(w.state(), "XX") || w.state() == "42P01" && f&cascades == 0:
			return differ("reading a relation: "+w.state(), w, p)
		case w.err != nil:
			r.report.refusal(request{sql: query}, w, p)
			return errDiverged
		}
		if what := compare(w, p, false); what != "" {
			w.tag = query
			return differ(what+" of a relation", w, p)
		}
		if len(p.rows) > maxRows {
			return errDiverged
		}
	}
	return nil
}
