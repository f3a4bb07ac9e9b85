package serialport

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"time"

	"weir/edge/record"
	"weir/internal/backoff"
)

const (
	// leastGap tells messages apart: USB adapters hold bytes for up to 16 ms.
	leastGap = 20 * time.Millisecond
	// checkEvery is how often the errors of a port are counted while it receives.
	checkEvery = time.Second
	// readSize is what a read takes at most.
	readSize = 4096
	// lastWords is how long the device may take for what it is sent at the beginning and the end.
	lastWords = time.Second
	// steady is how long a port has to be open before it is tried again at once when it is gone.
	steady = 10 * time.Second
	// maxFlaps is how often in a row the log tells that it was there for less.
	maxFlaps = 3
)

// Config is a line.
type Config struct {
	// Open opens the port, and opens it anew after it was gone.
	Open func(context.Context, Mode) (Port, error)
	Mode Mode
	// Write says which clients may write; empty means Turns.
	Write Policy
	// Gap is how long nothing comes after an answer; 0 means 3.5 characters, at least 20 ms.
	Gap time.Duration
	// OnOpen and OnClose are sent to the device after the port is opened and before it is closed.
	OnOpen, OnClose []byte
	// Record takes every byte, both ways. With RecordFirst, bytes pass on only when it has them on
	// disk; without, it never holds them up.
	Record      Keeper
	RecordFirst bool
	Log         func(format string, args ...any)
}

// Keeper keeps records on disk.
type Keeper interface {
	// Add takes a record. An error means that there is no room for it.
	Add(r record.Record) error
	// Sync returns when all that was added is on disk.
	Sync() error
}

// Line is a port that many clients use.
type Line struct {
	cfg      Config
	recorder *recorder // nil if nothing is recorded
	relief   chan struct{}

	mu      sync.Mutex
	port    Port // nil while it is gone
	mode    Mode
	clients []*Client // the oldest first
	rest    time.Duration
	turn    turn
	status  Status
	opening time.Time
	told    string // why the port is absent, as the log has it
	flaps   int    // how often the port was there for less than steady in a row
	errors  Errors // of the port, as last counted
	checked time.Time
}

// Status is how a line is doing.
type Status struct {
	Open             bool
	Since            time.Time // when it was opened or lost
	Cause            string    // why it is not open
	Mode             Mode
	Received, Sent   int64 // bytes
	Errors           Errors
	Clients, CutOff  int
	Lost, Unrecorded int64 // bytes that a source or the recorder had no room for
}

// New makes a line. Clients may join before it runs.
func New(cfg Config) *Line {
	if cfg.Write == "" {
		cfg.Write = Turns
	}
	l := &Line{cfg: cfg, mode: cfg.Mode, relief: make(chan struct{}, 1)}
	l.status.Since, l.status.Cause = time.Now(), "it was not opened yet"
	if cfg.Record != nil {
		l.recorder = newRecorder(l)
	}
	l.turn.changed = make(chan struct{})
	return l
}

// Run opens the port and reads it until ctx ends.
func (l *Line) Run(ctx context.Context) error {
	if l.recorder != nil {
		// It ends last: what is said in farewell is recorded too.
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
			if time.Since(began) > steady {
				wait.Reset()
			}
		}
		if ctx.Err() == nil {
			l.absent(err)
			_ = wait.Wait(ctx) // the loop sees that it has ended
		}
	}
	return ctx.Err()
}

// use reads a port until it is gone or ctx ends.
func (l *Line) use(ctx context.Context, port Port) error {
	l.opened(port)
	closed := make(chan struct{})
	stop := context.AfterFunc(ctx, func() {
		defer close(closed)
		l.farewell(port)
	})
	err := l.read(port)
	if !stop() {
		<-closed
		return err
	}
	return errors.Join(err, port.Close())
}

func (l *Line) opened(port Port) {
	count, _ := port.Errors() // virtual ports have none
	l.send(port, l.cfg.OnOpen)
	l.mu.Lock()
	since, first := l.status.Since, l.opening.IsZero()
	l.port, l.opening = port, time.Now()
	l.errors, l.checked = count, l.opening
	l.status.Open, l.status.Since, l.status.Cause = true, l.opening, ""
	if !first {
		l.missing(record.Gap{Since: since, Until: l.opening, Cause: "the port was not there"}, true)
	}
	l.wake()
	tell := l.flaps < maxFlaps
	l.told = ""
	l.mu.Unlock()
	if tell {
		l.cfg.Log("open with %s", l.Mode())
	}
}

