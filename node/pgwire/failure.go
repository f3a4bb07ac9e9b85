package pgwire

import (
	"errors"
	"strings"
)

// This file holds the invariant that a transaction fails if and only if its client is sent an
// error. Drivers rely on it: they do not check whether the tag of a COMMIT is ROLLBACK.

// report sends an error to the client and fails the open transaction. It is the only caller of
// Session.Abort. An error that it returns ends the connection.
func (c *conn) report(err error) error {
	var w *writeError
	if errors.As(err, &w) || c.ctx.Err() != nil && c.server.ctx.Err() == nil {
		return err
	}
	if err := c.terminationError(); err != nil {
		return err
	}
	c.session.Abort()
	c.aborted = true
	e := wireError(err)
	if m := c.server.config.Logins; m != nil && e.SQLState == stateDenied {
		m.Denied(&c.login, e)
	}
	if e.SQLState == stateInternal {
		c.server.config.Logger.Error("pgwire: statement failed", "err", err)
	}
	if c.committed {
		e = new(*e)
		e.Detail = strings.TrimSpace(e.Detail + "\n" + committedDetail)
	}
	if e.Severity == severityFatal {
		return e
	}
	if err := c.out.send(errorResponse(e, severityError)); err != nil {
		return err
	}
	return c.out.flush()
}

const committedDetail = "Earlier changes of this batch have been committed, and remain in effect."

// txStatus returns the session's transaction status, and checks the invariant.
func (c *conn) txStatus() byte {
	status := c.session.TxStatus()
	if c.aborted = c.aborted && status == TxFailed; status == TxFailed && !c.aborted {
		panic("pgwire: the transaction has failed, but its client has not been sent an error")
	}
	return status
}

// ErrAborted refuses a statement in a transaction that has failed.
var ErrAborted = errorf(stateAborted,
	"current transaction is aborted, commands ignored until end of transaction block")

// checkNotAborted refuses all statements in a failed transaction, except those that end it.
func (c *conn) checkNotAborted(p Prepared) error {
	if c.txStatus() == TxFailed && !endsTxn(p) {
		return ErrAborted
	}
	return nil
}
