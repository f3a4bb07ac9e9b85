package abcisim

import (
	"strings"
	"testing"

	"github.com/cockroachdb/datadriven"
)

// Queries read tables and streams in pieces, of which a node keeps the columns. Their answers are
// those that the verifier computes from proven rows: the first time, from the cache, and after rows
// and definitions have changed.
func TestCachedColumnsChangeNoAnswer(t *testing.T) {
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
			if said := x.exec(change, false); strings.Contains(said, "ERROR") {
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
				if said := x.query(strings.ReplaceAll(text, "$", relation)); strings.Contains(said, "ERROR") {
					t.Fatal(said)
				}
			}
		}
		said := x.query("SELECT count(*) FROM t WHERE 1 / (id - 2000) > 0")
		if !strings.Contains(said, "22012") {
			t.Errorf("a row that fails its filter: %s", said)
		}
	}
}
