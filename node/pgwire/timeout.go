package pgwire

import "time"

// SetStatementTimeout registers the function that returns statement_timeout. The timeout starts at
// a statement's first protocol message, and includes the time spent waiting for the client's next
// one. The session itself enforces the timeout during execution.
func (n *Connection) SetStatementTimeout(timeout func() time.Duration) {
	if n != nil {
		n.c.timeout = timeout
	}
}

// checkStatementTimeout returns an error if the current message arrived after its statement timed
// out.
func (c *conn) checkStatementTimeout() error {
	if c.timeout == nil {
		return nil
	}
	limit := c.timeout()
	switch {
	case limit == 0:
		c.since = time.Time{}
	case c.since.IsZero():
		c.since = time.Now()
	case time.Since(c.since) > limit:
		err := errorf(stateCancelled, "canceling statement due to statement timeout")
		err.Detail = "statement_timeout is " + limit.String() + "."
		return err
	}
	return nil
}
