package app

import (
	"weir/app/ddl"
	"weir/app/execute"
	"weir/app/replicated"
	"weir/app/schema"
	"weir/app/table"
	"weir/app/tx"
	"weir/app/units"
	"weir/ledger"
	"weir/ledger/tree"
	"weir/stream/catalog"
	"weir/stream/engine"
	"weir/stream/state"
)

// Names of other rooms that programs use as this package's.
type (
	// Committed tells what a block did.
	Committed = tx.Committed
	// TxResult is the fate of one transaction of a block.
	TxResult = tx.Result
	// OpResult is what one operation did.
	OpResult = tx.OpResult
	// Notice is a message that does not stop a statement.
	Notice = tx.Notice
	// Snapshot is committed state, for readers.
	Snapshot = replicated.Snapshot
	// Judged is what became of the rows of an Append that are not simply in their stream.
	Judged = replicated.Judged
	// Erasure is an erasure of rows of a stream, as of a snapshot.
	Erasure = replicated.Erasure
	// ErrNotKept is a question about a height at which this node keeps others, but not this relation.
	ErrNotKept = replicated.ErrNotKept
	// Leaves tells what the leaves of this application's logs bind.
	Leaves = replicated.Leaves
)

// Limits of queries and statements.
const (
	// QueryRows is how many rows a query may read or make.
	QueryRows = replicated.QueryRows
	// StatementRows is how many rows one INSERT ... SELECT, UPDATE or DELETE may read or make.
	StatementRows = table.StatementRows
	// ReturningBytes is how many bytes of encoded rows the RETURNING of one statement may give.
	ReturningBytes = table.ReturningBytes
	// MaxFunctions is how many functions a network can have; more are refused with 53400.
	MaxFunctions = ddl.MaxFunctions
	// MaxErasures is how many erasures of a stream are remembered.
	MaxErasures = ddl.MaxErasures
	// MaxEraseLeaves is how many batches one erasure covers.
	MaxEraseLeaves = replicated.MaxEraseLeaves
	// RetentionSegments is how many segments one block forgets at most; more wait for the next.
	RetentionSegments = execute.RetentionSegments
)

// Why a view is suspended.
const (
	// ReasonGoverned is that its owner or the network's governance stopped it.
	ReasonGoverned = replicated.ReasonGoverned
	// ReasonBudget is that it has done more than its budget for too long.
	ReasonBudget = replicated.ReasonBudget
	// ReasonState is that it keeps more state than the network allows.
	ReasonState = replicated.ReasonState
)

// ErrProofTooLarge is a proof of a range of rows that is larger than any file of evidence.
var ErrProofTooLarge = tree.ErrProofTooLarge

// Recover turns the panic of a damaged or failing store into an error of whoever reads. It is
// deferred; other panics go on.
func Recover(err *error) { replicated.Recovered(recover(), err) }

// ApplyRows hands one stored relation's net writes of a step to a block of the ledger.
func ApplyRows(b *ledger.Block, relation uint32, net []state.Change) error {
	return replicated.ApplyRows(b, relation, net)
}

// BlockRows reads stored relations as a block of the ledger has them so far.
func BlockRows(b *ledger.Block) state.Relations { return replicated.BlockRows(b) }

// JournalStates notes in a block what has changed in an engine's states since the last time.
func JournalStates(b *ledger.Block, e *engine.Engine) { replicated.JournalStates(b, e) }

// IndexUnit is the unit that holds the entries of an index.
func IndexUnit(id uint32) ledger.Unit { return units.Index(id) }

// RowsUnitOf is the unit that holds the rows of a stored relation.
func RowsUnitOf(def *catalog.Relation) ledger.Unit { return units.RowsOf(def) }

// RowsUnit is that of a relation without a storage id.
func RowsUnit(relation uint32) ledger.Unit { return units.Rows(relation) }

// LogUnit is the unit of a stream's log.
func LogUnit(relation uint32) ledger.Unit { return units.Log(relation) }

// CatalogUnit is the unit that holds every relation's definition, status and plan.
func CatalogUnit() ledger.Unit { return units.System(units.KindCatalog) }

// CatalogKey is the key of one leaf of a relation in the catalog unit.
func CatalogKey(relation uint32, leaf catalog.LeafKind) []byte {
	return units.CatalogKey(relation, leaf)
}

// Unit names what has a root under the app hash.
type Unit = ledger.Unit

// PathOf is the search path of a role that has chosen none; nil: public alone.
func PathOf(s *Snapshot, role string) ([]string, error) {
	return schema.Path(s.Catalog, s.Reader(units.KindAuth), role, nil)
}

// PathOfGateway is that of the organisation of a node, by the key of its gateway.
func PathOfGateway(s *Snapshot, key [32]byte) ([]string, error) {
	return schema.PathOfGateway(s.Catalog, s.Reader(units.KindAuth), key)
}

// Find returns the relation that a program names to a node, whose gateway has a key: see
// catalog.Find. nil: there is none.
func Find(s *Snapshot, key [32]byte, name string) (*catalog.Relation, error) {
	path, err := PathOfGateway(s, key)
	if err != nil || path == nil {
		return s.Catalog.Find(name), err
	}
	return s.Catalog.Along(path).Find(name), nil
}

// CatalogAt reads the catalog of a version.
func CatalogAt(v *ledger.Version) (*catalog.Catalog, error) {
	cat, _, err := replicated.CatalogAt(v)
	return cat, err
}

// CheckPayload tells whether a payload is the one that a leaf of a stream's log binds.
func CheckPayload(u Unit, leaf, payload []byte) error {
	return replicated.CheckPayload(u, leaf, payload)
}

// CheckIndexes compares every index of a version that has all rows with the rows of its relation.
func CheckIndexes(v *ledger.Version, wrong func(u Unit, key []byte, err error)) (uint64, error) {
	return replicated.CheckIndexes(v, wrong)
}

// UnitName says what a unit holds.
func UnitName(u Unit, cat *catalog.Catalog) string { return replicated.UnitName(u, cat) }

// RowText writes an entry of a relation's rows as column = value.
func RowText(u Unit, entry []byte, cat *catalog.Catalog) (string, bool) {
	return replicated.RowText(u, entry, cat)
}
