package node_test

import (
	"crypto/ed25519"
	"errors"
	"flag"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/jackc/pgx/v5/pgconn"

	"weir/app/auth"
	"weir/client"
	"weir/client/api"
	"weir/node/config"
	"weir/node/nodetest"
	"weir/protocol"
	"weir/testnet/sqldiff"
)

var (
	grantsSeed  = flag.Uint64("grants.seed", 1, "the seed of TestGrantsEqualPostgres")
	grantsCount = flag.Int("grants.statements", 400, "the number of its random statements")
)

// administered is a network with the roles alice and bob, and a signer with weir's admin key.
type administered struct {
	*leakProbe
	admin *client.Signer
}

func newAdministered(t *testing.T) *administered {
	public, private, _ := ed25519.GenerateKey(nil)
	n := &administered{leakProbe: &leakProbe{}}
	n.network = makeNetworkOf(t, protocol.Drafted, func(*parameters) {}, withCustomers,
		func(g *auth.Genesis) {
			g.Roles[0].Keys = []auth.RoleKey{{Key: auth.Key(public), Writers: []string{"*"}, Admin: true}}
		})
	n.serve(t, &config.Access{TrustLocal: true})
	n.owner = n.connect(t)
	c, err := client.New("http://" + n.http)
	if err == nil {
		t.Cleanup(c.Close)
		n.admin, err = c.NewSigner(t.Context(), &client.Key{Name: "admin", Private: private}, "weir")
	}
	if err != nil {
		t.Fatal(err)
	}
	return n
}

// sign runs a statement with the admin key, and returns its SQLSTATE or "".
func (n *administered) sign(t *testing.T, text string) string {
	t.Helper()
	_, err := n.admin.Exec(t.Context(), text)
	if e, ok := errors.AsType[*api.Error](err); ok {
		return e.SQLState
	} else if err != nil {
		t.Fatalf("%s: %v", text, err)
	}
	return ""
}

func (n *administered) mustSign(t *testing.T, statements ...string) {
	t.Helper()
	if _, err := n.admin.ExecAll(t.Context(), statements); err != nil {
		t.Fatal(err)
	}
}

func TestGrantsEqualPostgres(t *testing.T) {
	reference, n := referenceDatabase(t), newAdministered(t)
	expectOutcome(t, nodetest.Connect(t, reference),
		"CREATE USER alice; CREATE USER bob; GRANT ALL ON SCHEMA public TO PUBLIC", "GRANT []")
	ours, theirs := map[string]*pgconn.PgConn{}, map[string]*pgconn.PgConn{}
	for _, role := range []string{"weir", "alice", "bob"} {
		ours[role] = nodetest.Connect(t, roleDSN(role, n.pg))
		theirs[role] = nodetest.Connect(t, reference+" user="+role)
	}
	script, err := os.ReadFile("testdata/grants.txt")
	if err != nil {
		t.Fatal(err)
	}
	lines := strings.Split(string(script), "\n")
	for _, line := range append(lines, sqldiff.PrivilegeProgram(*grantsSeed, *grantsCount)...) {
		if line == "" || line[0] == '#' {
			continue
		}
		role, text, _ := strings.Cut(line, " ")
		text, want, differs := strings.Cut(text, " => ")
		if role != "admin" {
			if !differs {
				want, _ = outcomeOf(t, theirs[role], text)
			} else if text == "COMMIT" {
				expectOutcome(t, theirs[role], "ROLLBACK", "ROLLBACK []")
			}
			expectOutcome(t, ours[role], text, want)
			continue
		}
		if !differs {
			if state, err := outcomeOf(t, theirs["weir"], text); err != nil {
				want = state
			}
		}
		if got := n.sign(t, text); got != want {
			t.Errorf("%s\n got %q\nwant %q", text, got, want)
		}
	}
}

