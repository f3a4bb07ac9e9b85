package blockfuzz

import (
	"fmt"
	"strings"
	"testing"

	"weir/internal/longtest"
)

// lastBlock executes each text in a block with a tenth of the default budgets. The table t has
// 1,000 short rows, and u has two of 100 KB. The texts are expanded like kinds, with a Count of 90;
// $L is a literal of 60 KB.
func lastBlock(t *testing.T, texts ...string) Block {
	t.Helper()
	r := newRun(t, 10)
	for _, text := range append([]string{
		strings.Join(schema, ";"),
		"INSERT INTO t SELECT g, g, g, 'x' || g FROM generate_series(1, 1000) g;" +
			"INSERT INTO u SELECT g, g, g, repeat('x', 100000) FROM generate_series(1, 2) g",
	}, texts...) {
		r.add(kind{text: text}.expand(90, "$I", "", "$L", "'"+strings.Repeat("l", 60_000)+"'::text"),
			false)
		if err := r.flush(); err != nil {
			t.Fatal(err)
		}
	}
	b := r.blocks[len(r.blocks)-1]
	if rej := b.Txs[0].Rejected; rej != nil && !strings.HasPrefix(rej.Error(), "54000") {
		t.Errorf("%s: %v", texts, rej)
	}
	return b
}

func TestLargeValuesAreNotCopiedBeforeTheyAreCharged(t *testing.T) {
	for _, text := range []string{
		sink + "t WHERE CASE WHEN a > 0 THEN $L ELSE x END = x",
		sink + "t WHERE ROW(a, $L)::text = x",
		sink + "t, string_to_table(x, $L)",
		sink + "(SELECT $L AS l, random() AS r FROM t) q WHERE l < r::text",
		sink + "u WHERE ROW(ROW(ROW(ROW(ROW(ROW(ROW(repeat(chr(34), 100000 * a))))))))::text = x",
		sink + "u JOIN u w ON [ AND |u.x = w.x]",
		"INSERT INTO k (x) SELECT max(repeat('a', 70000)) FROM t",
		"UPDATE u SET a = length(ROW([,|x, x, x])::text)",
		"UPDATE u SET a = a RETURNING [,|x, x, x]",
	} {
		if b := lastBlock(t, text); b.Allocated > 100<<20 {
			t.Errorf("%s: %v", text, &b)
		}
	}
}

func TestShortWritesDoNotCopyLongNeighbours(t *testing.T) {
	longtest.Require(t, "stores 30 MB four times")
	const rows, megabytes = 120, 30
	for name, ddl := range map[string]string{
		"table": "",
		"index": "CREATE INDEX ON h (a)",
		"view":  view + "SELECT a, id, x FROM h",
		"state": view + "SELECT h.x, k.x AS y FROM h JOIN k ON h.a = k.a",
	} {
		texts := []string{"DROP TABLE h; CREATE TABLE h (id int PRIMARY KEY, a int, x text)"}
		if ddl != "" {
			texts = append(texts, ddl)
		}
		for i := 0; i < rows; i += 4 {
			texts = append(texts, fmt.Sprintf("INSERT INTO h SELECT 2 * g, 2 * g, repeat('x', %d) "+
				"FROM generate_series(%d, %d) g", megabytes<<20/rows, i, i+3))
		}
		b := lastBlock(t, append(texts, fmt.Sprintf(
			"INSERT INTO h SELECT 2 * g + 1, 2 * g + 1 FROM generate_series(0, %d, 4) g", rows))...)
		ran := b.Txs[0].Rejected == nil && (b.Work > 0) == strings.HasPrefix(ddl, view)
		if !ran || b.Allocated > megabytes<<20/3 {
			t.Errorf("%s: %v", name, &b)
		}
	}
}

