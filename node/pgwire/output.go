package pgwire

import (
	"fmt"
	"net"
	"time"

	"github.com/jackc/pgx/v5/pgproto3"

	"weir/node/pgwire/format"
)

// output collects messages for one client and writes them in few large writes.
type output struct {
	conn    net.Conn
	timeout time.Duration
	until   time.Time // the write deadline of conn
	buf     []byte
	held    bool  // nothing is written: answers are still missing in buf
	err     error // the first write error; nothing is written after it

	recheck func() error // see conn.recheck; may be nil

	variables    func(name string) string // see Connection.SetVariableSource; may be nil
	encodingName string                   // client_encoding when charset was last called
	encoding     *format.Charset          // the encoding of that name
}

// writeError is the end of a connection, not a fault of a statement.
type writeError struct{ err error }

func (e *writeError) Error() string { return fmt.Sprintf("write to client: %v", e.err) }
func (e *writeError) Unwrap() error { return e.err }

// send appends a message and writes when enough has come together.
func (o *output) send(m pgproto3.BackendMessage) error {
	m, err := o.encodeMessage(m)
	if err != nil {
		return err
	}
	buf, err := m.Encode(o.buf)
	if err != nil {
		return errorf(stateInternal, "encode %T: %v", m, err)
	}
	o.buf = buf
	if len(o.buf) >= flushBytes {
		return o.flush()
	}
	return nil
}

// flushStream is flush for a statement that sends changes as they occur. Those after the end of the
// client's credentials are dropped.
func (o *output) flushStream() error {
	if o.recheck != nil && !o.held {
		if err := o.recheck(); err != nil {
			o.buf = o.buf[:0]
			return err
		}
	}
	return o.flush()
}

func (o *output) flush() error {
	if o.err != nil {
		o.buf = o.buf[:0]
		return o.err
	}
	if len(o.buf) == 0 || o.held {
		return nil
	}
	var err error
	if time.Until(o.until) < o.timeout { // a little slack saves most writes the change of a timer
		o.until = time.Now().Add(o.timeout).Add(o.timeout / 256)
		err = o.conn.SetWriteDeadline(o.until)
	}
	if err == nil {
		_, err = o.conn.Write(o.buf)
	}
	if cap(o.buf) > 4*flushBytes { // one huge row must not stay with an idle connection
		o.buf = nil
	}
	o.buf = o.buf[:0]
	if err != nil {
		o.err = &writeError{err}
	}
	return o.err
}
