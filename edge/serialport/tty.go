package serialport

import (
	"errors"
	"fmt"
	"io/fs"
	"time"

	"go.bug.st/serial"
)

// FORMER PACKAGE tty opens the serial ports of this machine as ports of edge/serialport.
//
// go.bug.st/serial sets speed, format and control lines on every system. It has no flow control, no
// RS-485, no counters of errors, and a write of it that waits for the device cannot be ended. On
// Linux the same port is therefore opened a second time, which carries the bytes and does the rest;
// elsewhere these are refused.

// TTYOptions are what only some drivers can do.
type TTYOptions struct {
	// RS485 has the driver switch the direction of a line with two wires, and wait Before and After
	// sending.
	RS485         bool
	Before, After time.Duration
}

// port is what all systems have.
type port struct{ serial.Port }

func openPort(path string, m Mode) (port, error) {
	p, err := serial.Open(path, modeOf(m))
	return port{p}, explain(path, err)
}

// explain says which port an error is about, and what to do.
func explain(path string, err error) error {
	code := serial.PortErrorCode(-1)
	if known := (*serial.PortError)(nil); errors.As(err, &known) {
		code = known.Code()
	}
	switch {
	case err == nil:
		return nil
	case errors.Is(err, fs.ErrNotExist) || code == serial.PortNotFound:
		return fmt.Errorf("there is no port %s", path)
	case errors.Is(err, fs.ErrPermission) || code == serial.PermissionDenied:
		return fmt.Errorf("opening %s is not permitted: add this user to the group that owns it, mostly "+
			"dialout", path)
	case code == serial.PortBusy:
		return fmt.Errorf("another program uses %s", path)
	}
	return fmt.Errorf("opening %s: %w", path, err)
}

func modeOf(m Mode) *serial.Mode {
	parities := map[Parity]serial.Parity{
		Odd: serial.OddParity, Even: serial.EvenParity, Mark: serial.MarkParity,
		Space: serial.SpaceParity,
	}
	out := &serial.Mode{BaudRate: m.Speed, DataBits: m.Bits, Parity: parities[m.Parity]}
	if m.Stop == 2 {
		out.StopBits = serial.TwoStopBits
	}
	return out
}

func (p port) Inputs() (Inputs, error) {
	s, err := p.GetModemStatusBits()
	if err != nil {
		return Inputs{}, unsupported(err)
	}
	return Inputs{CTS: s.CTS, DSR: s.DSR, RI: s.RI, CD: s.DCD}, nil
}

func (p port) Purge(received, written bool) (err error) {
	if received {
		err = p.ResetInputBuffer()
	}
	if written {
		err = errors.Join(err, p.ResetOutputBuffer())
	}
	return err
}
