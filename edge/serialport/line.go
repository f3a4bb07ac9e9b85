package serialport

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"sync"
	"time"

	"weir/edge/record"
	"weir/internal/backoff"
)

const (
	// minResponseGap is the shortest default silence that ends a response. USB adapters buffer bytes
	// for up to 16 ms.
	minResponseGap = 20 * time.Millisecond
	// errorCheckInterval is how often the port's error counters are read while data arrives.
	errorCheckInterval = time.Second
	// readSize is the maximum size of one read from the port.
	readSize = 4096
	// sendTimeout is how long the device may take to accept OnOpen or OnClose, in addition to the
	// transmission time.
	sendTimeout = time.Second
	// stableAfter is how long a port must stay open for the reopening backoff to be reset.
	stableAfter = 10 * time.Second
	// maxFlaps is the number of consecutive openings shorter than stableAfter that are logged.
	maxFlaps = 3
)

// Config configures a Line.
type Config struct {
	// Open opens the port. It is called again whenever the port has been lost.
	Open func(context.Context, Mode) (Port, error)
	Mode Mode
	// Write determines which clients may write. Empty means Turns.
	Write Policy
	// Gap is the silence that ends a response. Zero means 3.5 character times, but at least 20 ms.
	Gap time.Duration
	// OnOpen and OnClose are sent to the device after the port is opened and before it is closed.
	OnOpen, OnClose []byte
	// Record receives all traffic in both directions. With RecordFirst, bytes are forwarded only once
	// they are durable. Without it, recording never delays them.
	Record      RecordStore
	RecordFirst bool
	Log         func(format string, args ...any)
}

// RecordStore stores records on disk.
type RecordStore interface {
	// Add appends a record. An error means that there is no space for it.
	Add(r record.Record) error
	// Sync makes all added records durable.
	Sync() error
}

// Line shares a serial port among clients.
type Line struct {
	cfg      Config
	recorder *recorder // nil if nothing is recorded
	drained  chan struct{}

	mu          sync.Mutex
	port        Port // nil while the port is disconnected
	mode        Mode
	clients     []*Client // oldest first
	readDelay   time.Duration
	turn        turn
	status      Status
	durable     int64 // with RecordFirst, how many of the received bytes are on disk
	opening     time.Time
	loggedCause string // last logged reason why the port is unavailable
	flaps       int    // consecutive openings shorter than stableAfter
	errors      Errors // error counters of the port at the last check
	checked     time.Time
}

// Status holds the state and counters of a line.
type Status struct {
	Open             bool
	Since            time.Time // when the port was opened or lost
	Cause            string    // why the port is not open
	Mode             Mode
	Received, Sent   int64 // bytes
	Errors           Errors
	Clients, CutOff  int
	Lost, Unrecorded int64 // bytes dropped by a source and by the recorder for lack of space
}

// New returns a line. Clients may join it before Run is called.
func New(cfg Config) *Line {
	cfg.Write = cmp.Or(cfg.Write, Turns)
	l := &Line{cfg: cfg, mode: cfg.Mode, drained: make(chan struct{}, 1)}
	l.status.Since, l.status.Cause = time.Now(), "it was not opened yet"
	if cfg.Record != nil {
		l.recorder = &recorder{line: l, wake: make(chan struct{}, 1)}
	}
	l.turn.changed = make(chan struct{})
	return l
}

// Run opens and reads the port, reopening it as needed, until ctx is done.
func (l *Line) Run(ctx context.Context) error {
	if l.recorder != nil {
		// The recorder stops last, so that OnClose is recorded too.
		until, end := context.WithCancel(context.WithoutCancel(ctx))
		var recording sync.WaitGroup
		recording.Go(func() { l.recorder.run(until) })
		defer recording.Wait()
		defer end()
	}
	wait := backoff.New()
	for ctx.Err() == nil {
		port, err := l.cfg.Open(ctx, l.Mode())
		if err == nil {
			began := time.Now()
			err = l.use(ctx, port)
			if time.Since(began) > stableAfter {
				wait.Reset()
			}
		}
		if ctx.Err() == nil {
			l.markDisconnected(err)
			_ = wait.Wait(ctx) // the loop condition handles cancellation
		}
	}
	return ctx.Err()
}

// use reads a port until it fails or ctx is done, and then closes it.
func (l *Line) use(ctx context.Context, port Port) error {
	l.opened(port)
	closed := make(chan struct{})
	stop := context.AfterFunc(ctx, func() {
		defer close(closed)
		l.shutDown(port)
	})
	err := l.read(port)
	if !stop() {
		<-closed
		return err
	}
	return errors.Join(err, port.Close())
}

func (l *Line) opened(port Port) {
	count, _ := port.Errors() // virtual ports have no counters
	l.send(port, l.cfg.OnOpen)
	l.mu.Lock()
	since, first := l.status.Since, l.opening.IsZero()
	l.port, l.opening = port, time.Now()
	l.errors, l.checked = count, l.opening
	l.status.Open, l.status.Since, l.status.Cause = true, l.opening, ""
	if !first {
		l.reportGap(record.Gap{Since: since, Until: l.opening, Cause: "the port was not there"}, true)
	}
	l.wake()
	shouldLog := l.flaps < maxFlaps
	l.loggedCause = ""
	l.mu.Unlock()
	if shouldLog {
		l.cfg.Log("open with %s", l.Mode())
	}
}

