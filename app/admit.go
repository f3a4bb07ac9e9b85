package app

import (
	"strings"

	"weir/app/statement"
	"weir/app/tx"
	"weir/protocol/legacy"
	"weir/stream/sql"
	"weir/stream/sql/parse"
)

// admit refuses a transaction that the network's frozen protocol version would execute
// incorrectly, plan without bound, or compile beyond this node's memory. It returns the planning
// work that such a version does not meter. The error is a *tx.Reject.
//
// This is a node-local admission policy for CheckTx and PrepareProposal. ProcessProposal and
// FinalizeBlock must never call it, because existing chains and proposers running earlier releases
// include such transactions in valid blocks.
func (a *App) admit(s *Snapshot, t *tx.Tx) (planning int64, err error) {
	if planning, err = a.planned.work(s, t); err != nil {
		return 0, err
	}
	for _, op := range t.Header.GetOperations() {
		if text := op.GetStatement().GetSql(); text != "" {
			if err := admitStatement(s, text); err != nil {
				return 0, statement.Refused(err)
			}
			if err := admitVote(s, t, op.GetStatement()); err != nil {
				return 0, err
			}
		}
	}
	if err := a.admitDefinitions(s, t); err != nil {
		return 0, err
	}
	if err := admitLabels(s, t); err != nil {
		return 0, err
	}
	return planning, admitRights(s, t)
}

// admitStatement refuses escapes, and joins in an UPDATE or DELETE, that the protocol version would
// misread. A statement that does not parse is admitted; block execution rejects it.
func admitStatement(s *Snapshot, text string) error {
	r := s.Rules()
	if r.Has(legacy.ByteEscapesMisread) {
		if err := parse.CheckFrozenEscapes(text); err != nil {
			return err
		}
	}
	if !r.Has(legacy.WritesIgnoreJoinConditions) || !strings.Contains(strings.ToLower(text), "join") {
		return nil
	}
	raws, err := sql.ParseAs(text, sql.Options{Rules: r})
	if err != nil || len(raws) != 1 {
		return nil
	}
	return sql.CheckWriteJoins(&raws[0])
}
