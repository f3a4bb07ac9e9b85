package app

import (
	"strings"

	"weir/app/trial"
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
	if t.Declared <= rehearsedWork && !altersFirst(t) {
		return nil
	}
	if last := a.rehearsed.Load(); last != nil && *last == t.Hash {
		return nil
	}
	rej, err := trial.Rehearse(s, t)
	if rej != nil {
		return rej
	}
	if err == nil {
		hash := t.Hash
		a.rehearsed.Store(&hash)
	}
	return err
}

// altersFirst reports whether a statement that may add a column comes before another one.
func altersFirst(t *tx.Tx) bool {
	ops := t.Header.GetOperations()
	for _, op := range ops[:max(0, len(ops)-1)] {
		if strings.Contains(strings.ToLower(op.GetStatement().GetSql()), "alter") {
			return true
		}
	}
	return false
}
