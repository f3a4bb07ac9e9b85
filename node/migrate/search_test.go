package migrate_test

import (
	"bytes"
	"encoding/base64"
	"errors"
	"flag"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/jackc/pgx/v5/pgconn"

	"weir/app/auth"
	"weir/client"
	"weir/client/api"
	"weir/node/nodetest"
	"weir/stream/fn/texts"
)

var (
	schemas     = flag.Int("schemas", 2, "number of seeds of TestSearchSchemas")
	firstSchema = flag.Int("first-schema", 2, "its first seed")
	searchTime  = flag.Duration("search-time", 0, "time after which it begins no further seed")
	keep        = flag.String("keep", "", "folder in which it saves the SQL of the seeds that fail")
)

// TestSearchSchemas draws two related databases, A and B. Each way to B must behave like B created
// directly: a plan from A, a restored dump, and a pulled folder.
//
//	go test ./node/migrate -v -timeout 0 -run TestSearchSchemas -schemas 1000000 -search-time 1h
func TestSearchSchemas(t *testing.T) {
	began := time.Now()
	for seed := *firstSchema; seed < *firstSchema+*schemas; seed++ {
		if *searchTime > 0 && time.Since(began) > *searchTime {
			break
		}
		t.Run(fmt.Sprint(seed), func(t *testing.T) { trySchemas(t, uint64(seed)) })
	}
}

func trySchemas(t *testing.T, seed uint64) {
	first, second := related(seed)
	a, b := drawDatabase(t, seed, first), drawDatabase(t, seed, second)
	save(t, "a", strings.Join(slices.Concat(a.definitions(), a.rows), ";\n"))
	save(t, "b", strings.Join(slices.Concat(b.definitions(), b.rows, b.writes), ";\n"))
	direct, planned := b.start(t), b.start(t)
	direct.create(b)
	direct.run(b.rows)

	planned.create(a)
	planned.run(a.rows)
	folder := application(b.definitions()...)
	folder.Renames = b.renamesSince(a)
	planned.migrate("planned", folder)

	// A database that plans have changed has dropped columns, and names that were not its first.
	source := []*site{direct, planned}[seed/2%2]
	restored, pulled := b.start(t), b.start(t)
	restored.restore(source.dump(b))
	files := source.pull()
	save(t, "pull", strings.Join(files, "\n"))
	if b.joint { // a dump has no joint roles, so their objects must be handed over again
		restored.migrate("handover", application(files...))
	}
	pulled.migrate("pulled", application(files...))
	pulled.run(b.rows)
	if left := direct.plan(folder).Statements; len(left) > 0 {
		t.Errorf("the network differs from its own statements: %+v", left)
	}
	if left := source.plan(application(files...)).Statements; len(left) > 0 {
		t.Errorf("the network differs from its pulled folder: %+v", left)
	}

	want := direct.behaviour(b)
	for name, s := range map[string]*site{"planned": planned, "restored": restored, "pulled": pulled} {
		got, shown := s.behaviour(b), 0
		for i := range min(len(got), len(want)) {
			if !slices.Equal(got[i], want[i]) && shown < 3 { // the rest tends to follow from these
				shown++
				t.Errorf("%s\nonly %s: %q\nonly direct: %q", want[i][0], name, without(got[i], want[i]),
					without(want[i], got[i]))
			}
		}
	}
}

func without(all, some []string) []string {
	inSome := func(s string) bool { return slices.Contains(some, s) }
	return slices.DeleteFunc(slices.Clone(all), inSome)
}

// save writes a file for the analysis of a seed, if that fails.
func save(t *testing.T, name, text string) {
	t.Cleanup(func() {
		if t.Failed() && *keep != "" {
			file := filepath.Join(*keep, filepath.Base(t.Name())+"-"+name+".sql")
			must(0, os.WriteFile(file, []byte(text), 0o644))(t)
		}
	})
}

// database is two schemas whose objects have the same names, and mostly the same bodies.
type database struct {
	schemas      []*drawing
	objects      [][]string // the statements of each schema
	rows, writes []string
	joint        bool // a joint role owns the second schema
}

// keeper is a sub-role that owns some objects.
const keeper = "the keeper"

