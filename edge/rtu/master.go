package rtu

import (
	"bytes"
	"context"
	"encoding/binary"
	"errors"
	"slices"
	"time"
)

// DefaultLate is the default of Timing.Late.
const DefaultLate = 10 * time.Minute

// ErrNoResponse reports that a unit did not respond in time.
var ErrNoResponse = errors.New("the device does not answer")

// Line carries bytes to and from the units.
type Line interface {
	Write(frame []byte) error
	// Read waits for bytes until ctx is done. It returns bytes that have arrived even if ctx is done.
	// They are valid until the next call.
	Read(ctx context.Context) ([]byte, error)
}

// Timing holds the time limits of an exchange.
type Timing struct {
	// Timeout is how long a response is awaited, including the time of both transmissions.
	Timeout time.Duration
	// Silence is how long the line must be idle before a request is sent.
	Silence time.Duration
	// Late is how long a response is considered possible. It bounds the memory of a Master, and the
	// time for which a unit that ignores all probes is not asked.
	Late time.Duration
}

// Master sends requests and matches their responses. It must outlive the connections to a line,
// because a device does not notice that they are reopened. The zero value is ready to use. A Master
// is not safe for concurrent use.
type Master struct {
	units    [256]unit
	received []byte
	// echo is the read of registers that was sent last, which a two-wire line may return. It has a
	// valid CRC, so for some addresses it would pass for a response.
	echo []byte
}

type unit struct {
	unanswered []sent // oldest first
	probe      int    // index of the probe to use next
}

type sent struct {
	form
	at time.Time
}

// Exchange sends a request, which consists of a unit ID and a PDU, and returns the response in the
// same form. The response may be an exception. Any error but ErrNoResponse is that of ctx or line.
func (m *Master) Exchange(
	ctx context.Context, line Line, t Timing, request []byte,
) ([]byte, error) {
	u, want := &m.units[request[0]], formOfRequest(request)
	u.unanswered = slices.DeleteFunc(u.unanswered, func(s sent) bool {
		return time.Since(s.at) > t.Timeout+t.Late
	})
	if err := m.drain(ctx, line, t); err != nil {
		return nil, err
	}
	if u.last(want) >= 0 {
		_, err := m.send(ctx, line, t, u.chooseProbe(request))
		if err != nil && !errors.Is(err, ErrNoResponse) {
			return nil, err
		}
		if err := m.drain(ctx, line, t); err != nil {
			return nil, err
		}
		if len(u.unanswered) > 0 {
			u.probe++ // some devices ignore what they do not implement
		}
		if u.last(want) >= 0 {
			return nil, ErrNoResponse
		}
	}
	return m.send(ctx, line, t, request)
}

// last returns the index of the newest unanswered request of a form, or -1.
func (u *unit) last(f form) int {
	for i, s := range slices.Backward(u.unanswered) {
		if s.form == f {
			return i
		}
	}
	return -1
}

// chooseProbe returns a read whose response settles the unanswered requests that have the form of
// request. It keeps to the address of a request that reads, which the device is likely to have.
func (u *unit) chooseProbe(request []byte) []byte {
	want := formOfRequest(request)
	function, address, count := byte(ReadInputRegisters), uint16(0), uint16(2)
	if want.size > 0 && want.function >= ReadHoldingRegisters {
		function, address = want.function, binary.BigEndian.Uint16(request[2:])
		if want.size == 2*int(count) {
			count = 1
		}
	}
	probes := [][]byte{
		ReadRequest(request[0], ReadHoldingRegisters+ReadInputRegisters-function, address, 1),
		ReadRequest(request[0], function, address, count),
		ReadRequest(request[0], ReadDiscreteInputs, 0, 1),
	}
	// The response to a probe settles nothing after the oldest request of the probe's form.
	before := u.unanswered[:u.last(want)+1]
	for range probes {
		probe := probes[u.probe%len(probes)]
		f := formOfRequest(probe)
		if !slices.ContainsFunc(before, func(s sent) bool { return s.form == f }) {
			return probe
		}
		u.probe++
	}
	return probes[u.probe%len(probes)]
}

