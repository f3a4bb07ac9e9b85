package app

import (
	"weir/app/members"
	"weir/app/statement"
	"weir/app/tx"
	"weir/protocol/feature"
	"weir/protocol/legacy"
)

// admit refuses a transaction that would compile beyond this node's memory, that a network which
// this release only upgrades does not need for that, or whose ERASE views would defeat. The error
// is a *tx.Reject.
//
// This is a node-local admission policy for CheckTx and PrepareProposal. ProcessProposal and
// FinalizeBlock must never call it, because existing chains and proposers running earlier releases
// include such transactions in valid blocks.
func (a *App) admit(s *Snapshot, t *tx.Tx) (err error) {
	defer Recover(&err)
	if !s.Rules().Writable() && !a.cfg.AdmitOnOldVersions && !isForUpgrade(s, t) {
		return tx.NeedsUpgrade(s.Rules())
	}
	if !s.Rules().Supports(feature.SchemaUsage) && !a.cfg.AdmitOnOldVersions {
		if err := refuseRevokedUsage(t); err != nil {
			return err
		}
	}
	if s.Rules().Has(legacy.ViewsKeepErasedRows) && !a.cfg.AdmitOnOldVersions {
		if err := admitErasures(s, t); err != nil {
			return err
		}
	}
	return a.admitDefinitions(s, t)
}

// refuseRevokedUsage refuses a transaction that would seem to lock a role out of a schema.
func refuseRevokedUsage(t *tx.Tx) error {
	for _, op := range t.Header.GetOperations() {
		if statement.RevokesUsage(op.GetStatement().GetSql()) {
			return statement.UsageNeedsUpgrade()
		}
	}
	return nil
}

// isForUpgrade reports whether all operations of a transaction are statements of an upgrade.
func isForUpgrade(s *Snapshot, t *tx.Tx) bool {
	for _, op := range t.Header.GetOperations() {
		approves, ok := statement.ForUpgrade(op.GetStatement().GetSql(), s.Rules())
		if !ok {
			return false
		}
		// This node may not have seen the proposal yet. If there is none, the block rejects the vote.
		if text, known := members.Proposed(s, approves); known && !statement.SchedulesUpgrade(text) {
			return false
		}
	}
	return true
}
