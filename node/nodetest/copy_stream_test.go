package nodetest

import (
	"errors"
	"fmt"
	"io"
	"strings"
	"sync"
	"testing"
	"testing/iotest"
	"time"

	"github.com/jackc/pgx/v5/pgconn"

	"weir/internal/longtest"
)

// manyRows is more than a transaction holds in memory, and than a block appends.
const manyRows = 210_000

const copiedStream = `CREATE TYPE mood AS ENUM ('ok');
	CREATE DOMAIN positive AS int NOT NULL CHECK (VALUE > 0);
	CREATE STREAM s (n positive, gone int, m mood, ts timestamptz, id int DEFAULT 7,
		twice int GENERATED ALWAYS AS (2 * n) STORED, WATERMARK FOR ts AS ts)`

// descending returns COPY data with the numbers from first on, whose times go backwards.
func descending(first, n int) string {
	var data strings.Builder
	for i := first; i < first+n; i++ {
		fmt.Fprintf(&data, "%d\tok\t%d-01-01\n", i, 2020-i/10_000)
	}
	return data.String()
}

func startCopiedStream(t *testing.T) (*Network, *pgconn.PgConn) {
	n := Start(t)
	c := Connect(t, n.DSN("weir"))
	ExpectAll(t, c, copiedStream, "", "ALTER STREAM s DROP COLUMN gone", "",
		"CREATE MATERIALIZED VIEW v AS SELECT count(*) FROM s", "")
	return n, c
}

// expectCopy copies into s, and compares the tag, or the SQLSTATE and context of the error.
func expectCopy(t *testing.T, c *pgconn.PgConn, data io.Reader, want string) {
	t.Helper()
	tag, err := c.CopyFrom(t.Context(), data, "COPY s (n, m, ts) FROM STDIN")
	got := tag.String()
	if e, ok := errors.AsType[*pgconn.PgError](err); ok {
		got = e.Code + " " + e.Where
	}
	if !strings.HasPrefix(got, want) {
		t.Fatalf("%s (%v), want %s", got, err, want)
	}
}

func TestCopyIntoStreamOfAnySizeIsAtomic(t *testing.T) {
	n, c := startCopiedStream(t)
	data, reader := descending(1, manyRows), Connect(t, n.DSN("weir"))
	for last, want := range map[string]string{
		"x\tok": "22P02 COPY s, line 9001", "\\N\tok": "23502", "1\tsad": "22P02",
	} {
		expectCopy(t, c, strings.NewReader(descending(1, 9000)+last+"\t2000-01-01\n"), want)
	}
	expectCopy(t, c, strings.NewReader(data+"0\tok\t2000-01-01\n"), "23514 COPY s, line 210001")
	expectCopy(t, c, io.MultiReader(strings.NewReader(data), iotest.ErrReader(io.ErrClosedPipe)),
		"57014")
	ExpectAll(t, c, "SELECT (TABLE v), count(*) FROM s", "0|0")

	var readers sync.WaitGroup
	readers.Go(func() {
		for t.Context().Err() == nil {
			got := AnswerOrState(t, reader, "SELECT (TABLE v), count(*) FROM s")
			if got != "0|0" {
				if got != "210000|210000" {
					t.Errorf("a reader has seen %s", got)
				}
				return
			}
		}
	})
	expectCopy(t, c, strings.NewReader(data), "COPY 210000")
	readers.Wait()
	ExpectAll(t, c, "SET weir.max_lag = 0; TABLE v", "210000", "SELECT count(*) FROM s_late", "0",
		`SELECT count(DISTINCT weir_height) > 1, count(DISTINCT weir_offset - n), sum(id) / 7,
			bool_and(twice = 2 * n) FROM s`, "t|1|210000|t")
}

