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
	x := abcisim.SingleNode(t, "backfill_rows=100")
	x.MustExec(slowTraining)
	var rows []uint64
	for range 8 {
		x.Block(nil)
		rows = append(rows, x.LastBlock.FillRows)
	}
	// Loading and saving the trainer is charged in addition, and alike in each block.
	x = abcisim.SingleNode(t, "backfill_rows=1000")
	x.MustExec(slowTraining)
	for range 8 {
		x.Block(nil)
	}
	if more := int64(x.LastBlock.FillRows) - int64(rows[7]); more < 850 || more > 950 {
		t.Errorf("900 more backfill_rows train for %d more rows than %d", more, rows)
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
