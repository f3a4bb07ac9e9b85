package node_test

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/jackc/pgx/v5/pgconn"

	"weir/app/auth"
	"weir/app/blind"
	"weir/app/units"
	"weir/client"
	"weir/client/api"
	"weir/client/lightclient"
	wire "weir/client/ranges"
	"weir/client/verdict"
	"weir/client/verify"
	"weir/client/verify/comet"
	"weir/ledger/proof"
	"weir/light"
	"weir/node"
	"weir/node/authn"
	"weir/node/config"
	"weir/node/nodetest"
	"weir/protocol"
	"weir/stream/value"
)

// withCustomers adds the roles alice and bob.
func withCustomers(g *auth.Genesis) {
	newestVersion(g)
	for _, name := range []string{"alice", "bob"} {
		g.Roles = append(g.Roles, auth.Role{
			Name: name, Rights: []string{"CREATE"}, Gateways: []string{auth.AnyWriter},
		})
	}
}

func roleDSN(role, address string) string { return "postgres://" + role + "@" + address + "/weir" }

// outcomeOf returns the tag and the sorted rows of the last statement of a text, or its SQLSTATE.
func outcomeOf(t *testing.T, c *pgconn.PgConn, text string) (string, error) {
	all, err := c.Exec(t.Context(), text).ReadAll()
	if e, ok := errors.AsType[*pgconn.PgError](err); ok {
		return e.Code, err
	} else if err != nil {
		t.Fatalf("%s: %v", text, err)
	}
	last, rows := all[len(all)-1], []string{}
	for _, row := range last.Rows {
		rows = append(rows, fmt.Sprintf("%s", row))
	}
	slices.Sort(rows)
	return fmt.Sprint(last.CommandTag, rows), nil
}

func expectOutcome(t *testing.T, c *pgconn.PgConn, text, want string) {
	t.Helper()
	if got, err := outcomeOf(t, c, text); got != want {
		t.Errorf("%s\n got %s (%v)\nwant %s", text, got, err, want)
	}
}

func TestPoliciesEqualPostgres(t *testing.T) { comparePolicyScript(t, "testdata/policies.txt") }

// comparePolicyScript runs a file in the format of testdata/policies.txt.
func comparePolicyScript(t *testing.T, file string) {
	reference, address := referenceDatabase(t), node.ServeWithoutConsensus(t, withCustomers)
	expectOutcome(t, nodetest.Connect(t, reference),
		"CREATE USER alice; CREATE USER bob; GRANT ALL ON SCHEMA public TO PUBLIC", "GRANT []")
	ours, theirs := map[string]*pgconn.PgConn{}, map[string]*pgconn.PgConn{}
	for _, role := range []string{"weir", "alice", "bob"} {
		ours[role] = nodetest.Connect(t, roleDSN(role, address))
		theirs[role] = nodetest.Connect(t, reference+" user="+role)
	}
	script, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	for line := range strings.SplitSeq(string(script), "\n") {
		if line == "" || line[0] == '#' {
			continue
		}
		role, text, _ := strings.Cut(line, " ")
		text, want, differs := strings.Cut(text, " => ")
		if !differs {
			want, _ = outcomeOf(t, theirs[role], text)
		}
		expectOutcome(t, ours[role], text, want)
	}
}

// TestNoInterfaceShowsRowsThatPoliciesHide repeats TestNoInterfaceShowsRowsWithoutSelect for a role
// that has all privileges.
func TestNoInterfaceShowsRowsThatPoliciesHide(t *testing.T) {
	if testing.Short() {
		t.Skip("runs a validator for some seconds")
	}
	w := newLeakProbe(t, protocol.Drafted)
	w.exec(t, `GRANT ALL ON secret TO eve; GRANT SELECT ON events TO eve;
		CREATE POLICY one ON secret USING (id = 1) WITH CHECK (true);
		CREATE POLICY own ON events USING (v = current_user);
		ALTER TABLE secret ENABLE ROW LEVEL SECURITY, SET (blinded = true);
		ALTER TABLE events ENABLE ROW LEVEL SECURITY`)
	w.statements(t)
	w.catalogs(t)
	w.replication(t)
	w.keepBusy(t)
	w.routes(t)
}

// keepBusy writes until the test ends, so that no proof waits for the header of an idle network.
func (w *leakProbe) keepBusy(t *testing.T) {
	w.exec(t, "CREATE TABLE ticks (n int)")
	c, done := nodetest.Connect(t, w.url()), make(chan struct{})
	go func() {
		defer close(done)
		for c.Exec(t.Context(), "INSERT INTO ticks VALUES (1)").Close() == nil {
			time.Sleep(50 * time.Millisecond)
		}
	}()
	t.Cleanup(func() { <-done })
}

