package abcisim

import (
	"context"
	"errors"
	"fmt"
	"io"
	"strings"
	"testing"
	"time"

	"github.com/cockroachdb/datadriven"

	"weir/node/changefeed"
	"weir/node/pgwire"
	"weir/node/subscribe"
	"weir/stream/sql"
)

// chunks reads the changefeed of a query up to the last height.
func (x *Script) chunks(s *changefeed.Source, query string, after int64) (
	out []subscribe.Chunk, err error,
) {
	snap := x.nodes[0].app.Snapshot()
	raws, err := sql.Parse(query)
	if err != nil {
		return nil, err
	}
	st, err := sql.Bind(raws[0], snap.Catalog, x.binding())
	if err != nil {
		return nil, err
	}
	f, err := s.Open(x.t.Context(), subscribe.Request{
		Query: st.(*sql.Select).Plan, Catalog: snap.Catalog, After: after, UpTo: snap.Height(),
	})
	if err != nil {
		return nil, err
	}
	for {
		p, err := f.Next(x.t.Context())
		if errors.Is(err, io.EOF) {
			return out, nil
		}
		if err != nil {
			return out, err
		}
		out = append(out, *p)
	}
}

// TestFeedLimits checks the limits on the rows and bytes of a chunk, that the next chunk resumes
// correctly, and the limit on a query's output per chunk.
func TestFeedLimits(t *testing.T) {
	x := newScript(t, &datadriven.TestData{Cmd: "exec"})
	run := func(text string) {
		t.Helper()
		if got := x.Exec(text, false); !strings.HasPrefix(got, "ok ") {
			t.Fatal(got[:min(len(got), 300)])
		}
	}
	x.Exec(`CREATE TABLE t (k int PRIMARY KEY, s text); CREATE STREAM s (k int);
		CREATE MATERIALIZED VIEW same AS SELECT 1 AS one FROM t`, false)
	source := changefeed.New(x.nodes[0].app, committed{x.nodes[0].app})
	check := func(query string, want ...int) {
		t.Helper()
		got, err := x.chunks(source, query, x.LastBlock.Height-1)
		var rows []int
		for _, p := range got {
			rows = append(rows, p.Rows.Len)
		}
		if err != nil || fmt.Sprint(rows) != fmt.Sprint(want) || !got[len(got)-1].Complete {
			t.Errorf("%s at height %d: pieces of %d rows, want %d, %v", query, x.LastBlock.Height, rows,
				want, err)
		}
	}
	rows := func(from, n int) string {
		return strings.ReplaceAll(manyRows(from, n), ")", ", '')")
	}
	run("INSERT INTO t VALUES " + rows(0, changefeed.ChunkRows))
	check("SELECT k FROM t", changefeed.ChunkRows)
	check("SELECT one FROM same", changefeed.ChunkRows)
	run("INSERT INTO t VALUES " + rows(changefeed.ChunkRows, changefeed.ChunkRows+1))
	check("SELECT k FROM t", changefeed.ChunkRows, 1)
	check("SELECT one FROM same", changefeed.ChunkRows, 1)
	run("INSERT INTO s VALUES " + manyRows(0, changefeed.ChunkRows))
	check("SELECT k FROM s", changefeed.ChunkRows)
	run("INSERT INTO s VALUES " + manyRows(0, changefeed.ChunkRows+1))
	check("SELECT k FROM s", changefeed.ChunkRows, 1)

	wide := strings.Repeat("x", changefeed.ChunkBytes/8)
	for k := range 9 {
		run(fmt.Sprintf("INSERT INTO t VALUES (%d, '%s')", -k-1, wide))
	}
	run("UPDATE t SET s = s || 'y' WHERE k < 0 AND k > -5")
	check("SELECT k, s FROM t", 8) // the eighth row fills the chunk
	run("UPDATE t SET s = s || 'y' WHERE k < 0 AND k > -6")
	check("SELECT k, s FROM t", 8, 2)

	run("UPDATE t SET s = 'z' WHERE k = 1")
	made := func(n int) string {
		return fmt.Sprintf("SELECT generate_series(1, %d) FROM t WHERE s = 'z'", n)
	}
	check(made(changefeed.MaxOutputRows), changefeed.MaxOutputRows)
	_, err := x.chunks(source, made(changefeed.MaxOutputRows+1), x.LastBlock.Height-1)
	if e, ok := errors.AsType[*pgwire.Error](err); !ok || e.SQLState != "54000" {
		t.Errorf("%d rows of one: %v", changefeed.MaxOutputRows+1, err)
	}
	long := func(n int) string { // slightly more than 1 KiB each
		return fmt.Sprintf("SELECT repeat(s, 1024) FROM (SELECT s, generate_series(1, %d) FROM t "+
			"WHERE s = 'z') x", n)
	}
	check(long(changefeed.MaxOutputBytes>>10*9/10), changefeed.MaxOutputBytes>>10*9/10)
	_, err = x.chunks(source, long(changefeed.MaxOutputBytes>>10), x.LastBlock.Height-1)
	if e, ok := errors.AsType[*pgwire.Error](err); !ok || e.SQLState != "54000" {
		t.Errorf("%d bytes of one row: %v", changefeed.MaxOutputBytes, err)
	}
}

// TestFeedWalks checks that MaxWalks subscribers that are far behind proceed concurrently, and that
// one more proceeds once one of them is idle.
func TestFeedWalks(t *testing.T) {
	x := newScript(t, &datadriven.TestData{Cmd: "exec"})
	var ddl strings.Builder
	for i := range changefeed.MaxWalks + 1 {
		fmt.Fprintf(&ddl, "CREATE TABLE t%d (k int PRIMARY KEY);", i)
	}
	x.Exec(ddl.String(), false)
	from := x.LastBlock.Height
	for i := range changefeed.MaxWalks + 1 {
		x.Exec(fmt.Sprintf("INSERT INTO t%d VALUES (1), (2)", i), true)
	}
	for range 70 { // push the versions out of memory
		x.Block(nil)
	}
	source := changefeed.New(x.nodes[0].app, committed{x.nodes[0].app})
	open := func(i int) subscribe.Changefeed {
		snap := x.nodes[0].app.Snapshot()
		raws, _ := sql.Parse(fmt.Sprintf("SELECT k FROM t%d", i))
		st, err := sql.Bind(raws[0], snap.Catalog, x.binding())
		if err != nil {
			t.Fatal(err)
		}
		f, err := source.Open(t.Context(), subscribe.Request{
			Query: st.(*sql.Select).Plan, Catalog: snap.Catalog, After: from,
		})
		if err != nil {
			t.Fatal(err)
		}
		return f
	}
	for i := range changefeed.MaxWalks {
		if p, err := open(i).Next(t.Context()); err != nil || p.Rows.Len != 2 {
			t.Fatal(p, err)
		}
	}
	last := open(changefeed.MaxWalks)
	short, cancel := context.WithTimeout(t.Context(), time.Millisecond)
	defer cancel()
	if p, err := last.Next(short); !errors.Is(err, context.DeadlineExceeded) {
		t.Errorf("reader %d did not wait: %v, %v", changefeed.MaxWalks+1, p, err)
	}
	if p, err := last.Next(t.Context()); err != nil || p.Rows.Len != 2 {
		t.Error("it moved on while it waited: ", p, err)
	}
}
