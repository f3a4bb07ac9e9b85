package pgwire

import "context"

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
	if w, ok := c.session.(ImplicitTxnSession); ok && !c.whole {
		c.whole = w.BeginImplicit(c.ctx)
	}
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
