package node_test

import (
	"context"
	"fmt"
	"strings"
	"testing"

	"github.com/jackc/pgx/v5/pgconn"

	"weir/app/auth"
	"weir/app/units"
	"weir/client"
	"weir/client/api"
	wire "weir/client/ranges"
	"weir/client/verify"
	"weir/node"
	"weir/node/authn"
	"weir/node/config"
	"weir/node/nodetest"
	"weir/protocol"
)

// salaries hides the row with the id 2 from alice: in t, by a policy that is NULL for it; in
// strict, by one that is false; and in v, by a join.
const salaries = `
	CREATE TABLE pay (id int PRIMARY KEY, dept int, salary int);
	INSERT INTO pay VALUES (1, 1, 10), (2, 2, 73519); REVOKE SELECT ON pay FROM PUBLIC;
	CREATE TABLE acl (dept int, who text); INSERT INTO acl VALUES (1, 'alice'), (2, 'bob');
	CREATE VIEW v AS SELECT id, salary FROM pay JOIN acl USING (dept) WHERE who = 'alice';
	CREATE TABLE t (id int PRIMARY KEY, who text, salary int); CREATE INDEX ON t (who);
	INSERT INTO t VALUES (1, 'alice', 10), (2, NULL, 73519);
	CREATE TABLE strict (id int PRIMARY KEY, who text NOT NULL, salary int);
	INSERT INTO strict VALUES (1, 'alice', 10), (2, 'bob', 73519);
	ALTER TABLE t ENABLE ROW LEVEL SECURITY; CREATE POLICY own ON t USING (who = current_user);
	ALTER TABLE strict ENABLE ROW LEVEL SECURITY;
	CREATE POLICY own ON strict USING (who = current_user);
	CREATE TABLE mine (id int); GRANT SELECT ON v TO alice; GRANT ALL ON t, strict, mine TO alice`

// failsIfRich are conditions that fail for the hidden row, although their functions are declared
// total: for infinity, and for the limit on the work of a call.
var failsIfRich = []string{
	"CASE WHEN salary > 99 THEN date 'infinity' ELSE date '2020-01-02' END - date '2020-01-01' > 0",
	"CASE WHEN salary > 99 THEN to_jsonb(repeat('x', 9000)) ELSE '1' END <@ " +
		"jsonb_build_array(1, repeat('y', 9000))",
}

func TestErrorsDoNotRevealHiddenRows(t *testing.T) {
	address := node.ServeWithoutConsensus(t, withCustomers)
	owner := nodetest.Connect(t, roleDSN("weir", address))
	alice := nodetest.Connect(t, roleDSN("alice", address))
	expectOutcome(t, owner, salaries, "GRANT []")
	for _, cond := range failsIfRich {
		for _, from := range []string{"v", "t", "strict"} {
			query, written := "SELECT id FROM "+from+" WHERE "+cond, "42501"
			if from == "strict" {
				written = "INSERT 0 1 []"
			}
			expectOutcome(t, alice, query, "SELECT 1 [[1]]")
			expectOutcome(t, alice, "INSERT INTO mine "+query, written)
			expectOutcome(t, alice, "BEGIN; INSERT INTO mine "+query, written)
			expectOutcome(t, alice, "ROLLBACK", "ROLLBACK []")
			expectOutcome(t, alice, "INSERT INTO mine SELECT id FROM "+from+" WHERE ("+cond+")::int = 1",
				"INSERT 0 1 []") // as the hint says
		}
		expectOutcome(t, alice, "UPDATE t SET salary = 1 WHERE "+cond, "42501")
		expectOutcome(t, alice, "CREATE MATERIALIZED VIEW m AS SELECT id FROM v WHERE "+cond, "42501")
		expectOutcome(t, alice, "BEGIN; CREATE MATERIALIZED VIEW m AS TABLE v; "+
			"SELECT id FROM m WHERE "+cond, "SELECT 1 [[1]]")
		expectOutcome(t, alice, "ROLLBACK", "ROLLBACK []")
		expectOutcome(t, owner, "INSERT INTO mine SELECT id FROM v WHERE id = 1 AND "+cond,
			"INSERT 0 1 []")
	}
	expectOutcome(t, alice, "UPDATE t SET salary = 10 WHERE length(who) = 5", "UPDATE 1 []")
	if got, _ := outcomeOf(t, alice, "EXPLAIN SELECT * FROM v WHERE id = 1"); !strings.Contains(got,
		"of pay by its key") {
		t.Errorf("a comparison does not cross the barrier: %s", got)
	}

	// A statement that was prepared while it needed no barrier gets one after a REVOKE.
	expectOutcome(t, owner, "GRANT SELECT ON pay TO alice", "GRANT []")
	if _, err := alice.Prepare(t.Context(), "p", "SELECT id FROM v WHERE "+failsIfRich[0],
		nil); err != nil {
		t.Fatal(err)
	}
	expectOutcome(t, owner, "REVOKE SELECT ON pay FROM alice", "REVOKE []")
	if _, err := alice.ExecPrepared(t.Context(), "p", nil, nil, nil).Close(); err != nil {
		t.Error(err)
	}
}

