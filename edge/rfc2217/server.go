package rfc2217

import (
	"context"
	"errors"
	"io"
	"sync"
	"time"

	"weir/edge/serialport"
)

// signature is the server's reply to a signature request.
const signature = "weir"

// server is the server end of one connection. Both it and the client end interoperate with ser2net,
// pyserial and gensio.
type server struct {
	conn   io.ReadWriter
	client *serialport.Client
	line   *serialport.Line

	writing sync.Mutex
	out     []byte

	options   Options
	signals   map[serialport.Signal]bool // output signals as the peer last set them
	flowing   chan struct{}              // holds a token unless the peer has suspended the data flow
	mu        sync.Mutex
	lineMask  byte
	modemMask byte // modem state bits that the peer wants to be notified of
	lastModem byte // modem state at the last poll
	modemSent bool // the initial modem state has been sent
}

// Serve runs the server end of RFC 2217 on conn, and lets the peer use the line as client c until
// the connection ends or ctx is done. The caller must close conn.
func Serve(
	ctx context.Context, conn io.ReadWriter, l *serialport.Line, c *serialport.Client,
) error {
	s := &server{
		conn: conn, client: c, line: l, modemMask: 255, flowing: make(chan struct{}, 1),
		signals: map[serialport.Signal]bool{serialport.DTR: true, serialport.RTS: true},
	}
	s.flowing <- struct{}{}
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	if err := s.send(s.options.AppendBegin); err != nil {
		return err
	}
	ended := make(chan error, 1)
	go func() { ended <- s.fromLine(ctx) }()
	go s.watch(ctx)
	err := s.toLine()
	cancel()
	return errors.Join(err, ignoreEnd(<-ended))
}

func ignoreEnd(err error) error {
	if errors.Is(err, context.Canceled) || errors.Is(err, serialport.ErrClosed) {
		return nil
	}
	return err
}

// send writes the bytes that add appends, without interleaving them with other writes.
func (s *server) send(add func([]byte) []byte) error {
	s.writing.Lock()
	defer s.writing.Unlock()
	s.out = add(s.out[:0])
	if len(s.out) == 0 {
		return nil
	}
	_, err := s.conn.Write(s.out)
	return err
}

func (s *server) fromLine(ctx context.Context) error {
	for {
		p, err := s.client.Next(ctx)
		if err != nil {
			return err
		}
		select {
		case <-s.flowing:
			s.flowing <- struct{}{}
		case <-ctx.Done():
			return nil
		}
		err = s.send(func(b []byte) []byte { return AppendData(b, p.Data) })
		if err != nil {
			return err
		}
	}
}

// toLine reads data and commands from the peer and applies them to the line.
func (s *server) toLine() error {
	var d Decoder
	buf := make([]byte, 4096)
	for {
		n, err := s.conn.Read(buf)
		var failed error
		var request []byte // coalesces data that the decoder splits at each escaped 255
		flush := func() {
			if len(request) > 0 && failed == nil {
				failed = FatalWriteError(s.client.Write(request))
			}
			request = request[:0]
		}
		d.Decode(buf[:n], func(e Event) {
			if e.Data != nil {
				request = append(request, e.Data...)
				return
			}
			flush()
			if failed == nil {
				failed = s.command(e)
			}
		})
		flush()
		if errors.Is(err, io.EOF) {
			err = nil
			if failed == nil {
				return nil
			}
		}
		if err = errors.Join(failed, err); err != nil {
			return err
		}
	}
}

// FatalWriteError filters the result of writing to a line. It returns nil if the port is
// disconnected or the client is read-only, because neither should end the connection.
func FatalWriteError(_ int, err error) error {
	if errors.Is(err, serialport.ErrDisconnected) || errors.Is(err, serialport.ErrReadOnly) {
		return nil
	}
	return err
}

