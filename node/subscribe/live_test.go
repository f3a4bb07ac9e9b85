package subscribe_test

import (
	"bufio"
	"context"
	"errors"
	"io"
	"net"
	"os/exec"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgproto3"

	"weir/node/pgwire"
	"weir/node/subscribe"
	"weir/node/subscribe/feedtest"
	"weir/stream/batch"
)

// TestLive checks that rows arrive while the statement runs, and that the session remains usable
// after the client cancels it.
func TestLive(t *testing.T) {
	n := serve(t)
	n.put(t, "a", 1)
	c := n.connect(t)
	ctx, cancel := context.WithCancel(t.Context())
	rows, err := c.Query(ctx, "SUBSCRIBE (SELECT v FROM t WHERE id > $1) WITH (PROGRESS)", int64(0))
	if err != nil {
		t.Fatal(err)
	}
	type change struct {
		height int64
		whole  bool
		diff   *int64
		v      *string
	}
	next := func() (got change) {
		t.Helper()
		if !rows.Next() {
			t.Fatal("no further row: ", rows.Err())
		}
		if err := rows.Scan(&got.height, &got.whole, &got.diff, &got.v); err != nil {
			t.Fatal(err)
		}
		return got
	}
	if got := next(); got.height != 2 || got.whole || *got.diff != 1 || *got.v != "a" {
		t.Errorf("snapshot: %+v", got)
	}
	if got := next(); got.height != 2 || !got.whole || got.diff != nil {
		t.Errorf("its end: %+v", got)
	}
	n.put(t, "b", 2)
	if got := next(); got.height != 3 || *got.v != "b" {
		t.Errorf("a later block: %+v", got)
	}
	next()
	cancel()
	for rows.Next() {
		continue
	}
	if rows.Err() == nil {
		t.Error("it has ended without an error")
	}
	// The first feed must have closed, or it would pass for the next, and the cancel request could
	// arrive before the statement. A server ignores such a request.
	for open, _ := n.Feeds(); open > 0; open, _ = n.Feeds() {
		time.Sleep(time.Millisecond)
	}
	other := n.connect(t)
	done := make(chan string, 1)
	go func() { done <- respond(t, other, "SUBSCRIBE t") }()
	for open, _ := n.Feeds(); open == 0; open, _ = n.Feeds() {
		time.Sleep(time.Millisecond)
	}
	if err := other.PgConn().CancelRequest(t.Context()); err != nil {
		t.Fatal(err)
	}
	if got := <-done; got != "57014 canceling statement due to user request" {
		t.Errorf("cancelled: %s", got)
	}
	check(t, other, []step{
		{
			"SET statement_timeout = '30ms'; SUBSCRIBE t",
			"SET; 57014 canceling statement due to statement timeout",
		},
		{"SELECT 1", "1, SELECT 1"},
	})
}

// TestPsql checks that COPY prints changes as they happen, and that Ctrl-C ends it.
func TestPsql(t *testing.T) {
	for _, program := range []string{"psql", "stdbuf"} {
		if _, err := exec.LookPath(program); err != nil {
			t.Skip(err)
		}
	}
	n := serve(t)
	n.put(t, "a,\tb", 1)
	ctx, cancel := context.WithTimeout(t.Context(), 2*time.Minute)
	defer cancel()
	cmd := exec.CommandContext(ctx, "stdbuf", "-oL", "psql", "-X", n.url, "-c", // line-buffered
		"COPY (SUBSCRIBE t WITH (PROGRESS)) TO STDOUT WITH (FORMAT csv, HEADER)")
	out, err := cmd.StdoutPipe()
	if err != nil {
		t.Fatal(err)
	}
	var told strings.Builder
	cmd.Stderr = &told
	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}
	lines := bufio.NewScanner(out)
	want := func(all ...string) {
		t.Helper()
		for _, w := range all {
			if !lines.Scan() || lines.Text() != w {
				t.Fatalf("%q, want %q (%s)", lines.Text(), w, told.String())
			}
		}
	}
	want("weir_height,weir_progressed,weir_diff,id,v", `2,f,1,1,"a,`+"\t"+`b"`, "2,t,,,")
	n.put(t, "c", 2)
	want("3,f,1,2,c", "3,t,,,")
	_ = cmd.Process.Signal(syscall.SIGINT)
	rest, _ := io.ReadAll(out)
	_ = cmd.Wait() // it exits with the status of a cancelled statement
	if len(rest) > 0 || !strings.Contains(told.String(), "canceling statement due to user request") {
		t.Errorf("%q, %q", rest, told.String())
	}
}

