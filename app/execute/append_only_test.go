package execute_test

import (
	"testing"

	"weir/stream/row"
	"weir/testnet/abcisim"
)

func TestBatchesOnlyInsertIntoAppendOnlyTables(t *testing.T) {
	x := abcisim.NewScript(t)
	x.MustExec(`CREATE TABLE t (id int PRIMARY KEY, v int) WITH (append_only = true);
		INSERT INTO t VALUES (1, 10), (2, 20)`)
	x.Block([][]byte{
		signChange(x, "t", []row.Op{row.OpUpsert}, [2]int32{1, 11}),
		signChange(x, "t", []row.Op{row.OpDelete}, [2]int32{2, 0}),
		signChange(x, "t", []row.Op{row.OpInsert}, [2]int32{3, 30}),
	})
	expectText(t, x.Query("SELECT array_agg(v ORDER BY id) FROM t"), "{10,20,30}")
}
