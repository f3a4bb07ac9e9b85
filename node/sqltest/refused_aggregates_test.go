package sqltest_test

import (
	"testing"

	"weir/node/nodetest"
	"weir/protocol"
)

func TestDirectArgumentsDoNotVaryWithinAGroup(t *testing.T) {
	c, _ := writeRoutes(t, protocol.Newest)
	const ordered = " WITHIN GROUP (ORDER BY b) FROM (VALUES (1, 2)) v (a, b) GROUP BY "
	nodetest.ExpectAll(t, c,
		"SELECT rank(a)"+ordered+"ROLLUP (a)", "0A000",
		"SELECT percentile_disc(a)"+ordered+"ROLLUP (a)", "0A000",
		"SELECT rank(random())"+ordered+"a", "0A000",
		"SELECT DISTINCT rank(a)"+ordered+"a, ROLLUP (b)", "1",
	)
}

func TestIntervalOfYearsKeepsNoMonths(t *testing.T) {
	c, _ := writeRoutes(t, protocol.Newest)
	nodetest.ExpectAll(t, c, "SELECT interval '1-2' year", "0A000")
}
