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

// TestSignedRowsStoreNoUnknownLabel checks that version 3 rejects a text that is not a label of its
// enum. Version 2 must still execute such a batch.
func TestSignedRowsStoreNoUnknownLabel(t *testing.T) {
	for _, version := range []uint32{2, 3} {
		x := NewScript(t, fmt.Sprint("version=", version))
		x.Exec("CREATE TYPE mood AS ENUM ('sad', 'ok')", false)
		x.Exec("CREATE STREAM s (m mood); CREATE STREAM lists (m mood[])", false)
		x.Exec("CREATE TABLE t (m mood[] PRIMARY KEY)", false)
		for _, name := range []string{"s", "lists", "t"} {
			typ := x.App().Snapshot().Catalog.Find(name).Columns[0].Type
			for _, label := range []string{"ok", "angry"} {
				d := value.NewText(label)
				if typ.Kind == value.Array {
					d = value.NewArray(typ.ElemType(), []value.Datum{value.NullDatum, d})
				}
				cols := []*value.Vec{value.FromDatums(typ, slices.Repeat([]value.Datum{d}, 200)...)}
				spec := tx.Spec{Payload: row.EncodePayload(cols, 200)}
				if name == "t" {
					spec.Payload = row.EncodeChanges(slices.Repeat([]row.Op{row.OpUpsert}, 200), cols, 200)
				}
				inBlocks := !protocol.For(version).Has(legacy.EnumLabelsUnchecked)
				unknown := label == "angry"
				if rejected := x.batchOf200(name, spec) != 0; rejected != (unknown && inBlocks) {
					t.Errorf("version %d, %s in %s: rejected %v", version, label, name, rejected)
				}
			}
		}
	}
}
