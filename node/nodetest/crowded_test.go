package nodetest_test

import (
	"strings"
	"testing"
	"time"

	"weir/app/auth"
	"weir/client"
	"weir/internal/longtest"
	"weir/node/nodetest"
)

// TestHeavyBatchesWaitForTheirBlock sends batches so expensive that a block's work budget covers
// only one. The others are rejected with 53000, and the writer retries them.
func TestHeavyBatchesWaitForTheirBlock(t *testing.T) {
	longtest.Require(t, "bounds the time of a load")
	key, err := client.GenerateKey("heavy")
	if err != nil {
		t.Fatal(err)
	}
	n := nodetest.Start(t, nodetest.Signs(key.Private), func(g *auth.Genesis) {
		g.Parameters.BlockWork = 16 * uint64(g.Parameters.BatchRows)
	})
	c, err := client.New(n.URL())
	if err != nil {
		t.Fatal(err)
	}
	defer c.Close()
	signer, err := c.NewSigner(t.Context(), key, "weir")
	if err == nil { // a call of acos costs 200 units of work
		_, err = signer.Exec(t.Context(), "CREATE TABLE t (x float8 CHECK (acos(x) >= 0))")
	}
	if err != nil {
		t.Fatal(err)
	}
	began := time.Now()
	w, err := c.NewWriter(t.Context(), client.WriterConfig{
		Key: key, Role: "weir", Writer: "heavy", Relation: "t",
	})
	if err != nil {
		t.Fatal(err)
	}
	defer w.Close()
	rows := client.NewNDJSON(strings.NewReader(strings.Repeat(`{"x": 0.5}`+"\n", 4000)), w.Schema())
	if _, err := client.Load(t.Context(), w, rows, client.LoadConfig{BatchRows: 250}); err != nil {
		t.Fatal(err)
	}
	if took := time.Since(began); took > 90*time.Second {
		t.Errorf("the load took %v: batches have waited for an answer that never came", took)
	}
	res, err := c.Query(t.Context(), "SELECT count(*) FROM t")
	if err != nil || *res.Rows[0][0] != "4000" {
		t.Errorf("the table has %v rows: %v", res, err)
	}
}
