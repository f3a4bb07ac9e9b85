package scenario

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"weir/client"
	"weir/client/api"
	"weir/internal/longtest"
	"weir/testnet"
)

// release is the last commit that knows nothing of the protocol version after its own.
type release struct {
	commit  string
	version int64
	// insert adds the second row of counter, in a way that only the next version accepts.
	insert string
	// changed is the query of a view whose meaning changes with that version, and its results.
	changed, before, after string
}

// viewQueries are the materialized views that keep their meaning.
var viewQueries = map[string]string{
	"totals":  "SELECT id % 7 AS k, count(*) AS n, sum(id) AS total FROM events GROUP BY 1",
	"joined":  "SELECT p.id FROM payments p JOIN events e ON e.id = p.id",
	"balance": "SELECT sum(n) AS n FROM counter",
}

func TestRollingUpgradeFromVersion2(t *testing.T) {
	upgradeFrom(t, release{
		commit: "7a0b1c6", version: 2,
		insert: "MERGE INTO counter c USING (VALUES (2)) v (id) ON c.id = v.id " +
			"WHEN NOT MATCHED THEN INSERT VALUES (v.id, 0, 'ü')",
		changed: "SELECT id, upper(name) FROM counter", before: "[1,é][2,ü]", after: "[1,É][2,Ü]",
	})
}

// The old release has CometBFT v0.40.0, which stops at a block with the corrected median time.
func TestRollingUpgradeFromVersion3(t *testing.T) {
	upgradeFrom(t, release{
		commit: "9f56d294", version: 3,
		insert:  "INSERT INTO counter VALUES (2, 0, int4range(1, 2)::text)",
		changed: "SELECT id, sign(id * 1e-20 * 1e-20) FROM counter",
		before:  "[1,0][2,0]", after: "[1,1][2,1]",
	})
}

// upgradeFrom follows the page on upgrading under load. Four validators of an old release get the
// current binary one at a time, and then vote for the next protocol version.
func upgradeFrom(t *testing.T, from release) {
	longtest.Require(t, "builds two programs and runs four validators")
	t.Parallel()
	dir := t.TempDir()
	before, today := old(t, from.commit), today(t)
	n := begin(t, before, filepath.Join(dir, "net"))
	t.Cleanup(func() {
		if err := n.Down(); err != nil {
			t.Error(err)
		}
	})
	u := newUpgrade(t, n, from)
	statements, batches := u.load()
	batches.await(10)
	statements.await(10)
	proof := filepath.Join(dir, "before.weir")
	run(t, before, "prove", "SELECT * FROM totals", "-o", proof, "--node", n.Nodes[0].HTTP())

	for i := range n.Nodes {
		replace(t, n, today, statements, i)
		batches.await(5)
		agree(t, n)
	}
	if _, err := u.signer.Exec(t.Context(), from.insert); err == nil {
		t.Errorf("version %d accepts %s", from.version, from.insert)
	}
	st := wait(t, n, from.version)
	run(t, today, "--home", n.Dir, "--node", n.Nodes[1].HTTP(), "vote", "upgrade",
		fmt.Sprint(from.version+1), "--height", fmt.Sprint(st.Height+100))
	wait(t, n, from.version+1)
	u.exec(from.insert)
	statements.await(10)
	batches.await(10)
	statements.end()
	batches.end()

	u.checkWrites(statements.done.Load(), batches.done.Load())
	u.checkViews()
	agree(t, n)
	run(t, today, "verify", proof, "--trust", n.Genesis())
	t.Logf("%d transactions and %d batches; the longest pause took %v", statements.done.Load(),
		batches.done.Load(), max(statements.pause, batches.pause))
}

type upgrade struct {
	t      *testing.T
	from   release
	n      *testnet.Network
	key    *client.Key
	client *client.Client
	signer *client.Signer
	height int64 // of the last statement of exec
}

func newUpgrade(t *testing.T, n *testnet.Network, from release) *upgrade {
	if st := wait(t, n, from.version); st.ProtocolVersion != from.version {
		t.Fatalf("the network starts with version %d", st.ProtocolVersion)
	}
	key, err := client.HomeKeys(n.Dir).Load("weir")
	if err != nil {
		t.Fatal(err)
	}
	u := &upgrade{t: t, from: from, n: n, key: key}
	u.client, u.signer = newSigner(t, n, key)
	// Neither payments nor events has a key, so a write that is applied twice would show.
	u.exec("CREATE TABLE payments (id bigint)", "CREATE STREAM events (id bigint)",
		"CREATE TABLE counter (id int PRIMARY KEY, n bigint, name text)",
		"INSERT INTO counter VALUES (1, 0, 'é')", "CREATE MATERIALIZED VIEW changed AS "+from.changed)
	for name, query := range viewQueries {
		u.exec("CREATE MATERIALIZED VIEW " + name + " AS " + query)
	}
	return u
}