func TestStatisticsDoNotCountHiddenRows(t *testing.T) {
	address := node.ServeWithoutConsensus(t, withCustomers)
	owner := nodetest.Connect(t, roleDSN("weir", address))
	alice := nodetest.Connect(t, roleDSN("alice", address))
	expectOutcome(t, owner, salaries, "GRANT []")
	expectOutcome(t, alice, "EXPLAIN ANALYZE SELECT * FROM v WHERE salary > 99", "42501")
	expectOutcome(t, alice, "CREATE MATERIALIZED VIEW m AS SELECT * FROM v WHERE salary > 99",
		"CREATE MATERIALIZED VIEW []")
	for c, want := range map[*pgconn.PgConn]bool{owner: true, alice: false} {
		const counts = "SELECT state_entries IS NOT NULL AND late IS NOT NULL FROM weir_views"
		expectOutcome(t, c, counts, fmt.Sprintf("SELECT 1 [[%.1s]]", fmt.Sprint(want)))
		got, err := outcomeOf(t, c, "EXPLAIN MATERIALIZED VIEW m")
		if err != nil || strings.Contains(got, "entries") != want {
			t.Errorf("%s, %v", got, err)
		}
	}
	if _, err := outcomeOf(t, owner, "EXPLAIN ANALYZE TABLE v"); err != nil {
		t.Error(err)
	}
}

func TestGrantNotices(t *testing.T) {
	conf, err := pgconn.ParseConfig(roleDSN("weir", node.ServeWithoutConsensus(t, withCustomers)))
	if err != nil {
		t.Fatal(err)
	}
	var notices []string
	conf.OnNotice = func(_ *pgconn.PgConn, n *pgconn.Notice) { notices = append(notices, n.Message) }
	c, err := pgconn.ConnectConfig(t.Context(), conf)
	if err != nil {
		t.Fatal(err)
	}
	defer c.Close(context.Background())
	for _, step := range [][2]string{
		{"CREATE STREAM s (n int) WITH (corrections = true); CREATE TABLE t (n int)", ""},
		{"BEGIN; REVOKE SELECT ON t FROM PUBLIC; COMMIT", ""},
		{"BEGIN; GRANT UPDATE ON s TO bob; COMMIT", "has no effect"},
		{"GRANT UPDATE ON s TO alice", "has no effect"},
		{"GRANT DELETE ON s TO alice", ""},
		{"GRANT DELETE ON t TO alice", ""},
		{"GRANT ALL ON s TO alice", ""},
	} {
		notices = nil
		_, err := outcomeOf(t, c, step[0])
		if err != nil || len(notices) != min(1, len(step[1])) ||
			!strings.Contains(fmt.Sprint(notices), step[1]) {
			t.Errorf("%s: %q, %v", step[0], notices, err)
		}
	}
}

// newCustomers runs a node with the roles of withCustomers, and their tokens.
func newCustomers(t *testing.T, change func(*parameters), access *config.Access) *leakProbe {
	t.Helper()
	if testing.Short() {
		t.Skip("runs a validator for some seconds")
	}
	w := &leakProbe{tokens: map[string]string{}}
	w.network = makeNetworkOf(t, protocol.Drafted, func(*parameters) {}, withCustomers,
		func(g *auth.Genesis) { change(&g.Parameters) })
	w.serve(t, access)
	w.owner = w.connect(t)
	for _, role := range []string{"weir", "alice", "bob"} {
		var err error
		if w.tokens[role], _, err = authn.CreateToken(w.home, authn.Token{Role: role}); err != nil {
			t.Fatal(err)
		}
	}
	return w
}