const blindedBills = `
	CREATE TABLE bills (customer varchar(20), month int, amount int, PRIMARY KEY (customer, month));
	CREATE INDEX ON bills (customer, amount);
	INSERT INTO bills VALUES ('` + marker + `', 1, 7), ('alice', 1, 10), ('alice', 2, 20),
		('alice` + marker + `', 1, 7);
	CREATE MATERIALIZED VIEW months AS SELECT month::bigint, count(*) FROM bills GROUP BY 1;
	GRANT SELECT ON bills, months TO PUBLIC;
	CREATE POLICY own ON bills USING (customer = current_user);
	CREATE POLICY second ON months TO alice USING (month = 2);
	ALTER TABLE bills ENABLE ROW LEVEL SECURITY, SET (blinded = true);
	ALTER TABLE months ENABLE ROW LEVEL SECURITY, SET (blinded = true)`

// billing is a node with blindedBills.
type billing struct {
	*leakProbe
	root comet.Root
}

func (w billing) request(t *testing.T, role, path string, body []byte) []byte {
	t.Helper()
	return w.get(t, role, "http://"+w.http+path, body)
}

func TestBlindedRelations(t *testing.T) {
	if testing.Short() {
		t.Skip("runs a validator for some seconds")
	}
	w := billing{leakProbe: &leakProbe{tokens: map[string]string{}}}
	w.network = makeNetworkOf(t, protocol.Drafted, func(*parameters) {}, withCustomers)
	w.serve(t, &config.Access{TrustLocal: true})
	w.owner = w.connect(t)
	w.exec(t, blindedBills)
	var err error
	for _, role := range []string{"weir", "alice", "bob"} {
		if w.tokens[role], _, err = authn.CreateToken(w.home, authn.Token{Role: role}); err != nil {
			t.Fatal(err)
		}
	}
	if w.root, err = verify.ParseTrust("", w.request(t, "", api.PathGenesis, nil)); err != nil {
		t.Fatal(err)
	}
	w.keepBusy(t)
	t.Run("proofs", w.proofs)
	t.Run("ranges", w.ranges)
	t.Run("light", w.light)
	t.Run("changes", w.changes)
}

// proves checks the rows that a role's proof of a query verifies to, or the SQLSTATE of its
// refusal.
func (w billing) proves(t *testing.T, role, query, want string) {
	t.Helper()
	file := w.request(t, role, api.PathProve, sqlBody(query))
	if nobody(t, query, file); want[0] != '[' {
		if !json.Valid(file) || !bytes.Contains(file, []byte(want)) {
			t.Errorf("%s: %.200q, want %s", query, file, want)
		}
		return
	}
	v, err := verdict.VerifyWithRoot(file, w.root, verify.Options{})
	if err != nil {
		t.Errorf("%s: %v: %.200q", query, err, file)
	} else if got, _ := json.Marshal(v.Answer.Rows); strings.ReplaceAll(string(got), `"`, "") != want {
		t.Errorf("%s: %s, want %s", query, got, want)
	}
}

func (w billing) proofs(t *testing.T) {
	for query, want := range map[string]string{
		"TABLE bills": "[[alice,1,10],[alice,2,20]]",
		"SELECT sum(amount) FROM public.bills WHERE customer = 'alice'": "[[30]]",
		"SELECT month FROM bills WHERE amount = 20":                     "[[2]]",
		"SELECT amount FROM bills WHERE month IN (2, 3)":                "[[20]]",
		"SELECT amount FROM bills WHERE month > 1":                      "[[20]]",
		"SELECT amount FROM bills ORDER BY month LIMIT 1":               "[[10]]",
		"SELECT amount FROM bills ORDER BY month DESC LIMIT 1":          "[[20]]",
		"SELECT * FROM bills WHERE customer = 'bob'":                    "42501",
		"SELECT amount, count FROM bills JOIN months USING (month)":     "[[20,1]]",

		"SELECT * FROM bills WHERE month > 2 AND month < 1": "[]",

		"TABLE public.bills": "42501",
	} {
		w.proves(t, "alice", query, want)
	}
	w.proves(t, "bob", "TABLE bills", "[]")
	w.proves(t, "bob", "TABLE months", "42501")
	w.proves(t, "", "TABLE bills", "42501")
	got := w.request(t, "alice", api.PathWhy, sqlBody("TABLE months"))
	if !bytes.Contains(got, []byte("42501")) {
		t.Errorf("lineage: %s", got)
	}

	// A node cannot pass off one role's empty range as another's.
	query := sqlBody(fmt.Sprint("SELECT * FROM bills AS OF HEIGHT ", newest(t, w.network)))
	full, err := verify.Decode(w.request(t, "alice", api.PathProve, query))
	empty, other := verify.Decode(w.request(t, "bob", api.PathProve, query))
	if err != nil || other != nil {
		t.Fatal(err, other)
	}
	for _, full.Ranges[0] = range [][]byte{empty.Ranges[0], nil} {
		file, _ := verify.Build(full)
		_, err := verdict.VerifyWithRoot(file, w.root, verify.Options{})
		if !strings.Contains(fmt.Sprint(err), blind.ErrOutside.Error()) {
			t.Errorf("a foreign range: %v", err)
		}
	}
}