func TestSessionsFollowMemberships(t *testing.T) {
	n := newAdministered(t)
	n.mustSign(t, "CREATE ROLE staff NOLOGIN", "GRANT staff TO alice")
	n.exec(t, `CREATE TABLE t (id int PRIMARY KEY, who text DEFAULT current_user);
		CREATE STREAM s (n int); GRANT ALL ON t TO PUBLIC; GRANT INSERT ON s TO staff;
		ALTER TABLE t ENABLE ROW LEVEL SECURITY; CREATE POLICY own ON t USING (who = current_user);
		CREATE TABLE shared (n int); INSERT INTO shared VALUES (1); ALTER TABLE shared
		ENABLE ROW LEVEL SECURITY; CREATE POLICY staff ON shared TO staff USING (true);
		GRANT SELECT ON shared TO PUBLIC`)
	for dsn, want := range map[string]string{
		roleDSN("staff", n.pg): "28000", roleDSN("bob", n.pg) + "?role=staff": "42501",
	} {
		_, err := pgconn.Connect(t.Context(), dsn)
		if e, ok := errors.AsType[*pgconn.PgError](err); !ok || e.Code != want {
			t.Errorf("%s: got %v, want %s", dsn, err, want)
		}
	}
	alice := nodetest.Connect(t, roleDSN("alice", n.pg))
	staff := nodetest.Connect(t, roleDSN("alice", n.pg)+"?role=staff")
	_, err := staff.CopyFrom(t.Context(), strings.NewReader("1\n2\n"), "COPY t (id) FROM STDIN")
	if err != nil {
		t.Fatal(err)
	}
	var pipeline pgconn.Batch
	for _, id := range []string{"3", "4"} {
		pipeline.ExecParams("INSERT INTO t VALUES ($1)", [][]byte{[]byte(id)}, nil, nil, nil)
	}
	if err := staff.ExecBatch(t.Context(), &pipeline).Close(); err != nil {
		t.Fatal(err)
	}
	expectOutcome(t, staff, "SELECT who, count(*) FROM t GROUP BY 1", "SELECT 1 [[staff 4]]")
	expectOutcome(t, staff, "INSERT INTO s VALUES (1)", "0A000")
	expectOutcome(t, alice, "INSERT INTO s VALUES (1)", "INSERT 0 1 []")
	for c, relation := range map[*pgconn.PgConn]string{staff: "t", alice: "shared"} {
		const declare = "DECLARE feed CURSOR WITH HOLD FOR SUBSCRIBE "
		if _, err := outcomeOf(t, c, declare+relation+" WITH (SNAPSHOT); FETCH 1 feed"); err != nil {
			t.Fatal(err)
		}
	}

	n.exec(t, "CREATE TABLE gone (n int); GRANT SELECT ON gone TO staff")
	past := fmt.Sprint("SELECT n FROM gone AS OF HEIGHT ", newest(t, n.network))
	n.exec(t, "DROP TABLE gone")
	expectOutcome(t, alice, past, "SELECT 0 []")

	n.mustSign(t, "REVOKE staff FROM alice", "ALTER ROLE staff LOGIN")
	expectOutcome(t, staff, "FETCH 1 feed", "42501")
	expectOutcome(t, alice, "FETCH 1 feed", "42501")
	expectOutcome(t, alice, "TABLE shared", "SELECT 0 []")
	expectOutcome(t, alice, "INSERT INTO s VALUES (1)", "42501")
	expectOutcome(t, alice, past, "42501")
	nodetest.Connect(t, roleDSN("staff", n.pg))
}

func TestDumpRestoresColumnPrivileges(t *testing.T) {
	if _, err := exec.LookPath("pg_dump"); err != nil {
		t.Skip(err)
	}
	run := func(program string, args ...string) string {
		out, err := exec.CommandContext(t.Context(), program, args...).CombinedOutput()
		if err != nil {
			t.Fatalf("%s: %v: %s", program, err, out)
		}
		return string(out)
	}
	from, to := newAdministered(t), newAdministered(t)
	from.exec(t, `CREATE TABLE t (gone int, id int PRIMARY KEY, "Name" text, pay int);
		ALTER TABLE t DROP gone; CREATE STREAM s (a int, b int);
		CREATE MATERIALIZED VIEW m AS SELECT a, count(*) FROM s GROUP BY a;
		GRANT SELECT (id, "Name"), INSERT (id), DELETE ON t TO alice; GRANT SELECT (id) ON t TO PUBLIC;
		GRANT SELECT (a) ON s, m TO bob`)
	file := filepath.Join(t.TempDir(), "dump")
	run("pg_dump", "--file", file, from.url())
	run("psql", "-XqvON_ERROR_STOP=1", "-f", file, to.url())
	before, after := run("psql", "-Xc", `\dp`, from.url()), run("psql", "-Xc", `\dp`, to.url())
	if before != after || !strings.Contains(after, "alice=ar/weir") {
		t.Errorf("before:\n%s\nafter:\n%s", before, after)
	}
	alice := nodetest.Connect(t, roleDSN("alice", to.pg))
	_, err := alice.CopyFrom(t.Context(), strings.NewReader("1\n"), "COPY t (id) FROM STDIN")
	if err != nil {
		t.Error(err)
	}
	expectOutcome(t, alice, "SELECT id FROM t", "SELECT 1 [[1]]")
	expectOutcome(t, alice, "SELECT pay FROM t", "42501")
}
