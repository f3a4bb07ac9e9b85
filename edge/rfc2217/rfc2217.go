package rfc2217

import "bytes"

// Telnet command bytes.
const (
	se   = 240
	sb   = 250
	Will = 251
	Wont = 252
	Do   = 253
	Dont = 254
	iac  = 255
)

// The supported Telnet options.
const (
	Binary  = 0
	GoAhead = 3 // suppress go-ahead
	ComPort = 44
)

// Code identifies a COM port command. The server replies with the code plus Answer.
type Code byte

// The COM port commands.
const (
	Signature Code = iota
	SetBaud        // 4 bytes; 0 queries
	SetBits        // 5 to 8; 0 queries
	SetParity      // 1 none, 2 odd, 3 even, 4 mark, 5 space; 0 queries
	SetStop        // 1, 2, or 3 for 1.5; 0 queries
	SetControl
	NotifyLine
	NotifyModem
	Suspend
	Resume
	LineMask
	ModemMask
	Purge // 1 receive buffer, 2 transmit buffer, 3 both

	Answer Code = 100
)

// The values of SetControl.
const (
	AskFlow = iota
	FlowNone
	FlowXON
	FlowRTS
	AskBreak
	BreakOn
	BreakOff
	AskDTR
	DTROn
	DTROff
	AskRTS
	RTSOn
	RTSOff
	AskInFlow
	InFlowNone
	InFlowXON
	InFlowRTS
)

// The bits of NotifyLine and NotifyModem. The delta bit of each modem signal is four bits below its
// state bit.
const (
	LineOverrun = 1 << 1
	LineParity  = 1 << 2
	LineFraming = 1 << 3
	LineBreak   = 1 << 4

	ModemCTS = 1 << 4
	ModemDSR = 1 << 5
	ModemRI  = 1 << 6
	ModemCD  = 1 << 7
)

// MaxCommand is the maximum length of a command in bytes. The longest useful command is a
// signature.
const MaxCommand = 256

// Event is one item that a Decoder has parsed: data, an option negotiation or a command.
type Event struct {
	Data []byte // valid until the next call to Decode

	Verb   byte // Will, Wont, Do or Dont
	Option byte

	Command bool
	Code    Code
	Value   []byte // valid until the next call to Decode
}

// Decoder parses the bytes of a connection, however they are divided into chunks. The zero value is
// ready for a new connection.
type Decoder struct {
	state   state
	verb    byte
	sub     []byte
	tooLong bool // the command exceeds MaxCommand and is being skipped
	binary  bool // binary mode: the peer does not insert NUL after CR
	cr      bool
}

type state byte

const (
	data state = iota
	command
	option
	sub
	subCommand
)

// Decode parses p, and calls emit for each event.
func (d *Decoder) Decode(p []byte, emit func(Event)) {
	for len(p) > 0 {
		if d.state == data {
			p = d.data(p, emit)
			continue
		}
		d.commandByte(p[0], emit)
		if d.state == data && p[0] == iac && d.verb == iac { // an escaped IAC is a data byte
			emit(Event{Data: p[:1]})
			d.verb, d.cr = 0, false
		}
		p = p[1:]
	}
}

// data emits the data bytes up to the next command, and returns the remaining input.
func (d *Decoder) data(p []byte, emit func(Event)) []byte {
	if d.cr && p[0] == 0 {
		p = p[1:]
	}
	d.cr = false
	n := bytes.IndexByte(p, iac)
	if n < 0 {
		n = len(p)
	}
	if !d.binary {
		if i := bytes.IndexByte(p[:n], '\r'); i >= 0 {
			n, d.cr = i+1, true
		}
	}
	if n > 0 {
		emit(Event{Data: p[:n]})
	}
	if n < len(p) && p[n] == iac && !d.cr {
		d.state = command
		n++
	}
	return p[n:]
}

// commandByte consumes the next byte of a command.
func (d *Decoder) commandByte(b byte, emit func(Event)) {
	switch d.state {
	case command:
		d.state, d.verb = data, b
		switch {
		case b == sb:
			d.state, d.sub, d.tooLong = sub, d.sub[:0], false
		case b >= Will && b <= Dont:
			d.state = option
		}
	case option:
		if b == Binary || b == ComPort {
			d.binary = d.binary && d.verb != Wont || d.verb == Will
		}
		d.state = data
		emit(Event{Verb: d.verb, Option: b})
	case sub:
		if b == iac {
			d.state = subCommand
			return
		}
		d.add(b)
	case subCommand:
		if b == iac {
			d.state = sub
			d.add(b)
			return
		}
		d.state = data // SE, or a protocol violation by the peer
		if b == se && !d.tooLong && len(d.sub) >= 2 && d.sub[0] == ComPort {
			emit(Event{Command: true, Code: Code(d.sub[1]), Value: d.sub[2:]})
		}
	}
}

func (d *Decoder) add(b byte) {
	if d.tooLong = d.tooLong || len(d.sub) == MaxCommand; !d.tooLong {
		d.sub = append(d.sub, b)
	}
}

// AppendData appends p with IAC bytes escaped.
func AppendData(to, p []byte) []byte {
	for {
		n := bytes.IndexByte(p, iac)
		if n < 0 {
			return append(to, p...)
		}
		to = append(append(to, p[:n+1]...), iac)
		p = p[n+1:]
	}
}

// AppendOption appends an option negotiation.
func AppendOption(to []byte, verb, option byte) []byte { return append(to, iac, verb, option) }

// AppendCommand appends a COM port command or reply.
func AppendCommand(to []byte, code Code, value ...byte) []byte {
	to = append(to, iac, sb, ComPort, byte(code))
	return append(AppendData(to, value), iac, se)
}