func (w billing) ranges(t *testing.T) {
	bills := w.relation(t, "bills")
	tree := proof.NewUnit(units.KindBlinded, bills.Storage, bills.Version)
	own, other := blind.Group(value.NewText("alice")), blind.Group(value.NewText(marker))
	for i, asked := range []wire.Tree{
		{Unit: tree, Lo: own, Hi: append(own, 0xff)}, // only this is allowed
		{Unit: tree, Lo: other, Hi: append(other, 0xff)},
		{Unit: tree, Lo: own, Hi: []byte{0xff}},
		{Unit: proof.NewUnit(units.KindRows, bills.Storage, 0), Lo: own, Hi: append(own, 0xff)},
		{Unit: units.System(units.KindSecrets), Lo: []byte{1}, Hi: []byte{0xff}},
		{Unit: units.System(units.KindLanes), Lo: []byte{1}, Hi: []byte{0xff}},
	} {
		q := wire.Request{Height: newest(t, w.network), Trees: []wire.Tree{asked}}
		got := w.request(t, "alice", api.PathRanges, q.Append(nil))
		if _, err := wire.DecodeAnswer(got); (err == nil) != (i == 0) || shows(got) {
			t.Errorf("request %d: %.200q", i, got)
		}
	}
	for role, denied := range map[string]bool{"alice": true, "bob": false, "weir": false} {
		got := w.request(t, role, api.PathLane+"?role=bob&writer=w&relation=bills", nil)
		if bytes.Contains(got, []byte("42501")) != denied {
			t.Errorf("the lane for %s: %s", role, got)
		}
	}
}

// lightNode starts a light node with the token of a role, and returns its PostgreSQL address.
func (w billing) lightNode(t *testing.T, role string) string {
	log, dir := slog.New(slog.DiscardHandler), t.TempDir()
	nodes, err := lightclient.Dial([]string{"http://" + w.http}, client.New, dir, log)
	if err != nil {
		t.Fatal(err)
	}
	at, err := net.Listen("tcp", "127.0.0.1:0")
	if err = errors.Join(err, nodes.All[0].Client.Authorize(w.tokens[role])); err != nil {
		t.Fatal(err)
	}
	ended := make(chan error, 1)
	go func() {
		ended <- light.Run(t.Context(), light.Options{
			Follow: lightclient.Options{Root: w.root, Nodes: nodes, Dir: dir, Log: log}, PG: at, Log: log,
			Subject: authn.SubjectOf(w.tokens[role]),
		})
	}()
	t.Cleanup(func() { <-ended })
	return at.Addr().String()
}

func (w billing) light(t *testing.T) {
	address := w.lightNode(t, "alice")
	alice := nodetest.Connect(t, roleDSN("alice", address))
	for query, want := range map[string]string{
		"TABLE bills": "SELECT 2 [[alice 1 10] [alice 2 20]]",
		"SELECT * FROM bills WHERE month > 2 AND month < 1":         "SELECT 0 []",
		"SELECT month FROM bills WHERE amount = 20":                 "SELECT 1 [[2]]",
		"SELECT amount FROM bills ORDER BY month DESC LIMIT 1":      "SELECT 1 [[20]]",
		"SELECT * FROM bills WHERE customer = 'bob'":                "42501",
		"SELECT amount, count FROM bills JOIN months USING (month)": "SELECT 1 [[20 1]]",
	} {
		expectOutcome(t, alice, query, want)
	}
	for _, role := range []string{"bob", "weir"} { // the token decides
		expectOutcome(t, nodetest.Connect(t, roleDSN(role, address)), "TABLE bills", "42501")
	}
	expectOutcome(t, nodetest.Connect(t, roleDSN("weir", w.lightNode(t, "weir"))),
		"SELECT amount FROM bills WHERE customer = '"+marker+"'", "SELECT 1 [[7]]")
	w.exec(t, "INSERT INTO bills SELECT 'alice', g, g FROM generate_series(3, 600) g")
	expectOutcome(t, alice, "SET weir.linearizable = on", "SET []")
	expectOutcome(t, alice, "SELECT count(*) FROM bills", "SELECT 1 [[600]]")
	expectOutcome(t, alice, "SELECT amount FROM bills ORDER BY month LIMIT 1 OFFSET 400",
		"SELECT 1 [[401]]") // in several parts
}

