package session

import (
	"fmt"

	"weir/app/statement"
	"weir/app/tx"
	"weir/node/pgwire"
	"weir/stream/sql"
)

// checkWritable returns an error if the statement writes to the network and the transaction or the
// node is read-only.
func (s *session) checkWritable(stmt sql.Statement) error {
	what := stmt.Tag()
	if c, ok := stmt.(*sql.Copy); ok && c.Query == nil {
		what = "COPY FROM"
	} else if !isWrite(stmt) || !isDDL(stmt) && onlyTemporary(stmt) {
		return nil
	}
	if s.vars[transactionReadOnly] == "on" {
		return cannotWrite(what)
	}
	return s.ReadOnly
}

// checkUpgraded refuses a write to a network that is not writable, unless it is a statement of an
// upgrade outside an explicit transaction. Admission would refuse it too, but only after a local
// run had shown the client a result of the old rules.
func (s *session) checkUpgraded(state State, stmt sql.Statement, text string) error {
	rules := state.TxLimits().Rules
	if c, ok := stmt.(*sql.Copy); rules.Writable() || !isWrite(stmt) && (!ok || c.Query != nil) {
		return nil
	}
	if _, ok := statement.ForUpgrade(text, rules); ok && (s.status == 0 || s.implicit) {
		return nil
	}
	return tx.NeedsUpgrade(rules)
}

func cannotWrite(what string) error {
	return &pgwire.Error{
		SQLState: "25006",
		Message:  fmt.Sprintf("cannot execute %s in a read-only transaction", what),
	}
}