// TestCopyFormats checks that the options of COPY also apply to the weir_ columns.
func TestCopyFormats(t *testing.T) {
	n := serve(t)
	n.put(t, "a", 1, 2)
	n.put(t, "b", 3)
	c := n.connect(t)
	for text, want := range map[string]string{
		"COPY (SUBSCRIBE t AS OF HEIGHT 2 UP TO HEIGHT 3) TO STDOUT": "" +
			"2\t1\t1\ta\n2\t1\t2\ta\n3\t1\t3\tb\n",
		"COPY (SUBSCRIBE (SELECT v FROM t WHERE id > 1) UP TO HEIGHT 3) TO STDOUT " +
			"(FORMAT csv, HEADER, DELIMITER ';')": "weir_height;weir_diff;v\n3;1;a\n3;1;b\n",
		"COPY (SUBSCRIBE (SELECT v FROM t WHERE id = 3) UP TO HEIGHT 3) TO STDOUT (FORMAT binary)": "" +
			"PGCOPY\n\xff\r\n\x00\x00\x00\x00\x00\x00\x00\x00\x00\x00\x03\x00\x00\x00\x08" +
			"\x00\x00\x00\x00\x00\x00\x00\x03\x00\x00\x00\x08\x00\x00\x00\x00\x00\x00\x00\x01\x00" +
			"\x00\x00\x01b\xff\xff",
		"COPY (SUBSCRIBE t) TO STDOUT (SPEED 3)": "",
	} {
		var out strings.Builder
		_, err := c.PgConn().CopyTo(t.Context(), &out, text)
		if out.String() != want || (err == nil) != (want != "") {
			t.Errorf("%s: %v\n got %q\nwant %q", text, err, out.String(), want)
		}
	}
}

// TestDriverCursors checks that the extended protocol prepares, binds and suspends cursors like
// queries.
func TestDriverCursors(t *testing.T) {
	n := serve(t)
	n.put(t, "a", 1, 2, 3)
	c := n.connect(t)
	const declare = "DECLARE c CURSOR FOR SUBSCRIBE (SELECT id, v FROM t WHERE id >= $1)"
	if _, err := c.Exec(t.Context(), declare, int64(2)); err != nil {
		t.Fatal(err)
	}
	fetch := func(want ...int64) {
		t.Helper()
		rows, _ := c.Query(t.Context(), "FETCH 10 c WITH (timeout = 0)")
		got, err := pgx.CollectRows(rows, func(r pgx.CollectableRow) (id int64, err error) {
			var height, diff int64
			var v string
			return id, r.Scan(&height, &diff, &id, &v)
		})
		if err != nil || len(got) != len(want) {
			t.Fatalf("%v, %v, want %v", got, err, want)
		}
		for i := range got {
			if got[i] != want[i] {
				t.Errorf("%v, want %v", got, want)
			}
		}
	}
	fetch(2, 3)
	fetch()
	n.put(t, "b", 4)
	fetch(4)
	check(t, c, []step{{
		"CLOSE c; DECLARE c CURSOR FOR SUBSCRIBE (SELECT v FROM t)", "CLOSE CURSOR; DECLARE CURSOR",
	}})
	rows, _ := c.Query(t.Context(), "FETCH 10 c WITH (timeout = 0)")
	rows.Close()
	const other = "0A000 cached plan must not change result type"
	if got := refused(rows.Err()); !strings.HasPrefix(got, other) {
		t.Error(got)
	}
}

// failing is a client that disconnects after a number of batches.
type failing struct {
	left int
	rows [][]string
}

var errLeft = errors.New("the client has left")

