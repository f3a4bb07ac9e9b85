package sqldiff

import (
	"bytes"
	"context"
	"encoding/base64"
	"fmt"
	"math/rand/v2"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/jackc/pgx/v5/pgconn"
)

// A restore program tests dumps of what PostgreSQL lacks, so it compares Weir with itself. Its
// statements come from grammar/restore. It builds a database, copies it with the real pg_dump and
// psql or pg_restore, and continues on both networks. They must be alike throughout, except for the
// views that pg_dump has warned of.

// RestoreRoles are the roles that a restore program needs. The first is the others' organisation.
var RestoreRoles = []string{"weir", "beta", "gamma"}

// The numbers of statements that a restore program tries before the dump and after the restore.
const statementsBeforeDump, statementsAfterRestore = 70, 30

// RestoreTester runs restore programs, and counts what they compared.
type RestoreTester struct {
	Programs, Statements, Accepted int
	Views, Warned                  int // the views that were compared, and those that were not
	// Models counts those that were copied, and Imported the rows that came through links. Expired
	// counts the streams that had lost rows, which includes erased ones.
	Models, Imported, Expired int
}

// Original is the network that a restore program dumps, with what SQL cannot do there. Its links
// import its own relations.
type Original interface {
	Address() string
	// Trust returns the option of CREATE SERVER for the network itself.
	Trust() string
	// Relay brings all links up to date, and returns the number of rows that it has imported.
	Relay(context.Context) (int, error)
	// Model returns the bytes of a version of a model, like weir model export.
	Model(version string) []byte
}

// In the grammar, relayCommand calls Original.Relay, and trustWord stands for Original.Trust.
const relayCommand, trustWord = "RELAY", "TRUSTED_HEADER"

// network is one side of a restore program, with a session for each role.
type network struct {
	address  string
	sessions map[string]*server
}

func (n *network) url(role string) string {
	return "postgres://" + role + "@" + n.address + "/weir"
}

// exec runs a statement as the role that precedes it, or else as the organisation.
func (n *network) exec(ctx context.Context, sql string) *result {
	role, rest, _ := strings.Cut(sql, ": ")
	if !slices.Contains(RestoreRoles, role) {
		role, rest = RestoreRoles[0], sql
	}
	if n.sessions[role] == nil {
		c, err := pgconn.Connect(ctx, n.url(role))
		if err != nil {
			return &result{err: err}
		}
		n.sessions[role] = &server{PgConn: c}
	}
	return n.sessions[role].exec(ctx, rest)
}

func (n *network) disconnect(ctx context.Context) {
	for _, s := range n.sessions {
		_ = s.Close(ctx) // nothing is pending
	}
	n.sessions = map[string]*server{}
}

// restoreRun is a restore program in progress.
type restoreRun struct {
	*RestoreTester
	original, restored network
	source             Original
	g                  *generator
	program            []string // the accepted statements and the commands so far
	warnings           string   // what pg_dump has printed
}

// Run runs the program for a seed on two empty networks, the second given by the address of its
// node. It writes the dump into dir.
func (t *RestoreTester) Run(ctx context.Context, seed uint64, from Original, to, dir string) error {
	rules, err := loadGrammar(restoreGrammar)
	if err != nil {
		return err
	}
	r := &restoreRun{
		RestoreTester: t,
		original:      network{from.Address(), map[string]*server{}},
		source:        from,
		restored:      network{to, map[string]*server{}},
	}
	r.g = &generator{grammar: rules, rand: rand.New(rand.NewPCG(seed, 0)), schema: &schema{}}
	defer r.original.disconnect(ctx)
	defer r.restored.disconnect(ctx)
	t.Programs++
	if err := r.run(ctx, filepath.Join(dir, "dump")); err != nil {
		return fmt.Errorf("%w\n%s\n%s", err, strings.Join(r.program, ";\n"), r.warnings)
	}
	return nil
}

func (r *restoreRun) generate(rule string, n int) (out []string) {
	for range n {
		s, _ := r.g.statement(rule)
		out = append(out, strings.Split(s.request().sql, "; ")...)
	}
	r.Statements += len(out)
	return out
}