func (s *server) command(e Event) error {
	if !e.Command {
		return s.send(func(b []byte) []byte { return s.options.AppendReply(b, e) })
	}
	value := e.Value
	switch e.Code {
	case Signature:
		if len(value) > 0 {
			return nil
		}
		value = []byte(signature)
	case SetControl:
		value = s.control(e)
	case SetBaud, SetBits, SetParity, SetStop:
		value = s.mode(e)
	case NotifyLine:
		value = []byte{0}
	case NotifyModem:
		value = []byte{modemBits(s.inputs())}
	case Suspend:
		select {
		case <-s.flowing:
		default:
		}
	case Resume:
		select {
		case s.flowing <- struct{}{}:
		default:
		}
	case LineMask, ModemMask:
		s.mask(e)
	case Purge:
		if len(value) == 1 {
			// acknowledged even if the client may not purge
			_ = s.client.Purge(value[0]&1 != 0, value[0]&2 != 0)
		}
	default:
		return nil
	}
	return s.answer(e.Code, value)
}

func (s *server) answer(code Code, value []byte) error {
	return s.send(func(b []byte) []byte {
		return AppendCommand(b, code+Answer, value...)
	})
}

// mode applies a setting if the port supports it and the client may change it, and returns the
// value now in effect.
func (s *server) mode(e Event) []byte {
	_ = s.client.SetMode(withSetting(s.line.Mode(), e))
	return setting(s.line.Mode(), e.Code)
}

// control applies a SetControl command, and returns the resulting state.
func (s *server) control(e Event) []byte {
	if len(e.Value) != 1 {
		return nil
	}
	v := e.Value[0]
	for _, c := range []struct {
		ask, on, off byte
		signal       serialport.Signal
	}{
		{AskBreak, BreakOn, BreakOff, serialport.Break},
		{AskDTR, DTROn, DTROff, serialport.DTR},
		{AskRTS, RTSOn, RTSOff, serialport.RTS},
	} {
		if v < c.ask || v > c.off {
			continue
		}
		if v != c.ask {
			// A virtual port has no control lines. Report success, so that programs that switch them still
			// work.
			err := s.client.Set(c.signal, v == c.on)
			if err == nil || errors.Is(err, errors.ErrUnsupported) {
				s.signals[c.signal] = v == c.on
			}
		}
		if s.signals[c.signal] {
			return []byte{c.on}
		}
		return []byte{c.off}
	}
	if v >= AskInFlow { // inbound flow control equals outbound
		return []byte{s.mode(Event{Code: SetControl})[0] + AskInFlow}
	}
	return s.mode(e)
}

// inputs returns the state of the control lines. A port without them is reported as having a ready
// device.
func (s *server) inputs() serialport.Inputs {
	in, err := s.line.Inputs()
	if errors.Is(err, errors.ErrUnsupported) {
		return serialport.Inputs{CTS: true, DSR: true, CD: true}
	}
	return in
}

func (s *server) mask(e Event) {
	if len(e.Value) != 1 {
		return
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	if e.Code == LineMask {
		s.lineMask = e.Value[0]
	} else {
		s.modemMask = e.Value[0]
	}
}

// watch notifies the peer of control line changes and line errors.
func (s *server) watch(ctx context.Context) {
	tick := time.NewTicker(pollInterval)
	defer tick.Stop()
	before, _ := s.line.Errors()
	for {
		select {
		case <-ctx.Done():
			return
		case <-tick.C:
		}
		now, err := s.line.Errors()
		if err != nil {
			now = before
		}
		if s.notifyModem() != nil || s.notifyLine(before, now) != nil {
			return // toLine will notice the failure too
		}
		before = now
	}
}

func (s *server) notifyModem() error {
	now := modemBits(s.inputs())
	s.mu.Lock()
	changed := now ^ s.lastModem
	notify := !s.modemSent || changed&s.modemMask != 0
	s.lastModem, s.modemSent = now, true
	s.mu.Unlock()
	if !notify {
		return nil
	}
	return s.answer(NotifyModem, []byte{now | changed>>4})
}

func (s *server) notifyLine(before, now serialport.Errors) error {
	state := setBits(map[byte]bool{
		LineOverrun: now.Overrun > before.Overrun, LineParity: now.Parity > before.Parity,
		LineFraming: now.Framing > before.Framing, LineBreak: now.Breaks > before.Breaks,
	})
	s.mu.Lock()
	state &= s.lineMask
	s.mu.Unlock()
	if state == 0 {
		return nil
	}
	return s.answer(NotifyLine, []byte{state})
}
