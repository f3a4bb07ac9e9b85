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

// maxPeeked limits the Close messages that pipelineContinues reads ahead.
const maxPeeked = 4

// pipelineContinues reports whether anything that can fail follows a statement before the next
// Sync, and so shares its transaction. It waits for the next message, as a client must send one
// before it can expect a result. A statement that stands alone needs no transaction, and then
// cannot conflict. Neither does a read through whose result the client is paging.
func (c *conn) pipelineContinues(paging bool) bool {
	if _, ok := c.session.(ImplicitTxnSession); !ok || c.txStatus() != TxIdle {
		return false
	}
	for range maxPeeked {
		m, err := c.receiveFromClient()
		if closing, ok := m.(*pgproto3.Close); ok {
			c.peeked = append(c.peeked, received{m: new(*closing)}) // the decoder reuses its message
			continue
		}
		c.peeked = append(c.peeked, received{m, err})
		switch m.(type) {
		case *pgproto3.Sync:
			return false
		case *pgproto3.Flush, *pgproto3.Execute:
			return !paging
		}
		break
	}
	return true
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
