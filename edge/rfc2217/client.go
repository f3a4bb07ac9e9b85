package rfc2217

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"os"
	"sync"
	"time"

	"weir/edge/serialport"
)

const (
	dialWait   = 10 * time.Second
	answerWait = 5 * time.Second
	// maxUnread is the number of buffered bytes above which reading from the connection pauses.
	maxUnread = 64 << 10
)

// remote is a serial port on another machine. It implements serialport.Port.
type remote struct {
	conn    net.Conn
	address string

	writing   sync.Mutex
	out       []byte
	midEscape bool // the last write stopped in the middle of an escaped byte

	mu      sync.Mutex
	changed *sync.Cond
	data    []byte
	err     error
	options Options
	answers map[Code][]byte
	inputs  serialport.Inputs
	errors  serialport.Errors
}

// Dial connects to a serial port on another machine, without changing its settings.
func Dial(ctx context.Context, address string) (serialport.Port, error) {
	dialer := net.Dialer{Timeout: dialWait}
	conn, err := dialer.DialContext(ctx, "tcp", address)
	if err != nil {
		return nil, err
	}
	r := &remote{conn: conn, address: address, answers: map[Code][]byte{}}
	r.changed = sync.NewCond(&r.mu)
	go r.run()
	err = r.send(r.options.AppendBegin)
	if err == nil && !r.await(func() bool { return r.options.Port() }) {
		err = fmt.Errorf("%s does not speak RFC 2217: is it a plain TCP port?", address)
	}
	if err == nil {
		err = r.send(func(b []byte) []byte {
			const breaks = LineOverrun | LineParity | LineFraming |
				LineBreak
			b = AppendCommand(b, LineMask, breaks)
			return AppendCommand(b, ModemMask, 255)
		})
	}
	if err != nil {
		r.Close()
		return nil, err
	}
	return r, nil
}

// await waits up to answerWait for a message from the server to make met true, and reports whether
// it did.
func (r *remote) await(met func() bool) bool {
	late := false
	timer := time.AfterFunc(answerWait, func() {
		r.mu.Lock()
		defer r.mu.Unlock()
		late = true
		r.changed.Broadcast()
	})
	defer timer.Stop()
	r.mu.Lock()
	defer r.mu.Unlock()
	for !met() && !late && r.err == nil {
		r.changed.Wait()
	}
	return met()
}

func (r *remote) run() {
	var d Decoder
	buf := make([]byte, 4096)
	for {
		n, err := r.conn.Read(buf)
		var reply []byte
		r.mu.Lock()
		d.Decode(buf[:n], func(e Event) {
			switch {
			case e.Data != nil:
				r.data = append(r.data, e.Data...)
			case e.Command:
				r.handleCommand(e)
			default:
				reply = r.options.AppendReply(reply, e)
			}
		})
		r.err = err
		r.changed.Broadcast()
		for len(r.data) > maxUnread && r.err == nil {
			r.changed.Wait()
		}
		if r.err != nil {
			r.mu.Unlock()
			return
		}
		r.mu.Unlock()
		if len(reply) > 0 {
			_ = r.send(func(b []byte) []byte { return append(b, reply...) }) // the next read will fail too
		}
	}
}

// handleCommand processes a reply or a notification from the server.
func (r *remote) handleCommand(e Event) {
	if len(e.Value) == 0 || e.Code < Answer {
		return
	}
	code, v := e.Code-Answer, e.Value[0]
	switch code {
	case NotifyModem:
		r.inputs = serialport.Inputs{
			CTS: v&ModemCTS != 0, DSR: v&ModemDSR != 0, RI: v&ModemRI != 0,
			CD: v&ModemCD != 0,
		}
	case NotifyLine:
		for bit, count := range map[byte]*int{
			LineOverrun: &r.errors.Overrun, LineParity: &r.errors.Parity,
			LineFraming: &r.errors.Framing, LineBreak: &r.errors.Breaks,
		} {
			if v&bit != 0 {
				*count++
			}
		}
	default:
		r.answers[code] = append([]byte(nil), e.Value...)
	}
}