func TestLargeCopyIntoStreamIsPartOfItsTransaction(t *testing.T) {
	_, c := startCopiedStream(t)
	const half = manyRows / 2
	copyFrom := func(first int) {
		t.Helper()
		expectCopy(t, c, strings.NewReader(descending(first, half)), "COPY 105000")
	}
	insert := func(n int) string {
		return fmt.Sprintf("INSERT INTO s (n, ts) VALUES (%d, '1990-01-01')", n)
	}
	ExpectAll(t, c, "CREATE TABLE t (n int UNIQUE DEFERRABLE INITIALLY DEFERRED)", "", "BEGIN", "")
	copyFrom(1)
	ExpectAll(t, c, "INSERT INTO t VALUES (1), (1); COMMIT", "23505", "BEGIN", "")
	expectCopy(t, c, strings.NewReader(descending(1, half)+descending(0, 1)), "23514")
	ExpectAll(t, c, "COMMIT", "", "TABLE v", "0",
		"BEGIN; INSERT INTO t VALUES (1); "+insert(1), "")
	copyFrom(2)
	ExpectAll(t, c, insert(half+2)+"; SAVEPOINT p; TABLE v", "0A000", "ROLLBACK TO p", "")
	copyFrom(1)
	ExpectAll(t, c, "ROLLBACK TO p", "")
	copyFrom(half + 3)
	ExpectAll(t, c, insert(2*half+3)+"; COMMIT", "", "SELECT * FROM v, t", "210003|1",
		"SELECT count(DISTINCT weir_offset - n), (SELECT count(*) FROM s_late) FROM s", "1|0")
}

func TestInsertIntoStreamTakesMoreThanABatch(t *testing.T) {
	c := Connect(t, Start(t).DSN("weir"))
	ExpectAll(t, c, "CREATE STREAM s (n int CHECK (n <= 9000)) WITH (corrections = true)", "",
		"INSERT INTO s SELECT generate_series(1, 9001)", "23514",
		"INSERT INTO s SELECT generate_series(1, 9000)", "INSERT 0 9000",
		"BEGIN; INSERT INTO s SELECT 0 FROM generate_series(0, 100000)", "INSERT 0 100001",
		"DELETE FROM s WHERE n = 0", "0A000", "ROLLBACK; SELECT count(*) FROM s", "9000")
}

// The parts after the expiry began the load again, and COPY succeeded without its first rows.
func TestCopyFailsIfItsFirstRowsHaveExpired(t *testing.T) {
	longtest.Require(t, "commits more than 1,000 blocks")
	n := Start(t)
	c, other := Connect(t, n.DSN("weir")), Connect(t, n.DSN("weir"))
	ExpectAll(t, c, "CREATE TABLE s (n int, m text, ts date); CREATE STREAM tick (n int)", "")
	data, client := io.Pipe()
	go func() {
		defer client.Close()
		_, _ = io.WriteString(client, descending(1, 60_000))
		// A load expires after 1,000 blocks and 15 seconds.
		for i, start := 0, time.Now(); i < 1500 || time.Since(start) < 20*time.Second; i++ {
			ExpectAll(t, other, "INSERT INTO tick VALUES (1)", "")
		}
		_, _ = io.WriteString(client, descending(60_001, 10))
	}()
	expectCopy(t, c, data, "55000")
	ExpectAll(t, c, "SELECT count(*) FROM s", "0")
}

func TestLargeCopyIntoTableStoresAllOrNothing(t *testing.T) {
	c := Connect(t, Start(t).DSN("weir"))
	ExpectAll(t, c, `CREATE TABLE parent (n int PRIMARY KEY); CREATE TABLE log (n int);
		INSERT INTO parent SELECT generate_series(1, 9000);
		CREATE FUNCTION note() RETURNS trigger LANGUAGE plpgsql AS $$BEGIN
			INSERT INTO log VALUES (NEW.n / NEW.n); RETURN NEW; END$$`, "")
	for definition, want := range map[string]string{
		"ALTER TABLE s ADD FOREIGN KEY (n) REFERENCES parent":                      "23503",
		"CREATE TRIGGER t BEFORE INSERT ON s FOR EACH ROW EXECUTE FUNCTION note()": "22012",
		"CREATE MATERIALIZED VIEW v AS TABLE s; ALTER TABLE s ADD CHECK (n > 0)":   "23514",
	} {
		ExpectAll(t, c, "CREATE TABLE s (n int, m text, ts date)", "", definition, "")
		for _, begin := range []string{"", "BEGIN"} {
			ExpectAll(t, c, begin, "")
			expectCopy(t, c, strings.NewReader(descending(1, 9000)+descending(0, 1)), want)
			ExpectAll(t, c, "COMMIT", "", "SELECT count(*), (SELECT count(*) FROM log) FROM s", "0|0")
		}
		ExpectAll(t, c, "DROP TABLE s CASCADE", "")
	}
}
