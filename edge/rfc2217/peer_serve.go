package rfc2217

import (
	"context"
	"errors"
	"io"
	"sync"
	"time"

	"weir/edge/serialport"
)

// FORMER PACKAGE peer has both ends of a connection by RFC 2217.
//
//	Serve: program --> connection --> a client of a line, which it may set
//	Dial:  a port of another machine --> connection --> a port for a line
//
// Any of the two stands the other end being ser2net, pyserial or gensio.

// signature is what a port's side answers to who asks what it is.
const signature = "weir"

// server is a connection to a program.
type server struct {
	conn   io.ReadWriter
	client *serialport.Client
	line   *serialport.Line

	writing sync.Mutex
	out     []byte

	options  Options
	signals  map[serialport.Signal]bool // as the program has set them
	flowing  chan struct{}              // has one while the program takes data
	mu       sync.Mutex
	lineMask byte
	modem    byte // mask of what it hears of the control lines
	told     byte // what it was told of them last
	noticed  bool // it was told
}

// ServePeer lets a program use a line as a client until the connection or ctx ends. Who calls it
// closes the connection.
func ServePeer(
	ctx context.Context, conn io.ReadWriter, l *serialport.Line, c *serialport.Client,
) error {
	s := &server{
		conn: conn, client: c, line: l, modem: 255, flowing: make(chan struct{}, 1),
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

// send writes what add appends, whole.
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

// toLine takes what the program sends.
func (s *server) toLine() error {
	var d Decoder
	buf := make([]byte, 4096)
	for {
		n, err := s.conn.Read(buf)
		var failed error
		var request []byte // one write for what came at once, or it would be torn at each 255
		flush := func() {
			if len(request) > 0 && failed == nil {
				failed = Tolerable(s.client.Write(request))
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

// Tolerable is the error of a write to a line that ends a connection: none if the port is absent
// or the client may only listen.
func Tolerable(_ int, err error) error {
	if errors.Is(err, serialport.ErrAbsent) || errors.Is(err, serialport.ErrListens) {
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
			_ = s.client.Purge(value[0]&1 != 0, value[0]&2 != 0) // who may not is answered all the same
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

// mode changes the mode if the port can and the program may, and answers what holds then.
func (s *server) mode(e Event) []byte {
	_ = s.client.SetMode(withSetting(s.line.Mode(), e))
	return setting(s.line.Mode(), e.Code)
}

// control switches what SetControl names, and answers how it stands.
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
			// A virtual port has no such lines: programs that switch them shall work all the same.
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
	if v >= AskInFlow { // the same in both directions
		return []byte{s.mode(Event{Code: SetControl})[0] + AskInFlow}
	}
	return s.mode(e)
}

// inputs are the control lines; a port without them looks as if its device were ready.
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
		s.modem = e.Value[0]
	}
}

// watch tells the program when control lines change and errors occur.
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
		if s.tellModem() != nil || s.tellLine(before, now) != nil {
			return // who reads notices too
		}
		before = now
	}
}

func (s *server) tellModem() error {
	now := modemBits(s.inputs())
	s.mu.Lock()
	changed := now ^ s.told
	tell := !s.noticed || changed&s.modem != 0
	s.told, s.noticed = now, true
	s.mu.Unlock()
	if !tell {
		return nil
	}
	return s.answer(NotifyModem, []byte{now | changed>>4})
}

func (s *server) tellLine(before, now serialport.Errors) error {
	var state byte
	for bit, more := range map[byte]bool{
		LineOverrun: now.Overrun > before.Overrun, LineParity: now.Parity > before.Parity,
		LineFraming: now.Framing > before.Framing, LineBreak: now.Breaks > before.Breaks,
	} {
		if more {
			state |= bit
		}
	}
	s.mu.Lock()
	state &= s.lineMask
	s.mu.Unlock()
	if state == 0 {
		return nil
	}
	return s.answer(NotifyLine, []byte{state})
}