func drawDatabase(t *testing.T, seed uint64, choose choices) *database {
	wasm := must(os.ReadFile("../../stream/wasm/testdata/rust.wasm"))(t)
	db, spelling := &database{joint: seed%4 == 3}, seed%3*(seed+1)
	names := []string{spell("north", spelling), spell("south", spelling)}
	if seed%5 == 0 && !db.joint {
		names[0] = "public"
	}
	for i, name := range names {
		d := &drawing{schema: name, other: names[0], spelling: spelling, seed: func(n int) uint64 {
			if i == 1 && (uint64(n)+seed)%8 == 0 {
				return choose(n) + 1<<32
			}
			return choose(n)
		}}
		sections, writes := []string{"schema", "billing", "shop"}, []string{"writes"}
		owner, party := keeper, "weir"
		if i == 1 && db.joint { // it cannot use the functions and sequences of an organisation
			sections = []string{"joint role", "billing", "shop", "joint grants"}
			owner, party = name, name
		} else if i == 1 {
			sections, writes = append(sections, "across"), append(writes, "writes across")
		}
		list := d.draw(append(sections, "last")...)
		fill := strings.NewReplacer("OWNER_NAME", texts.QuoteIdent(owner),
			"PARTY_NAME", texts.QuoteIdent(party),
			"'WASM'", "'"+base64.StdEncoding.EncodeToString(wasm)+"'")
		for j := range list {
			list[j] = fill.Replace(list[j])
		}
		db.schemas, db.objects = append(db.schemas, d), append(db.objects, list)
		db.rows = append(db.rows, d.draw("billing rows", "shop rows")...)
		db.writes = append(db.writes, d.draw(writes...)...)
	}
	return db
}

func (db *database) definitions() []string { return slices.Concat(db.objects...) }

func (db *database) renamesSince(old *database) *api.SourceFile {
	file := &api.SourceFile{}
	for i, d := range db.schemas {
		if was := old.schemas[i].price(); was != d.price() {
			file.Text += "ALTER TABLE " + d.refer("@tariff") + " RENAME " + was + " TO " + d.price() + ";"
		}
	}
	return file
}

// site is a network of the search, with a session for each role.
type site struct {
	*network
	sessions map[string]*pgconn.PgConn
	parts    [][]string // the schemas that are planned together
}

func (db *database) start(t *testing.T) *site {
	key := must(client.GenerateKey("admin"))(t)
	n := connect(t, nodetest.StartWithTokens(t, func(g *auth.Genesis) {
		g.Roles[0].Keys = []auth.RoleKey{{Key: auth.Key(key.Public()), Admin: true}}
		g.Parameters.Wasm = 1
		g.Parameters.GatewayIdleMS = g.Parameters.IdleTimeoutMS // no producer idles during a test
		for _, name := range []string{"alice", keeper} {
			g.Roles = append(g.Roles, auth.Role{
				Name: name, In: "weir", Rights: []string{"CREATE"}, Gateways: []string{auth.AnyWriter},
			})
		}
	}))
	parts := [][]string{nil}
	if n.client = n.as("weir"); db.joint { // a script would create all objects as the joint role
		n.approve = n.withBeta(key).approve
		parts = [][]string{{db.schemas[0].schema}, {db.schemas[1].schema}}
	}
	return &site{n, map[string]*pgconn.PgConn{
		"weir": n.conn.PgConn(), "alice": nodetest.Connect(t, n.node.DSN("alice")),
	}, parts}
}

func (s *site) run(statements []string) {
	s.Helper()
	for _, text := range statements {
		if _, err := nodetest.Answer(s.T, s.sessions["weir"], text); err != nil {
			s.Fatalf("%s\n%v", text, err)
		}
	}
	s.exec("SELECT") // waits for the views
}

// create defines a database without a plan, under the search paths that a folder has.
func (s *site) create(db *database) {
	s.Helper()
	for i, d := range db.schemas {
		if i == 1 && db.joint {
			s.approve(d.schema, strings.Join(db.objects[i], ";\n"))
			continue
		}
		s.exec("SET search_path = " + texts.QuoteIdent(d.schema) + ", public")
		s.exec(strings.Join(db.objects[i], ";\n"))
	}
	s.exec("RESET search_path")
}

func (s *site) migrate(name string, a api.Application) {
	s.Helper()
	var log strings.Builder
	defer func() { save(s.T, name, log.String()) }()
	for _, a.Schemas = range s.parts {
		for _, statement := range s.apply(a) {
			fmt.Fprintf(&log, "%s; -- %s\n", statement.SQL, statement.Loses)
		}
	}
}

// dump returns the output of pg_dump, which must fail if and only if a history would be lost.
func (s *site) dump(db *database) []byte {
	s.Helper()
	url := s.node.DSN("weir")
	if strings.Contains(strings.Join(db.definitions(), ""), "history = true") {
		if out, _ := s.program(nil, "pg_dump", url); out != nil {
			s.Error("pg_dump has left out a history")
		}
		url += "?options=-c%20weir.dump_loses%3Don"
	}
	args := []string{url}
	if db.joint {
		args = []string{"--no-owner", url}
	}
	out := must(s.program(nil, "pg_dump", args...))(s.T)
	save(s.T, "dump", string(out))
	return out
}