// send writes directly to the device. It must be called only while no client can write.
func (l *Line) send(port Port, data []byte) {
	if len(data) == 0 {
		return
	}
	took := sendTimeout + time.Duration(len(data))*l.Mode().Char()
	_ = port.SetWriteDeadline(time.Now().Add(took))
	if _, err := l.put(port, "", data); err != nil {
		l.cfg.Log("the device did not accept %q: %v", data, err)
	}
	_ = port.SetWriteDeadline(time.Time{})
}

// shutDown sends OnClose and closes the port.
func (l *Line) shutDown(port Port) {
	l.mu.Lock()
	l.port = nil
	if l.turn.busy {
		_ = port.SetWriteDeadline(time.Now())
	}
	l.wake()
	l.mu.Unlock()
	if len(l.cfg.OnClose) > 0 {
		l.send(port, l.cfg.OnClose)
		// wait until it has been transmitted
		time.Sleep(time.Duration(len(l.cfg.OnClose)) * l.Mode().Char())
	}
	_ = port.Close() // nothing can be done about an error
}

// markDisconnected records why the port is unavailable, and logs each reason once.
func (l *Line) markDisconnected(err error) {
	l.mu.Lock()
	text, then := err.Error(), "trying again"
	if l.status.Open {
		text = "the port is gone: " + text
		if l.flaps++; time.Since(l.status.Since) > stableAfter {
			l.flaps = 0
		}
		if l.flaps == maxFlaps {
			then = "the port keeps disconnecting; logging resumes once it has stayed open for " +
				stableAfter.String()
		}
		l.status.Since = time.Now()
	}
	l.port, l.status.Open, l.status.Cause = nil, false, err.Error()
	l.wake()
	shouldLog := l.loggedCause != text && l.flaps <= maxFlaps
	l.loggedCause = text
	l.mu.Unlock()
	if shouldLog {
		l.cfg.Log("%s: %s", text, then)
	}
}

// read distributes the port's input until a read fails.
func (l *Line) read(port Port) error {
	buf := make([]byte, readSize)
	l.mu.Lock()
	l.opening = time.Now() // set just before reading, so that the initial silence is not overestimated
	l.mu.Unlock()
	for {
		n, err := port.Read(buf)
		if n > 0 {
			l.received(port, buf[:n])
		}
		if err != nil {
			return err
		}
		l.awaitSpace()
		// If no client needs low latency, sleep so that one read returns many characters instead of one.
		l.mu.Lock()
		delay := l.readDelay
		l.mu.Unlock()
		if delay > 0 {
			time.Sleep(delay)
		}
	}
}

func (l *Line) received(port Port, data []byte) {
	now := time.Now()
	var count Errors
	l.mu.Lock()
	check := now.Sub(l.checked) >= errorCheckInterval
	l.mu.Unlock()
	if check {
		count, _ = port.Errors()
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	l.status.Received += int64(len(data))
	if check {
		l.countErrors(count, now)
	}
	if l.recorder != nil {
		l.recorder.add(now, "", false, data)
	}
	// Sources find frames by the times of arrival, so they wait for the recorder only in Next.
	for _, c := range l.clients {
		if c.opt.Source {
			c.push(now, data)
		}
	}
	if !l.recordsFirst() { // otherwise the recorder forwards the bytes once they are durable
		l.broadcast(now, data)
	}
}

func (l *Line) recordsFirst() bool { return l.recorder != nil && l.cfg.RecordFirst }

// countErrors reports the receive errors since the previous check as a gap.
func (l *Line) countErrors(now Errors, at time.Time) {
	bad := now.since(l.errors)
	if n := bad.total(); n > 0 {
		l.reportGap(record.Gap{
			Since: l.checked, Until: at, Cause: fmt.Sprintf("%d characters came badly: %d overruns, "+
				"%d parity errors, %d framing errors", n, bad.Overrun, bad.Parity, bad.Framing),
		}, false)
	}
	l.errors, l.checked = now, at
}

// broadcast delivers bytes from the device to the clients that are not sources.
func (l *Line) broadcast(at time.Time, data []byte) {
	requester := l.noteResponse(at)
	for _, c := range l.clients {
		if !c.opt.Source && (!c.opt.OwnResponses || requester == nil || requester == c) {
			c.push(at, data)
		}
	}
	l.dropSlowClients()
}

// reportGap reports a gap to the source clients, or to the recorder if there are none.
func (l *Line) reportGap(g record.Gap, discontinuity bool) {
	reported := l.recorder == nil
	for _, c := range l.clients {
		if c.opt.Source {
			c.gap(g, discontinuity)
			reported = true
		}
	}
	if !reported {
		l.recorder.addGap(g)
	}
}

// Mode returns the current speed and character format.
func (l *Line) Mode() Mode {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.mode
}

// Opened returns the time at which reading from the port began.
func (l *Line) Opened() time.Time {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.opening
}

// Inputs returns the state of the control lines that the device drives.
func (l *Line) Inputs() (Inputs, error) {
	port := l.current()
	if port == nil {
		return Inputs{}, ErrDisconnected
	}
	return port.Inputs()
}

// Errors returns the port's receive error counters.
func (l *Line) Errors() (Errors, error) {
	port := l.current()
	if port == nil {
		return Errors{}, ErrDisconnected
	}
	return port.Errors()
}

func (l *Line) current() Port {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.port
}

// Status returns the line's current state and counters.
func (l *Line) Status() Status {
	count, err := l.Errors()
	l.mu.Lock()
	defer l.mu.Unlock()
	s := l.status
	s.Mode = l.mode
	for _, c := range l.clients {
		if !c.opt.Source {
			s.Clients++
		}
	}
	if s.Errors = count; err != nil && !errors.Is(err, errors.ErrUnsupported) {
		s.Errors = l.errors
	}
	return s
}
