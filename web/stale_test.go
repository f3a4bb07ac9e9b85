package web_test

import (
	"strings"
	"testing"

	"weir/app/auth"
	"weir/internal/longtest"
	"weir/node/nodetest"
)

func TestStaleRowsAreShownOnRequestInBrowser(t *testing.T) {
	longtest.Require(t, "drives a browser")
	c := openConsole(t, nodetest.Start(t),
		"CREATE SERVER north FOREIGN DATA WRAPPER weir OPTIONS (trust '1:"+strings.Repeat("AB", 32)+`');
		CREATE TABLE rates (network text, eur int) FROM NETWORK north TABLE rates;
		GRANT SELECT ON rates TO PUBLIC`)
	c.open("ask", 1280, 800)
	c.enter("TABLE rates")
	c.has("[role=alert]", "is stale")
	c.press("Show stale rows")
	c.has("main", "This tab accepts stale rows.", "No row matches.")
	c.press("Refuse stale rows")
	c.has("[role=alert]", "is stale")
	c.open("graph", 1280, 800)
	c.has(".box", "north: rates")
	c.has(".problems li", "link north: rates")
	c.shoot("link")
}

func TestBackfillInBrowser(t *testing.T) {
	longtest.Require(t, "drives a browser")
	n := nodetest.Start(t, func(g *auth.Genesis) { g.Parameters.BackfillRows = 1 })
	c := openConsole(t, n, "CREATE TABLE t AS SELECT generate_series(1, 100000) AS n")
	// The answer would come only after the backfill.
	c.conn.Exec(t.Context(), "CREATE MATERIALIZED VIEW total AS SELECT sum(n) FROM t")
	c.open("graph", 1280, 800)
	c.has(".box.wait", "backfilling")
	c.has(".problems", "total backfilling", "It cannot be read until it has caught up.")
	c.open("data/total", 390, 800)
	c.Shows("This view is being backfilled.")
	c.shoot("backfill")
}
