package session

import (
	"weir/client/api"
	"weir/node/pgwire"
)

// Anonymous returns a read-only session without a role, for running one statement against a fixed
// state. Stateless HTTP requests use it for EXPLAIN, SHOW and queries over the system catalogs. It
// cannot see the activity of other sessions.
func (n *Sessions) Anonymous(at State, path api.SearchPath) pgwire.Session {
	s := &session{Sessions: n, vars: defaultSettings(), asOf: at, askedPath: path}
	s.vars[transactionReadOnly] = "on"
	s.txn = newTxn(s, "", 0, &n.Queries, &n.RowLocks, &n.TxnMemory)
	return s
}
