package transfer

import (
	"weir/ledger/layout"
	"weir/ledger/pages"
	"weir/ledger/tree"
)

// Checkpoint is a checkpoint in a ledger's store.
type Checkpoint struct {
	Height   uint64
	Time     int64
	Top      *tree.Top
	Contents []layout.Content      // sorted by unit
	States   map[Unit]*pages.State // operator states and the journal
}
