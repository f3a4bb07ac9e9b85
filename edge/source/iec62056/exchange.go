package iec62056

import (
	"bytes"
	"errors"
	"fmt"
	"strings"
	"time"
)

const (
	// MaxReadout is the maximum size of a readout in bytes.
	MaxReadout = 64 << 10
	// silence is how long a meter may be silent before the readout fails. The standard allows it 1.5 s
	// to react.
	silence = 3 * time.Second
)

// The control characters.
const (
	stx = 0x02
	etx = 0x03
	ack = 0x06
)

// speeds lists the baud rates that a meter can propose, for the characters 0, 1 and so on.
var speeds = []int{300, 600, 1200, 2400, 4800, 9600, 19200}

// Wire is a connection to a meter.
type Wire interface {
	// Send returns once all bytes have been transmitted.
	Send(data []byte) error
	// Speed changes the baud rate.
	Speed(baud int) error
	// Receive accumulates bytes until done returns true for them. It fails after the given silence.
	Receive(done func(data []byte) bool, silence time.Duration) ([]byte, error)
}

// Value is one value in a readout.
type Value struct {
	Code string // OBIS code as the meter writes it: 1.8.0 or 1-0:1.8.0*255
	Text string // content of the first parentheses, without the unit
	Unit string
}

// Exchange performs a readout, starting at the baud rate first. device is the meter's address, and
// may be empty if it is the only meter on the line.
func Exchange(w Wire, device string, first int) ([]Value, error) {
	if err := errors.Join(w.Speed(first), w.Send([]byte("/?"+device+"!\r\n"))); err != nil {
		return nil, err
	}
	answer, err := w.Receive(func(data []byte) bool { return identification(data) != "" }, silence)
	if err != nil {
		return nil, fmt.Errorf("the meter does not identify itself: %w", err)
	}
	id := identification(answer)
	rest := answer[bytes.Index(answer, []byte(id))+len(id):]
	if speed := id[4]; speed >= '0' && int(speed-'0') < len(speeds) {
		rest = nil
		if err := w.Send([]byte{ack, '0', speed, '0', '\r', '\n'}); err != nil {
			return nil, err
		}
		if err := w.Speed(speeds[speed-'0']); err != nil {
			return nil, err
		}
	} else if speed >= 'A' && speed <= 'F' {
		// in mode B, the meter switches without an acknowledgement
		if err := w.Speed(speeds[speed-'A'+1]); err != nil {
			return nil, err
		}
	}
	data, err := w.Receive(func(more []byte) bool {
		if len(rest) > 0 {
			more = append(rest[:len(rest):len(rest)], more...)
		}
		_, complete := dataBlock(more)
		return complete
	}, silence)
	if err != nil {
		return nil, fmt.Errorf("the data of the meter ends early: %w", err)
	}
	return parseReadout(append(rest, data...))
}

// identification returns the meter's identification line, or "" if it is not complete. It skips the
// echo of the request that optical heads produce.
func identification(data []byte) string {
	for line := range strings.Lines(string(data)) {
		at := strings.IndexByte(line, '/')
		if at < 0 || !strings.HasSuffix(line, "\n") {
			continue
		}
		if line = line[at:]; len(line) >= len("/ISK5\r\n") && line[1] != '?' {
			return line
		}
	}
	return ""
}

// dataBlock returns the bytes after STX, up to and including the block check character.
func dataBlock(data []byte) (text []byte, complete bool) {
	from := bytes.IndexByte(data, stx)
	if from < 0 {
		return nil, false
	}
	text = data[from+1:]
	to := bytes.IndexByte(text, etx)
	if to < 0 || to+1 == len(text) {
		return nil, false
	}
	return text[:to+2], true
}

// parseReadout verifies the block check character, and parses the values.
func parseReadout(data []byte) (values []Value, err error) {
	text, complete := dataBlock(data)
	if !complete {
		return nil, errors.New("the data of the meter has no end")
	}
	sum := byte(0)
	for _, b := range text[:len(text)-1] {
		sum ^= b
	}
	if got := text[len(text)-1]; got != sum {
		return nil, fmt.Errorf("the data was corrupted on the line: its check character is %#02x, not "+
			"%#02x", got, sum)
	}
	for line := range strings.Lines(string(text[:len(text)-2])) {
		line = strings.TrimRight(line, "\r\n")
		for line != "" && line != "!" {
			code, rest, ok := strings.Cut(line, "(")
			inner, more, closed := strings.Cut(rest, ")")
			if !ok || !closed {
				return nil, fmt.Errorf("the meter sent %.40q, which is not a value", line)
			}
			value, unit, _ := strings.Cut(inner, "*")
			if code != "" { // further values of the same code have no code before them
				values = append(values, Value{code, value, unit})
			}
			line = more
		}
	}
	return values, nil
}

// matches reports whether the value has the given OBIS code, which may omit the medium and channel
// prefix and the suffix *255.
func (v *Value) matches(code string) bool {
	if v.Code == code {
		return true
	}
	_, short, found := strings.Cut(v.Code, ":")
	if !found {
		short = v.Code
	}
	return strings.TrimSuffix(short, "*255") == code
}
