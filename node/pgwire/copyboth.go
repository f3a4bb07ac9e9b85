package pgwire

import (
	"bytes"
	"context"

	"github.com/jackc/pgx/v5/pgproto3"
)

// CopyBoth is implemented by a Prepared that speaks both ways, as replication does, until one side
// has enough. Such a statement takes the simple protocol.
type CopyBoth interface {
	// CopyBoth calls begin once it knows that it will speak: a refusal before that is that of any
	// other statement.
	CopyBoth(ctx context.Context, begin func() (Peer, error)) (tag string, err error)
}

// Peer is the client of a statement that speaks both ways. It belongs to one goroutine.
type Peer interface {
	// Said has the messages of the client; it is closed when he has said his last.
	Said() <-chan []byte
	// Send sends a message, with others if Flush does not follow. It is not kept.
	Send(data []byte) error
	Flusher
}

// received is a message that was read ahead of the next statement, or why there is none.
type received struct {
	m   pgproto3.FrontendMessage
	err error
}

// peer reads on in a goroutine of its own, up to the first message that is no data. That one, and
// the input with it, are the connection's again: see receive.
type peer struct {
	out  *output
	said chan []byte
	over chan struct{} // closed when nobody listens any more
}

// copyBoth has a statement speak with the client.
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
	close(with.over)
	if err == nil {
		err = c.out.send(&pgproto3.CopyDone{})
	}
	if err == nil { // that of the COPY; subscriptions of PostgreSQL wait for the statement's too
		err = c.out.send(&pgproto3.CommandComplete{CommandTag: []byte("COPY 0")})
	}
	return tag, err
}

// listen returns the first message that is no data.
func (p *peer) listen(c *conn) received {
	defer close(p.said)
	for {
		c.in.Expect()
		m, err := c.messages.Receive()
		data, ok := m.(*pgproto3.CopyData)
		if err != nil || !ok {
			return received{m, err}
		}
		select {
		case p.said <- bytes.Clone(data.Data):
		case <-p.over: // a leftover
		}
	}
}

// receive returns the next message of the client.
func (c *conn) receive() (pgproto3.FrontendMessage, error) {
	if c.next != nil {
		r := <-c.next
		c.next = nil
		return r.m, r.err
	}
	c.await()
	m, err := c.messages.Receive()
	c.quiet, c.in.Silence = false, c.silence()
	return m, err
}

func (p *peer) Said() <-chan []byte    { return p.said }
func (p *peer) Send(data []byte) error { return p.out.send(&pgproto3.CopyData{Data: data}) }
func (p *peer) Flush() error           { return p.out.flush() }

// Notice sends a notice between the messages of the copy.
func (p *peer) Notice(n *Error) error {
	return p.out.send((*pgproto3.NoticeResponse)(errorResponse(n, "NOTICE")))
}