// The last block of each case is short, but works through what earlier ones have stored.
func TestWorkOnStoredStateIsCharged(t *testing.T) {
	for name, c := range map[string]struct {
		work  uint64
		texts []string
	}{
		"duplicates in a window function": {25_000, []string{
			"CREATE MATERIALIZED VIEW d AS SELECT 0 AS a FROM t, generate_series(1, 20) " +
				"UNION ALL SELECT a FROM k",
			view + "SELECT ntile(1) OVER (ORDER BY a) FROM d", "INSERT INTO k (a) VALUES (1)",
		}},
		"running state": {3000, []string{
			view + "SELECT length(max_by(x, b) OVER (ORDER BY id)) FROM u",
			"INSERT INTO u SELECT g, g, g, '' FROM generate_series(3, 5) g", "DELETE FROM u WHERE id = 5",
		}},
		"rows that come and go between blocks": {4000, []string{
			view + "SELECT id FROM t WHERE now() >= ts AND now() < ts + INTERVAL '1 microsecond'",
			"UPDATE t SET ts = now() + INTERVAL '0.5 seconds'", "DELETE FROM k",
		}},
		"producers of a grant": {1500, []string{"GRANT INSERT ON s TO clerk WRITERS ([,|w#])"}},
	} {
		if b := lastBlock(t, c.texts...); b.Work+b.TxWork < c.work || b.Txs[0].Rejected != nil {
			t.Errorf("%s: %v: %v", name, &b, b.Txs[0].Rejected)
		}
	}
}

// Each statement takes at least as long as the budget allows, and must be charged accordingly.
func TestCostlyFunctionsExhaustTheBudget(t *testing.T) {
	const (
		zeros = "string_to_array(repeat('0,', 900) || a, ',')"
		list  = "to_jsonb(" + zeros + ")"
		where = sink + "t WHERE "
	)
	for _, text := range []string{
		where + "id < 20 AND array_fill(a::float8, array_append(NULL, 250000)) IS NULL",
		where + "id < 80 AND format('%1000000s%z', x) = ''",
		where + "id = 1 AND " + list + " = ANY (CAST(" + zeros + " AS jsonb ARRAY))",
		where + "id < 9 AND greatest(" + list + ", [,|'#']) IS NULL",
		where + "id = 1 AND " + list + " @? '$ ? (@ > $ && @ < $ && @ == 1)'",
		where + "id = 1 AND regexp_replace($L || x, '(y)?l', repeat('\\1', 2000), 'g') = ''",
		where + "regexp_instr($L, 'x', 29000 + a) > 0",
		where + "substring(x SIMILAR repeat('y', 200) ESCAPE '!') = ''",
		where + "to_char(a, repeat('y', 1000)) < to_char(a, repeat('z', 1000))",
		where + "id < 200 AND ([ OR |(a || '#e-320')::float8 < 0])",
		sink + "t, jsonb_object_keys(jsonb_build_object('k', array_fill(0, array_append(NULL, 600))))",
		sink + "(SELECT string_agg(left(x, 0), '') OVER () AS c FROM t) q WHERE c > ''",
		sink + "(SELECT [,|corr(a + #, b) AS c#] FROM t WHERE id < 400 GROUP BY id) q " +
			"WHERE [ OR |c# > 0]",
		sink + "(SELECT [,|lead(a + #, o) OVER (ORDER BY ts) AS c#] FROM " +
			"(SELECT *, length(repeat(coalesce('a'), 60000)) AS o FROM s) i) q WHERE [ OR |c# > 0]",
	} {
		if b := lastBlock(t, text); b.TxWork < 199_000 {
			t.Errorf("%s: %v", text, &b)
		}
	}
}

func TestIntermediateRowsAreCharged(t *testing.T) {
	const shared = ") [ UNION ALL |(SELECT '#' INTERSECT TABLE w)]) q"
	for name, texts := range map[string][]string{
		"pairs that cancel": {
			view + "SELECT t.id, h.id AS j FROM t, h",
			"DELETE FROM t; INSERT INTO h (id) SELECT generate_series(1, 100)",
		},
		"input rows that merge": {
			sink + "(WITH w AS (SELECT 0 * g FROM generate_series(1, 3000) g" + shared,
		},
		"input bytes that merge": {
			sink + "(WITH w AS (SELECT u.x FROM u, t WHERE t.id < 4" + shared,
		},
		"patterns of a lookup join": {
			sink + "(SELECT * FROM t WHERE id = 1 AND (a = 1 OR [ OR |x ~ (repeat('y?', 200) || #)])) w " +
				"JOIN t p ON p.id = w.a JOIN t q ON q.id = w.a JOIN t r ON r.id = w.a",
		},
	} {
		if b := lastBlock(t, texts...); b.TxWork+b.Work < 199_000 {
			t.Errorf("%s: %v", name, &b)
		}
	}
}
