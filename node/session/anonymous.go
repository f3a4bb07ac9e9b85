package session

import (
	"weir/client/api"
	"weir/node/pgwire"
)

// Anonymous returns a read-only session without a role, for running one statement against a fixed
// state. Stateless HTTP requests use it for EXPLAIN, SHOW and queries over the system catalogs. It
// cannot see the activity of other sessions. The caller must resolve AS OF HEIGHT to that state.
func (n *Sessions) Anonymous(at State, path api.SearchPath) pgwire.Session {
	s := &session{Sessions: n, vars: defaultSettings(), asOf: at, askedPath: path}
	s.vars[transactionReadOnly] = "on"
	s.txn = newTxn(s, "", 0, &n.Queries, &n.RowLocks, &n.TxnMemory)
	s.setSubject(n.Subject)
	return anonymousSession{s}
}

type anonymousSession struct{ *session }

// Parse implements pgwire.Session. It removes AS OF HEIGHT, which would otherwise select a state
// without the restrictions that the caller has put on the fixed one.
func (s anonymousSession) Parse(text string) ([]pgwire.Statement, error) {
	stmts, err := s.session.Parse(text)
	for _, one := range stmts {
		if parsed, ok := one.(*parsedStatement); ok {
			parsed.raw.Clauses.AsOf = nil
		}
	}
	return stmts, err
}
