package pgwire

import (
	"errors"
	"io"
	"net"
	"os"
	"slices"
	"sync"
	"sync/atomic"
	"time"
)

// This file reads from a client. It enforces the idle timeout and the timeout for receiving one
// message, wakes an idle connection to send notifications, and notices a disconnect while a
// statement runs.
//
// The goroutine that serves the connection reads for itself, so a short statement needs no switch
// between goroutines. Other goroutines interrupt that read by moving its deadline into the past.
//
// It does not parse messages. The caller announces the start of each one with Expect.

// A buffer starts at chunkBytes, and doubles up to maxChunkBytes whenever a read fills it.
const chunkBytes, maxChunkBytes = 8 << 10, 64 << 10

// readAheadDelay is how long a statement may run before a disconnect is noticed.
const readAheadDelay = 100 * time.Millisecond

// The errors that end a wait for the client.
var (
	errSlow       = errors.New("message took too long")
	errStopping   = errors.New("server is stopping")
	errTerminated = errors.New("the connection was terminated")
)

// clientReader reads from a client, at most one chunk ahead of the one that it is delivering.
type clientReader struct {
	Idle  idlePolicy // applies between messages
	Until time.Time  // if set, reads fail with os.ErrDeadlineExceeded from then on

	conn           net.Conn
	gone           func()          // called once reading has failed
	stop           <-chan struct{} // interrupts waits between messages
	messageTimeout time.Duration

	rest            []byte
	betweenMessages bool      // the next byte starts a new message
	messageDeadline time.Time // zero until the current message has been waited for

	// reading is held during a read of conn, and guards the fields below it.
	reading sync.Mutex
	buffers [2][]byte // the next read fills the first; rest may point into the second
	chunk   []byte    // has been read, but not moved to rest
	err     error     // follows chunk

	timer *time.Timer // calls readAhead
	armed atomic.Bool // timer is running

	wakeup            <-chan struct{}        // the last one that was sent to wakeups
	wakeups           chan (<-chan struct{}) // to watch
	woken, terminated atomic.Bool

	// mu guards the fields below it. conn has a read deadline only while waiting is set.
	mu                   sync.Mutex
	waiting, interrupted bool
}

// idlePolicy specifies what happens while the client is idle.
type idlePolicy struct {
	Limit      time.Duration   // the idle timeout; negative for none
	TimeoutErr error           // returned when the timeout expires
	Wakeup     <-chan struct{} // signalled when there are notifications to send; may be nil
	Notifier   interface{ notifyNow() error }
}

// newClientReader returns a clientReader. Its reads return errStopping between messages once stop
// is closed, and errSlow if one message takes longer than the given duration. A negative duration
// means no limit.
func newClientReader(stop <-chan struct{}, message time.Duration) *clientReader {
	return &clientReader{
		stop: stop, messageTimeout: message, wakeups: make(chan (<-chan struct{}), 1),
	}
}

// Start lets the reader use conn until done is closed, and must precede the first Read. gone is
// called when reading fails, and must close done.
func (in *clientReader) Start(conn net.Conn, done <-chan struct{}, gone func()) {
	in.conn, in.gone = conn, gone
	in.buffers = [2][]byte{make([]byte, chunkBytes), make([]byte, chunkBytes)}
	in.armed.Store(true)
	in.timer = time.AfterFunc(readAheadDelay, in.readAhead)
	go in.watch(done)
}

// watch interrupts a wait for the client when the server stops or there are notifications.
func (in *clientReader) watch(done <-chan struct{}) {
	defer in.timer.Stop()
	defer in.interrupt() // stop may be closed too
	var wakeup <-chan struct{}
	for stop := in.stop; ; {
		select {
		case wakeup = <-in.wakeups:
			continue
		case <-wakeup:
			in.woken.Store(true)
		case <-stop:
			stop = nil
		case <-done:
			return
		}
		in.interrupt()
	}
}

// interrupt makes a wait for the client look for events again. The event must be visible first.
func (in *clientReader) interrupt() {
	in.mu.Lock()
	defer in.mu.Unlock()
	if in.waiting {
		in.interrupted = true
		_ = in.conn.SetReadDeadline(time.Unix(1, 0)) // if this fails, so does the read
	}
}

