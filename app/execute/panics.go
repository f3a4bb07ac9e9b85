package execute

import (
	"encoding/hex"
	"maps"
	"slices"

	"weir/app/tx"
	"weir/internal/invariant"
)

// Exclusion rejects a transaction without executing it, because an earlier execution of its block
// panicked. A transaction that is invalid anyway, or that applied before, has its usual result.
type Exclusion struct {
	Reject *tx.Reject
	Panic  *invariant.Panic // that the transaction causes; nil if it is excluded for others
}

// InternalError is the rejection of a transaction that panics.
func InternalError() *tx.Reject {
	rej := tx.Rejectf(tx.CodeInternal, "internal error in the transaction")
	rej.Hint = "Nothing was changed. The log of each node has the details; please report them."
	return rej
}

// Phases at which Block.Failpoint is called.
const (
	PhaseValidate = "validate" // the operations of a transaction have been staged
	PhaseApply    = "apply"    // they have been applied
	PhaseFinish   = "finish"   // the block has been finished; called for each accepted transaction
)

func (b *Block) failpoint(phase string, hash [32]byte) {
	if b.Failpoint != nil {
		b.Failpoint(phase, hash)
	}
}

// contain runs the validation of a transaction, which writes only what Undo takes back, and turns
// a panic into a rejection.
func (b *Block) contain(name func() string, validate func() *tx.Reject) (rej *tx.Reject) {
	defer func() {
		if p := invariant.Contain(recover()); p != nil {
			rej = InternalError()
			b.notePanic(tx.InTransaction, name(), p)
		} else if rej != nil && rej.SQLState == "XX000" {
			caught := &invariant.Panic{Value: rej.Message + " " + rej.Detail} // by a query or the binder
			b.notePanic(tx.InTransaction, name(), caught)
		}
	}()
	return validate()
}

func nameOf(t *tx.Tx) string { return hex.EncodeToString(t.Hash[:]) }

func (b *Block) viewsPanicked(panics map[uint32]*invariant.Panic) {
	for _, id := range slices.Sorted(maps.Keys(panics)) {
		b.notePanic(tx.InView, b.x.Relations[id].Def.Name, panics[id])
	}
}

func (b *Block) notePanic(in, name string, p *invariant.Panic) {
	b.panics = append(b.panics, tx.Panic{In: in, Name: name, Message: p.Error(), Stack: p.Stack})
}
