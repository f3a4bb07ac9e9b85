package node_test

import (
	"flag"
	"fmt"
	"strings"
	"testing"

	"github.com/jackc/pgx/v5/pgconn"

	"weir/client/api"
	"weir/node"
	"weir/node/authn"
	"weir/node/config"
	"weir/node/nodetest"
	"weir/protocol"
	"weir/testnet/sqldiff"
)

var policyPrograms = flag.Uint64("sqldiff.policies", 5, "the programs of TestSearchPolicies")

func TestPolicyQueriesEqualPostgres(t *testing.T) {
	comparePolicyScript(t, "testdata/policy_queries.txt")
}

func TestPolicyRoutinesEqualPostgres(t *testing.T) {
	comparePolicyScript(t, "testdata/policy_routines.txt")
}

func TestSearchPolicies(t *testing.T) {
	reference, address := referenceDatabase(t), node.ServeWithoutConsensus(t, withCustomers)
	expectOutcome(t, nodetest.Connect(t, reference),
		"CREATE USER alice; CREATE USER bob; GRANT ALL ON DATABASE reference TO bob", "GRANT []")
	tester := &sqldiff.PolicyTester{
		Weir: map[string]*pgconn.PgConn{}, Postgres: map[string]*pgconn.PgConn{},
		Outcomes: map[string]int{},
	}
	for _, role := range []string{"alice", "bob"} {
		tester.Weir[role] = nodetest.Connect(t, roleDSN(role, address))
		tester.Postgres[role] = nodetest.Connect(t, reference+" user="+role)
	}
	for seed := *searchSeed; seed < *searchSeed+*policyPrograms; seed++ {
		if err := tester.Run(t.Context(), seed); err != nil {
			t.Errorf("seed %d: %v", seed, err)
		}
	}
	if t.Log(tester.Outcomes); tester.Outcomes["42501"] == 0 ||
		tester.Outcomes[""] < tester.Outcomes["42501"] {
		t.Error("the programs must be both refused and, more often, answered")
	}
}

func TestRemovedMemberCannotReadThePast(t *testing.T) {
	w := billing{leakProbe: &leakProbe{tokens: map[string]string{}}}
	w.network = makeNetworkOf(t, protocol.Drafted, func(*parameters) {}, withCustomers)
	w.serve(t, &config.Access{TrustLocal: true})
	w.owner = w.connect(t)
	w.exec(t, `CREATE TABLE doc (org int PRIMARY KEY, body text);
		CREATE TABLE member (org int, who text);
		INSERT INTO doc VALUES (1, '`+marker+`'), (2, 'open');
		INSERT INTO member VALUES (1, 'alice'), (2, NULL); GRANT ALL ON doc TO alice;
		GRANT SELECT ON member TO alice;
		CREATE POLICY p ON doc USING (org IN (SELECT org FROM member WHERE who = current_user));
		ALTER TABLE doc ENABLE ROW LEVEL SECURITY, SET (blinded = true); CREATE VIEW docs AS TABLE doc`)
	var err error
	if w.tokens["alice"], _, err = authn.CreateToken(w.home, authn.Token{Role: "alice"}); err != nil {
		t.Fatal(err)
	}
	alice, member := nodetest.Connect(t, roleDSN("alice", w.pg)), newest(t, w.network)
	expectOutcome(t, alice, "BEGIN; INSERT INTO doc VALUES (1, '') ON CONFLICT DO NOTHING",
		"INSERT 0 0 []")
	w.exec(t, `DELETE FROM member WHERE who = 'alice'; ALTER VIEW docs SET (security_invoker);
		GRANT SELECT ON docs TO alice`)
	expectOutcome(t, alice, "COMMIT", "42501")
	w.keepBusy(t)

	past := fmt.Sprint(" AS OF HEIGHT ", member)
	for _, c := range [][2]string{
		{"TABLE doc", "SELECT 0 []"},
		{"TABLE doc" + past, "0A000"},
		{"SELECT *, random() FROM doc" + past, "0A000"},
		{"TABLE docs" + past, "42501"},
		{"SUBSCRIBE doc", "0A000"},
		{"SUBSCRIBE doc" + past, "0A000"},
		{"BEGIN ISOLATION LEVEL REPEATABLE READ", "BEGIN []"},
		{fmt.Sprintf("SET TRANSACTION SNAPSHOT 'h%d'", member), "SET []"},
		{"TABLE doc", "0A000"},
	} {
		expectOutcome(t, alice, c[0], c[1])
	}
	for want, got := range map[string][]byte{
		"a changefeed":  w.request(t, "alice", api.PathChanges+"?query=TABLE+doc", nil),
		"not supported": w.request(t, "alice", changesPath("TABLE doc", member, member+1), nil),
		"a past height": w.request(t, "alice", api.PathQuery, sqlBody("TABLE doc"+past)),
		"would reveal":  w.request(t, "alice", api.PathProve, sqlBody("TABLE doc")),
	} {
		if shows(got) || !strings.Contains(string(got), want) {
			t.Errorf("got %s, want an error about %q", got, want)
		}
	}
}

