package execute

import (
	"weir/app/auth"
	"weir/app/tx"
	"weir/stream/sql"
)

// A statement must see the views as of the transactions before it, but a step of the engine for
// each statement of a group would cost more than most statements. They therefore run speculatively
// without one. If a statement turns out to need the step, it is rolled back and runs again after
// it, and each later statement of the group gets a step at once.

// groupRun is the execution of a group.
type groupRun struct {
	*blockExecutor
	t      *tx.Tx
	signer auth.Member
	left   uint64 // of the declared work, which the statements use up in order
	eager  bool   // a statement has needed a step
}

// runGroup executes each statement of an accepted group as a transaction of its own.
func (b *blockExecutor) runGroup(t *tx.Tx) []tx.OpResult {
	g := groupRun{blockExecutor: b, t: t, signer: b.s.Member, left: t.Declared}
	out := make([]tx.OpResult, len(t.Header.GetOperations()))
	for i := range out {
		if i > 0 {
			b.position++
		}
		left := g.left
		effects, rej := g.check(i)
		if out[i].Failure = rej; rej == nil {
			out[i] = b.applyAll(effects)[0]
		}
		out[i].Work = left - g.left
	}
	b.s.Begin() // recording the nonce is not charged
	return out
}

// check validates statement i, and rolls it back if it is rejected.
func (g *groupRun) check(i int) (effects []effect, rej *tx.Reject) {
	if g.s.Begin(); g.eager && g.spend(groupStepWork) {
		g.flush()
	}
	if g.left == 0 {
		return nil, tx.Rejectf(tx.CodeBlockWork,
			"the group needs more than the %d units of work that it declares", g.t.Declared)
	}
	one, start, used := g.t.Statement(i, g.left), g.s.Mark(), g.txWork
	g.beginTx(one, g.signer)
	g.s.InGroup, g.s.NeedsStep = true, false
	least := uint64(g.s.StatementWork()) // also if its subject or its role is rejected
	rej = g.contain(func() string { return nameOf(one) }, func() (rej *tx.Reject) {
		effects, rej = g.checkBody(one, i)
		return rej
	})
	g.spend(max(least, g.txWork-used))
	speculated := !g.eager && i > 0 // a step precedes the group
	switch g.eager = g.eager || g.s.NeedsStep; {
	case rej == nil && runnerOf(effects[0]) != nil: // the DDL of a routine
		g.s.Undo(start)
		return nil, errNotInGroup()
	case speculated && g.eager:
		g.s.Undo(start)
		return g.check(i)
	case rej != nil:
		g.undoRejected(start, rej)
	}
	return effects, rej
}

// groupStepWork is charged for a step of the engine within a group. It is what a transaction of its
// own would be assumed to cost.
const groupStepWork = tx.BaseWork

// spend deducts work, and reports whether any is left.
func (g *groupRun) spend(work uint64) bool {
	g.left -= min(g.left, work)
	return g.left > 0
}

// checkInGroup rejects a statement that a group cannot contain. The result of a signed transaction
// thus remains that of its definitions, votes and erasures.
func checkInGroup(t *tx.Tx, stmt sql.Statement) *tx.Reject {
	switch stmt.(type) {
	case *sql.Select, *sql.Insert, *sql.Update, *sql.Delete, *sql.Merge:
	default:
		if t.Header.GetGroup() {
			return errNotInGroup()
		}
	}
	return nil
}

func errNotInGroup() *tx.Reject {
	return tx.Rejectf(tx.CodeDDLNotAlone, "a statement in a group can only read and write rows")
}