func (s *site) restore(dump []byte) {
	s.Helper()
	must(s.program(dump, "psql", "-Xqb", "-vON_ERROR_STOP=1", s.node.DSN("weir")))(s.T)
	s.exec("SELECT") // waits for the views
}

func (s *site) program(input []byte, name string, args ...string) ([]byte, error) {
	cmd := exec.CommandContext(s.Context(), name, args...)
	cmd.Stdin = bytes.NewReader(input)
	out, err := cmd.Output()
	if e, ok := errors.AsType[*exec.ExitError](err); ok {
		return nil, fmt.Errorf("%s: %s", name, e.Stderr[max(0, bytes.Index(e.Stderr, []byte("ERROR"))):])
	}
	return out, err
}

// descriptions read what no write shows. They leave out the order of columns, as a plan does.
var descriptions = []string{
	`SELECT nspname, relname, relkind, pg_get_userbyid(relowner), relrowsecurity, reloptions,
		obj_description(c.oid, 'pg_class') FROM pg_class c JOIN pg_namespace n ON n.oid = relnamespace
		WHERE nspname NOT IN ('pg_catalog', 'information_schema')`,
	`SELECT nspname, relname, attname, format_type(atttypid, atttypmod), attnotnull,
		attidentity, col_description(attrelid, attnum) FROM pg_attribute
		JOIN pg_class c ON c.oid = attrelid JOIN pg_namespace n ON n.oid = relnamespace
		WHERE nspname NOT IN ('pg_catalog', 'information_schema') AND relkind <> 'i' AND attnum > 0
		AND NOT attisdropped`,
	`SELECT nspname, conname, contype, condeferrable, condeferred FROM pg_constraint
		JOIN pg_namespace n ON n.oid = connamespace`,
	`SELECT nspname, proname, pg_get_userbyid(proowner), prosecdef, obj_description(p.oid, 'pg_proc'),
		has_function_privilege('alice', p.oid, 'EXECUTE') FROM pg_proc p
		JOIN pg_namespace n ON n.oid = pronamespace WHERE nspname <> 'pg_catalog'`,
	`SELECT nspname, typname, pg_get_userbyid(typowner), obj_description(t.oid, 'pg_type')
		FROM pg_type t JOIN pg_namespace n ON n.oid = typnamespace
		WHERE nspname <> 'pg_catalog' AND typtype IN ('c', 'd', 'e')`,
	`SELECT table_schema, table_name, grantee, privilege_type
		FROM information_schema.table_privileges`,
	`SELECT tgrelid::regclass::text, tgname, tgenabled, obj_description(oid, 'pg_trigger')
		FROM pg_trigger`,
	`SELECT schema, name, state, state_limit FROM weir_views`,
}

// companion matches the relations that record how and when rows arrived.
var companion = regexp.MustCompile(`_(late|on_time|rejected|errors|corrections|history)"?$`)

// behaviour makes the later writes, and returns their outcomes, and what each role then reads.
func (s *site) behaviour(db *database) (out [][]string) {
	for _, text := range slices.Concat(descriptions, db.writes) {
		out = append(out, s.outcome(text))
	}
	s.exec("SET search_path = ''") // so that the names are qualified
	relations := s.conn.PgConn().Exec(s.Context(), `SELECT c.oid::regclass::text FROM pg_class c
		JOIN pg_namespace n ON n.oid = relnamespace WHERE relkind IN ('r', 'v', 'm') AND
		nspname NOT IN ('pg_catalog', 'information_schema') AND relname !~ '^weir_' ORDER BY 1`)
	for _, row := range must(relations.ReadAll())(s.T)[0].Rows {
		if companion.Match(row[0]) {
			continue
		}
		text := fmt.Sprintf("SELECT to_jsonb(r) FROM %s r", row[0])
		out = append(out, s.outcome(text), s.outcome("alice: "+text))
	}
	return out
}

// outcome runs a statement as the role that precedes it, or else as weir. It returns the statement
// with its sorted rows, or with its SQLSTATE.
func (s *site) outcome(statement string) []string {
	session := s.sessions["weir"]
	text, asAlice := strings.CutPrefix(statement, "alice: ")
	if asAlice {
		session = s.sessions["alice"]
	}
	answer, err := nodetest.Answer(s.T, session, text)
	if e, ok := errors.AsType[*pgconn.PgError](err); ok && e.Code != "XX000" && e.Code != "42601" &&
		!slices.Contains(descriptions, text) {
		return []string{statement, e.Code}
	} else if err != nil {
		s.Fatalf("%s: %v", statement, err)
	}
	return append([]string{statement}, slices.Sorted(strings.SplitSeq(answer, ";"))...)
}
