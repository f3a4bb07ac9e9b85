package abcisim

import (
	"fmt"
	"slices"
	"testing"

	"weir/app/tx"
	"weir/protocol"
	"weir/protocol/legacy"
	"weir/stream/row"
	"weir/stream/value"
)

// TestTrailingZerosInPayloads checks that protocol versions 1 and 2 still reject as malformed a
// jsonb number with trailing zeros.
func TestTrailingZerosInPayloads(t *testing.T) {
	for version := protocol.First; version <= protocol.Newest; version++ {
		x := NewScript(t, fmt.Sprint("version=", version))
		x.Exec("CREATE STREAM docs (b jsonb); CREATE STREAM lists (b jsonb[])", false)
		for name, typ := range map[string]value.Type{
			"docs": value.Of(value.JSONB), "lists": value.ArrayOf(value.Of(value.JSONB)),
		} {
			for _, text := range []string{"1.5", "1.50"} {
				d := value.Datum{Kind: value.JSONB, S: text}
				if typ.Kind == value.Array {
					d = value.NewArray(typ.ElemType(), []value.Datum{d})
				}
				cols := []*value.Vec{value.FromDatums(typ, slices.Repeat([]value.Datum{d}, 200)...)}
				want := uint32(0)
				if text == "1.50" && protocol.For(version).Has(legacy.JSONBLosesZeros) {
					want = tx.CodeBadPayload
				}
				if got := x.batchOf200(name, tx.Spec{Payload: row.EncodePayload(cols, 200)}); got != want {
					t.Errorf("version %d, %s in %s: code %d, want %d", version, text, name, got, want)
				}
			}
		}
	}
}
