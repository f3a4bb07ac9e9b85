package abcisim

import (
	"fmt"
	"strings"
	"testing"

	"weir/protocol"
	"weir/stream/plan"
)

func TestEqualityInEachBranchOfOrIsAJoinKey(t *testing.T) {
	const either = `(a.id = s.article AND a.brand = 1 AND s.qty < 10) OR
		(a.id = s.article AND a.brand = 2 AND s.qty > 20)`
	x := SingleNode(t, "view_work=400000", "backfill_rows=100000")
	x.MustExec(`CREATE TABLE article (id int PRIMARY KEY, brand int);
		CREATE TABLE sale (id int PRIMARY KEY, article int, qty int);
		INSERT INTO article SELECT g, g % 5 FROM generate_series(1, 1500) g;
		INSERT INTO sale SELECT g, g % 1500 + 1, g % 30 FROM generate_series(1, 1500) g;
		CREATE MATERIALIZED VIEW chosen AS SELECT sum(s.qty) FROM sale s, article a WHERE ` + either)
	x.expect(x.Query("TABLE chosen"), "2600")
	x.expect(x.Exec("DELETE FROM sale s USING article a WHERE "+either, false), "ok 200")
	x.expect(x.Query("TABLE chosen"), "NULL")
}

// Read in full chunks, or one table after the other, the join exceeds view_work.
func TestBackfillOfAJoinStaysWithinItsWork(t *testing.T) {
	for version, want := range map[uint32]string{3: "is suspended", protocol.Newest: "160000"} {
		x := SingleNode(t, fmt.Sprint("version=", version), "view_work=400000", "backfill_rows=100000")
		x.MustExec(`CREATE TABLE fact (id int PRIMARY KEY, k int);
			CREATE TABLE tag (id int PRIMARY KEY, k int);
			INSERT INTO fact SELECT g, 1 FROM generate_series(1, 4000) g;
			INSERT INTO tag SELECT g, 1 FROM generate_series(1, 40) g;
			CREATE MATERIALIZED VIEW pairs AS SELECT count(f.id + t.id) FROM fact f JOIN tag t USING (k)`)
		for range 8 {
			x.Block(nil)
		}
		x.expect(x.Query("TABLE pairs"), want)
	}
}

// Validators plan without a security barrier, so what they derive must need none.
func TestDerivedFiltersDoNotReachHiddenRows(t *testing.T) {
	x := NewScript(t)
	x.MustExec(`CREATE TABLE note (id int PRIMARY KEY, body text, tag int);
		CREATE TABLE shown (id int PRIMARY KEY, n int);
		CREATE VIEW visible AS SELECT id, body, tag, n FROM note JOIN shown USING (id);
		CREATE MATERIALIZED VIEW v AS SELECT id FROM visible
			WHERE body LIKE 'a%' AND tag = 1 AND n = 1 OR strpos(body, 'b') > 0 AND tag = 2 AND n = 2`)
	p, err := plan.Decode(x.Snapshot().Catalog.Lookup("v").Plan)
	if err != nil {
		t.Fatal(err)
	}
	plan.Walk(p, func(n plan.Node) {
		if j, ok := n.(*plan.Join); ok {
			below := strings.ToLower(plan.Print(j.Left))
			if !strings.Contains(below, "tag = 2") || strings.Contains(below, "strpos") ||
				strings.Contains(below, "like") {
				t.Error(plan.Print(p))
			}
		}
	})
}

func TestPlannedJoinsOfStreamsMatchTheOracle(t *testing.T) {
	x := Restarting(t, protocol.Newest, "backfill_rows=3")
	x.MustExec(`CREATE STREAM a (k int, n int, ts timestamp, WATERMARK FOR ts AS ts);
		CREATE STREAM b (k int, n int, ts timestamp, WATERMARK FOR ts AS ts)`)
	const query = `SELECT date_trunc('minute', a.ts) AS minute, count(*) FROM a JOIN b
		ON a.ts BETWEEN b.ts AND b.ts + interval '1 minute' AND (%s)
		GROUP BY 1 EMIT ON WINDOW CLOSE`
	const either = "a.k = b.k AND a.n = 1 OR a.k = b.k AND b.n = 2"
	x.MustExec("CREATE MATERIALIZED VIEW live AS " + fmt.Sprintf(query, either))
	x.MustExec("CREATE MATERIALIZED VIEW keyed AS " +
		fmt.Sprintf(query, "a.k = b.k AND (a.n = 1 OR b.n = 2)"))
	for i, second := range []int{10, 30, 20, 70, 40, 80, 75, 200, 400} { // some are late
		for _, stream := range []string{"b", "a"} {
			x.MustExec(fmt.Sprintf("INSERT INTO %s VALUES (%d, %d, '2020-01-01 00:%02d:%02d')",
				stream, i%2, i%3, second/60, second%60))
		}
	}
	x.MustExec("CREATE MATERIALIZED VIEW filled AS " + fmt.Sprintf(query, either))
	x.Restart()
	for range 16 {
		x.Block(nil)
	}
	want := x.Query("TABLE keyed ORDER BY 1")
	x.expect(want, "00:01:00")
	x.expect(x.Query("TABLE live ORDER BY 1"), want)
	x.expect(x.Query("TABLE filled ORDER BY 1"), want)
}
