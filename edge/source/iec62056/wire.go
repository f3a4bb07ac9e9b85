package iec62056

import (
	"errors"
	"fmt"
	"time"

	"weir/edge/serialport"
)

// portWire implements Wire on a serial port.
type portWire struct {
	port     serialport.Port
	mode     serialport.Mode
	received chan []byte // closed when the port fails
	err      error       // why the port failed; set before received is closed
}

func newWire(port serialport.Port, m serialport.Mode) *portWire {
	w := &portWire{port: port, mode: m, received: make(chan []byte, 64)}
	go func() {
		defer close(w.received)
		for {
			chunk := make([]byte, 256)
			n, err := port.Read(chunk)
			if n > 0 {
				w.received <- chunk[:n]
			}
			if err != nil {
				w.err = err
				return
			}
		}
	}()
	return w
}

// close closes the port and waits for the reading goroutine to exit.
func (w *portWire) close() error {
	err := w.port.Close()
	for range w.received { //nolint:revive // until the reader has seen it
	}
	return err
}

// Send waits until the bytes have been transmitted. The driver accepts them immediately, and a
// change of speed before then would garble them.
func (w *portWire) Send(data []byte) error {
	for len(w.received) > 0 { // discard input that precedes the request
		<-w.received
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

var errSilent = errors.New("timed out waiting for data")

func (w *portWire) Receive(done func([]byte) bool, silence time.Duration) (data []byte, err error) {
	timer := time.NewTimer(silence)
	defer timer.Stop()
	for {
		if len(data) > MaxReadout {
			return nil, fmt.Errorf("the readout has more than %d bytes", MaxReadout)
		}
		if done(data) {
			return data, nil
		}
		select {
		case chunk, open := <-w.received:
			if !open {
				return nil, fmt.Errorf("read from the meter: %w", w.err)
			}
			data = append(data, chunk...)
			timer.Reset(silence)
		case <-timer.C:
			return data, errSilent
		}
	}
}
