package ledger

import (
	"weir/ledger/check"
	"weir/ledger/layout"
	"weir/ledger/proof"
	"weir/ledger/store"
	"weir/ledger/transfer"
)

// Aliases for the types of subpackages.
type (
	// Hash is a SHA-256 digest.
	Hash = proof.Hash
	// Unit identifies a Merkle tree, log or operator state under the app hash. See proof.Unit for the
	// kinds.
	Unit = proof.Unit
	// OpChanges holds a block's changes to the state of one operator.
	OpChanges = layout.OpChanges
	// Fsck is the report of an integrity check.
	Fsck = check.Report
	// FsckOptions configures an integrity check.
	FsckOptions = check.Options
	// FsckProblem is one problem found by an integrity check.
	FsckProblem = check.Problem
	// Difference is one difference between two ledgers.
	Difference = check.Difference
	// Exporter creates snapshots of checkpoints.
	Exporter = transfer.Exporter
	// Export is a snapshot that is ready to be served.
	Export = transfer.Export
	// Restore writes a snapshot's checkpoint into a ledger's store.
	Restore = transfer.Restore
)

// KindJournal is the unit kind of the journal. It counts as operator state.
const KindJournal = layout.KindJournal

// Errors returned by reads. Errors for invalid changes come from the tree and eventlog packages.
var (
	// ErrNoUnit means that the version does not contain the requested unit.
	ErrNoUnit = layout.ErrNoUnit
	// ErrCorrupt is wrapped by errors that result from stored bytes differing from those written.
	ErrCorrupt = layout.ErrCorrupt
)

// NewUnit returns the Unit made of kind, id and sub, encoded big-endian.
func NewUnit(kind byte, id uint64, sub uint32) Unit { return proof.NewUnit(kind, id, sub) }

// RunFsck verifies an entire store without modifying it. The store must not be written
// concurrently.
//
// Errors: errors of the store. Corruption is returned in the report, not as an error.
func RunFsck(kv store.KV, o FsckOptions) (*Fsck, error) { return check.Run(kv, o) }
