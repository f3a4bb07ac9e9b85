package execute_test

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"weir/client"
	"weir/testnet/abcisim"
)

// slowTraining needs some 10,000 units for each 256 rows, and hundreds of passes.
const slowTraining = `CREATE TABLE t AS SELECT g AS a, g * g % 997 AS b
	FROM generate_series(1, 512) g;
	CREATE MODEL m WITH (kind = kmeans, clusters = 200, restarts = 16) AS TABLE t`

// Training added 256 rows at once, whatever their price, which can be 2 s of work.
func TestTrainingStopsWithinAChunk(t *testing.T) {
	// Loading and saving the trainer is charged in addition, and alike in each block.
	eighth := func(budget int) int64 {
		x := abcisim.SingleNode(t, fmt.Sprint("backfill_rows=", budget))
		x.MustExec(slowTraining)
		for n := 0; n < 8; {
			if x.Block(nil); x.LastBlock.FillRows > 0 {
				n++
			}
		}
		return int64(x.LastBlock.FillRows)
	}
	if more := eighth(1000) - eighth(100); more < 850 || more > 950 {
		t.Errorf("900 more backfill_rows train for %d more rows", more)
	}
}

// Loading and saving a trainer exceeded the budget in every block, and nothing made up for it.
func TestTrainingRepaysWhatExceedsItsBudget(t *testing.T) {
	const budget, blocks = 500, 100
	x := abcisim.SingleNode(t, fmt.Sprint("backfill_rows=", budget))
	x.MustExec(slowTraining)
	x.MustExec("CREATE MODEL small WITH (kind = linear, label = b) AS TABLE t")
	var total, most uint64
	for range blocks {
		x.Block(nil)
		total, most = total+x.LastBlock.FillRows, max(most, x.LastBlock.FillRows)
	}
	if total > budget*blocks+most || total < budget*blocks*3/4 {
		t.Errorf("%d blocks of %d rows train for %d rows", blocks, budget, total)
	}
	if got := x.Query("SELECT predict(small, 1) > 0"); got != "  t\n" {
		t.Errorf("the other job has had no turn: %s", got)
	}
}

// A block that had spent its budget on rows went on to finish the pass and to build the model.
func TestEndOfTrainingWaitsForABlockOfItsOwn(t *testing.T) {
	const budget = 1000
	x := abcisim.SingleNode(t, fmt.Sprint("backfill_rows=", budget))
	x.MustExec(`CREATE TABLE t AS SELECT g AS a, g * g % 997 AS b FROM generate_series(1, 512) g;
		CREATE MODEL m WITH (kind = boosted_trees, label = b, depth = 8, iterations = 20,
			min_leaf_rows = 1, bins = 16) AS TABLE t`)
	passes := func() uint64 {
		status, _ := x.Snapshot().Status(x.Snapshot().Catalog.Functions("")[0].ID)
		return status.Rows
	}
	var before uint64
	for x.Snapshot().Catalog.Functions("")[0].Model().Training() {
		before = passes()
		x.Block(nil)
	}
	m := x.Snapshot().Catalog.Functions("")[0].Model()
	if m.Failure != "" || x.LastBlock.FillRows <= budget || uint64(m.Passes) != before {
		t.Errorf("the last block takes %d rows for the passes %d to %d: %q", x.LastBlock.FillRows,
			before, m.Passes, m.Failure)
	}
}

// Training came before the backfill of indexes, which therefore had to wait until it had ended.
func TestTrainingDelaysNoIndex(t *testing.T) {
	x := abcisim.SingleNode(t, "backfill_rows=1000")
	x.MustExec(slowTraining)
	x.MustExec("CREATE INDEX ON t (b)")
	if got := cost(x, "DELETE FROM t WHERE b = -1"); got > 1000 {
		t.Errorf("%d units: the statement does not use the index", got)
	}
}

// To store a trained model, all plans and functions were searched for each old blob without a
// charge.
func TestMakingSpaceForATrainedModelIsWork(t *testing.T) {
	finish := func(blobs int) uint64 {
		x := abcisim.SingleNode(t, "backfill_rows=100000")
		x.MustExec("CREATE FUNCTION f() RETURNS text LANGUAGE sql IMMUTABLE RETURN '" +
			strings.Repeat("x", 51_200) + "'")
		for i := range blobs {
			_, statements := client.UploadStatements(fmt.Append(nil, i))
			x.MustExec(statements[0])
		}
		x.Advance(2 * time.Hour)
		x.MustExec("CREATE MODEL m WITH (kind = linear, label = y) AS SELECT g AS x, g AS y " +
			"FROM generate_series(1, 9) g")
		return x.LastBlock.FillRows
	}
	if none, some := finish(0), finish(8); some < none+8*100/4 {
		t.Errorf("%d rows without old blobs, %d with 8", none, some)
	}
}