func (f *failing) Row([]datum) error { return nil }

func (f *failing) Notice(*pgwire.Error) error { return nil }

func (f *failing) Batch(b *batch.Batch) error {
	if f.left--; f.left < 0 {
		return errLeft
	}
	for i := range b.Len {
		var row []string
		for _, d := range b.Row(i) {
			row = append(row, text(d))
		}
		f.rows = append(f.rows, row)
	}
	return nil
}

// run executes one statement in a session.
func run(t *testing.T, s pgwire.Session, text string, out pgwire.RowWriter) error {
	t.Helper()
	all, err := s.Parse(text)
	if err != nil {
		return err
	}
	p, err := all[0].Prepare(t.Context(), nil)
	if err != nil {
		return err
	}
	_, err = p.Execute(t.Context(), nil, out)
	return err
}

// TestFailedFetch checks that a FETCH that fails at any point leaves the cursor unchanged, so that
// the next FETCH returns the same rows.
func TestFailedFetch(t *testing.T) {
	n := &served{Network: feedtest.New(t, tables)}
	n.put(t, "a", 1, 2, 3, 4, 5, 6, 7, 8)
	n.Block(t, "", change(-1, 1, "a"), change(-1, 2, "a"), change(1, 9, "b"))
	n.put(t, "b", 10)
	b := n.backend(n)
	for pieces := 1; pieces < 5; pieces++ {
		n.ChunkRows = pieces
		s, err := b.NewSession(t.Context(), pgwire.StartupParams{User: "ann"})
		if err != nil {
			t.Fatal(err)
		}
		const declare = "DECLARE c CURSOR FOR SUBSCRIBE t AS OF HEIGHT 2 UP TO HEIGHT 4"
		if err := run(t, s, declare, nil); err != nil {
			t.Fatal(err)
		}
		var got []string
		for fetches := 0; ; fetches++ {
			bad := &failing{left: fetches % 3}
			err := run(t, s, "FETCH 5 c", bad)
			if errors.Is(err, errLeft) {
				bad = &failing{left: 100}
				err = run(t, s, "FETCH 5 c", bad)
			}
			for _, row := range bad.rows {
				got = append(got, strings.Join(row, " "))
			}
			if err != nil {
				if !strings.HasPrefix(err.Error(), `cursor "c" has returned all changes up to height 4`) {
					t.Fatal(err)
				}
				break
			}
		}
		const want = "2 1 1 a, 2 1 2 a, 2 1 3 a, 2 1 4 a, 2 1 5 a, 2 1 6 a, 2 1 7 a, 2 1 8 a, " +
			"3 -1 1 a, 3 -1 2 a, 3 1 9 b, 4 1 10 b"
		if all := strings.Join(got, ", "); all != want {
			t.Errorf("pieces of %d rows:\n got %s\nwant %s", pieces, all, want)
		}
		s.Close()
	}
	if open, _ := n.Feeds(); open != 0 {
		t.Errorf("%d feeds are open", open)
	}
}

// earlyProgressSource is a Source whose changefeeds first report progress up to their starting
// height.
type earlyProgressSource struct{ subscribe.Source }

func (s earlyProgressSource) Open(
	ctx context.Context, r subscribe.Request,
) (subscribe.Changefeed, error) {
	f, err := s.Source.Open(ctx, r)
	if err != nil || r.Snapshot {
		return f, err
	}
	return &earlyProgressFeed{f, &subscribe.Chunk{Height: r.After, Complete: true}}, nil
}

type earlyProgressFeed struct {
	subscribe.Changefeed
	first *subscribe.Chunk
}

func (f *earlyProgressFeed) Next(ctx context.Context) (*subscribe.Chunk, error) {
	if p := f.first; p != nil {
		f.first = nil
		return p, nil
	}
	return f.Changefeed.Next(ctx)
}

