package replication_test

import (
	"fmt"
	"math/rand/v2"
	"strings"
	"testing"
	"time"

	"weir/node/replication"
	"weir/node/subscribe/feedtest"
)

func expect(t *testing.T, got, want string) {
	t.Helper()
	want = strings.ReplaceAll(strings.TrimSpace(want), "\t", "")
	if strings.TrimSpace(got) != want {
		t.Errorf("got\n%s\nwant\n%s", got, want)
	}
}

// TestStream replicates a table and a view. A block's changes to both form one transaction, even if
// the old and the new row of a key are in different chunks.
func TestStream(t *testing.T) {
	for rows := 1; rows <= 3; rows++ {
		n := newNetwork(t, tables)
		n.ChunkRows = rows
		c := n.connect(t, "ann")
		ask(t, c, "CREATE PUBLICATION p FOR TABLE t, public.counts")
		const create = "CREATE_REPLICATION_SLOT s TEMPORARY LOGICAL pgoutput NOEXPORT_SNAPSHOT"
		if got := ask(t, c, create); got != "s 0/1FFFFFF  pgoutput" {
			t.Error(got)
		}
		r := follow(t, c, "s", "0/0", "p")
		n.Block(t, "", change(1, 1, "a"), change(1, 2, "b"))
		n.Block(t, "") // an empty block sends nothing
		n.Block(t, "", change(-1, 1, "a"), change(1, 1, "b"), change(-1, 2, "b"))
		expect(t, r.transaction(t), `B 2 xid 2
			R public.t d id*:20 v:25
			I t N 1 a
			I t N 2 b
			R public.counts d v*:25 n:20
			I counts N a 1
			I counts N b 1
			C 2`)
		expect(t, r.transaction(t), `B 4 xid 4
			D t K 2 -
			U t N 1 b
			D counts K a -
			C 4`)
	}
}

// TestCatchUp replays many blocks that change several relations. A sender that switched between the
// relations at every block would lose its ledger walks each time, and never catch up.
func TestCatchUp(t *testing.T) {
	n := newNetwork(t, tables)
	c := n.connect(t, "ann")
	ask(t, c, "CREATE PUBLICATION p FOR TABLE t, counts")
	ask(t, c, "CREATE_REPLICATION_SLOT s LOGICAL pgoutput")
	for id := range int64(30) {
		n.Block(t, "", change(1, id, "a"))
	}
	r := follow(t, c, "s", "0/0", "p")
	for id := range 30 {
		want := fmt.Sprintf("I t N %d a\n", id)
		if got := r.transaction(t); !strings.Contains(got, want) || !strings.Contains(got, " counts ") {
			t.Fatalf("block %d:\n%s", id+2, got)
		}
	}
	if turns := n.turns.n.Load(); turns > 6 {
		t.Errorf("%d turns between 2 relations in 30 blocks", turns)
	}
}

// TestRelations replicates FOR ALL TABLES while tables are created and dropped. Such a publication
// excludes views.
func TestRelations(t *testing.T) {
	n := newNetwork(t, tables)
	c := n.connect(t, "ann")
	ask(t, c, "CREATE PUBLICATION everything FOR ALL TABLES")
	ask(t, c, "CREATE_REPLICATION_SLOT s LOGICAL pgoutput")
	n.Block(t, "", change(1, 1, "a"))
	n.Block(t, "CREATE TABLE u (id bigint PRIMARY KEY, v text)",
		feedtest.Change{Table: "u", Weight: 1, Row: change(1, 7, "new").Row})
	n.Block(t, "", change(1, 2, "b"),
		feedtest.Change{Table: "u", Weight: 1, Row: change(1, 8, "newer").Row})
	r := follow(t, c, "s", "0/0", "everything")
	expect(t, r.transaction(t), `B 2 xid 2
		R public.t d id*:20 v:25
		I t N 1 a
		C 2`)
	expect(t, r.transaction(t), `B 3 xid 3
		R public.u d id*:20 v:25
		I u N 7 new
		C 3`)
	expect(t, r.transaction(t), `B 4 xid 4
		I t N 2 b
		I u N 8 newer
		C 4`)
}

