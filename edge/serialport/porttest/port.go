package porttest

import (
	"io"
	"os"
	"sync"
	"time"

	"weir/edge/serialport"
)

// driverBuffer is the size of the simulated driver's buffer in each direction, the same as in
// Linux.
const driverBuffer = 4096

// Port is a simulated serialport.Port with a Device at its other end.
type Port struct {
	out, in *wire // to and from the device

	mu      sync.Mutex
	mode    serialport.Mode
	signals map[serialport.Signal]bool
	inputs  serialport.Inputs
	errors  serialport.Errors
}

// New returns a port with a connected device.
func New(m serialport.Mode) *Port {
	p := &Port{
		out: newWire(), in: newWire(),
		signals: map[serialport.Signal]bool{serialport.DTR: true, serialport.RTS: true},
		inputs:  serialport.Inputs{CTS: true, DSR: true},
	}
	_ = p.SetMode(m)
	return p
}

// Device is the device's end of a Port.
type Device struct{ p *Port }

// Device returns the device's end of the port.
func (p *Port) Device() Device { return Device{p} }

func (d Device) Read(b []byte) (int, error)  { return d.p.out.receive(b) }
func (d Device) Write(b []byte) (int, error) { return d.p.in.send(b) }

// SetInputs sets the control lines that the port sees. With RTS/CTS flow control, the port
// transmits nothing while CTS is off.
func (d Device) SetInputs(in serialport.Inputs) {
	d.p.mu.Lock()
	defer d.p.mu.Unlock()
	d.p.inputs = in
	d.p.out.hold(!in.CTS && d.p.mode.Flow == serialport.RTSCTS)
}

// Signal reports whether the port is asserting a signal.
func (d Device) Signal(s serialport.Signal) bool {
	d.p.mu.Lock()
	defer d.p.mu.Unlock()
	return d.p.signals[s]
}

// Mode returns the port's current mode.
func (d Device) Mode() serialport.Mode {
	d.p.mu.Lock()
	defer d.p.mu.Unlock()
	return d.p.mode
}

// Break sends a break to the port.
func (d Device) Break() { d.InjectErrors(serialport.Errors{Breaks: 1}) }

// InjectErrors adds e to the port's receive error counters.
func (d Device) InjectErrors(e serialport.Errors) {
	d.p.mu.Lock()
	defer d.p.mu.Unlock()
	d.p.errors.Overrun += e.Overrun
	d.p.errors.Parity += e.Parity
	d.p.errors.Framing += e.Framing
	d.p.errors.Breaks += e.Breaks
}

// Unplug disconnects the port.
func (d Device) Unplug() { d.p.Close() }

func (p *Port) Read(b []byte) (int, error)  { return p.in.receive(b) }
func (p *Port) Write(b []byte) (int, error) { return p.out.send(b) }

// SetWriteDeadline implements serialport.Port, but only for deadlines that have already expired.
func (p *Port) SetWriteDeadline(t time.Time) error {
	p.out.expire(!t.IsZero() && !time.Now().Before(t))
	return nil
}

// SetMode implements serialport.Port.
func (p *Port) SetMode(m serialport.Mode) error {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.mode = m
	p.out.pace(m.Char())
	p.in.pace(m.Char())
	p.out.hold(!p.inputs.CTS && m.Flow == serialport.RTSCTS)
	return nil
}

// Set implements serialport.Port.
func (p *Port) Set(s serialport.Signal, on bool) error {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.signals[s] = on
	return nil
}

// Inputs implements serialport.Port.
func (p *Port) Inputs() (serialport.Inputs, error) {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.inputs, nil
}

// Purge implements serialport.Port.
func (p *Port) Purge(received, written bool) error {
	if received {
		p.in.purge(false)
	}
	if written {
		p.out.purge(true)
	}
	return nil
}

// Errors implements serialport.Port.
func (p *Port) Errors() (serialport.Errors, error) {
	p.mu.Lock()
	defer p.mu.Unlock()
	e := p.errors
	e.Overrun += p.in.overruns()
	return e, nil
}

// Close implements serialport.Port.
func (p *Port) Close() error {
	p.out.close()
	p.in.close()
	return nil
}

// wire carries characters in one direction at the line's speed.
type wire struct {
	mu                    sync.Mutex
	changed               *sync.Cond
	char                  time.Duration
	waiting, delivered    []byte
	held, expired, closed bool
	lost                  int
	ended                 chan struct{}
}

func newWire() *wire {
	w := &wire{ended: make(chan struct{})}
	w.changed = sync.NewCond(&w.mu)
	go w.run()
	return w
}

func (w *wire) run() {
	defer close(w.ended)
	w.mu.Lock()
	defer w.mu.Unlock()
	for next := time.Now(); ; {
		for !w.closed && (len(w.waiting) == 0 || w.held) {
			w.changed.Wait()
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
		fit := min(n, driverBuffer-len(w.delivered))
		w.delivered = append(w.delivered, w.waiting[:fit]...)
		w.lost += n - fit
		w.waiting = w.waiting[n:]
		w.changed.Broadcast()
	}
}

func (w *wire) send(b []byte) (n int, err error) {
	w.mu.Lock()
	defer w.mu.Unlock()
	for n < len(b) {
		for !w.closed && !w.expired && len(w.waiting) >= driverBuffer {
			w.changed.Wait()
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
		w.changed.Broadcast()
	}
	return n, nil
}

func (w *wire) receive(b []byte) (int, error) {
	w.mu.Lock()
	defer w.mu.Unlock()
	for len(w.delivered) == 0 && !w.closed {
		w.changed.Wait()
	}
	if len(w.delivered) == 0 {
		return 0, io.EOF
	}
	n := copy(b, w.delivered)
	w.delivered = w.delivered[n:]
	return n, nil
}

// change modifies the wire under its mutex, and wakes all waiters.
func (w *wire) change(do func()) {
	w.mu.Lock()
	defer w.mu.Unlock()
	do()
	w.changed.Broadcast()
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
			w.delivered = nil
		}
	})
}

func (w *wire) overruns() int {
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.lost
}
