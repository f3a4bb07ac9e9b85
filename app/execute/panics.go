package execute

import (
	"encoding/hex"
	"maps"
	"slices"

	"weir/app/tx"
	"weir/internal/invariant"
)

// Exclusion rejects a transaction without executing it, because an earlier attempt to execute its
// block panicked. A transaction that is invalid anyway, or was already applied, gets its usual
// result.
type Exclusion struct {
	Reject *tx.Reject
	Panic  *invariant.Panic // caused by the transaction; nil if others caused the exclusion
}

// InternalError returns the rejection for a transaction that panics.
func InternalError() *tx.Reject {
	rej := tx.Rejectf(tx.CodeInternal, "internal error in the transaction")
	rej.Hint = "Nothing was changed. The log of each node has the details; please report them."
	return rej
}

// Phases at which Block.Failpoint is called.
const (
	PhaseValidate = "validate" // the transaction's operations are in the write set
	PhaseApply    = "apply"    // the operations have been applied
	PhaseFinish   = "finish"   // the block is finished; called for each accepted transaction
)

func (b *blockExecutor) failpoint(phase string, hash [32]byte) {
	if b.Failpoint != nil {
		b.Failpoint(phase, hash)
	}
}

// contain runs validate and converts a panic into a rejection. validate must write only state that
// Undo can roll back.
func (b *blockState) contain(name func() string, validate func() *tx.Reject) (rej *tx.Reject) {
	defer func() {
		if p := invariant.Contain(recover()); p != nil {
			rej = InternalError()
			b.notePanic(tx.InTransaction, name(), p)
		} else if rej != nil && rej.SQLState == "XX000" {
			// already recovered by a query or the binder
			caught := &invariant.Panic{Value: rej.Message + " " + rej.Detail}
			b.notePanic(tx.InTransaction, name(), caught)
		}
	}()
	return validate()
}

func nameOf(t *tx.Tx) string { return hex.EncodeToString(t.Hash[:]) }

func (b *blockState) viewsPanicked(panics map[uint32]*invariant.Panic) {
	for _, id := range slices.Sorted(maps.Keys(panics)) {
		b.notePanic(tx.InView, b.x.Relations[id].Def.Name, panics[id])
	}
}

func (b *blockState) notePanic(in, name string, p *invariant.Panic) {
	b.panics = append(b.panics, tx.Panic{In: in, Name: name, Message: p.Error(), Stack: p.Stack})
}