func TestPolicyRoutinesOverHTTP(t *testing.T) {
	w := billing{leakProbe: &leakProbe{tokens: map[string]string{}}}
	w.network = makeNetworkOf(t, protocol.Drafted, func(*parameters) {}, withCustomers)
	w.serve(t, &config.Access{TrustLocal: true})
	w.owner = w.connect(t)
	w.exec(t, `CREATE TABLE doc (org int PRIMARY KEY, body text); GRANT ALL ON doc TO alice;
		INSERT INTO doc VALUES (1, '`+marker+`'), (2, 'open');
		CREATE TABLE member AS SELECT 2 AS org, 'alice' AS who;
		CREATE FUNCTION is_in(int) RETURNS bool LANGUAGE sql STABLE SECURITY DEFINER
			AS 'SELECT true FROM member WHERE org = $1 AND who = session_user';
		CREATE POLICY p ON doc USING (is_in(org));
		ALTER TABLE doc ENABLE ROW LEVEL SECURITY, SET (blinded = true)`)
	var err error
	if w.tokens["alice"], _, err = authn.CreateToken(w.home, authn.Token{Role: "alice"}); err != nil {
		t.Fatal(err)
	}
	past := fmt.Sprint("TABLE doc AS OF HEIGHT ", newest(t, w.network))
	w.keepBusy(t)
	for want, got := range map[string][]byte{
		"open":          w.request(t, "alice", api.PathQuery, sqlBody("TABLE doc")),
		"a changefeed":  w.request(t, "alice", api.PathChanges+"?query=TABLE+doc", nil),
		"a past height": w.request(t, "alice", api.PathQuery, sqlBody(past)),
		`"sqlstate"`:    w.request(t, "alice", api.PathProve, sqlBody("TABLE doc")),
	} {
		if shows(got) || !strings.Contains(string(got), want) {
			t.Errorf("got %s, want %q", got, want)
		}
	}
}

func TestAnonymousCallerIsNoMember(t *testing.T) {
	w := billing{leakProbe: &leakProbe{tokens: map[string]string{}}}
	w.network = makeNetworkOf(t, protocol.Drafted, func(*parameters) {}, withCustomers)
	w.serve(t, &config.Access{TrustLocal: true})
	w.owner = w.connect(t)
	w.exec(t, `CREATE TABLE doc AS SELECT 4711 AS org; GRANT SELECT ON doc TO PUBLIC;
		CREATE POLICY p ON doc USING (EXISTS (SELECT WHERE current_user IS NULL));
		ALTER TABLE doc ENABLE ROW LEVEL SECURITY`)
	got := w.request(t, "", api.PathQuery, sqlBody("TABLE doc"))
	if !strings.Contains(string(got), "4711") {
		t.Errorf("current_user is not NULL in the subquery: %s", got)
	}
}

// dumpedPolicyQueries has policies whose names have changed since they were created. In that of
// tickets, the table has taken the name of an alias.
const dumpedPolicyQueries = `
	CREATE TABLE doc (id int, org int); CREATE TABLE member (org int, who text);
	INSERT INTO doc VALUES (1, 1), (2, 2); INSERT INTO member VALUES (1, 'alice');
	CREATE FUNCTION me() RETURNS text RETURN current_user;
	CREATE MATERIALIZED VIEW orgs AS SELECT org, who FROM member;
	CREATE VIEW docs WITH (security_invoker = true) AS TABLE doc;
	GRANT SELECT ON doc, member, docs, orgs TO alice;
	CREATE POLICY p ON doc USING (EXISTS (SELECT FROM member tickets WHERE tickets.org = doc.org
		AND who = me())) WITH CHECK (org IN (SELECT org FROM member));
	CREATE POLICY p ON docs USING (org IN (SELECT org FROM orgs WHERE who = me()));
	ALTER TABLE doc ENABLE ROW LEVEL SECURITY; ALTER TABLE docs ENABLE ROW LEVEL SECURITY;
	ALTER TABLE docs FORCE ROW LEVEL SECURITY;
	ALTER TABLE doc RENAME TO tickets; ALTER TABLE member RENAME org TO team;
	ALTER FUNCTION me RENAME TO caller;
	CREATE TABLE forced (n int); CREATE POLICY p ON forced USING (true);
	ALTER TABLE forced FORCE ROW LEVEL SECURITY`

// checkRestoredPolicyQueries checks the network at url, and its catalogs as psql has listed them.
func checkRestoredPolicyQueries(t *testing.T, catalogs, url string) {
	if !strings.Contains(catalogs, "{security_invoker=true} | t") {
		t.Errorf("the view has lost an option:\n%s", catalogs)
	}
	expectOutcome(t, nodetest.Connect(t, url),
		"SELECT relforcerowsecurity FROM pg_class WHERE relname = 'forced'", "SELECT 1 [[t]]")
	alice := nodetest.Connect(t, strings.Replace(url, "weir@", "alice@", 1))
	expectOutcome(t, alice, "SELECT id FROM tickets", "SELECT 1 [[1]]")
}
