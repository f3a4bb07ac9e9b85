package node_test

import (
	"cmp"
	"fmt"
	"math/rand/v2"
	"strings"
	"testing"

	"weir/client/api"
	"weir/internal/longtest"
)

// columnSchema shows alice the columns id and n of each relation. The twins differ in the others.
const columnSchema = `
	CREATE TABLE people (id int PRIMARY KEY, s text, n int CHECK (n < length(s) + 100), z int,
		g int GENERATED ALWAYS AS (100 / (n + 1) + 0 * z) STORED) WITH (history = true);
	CREATE INDEX ON people (z); CREATE UNIQUE INDEX ON people (n, s);
	CREATE STREAM visits (id int, s text, n int, z int, at timestamp DEFAULT '2020-01-01');
	CREATE MATERIALIZED VIEW copies AS TABLE people;
	CREATE VIEW shown AS SELECT id, s, n, z FROM people;
	GRANT SELECT (id, n) ON people, visits, copies, shown TO alice;
	GRANT UPDATE (n), INSERT (id, n), DELETE ON people TO alice`

// In these templates, {R} is a relation, {V} a visible column, and {C} any column.
var (
	columnReads = []string{
		"SELECT id, {C} FROM {R} ORDER BY 1",
		"SELECT id FROM {R} WHERE 1 / {C}::int > 0 ORDER BY 1",
		"SELECT id FROM {R} ORDER BY {C}, id LIMIT 2",
		"SELECT {V} FROM {R} LIMIT 2",
		"SELECT array_agg({V}), count(*) FROM {R}",
		"SELECT {V}, row_number() OVER (), lag({C}) OVER () FROM {R}",
		"SELECT DISTINCT ON ({C}) id FROM {R}",
		"SELECT count(*) FROM {R} GROUP BY {C} ORDER BY 1",
		"SELECT count(*) FROM {R} a FULL JOIN {R} b USING ({C})",
		"SELECT count(b) FROM {R} a LEFT JOIN {R} b ON a.id = b.n",
		"SELECT {C} FROM (SELECT id, n FROM {R}) x ORDER BY 1",
		"SELECT (SELECT x.{C}) FROM {R} x ORDER BY 1",
		"SELECT x FROM {R} x", "SELECT * EXCEPT (s) FROM {R}", "SELECT j.* FROM ({R} a CROSS JOIN acl) j",
		"SELECT {C} FROM TUMBLE(visits, at, interval '1 day') ORDER BY 1",
		"SELECT v FROM {R} MATCH_RECOGNIZE (ORDER BY id MEASURES a.{C} AS v " +
			"PATTERN (a) DEFINE a AS true)",
		"SELECT 6 / id FROM {R} WHERE 6 / id > 0 UNION ALL SELECT {C}::int FROM {R} WHERE 6 / id > 0",
	}
	columnWrites = []string{
		"INSERT INTO mine SELECT {C}::int FROM {R}",
		"WITH w AS (UPDATE people SET n = n WHERE {C}::int > 1 RETURNING {C}::int) " +
			"INSERT INTO mine TABLE w",
		"UPDATE people SET n = 1000 WHERE id = 1", "UPDATE people SET n = -1",
		"INSERT INTO people (id) VALUES (1)",
		"INSERT INTO people (id) VALUES (1) ON CONFLICT (id) DO UPDATE SET n = people.n " +
			"WHERE people.z > 0",
		"DELETE FROM people WHERE {C} IS NULL RETURNING {C}",
		"MERGE INTO mine USING {R} x ON false WHEN NOT MATCHED THEN INSERT VALUES (x.{C}::int)",
	}
	columnSessions = []string{
		"{Q}", "{Q}", "{Q}", "{Q}", "{Q} AS OF HEIGHT $now", "EXPLAIN {Q}", "EXPLAIN ANALYZE {Q}",
		"COPY ({Q}) TO STDOUT", "BEGIN; {Q} FOR UPDATE; ROLLBACK",
		"BEGIN ISOLATION LEVEL SERIALIZABLE; {Q}; {W}; TABLE mine; ROLLBACK",
		"{W}; TABLE mine; DELETE FROM mine",
	}
)

// TestNonInterferenceOfColumns is TestNonInterference for privileges on columns.
func TestNonInterferenceOfColumns(t *testing.T) {
	longtest.Require(t, "runs two networks")
	var pair [2]*twin
	for k := range pair {
		w := newTwin(t, *twinSeed, uint64(k+1))
		rows := fmt.Sprintf(" (id, s, n, z) SELECT g, '%s' || (g * %d %% 5), g %% 3 + 3 * (g / 3), "+
			"(g * %[2]d) %% 4 FROM generate_series(1, 4) g", marker, k+2)
		w.exec(t, columnSchema, "INSERT INTO people"+rows, "INSERT INTO visits"+rows)
		pair[k], w.past = w, newest(t, w.network)
	}
	r, outcomes := rand.New(rand.NewPCG(*twinSeed, 0)), map[string]int{}
	pick := func(from ...string) string { return from[r.IntN(len(from))] }
	fill := func(text string) string {
		text = strings.ReplaceAll(text, "{Q}", pick(columnReads...))
		text = strings.ReplaceAll(text, "{W}", pick(columnWrites...))
		for strings.Contains(text, "{") {
			text = strings.Replace(text, "{V}", pick("id", "n"), 1)
			text = strings.Replace(text, "{C}", pick("id", "n", "id", "n", "s", "z"), 1)
			text = strings.Replace(text, "{R}",
				pick("people", "people", "visits", "copies", "shown", "people_history"), 1)
		}
		return text
	}
	for i := range *twinProbes / 2 {
		text, run := fill(pick(columnSessions...)), (*twin).script
		switch i % 10 {
		case 0:
			text, run = fill("{W}"), (*twin).signed
		case 1:
			text = fill("{Q}")
			run = func(w *twin, query string) string { return w.request(api.PathQuery, query) }
		}
		a, b := maskTime(run(pair[0], text)), maskTime(run(pair[1], text))
		if shows([]byte(a+b)) || a != b {
			t.Errorf("probe %d depends on a hidden column: %s\n%.300q\n%.300q", i, text, a, b)
		}
		outcomes[cmp.Or(errorInText.FindString(a), "no error")]++
	}
	if t.Log(outcomes); outcomes["no error"] < *twinProbes/10 {
		t.Error("too few probes were answered")
	}

	// These show whole rows, or when they change, even for a query of visible columns.
	w := pair[0]
	expectOutcome(t, w.alice, "SELECT id FROM people FOR SYSTEM_TIME AS OF now()", "42501")
	for _, relation := range []string{"people", "visits", "copies", "shown"} {
		query := "SELECT id, n FROM " + relation
		for how, got := range map[string]string{
			"proof":   w.request(api.PathProve, query),
			"lineage": w.request(api.PathWhy, query+" WHERE id = 1"),
			"feed":    w.request(api.PathChanges, query), "view": w.materialize(query),
			"cursor": w.script("DECLARE c CURSOR WITH HOLD FOR SUBSCRIBE (" + query + ")"),
		} {
			if !strings.HasPrefix(got, "error 42501") {
				t.Errorf("%s of %s: %.300q", how, query, got)
			}
		}
	}
}
