package pgwire

import (
	"errors"
	"io"
	"net"
	"slices"
	"time"
)

// This file reads from a client while its statement runs, so that a disconnect is noticed
// immediately. It also enforces the idle timeout and the timeout for receiving one message, and
// wakes an idle connection to send notifications.
//
//	connection ─> ReadAhead, one chunk ahead ─> Read ─> message decoder
//
// It does not parse messages. The caller announces the start of each one with Expect.

// A buffer starts at chunkBytes, and doubles up to maxChunkBytes whenever a read fills it.
const chunkBytes, maxChunkBytes = 8 << 10, 64 << 10

// The errors that end a wait for the client.
var (
	errSlow       = errors.New("message took too long")
	errStopping   = errors.New("server is stopping")
	errTerminated = errors.New("the connection was terminated")
)

// clientReader reads one chunk ahead from a client. It holds at most two chunks.
//
// The ReadAhead goroutine owns a buffer until it has sent it. Because the channel is unbuffered, it
// may reuse the first buffer once the second has been received.
type clientReader struct {
	Idle idlePolicy // applies between messages

	chunks          chan []byte
	err             error // set before chunks is closed
	rest            []byte
	stop            <-chan struct{} // interrupts waits between messages
	messageTimeout  time.Duration
	betweenMessages bool // the next byte starts a new message
	timer           *time.Timer
	ended           chan struct{}
}

// idlePolicy specifies what happens while the client is idle.
type idlePolicy struct {
	Limit      time.Duration   // the idle timeout; negative for none
	TimeoutErr error           // returned when the timeout expires
	Wakeup     <-chan struct{} // signalled when there are notifications to send; may be nil
	OnWakeup   func() error    // sends the notifications
}

// newClientReader returns a clientReader. Its reads return errStopping between messages once stop
// is closed, and errSlow if one message takes longer than the given duration. A negative duration
// means no limit.
func newClientReader(stop <-chan struct{}, message time.Duration) *clientReader {
	t := time.NewTimer(time.Hour)
	t.Stop()
	return &clientReader{
		chunks: make(chan []byte), stop: stop, messageTimeout: message, timer: t,
		ended: make(chan struct{}),
	}
}

// ReadAhead reads from conn until it fails or done is closed, and then calls gone.
func (in *clientReader) ReadAhead(conn net.Conn, done <-chan struct{}, gone func()) {
	defer gone()
	defer close(in.chunks)
	buffers := [2][]byte{make([]byte, chunkBytes), make([]byte, chunkBytes)}
	for i := 0; ; i ^= 1 {
		n, err := conn.Read(buffers[i])
		if n > 0 {
			select {
			case in.chunks <- buffers[i][:n]:
			case <-done:
				in.err = net.ErrClosed
				return
			}
		}
		if err != nil {
			in.err = err
			return
		}
		if n == len(buffers[i]) && n < maxChunkBytes {
			buffers[i] = make([]byte, 2*n)
		}
	}
}

// SkipReadAhead is called instead of ReadAhead if there is nothing to read.
func (in *clientReader) SkipReadAhead() { close(in.chunks) }

// Drain discards the client's input until ReadAhead returns.
func (in *clientReader) Drain() {
	for range in.chunks {
	}
}

// Terminate makes any wait for the client return errTerminated. It may be called once, from any
// goroutine.
func (in *clientReader) Terminate() { close(in.ended) }

// Expect announces that the next byte starts a message.
func (in *clientReader) Expect() { in.betweenMessages = true }

// Unread pushes bytes back to the front of the input.
func (in *clientReader) Unread(b []byte) { in.rest = slices.Concat(b, in.rest) }

// Read implements io.Reader, subject to the idle and message timeouts.
func (in *clientReader) Read(p []byte) (int, error) {
	if len(in.rest) == 0 {
		if err := in.wait(); err != nil {
			return 0, err
		}
	}
	n := copy(p, in.rest)
	in.rest = in.rest[n:]
	return n, nil
}

func (in *clientReader) wait() error {
	limit, timeoutErr, stop, wakeup := in.messageTimeout, errSlow, (<-chan struct{})(nil),
		(<-chan struct{})(nil)
	if in.betweenMessages {
		limit, timeoutErr, stop, wakeup = in.Idle.Limit, in.Idle.TimeoutErr, in.stop, in.Idle.Wakeup
	}
	var expired <-chan time.Time
	if limit >= 0 && in.betweenMessages {
		in.timer.Reset(limit)
	}
	if limit >= 0 {
		expired = in.timer.C
	}
	for len(in.rest) == 0 {
		select {
		case b, ok := <-in.chunks:
			if !ok {
				if in.betweenMessages && errors.Is(in.err, io.EOF) {
					return io.EOF
				}
				return in.err
			}
			in.rest = b
		case <-wakeup:
			if err := in.Idle.OnWakeup(); err != nil {
				return err
			}
		case <-in.ended:
			return errTerminated
		case <-expired:
			return timeoutErr
		case <-stop:
			return errStopping
		}
	}
	if in.betweenMessages {
		in.betweenMessages = false
		in.timer.Reset(in.messageTimeout)
	}
	return nil
}
