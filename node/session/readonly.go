package session

import (
	"fmt"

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

func cannotWrite(what string) error {
	return &pgwire.Error{
		SQLState: "25006",
		Message:  fmt.Sprintf("cannot execute %s in a read-only transaction", what),
	}
}
