package session

import (
	"fmt"

	"weir/node/pgwire"
	"weir/stream/catalog"
	"weir/stream/expr"
	"weir/stream/sql"
)

// checkWritable returns an error if the statement writes to the network and the transaction or the
// node is read-only.
func (s *session) checkWritable(stmt sql.Statement) error {
	what := stmt.Tag()
	if q, ok := stmt.(*sql.Select); ok && q.Draws && !q.Sets && s.vars[transactionReadOnly] == "on" &&
		anyScalar(q.Plan, advancesPermanent) {
		return cannotWrite("nextval()")
	}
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

// advancesPermanent reports whether e calls nextval on a sequence that is not temporary.
func advancesPermanent(e expr.Expr) (found bool) {
	eachSequence(e, func(id uint32) { found = found || !catalog.IsTemporary(id) })
	return found
}

func cannotWrite(what string) error {
	return &pgwire.Error{
		SQLState: "25006",
		Message:  fmt.Sprintf("cannot execute %s in a read-only transaction", what),
	}
}
