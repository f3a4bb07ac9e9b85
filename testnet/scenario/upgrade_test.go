package scenario

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"weir/client"
	"weir/client/api"
	"weir/internal/longtest"
	"weir/protocol"
	"weir/testnet"
)

// release is the last commit that knows nothing of the protocol version after its own.
type release struct {
	commit  string
	version int64
	// insert adds the second row of counter, once the network is upgraded.
	insert string
	// changed is the query of a view that the upgrade may correct, and its results.
	changed, before, after string
}

// viewQueries are the materialized views that keep their meaning.
var viewQueries = map[string]string{
	"totals":  "SELECT id % 7 AS k, count(*) AS n, sum(id) AS total FROM events GROUP BY 1",
	"joined":  "SELECT p.id FROM payments p JOIN events e ON e.id = p.id",
	"balance": "SELECT sum(n) AS n FROM counter",
}

func TestUpgradeFromVersion2(t *testing.T) {
	upgradeFrom(t, release{
		commit: "7a0b1c6", version: 2,
		insert: "MERGE INTO counter c USING (VALUES (2)) v (id) ON c.id = v.id " +
			"WHEN NOT MATCHED THEN INSERT VALUES (v.id, 0, 'ü')",
		changed: "SELECT id, upper(name) FROM counter", before: "[1,é]", after: "[1,É][2,Ü]",
	})
}

// The old release has CometBFT v0.40.0, which stops at a block with the corrected median time.
func TestUpgradeFromVersion3(t *testing.T) {
	upgradeFrom(t, release{
		commit: "9f56d294", version: 3,
		insert:  "INSERT INTO counter VALUES (2, 0, int4range(1, 2)::text)",
		changed: "SELECT id, sign(id * 1e-20 * 1e-20) FROM counter",
		before:  "[1,0]", after: "[1,1][2,1]",
	})
}

func TestRollingUpgradeFromVersion4(t *testing.T) {
	upgradeFrom(t, release{
		commit: "2e757cccf", version: 4, insert: "INSERT INTO counter VALUES (2, 0, 'ü')",
		changed: "SELECT id, upper(name) FROM counter", before: "[1,É]", after: "[1,É][2,Ü]",
	})
}

// upgradeFrom follows the page on upgrading. Four validators of an old release get the current
// binary one at a time, and are then upgraded to the newest protocol version. Writes continue
// meanwhile if the current binary takes them on the old version, and otherwise pause.
func upgradeFrom(t *testing.T, from release) {
	longtest.RequireAll(t, "builds an old release")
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

	rolling := protocol.For(uint32(from.version)).Writable()
	if !rolling {
		statements.end()
		batches.end()
	}
	for i := range n.Nodes {
		if replace(t, n, today, nil, i); rolling {
			statements.await(5)
			batches.await(5)
		}
		agree(t, n)
	}
	u.expect("TABLE changed", from.before)
	if !rolling {
		_, err := u.signer.Exec(t.Context(), from.insert)
		if !strings.Contains(fmt.Sprint(err), "run weir upgrade") {
			t.Errorf("a write on version %d: %v", from.version, err)
		}
	}
	run(t, today, "--home", n.Dir, "--node", n.Nodes[1].HTTP(), "upgrade", "--yes", "--protocol",
		fmt.Sprint(protocol.Newest))
	wait(t, n, int64(protocol.Newest))
	if !rolling {
		batches.write = u.newWriter()
		statements.resume()
		batches.resume()
	}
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

// load starts one client that sends SQL transactions, and one that appends to a stream.
func (u *upgrade) load() (statements, batches *loaded) {
	ctx := u.t.Context()
	_, signer := newSigner(u.t, u.n, u.key)
	statements = repeat(u.t, func(i int64) error {
		_, err := signer.ExecAll(ctx, []string{
			fmt.Sprintf("INSERT INTO payments VALUES (%d)", i), "UPDATE counter SET n = n + 1 WHERE id = 1",
		})
		return err
	})
	if protocol.For(uint32(u.from.version)).Writable() {
		return statements, repeat(u.t, u.newWriter())
	}
	// Not in the writer, since it waits while another test builds a release.
	before := old(u.t, u.from.commit)
	return statements, repeat(u.t, func(i int64) error { // today's client would refuse to
		return exec.Command(before, "sql", "--home", u.n.Dir, "--node",
			u.n.Nodes[0].HTTP(), "-c", fmt.Sprintf("INSERT INTO events VALUES (%d)", i)).Run()
	})
}

// newWriter returns a function that sends a signed batch with one row.
func (u *upgrade) newWriter() func(id int64) error {
	w, err := u.client.NewWriter(u.t.Context(), client.WriterConfig{
		Key: u.key, Role: "weir", Writer: "load", Relation: "events",
	})
	if err != nil {
		u.t.Fatal(err)
	}
	u.t.Cleanup(func() { _ = w.Close() }) // each batch was flushed
	return func(id int64) error {
		cols := w.Schema().NewColumns(1)
		cols[0].AppendInt(id)
		return errors.Join(w.Write(cols), w.Flush())
	}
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

// checkViews checks that the upgrade has corrected one view, and has left the others alone.
func (u *upgrade) checkViews() {
	for name, query := range viewQueries {
		u.expect("TABLE "+name, u.rows(query))
	}
	u.expect("TABLE changed", u.from.after)
	u.expect("SELECT protocol_version FROM weir_views WHERE name = 'joined'",
		fmt.Sprintf("[%d]", u.from.version))
}
