package serialport

import (
	"errors"
	"time"
)

// Port is a physical, virtual or remote serial port. One goroutine may read and another write while
// others change its settings. Operations that a port lacks, such as the control lines of a virtual
// port, return errors.ErrUnsupported.
type Port interface {
	// Read blocks until at least one byte is available. It fails if the port is disconnected or
	// closed.
	Read(p []byte) (int, error)
	// Write returns once the driver has accepted all bytes, which may not have been transmitted yet.
	Write(p []byte) (int, error)
	// SetWriteDeadline makes a blocked Write fail at time t. The zero time means no deadline.
	SetWriteDeadline(t time.Time) error
	SetMode(m Mode) error
	Set(s Signal, on bool) error
	// Inputs returns the state of the control lines that the device drives.
	Inputs() (Inputs, error)
	// Purge discards unread input, unsent output or both.
	Purge(received, written bool) error
	Errors() (Errors, error)
	Close() error
}

// Signal is an output control line or the break condition.
type Signal int

// The signals.
const (
	DTR Signal = iota
	RTS
	Break
)

// Inputs is the state of the control lines that a device drives.
type Inputs struct{ CTS, DSR, RI, CD bool }

// Errors holds the receive error counters of a port, which count from system boot.
type Errors struct {
	Overrun int // characters lost because they were not read in time
	Parity  int
	Framing int // missing stop bit, usually caused by a wrong speed
	Breaks  int
}

func (e Errors) since(old Errors) Errors {
	return Errors{
		e.Overrun - old.Overrun, e.Parity - old.Parity, e.Framing - old.Framing, e.Breaks - old.Breaks,
	}
}

// total returns the number of lost or corrupted characters.
func (e Errors) total() int { return e.Overrun + e.Parity + e.Framing }

// ErrDisconnected reports that the port is currently unavailable.
var ErrDisconnected = errors.New("the port is disconnected")

// ErrReadOnly reports that the write policy does not allow this client to write.
var ErrReadOnly = errors.New("this client may only listen")

// ErrClosed reports that the client was closed or disconnected.
var ErrClosed = errors.New("the client has left the line")
