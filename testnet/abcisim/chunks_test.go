package abcisim

import (
	"fmt"
	"strings"
	"testing"

	"github.com/cockroachdb/datadriven"
)

// Queries read tables and streams in chunks, whose decoded columns a node caches. Results must
// equal those that the verifier computes from proven rows: on the first read, from the cache, and
// after rows and definitions have changed.
func TestColumnCacheKeepsResults(t *testing.T) {
	x := newScript(t, &datadriven.TestData{Cmd: "network"})
	for _, change := range []string{
		`CREATE TABLE t (id int PRIMARY KEY, k int, v text);
		CREATE TABLE names (k int PRIMARY KEY, name text);
		CREATE STREAM s (id int, k int, v text);
		INSERT INTO names VALUES (1, 'one'), (2, 'two'), (3, NULL);
		INSERT INTO t SELECT g, nullif(g % 5, 4), 'v' || g % 97 FROM generate_series(1, 3000) g;
		INSERT INTO s SELECT * FROM t WHERE id <= 1000; INSERT INTO s VALUES (0, 1, 'v7')`,
		"",
		"UPDATE t SET k = 2 WHERE id IN (1, 1500, 3000); DELETE FROM t WHERE id BETWEEN 700 AND 720",
		"ALTER TABLE t ADD more int DEFAULT 3; ALTER STREAM s ADD COLUMN more int DEFAULT 4",
		"ALTER TABLE t ALTER more TYPE text; ERASE FROM s WHERE weir_offset = 1000",
	} {
		if change != "" {
			if said := x.Exec(change, false); strings.Contains(said, "ERROR") {
				t.Fatal(said)
			}
		}
		for _, text := range []string{
			"SELECT count(*) FROM $", "SELECT k, max(v), min(id) FROM $ GROUP BY k",
			"SELECT * FROM $ WHERE v LIKE '%7' AND id BETWEEN 600 AND 2100",
			"SELECT name, sum(id) FROM $ JOIN names USING (k) GROUP BY name",
			"SELECT k FROM $ ORDER BY k DESC NULLS LAST LIMIT 3", "SELECT v FROM $ ORDER BY id DESC LIMIT 2",
			"SELECT count(*) FROM $ a JOIN $ b ON a.id = b.k WHERE a.id < 3",
		} {
			for _, relation := range []string{"t", "s"} {
				if said := x.Query(strings.ReplaceAll(text, "$", relation)); strings.Contains(said, "ERROR") {
					t.Fatal(said)
				}
			}
		}
		said := x.Query("SELECT count(*) FROM t WHERE 1 / (id - 2000) > 0")
		if !strings.Contains(said, "22012") {
			t.Errorf("a row that fails its filter: %s", said)
		}
	}
}

// A query aggregates a large relation chunk by chunk, and skips chunks by the zone maps of integer
// and time columns. Its results and errors must equal those that the verifier computes from all
// rows at once.
func TestChunkedExecutionKeepsResults(t *testing.T) {
	x := newScript(t, &datadriven.TestData{Cmd: "network"})
	x.SkipChecks = true
	setup := `CREATE STREAM s (id int, k int, n bigint, day date, f float8);
		CREATE TABLE few (id int PRIMARY KEY, k int, far bigint, name text);
		INSERT INTO few VALUES (1, 1, 1, 'a'), (2, 1, 4000000000, 'b'), (3, 3, 3, 'a'), (4, 9, 3, 'c');`
	for part := range 6 {
		setup += fmt.Sprintf(`INSERT INTO s SELECT g, g %% 5, nullif(g %% 7 - 3, %d),
			date '2026-01-01' + g / 100, 1.0 / g FROM generate_series(%d, %d) g;`,
			part, 1000*part+1, 1000*part+1000)
	}
	if said := x.Exec(setup, false); strings.Contains(said, "ERROR") {
		t.Fatal(said)
	}
	for text, want := range map[string]string{
		"SELECT count(*), min(n), max(n), min(id), max(day), sum(f) FROM s":                "6000",
		"SELECT k, count(*), min(n), max(-id) FROM s GROUP BY k HAVING count(*) > 1000":    "1200",
		"SELECT id, count(*) FROM s GROUP BY id ORDER BY id DESC LIMIT 2":                  "5999",
		"SELECT 1 / (count(*) - 3000) FROM s":                                              "0",
		"SELECT count(*), sum(n) FROM s WHERE day >= '2026-01-12' AND day < '2026-01-13'":  "100",
		"SELECT count(*) FROM s WHERE n > 2":                                               "714",
		"SELECT count(*) FROM s WHERE id > 5 AND id < 3":                                   "0",
		"SELECT count(*) FROM s WHERE id > 10 AND 1 / (id - 5) = 0":                        "5990",
		"SELECT count(*) FROM s WHERE 1 / (id - 5) = 0 AND id > 10":                        "22012",
		"SELECT name, count(*), sum(n) FROM s JOIN few USING (k) GROUP BY name":            "2400",
		"SELECT name, count(*) FROM few JOIN s ON s.n = few.far GROUP BY name":             "714",
		"SELECT count(*) FROM s JOIN few USING (k) WHERE 1 / (few.id - 2) > 0":             "22012",
		"SELECT count(*) FROM s JOIN (SELECT * FROM few WHERE id = 7) f USING (k)":         "0",
		"SELECT count(DISTINCT k), percentile_disc(0.5) WITHIN GROUP (ORDER BY id) FROM s": "3000",
	} {
		if said := x.Query(text); !strings.Contains(said, want) {
			t.Errorf("%s: %s", text, said)
		}
	}
}

// Small batches of a stream are cached as one chunk, and skipped by its zone map. Results must
// equal the verifier's while the last chunk grows and batches are erased.
func TestChunksOfSmallBatches(t *testing.T) {
	x := newScript(t, &datadriven.TestData{Cmd: "network"})
	next := 0
	insert := func(sizes ...int) (text string) {
		for _, n := range sizes {
			text += fmt.Sprintf(`INSERT INTO s SELECT g, nullif(g / 1000, 4)
				FROM generate_series(%d, %d) g;`, next, next+n-1)
			next += n
		}
		return text
	}
	for _, change := range []string{
		"CREATE STREAM s (id int, k int);" + insert(1, 2, 70), insert(1), insert(3900, 1, 200, 1, 5),
		"ERASE FROM s WHERE weir_offset = 73", insert(2) + "ERASE FROM s WHERE weir_offset = 4175",
	} {
		if said := x.Exec(change, false); strings.Contains(said, "ERROR") {
			t.Fatal(said)
		}
		for _, where := range []string{
			"weir_offset <= 2", "true", "weir_offset <= 2", "weir_offset BETWEEN 3 AND 4175", "id = 73",
			"id >= 4174", "id <= 4175 AND id > 4173", "k = 0", "k > 2", "k IS NULL",
		} {
			said := x.Query("SELECT count(*), sum(id), max(k) FROM s WHERE " + where)
			if strings.Contains(said, "ERROR") {
				t.Fatal(said)
			}
		}
	}
}
