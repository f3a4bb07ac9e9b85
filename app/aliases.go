package app

import (
	"weir/app/ddl"
	"weir/app/execute"
	"weir/app/replicated"
	"weir/app/schema"
	"weir/app/tx"
	"weir/app/units"
	"weir/ledger"
	"weir/ledger/tree"
	"weir/stream/catalog"
	"weir/stream/engine"
	"weir/stream/state"
)

// Aliases of types from subpackages, so that callers need to import only this package.
type (
	// Committed describes the effects of a committed block.
	Committed = tx.Committed
	// TxResult is the outcome of one transaction in a block.
	TxResult = tx.Result
	// OpResult is the outcome of one operation.
	OpResult = tx.OpResult
	// Notice is a message that does not abort its statement.
	Notice = tx.Notice
	// Snapshot is an immutable view of committed state.
	Snapshot = replicated.Snapshot
	// Judged counts the late and the rejected rows of an Append.
	Judged = replicated.RowCounts
	// Erasure describes an erasure of stream rows as of a snapshot.
	Erasure = replicated.Erasure
	// ErrNotKept reports that this node retains the requested height, but not for this relation.
	ErrNotKept = replicated.ErrNotKept
	// Leaves describes what the application's log leaves commit to.
	Leaves = replicated.Leaves
)

// Limits on erasure and retention.
const (
	// MaxErasures is the maximum number of erasures recorded for one stream.
	MaxErasures = ddl.MaxErasures
	// MaxEraseLeaves is the maximum number of batches that one erasure covers.
	MaxEraseLeaves = replicated.MaxEraseLeaves
	// RetentionSegments is the maximum number of log segments that one block expires. The rest wait
	// for the next block.
	RetentionSegments = execute.RetentionSegments
)

// ErrProofTooLarge reports a range proof that exceeds the size limit of a proof file.
var ErrProofTooLarge = tree.ErrProofTooLarge

// Recover converts a panic raised by a corrupt or failing store into an error in *err. It must be
// deferred. Other panics propagate.
func Recover(err *error) { replicated.Recovered(recover(), err) }

// ApplyRows applies the net changes that one step made to a stored relation to a ledger block.
func ApplyRows(b *ledger.Block, relation uint32, net []state.Change) error {
	return replicated.ApplyRows(b, relation, net)
}

// BlockRows returns a reader of stored relations that includes the changes made so far in b.
func BlockRows(b *ledger.Block) state.Relations { return replicated.BlockRows(b) }

// JournalStates records in b the changes to the engine's operator state since the previous call.
func JournalStates(b *ledger.Block, e *engine.Engine) { replicated.JournalStates(b, e) }

// IndexUnit returns the unit that holds the entries of an index.
func IndexUnit(id uint32) ledger.Unit { return units.Index(id) }

// RowsUnitOf returns the unit that holds the rows of a stored relation.
func RowsUnitOf(def *catalog.Relation) ledger.Unit { return units.RowsOf(def) }

// RowsUnit returns the unit that holds the rows of a relation without a storage id.
func RowsUnit(relation uint32) ledger.Unit { return units.Rows(relation) }

// LogUnit returns the unit of a stream's log.
func LogUnit(relation uint32) ledger.Unit { return units.Log(relation) }

// CatalogUnit returns the unit that holds every relation's definition, status and plan.
func CatalogUnit() ledger.Unit { return units.System(units.KindCatalog) }

// Unit identifies a Merkle tree, log or operator state under the app hash.
type Unit = ledger.Unit

// PathOf returns the default search path of a role. A nil path means only the schema public.
func PathOf(s *Snapshot, role string) ([]string, error) {
	return schema.Path(s.Catalog, s.AuthReader(), role, nil)
}

// PathOfGateway returns the default search path of the organisation that owns the node with the
// given gateway key.
func PathOfGateway(s *Snapshot, key [32]byte) ([]string, error) {
	return schema.PathOfGateway(s.Catalog, s.Reader(units.KindAuth), key)
}

// Find resolves a relation name that a client sent to the node with the given gateway key; see
// catalog.Find. It returns nil if there is no such relation.
func Find(s *Snapshot, key [32]byte, name string) (*catalog.Relation, error) {
	path, err := PathOfGateway(s, key)
	if err != nil || path == nil {
		return s.Catalog.Find(name), err
	}
	return s.Catalog.Along(path).Find(name), nil
}

// CatalogAt loads the catalog of a ledger version.
func CatalogAt(v *ledger.Version) (*catalog.Catalog, error) {
	cat, _, err := replicated.CatalogAt(v)
	return cat, err
}

// UnitName returns a human-readable description of a unit.
func UnitName(u Unit, cat *catalog.Catalog) string { return replicated.UnitName(u, cat) }

// RowText formats a stored row as column = value pairs.
func RowText(u Unit, entry []byte, cat *catalog.Catalog) (string, bool) {
	return replicated.RowText(u, entry, cat)
}

// ColumnFiles keeps the column files in line with the newest state.
type ColumnFiles = replicated.ColumnFiles
