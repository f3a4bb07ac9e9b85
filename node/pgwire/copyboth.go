package pgwire

import (
	"bytes"
	"context"
	"slices"

	"github.com/jackc/pgx/v5/pgproto3"
)

// CopyBoth is implemented by a Prepared that streams data in both directions until one side stops,
// as replication does. Such a statement requires the simple query protocol.
type CopyBoth interface {
	// CopyBoth runs the statement, and calls begin to enter copy-both mode. An error before that call
	// is reported like that of any other statement.
	CopyBoth(ctx context.Context, begin func() (Peer, error)) (tag string, err error)
}

// Peer is the client in copy-both mode. It must be used by only one goroutine.
type Peer interface {
	// Messages delivers the client's CopyData messages. It is closed after the last one.
	Messages() <-chan []byte
	// Send buffers a message until the next Flush. It does not retain data.
	Send(data []byte) error
	// Encode converts the UTF-8 text at buf[start:] to the client's encoding, and returns the changed
	// buf. It fails with SQLSTATE 22P05 if the encoding lacks a character.
	Encode(buf []byte, start int) ([]byte, error)
	Flusher
}

// received is a message that was read ahead of the next statement, or the error from reading it.
type received struct {
	m   pgproto3.FrontendMessage
	err error
}

// peer implements Peer. A goroutine reads the client's messages up to the first one that is not
// CopyData. That message, and ownership of the input, then return to the connection; see
// conn.receive.
type peer struct {
	out      *output
	messages chan []byte
	done     chan struct{} // closed when the statement has finished
}

// copyBoth runs a statement in copy-both mode.
func (c *conn) copyBoth(ctx context.Context, p CopyBoth) (string, error) {
	var with *peer
	tag, err := p.CopyBoth(ctx, func() (Peer, error) {
		err := c.out.send(&pgproto3.CopyBothResponse{})
		if err == nil {
			err = c.out.flush()
		}
		if err != nil {
			return nil, err
		}
		with = &peer{c.out, make(chan []byte), make(chan struct{})}
		next := make(chan received, 1)
		c.next = next
		go func() { next <- with.listen(c) }()
		return with, nil
	})
	if with == nil {
		return tag, err
	}
	close(with.done)
	if err == nil {
		err = c.out.send(&pgproto3.CopyDone{})
	}
	if err == nil { // completes the COPY; PostgreSQL subscribers expect a second tag for the statement
		err = c.out.send(&pgproto3.CommandComplete{CommandTag: []byte("COPY 0")})
	}
	return tag, err
}

// listen forwards CopyData messages, and returns the first message of another type.
func (p *peer) listen(c *conn) received {
	defer close(p.messages)
	for {
		c.in.Expect()
		m, err := c.messages.Receive()
		data, ok := m.(*pgproto3.CopyData)
		if err != nil || !ok {
			return received{m, err}
		}
		select {
		case p.messages <- bytes.Clone(data.Data):
		case <-p.done: // discard data that arrives after the end
		}
	}
}

// receive returns the client's next message.
func (c *conn) receive() (pgproto3.FrontendMessage, error) {
	if len(c.peeked) > 0 {
		r := c.peeked[0]
		c.peeked = slices.Delete(c.peeked, 0, 1)
		return r.m, r.err
	}
	return c.receiveFromClient()
}

// receiveFromClient returns the next message that has not been read ahead.
func (c *conn) receiveFromClient() (pgproto3.FrontendMessage, error) {
	if c.next != nil {
		r := <-c.next
		c.next = nil
		if c.quiet {
			c.ignoreCancel()
		}
		return r.m, r.err
	}
	c.prepareIdleWait()
	m, err := c.messages.Receive()
	if c.quiet || c.flushed {
		c.ignoreCancel()
	}
	c.quiet, c.flushed, c.in.Idle = false, false, c.defaultIdlePolicy()
	return m, err
}

func (p *peer) Messages() <-chan []byte { return p.messages }
func (p *peer) Send(data []byte) error  { return p.out.send(&pgproto3.CopyData{Data: data}) }
func (p *peer) Flush() error            { return p.out.flushStream() }

// Notice sends a notice between CopyData messages.
func (p *peer) Notice(n *Error) error {
	return p.out.send((*pgproto3.NoticeResponse)(errorResponse(n, "NOTICE")))
}