// TestPartOfBlock checks that a cursor that reopens its changefeed in the middle of a block returns
// no row twice, even if the changefeed first reports progress for earlier blocks.
func TestPartOfBlock(t *testing.T) {
	n := &served{Network: feedtest.New(t, tables)}
	n.put(t, "a", 1, 2, 3, 4, 5, 6)
	b := n.backend(earlyProgressSource{n})
	s, err := b.NewSession(t.Context(), pgwire.StartupParams{User: "ann"})
	if err != nil {
		t.Fatal(err)
	}
	defer s.Close()
	const declare = "DECLARE c CURSOR FOR SUBSCRIBE t AS OF HEIGHT 1 WITH (SNAPSHOT = false)"
	if err := run(t, s, declare, nil); err != nil {
		t.Fatal(err)
	}
	var got []string
	for range 3 {
		if err := run(t, s, "FETCH 2 c", &failing{}); !errors.Is(err, errLeft) {
			t.Fatal(err)
		}
		out := &failing{left: 100}
		if err := run(t, s, "FETCH 2 c", out); err != nil {
			t.Fatal(err)
		}
		for _, row := range out.rows {
			got = append(got, row[2])
		}
	}
	if all := strings.Join(got, " "); all != "1 2 3 4 5 6" {
		t.Errorf("rows %s, want 1 to 6", all)
	}
}

// TestUpsertsAcrossChunks checks that the old and the new row of a key form one upsert, wherever
// the chunk boundary is.
func TestUpsertsAcrossChunks(t *testing.T) {
	n := serve(t)
	n.put(t, "a", 1, 2, 3, 4)
	n.Block(t, "", change(-1, 1, "a"), change(1, 1, "b"), change(-1, 2, "a"), change(-1, 3, "a"),
		change(1, 3, "c"), change(-1, 4, "a"))
	c := n.connect(t)
	for n.ChunkRows = 1; n.ChunkRows < 8; n.ChunkRows++ {
		check(t, c, []step{{
			"SUBSCRIBE t ENVELOPE UPSERT AS OF HEIGHT 2 UP TO HEIGHT 3 WITH (SNAPSHOT = false)",
			"3 upsert 1 b, 3 delete 2 -, 3 upsert 3 c, 3 delete 4 -, SUBSCRIBE 4",
		}})
	}
}

// TestEnds checks that changefeeds end with an error when the relation is dropped or the node shuts
// down.
func TestEnds(t *testing.T) {
	n := serve(t)
	n.put(t, "a", 1)
	c := n.connect(t)
	check(t, c, []step{
		{"DECLARE c CURSOR FOR SUBSCRIBE counts; FETCH 5 c", "DECLARE CURSOR; 2 1 a 1, FETCH 1"},
	})
	n.put(t, "b", 2)
	n.Drop(t, "counts")
	check(t, c, []step{
		{"FETCH 5 c", "3 1 b 1, FETCH 1"},
		{"FETCH 5 c", "42P01 the relation was dropped at height 4"},
		{"FETCH 5 c", "42P01 the relation was dropped at height 4"},
	})
	time.AfterFunc(20*time.Millisecond, n.stop)
	if got := respond(t, c, "SUBSCRIBE t"); !strings.HasPrefix(got, "57P01 terminating connection") {
		t.Errorf("a node that stops: %s", got)
	}
}

// TestSlowReader checks that a client that stops reading is disconnected, and that its changefeed
// is closed.
func TestSlowReader(t *testing.T) {
	n := serve(t)
	var rows []feedtest.Change
	for id := range int64(6) {
		rows = append(rows, change(1, id, strings.Repeat("x", 1<<20)))
	}
	n.Block(t, "", rows...)
	c := n.connect(t)
	if err := c.PgConn().Conn().(*net.TCPConn).SetReadBuffer(4096); err != nil {
		t.Fatal(err)
	}
	c.PgConn().Frontend().Send(&pgproto3.Query{String: "SUBSCRIBE t"})
	if err := c.PgConn().Frontend().Flush(); err != nil {
		t.Fatal(err)
	}
	for end := time.Now().Add(2 * time.Minute); time.Now().Before(end); time.Sleep(time.Millisecond) {
		if open, opened := n.Feeds(); opened > 0 && open == 0 {
			return
		}
	}
	t.Error("the feed of a client who reads nothing stays open")
}
