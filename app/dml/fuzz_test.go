package dml

import (
	"testing"

	"weir/app/auth"
	"weir/app/table"
	"weir/app/writeset"
	"weir/internal/fuzztest"
	"weir/ledger"
	"weir/stream/catalog"
	"weir/stream/value"
)

// FuzzState decodes the records that writes keep between blocks. The last byte selects the kind.
func FuzzState(f *testing.F) {
	const load, counter, maintenance = 0, 1, 2
	parts := Load{Role: "a", Org: "b", Rows: 300, Bytes: 9000, Next: 301, Begun: 4, Seen: 6}
	parts.Def = &catalog.Relation{
		Name: "t", Kind: catalog.Table, Owner: "a", Key: []int{0},
		Columns: []catalog.Column{{Name: "id", Type: value.Of(value.Int8), NotNull: true}},
	}
	job := parts
	job.Signer = auth.Key{1}
	job.Job = &Job{kind: jobPatch, inputs: []uint32{7, 9}, cursor: []byte{2}, began: -1, end: 500}
	staged := job
	staged.Job = &Job{kind: jobStaged, staged: &stagedJob{
		tables: []stagedTable{{id: 7, changed: 3, merge: 1}}, patched: []ledger.Unit{{1}}, affected: 3,
	}}

	fuzztest.Stored(f, func(b []byte) ([]byte, bool) {
		switch kind, b := b[len(b)-1], b[:len(b)-1]; {
		case kind == load && len(b) > 0:
			return append(decodeLoad(1, b).append(nil), kind), true
		case kind == counter:
			return append(writeset.DecodeCounter(b, nil).Encode(), kind), true
		case kind == maintenance:
			return append(table.DecodeMaintenance(b).Encode(), kind), true
		}
		return nil, false
	}, append(parts.append(nil), load), append(job.append(nil), load),
		append(staged.append(nil), load),
		append(writeset.Counter{Last: -5, Called: true, Epoch: 2}.Encode(), counter),
		append((&table.Maintenance{Due: 1, Next: 3, Cursor: []byte{4}}).Encode(), maintenance))
}
