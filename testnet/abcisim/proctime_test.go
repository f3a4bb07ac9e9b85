package abcisim

import "testing"

func TestProcessingTimeOrdersRowsOfOneBlock(t *testing.T) {
	x := NewScript(t)
	x.MustExec(`CREATE TABLE t (v int, at AS PROCTIME()); CREATE STREAM s (v int);
		CREATE VIEW plain AS SELECT v, PROCTIME() AS at FROM s WHERE v > 0`)
	x.MustExec("ALTER STREAM s ADD COLUMN more int")
	const rows = " (v) VALUES (5), (1), (9), (6)"
	x.MustExec("INSERT INTO t" + rows)
	x.MustExec("INSERT INTO s" + rows)
	for _, from := range []string{
		"t", "plain", "(SELECT 1) one, t", "plain JOIN (SELECT 0 AS z) o ON v > z",
		"plain WHERE EXISTS (SELECT FROM t WHERE t.v >= plain.v)",
	} {
		x.MustExec(`CREATE MATERIALIZED VIEW latest AS SELECT v FROM
			(SELECT v, row_number() OVER (ORDER BY at DESC) AS n FROM ` + from + ") r WHERE n = 1")
		x.expectRows("TABLE latest", "6")
		x.MustExec("DROP MATERIALIZED VIEW latest")
		x.expectRows("SELECT lag(v) OVER w, rank() OVER w, array_agg(v) OVER (w ROWS 1 PRECEDING) "+
			"FROM "+from+" WINDOW w AS (ORDER BY at) ORDER BY v LIMIT 1", "5 | 1 | {5,1}")
	}
}
