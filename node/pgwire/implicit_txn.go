package pgwire

import (
	"context"

	"github.com/jackc/pgx/v5/pgproto3"
)

// ImplicitTxnSession is a Session that can run the statements of one Query message, or all
// statements up to a Sync, in one implicit transaction, even if some of them read.
type ImplicitTxnSession interface {
	// BeginImplicit starts the transaction. It returns false if the session is already in a
	// transaction or does not support implicit ones.
	BeginImplicit(ctx context.Context) bool
	// EndImplicit commits the transaction, or rolls it back if a statement failed. If BEGIN has turned
	// it into an explicit transaction, it stays open.
	EndImplicit(ctx context.Context, failed bool) error
}

// beginImplicit starts an implicit transaction for several statements, and reports whether it did.
func (c *conn) beginImplicit() bool {
	w, ok := c.session.(ImplicitTxnSession)
	began := ok && w.BeginImplicit(c.ctx)
	c.whole = c.whole || began
	return began
}

// maxPeeked limits the Close messages that peek reads ahead.
const maxPeeked = 4

// pipelineContinues reports whether anything that can fail follows a statement before the next
// Sync, and so shares its transaction. It waits for the next message, as a client must send one
// before it can expect a result. A statement that stands alone needs no transaction, and then
// cannot conflict. Neither does a read through whose result the client is paging.
func (c *conn) pipelineContinues(paging bool) bool {
	if _, ok := c.session.(ImplicitTxnSession); !ok || c.txStatus() != TxIdle {
		return false
	}
	switch c.peek().(type) {
	case *pgproto3.Sync:
		return false
	case *pgproto3.Flush, *pgproto3.Execute:
		return !paging
	}
	return true
}

// peek returns the next message other than Close without consuming it, or nil if it cannot.
func (c *conn) peek() pgproto3.FrontendMessage {
	for i := range maxPeeked {
		if i == len(c.peeked) {
			m, err := c.receiveFromClient()
			if closing, ok := m.(*pgproto3.Close); ok {
				m = new(*closing) // the decoder reuses its message
			}
			c.peeked = append(c.peeked, received{m, err})
		}
		if _, ok := c.peeked[i].m.(*pgproto3.Close); !ok {
			return c.peeked[i].m
		}
	}
	return nil
}

// restOfTxn holds the statements that follow the running one in its message.
type restOfTxn struct {
	statements []Statement
	known      bool // in a pipeline, only if Sync is next
}

// Following returns the statements that follow the running one before its implicit transaction
// ends, if they are known.
func (n *Connection) Following() (statements []Statement, known bool) {
	if n == nil {
		return nil, false
	}
	return n.c.rest.statements, n.c.rest.known
}

// endImplicit ends the transaction that beginImplicit started.
func (c *conn) endImplicit(failed bool) error {
	if !c.whole {
		return nil
	}
	c.whole = false
	ctx, cancel := context.WithCancel(c.ctx)
	defer cancel()
	var err error
	c.cancelable(cancel, func() { err = c.session.(ImplicitTxnSession).EndImplicit(ctx, failed) })
	return err
}
