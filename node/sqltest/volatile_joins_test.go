package sqltest_test

import (
	"testing"

	"weir/node/nodetest"
	"weir/protocol"
)

func TestJoinsRefuseVolatileValuesThatTheyWouldMisread(t *testing.T) {
	c, _ := writeRoutes(t, protocol.Newest)
	nodetest.ExpectAll(t, c,
		"CREATE TABLE t (id int PRIMARY KEY)", "",
		"SELECT a.id FROM t a, t b WHERE a.id = b.id + random()::int", "0A000",
		"SELECT a.id FROM t a LEFT JOIN t b ON a.id = b.id + random()::int", "0A000",
		"SELECT (SELECT count((SELECT max(id) FROM t WHERE id > q.r)) "+
			"FROM (SELECT random() * o.id r FROM t) q) FROM t o", "0A000",
	)
}