// send writes to the device while no client can.
func (l *Line) send(port Port, data []byte) {
	if len(data) == 0 {
		return
	}
	took := lastWords + time.Duration(len(data))*l.Mode().Char()
	_ = port.SetWriteDeadline(time.Now().Add(took))
	if _, err := l.put(port, "", data); err != nil {
		l.cfg.Log("the device did not take %q: %v", data, err)
	}
	_ = port.SetWriteDeadline(time.Time{})
}

// farewell closes the port when the line ends.
func (l *Line) farewell(port Port) {
	l.mu.Lock()
	l.port = nil
	if l.turn.busy {
		_ = port.SetWriteDeadline(time.Now())
	}
	l.wake()
	l.mu.Unlock()
	if len(l.cfg.OnClose) > 0 {
		l.send(port, l.cfg.OnClose)
		time.Sleep(time.Duration(len(l.cfg.OnClose)) * l.Mode().Char()) // until it is on the wire
	}
	_ = port.Close() // it is not needed any longer
}

// absent notes why there is no port, and has the log tell it once.
func (l *Line) absent(err error) {
	l.mu.Lock()
	text, then := err.Error(), "trying again"
	if l.status.Open {
		text = "the port is gone: " + text
		if l.flaps++; time.Since(l.status.Since) > steady {
			l.flaps = 0
		}
		if l.flaps == maxFlaps {
			then = "it comes and goes, and is told of again when it has stayed for " + steady.String()
		}
		l.status.Since = time.Now()
	}
	l.port, l.status.Open, l.status.Cause = nil, false, err.Error()
	l.wake()
	tell := l.told != text && l.flaps <= maxFlaps
	l.told = text
	l.mu.Unlock()
	if tell {
		l.cfg.Log("%s: %s", text, then)
	}
}

// read hands on what comes until the port is gone.
func (l *Line) read(port Port) error {
	buf := make([]byte, readSize)
	l.mu.Lock()
	l.opening = time.Now() // the last thing before, or silence would seem to be longer than it was
	l.mu.Unlock()
	for {
		n, err := port.Read(buf)
		if n > 0 {
			l.received(port, buf[:n])
		}
		if err != nil {
			return err
		}
		l.relieve()
		// Where nobody is in a hurry, a few reads take what would else be one for each character.
		l.mu.Lock()
		rest := l.rest
		l.mu.Unlock()
		if rest > 0 {
			time.Sleep(rest)
		}
	}
}

func (l *Line) received(port Port, data []byte) {
	now := time.Now()
	var count Errors
	l.mu.Lock()
	check := now.Sub(l.checked) >= checkEvery
	l.mu.Unlock()
	if check {
		count, _ = port.Errors()
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	l.status.Received += int64(len(data))
	if check {
		l.count(count, now)
	}
	if l.recorder != nil {
		l.recorder.add(now, "", false, data)
		if l.cfg.RecordFirst {
			return // the recorder hands it on
		}
	}
	l.hand(now, data)
}

// count notes what the port has received badly since it was asked last.
func (l *Line) count(now Errors, at time.Time) {
	bad := now.since(l.errors)
	if n := bad.bad(); n > 0 {
		l.missing(record.Gap{
			Since: l.checked, Until: at, Cause: fmt.Sprintf("%d characters came badly: %d overruns, "+
				"%d parity errors, %d framing errors", n, bad.Overrun, bad.Parity, bad.Framing),
		}, false)
	}
	l.errors, l.checked = now, at
}

// hand gives bytes of the device to the clients.
func (l *Line) hand(at time.Time, data []byte) {
	asker := l.heard(at)
	for _, c := range l.clients {
		if !c.opt.Own || asker == nil || asker == c {
			c.push(at, data)
		}
	}
	l.leaveOut()
}

// missing tells sources that something is missing, or the recorder if there is none.
func (l *Line) missing(g record.Gap, torn bool) {
	told := l.recorder == nil
	for _, c := range l.clients {
		if c.opt.Source {
			c.gap(g, torn)
			told = true
		}
	}
	if !told {
		l.recorder.missing(g)
	}
}

// Mode is how characters look on the wire now.
func (l *Line) Mode() Mode {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.mode
}

// Opened is since when the port is read.
func (l *Line) Opened() time.Time {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.opening
}

// Inputs are the control lines that the device sets.
func (l *Line) Inputs() (Inputs, error) {
	port := l.current()
	if port == nil {
		return Inputs{}, ErrAbsent
	}
	return port.Inputs()
}

// Errors counts what the port has received badly.
func (l *Line) Errors() (Errors, error) {
	port := l.current()
	if port == nil {
		return Errors{}, ErrAbsent
	}
	return port.Errors()
}

func (l *Line) current() Port {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.port
}

// Status says how the line is doing.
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
