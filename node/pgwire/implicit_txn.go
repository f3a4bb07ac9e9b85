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

// beginImplicit starts an implicit transaction for several statements.
func (c *conn) beginImplicit() {
	if w, ok := c.session.(ImplicitTxnSession); ok && w.BeginImplicit(c.ctx) {
		c.whole = true
	}
}

// pipelineContinues reports whether other statements can follow a portal before the next Sync, and
// so share its transaction. It waits for the next message, as a client must send one before it can
// expect a result. A statement that stands alone needs no transaction, and then cannot conflict.
func (c *conn) pipelineContinues(p *portal, limit int) bool {
	if _, ok := c.session.(ImplicitTxnSession); !ok || c.session.TxStatus() != TxIdle {
		return false
	}
	if in, ok := p.statement.prepared.(CopyIn); ok && in.CopiesIn() > 0 || p.cancel != nil {
		return false
	}
	m, err := c.receive()
	c.peeked = received{m, err}
	switch m.(type) {
	case *pgproto3.Parse, *pgproto3.Bind:
		return true
	case *pgproto3.Flush, *pgproto3.Execute: // with a limit, the client is paging through one result
		return limit == 0
	}
	return false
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
