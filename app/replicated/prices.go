package replicated

import "weir/stream/catalog"

// What access to replicated state costs a transaction with a metered budget. Overlays and History
// charge it themselves, so no caller can read or write for free. Stored bytes count
// batch.KeptWeight times.
const (
	// WriteWork is the work of writing or deleting a key.
	WriteWork = 2
	// RewriteWork replaces it for a key that the block has written before.
	RewriteWork = 1
	// IndexWork replaces it for an entry of an index.
	IndexWork = 2
	// ProbeWork is the work of looking up a key that the block has not written.
	ProbeWork = 1
	// ScanWork is the work of beginning a scan.
	ScanWork = 4
	// ScanEntryBytes is what a scanned entry counts beside its key and its value.
	ScanEntryBytes = 192
	// LeafWork is the work of reading one batch of a stream, beside one unit for each LeafRows rows.
	LeafWork = 32
	LeafRows = 8
)

// FillRowBytes is how many bytes count as one more of backfill_rows when an index is filled or a
// new constraint is validated under metered execution.
const FillRowBytes = 256

// CallWeight is how many units of a metered transaction one unit of function calls counts as.
const CallWeight = 2

// Sizes of a definition that count as one unit of work.
const (
	unitColumns   = 12  // columns of a row
	unitExprBytes = 128 // bytes of encoded expressions that are evaluated for a row
	unitOpenBytes = 16  // bytes of encoded expressions that are decoded for a statement
)

// constraintColumns is as how many columns a column of a unique constraint or a foreign key counts.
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
