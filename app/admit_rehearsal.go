package app

import (
	"strings"

	"weir/app/optimistic"
	"weir/app/tx"
)

// rehearsedWork is the declared work above which a transaction is rehearsed. Below it the costs
// that version 2 does not count stay small.
const rehearsedWork = 16_000

// admitByRehearsal executes the few transactions that version 2 may take very long for, or execute
// wrongly, and refuses those for which that is so. Unlike admit it is not for PrepareProposal: it
// takes as long as the transaction does, and a proposal has only what has passed CheckTx.
func (a *App) admitByRehearsal(s *Snapshot, t *tx.Tx) error {
	if r := s.Rules(); r.MeteredExecution || !r.Programs {
		return nil
	}
	if t.Declared <= rehearsedWork && !mayCostMore(t) {
		return nil
	}
	if last := a.rehearsed.Load(); last != nil && *last == t.Hash {
		return nil
	}
	rej, err := optimistic.Rehearse(s, t)
	if rej != nil {
		return rej
	}
	if err == nil {
		hash := t.Hash
		a.rehearsed.Store(&hash)
	}
	return err
}

// mayCostMore reports whether a statement may fill an index, as attaching a load does too, alter a
// relation before another statement, or fill views again.
func mayCostMore(t *tx.Tx) bool {
	ops := t.Header.GetOperations()
	for i, op := range ops {
		text := strings.ToLower(op.GetStatement().GetSql())
		if strings.Contains(text, "alter") && i < len(ops)-1 || strings.Contains(text, "'load:") ||
			strings.Contains(text, "truncate") ||
			strings.Contains(text, "index") && strings.Contains(text, "create") {
			return true
		}
	}
	return false
}
