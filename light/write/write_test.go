package write_test

import (
	"net/http"
	"strings"
	"sync"
	"testing"

	"weir/client/api"
	"weir/light/write"
)

// scripts are run on both a full node and a light node, with a different name substituted for @
// each time.
var scripts = []string{
	`
CREATE TABLE prices@ (id int PRIMARY KEY, cents int);
INSERT INTO prices@ VALUES (1, 300), (2, 120);
CREATE TEMP TABLE news (id int PRIMARY KEY, cents int CHECK (cents > 0));
INSERT INTO news VALUES (2, 130), (3, 250) RETURNING id;
INSERT INTO news VALUES (2, 1);
INSERT INTO prices@ SELECT * FROM news ON CONFLICT (id) DO UPDATE SET cents = excluded.cents;
SELECT id, n.cents FROM prices@ LEFT JOIN news n USING (id) ORDER BY id;
BEGIN;
DELETE FROM prices@ USING news WHERE news.id = prices@.id AND news.id = 3;
CREATE TEMP TABLE gone ON COMMIT DROP AS SELECT count(*) AS n FROM prices@;
TABLE gone;
COMMIT;
TABLE gone;
TABLE prices@;`,
	`
CREATE TABLE t@ (id bigint PRIMARY KEY, name text NOT NULL, n int CHECK (n > 0));
INSERT INTO t@ VALUES (1, 'one', 1), (2, 'two', 2), (3, 'three', 3);
INSERT INTO t@ VALUES (3, 'again', 3);
INSERT INTO t@ VALUES (4, NULL, 3);
INSERT INTO t@ VALUES (4, 'four', 0);
UPDATE t@ SET n = n + 1 WHERE id < 3;
UPDATE t@ SET n = 9 WHERE id = 77;
UPDATE t@ SET n = 0 WHERE id = 1;
INSERT INTO t@ SELECT id + 10, name, n FROM t@ WHERE n > 2;
INSERT INTO t@ VALUES (1, 'uno', 1), (5, 'five', 5) ON CONFLICT DO NOTHING;
INSERT INTO t@ VALUES (1, 'uno', 1) ON CONFLICT (id) DO UPDATE SET name = excluded.name
  RETURNING name, n;
UPDATE t@ SET name = upper(name) WHERE id IN (2, 3) RETURNING id, name;
DELETE FROM t@ WHERE id > 10 RETURNING *;
DELETE FROM t@ WHERE id = 10;
TABLE t@;`,
	`
CREATE TABLE b@ (id int PRIMARY KEY, v int);
CREATE STREAM s@ (k text, v int);
BEGIN;
INSERT INTO b@ VALUES (1, 1), (2, 2);
INSERT INTO s@ VALUES ('in', 1);
UPDATE b@ SET v = 5 WHERE id = 1;
COMMIT;
BEGIN;
INSERT INTO b@ VALUES (3, 3);
ROLLBACK;
BEGIN;
INSERT INTO b@ VALUES (4, 4);
SELECT nothing;
INSERT INTO b@ VALUES (5, 5);
COMMIT;
BEGIN;
INSERT INTO b@ VALUES (6, 6);
INSERT INTO b@ VALUES (1, 7);
COMMIT;
TABLE b@;
SELECT * FROM s@;`,
	`
CREATE TABLE c@ (id int PRIMARY KEY, v text);
CREATE STREAM d@ (k int CHECK (k > 0), at timestamptz, WATERMARK FOR at AS at);
COPY c@ FROM STDIN;
1	one
2	\N
\.
COPY c@ FROM STDIN (FORMAT csv);
2,two
\.
COPY d@ FROM STDIN (FORMAT csv);
1,2026-01-02
2,2026-01-03
\.
COPY d@ FROM STDIN (FORMAT csv);
1,2026-01-02
0,2026-01-03
\.
INSERT INTO d@ VALUES (3, '2026-01-01'), (4, '2026-01-04');
TABLE c@;
SELECT k FROM d@;`,
	`
CREATE TABLE e@ (id int PRIMARY KEY, v text);
CREATE TABLE e@ (id int PRIMARY KEY, v text);
CREATE TABLE IF NOT EXISTS e@ (id int PRIMARY KEY, v text);
CREATE MATERIALIZED VIEW f@ AS SELECT v, count(*) AS n FROM e@ GROUP BY v;
INSERT INTO e@ VALUES (1, 'x'), (2, 'x');
TABLE f@;
GRANT SELECT ON e@ TO guest;
DROP TABLE e@;
DROP MATERIALIZED VIEW f@;
DROP TABLE e@;
DROP TABLE e@;
CREATE TABLE g@ (id int PRIMARY KEY);`,
	`
CREATE TYPE m@ AS ENUM ('low', 'high');
CREATE TABLE h@ (id serial PRIMARY KEY, name text UNIQUE, m m@ DEFAULT 'low');
CREATE TABLE i@ (h int REFERENCES h@ ON DELETE CASCADE, note text);
CREATE VIEW j@ AS SELECT name, note FROM h@ JOIN i@ ON h@.id = i@.h;
BEGIN;
INSERT INTO h@ (name) VALUES ('a'), ('b') RETURNING id, m;
INSERT INTO i@ SELECT id, 'of ' || name FROM h@;
SELECT * FROM j@ ORDER BY name;
SAVEPOINT s;
INSERT INTO h@ (name) VALUES ('a');
ROLLBACK TO s;
INSERT INTO i@ VALUES (99, 'none');
ROLLBACK TO s;
UPDATE h@ SET m = 'high' WHERE name = 'b' RETURNING *;
ALTER TABLE h@ ADD COLUMN n int DEFAULT 7;
SELECT name, n FROM h@ ORDER BY name;
COMMIT;
DELETE FROM h@ WHERE name = 'a';
INSERT INTO h@ (name) VALUES ('b');
INSERT INTO i@ VALUES (99, 'none');
TABLE i@;
CREATE TABLE k@ AS SELECT name, n FROM h@;
INSERT INTO k@ VALUES ('b', 7);
DELETE FROM k@ WHERE name = 'b';
TRUNCATE h@ RESTART IDENTITY CASCADE;
INSERT INTO h@ (name) VALUES ('c') RETURNING id;`,
}

