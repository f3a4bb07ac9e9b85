package app

import (
	"strings"

	"weir/app/replicated"
	"weir/app/table"
	"weir/app/tx"
	"weir/app/zstd"
	"weir/protocol/legacy"
	"weir/stream/catalog"
	"weir/stream/value"
)

// admitLabels refuses signed rows with a text that is not a label of its enum. Protocol version 2
// stores such a text in a stream or in an array.
func admitLabels(s *Snapshot, t *tx.Tx) (err error) {
	defer Recover(&err)
	if !s.Rules().Has(legacy.EnumLabelsUnchecked) || mayAlterTypes(t) {
		return nil
	}
	for i := range t.Batches {
		b := &t.Batches[i]
		rel := s.WithEnums(b.Lane.Relation)
		if rel == nil {
			continue
		}
		cols := batchColumns(rel, t, b)
		if rej := replicated.CheckLabels(s.Catalog, rel.Def, cols, true, nil); rej != nil {
			return rej
		}
	}
	return nil
}

// mayAlterTypes reports whether a statement of t could add a label, or change a column.
func mayAlterTypes(t *tx.Tx) bool {
	for _, op := range t.Header.GetOperations() {
		if strings.Contains(strings.ToLower(op.GetStatement().GetSql()), "alter") {
			return true
		}
	}
	return false
}

// batchColumns decodes a batch. It returns nil for a malformed one, which block execution rejects.
func batchColumns(rel *replicated.Relation, t *tx.Tx, b *tx.Batch) (cols []*value.Vec) {
	if b.SchemaVersion < 1 || b.SchemaVersion > rel.Def.Version {
		return nil
	}
	raw, rej := b.Unpack(t, new(zstd.Decoder))
	switch {
	case rej != nil:
	case b.Change && rel.Def.Kind == catalog.Table:
		_, cols, _, _ = table.DecodeChanges(rel, b.SchemaVersion, raw, int(b.Rows))
	case !b.Change && rel.Def.Kind == catalog.Stream:
		cols, _, _ = rel.Log.DecodeUnpacked(b.SchemaVersion, raw, int(b.Rows), nil)
	}
	return cols
}
