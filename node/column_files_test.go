package node_test

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/jackc/pgx/v5"

	"weir/internal/longtest"
	"weir/protocol"
)

// columnFiles returns the paths of the node's column files that contain a text.
func (n *network) columnFiles(text string) (found []string) {
	all, _ := filepath.Glob(filepath.Join(n.home, "data", "columns", "*"))
	for _, path := range all {
		if b, _ := os.ReadFile(path); bytes.Contains(b, []byte(text)) {
			found = append(found, path)
		}
	}
	return found
}

func eventually(t *testing.T, what string, holds func() bool) {
	t.Helper()
	for end := time.Now().Add(2 * time.Minute); !holds(); time.Sleep(20 * time.Millisecond) {
		if time.Now().After(end) {
			t.Fatal("it never happened that ", what)
		}
	}
}

func wantInt(t *testing.T, c *pgx.Conn, want int64, sql string) {
	t.Helper()
	if got := queryInt(t, c, sql); got != want {
		t.Errorf("%s: %d, want %d", sql, got, want)
	}
}

func startNewest(t *testing.T) (*network, *pgx.Conn) {
	n := makeNetworkOf(t, protocol.Newest, func(p *parameters) { p.SegmentLeaves = 1 })
	n.history = 1000
	n.start(t)
	return n, n.connect(t)
}

// A loaded table gets its files without a query. They survive a restart, and damage to them changes
// no result.
func TestColumnFilesSurviveRestartAndDamage(t *testing.T) {
	n, c := startNewest(t)
	const rows = 60_000
	var data strings.Builder
	for i := 1; i <= rows; i++ {
		fmt.Fprintf(&data, "%d\tloaded %d\n", i, i)
	}
	execAll(t, c, "CREATE TABLE t (id int PRIMARY KEY, v text)")
	if _, err := c.PgConn().CopyFrom(t.Context(), strings.NewReader(data.String()),
		"COPY t FROM STDIN"); err != nil {
		t.Fatal(err)
	}
	eventually(t, "the table's last file was written", func() bool {
		return len(n.columnFiles(fmt.Sprint("loaded ", rows))) > 0
	})
	if err := n.stop(); err != nil {
		t.Fatal(err)
	}
	files := n.columnFiles("loaded")
	before, _ := os.Stat(files[2])
	if err := os.Truncate(files[0], 1000); err != nil || os.Remove(files[1]) != nil {
		t.Fatal(err)
	}
	n.start(t)
	wantInt(t, n.connect(t), rows*(rows+1)/2, "SELECT sum(id) FROM t WHERE v = 'loaded ' || id")
	if after, err := os.Stat(files[2]); err != nil || !after.ModTime().Equal(before.ModTime()) {
		t.Errorf("an intact file was not kept: %v", err)
	}
	if now := n.columnFiles("loaded"); len(now) != len(files) {
		t.Errorf("%d of %d files after the scan", len(now), len(files))
	}
}

// A load in key order gets its files while it runs. The table takes them over, and those of a
// failed load are deleted.
func TestColumnFilesAreWrittenDuringCopy(t *testing.T) {
	n, c := startNewest(t)
	other := n.connect(t)
	execAll(t, c, "CREATE TABLE t (id int PRIMARY KEY, v text)")
	for _, failure := range []error{io.ErrUnexpectedEOF, nil} {
		from, to := io.Pipe()
		done, rows := make(chan error, 1), int64(0)
		go func() {
			_, err := c.PgConn().CopyFrom(t.Context(), from, "COPY t FROM STDIN")
			done <- errors.Join(err, from.Close())
		}()
		first := func() []string { return n.columnFiles("loaded 1.") }
		eventually(t, "the load's first file was written", func() bool {
			var data []byte
			for range 1000 {
				rows++
				data = fmt.Appendf(data, "%d\tloaded %[1]d.\n", rows)
			}
			if _, err := to.Write(data); err != nil {
				t.Fatal(<-done)
			}
			return len(first()) > 0
		})
		wantInt(t, other, 0, "SELECT count(v) FROM t")
		written := first()
		to.CloseWithError(failure)
		if err := <-done; (err == nil) != (failure == nil) {
			t.Fatal(err)
		} else if err != nil {
			eventually(t, "the files were deleted", func() bool { return n.columnFiles("loaded") == nil })
			continue
		}
		wantInt(t, other, rows, "SELECT count(*) FROM t WHERE v = 'loaded ' || id || '.'")
		if !slices.Equal(first(), written) {
			t.Errorf("the table has the files %v, and the load had %v", first(), written)
		}
	}
}

