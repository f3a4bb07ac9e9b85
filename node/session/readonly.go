package session

import (
	"fmt"

	"weir/node/pgwire"
	"weir/stream/sql"
)

// writable refuses what changes the network in a transaction that is read-only.
func (s *session) writable(stmt sql.Statement) error {
	what := stmt.Tag()
	if c, ok := stmt.(*sql.Copy); ok && c.Query == nil {
		what = "COPY FROM"
	} else if !changes(stmt) || !defines(stmt) && statementTemporary(stmt) {
		return nil
	}
	if s.vars[ReadOnly] == "on" {
		return cannotWrite(what)
	}
	return s.ReadOnly
}

func cannotWrite(what string) error {
	return &pgwire.Error{
		SQLState: "25006",
		Message:  fmt.Sprintf("cannot execute %s in a read-only transaction", what),
	}
}
