package node_test

import (
	"strings"
	"testing"

	"weir/node/config"
	"weir/node/nodetest"
	"weir/protocol"
)

func TestLineageOfAQueryThatOmitsOrReordersColumns(t *testing.T) {
	n := makeNetworkOf(t, protocol.Drafted, func(*parameters) {}, newestVersion)
	(&leakProbe{network: n}).serve(t, &config.Access{TrustLocal: true})
	c := nodetest.Connect(t, n.url())
	expectOutcome(t, c, `CREATE TABLE t (a int, b int, note text);
		CREATE MATERIALIZED VIEW pairs AS SELECT DISTINCT a, b FROM t;
		CREATE MATERIALIZED VIEW hidden_key AS SELECT max(a) AS a FROM t GROUP BY b;
		INSERT INTO t VALUES (1, 2, 'wanted'), (2, 1, 'other')`, "INSERT 0 2 []")
	for _, query := range []string{"b, a FROM pairs", "b FROM pairs", "* FROM hidden_key"} {
		got, err := outcomeOf(t, c, "EXPLAIN ROW SELECT "+query+" WHERE a = 1")
		if !strings.Contains(got, "wanted") || strings.Contains(got, "other") {
			t.Errorf("%s: %s (%v)", query, got, err)
		}
	}
}
