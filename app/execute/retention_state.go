package execute

import (
	"weir/app/replicated"
	"weir/ledger"
)

// logRetention maintains the log segments and erasures of streams during a block. Its decisions
// depend only on the blocks, so they are the same on all nodes.
type logRetention struct {
	State   *replicated.State
	Ledger  *ledger.Block
	Leaves  *replicated.Overlay // the retention unit, with segments and erasures
	Height  int64
	Now     int64 // block time, in Unix microseconds
	Changed *bool // set when replicated state is written
}