func TestColumnFilesKeepNoRemovedRows(t *testing.T) {
	n, c := startNewest(t)
	removals := []struct{ name, create, remove string }{
		{"deleted", "TABLE $ (id int PRIMARY KEY, v text)", "DELETE FROM $ WHERE id = 7"},
		{
			"erased", "TABLE $ (id int PRIMARY KEY, v text) WITH SYSTEM VERSIONING",
			"ERASE FROM $ WHERE id = 7",
		},
		{"truncated", "TABLE $ (id int PRIMARY KEY, v text)", "TRUNCATE $"},
		{"dropped", "TABLE $ (id int PRIMARY KEY, v text)", "DROP TABLE $"},
		{"erased_s", "STREAM $ (id int, v text)", "ERASE FROM $ WHERE weir_offset BETWEEN 0 AND 4199"},
		{"dropped_s", "STREAM $ (id int, v text)", "DROP STREAM $"},
		{"expired_s", "STREAM $ (id int, v text)", "ALTER STREAM $ SET (retention = '1 second')"},
		{"kept", "TABLE $ (id int PRIMARY KEY, v text)", "DELETE FROM $ WHERE id = 4000"},
		{"kept_s", "STREAM $ (id int, v text)", "INSERT INTO $ VALUES (0, '')"},
	}
	for _, r := range removals {
		in := strings.NewReplacer("$", r.name).Replace
		execAll(t, c, in("CREATE "+r.create),
			in("INSERT INTO $ SELECT g, 'of $ #' || g || repeat('.', 60) FROM generate_series(1, 4200) g"))
		wantInt(t, c, 4200, in("SELECT count(v) FROM $"))
		if len(n.columnFiles(in("of $ #7."))) == 0 {
			t.Errorf("%s has no file", r.name)
		}
	}
	for _, r := range removals {
		execAll(t, c, strings.ReplaceAll(r.remove, "$", r.name))
	}
	for _, r := range removals {
		eventually(t, "the files of "+r.name+" were as its rows", func() bool {
			execAll(t, c, "INSERT INTO kept_s VALUES (0, '')") // retention runs in blocks
			return len(n.columnFiles("of "+r.name+" #7.")) > 0 == strings.HasPrefix(r.name, "kept")
		})
	}
}

// A transaction's scans merge its writes into the chunks that they touch, and a past height shares
// chunks with the present. Each must see exactly its own rows.
func TestScansOfTransactionsAndPastHeights(t *testing.T) {
	n, c := startNewest(t)
	execAll(t, c, "CREATE TABLE t (id int PRIMARY KEY, k int)", "CREATE STREAM s (n int)",
		"INSERT INTO t SELECT 2 * g, 1 FROM generate_series(1, 3000) g", "INSERT INTO s VALUES (1)")
	past := fmt.Sprint("SELECT sum(k) FROM t AS OF HEIGHT ",
		queryInt(t, c, "SELECT max(weir_height) FROM s"))
	other := n.connect(t)
	execAll(t, c, "BEGIN")
	for _, step := range []struct {
		change   string
		all, low int64
	}{
		{"INSERT INTO t VALUES (-1, 10), (3001, 100), (7000, 1000)", 4110, 1610},
		{"UPDATE t SET k = 3 WHERE id IN (2, 6000)", 4114, 1612},
		{"SAVEPOINT p; DELETE FROM t WHERE id BETWEEN 1001 AND 5000", 2014, 512},
		{"ROLLBACK TO p", 4114, 1612},
		{"INSERT INTO t SELECT g, 1 FROM generate_series(10001, 27000) g", 21114, 1612},
		{"ALTER TABLE t ADD more int DEFAULT 5", 21114, 1612},
	} {
		execAll(t, c, step.change)
		wantInt(t, c, step.all, "SELECT sum(k) FROM t")
		wantInt(t, c, step.low, "SELECT sum(k) FROM t WHERE id <= 3001")
		wantInt(t, other, 3000, "SELECT sum(k) FROM t")
	}
	execAll(t, c, "CREATE TABLE fresh AS SELECT id, more FROM t WHERE id < 100")
	wantInt(t, c, 5*50, "SELECT sum(t.more) FROM fresh JOIN t USING (id), s")
	execAll(t, c, "COMMIT")
	wantInt(t, other, 21114, "SELECT sum(k) FROM t")
	wantInt(t, other, 3000, past)
}

