package session

import (
	"weir/node/pgwire"
)

// Guest is a session of nobody for one statement, which reads one state and changes nothing: what
// EXPLAIN, SHOW and the relations of the system need behind doors without connections. It does not
// see what others run.
func (n *Sessions) Guest(at State) pgwire.Session {
	s := &session{Sessions: n, vars: newSettings(pgwire.StartupParams{}), asOf: at}
	s.vars[ReadOnly] = "on"
	s.block = newTxn(s, "", 0, &n.Queries, &n.Locks, &n.Blocks)
	return s
}