func (r *restoreRun) run(ctx context.Context, file string) error {
	setup := r.generate("setup", 1)
	for _, sql := range append(setup, r.generate("before_dump", statementsBeforeDump)...) {
		if err := r.build(ctx, sql); err != nil {
			return fmt.Errorf("%s: %w", sql, err)
		}
	}
	for _, stream := range []string{"p.s1", "q.s2"} {
		got := r.original.exec(ctx, "SELECT FROM "+stream+" HAVING min(weir_offset) > 0")
		r.Expired += len(got.rows)
	}
	r.original.disconnect(ctx) // both sides continue with the default settings
	if err := r.dumpAndRestore(ctx, file); err != nil {
		return err
	}
	if strings.Contains(r.warnings, "generated columns") {
		return nil // their rows differ
	}
	if err := r.compare(ctx); err != nil || strings.Contains(r.warnings, "omits the watermarks") {
		return err
	}
	for _, sql := range r.generate("after_restore", statementsAfterRestore) {
		if r.mentionsWarnedView(sql) && strings.Contains(sql, "SELECT count") {
			continue
		}
		r.program = append(r.program, sql)
		if err := r.same(ctx, sql); err != nil {
			return err
		}
	}
	return r.compare(ctx)
}

// build runs a statement on the original, which may refuse it.
func (r *restoreRun) build(ctx context.Context, sql string) error {
	if sql == relayCommand {
		rows, err := r.source.Relay(ctx)
		r.program, r.Imported = append(r.program, "-- "+sql), r.Imported+rows
		return err
	}
	sql = strings.Replace(sql, trustWord, r.source.Trust(), 1)
	switch got := r.original.exec(ctx, sql); got.state() {
	case "":
		r.program, r.Accepted = append(r.program, sql), r.Accepted+1
	case connectionFailure, "XX000", "42601":
		return got.err
	}
	return nil
}

// importModels does what pg_dump's warning asks for, with exactly the models that it names.
func (r *restoreRun) importModels(ctx context.Context) error {
	_, named, _ := strings.Cut(r.warnings, "imported before the restore: ")
	named, _, _ = strings.Cut(named, "\n")
	models := r.original.exec(ctx,
		"SELECT schema, name, version FROM weir_models WHERE state = 'ready'")
	for _, m := range models.rows {
		name, data := m[0]+"."+m[1], r.source.Model(m[2])
		if !slices.Contains(strings.Split(named, ", "), name) {
			return fmt.Errorf("pg_dump has not warned of model %s", name)
		}
		r.Models++
		for _, sql := range []string{
			"CREATE SCHEMA IF NOT EXISTS " + m[0],
			fmt.Sprintf("UPLOAD BLOB '%s' SIZE %d DATA '%s'", m[2], len(data),
				base64.StdEncoding.EncodeToString(data)),
			"CREATE MODEL " + name + " FROM '" + m[2] + "'",
		} {
			if err := r.restored.exec(ctx, sql).err; err != nil {
				return fmt.Errorf("%s: %w", sql, err)
			}
		}
	}
	return models.err
}

// command runs a client program in a time zone, and returns its standard error.
func (r *restoreRun) command(ctx context.Context, zone string, args ...string) (string, error) {
	r.program = append(r.program, "-- PGTZ="+zone+" "+strings.Join(args, " "))
	var stderr bytes.Buffer
	cmd := exec.CommandContext(ctx, args[0], args[1:]...)
	cmd.Env, cmd.Stderr = append(os.Environ(), "PGTZ="+zone), &stderr
	if err := cmd.Run(); err != nil {
		return stderr.String(), fmt.Errorf("%s: %w: %s", args[0], err, &stderr)
	}
	return stderr.String(), nil
}

// dumpAndRestore copies the database in one of the ways that the programs offer.
func (r *restoreRun) dumpAndRestore(ctx context.Context, file string) (err error) {
	g, zones := r.g, []string{"UTC", "Asia/Tokyo", "America/Lima"}
	// The views of which pg_dump warns are not compared.
	from := r.original.url("weir") + "?options=-c%20weir.dump_loses%3Don"
	dump := []string{"pg_dump", "--file", file, "-d", from}
	restore := []string{"pg_restore", "--exit-on-error", "-d", r.restored.url("weir"), file}
	clean, rounds, parallel := []string(nil), 1, false
	if g.oneIn(3) { // the second round finds everything in place
		clean, rounds = []string{"--clean", "--if-exists"}, 2
	}
	switch g.rand.IntN(4) {
	case 0:
		dump, restore = append(dump, "-Fc"), append(restore, clean...)
	case 1:
		dump, restore = append(dump, "-Fd", "-j2"), append(append(restore, "-j2"), clean...)
		parallel = true
	default:
		dump = append(dump, clean...)
		restore = []string{"psql", "-Xq", "-vON_ERROR_STOP=1", "-d", r.restored.url("weir"), "-f", file}
	}
	if g.oneIn(3) {
		dump = append(dump, pick(g, []string{"--inserts", "--column-inserts", "--rows-per-insert=2"}))
	}
	if r.warnings, err = r.command(ctx, pick(g, zones), dump...); err != nil {
		return err
	}
	if err := r.importModels(ctx); err != nil {
		return err
	}
	if !parallel && g.oneIn(4) {
		// A transaction cannot create a stream and append to it. The refusal must leave nothing behind.
		atomic := append(slices.Clip(restore), "--single-transaction")
		out, err := r.command(ctx, pick(g, zones), atomic...)
		if err == nil {
			rounds--
		} else if !strings.Contains(out, "without --single-transaction") {
			return err
		}
	}
	for ; rounds > 0 && err == nil; rounds-- {
		_, err = r.command(ctx, pick(g, zones), restore...)
	}
	return err
}

