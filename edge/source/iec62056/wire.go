package iec62056

import (
	"errors"
	"fmt"
	"time"

	"weir/edge/serialport"
)

// portWire is a meter at a port.
type portWire struct {
	port serialport.Port
	mode serialport.Mode
	came chan []byte // closed when the port fails
	err  error       // why, set before
}

func newWire(port serialport.Port, m serialport.Mode) *portWire {
	w := &portWire{port: port, mode: m, came: make(chan []byte, 64)}
	go func() {
		defer close(w.came)
		for {
			piece := make([]byte, 256)
			n, err := port.Read(piece)
			if n > 0 {
				w.came <- piece[:n]
			}
			if err != nil {
				w.err = err
				return
			}
		}
	}()
	return w
}

// close ends the reading, too.
func (w *portWire) close() error {
	err := w.port.Close()
	for range w.came { //nolint:revive // until the reader has seen it
	}
	return err
}

// Send waits until the characters have left: the driver takes them at once, and a change of speed
// would garble them.
func (w *portWire) Send(data []byte) error {
	for len(w.came) > 0 { // what comes unasked is no answer
		<-w.came
	}
	if _, err := w.port.Write(data); err != nil {
		return fmt.Errorf("write to the meter: %w", err)
	}
	time.Sleep(time.Duration(len(data)+1) * w.mode.Char())
	return nil
}

func (w *portWire) Speed(baud int) error {
	w.mode.Speed = baud
	if err := w.port.SetMode(w.mode); err != nil && !errors.Is(err, errors.ErrUnsupported) {
		return fmt.Errorf("set the line to %s: %w", w.mode, err)
	}
	return nil
}

var errSilent = errors.New("nothing came for a while")

func (w *portWire) Receive(done func([]byte) bool, silence time.Duration) (data []byte, err error) {
	timer := time.NewTimer(silence)
	defer timer.Stop()
	for {
		if len(data) > MaxReadout {
			return nil, fmt.Errorf("more than %d bytes came", MaxReadout)
		}
		if done(data) {
			return data, nil
		}
		select {
		case piece, open := <-w.came:
			if !open {
				return nil, fmt.Errorf("read from the meter: %w", w.err)
			}
			data = append(data, piece...)
			timer.Reset(silence)
		case <-timer.C:
			return data, errSilent
		}
	}
}