func (u *upgrade) exec(statements ...string) {
	u.t.Helper()
	for _, statement := range statements {
		receipt, err := u.signer.Exec(u.t.Context(), statement)
		if err != nil {
			u.t.Fatalf("%s: %v", statement, err)
		}
		u.height = receipt.Height
	}
}

// load starts one client that sends SQL transactions, and one that sends signed batches.
func (u *upgrade) load() (statements, batches *loaded) {
	ctx := u.t.Context()
	_, signer := newSigner(u.t, u.n, u.key)
	w, err := u.client.NewWriter(ctx, client.WriterConfig{
		Key: u.key, Role: "weir", Writer: "load", Relation: "events",
	})
	if err != nil {
		u.t.Fatal(err)
	}
	u.t.Cleanup(func() { _ = w.Close() }) // each batch was flushed
	statements = repeat(u.t, func(i int64) error {
		_, err := signer.ExecAll(ctx, []string{
			fmt.Sprintf("INSERT INTO payments VALUES (%d)", i), "UPDATE counter SET n = n + 1 WHERE id = 1",
		})
		return err
	})
	batches = repeat(u.t, func(i int64) error {
		cols := w.Schema().NewColumns(1)
		cols[0].AppendInt(i)
		return errors.Join(w.Write(cols), w.Flush())
	})
	return statements, batches
}

// rows returns the sorted result of a query, on which all nodes must agree once they have executed
// the last statement of exec.
func (u *upgrade) rows(query string) (result string) {
	u.t.Helper()
	ctx, cancel := context.WithTimeout(u.t.Context(), 2*time.Minute)
	defer cancel()
	for i, node := range u.n.Nodes {
		c, err := client.New(node.HTTP())
		if err != nil {
			u.t.Fatal(err)
		}
		defer c.Close()
		_, behind := u.n.WaitFor(ctx, i, func(st *api.Status) bool { return st.Height >= u.height })
		res, err := c.Query(ctx, query)
		if err := errors.Join(behind, err); err != nil {
			u.t.Fatalf("node %d: %s: %v", i, query, err)
		}
		var lines []string
		for _, cells := range res.Rows {
			line, _ := json.Marshal(cells)
			lines = append(lines, string(line))
		}
		slices.Sort(lines)
		got := strings.ReplaceAll(strings.Join(lines, ""), `"`, "")
		if i > 0 && got != result {
			u.t.Errorf("%s: node %d returns %s, the one before %s", query, i, got, result)
		}
		result = got
	}
	return result
}

func (u *upgrade) expect(query, want string) {
	u.t.Helper()
	if got := u.rows(query); got != want {
		u.t.Errorf("%s returns %s, want %s", query, got, want)
	}
}

// checkWrites checks that each acknowledged write was applied exactly once.
func (u *upgrade) checkWrites(statements, batches int64) {
	u.exec("UPDATE counter SET n = n") // a block after all of them
	for name, n := range map[string]int64{"payments": statements, "events": batches} {
		u.expect("SELECT count(*), count(DISTINCT id), min(id), max(id) + 1 FROM "+name,
			fmt.Sprintf("[%d,%[1]d,0,%[1]d]", n))
	}
	u.expect("SELECT id, n FROM counter", fmt.Sprintf("[1,%d][2,0]", statements))
}

// checkViews finds and replaces the old views as the page on upgrading describes.
func (u *upgrade) checkViews() {
	for name, query := range viewQueries {
		u.expect("TABLE "+name, u.rows(query))
	}
	outdated := fmt.Sprint("SELECT name FROM weir_views WHERE protocol_version <= ", u.from.version)
	u.expect(outdated, "[balance][changed][joined][totals]")
	u.expect("TABLE changed", u.from.before)
	u.exec("CREATE OR REPLACE MATERIALIZED VIEW changed AS " + u.from.changed)
	for name, query := range viewQueries {
		u.exec("CREATE OR REPLACE MATERIALIZED VIEW " + name + " AS " + query)
		u.expect("TABLE "+name, u.rows(query))
	}
	u.expect(outdated, "")
	u.expect("TABLE changed", u.from.after)
}
