package abcisim

import (
	"testing"

	weirv1 "weir/proto/weir/v1"
	"weir/stream/value"
)

func TestOracleSeesRowsThatAreErasedInTheirOwnBlock(t *testing.T) {
	x := NewScript(t)
	x.MustExec("CREATE STREAM s (b int); CREATE MATERIALIZED VIEW v AS SELECT sum(b) FROM s")
	op, payload, err := x.AppendOp(x.Snapshot().Catalog.Lookup("s"),
		[][]value.Datum{{value.NewInt4(7)}})
	if err != nil {
		t.Fatal(err)
	}
	x.Block([][]byte{
		x.Sign([]*weirv1.Operation{op}, payload), x.SignSQL("ERASE FROM s WHERE weir_offset = 0"),
	})
	if err := x.checkViews(); err != nil || len(x.Snapshot().Erasures()) != 1 {
		t.Errorf("%v, with erasures %v", err, x.Snapshot().Erasures())
	}
}
