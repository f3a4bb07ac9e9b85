package serialport

import (
	"errors"
	"time"
)

// Port is a serial port, or what stands for one. One goroutine reads, one writes, and others may
// set it meanwhile. What a port does not have, such as the control lines of a virtual one, is
// errors.ErrUnsupported.
type Port interface {
	// Read waits for at least one byte. It fails when the port is gone or closed.
	Read(p []byte) (int, error)
	// Write returns when the driver has all bytes: they may still be on their way.
	Write(p []byte) (int, error)
	// SetWriteDeadline ends a Write that waits at that time; the zero time ends none.
	SetWriteDeadline(t time.Time) error
	SetMode(m Mode) error
	Set(s Signal, on bool) error
	// Inputs are the control lines that the device sets.
	Inputs() (Inputs, error)
	// Purge throws away what was received and not read, and what was written and not sent.
	Purge(received, written bool) error
	Errors() (Errors, error)
	Close() error
}

// Signal is what a port can switch besides sending characters.
type Signal int

// The signals.
const (
	DTR Signal = iota
	RTS
	Break
)

// Inputs are the control lines that a device sets.
type Inputs struct{ CTS, DSR, RI, CD bool }

// Errors counts what a port has received badly since the machine started.
type Errors struct {
	Overrun int // characters that were lost because nobody took them
	Parity  int
	Framing int // without a stop bit: mostly the wrong speed
	Breaks  int
}

func (e Errors) since(old Errors) Errors {
	return Errors{
		e.Overrun - old.Overrun, e.Parity - old.Parity, e.Framing - old.Framing, e.Breaks - old.Breaks,
	}
}

// bad is how many characters are missing or wrong.
func (e Errors) bad() int { return e.Overrun + e.Parity + e.Framing }

// ErrAbsent says that the port is not there now.
var ErrAbsent = errors.New("the port is not there")

// ErrListens says that a client may only listen.
var ErrListens = errors.New("this client may only listen")

// ErrClosed says that a client has left or was cut off.
var ErrClosed = errors.New("the client has left the line")
