package serialport

import (
	"fmt"
	"strconv"
	"strings"
	"time"
)

// Parity is the kind of parity bit in each character.
type Parity byte

// The parities, named by their letter in a format such as 8n1.
const (
	None  Parity = 'n'
	Odd   Parity = 'o'
	Even  Parity = 'e'
	Mark  Parity = 'm'
	Space Parity = 's'
)

// Flow is a kind of flow control.
type Flow string

// The kinds of flow control.
const (
	NoFlow  Flow = ""
	RTSCTS  Flow = "rtscts"
	XONXOFF Flow = "xonxoff"
)

// The range of accepted speeds in baud. A port's driver may support fewer.
const (
	MinSpeed = 50
	MaxSpeed = 4_000_000
)

// Mode is the speed, character format and flow control of a line.
type Mode struct {
	Speed  int // baud
	Bits   int // 5 to 8
	Parity Parity
	Stop   int // stop bits, 1 or 2
	Flow   Flow
}

// DefaultMode is 9600,8n1.
var DefaultMode = Mode{Speed: 9600, Bits: 8, Parity: None, Stop: 1}

// ParseMode parses a mode such as 9600, 9600,7e1 or 115200,8n1,rtscts.
func ParseMode(text string) (Mode, error) {
	m := DefaultMode
	speed, rest, more := strings.Cut(strings.ToLower(text), ",")
	frame, flow, _ := strings.Cut(rest, ",")
	var err error
	if m.Speed, err = strconv.Atoi(speed); err != nil {
		return m, fmt.Errorf("%q is not a valid serial speed and format: write it as 9600,8n1", text)
	}
	if more {
		if len(frame) != 3 {
			return m,
				fmt.Errorf("%q is not a valid character format: write data bits, parity and stop bits "+
					"as 8n1 or 7e1", frame)
		}
		m.Bits, m.Parity, m.Stop = int(frame[0]-'0'), Parity(frame[1]), int(frame[2]-'0')
		m.Flow = Flow(flow)
	}
	return m, m.Check()
}

// Check returns an error if the mode is invalid.
func (m Mode) Check() error {
	switch {
	case m.Speed < MinSpeed || m.Speed > MaxSpeed:
		return fmt.Errorf("a speed of %d baud: it must be from %d to %d", m.Speed, MinSpeed, MaxSpeed)
	case m.Bits < 5 || m.Bits > 8:
		return fmt.Errorf("%d data bits: it must be from 5 to 8", m.Bits)
	case !strings.Contains("noems", string(rune(m.Parity))):
		return fmt.Errorf("parity %q: it must be n, o, e, m or s (none, odd, even, mark, space)",
			m.Parity)
	case m.Stop != 1 && m.Stop != 2:
		return fmt.Errorf("%d stop bits: it must be 1 or 2", m.Stop)
	case m.Flow != NoFlow && m.Flow != RTSCTS && m.Flow != XONXOFF:
		return fmt.Errorf("flow control %q: it must be rtscts or xonxoff, or omitted", m.Flow)
	}
	return nil
}

func (m Mode) String() string {
	text := fmt.Sprintf("%d,%d%c%d", m.Speed, m.Bits, m.Parity, m.Stop)
	if m.Flow != NoFlow {
		text += "," + string(m.Flow)
	}
	return text
}

// Char returns the transmission time of one character, including its start, parity and stop bits.
func (m Mode) Char() time.Duration {
	bits := 1 + m.Bits + m.Stop
	if m.Parity != None {
		bits++
	}
	return time.Duration(bits) * time.Second / time.Duration(m.Speed)
}