// forged simulates a node that returns a receipt without forwarding the transaction.
func forged(rw http.ResponseWriter, r *http.Request) bool {
	if r.URL.Path != api.PathTx {
		return false
	}
	_, _ = rw.Write([]byte(`{"hash":"00","height":3,"code":0}`))
	return true
}

// TestWrites writes through light nodes with psql and a driver, with both honest and dishonest
// nodes.
func TestWrites(t *testing.T) {
	if testing.Short() {
		t.Skip("runs a validator for some seconds")
	}
	w := newWorld(t)
	sameAsANode(t, w)
	for name, test := range map[string]func(t *testing.T, w *world){
		"lies": testLies, "only liars": testOnlyLiars, "rights": testRights, "programs": testDriver,
		"status": testStatus, "idle": testIdle, "crash": testCrash,
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			test(t, w)
		})
	}
}

// sameAsANode checks that psql gets the same output from a full node as from a light node with
// three honest nodes and a dishonest one.
func sameAsANode(t *testing.T, w *world) {
	said := func(at, script, word string) string {
		return strings.ReplaceAll(psql(t, at, "weir", strings.ReplaceAll(script, "@", word)), word, "@")
	}
	var all sync.WaitGroup
	want := make([]string, len(scripts))
	for i, script := range scripts {
		all.Go(func() { want[i] = said(w.pg, script, "_qa") })
	}
	all.Wait()
	n := w.light(t, t.TempDir(), &write.Options{Key: w.user}, w.withLiar(t, forged)...)
	for i, script := range scripts {
		// sequentially, so that no other transaction affects the row counts
		got := said(n.at, script, "_qb")
		if got != want[i] { // on a busy machine a node may respond too late, and its notices are lost
			got = said(n.at, script, "_qc")
		}
		if got != want[i] {
			t.Errorf("the light node says\n%s\nwant\n%s", got, want[i])
		}
	}
}

func TestShortSequenceHasNoGaps(t *testing.T) {
	w := newWorld(t)
	n := w.light(t, t.TempDir(), &write.Options{Key: w.user}, w.url)
	out := psql(t, n.at, "weir", `CREATE SEQUENCE q MAXVALUE 3;
		SELECT array_agg(nextval('q')) FROM generate_series(1, 3);`)
	if !strings.Contains(out, "{1,2,3}") {
		t.Error(out)
	}
}

func TestLargeCopyIntoStreamIsRefusedAsAWhole(t *testing.T) {
	w := newWorld(t)
	n := w.light(t, t.TempDir(), &write.Options{Key: w.user}, w.url)
	out := psql(t, n.at, "weir", "CREATE STREAM s (n int);\nCOPY s FROM STDIN;\n"+
		strings.Repeat("1\n", 8193)+"\\.\nSELECT 'stored ' || count(*) FROM s;")
	if !strings.Contains(out, "more than 8192 rows") || !strings.Contains(out, "stored 0") {
		t.Error(out)
	}
}
