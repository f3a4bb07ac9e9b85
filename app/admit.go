package app

import (
	"strings"

	"weir/app/statement"
	"weir/app/tx"
	"weir/stream/sql"
)

// admit refuses a transaction with a statement that the network's frozen protocol version executes
// wrongly. The error is a *tx.Reject.
//
// This is the policy of one node, for CheckTx and PrepareProposal. ProcessProposal and
// FinalizeBlock must never call it: existing chains and proposers of earlier releases have such
// transactions in valid blocks.
func admit(s *Snapshot, t *tx.Tx) error {
	for _, op := range t.Header.GetOperations() {
		if text := op.GetStatement().GetSql(); text != "" {
			if err := admitStatement(s, text); err != nil {
				return statement.Refused(err)
			}
			if err := admitVote(s, t, op.GetStatement()); err != nil {
				return err
			}
		}
	}
	return admitRights(s, t)
}

// admitStatement passes a text that does not parse: its block rejects it.
func admitStatement(s *Snapshot, text string) error {
	r := s.Rules()
	if r.JoinsInWrites || !strings.Contains(strings.ToLower(text), "join") {
		return nil
	}
	raws, err := sql.ParseAs(text, sql.Options{Former: !r.Exact})
	if err != nil || len(raws) != 1 {
		return nil
	}
	return sql.CheckWriteJoins(&raws[0])
}
