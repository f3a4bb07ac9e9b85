package serialserver

import (
	"context"
	"encoding/binary"
	"errors"
	"io"
	"net"
	"slices"
	"time"

	"weir/edge/serialport"
	"weir/edge/settings"
)

const (
	// DefaultTimeout is how long a Modbus device has to answer.
	DefaultTimeout = time.Second
	// broadcast is the unit that all devices obey and none answers.
	broadcast = 0
	// maxPDU is how long a request or an answer is without its frame.
	maxPDU     = 253
	mbapHeader = 7

	noPath     = 0x0A // exceptions of gateways
	noAnswer   = 0x0B
	exceptions = 0x80
)

// gateway takes requests by Modbus TCP and asks devices by Modbus RTU, one after the other.
type gateway struct {
	server
	units   []bool // that may be asked; nil: all
	timeout time.Duration
}

func parseModbus(at settings.Address, o *settings.SetQuery) Mode {
	if at.Target == "" {
		at.Target = "502"
	}
	g := &gateway{timeout: o.Duration("timeout", DefaultTimeout)}
	g.server = server{
		address: listenAt(at, o), kind: "modbus", talk: g.talkTo,
		clients: o.Number("clients", DefaultClients, 1, MaxClients), kick: o.Yes("kick"),
		idle: o.Duration("idle", 0), alive: o.Duration("keepalive", DefaultKeepalive),
		allow: o.Allowed(), packets: serialport.Options{Own: true, Quiet: serialport.AtOnce},
	}
	units, err := settings.Units(o.Text("units"))
	if err != nil {
		o.Fail("%w", err)
	}
	for _, unit := range units {
		if g.units == nil {
			g.units = make([]bool, 256)
		}
		g.units[unit] = true
	}
	return g
}

func (g *gateway) talkTo(
	ctx context.Context, conn net.Conn, l *serialport.Line, c *serialport.Client,
) error {
	for frame := make([]byte, mbapHeader+maxPDU); ; {
		if _, err := io.ReadFull(conn, frame[:mbapHeader]); err != nil {
			if errors.Is(err, io.EOF) {
				return nil
			}
			return err
		}
		length := int(binary.BigEndian.Uint16(frame[4:])) // of the unit and what follows
		if binary.BigEndian.Uint16(frame[2:]) != 0 || length < 2 || length > maxPDU+1 {
			return errors.New("what it sends is no Modbus TCP")
		}
		request := frame[mbapHeader-1 : mbapHeader-1+length]
		if _, err := io.ReadFull(conn, request[1:]); err != nil {
			return err
		}
		answer, err := g.ask(ctx, l, c, request)
		if err != nil {
			return err
		}
		if answer == nil {
			continue
		}
		binary.BigEndian.PutUint16(frame[4:], uint16(len(answer)))
		if _, err := conn.Write(append(slices.Clone(frame[:mbapHeader-1]), answer...)); err != nil {
			return err
		}
	}
}

// ask sends a request, a unit and what it is to do, and returns the answer in the same form.
func (g *gateway) ask(
	ctx context.Context, l *serialport.Line, c *serialport.Client, request []byte,
) ([]byte, error) {
	unit, function := request[0], request[1]
	if g.units != nil && !g.units[unit] {
		return []byte{unit, function | exceptions, noPath}, nil
	}
	if err := drop(ctx, c); err != nil {
		return nil, err
	}
	_, err := c.Write(binary.LittleEndian.AppendUint16(slices.Clone(request), crc(request)))
	if errors.Is(err, serialport.ErrAbsent) || errors.Is(err, serialport.ErrListens) {
		return []byte{unit, function | exceptions, noPath}, nil
	}
	if err != nil || unit == broadcast {
		return nil, err
	}
	// The characters of the request and of the longest answer are still to come.
	wait := g.timeout + time.Duration(len(request)+maxPDU)*l.Mode().Char()
	waiting, cancel := context.WithTimeout(ctx, wait)
	defer cancel()
	var got []byte
	for {
		p, err := c.Next(waiting)
		if err != nil && ctx.Err() == nil && waiting.Err() != nil {
			return []byte{unit, function | exceptions, noAnswer}, nil
		}
		if err != nil {
			return nil, err
		}
		got = append(got, p.Data...)
		if answer := answerIn(got, unit, function); answer != nil {
			c.Release()
			return answer, nil
		}
		if len(got) > 2*(maxPDU+3) {
			got = got[len(got)-(maxPDU+3):] // noise before the answer
		}
	}
}

// drop passes over what a device has sent too late.
func drop(ctx context.Context, c *serialport.Client) error {
	over, cancel := context.WithCancel(ctx)
	cancel()
	for {
		if _, err := c.Next(over); errors.Is(err, context.Canceled) {
			return ctx.Err()
		} else if err != nil {
			return err
		}
	}
}

// answerIn finds the answer of a device behind whatever else the line has brought, such as the echo
// of the request.
func answerIn(got []byte, unit, function byte) []byte {
	for ; len(got) >= 5; got = got[1:] {
		if got[0] != unit || got[1]&^exceptions != function {
			continue
		}
		if n := answerLength(got); n > 0 {
			if len(got) >= n && right(got[:n]) {
				return got[:n-2]
			}
			continue
		}
		if right(got) { // a function of its maker: all there is
			return got[:len(got)-2]
		}
	}
	return nil
}

// answerLength is how long an answer is with its checksum, 0 if its function does not say.
func answerLength(got []byte) int {
	switch function := got[1]; {
	case function&exceptions != 0:
		return 5
	case function <= 4 || function == 0x0C || function == 0x11 || function == 0x14 ||
		function == 0x15 || function == 0x17:
		return 3 + int(got[2]) + 2
	case function == 5 || function == 6 || function == 8 || function == 0x0B || function == 0x0F ||
		function == 0x10:
		return 8
	case function == 0x16:
		return 10
	}
	return 0
}

func right(frame []byte) bool {
	n := len(frame) - 2
	return binary.LittleEndian.Uint16(frame[n:]) == crc(frame[:n])
}

// crc is the checksum of Modbus RTU.
func crc(data []byte) uint16 {
	sum := uint16(0xFFFF)
	for _, b := range data {
		sum ^= uint16(b)
		for range 8 {
			odd := sum & 1
			if sum >>= 1; odd != 0 {
				sum ^= 0xA001
			}
		}
	}
	return sum
}
