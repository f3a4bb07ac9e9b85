package main

import (
	"context"
	"fmt"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/jackc/pgx/v5/pgconn"
	"github.com/jackc/pgx/v5/pgproto3"

	"weir/client/networks"
	"weir/node/nodetest"
)

// linkedNode runs commands against a node whose table fees is linked to its own view owed.
type linkedNode struct {
	*nodetest.Network
	t *testing.T
}

func startLinkedNode(t *testing.T) linkedNode {
	n := linkedNode{nodetest.Start(t), t}
	links := networks.File{"self": {Nodes: []string{n.URL()}}}
	if err := links.Write(filepath.Join(n.Home, "config", "links.toml")); err != nil {
		t.Fatal(err)
	}
	n.sql(`CREATE TABLE invoice (id int PRIMARY KEY, customer text, amount text);
		CREATE MATERIALIZED VIEW owed AS SELECT customer, sum(amount::int) FROM invoice GROUP BY 1;
		INSERT INTO invoice VALUES (1, 'a', '1001'); GRANT SELECT ON owed TO PUBLIC`)
	n.sql(fmt.Sprintf(`CREATE SERVER self FOREIGN DATA WRAPPER weir OPTIONS (trust '%s');
		CREATE TABLE fees FROM NETWORK self VIEW owed; GRANT SELECT ON fees TO PUBLIC`,
		strings.TrimSpace(n.weir("link", "trust"))))
	n.await("1001", func() string { return n.weir("sql", "-c", "TABLE fees") })
	return n
}

func (n linkedNode) runIn(ctx context.Context, out *syncBuffer, args []string) {
	args = append(args, "--node", n.URL(), "--home", n.Home)
	run(ctx, args, strings.NewReader(""), out, out, assemble())
}

// weir returns what a command prints.
func (n linkedNode) weir(args ...string) string {
	var out syncBuffer
	n.runIn(n.t.Context(), &out, args)
	return out.String()
}

// follow starts a command, and returns a function for what it has printed.
func (n linkedNode) follow(args ...string) func() string {
	out, done := &syncBuffer{}, make(chan struct{})
	go func() {
		defer close(done)
		n.runIn(n.t.Context(), out, args)
	}()
	n.t.Cleanup(func() { <-done })
	n.await("1001", out.String)
	return out.String
}

func (n linkedNode) sql(script string) {
	c := nodetest.Connect(n.t, n.DSN("weir"))
	for text := range strings.SplitSeq(script, ";") {
		nodetest.ExpectAll(n.t, c, text, "")
	}
}

func (n linkedNode) await(want string, get func() string) {
	n.t.Helper()
	for end := time.Now().Add(2 * time.Minute); ; time.Sleep(50 * time.Millisecond) {
		if got := get(); strings.Contains(got, want) {
			return
		} else if time.Now().After(end) {
			n.t.Fatalf("got %q, want %q", got, want)
		}
	}
}

// replicate streams the slot and publication with a name, until a message has a text or an error
// ends the stream. It returns that text or the SQLSTATE.
func (n linkedNode) replicate(name, text string) string {
	c, err := pgconn.Connect(n.t.Context(), n.DSN("weir")+"?replication=database")
	if err != nil {
		n.t.Fatal(err)
	}
	defer c.Close(n.t.Context())
	c.Frontend().Send(&pgproto3.Query{String: fmt.Sprintf(
		"START_REPLICATION SLOT %s LOGICAL 0/0 (proto_version '1', publication_names '%[1]s')", name)})
	for err = c.Frontend().Flush(); err == nil; {
		var m pgproto3.BackendMessage
		m, err = c.ReceiveMessage(n.t.Context())
		if e, ok := m.(*pgproto3.ErrorResponse); ok {
			return e.Code
		}
		if d, ok := m.(*pgproto3.CopyData); ok && strings.Contains(string(d.Data), text) {
			return text
		}
	}
	return err.Error()
}

func TestFeedsStopAtStaleAndFailedRowsAndResume(t *testing.T) {
	n := startLinkedNode(t)
	slots := nodetest.Connect(t, n.DSN("weir")+"?replication=database")
	var exports []func() string
	for _, name := range []string{"owed", "fees"} {
		nodetest.ExpectAll(t, slots, fmt.Sprintf("CREATE PUBLICATION %s FOR TABLE %[1]s", name), "",
			"CREATE_REPLICATION_SLOT "+name+" LOGICAL pgoutput", "")
		exports = append(exports, n.follow("export", name, "--follow"))
	}
	proven := n.follow("subscribe", "fees", "--snapshot", "--prove", "--trust", n.GenesisFile())
	cursor := nodetest.Connect(t, n.DSN("weir"))
	nodetest.ExpectAll(t, cursor,
		"DECLARE c CURSOR WITH HOLD FOR SUBSCRIBE fees WITH (SNAPSHOT = false)", "")

	n.sql("INSERT INTO invoice VALUES (2, 'a', 'x'), (3, 'b', '2002')") // which pauses the link
	n.await("left out 1 row", exports[0])
	n.await("is stale", exports[1])
	n.await("is stale", proven)
	nodetest.ExpectAll(t, cursor, "FETCH 1 FROM c", "57P03")
	n.await("22000", func() string { return n.replicate("owed", "2002") })
	n.await("57P03", func() string { return n.replicate("fees", "2002") })
	const other = "SELECT * FROM owed WHERE customer = 'b'"
	n.await("2002", func() string { return n.weir("export", other) })
	n.checkAllowStale()

	n.sql("UPDATE invoice SET amount = '2' WHERE id = 2")
	for _, printed := range append(exports, proven) {
		n.await("2002", printed)
		if got := printed(); strings.Count(got, "1003") != 1 || strings.Count(got, "1001") != 2 {
			t.Errorf("changes are lost or repeated:\n%s", got)
		}
	}
	if got := nodetest.AnswerOrState(t, cursor, "FETCH 9 FROM c"); !strings.Contains(got, "2002") {
		t.Errorf("the cursor returns %s", got)
	}
	for _, name := range []string{"owed", "fees"} {
		n.await("2002", func() string { return n.replicate(name, "2002") })
	}
}

// checkAllowStale requires that commands read the stale table only on request, without a warning.
func (n linkedNode) checkAllowStale() {
	dir := n.t.TempDir()
	for _, c := range []struct {
		want string
		args []string
	}{
		{"1001", []string{"sql", "-c", "TABLE fees"}},
		{"1001", []string{"sql", "-c", "BEGIN; TABLE fees"}},
		{"1001", []string{"export", "fees"}},
		{"1001", []string{"export", "SELECT sum(sum) FROM fees", "--name", "total"}},
		{"1 row written", []string{"export", "fees", "--format", "iceberg", "--to", dir + "/lake"}},
		{"1001", []string{"subscribe", "fees", "--snapshot", "--once"}},
		{"bytes of proof", []string{"prove", "TABLE fees", "-o", dir + "/proof"}},
	} {
		if got := n.weir(c.args...); !strings.Contains(got, "is stale") {
			n.t.Errorf("%q: %s", c.args, got)
		}
		got := n.weir(append(c.args, "--allow-stale")...)
		if !strings.Contains(got, c.want) || strings.Contains(got, "WARNING") {
			n.t.Errorf("%q with --allow-stale: %s", c.args, got)
		}
	}
	n.follow("export", "fees", "--follow", "--allow-stale")
}
