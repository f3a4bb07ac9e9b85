package pgwire

import (
	"cmp"
	"context"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"io"
	"net"
	"runtime/debug"
	"sync"
	"time"

	"github.com/jackc/pgx/v5/pgproto3"

	"weir/stream/value"
)

// conn serves one client.
type conn struct {
	server   *Server
	net      net.Conn
	in       *clientReader
	out      *output
	messages *pgproto3.Backend // decodes only
	ctx      context.Context   // ends with the connection
	end      context.CancelFunc

	tls         *tls.ConnectionState // nil: in the clear
	certificate *x509.Certificate    // that this side has shown

	login   Login
	pid     uint32
	secret  [4]byte
	session Session

	replication bool // the client has asked for a replication connection

	statements map[string]*statement
	portals    map[string]*portal
	skipping   bool // an extended message failed: ignore everything up to Sync
	aborted    bool // the client has been sent an error in the open transaction
	committed  bool // see Connection.Committed

	whole      bool            // a transaction for several statements is open
	waits      []*deferredCall // calls that become one transaction at the Sync
	waitsBytes int             // of their parameters

	replacedBytes int // see maxHeldBack

	since          time.Time     // of the first message for a statement of the extended protocol
	statementBytes int64         // of the named statements
	memory         MemoryAccount // nil until they exceed FreeStatementBytes

	timeout func() time.Duration  // of statements; nil: none
	formats func() value.Settings // see Connection.SetFormatSource; nil: the defaults
	narrow  func() bool           // see Connection.SetNarrowNumerics
	told    []string              // what the client knows of reportedVariables

	next <-chan received // the message behind a statement that speaks both ways; nil: not read yet

	peeked []received // see peek
	rest   restOfTxn

	portalCount int // see Connection.PortalCount

	idler   IdleHandler // nil: nothing happens while the client is silent
	quiet   bool        // it has the answer to its last message
	flushed bool        // its last message was Flush, so it has all answers, but no ReadyForQuery

	mu        sync.Mutex
	running   context.CancelFunc // what a CancelRequest ends; nil between statements
	cancelled bool               // a CancelRequest has arrived since the connection was last idle
	ended     *Error             // why somebody has ended the connection; nil: nobody has
}

func newConn(s *Server, nc net.Conn) *conn {
	l := s.config.Limits
	c := &conn{
		server: s, net: nc, in: newClientReader(s.stop, l.Message),
		out:        &output{conn: nc, timeout: l.Write},
		statements: map[string]*statement{}, portals: map[string]*portal{},
	}
	c.out.recheck = c.recheck
	c.messages = pgproto3.NewBackend(
		&copySplitter{in: c.in, piece: min(copyPieceBytes, l.MessageBytes)}, io.Discard)
	c.messages.SetMaxBodyLen(min(startupMessageBytes, l.MessageBytes))
	ctx := context.WithValue(s.ctx, localsKey{}, &sync.Map{})
	c.ctx, c.end = context.WithCancel(context.WithValue(ctx, connectionKey{}, &Connection{c}))
	return c
}

// lingerTime is how long a failed connection is read on, so that the error reaches the client
// before a reset can, and how long a cancelled one has for its last words.
const lingerTime = time.Second

// run serves the connection to its end.
func (c *conn) run() {
	// A cancelled server also ends a write that its client does not take.
	raw := c.net
	unhook := context.AfterFunc(c.server.ctx, func() {
		time.AfterFunc(lingerTime, func() { raw.Close() })
	})
	err := c.negotiateTLS()
	if err == nil {
		c.in.Start(c.net, c.ctx.Done(), c.end)
		err = c.serve()
	}
	c.closePortals()
	c.deallocateAll()
	if c.session != nil {
		c.session.Close()
		c.server.unregister(c)
	}
	var e *Error
	if errors.As(err, &e) {
		c.farewell(e)
	} else if err != nil {
		c.server.config.Logger.Debug("pgwire: connection ended", "err", err)
	}
	unhook()
	c.end()
	c.net.Close()
}

// farewell tells the client why its connection ends.
func (c *conn) farewell(e *Error) {
	if c.out.send(errorResponse(e, severityFatal)) != nil || c.out.flush() != nil {
		return
	}
	if e.SQLState != stateProtocol && e.SQLState != stateTooLarge {
		return
	}
	half, ok := c.net.(interface{ CloseWrite() error })
	if ok && half.CloseWrite() == nil {
		c.in.Drain(lingerTime)
	}
}

// serve returns nil when the client has gone in order, an *Error that it has to be told, or
// what else ended the connection.
func (c *conn) serve() error {
	c.in.Until = time.Now().Add(c.server.config.Limits.Startup)
	ok, err := c.startup()
	if err != nil || !ok {
		return err
	}
	c.in.Until = time.Time{}
	c.messages.SetMaxBodyLen(c.server.config.Limits.MessageBytes)
	for {
		m, err := c.receive()
		if errors.Is(err, errTerminated) {
			return c.terminationError()
		}
		if err != nil {
			return receiveError(err)
		}
		if _, bye := m.(*pgproto3.Terminate); bye {
			return nil
		}
		switch m.(type) {
		case *pgproto3.Query, *pgproto3.Execute:
			if err := c.recheck(); err != nil {
				return err
			}
		}
		if err := c.guarded(m); err != nil {
			return err
		}
		forget(m)
		if err := c.terminationError(); err != nil {
			return err
		}
	}
}