// TestRefusals checks the error messages that clients match, and the privilege checks.
func TestRefusals(t *testing.T) {
	n := newNetwork(t, tables+"; CREATE TABLE secret (id bigint PRIMARY KEY)")
	ann, bob := n.connect(t, "ann"), n.connect(t, "bob")
	ask(t, ann, "CREATE PUBLICATION everything FOR ALL TABLES")
	ask(t, ann, "CREATE_REPLICATION_SLOT s LOGICAL pgoutput")
	const start = `START_REPLICATION SLOT s LOGICAL 0/0 (proto_version `
	for _, c := range []struct{ text, want string }{
		{"CREATE PUBLICATION p FOR TABLE secret", `42501 permission denied for relation "secret"`},
		{"CREATE PUBLICATION p FOR TABLE nothing", `42P01 relation "nothing" does not exist`},
		{"CREATE PUBLICATION everything", `42710 publication "everything" already exists`},
		{
			"CREATE PUBLICATION p FOR TABLE t (id)",
			"0A000 row filters and column lists are not supported in publications",
		},
		{"DROP PUBLICATION p", `42704 publication "p" does not exist`},
		{"DROP PUBLICATION IF EXISTS p", ""},
		// and does not drop the other
		{"DROP PUBLICATION everything, p", `42704 publication "p" does not exist`},
		{
			"ALTER PUBLICATION everything ADD TABLE t",
			`55000 publication "everything" is defined as FOR ALL TABLES`,
		},
		{"CREATE_REPLICATION_SLOT s LOGICAL pgoutput", `42710 replication slot "s" already exists`},
		{`CREATE_REPLICATION_SLOT "A" LOGICAL pgoutput`, `42602 replication slot name "A" is not valid`},
		{"CREATE_REPLICATION_SLOT q PHYSICAL", "0A000 physical replication is not supported"},
		{"DROP_REPLICATION_SLOT q", `42704 replication slot "q" does not exist`},
		{
			"SELECT pg_drop_replication_slot(slot_name) FROM pg_replication_slots",
			"0A000 replication slot functions accept only string literals",
		},
		{"READ_REPLICATION_SLOT s", "logical 0/1FFFFFF 1"},
		{"IDENTIFY_SYSTEM", "7 1 0/1FFFFFF weir"},
		{
			start + "'9', publication_names 'everything')",
			"0A000 client sent proto_version=9, but server supports 1 to 3",
		},
		{start + "'1')", `22023 option "publication_names" missing`},
		{start + "'1', publication_names 'p')", `42704 publication "p" does not exist`},
		{"START_REPLICATION SLOT s LOGICAL here", `42601 syntax error at or near "here"`},
		{
			"SET TRANSACTION SNAPSHOT 'h1'",
			"25001 a snapshot must be set at the beginning of a transaction block",
		},
		{"BEGIN; SET TRANSACTION SNAPSHOT 'x'; COMMIT", `22023 invalid snapshot identifier: "x"`},
	} {
		if got := ask(t, ann, c.text); got != c.want {
			t.Errorf("%s\ngot  %s\nwant %s", c.text, got, c.want)
		}
	}
	for text, want := range map[string]string{
		"DROP PUBLICATION everything": "42501 must be owner of publication everything",
		"DROP_REPLICATION_SLOT s":     "42501 must be owner of replication slot s",
	} {
		if got := ask(t, bob, text); got != want {
			t.Errorf("%s: %s, want %s", text, got, want)
		}
	}
}

// TestStringsAreNotRewritten checks that the content of a string literal is not taken for SQL.
func TestStringsAreNotRewritten(t *testing.T) {
	c := newNetwork(t, tables).connect(t, "ann")
	const text = "x from pg_get_publication_tables(1); CREATE PUBLICATION p"
	if got := ask(t, c, "SELECT '"+text+"' -- from pg_get_publication_tables(2)"); got != text {
		t.Errorf("%q has become %q", text, got)
	}
}

// TestUnreadableHistory resumes from before rows that the role may not read, and from a pruned
// height.
func TestUnreadableHistory(t *testing.T) {
	n := newNetwork(t, tables+"; CREATE TABLE secret (id bigint PRIMARY KEY)")
	ann := n.connect(t, "ann")
	ask(t, ann, "CREATE PUBLICATION everything FOR ALL TABLES")
	ask(t, ann, "CREATE_REPLICATION_SLOT s LOGICAL pgoutput")
	n.Block(t, "", feedtest.Change{Table: "secret", Weight: 1, Row: change(1, 1, "").Row[:1]})
	n.Drop(t, "secret") // dropping it must not expose its past rows
	n.Block(t, "", change(1, 1, "a"))
	r := follow(t, ann, "s", "0/0", "everything")
	if got := r.transaction(t); !strings.HasPrefix(got, "B 4 ") {
		t.Errorf("a relation that ann may not read has come:\n%s", got)
	}
	again := n.connect(t, "ann")
	if got := ask(t, again, "DROP_REPLICATION_SLOT s"); !strings.HasPrefix(got,
		`55006 replication slot "s" is active for PID `) {
		t.Error(got)
	}
	r.leave(t)
	n.Forget(5)
	n.Block(t, "", change(1, 2, "a"))
	if got := ask(t, ann, `START_REPLICATION SLOT s LOGICAL 0/0
		(proto_version '1', publication_names 'everything')`); got !=
		"58P01 requested WAL segment 000000010000000000000001 has already been removed" {
		t.Error(got)
	}
}

