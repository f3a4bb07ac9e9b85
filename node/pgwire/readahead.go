package pgwire

import (
	"errors"
	"io"
	"net"
	"slices"
	"time"
)

// FORMER PACKAGE ahead reads a client of the PostgreSQL wire while its statement runs, so that the
// end of the connection is seen then. It bounds how long a client may be silent, and how long a
// message may take.
//
//	connection ─> ReadAhead, a chunk ahead ─> Read ─> the messages
//
// A silent client can be told news. It knows nothing of messages but where one begins.

const chunkBytes = 8 << 10

// The reasons why waiting for a client ends.
var (
	errSlow     = errors.New("message took too long")
	errStopping = errors.New("server is stopping")
	errEnded    = errors.New("somebody has ended the connection")
)

// reader reads a client one chunk ahead. It holds at most two chunks.
//
// The goroutine of ReadAhead owns a buffer until it has sent it; with an unbuffered channel it
// gets the first one back when the second has been received.
type reader struct {
	Silence silence // between messages

	chunks  chan []byte
	err     error // set before chunks is closed
	rest    []byte
	stop    <-chan struct{} // ends waits between messages
	message time.Duration
	fresh   bool // no byte of the next message has been waited for
	timer   *time.Timer
	ended   chan struct{}
}

// silence is what happens while a client says nothing.
type silence struct {
	Limit time.Duration   // negative: none
	Late  error           // ends it then
	News  <-chan struct{} // has a token when there is something to tell; nil: never
	Tell  func() error    // tells it
}

// newReadAhead returns a reader. It gives errStopping between messages when stop is closed, and
// errSlow for a message that takes longer than a time, negative for any.
func newReadAhead(stop <-chan struct{}, message time.Duration) *reader {
	t := time.NewTimer(time.Hour)
	t.Stop()
	return &reader{
		chunks: make(chan []byte), stop: stop, message: message, timer: t, ended: make(chan struct{}),
	}
}

// ReadAhead runs until conn fails or is done, and then calls gone.
func (in *reader) ReadAhead(conn net.Conn, done <-chan struct{}, gone func()) {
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
	}
}

// Nothing says that there is nothing to read, instead of ReadAhead.
func (in *reader) Nothing() { close(in.chunks) }

// Drain reads what the client says until ReadAhead ends.
func (in *reader) Drain() {
	for range in.chunks {
	}
}

// End ends the connection: what waits for the client gets errEnded. It may be called once, from any
// goroutine.
func (in *reader) End() { close(in.ended) }

// Expect says that the next byte begins a message.
func (in *reader) Expect() { in.fresh = true }

// Unread puts bytes before those that come.
func (in *reader) Unread(b []byte) { in.rest = slices.Concat(b, in.rest) }

// Read implements io.Reader with the time limits of messages.
func (in *reader) Read(p []byte) (int, error) {
	if len(in.rest) == 0 {
		if err := in.wait(); err != nil {
			return 0, err
		}
	}
	n := copy(p, in.rest)
	in.rest = in.rest[n:]
	return n, nil
}

func (in *reader) wait() error {
	limit, late, stop, news := in.message, errSlow, (<-chan struct{})(nil), (<-chan struct{})(nil)
	if in.fresh {
		limit, late, stop, news = in.Silence.Limit, in.Silence.Late, in.stop, in.Silence.News
	}
	var expired <-chan time.Time
	if limit >= 0 && in.fresh {
		in.timer.Reset(limit)
	}
	if limit >= 0 {
		expired = in.timer.C
	}
	for len(in.rest) == 0 {
		select {
		case b, ok := <-in.chunks:
			if !ok {
				if in.fresh && errors.Is(in.err, io.EOF) {
					return io.EOF
				}
				return in.err
			}
			in.rest = b
		case <-news:
			if err := in.Silence.Tell(); err != nil {
				return err
			}
		case <-in.ended:
			return errEnded
		case <-expired:
			return late
		case <-stop:
			return errStopping
		}
	}
	if in.fresh {
		in.fresh = false
		in.timer.Reset(in.message)
	}
	return nil
}
