package execute_test

import (
	"strings"
	"testing"

	"weir/stream/row"
	"weir/stream/value"
	"weir/testnet/abcisim"
)

// The rows of a signed batch may pass through an overlap, but not end in one.
func TestTypedChangesKeepRangesApart(t *testing.T) {
	x := abcisim.NewScript(t)
	x.MustExec(`CREATE TABLE t (id int PRIMARY KEY, v int,
			EXCLUDE USING gist (int4range(v, v + 10) WITH &&));
		INSERT INTO t VALUES (1, 0), (2, 10)`)
	upserts := []row.Op{row.OpUpsert, row.OpUpsert}
	x.Block([][]byte{
		signChange(x, "t", upserts, [2]int32{1, 5}, [2]int32{2, 15}),
		signChange(x, "t", upserts, [2]int32{3, 50}, [2]int32{1, 6}),
		signChange(x, "t", upserts[:1], [2]int32{4, 24}),
		signChange(x, "t", upserts[:1], [2]int32{5, 25}),
	})
	expectText(t, x.Query("SELECT array_agg(v ORDER BY id) FROM t"), "{5,15,25}")
}

func TestBoundOfExclusionIsLimited(t *testing.T) {
	const limit = 1024
	digits := 1
	for ; ; digits++ {
		d, err := value.ParseLossless(strings.Repeat("9", digits+1), value.Of(value.Numeric))
		if err != nil {
			t.Fatalf("no numeric reaches the limit: %v", err)
		}
		if len(row.AppendKeyDatum(nil, d))+1 > limit { // a byte tells whether it is inclusive
			break
		}
	}
	x := abcisim.NewScript(t)
	x.MustExec("CREATE TABLE t (r numrange, EXCLUDE USING gist (r WITH &&))")
	insert := func(digits int) string {
		return "INSERT INTO t VALUES ('(," + strings.Repeat("9", digits) + ")')"
	}
	if got := x.Exec(insert(digits+1), false); !strings.Contains(got, "limit of 1024 bytes") {
		t.Error(got)
	}
	x.MustExec(insert(digits))
}
