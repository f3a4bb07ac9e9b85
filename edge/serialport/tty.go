package serialport

import (
	"errors"
	"fmt"
	"io/fs"
	"time"

	"go.bug.st/serial"
)

// Local ports are opened with go.bug.st/serial, which sets the speed, format and control lines on
// every system. It lacks flow control, RS-485 and error counters, and cannot interrupt a blocked
// write. On Linux, the port is therefore opened a second time, and that descriptor carries the data
// and provides the missing features. Other systems refuse them.

// TTYOptions holds settings that only some drivers support.
type TTYOptions struct {
	// RS485 makes the driver switch the direction of a two-wire line, with the delays Before and After
	// around each transmission.
	RS485         bool
	Before, After time.Duration
}

// port implements the operations that are common to all systems.
type port struct{ serial.Port }

func openPort(path string, m Mode) (port, error) {
	p, err := serial.Open(path, modeOf(m))
	return port{p}, explain(path, err)
}

// explain adds the port's name and advice to an error from opening it.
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
		return fmt.Errorf(
			"opening %s is not permitted: add this user to the group that owns it, usually "+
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
