package replicated

import (
	"weir/ledger/tree"
	"weir/protocol"
	"weir/protocol/legacy"
	"weir/stream/catalog"
)

// The prices of accessing replicated state in a transaction with a metered budget. Overlay and
// History charge them, so no caller can read or write for free. Stored bytes count
// batch.StoredByteWeight times.
const (
	// WriteWork is the work of writing or deleting a key.
	WriteWork = 2
	// RewriteWork replaces WriteWork for a key that the block has already written.
	RewriteWork = 1
	// IndexWork replaces WriteWork for an index entry.
	IndexWork = 2
	// ProbeWork is the work of looking up a key that the block has not written.
	ProbeWork = 1
	// ScanWork is the work of beginning a scan.
	ScanWork = 4
	// ScanEntryBytes is charged for each scanned entry, in addition to its key and value.
	ScanEntryBytes = 192
	// LeafWork is the work of reading one batch of a stream, plus one unit per LeafRows rows.
	LeafWork = 32
	LeafRows = 8
)

// FillRowBytes is the number of bytes that count as one more row towards backfill_rows, when an
// index is backfilled or a new constraint is validated under metered execution.
const FillRowBytes = 256

// FillRowWork is the work of copying pages that counts as one row towards backfill_rows.
const FillRowWork = 8

// StoredLeafBytes is what a view or a backfill pays to write to a leaf that may not be in memory.
// A unit of a transaction stands for more time, so the price of a full leaf covers that there.
const StoredLeafBytes = 32 << 10

// LeafPrices returns the least prices of the leaves that a write copies.
func LeafPrices(rules protocol.Rules) tree.LeafPrices {
	if rules.Has(legacy.CheapScatteredKeys) {
		return tree.LeafPrices{}
	}
	return tree.LeafPrices{Least: tree.FullLeaf, Stored: StoredLeafBytes}
}

// CallWeight is the work that a metered transaction is charged for one unit of function calls.
const CallWeight = 2

// Sizes of a definition that count as one unit of work.
const (
	unitColumns   = 12  // columns of a row
	unitExprBytes = 128 // bytes of encoded expressions that are evaluated for a row
	unitOpenBytes = 16  // bytes of encoded expressions that are decoded for a statement
)

// constraintColumns is the weight, in columns, of a column in a unique constraint or a foreign key.
const constraintColumns = 4

// validationWork returns Relation.RowWork and Relation.OpenWork.
func validationWork(def *catalog.Relation) (perRow, perStatement int64) {
	columns, checks, decoded := len(def.Columns), 0, 0
	for i := range def.Columns {
		decoded += len(def.Columns[i].Default)
	}
	for i := range def.Checks {
		checks += len(def.Checks[i].Expr)
	}
	for i := range def.Uniques {
		columns += constraintColumns * len(def.Uniques[i].Columns)
		decoded += len(def.Uniques[i].Where)
		checks += len(def.Uniques[i].Where)
	}
	for i := range def.References {
		columns += constraintColumns * len(def.References[i].Columns)
	}
	return int64(columns/unitColumns + checks/unitExprBytes),
		int64(columns/constraintColumns + decoded/unitOpenBytes)
}