// readAhead reads while a statement runs, in order to see the end of the connection.
func (in *clientReader) readAhead() {
	in.armed.Store(false)
	if in.reading.TryLock() { // or else wait arms the timer after its own read
		defer in.reading.Unlock()
		in.fill()
	}
}

// fill reads until there is a chunk or an error, or the deadline passes. The caller holds reading.
func (in *clientReader) fill() {
	if len(in.chunk) > 0 || in.err != nil {
		return
	}
	buf := in.buffers[0]
	n, err := in.conn.Read(buf)
	if in.chunk = buf[:n]; n == len(buf) && n < maxChunkBytes {
		buf = make([]byte, 2*n)
	}
	if n > 0 {
		in.buffers = [2][]byte{in.buffers[1], buf}
	}
	if err != nil && !errors.Is(err, os.ErrDeadlineExceeded) {
		in.err = err
		in.gone()
	}
}

// Drain discards the client's input until it ends, for at most the given time.
func (in *clientReader) Drain(limit time.Duration) {
	if in.conn == nil {
		return
	}
	defer time.AfterFunc(limit, func() { in.conn.Close() }).Stop()
	_, _ = io.Copy(io.Discard, in.conn)
}

// Terminate makes any wait for the client return errTerminated. Any goroutine may call it.
func (in *clientReader) Terminate() {
	in.terminated.Store(true)
	in.interrupt()
}

// Expect announces that the next byte starts a message.
func (in *clientReader) Expect() { in.betweenMessages, in.messageDeadline = true, time.Time{} }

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
	in.rest, in.betweenMessages = in.rest[n:], false
	return n, nil
}

// wait puts the next chunk into rest.
func (in *clientReader) wait() error {
	if w := in.Idle.Wakeup; w != nil && w != in.wakeup {
		select {
		case in.wakeups <- w:
			in.wakeup = w
		default: // watch has returned
		}
	}
	deadline, timeoutErr := in.deadline()
	for {
		if err := in.receive(deadline); err != nil {
			return err
		}
		if len(in.rest) > 0 {
			if !in.armed.Swap(true) {
				in.timer.Reset(readAheadDelay)
			}
			return nil
		}
		if !deadline.IsZero() && !time.Now().Before(deadline) {
			return timeoutErr
		}
	}
}

// deadline returns when a wait that begins now fails, or zero for never, and with which error.
func (in *clientReader) deadline() (at time.Time, err error) {
	switch {
	case in.betweenMessages && in.Idle.Limit >= 0:
		at, err = time.Now().Add(in.Idle.Limit), in.Idle.TimeoutErr
	case !in.betweenMessages && in.messageTimeout >= 0:
		if in.messageDeadline.IsZero() {
			in.messageDeadline = time.Now().Add(in.messageTimeout)
		}
		at, err = in.messageDeadline, errSlow
	}
	if !in.Until.IsZero() && (at.IsZero() || in.Until.Before(at)) {
		return in.Until, os.ErrDeadlineExceeded
	}
	return at, err
}

// receive handles one event, or else reads once. It leaves rest empty unless a chunk has arrived.
func (in *clientReader) receive(deadline time.Time) error {
	in.beginWait(deadline)
	defer in.endWait(deadline)
	if in.terminated.Load() {
		return errTerminated
	}
	if in.betweenMessages {
		select {
		case <-in.stop:
			return errStopping
		default:
		}
		if in.Idle.Wakeup != nil && in.woken.Swap(false) {
			return in.Idle.Notifier.notifyNow()
		}
	}
	in.reading.Lock() // the deadline also ends the read of readAhead
	defer in.reading.Unlock()
	in.fill()
	if in.rest, in.chunk = in.chunk, nil; len(in.rest) > 0 {
		return nil
	}
	return in.err
}

func (in *clientReader) beginWait(deadline time.Time) {
	in.mu.Lock()
	defer in.mu.Unlock()
	if in.waiting = true; !deadline.IsZero() {
		_ = in.conn.SetReadDeadline(deadline) // if this fails, so does the read
	}
}

func (in *clientReader) endWait(deadline time.Time) {
	in.mu.Lock()
	defer in.mu.Unlock()
	if in.interrupted || !deadline.IsZero() {
		_ = in.conn.SetReadDeadline(time.Time{})
	}
	in.waiting, in.interrupted = false, false
}
