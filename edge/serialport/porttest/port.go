package porttest

import (
	"io"
	"os"
	"sync"
	"time"

	"weir/edge/serialport"
)

// driverBuffer is what a driver holds in each direction, as Linux does.
const driverBuffer = 4096

// Port is a serial port for a line, with a device at its other end.
type Port struct {
	out, in *wire // to the device, from it

	mu      sync.Mutex
	mode    serialport.Mode
	signals map[serialport.Signal]bool
	inputs  serialport.Inputs
	errors  serialport.Errors
}

// New plugs a device into a port.
func New(m serialport.Mode) *Port {
	p := &Port{
		out: newWire(), in: newWire(),
		signals: map[serialport.Signal]bool{serialport.DTR: true, serialport.RTS: true},
		inputs:  serialport.Inputs{CTS: true, DSR: true},
	}
	_ = p.SetMode(m)
	return p
}

// Device is the other end of a port.
type Device struct{ p *Port }

// Device returns the other end.
func (p *Port) Device() Device { return Device{p} }

func (d Device) Read(b []byte) (int, error)  { return d.p.out.receive(b) }
func (d Device) Write(b []byte) (int, error) { return d.p.in.send(b) }

// SetInputs switches the control lines that the port sees. Without CTS a port with flow control
// sends nothing.
func (d Device) SetInputs(in serialport.Inputs) {
	d.p.mu.Lock()
	defer d.p.mu.Unlock()
	d.p.inputs = in
	d.p.out.hold(!in.CTS && d.p.mode.Flow == serialport.RTSCTS)
}

// Signal says whether the port has a signal on.
func (d Device) Signal(s serialport.Signal) bool {
	d.p.mu.Lock()
	defer d.p.mu.Unlock()
	return d.p.signals[s]
}

// Mode is what the port is set to.
func (d Device) Mode() serialport.Mode {
	d.p.mu.Lock()
	defer d.p.mu.Unlock()
	return d.p.mode
}

// Break holds the line long enough to be no character.
func (d Device) Break() { d.Disturb(serialport.Errors{Breaks: 1}) }

// Disturb adds to what the port has received badly.
func (d Device) Disturb(e serialport.Errors) {
	d.p.mu.Lock()
	defer d.p.mu.Unlock()
	d.p.errors.Overrun += e.Overrun
	d.p.errors.Parity += e.Parity
	d.p.errors.Framing += e.Framing
	d.p.errors.Breaks += e.Breaks
}

// Unplug takes the port away.
func (d Device) Unplug() { d.p.Close() }

func (p *Port) Read(b []byte) (int, error)  { return p.in.receive(b) }
func (p *Port) Write(b []byte) (int, error) { return p.out.send(b) }

// SetWriteDeadline implements line.Port for deadlines that are over.
func (p *Port) SetWriteDeadline(t time.Time) error {
	p.out.expire(!t.IsZero() && !time.Now().Before(t))
	return nil
}

// SetMode implements line.Port.
func (p *Port) SetMode(m serialport.Mode) error {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.mode = m
	p.out.pace(m.Char())
	p.in.pace(m.Char())
	p.out.hold(!p.inputs.CTS && m.Flow == serialport.RTSCTS)
	return nil
}

// Set implements line.Port.
func (p *Port) Set(s serialport.Signal, on bool) error {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.signals[s] = on
	return nil
}

// Inputs implements line.Port.
func (p *Port) Inputs() (serialport.Inputs, error) {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.inputs, nil
}

// Purge implements line.Port.
func (p *Port) Purge(received, written bool) error {
	if received {
		p.in.purge(false)
	}
	if written {
		p.out.purge(true)
	}
	return nil
}

// Errors implements line.Port.
func (p *Port) Errors() (serialport.Errors, error) {
	p.mu.Lock()
	defer p.mu.Unlock()
	e := p.errors
	e.Overrun += p.in.overruns()
	return e, nil
}

// Close implements line.Port.
func (p *Port) Close() error {
	p.out.close()
	p.in.close()
	return nil
}

// wire carries characters in one direction, at their pace.
type wire struct {
	mu                    sync.Mutex
	turn                  *sync.Cond
	char                  time.Duration
	waiting, there        []byte
	held, expired, closed bool
	lost                  int
	ended                 chan struct{}
}

func newWire() *wire {
	w := &wire{ended: make(chan struct{})}
	w.turn = sync.NewCond(&w.mu)
	go w.run()
	return w
}

func (w *wire) run() {
	defer close(w.ended)
	w.mu.Lock()
	defer w.mu.Unlock()
	for next := time.Now(); ; {
		for !w.closed && (len(w.waiting) == 0 || w.held) {
			w.turn.Wait()
		}
		if w.closed {
			return
		}
		if now := time.Now(); next.Before(now) {
			next = now
		}
		n := max(1, min(len(w.waiting), int(time.Millisecond/w.char)))
		next = next.Add(time.Duration(n) * w.char)
		w.mu.Unlock()
		time.Sleep(time.Until(next))
		w.mu.Lock()
		n = min(n, len(w.waiting)) // some may have been purged
		fit := min(n, driverBuffer-len(w.there))
		w.there = append(w.there, w.waiting[:fit]...)
		w.lost += n - fit
		w.waiting = w.waiting[n:]
		w.turn.Broadcast()
	}
}

func (w *wire) send(b []byte) (n int, err error) {
	w.mu.Lock()
	defer w.mu.Unlock()
	for n < len(b) {
		for !w.closed && !w.expired && len(w.waiting) >= driverBuffer {
			w.turn.Wait()
		}
		if w.closed {
			return n, io.ErrClosedPipe
		}
		if w.expired {
			return n, os.ErrDeadlineExceeded
		}
		fit := min(len(b)-n, driverBuffer-len(w.waiting))
		w.waiting = append(w.waiting, b[n:n+fit]...)
		n += fit
		w.turn.Broadcast()
	}
	return n, nil
}

func (w *wire) receive(b []byte) (int, error) {
	w.mu.Lock()
	defer w.mu.Unlock()
	for len(w.there) == 0 && !w.closed {
		w.turn.Wait()
	}
	if len(w.there) == 0 {
		return 0, io.EOF
	}
	n := copy(b, w.there)
	w.there = w.there[n:]
	return n, nil
}

// change does something to a wire and lets those look who wait for it.
func (w *wire) change(do func()) {
	w.mu.Lock()
	defer w.mu.Unlock()
	do()
	w.turn.Broadcast()
}

func (w *wire) pace(char time.Duration) { w.change(func() { w.char = char }) }
func (w *wire) hold(held bool)          { w.change(func() { w.held = held }) }
func (w *wire) expire(expired bool)     { w.change(func() { w.expired = expired }) }

func (w *wire) close() {
	w.change(func() { w.closed = true })
	<-w.ended
}

func (w *wire) purge(unsent bool) {
	w.change(func() {
		if unsent {
			w.waiting = nil
		} else {
			w.there = nil
		}
	})
}

func (w *wire) overruns() int {
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.lost
}