// forget clears a message that has been served. The decoder reuses it, so an idle connection would
// otherwise hold the contents of its last large one.
func forget(m pgproto3.FrontendMessage) {
	switch m := m.(type) {
	case *pgproto3.Query:
		m.String = ""
	case *pgproto3.Parse:
		m.Query = ""
	case *pgproto3.Bind:
		m.Parameters = nil
	}
}

// guarded serves one message. A panic costs the session: it has changed nothing that others see,
// since writes are judged elsewhere.
func (c *conn) guarded(m pgproto3.FrontendMessage) (err error) {
	defer func() {
		if r := recover(); r != nil {
			c.server.config.Logger.Error("pgwire: a session has failed", "err", r,
				"stack", string(debug.Stack()))
			if count := c.server.config.Panicked; count != nil {
				count()
			}
			c.out.buf, c.out.held = c.out.buf[:0], false // perhaps half a message
			err = fatalf(stateInternal, "internal error in the session")
		}
	}()
	return c.dispatch(m)
}

// receiveError says what the client is told when no message could be read.
func receiveError(err error) error {
	var tooLong *pgproto3.ExceededMaxBodyLenErr
	var timeout net.Error
	var own *Error
	switch {
	case errors.As(err, &own):
		return err
	case errors.Is(err, io.EOF), errors.Is(err, io.ErrUnexpectedEOF), errors.As(err, &timeout):
		return err
	case errors.Is(err, net.ErrClosed):
		return err
	case errors.As(err, &tooLong):
		return fatalf(stateTooLarge, "message of %d bytes exceeds the limit of %d",
			tooLong.ActualBodyLen, tooLong.MaxExpectedBodyLen)
	case errors.Is(err, errStopping):
		return fatalf(stateShutdown, shutdownMessage)
	}
	return fatalf(stateProtocol, "%v", err)
}

// dispatch serves one message. An error ends the connection.
func (c *conn) dispatch(m pgproto3.FrontendMessage) error {
	if _, ok := m.(*pgproto3.Sync); ok {
		return c.sync()
	}
	if c.skipping {
		return nil
	}
	switch m := m.(type) {
	case *pgproto3.Query:
		return c.simple(m.String)
	case *pgproto3.Flush:
		if err := c.runDeferredInTxn(); err != nil {
			c.skipping = true
			return c.report(err)
		}
		c.flushed = true
		return c.out.flush()
	case *pgproto3.FunctionCall:
		return c.cycle(func() error {
			return errorf(stateUnsupported, "function call messages are not supported")
		})
	case *pgproto3.CopyData, *pgproto3.CopyDone, *pgproto3.CopyFail:
		return nil // leftovers of a COPY that failed
	}
	return c.extended(m)
}

// extended serves a message of the extended protocol.
func (c *conn) extended(m pgproto3.FrontendMessage) error {
	err := c.checkStatementTimeout()
	if err == nil {
		err = c.extendedMessage(m)
	}
	if err == nil && len(c.out.buf)+c.replacedBytes > maxHeldBack {
		err = c.runDeferredInTxn()
	}
	if err != nil {
		// The deferred calls precede this message, so their results or their own error come first.
		// Sync will roll them back.
		if len(c.waits) > 0 && c.beginImplicit() {
			err = cmp.Or(c.runDeferred(), err)
		}
		c.discardDeferred()
		c.skipping = true
		return c.report(err)
	}
	return nil
}

func (c *conn) extendedMessage(m pgproto3.FrontendMessage) (err error) {
	if err := c.decodeMessage(m); err != nil {
		return err
	}
	switch m := m.(type) {
	case *pgproto3.Parse:
		err = c.parse(m)
	case *pgproto3.Bind:
		err = c.bind(m)
	case *pgproto3.Describe:
		err = c.describe(m)
	case *pgproto3.Execute:
		err = c.execute(m)
		c.since = time.Time{}
	case *pgproto3.Close:
		err = c.close(m)
	default:
		return fatalf(stateProtocol, "unexpected message %T", m)
	}
	return err
}

// ready ends an exchange.
func (c *conn) ready() error {
	if err := c.reportVariables(); err != nil {
		return err
	}
	if err := c.notify(); err != nil {
		return err
	}
	c.quiet, c.committed = true, false
	if err := c.out.send(&pgproto3.ReadyForQuery{TxStatus: c.txStatus()}); err != nil {
		return err
	}
	return c.out.flush()
}

// cancelable lets a CancelRequest call cancel while f runs.
func (c *conn) cancelable(cancel context.CancelFunc, f func()) {
	c.setRunning(cancel)
	defer c.setRunning(nil)
	f()
}

func (c *conn) setRunning(cancel context.CancelFunc) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.running = cancel; cancel != nil && (c.cancelled || c.ended != nil) {
		cancel()
	}
}

// cancelRunning cancels the running statement. A request that arrives between two steps of a
// statement, or too late for one of them, cancels the next.
func (c *conn) cancelRunning() {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.cancelled = true; c.running != nil {
		c.running()
	}
}

// ignoreCancel discards requests that arrived while the connection was idle, as PostgreSQL does.
func (c *conn) ignoreCancel() {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.cancelled = false
}
