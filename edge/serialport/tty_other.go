//go:build !linux

package serialport

import (
	"errors"
	"fmt"
	"time"
)

// otherPort supports only the features of go.bug.st/serial.
type otherPort struct{ port }

// OpenTTY opens a local serial port for exclusive use.
func OpenTTY(path string, m Mode, o TTYOptions) (Port, error) {
	if m.Flow != NoFlow || o.RS485 {
		return nil, fmt.Errorf("%s: flow control and RS-485 are supported only on Linux", path)
	}
	p, err := openPort(path, m)
	if err != nil {
		return nil, err
	}
	return otherPort{p}, nil
}

func unsupported(err error) error { return err }

func (p otherPort) SetMode(m Mode) error {
	if m.Flow != NoFlow {
		return errors.ErrUnsupported
	}
	return p.Port.SetMode(modeOf(m))
}

// SetWriteDeadline supports only expired deadlines. It unblocks a write by discarding the unsent
// output.
func (p otherPort) SetWriteDeadline(t time.Time) error {
	if t.IsZero() || time.Now().Before(t) {
		return nil
	}
	return p.ResetOutputBuffer()
}

func (p otherPort) Set(s Signal, on bool) error {
	switch s {
	case DTR:
		return p.SetDTR(on)
	case RTS:
		return p.SetRTS(on)
	}
	if !on {
		return nil
	}
	return p.Port.Break(250 * time.Millisecond)
}

func (p otherPort) Errors() (Errors, error) { return Errors{}, errors.ErrUnsupported }