// mentionsWarnedView reports whether a text names a view that a warning about views lists.
func (r *restoreRun) mentionsWarnedView(text string) bool {
	for line := range strings.Lines(r.warnings) {
		if strings.Contains(line, "these views") && slices.ContainsFunc(viewName.FindAllString(line, -1),
			func(name string) bool { return strings.Contains(text, name) }) {
			return true
		}
	}
	return false
}

var viewName = regexp.MustCompile(`\b[pq]\.[vw]\d`)

// restoreProbes read the definitions, independently of pg_dump's queries.
var restoreProbes = []string{
	`SELECT relname, relkind, pg_get_userbyid(relowner), relrowsecurity,
	substring(reloptions::text, 'backlog_retention=[0-9:]*'),
	substring(reloptions::text, 'on_error=[a-z]*') FROM pg_class
	WHERE relnamespace IN (SELECT oid FROM pg_namespace WHERE nspname IN ('p', 'q'))`,
	`SELECT nspname, pg_get_userbyid(nspowner) FROM pg_namespace`,
	`SELECT proname, pg_get_userbyid(proowner) FROM pg_proc WHERE proname = 'day'`,
	`SELECT typname, pg_get_userbyid(typowner) FROM pg_type WHERE typtype = 'e'`,
	`SELECT table_name, grantee, privilege_type FROM information_schema.table_privileges
	WHERE table_schema IN ('p', 'q')`,
	`SELECT schemaname, tablename, policyname, roles, qual FROM pg_policies`,
	`SELECT name, state_limit FROM weir_views`, `SELECT name, retention FROM weir_histories`,
	`TABLE weir_streams`, `TABLE weir_watermarks`,
}

const restoredRelations = `SELECT nspname || '.' || relname, weir_kind(c.oid, relkind)
	FROM pg_class c JOIN pg_namespace n ON n.oid = relnamespace
	WHERE nspname IN ('p', 'q') AND relname ~ '^[stvw][0-9]$'`

// compare compares the definitions and the rows of the two networks.
func (r *restoreRun) compare(ctx context.Context) error {
	relations := r.original.exec(ctx, restoredRelations)
	if relations.err != nil {
		return relations.err
	}
	for _, sql := range restoreProbes {
		if err := r.same(ctx, sql); err != nil {
			return err
		}
	}
	for _, row := range relations.rows {
		sql := "SELECT * FROM " + row[0]
		switch {
		case r.mentionsWarnedView(row[0]):
			r.Warned++
			continue
		case row[1] == "stream":
			sql = "SELECT row_number() OVER (ORDER BY weir_offset), * FROM " + row[0]
		case row[1] != "table":
			r.Views++
		}
		if err := r.same(ctx, sql); err != nil {
			return err
		}
	}
	return nil
}

// same runs a statement on both networks, and returns an error unless the results are equal.
func (r *restoreRun) same(ctx context.Context, sql string) error {
	want, got := r.original.exec(ctx, sql), r.restored.exec(ctx, sql)
	if want.state() == "42601" || want.state() == connectionFailure {
		return fmt.Errorf("%s: %w", sql, want.err)
	}
	lines := func(x *result) (out []string) {
		for _, row := range x.rows {
			out = append(out, strings.Join(row, " | "))
		}
		return slices.Sorted(slices.Values(append(out, x.state()+x.tag)))
	}
	a, b := lines(want), lines(got)
	if slices.Equal(a, b) {
		return nil
	}
	only := func(a, b []string) []string {
		return slices.DeleteFunc(slices.Clone(a), func(s string) bool { return slices.Contains(b, s) })
	}
	return fmt.Errorf("%s\n  only the original: %q %v\n  only the copy: %q %v", sql, only(a, b),
		want.err, only(b, a), got.err)
}