// changes checks a changefeed, and what a changed policy does to it and to past states.
func (w billing) changes(t *testing.T) {
	alice, before := nodetest.Connect(t, roleDSN("alice", w.pg)), newest(t, w.network)
	w.exec(t, "UPDATE bills SET amount = 4711 WHERE month = 1")
	const query = "SELECT * FROM bills WHERE replace(customer, 'alice', '1')::int = 1"
	got := w.request(t, "alice", changesPath(query, before, newest(t, w.network)), nil)
	if nobody(t, "the feed", got); !bytes.Contains(got, []byte("4711")) {
		t.Errorf("the feed lacks the role's own change: %s", got)
	}
	expectOutcome(t, alice, "BEGIN; DECLARE c CURSOR FOR SUBSCRIBE bills", "DECLARE CURSOR []")
	w.exec(t, "CREATE POLICY cheap ON bills AS RESTRICTIVE USING (amount < 4)")
	expectOutcome(t, alice, "FETCH 1 c", "42501")
	expectOutcome(t, alice, "ROLLBACK", "ROLLBACK []")
	past := fmt.Sprint("SELECT month FROM bills AS OF HEIGHT ", before)
	expectOutcome(t, alice, past, "SELECT 1 [[3]]")
	w.proves(t, "alice", past, "42501")
}

func TestDumpRestoresPolicies(t *testing.T) {
	run := func(input, program string, args ...string) string {
		cmd := exec.CommandContext(t.Context(), program, args...)
		cmd.Stdin = strings.NewReader(input)
		out, err := cmd.CombinedOutput()
		if errors.Is(err, exec.ErrNotFound) {
			t.Skip(err)
		} else if err != nil {
			t.Fatalf("%s: %v: %s", program, err, out)
		}
		return string(out)
	}
	start := func() string {
		n := makeNetworkOf(t, protocol.Drafted, func(*parameters) {}, withCustomers)
		(&leakProbe{network: n}).serve(t, &config.Access{TrustLocal: true})
		return n.url()
	}
	psql := func(dsn, input string) string { return run(input, "psql", "-XqvON_ERROR_STOP=1", dsn) }
	const look = `SET search_path = ''; SELECT * FROM pg_policies ORDER BY 2, 3;
		RESET search_path;
		SELECT relname, reloptions, relforcerowsecurity FROM pg_class
		WHERE relrowsecurity ORDER BY 1; \d bills`
	from, to := start(), start()
	psql(from, blindedBills+`; CREATE POLICY "Odd" ON bills AS RESTRICTIVE FOR UPDATE TO alice, bob
		USING (month IN (1, 3) OR customer LIKE 'a%') WITH CHECK (amount BETWEEN 0 AND 9);`+
		dumpedPolicyQueries)
	file := filepath.Join(t.TempDir(), "dump") // the output of run includes the warnings
	run("", "pg_dump", "--file", file, from)
	psql(to, `\i `+file)
	before, after := psql(from, look), psql(to, look)
	checkRestoredPolicyQueries(t, after, to)
	if before != after || strings.Count(after, "blinded=true") != 2 ||
		!strings.Contains(after, `POLICY "Odd" AS RESTRICTIVE FOR UPDATE`) {
		t.Errorf("before:\n%s\nafter:\n%s", before, after)
	}
}

func TestOpenTransactionCannotReadRevokedRows(t *testing.T) {
	address := node.ServeWithoutConsensus(t, withCustomers)
	owner := nodetest.Connect(t, roleDSN("weir", address))
	alice := nodetest.Connect(t, roleDSN("alice", address))
	for _, change := range []string{
		"ALTER TABLE t ENABLE ROW LEVEL SECURITY", "REVOKE SELECT ON t FROM alice",
	} {
		for _, read := range []string{"UPDATE t SET n = 2 RETURNING id", "TABLE t"} {
			expectOutcome(t, owner, `DROP TABLE IF EXISTS t; CREATE TABLE t (id int PRIMARY KEY, n int);
				INSERT INTO t VALUES (1, 1); GRANT ALL ON t TO alice`, "GRANT []")
			expectOutcome(t, alice, "BEGIN ISOLATION LEVEL REPEATABLE READ; DELETE FROM t WHERE id = 9",
				"DELETE 0 []")
			if _, err := outcomeOf(t, owner, change); err != nil {
				t.Fatal(err)
			}
			expectOutcome(t, alice, read, "40001")
			expectOutcome(t, alice, "ROLLBACK", "ROLLBACK []")
		}
	}
}