// Chunks of long rows have fewer of them, so that a scan's memory does not grow with their width.
func TestChunksOfLongRowsAreSplit(t *testing.T) {
	n, c := startNewest(t)
	const rows, width = 400, 30_000
	execAll(t, c, "CREATE TABLE t (id int PRIMARY KEY, v text)", "CREATE STREAM s (id int, v text)")
	for i := 0; i < rows; i += 50 {
		for _, into := range []string{"t", "s"} {
			execAll(t, c, fmt.Sprintf("INSERT INTO %s SELECT g, repeat('%[1]s', %d) "+
				"FROM generate_series(%d, %d) g", into, width, i, i+49))
		}
	}
	for _, from := range []string{"t", "s"} {
		wantInt(t, c, rows*width, "SELECT sum(length(v)) FROM "+from)
		files := n.columnFiles(strings.Repeat(from, 100))
		if len(files) == 0 {
			t.Errorf("%s has no files", from)
		}
		for _, path := range files {
			if info, err := os.Stat(path); err == nil && info.Size() > 8<<20 {
				t.Errorf("a chunk of %s has %d bytes", from, info.Size())
			}
		}
	}
}

// Older rows do not store the defaults of added columns, but a decoded chunk has them in each row.
func TestLongDefaultsDoNotInflateChunks(t *testing.T) {
	n, c := startNewest(t)
	const rows, columns, width = 2000, 40, 1000
	for _, kind := range []string{"TABLE", "STREAM"} {
		execAll(t, c, fmt.Sprintf("CREATE %s of_%[1]s (id int)", kind),
			fmt.Sprintf("INSERT INTO of_%s SELECT generate_series(1, %d)", kind, rows))
		var added []string
		for i := range columns {
			added = append(added, fmt.Sprintf("ADD c%d text DEFAULT repeat('d', %d)", i, width))
		}
		execAll(t, c, fmt.Sprintf("ALTER %s of_%[1]s %s", kind, strings.Join(added, ", ")))
	}
	var before, after runtime.MemStats
	runtime.ReadMemStats(&before)
	wantInt(t, c, rows*width, "SELECT sum(length(c7)) FROM of_stream")
	if runtime.ReadMemStats(&after); after.TotalAlloc-before.TotalAlloc > rows*columns*width {
		t.Errorf("reading one column allocated %d MiB", (after.TotalAlloc-before.TotalAlloc)>>20)
	}
	wantInt(t, c, rows*width, "SELECT sum(length(c7)) FROM of_table")
	if files := n.columnFiles("dddd"); len(files) < rows*columns*width/(8<<20) {
		t.Errorf("the table has only %d chunks", len(files))
	}
}

// The size of a chunk is estimated from a few of its rows, which here are all short.
func TestUnderestimatedChunkIsSplitInTheBackground(t *testing.T) {
	longtest.Require(t, "writes large column files")
	n, c := startNewest(t)
	execAll(t, c, "CREATE TABLE t (id int PRIMARY KEY, v text)",
		"INSERT INTO t SELECT generate_series(1, 60000)")
	for id := 100; id < 160; id += 10 {
		execAll(t, c, fmt.Sprintf("UPDATE t SET v = id || repeat('x', 600000) WHERE id - %d BETWEEN "+
			"0 AND 9 AND id < 200", id))
	}
	execAll(t, c, "ALTER TABLE t ADD more text DEFAULT 'added'") // all files are written again
	var last []string
	eventually(t, "the file of the last long row was written", func() bool {
		current := n.columnFiles("added")
		last = slices.DeleteFunc(n.columnFiles("159xxx"), func(path string) bool {
			return !slices.Contains(current, path)
		})
		return len(last) > 0
	})
	if slices.Contains(n.columnFiles("100xxx"), last[0]) {
		t.Error("all long rows were read as one chunk")
	}
}