// TestLimits checks the limits on slots and publications at n and n+1.
func TestLimits(t *testing.T) {
	n := newNetwork(t, tables)
	c := n.connect(t, "ann")
	for i := range replication.MaxSlots {
		text := fmt.Sprintf("CREATE_REPLICATION_SLOT s%d TEMPORARY LOGICAL pgoutput", i)
		if got := ask(t, c, text); !strings.HasPrefix(got, "s") {
			t.Fatal(got)
		}
	}
	for i := range replication.MaxPublications {
		if got := ask(t, c, fmt.Sprintf("CREATE PUBLICATION p%d", i)); got != "" {
			t.Fatal(got)
		}
	}
	for text, want := range map[string]string{
		"CREATE_REPLICATION_SLOT more LOGICAL pgoutput": "replication slots",
		"CREATE PUBLICATION more":                       "publications",
	} {
		if got := ask(t, c, text); got != "53400 this node has reached the fixed limit of 100 "+want {
			t.Error(got)
		}
	}
}

// TestResume stops clients and servers at random, cleanly or abruptly. The changes that a client
// confirmed, plus those it receives after resuming, must contain every change exactly once;
// unconfirmed changes are sent again. After an abrupt disconnection the client passes its position
// explicitly, because its last status update may have been lost.
func TestResume(t *testing.T) {
	n := newNetwork(t, tables)
	ask(t, n.connect(t, "ann"), "CREATE PUBLICATION p FOR TABLE t")
	ask(t, n.connect(t, "ann"), "CREATE_REPLICATION_SLOT s LOGICAL pgoutput")
	random := rand.New(rand.NewPCG(1, 2))
	next, id, from := int64(1), int64(0), uint64(0)
	for range 25 {
		for range 1 + random.IntN(4) {
			id++
			n.Block(t, "", change(1, id, "x"), change(1, -id, "y"))
		}
		c := n.connect(t, "ann")
		for strings.Contains(ask(t, c, "SELECT pg_replication_slot_advance('s', '0/1')"), "is active") {
			time.Sleep(time.Millisecond)
		}
		r, mine := follow(t, c, "s", fmt.Sprintf("%X/%X", from>>32, uint32(from)), "p"), uint64(0)
		for take := random.IntN(5); take > 0 && next <= id; take-- {
			got := r.transaction(t)
			if !strings.Contains(got, fmt.Sprintf("I t N %d x\n", next)) {
				t.Fatalf("got\n%s\nwant row %d", got, next)
			}
			if random.IntN(4) == 0 { // the client does not confirm it
				break
			}
			mine = r.last
			r.confirm(t, mine)
			next++
		}
		if from = 0; random.IntN(2) == 0 {
			from = mine
			_ = c.Conn().Close()
		} else {
			r.leave(t)
		}
		if random.IntN(3) == 0 {
			n.stop()
			n.start(t)
		}
	}
	if next < 20 {
		t.Errorf("only %d blocks were kept", next-1)
	}
}

func TestChangesBetweenRevokeAndGrantAreNotLost(t *testing.T) {
	n := newNetwork(t, tables)
	c := n.connect(t, "ann")
	ask(t, c, "CREATE PUBLICATION everything FOR ALL TABLES")
	n.Revoke(t, "t")
	ask(t, c, "CREATE_REPLICATION_SLOT s LOGICAL pgoutput")
	n.Block(t, "", change(1, 1, "a"))
	n.Revoke(t, "another") // which makes t readable again
	n.Block(t, "", change(1, 2, "b"))
	expect(t, follow(t, c, "s", "0/0", "everything").transaction(t), `B 4 xid 4
		R public.t d id*:20 v:25
		T t
		I t N 1 a
		C 4`)
}

func TestStreamEndsWhileACopyWouldBeStale(t *testing.T) {
	n := newNetwork(t, tables)
	c := n.connect(t, "ann")
	ask(t, c, "CREATE PUBLICATION everything FOR ALL TABLES")
	ask(t, c, "CREATE_REPLICATION_SLOT s LOGICAL pgoutput")
	n.Block(t, "", change(1, 1, "a"))
	f := follow(t, c, "s", "0/0", "everything")
	f.transaction(t)
	n.Revoke(t, "t")
	const refusal = `55000 the copy of "public"."t" would become stale`
	expect(t, f.next(t), refusal)

	n.stop()
	n.start(t) // the slot remembers what it has sent
	n.Block(t, "")
	expect(t, follow(t, n.connect(t, "ann"), "s", "0/3FFFFFF", "everything").next(t), refusal)
}