func TestDropDoesNotReopenThePast(t *testing.T) {
	w := newCustomers(t, func(*parameters) {}, &config.Access{TrustLocal: true})
	w.exec(t, "CREATE TABLE secured (who text); CREATE TABLE revoked (who text); "+
		"CREATE STREAM events (who text); CREATE TABLE open (who text)",
		"CREATE VIEW inherits AS TABLE revoked",
		"GRANT SELECT ON secured, revoked, events, open TO PUBLIC; GRANT SELECT ON inherits TO bob")
	for _, name := range []string{"secured", "revoked", "events", "open"} {
		w.exec(t, "INSERT INTO "+name+" VALUES ('alice'), ('"+marker+"')")
	}
	before, events := newest(t, w.network), w.relation(t, "events").ID
	w.exec(t, "ALTER TABLE secured ENABLE ROW LEVEL SECURITY",
		"REVOKE SELECT ON revoked, events FROM PUBLIC",
		"CREATE POLICY own ON secured USING (who = current_user); GRANT SELECT ON revoked TO bob",
		"DROP TABLE secured, revoked, open CASCADE; DROP STREAM events",
		"CREATE TABLE secured (who text)")
	const all = "SELECT 2 [[" + marker + "] [alice]]"
	for role, outcomes := range map[string]map[string]string{
		"alice": {
			"secured": "SELECT 1 [[alice]]", "revoked": "42501", "inherits": "42501", "events": "42501",
			"open": all,
		},
		"bob":  {"secured": "SELECT 0 []", "revoked": all, "inherits": all},
		"weir": {"secured": all, "revoked": all, "events": all},
	} {
		c := nodetest.Connect(t, roleDSN(role, w.pg))
		for name, want := range outcomes {
			expectOutcome(t, c, fmt.Sprintf("SELECT who FROM %s AS OF HEIGHT %d", name, before), want)
		}
	}
	for _, r := range []probe{
		{target: api.PathRanges, body: logRange(events, before, 0)},
		{target: api.PathProve, body: sqlBody(fmt.Sprint("SELECT * FROM secured AS OF HEIGHT ", before))},
		{target: api.PathQuery, body: sqlBody(fmt.Sprint("SELECT * FROM revoked AS OF HEIGHT ", before))},
	} {
		onlyOwner(t, r.target, func(role string) []byte {
			return w.get(t, strings.Replace(role, "eve", "alice", 1), "http://"+w.http+r.target, r.body)
		})
	}
}

// TestIndexCursorIsWithheld reads the catalog while an index of a private table is being filled.
func TestIndexCursorIsWithheld(t *testing.T) {
	w := billing{leakProbe: newCustomers(t, func(p *parameters) { p.BackfillRows = 1 },
		&config.Access{TrustLocal: true})}
	w.exec(t, "CREATE TABLE open AS SELECT 7 AS n; CREATE TABLE closed (k text PRIMARY KEY, n int); "+
		"GRANT SELECT ON open TO alice",
		"INSERT INTO closed SELECT '"+marker+"' || g, g FROM generate_series(1, 20000) g")
	owner, err := w.signer(t).ExecAll(t.Context(), []string{"CREATE INDEX ON closed (n)"})
	if err != nil {
		t.Fatal(err)
	}
	w.exec(t, "CREATE TABLE later AS SELECT 8 AS n; GRANT SELECT ON later TO alice")
	q := wire.Request{Height: owner.Height + 1, Trees: []wire.Tree{
		{Unit: units.System(units.KindCatalog), Lo: []byte{1}, Hi: []byte{0xff}},
	}}
	onlyOwner(t, "the catalog", func(role string) []byte {
		return w.request(t, strings.Replace(role, "eve", "alice", 1), api.PathRanges, q.Append(nil))
	})
	if w.root, err = verify.ParseTrust("", w.request(t, "", api.PathGenesis, nil)); err != nil {
		t.Fatal(err)
	}
	light := nodetest.Connect(t, roleDSN("alice", w.lightNode(t, "alice")))
	expectOutcome(t, light, "SET weir.linearizable = on", "SET []")
	for range 3 { // the later ones update the cached catalog
		expectOutcome(t, light, "SELECT * FROM open, later", "SELECT 1 [[7 8]]")
		w.exec(t, "UPDATE open SET n = n")
	}
}

// signer returns a signer of the role weir.
func (w *leakProbe) signer(t *testing.T) *client.Signer {
	t.Helper()
	c, err := client.New("http://" + w.http)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(c.Close)
	s, err := c.NewSigner(t.Context(), &client.Key{Name: "weir", Private: w.devices}, "weir")
	if err != nil {
		t.Fatal(err)
	}
	return s
}
