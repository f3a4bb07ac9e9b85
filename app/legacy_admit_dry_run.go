package app

import (
	"strings"

	"weir/app/optimistic"
	"weir/app/tx"
	"weir/protocol/feature"
	"weir/protocol/legacy"
)

// dryRunWork is the declared work above which a transaction gets a dry run. Below it, the costs
// that protocol version 2 does not meter stay small.
const dryRunWork = 16_000

// admitByDryRun executes the few transactions that protocol version 2 might run for very long or
// execute incorrectly, and refuses them if that happens. Unlike admit, it is not called from
// PrepareProposal: it takes as long as the transaction itself, and a block proposal contains only
// transactions that have passed CheckTx.
func (a *App) admitByDryRun(s *Snapshot, t *tx.Tx) error {
	if r := s.Rules(); !r.Has(legacy.UnmeteredBytes) || !r.Supports(feature.ConflictDetection) {
		return nil
	}
	if t.Declared <= dryRunWork && !mayCostMore(t) && !a.planned.result(s, t).mayCollide {
		return nil
	}
	if last := a.rehearsed.Load(); last != nil && *last == t.Hash {
		return nil
	}
	rej, err := optimistic.DryRun(s, t)
	if rej != nil {
		return rej
	}
	if err == nil {
		hash := t.Hash
		a.rehearsed.Store(&hash)
	}
	return err
}

// mayCostMore reports whether t may cost much more than it declares, because a statement may
// backfill an index (as attaching a load also does), alter a relation before another statement, or
// rebuild views.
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
