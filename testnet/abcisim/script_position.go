package abcisim

import (
	"crypto/sha256"

	"github.com/cockroachdb/datadriven"

	"weir/app/tx"
	weirv1 "weir/proto/weir/v1"
	"weir/stream/batch"
	"weir/stream/row"
	"weir/stream/value"
)

// position changes the row of weir_positions for the script's lane in a relation. The arguments
// role, writer, storage, seq and relation override the correct values.
func (x *Script) position(d *datadriven.TestData) string {
	cat := x.nodes[0].app.Snapshot().Catalog
	def, about := cat.Lookup("weir_positions"), uint32(1)
	if def == nil {
		return "there is no weir_positions\n"
	}
	name, role, by, source := "", "weir", "script", "a"
	lane := x.positionLanes
	if x.AsFleet = d.HasArg("fleet"); x.AsFleet {
		role, by, lane = "fleet", "w0", map[uint32]scriptedSeq{}
	}
	writer := by
	d.ScanArgs(x.t, "of", &name)
	storage := 1
	if r := cat.Lookup(name); r != nil {
		about, storage = r.ID, int(r.Origin())
	}
	seq := 0
	if s := x.seqs[tx.Lane{Relation: about, Writer: "script"}]; s != nil {
		seq = int(s.last)
	}
	relation := int(about)
	d.MaybeScanArgs(x.t, "source", &source)
	d.MaybeScanArgs(x.t, "role", &role)
	d.MaybeScanArgs(x.t, "writer", &writer)
	d.MaybeScanArgs(x.t, "relation", &relation)
	d.MaybeScanArgs(x.t, "storage", &storage)
	d.MaybeScanArgs(x.t, "seq", &seq)
	vals := []value.Datum{
		value.NewText(role), value.NewText(writer), value.NewInt8(int64(relation)),
		value.NewText(source), value.NewInt8(int64(storage)), value.NewInt8(int64(seq)),
		value.NewInt8(100), value.NewInt8(int64(seq)), value.NewBytea([]byte{1}),
	}
	types := make([]value.Type, len(def.Columns))
	for i, c := range def.Columns {
		types[i] = c.Type
	}
	op := row.OpUpsert
	if d.HasArg("delete") {
		op = row.OpDelete
	}
	payload := row.EncodeChanges([]row.Op{op},
		batch.FromRows(types, [][]value.Datum{vals}, nil).Cols, 1)
	last := lane[about]
	out := x.Send([]*weirv1.Operation{tx.ChangeOp(tx.Spec{
		Relation: def.ID, SchemaVersion: 1, Writer: tx.LaneFor(by, about),
		FirstSeq: last.last + 1, Rows: 1, Previous: last.hash, Payload: payload,
	})}, payload)
	if x.LastBlock.Txs[0].Rejected == nil {
		lane[about] = scriptedSeq{last: last.last + 1, hash: sha256.Sum256(payload)}
	}
	return out
}