func (r *remote) Read(p []byte) (int, error) {
	r.mu.Lock()
	defer r.mu.Unlock()
	for len(r.data) == 0 && r.err == nil {
		r.changed.Wait()
	}
	if len(r.data) == 0 {
		return 0, fmt.Errorf("the connection to %s ended: %w", r.address, r.err)
	}
	n := copy(p, r.data)
	r.data = r.data[n:]
	r.changed.Broadcast()
	return n, nil
}

func (r *remote) send(add func([]byte) []byte) error {
	r.writing.Lock()
	defer r.writing.Unlock()
	_, err := r.writeEncoded(add(r.out[:0]))
	return err
}

// writeEncoded writes bytes that are already encoded, after completing an escape that an earlier
// write left unfinished.
func (r *remote) writeEncoded(b []byte) (int, error) {
	r.out = b
	if r.midEscape {
		if _, err := r.conn.Write([]byte{255}); err != nil {
			return 0, err
		}
		r.midEscape = false
	}
	if len(b) == 0 {
		return 0, nil
	}
	return r.conn.Write(b)
}

func (r *remote) Write(p []byte) (n int, err error) {
	r.writing.Lock()
	defer r.writing.Unlock()
	sent, err := r.writeEncoded(AppendData(r.out[:0], p))
	if err == nil {
		return len(p), nil
	}
	for ; n < len(p) && sent > 0; n++ {
		if sent--; p[n] == 255 {
			r.midEscape = sent == 0
			sent--
		}
	}
	return n, err
}

func (r *remote) SetWriteDeadline(t time.Time) error { return r.conn.SetWriteDeadline(t) }

// request sends a command, and waits for the server to confirm the same value.
func (r *remote) request(what string, code Code, value ...byte) error {
	r.mu.Lock()
	delete(r.answers, code)
	r.mu.Unlock()
	err := r.send(func(b []byte) []byte { return AppendCommand(b, code, value...) })
	if err != nil {
		return err
	}
	if !r.await(func() bool { return r.answers[code] != nil }) {
		return fmt.Errorf("%s does not respond to the request to set %s", r.address, what)
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	if got := r.answers[code]; string(got) != string(value) {
		return fmt.Errorf("%s refuses to set %s: the port may be in use by others, or may not support it",
			r.address,
			what)
	}
	return nil
}

func (r *remote) SetMode(m serialport.Mode) error {
	for _, s := range []struct {
		what string
		code Code
	}{
		{fmt.Sprintf("%d baud", m.Speed), SetBaud},
		{fmt.Sprintf("%d data bits", m.Bits), SetBits},
		{"parity " + string(rune(m.Parity)), SetParity},
		{fmt.Sprintf("%d stop bits", m.Stop), SetStop},
		{"flow control", SetControl},
	} {
		if err := r.request(s.what, s.code, setting(m, s.code)...); err != nil {
			return err
		}
	}
	return nil
}

func (r *remote) Set(s serialport.Signal, on bool) error {
	names := map[serialport.Signal]string{
		serialport.DTR: "DTR", serialport.RTS: "RTS",
		serialport.Break: "a break",
	}
	v := map[serialport.Signal]byte{
		serialport.DTR: DTROff, serialport.RTS: RTSOff, serialport.Break: BreakOff,
	}[s]
	if on {
		v-- // each "on" code is one less than its "off" code
	}
	return r.request(names[s], SetControl, v)
}

func (r *remote) Inputs() (serialport.Inputs, error) {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.inputs, nil
}

func (r *remote) Errors() (serialport.Errors, error) {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.errors, nil
}

func (r *remote) Purge(received, written bool) error {
	var what byte
	if received {
		what = 1
		r.mu.Lock()
		r.data = nil
		r.changed.Broadcast()
		r.mu.Unlock()
	}
	if written {
		what |= 2
	}
	return r.send(func(b []byte) []byte { return AppendCommand(b, Purge, what) })
}

func (r *remote) Close() error {
	err := r.conn.Close()
	r.mu.Lock()
	defer r.mu.Unlock()
	r.err = cmp.Or(r.err, io.ErrClosedPipe)
	r.changed.Broadcast()
	if errors.Is(err, os.ErrClosed) || errors.Is(err, net.ErrClosed) {
		return nil
	}
	return err
}
