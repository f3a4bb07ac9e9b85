package execute

import (
	"weir/app/replicated"
	"weir/ledger"
)

// keeper keeps the logs of streams in a block.
type keeper struct {
	State   *replicated.State
	Ledger  *ledger.Block
	Leaves  *replicated.Overlay // what the network has agreed on of segments and erasures
	Height  int64
	Now     int64 // block time, microseconds since 1970 UTC
	Changed *bool // is set once something under the app hash was written
}