// drain reads until the line is idle, so that nothing that arrived earlier counts as a response.
func (m *Master) drain(ctx context.Context, line Line, t Timing) error {
	for end := time.Now().Add(t.Timeout); time.Now().Before(end); {
		err := m.read(ctx, line, time.Now().Add(t.Silence))
		if errors.Is(err, ErrNoResponse) {
			break
		}
		if err != nil {
			return err
		}
		for m.next() != nil {
		}
	}
	m.received = m.received[:0]
	return nil
}

// send sends a request, and waits until it is settled.
func (m *Master) send(ctx context.Context, line Line, t Timing, request []byte) ([]byte, error) {
	u := &m.units[request[0]]
	u.unanswered = append(u.unanswered, sent{formOfRequest(request), time.Now()})
	frame := Frame(request)
	if m.echo = nil; request[1] == ReadHoldingRegisters || request[1] == ReadInputRegisters {
		m.echo = frame
	}
	if err := line.Write(frame); err != nil {
		return nil, err
	}
	var exception []byte
	for deadline := time.Now().Add(t.Timeout); ; {
		err := m.read(ctx, line, deadline)
		if errors.Is(err, ErrNoResponse) && m.echo != nil {
			m.echo, err = nil, nil // an echo that stays incomplete may be the response
		}
		if errors.Is(err, ErrNoResponse) && exception != nil {
			// It was counted for an earlier request, but is probably the response, and has no values.
			return exception, nil
		}
		if err != nil {
			return nil, err
		}
		for response := m.next(); response != nil; response = m.next() {
			if response[0] != request[0] {
				continue
			}
			if len(u.unanswered) == 0 {
				return response, nil
			}
			// The unit is working through its backlog.
			deadline, exception = time.Now().Add(t.Timeout), nil
			if response[1] == request[1]|Exception {
				exception = response
			}
		}
	}
}

// read receives more bytes. It returns ErrNoResponse at the deadline.
func (m *Master) read(ctx context.Context, line Line, deadline time.Time) error {
	if time.Since(deadline) > time.Second { // noise must not extend the wait
		return ErrNoResponse
	}
	waiting, cancel := context.WithDeadline(ctx, deadline)
	defer cancel()
	data, err := line.Read(waiting)
	if err != nil && ctx.Err() == nil && errors.Is(err, context.DeadlineExceeded) &&
		waiting.Err() != nil {
		return ErrNoResponse
	}
	if noise := len(m.received) - maxFrame; noise > 0 {
		m.received = slices.Delete(m.received, 0, noise)
	}
	m.received = append(m.received, data...)
	return err
}

// next removes the next response from the received bytes, settles its request, and returns it
// without its CRC. It skips other bytes, such as an echo of a request. It returns nil if there is
// no complete response.
func (m *Master) next() []byte {
	for got := m.received; len(got) >= minFrame; got = got[1:] {
		if m.echo != nil && bytes.HasPrefix(got, m.echo) {
			m.received, m.echo = append(m.received[:0], got[len(m.echo):]...), nil
			return m.next()
		}
		if bytes.HasPrefix(m.echo, got) {
			return nil
		}
		u := &m.units[got[0]]
		oldest := slices.IndexFunc(u.unanswered, func(s sent) bool {
			return s.function == got[1]&^Exception
		})
		if oldest < 0 {
			continue
		}
		n := responseAt(got)
		if n == 0 {
			continue
		}
		// An exception, or a response of an unexpected length, fits every request of its function.
		f := formOfResponse(got)
		if i := slices.IndexFunc(u.unanswered, func(s sent) bool { return s.form == f }); i >= 0 {
			oldest = i
		}
		u.unanswered = slices.Delete(u.unanswered, 0, oldest+1)
		response := slices.Clone(got[:n-2])
		m.received = append(m.received[:0], got[n:]...)
		return response
	}
	return nil
}
