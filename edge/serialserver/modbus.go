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
	// DefaultTimeout is the default response timeout for a Modbus device.
	DefaultTimeout = time.Second
	// broadcast is the unit ID that addresses all devices. None of them responds.
	broadcast = 0
	// maxPDU is the maximum size of a request or response without its framing.
	maxPDU     = 253
	mbapHeader = 7

	noPath     = 0x0A // gateway exception codes
	noResponse = 0x0B
	exceptions = 0x80
)

// modbusBridge accepts Modbus TCP requests, and forwards them one at a time as Modbus RTU.
type modbusBridge struct {
	server
	units   []bool // allowed unit IDs; nil allows all
	timeout time.Duration
}

func parseModbus(at settings.Address, o *settings.OptionReader) Endpoint {
	if at.Target == "" {
		at.Target = "502"
	}
	g := &modbusBridge{timeout: o.Duration("timeout", DefaultTimeout)}
	g.server = server{
		address: listenAt(at, o), kind: "modbus", handle: g.handleConn,
		clients: o.Number("clients", DefaultClients, 1, MaxClients), kick: o.Bool("kick"),
		idle: o.Duration("idle", 0), alive: o.Duration("keepalive", DefaultKeepalive),
		allow: o.Allowed(), packets: serialport.Options{OwnResponses: true, Quiet: serialport.Immediate},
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

func (g *modbusBridge) handleConn(
	ctx context.Context, conn net.Conn, l *serialport.Line, c *serialport.Client,
) error {
	for frame := make([]byte, mbapHeader+maxPDU); ; {
		if _, err := io.ReadFull(conn, frame[:mbapHeader]); err != nil {
			if errors.Is(err, io.EOF) {
				return nil
			}
			return err
		}
		length := int(binary.BigEndian.Uint16(frame[4:])) // includes the unit ID
		if binary.BigEndian.Uint16(frame[2:]) != 0 || length < 2 || length > maxPDU+1 {
			return errors.New("the client does not speak Modbus TCP")
		}
		request := frame[mbapHeader-1 : mbapHeader-1+length]
		if _, err := io.ReadFull(conn, request[1:]); err != nil {
			return err
		}
		response, err := g.forward(ctx, l, c, request)
		if err != nil {
			return err
		}
		if response == nil {
			continue
		}
		binary.BigEndian.PutUint16(frame[4:], uint16(len(response)))
		if _, err := conn.Write(append(slices.Clone(frame[:mbapHeader-1]), response...)); err != nil {
			return err
		}
	}
}

// forward sends a request, which consists of a unit ID and a PDU, and returns the response in the
// same form. It returns nil for a broadcast.
func (g *modbusBridge) forward(
	ctx context.Context, l *serialport.Line, c *serialport.Client, request []byte,
) ([]byte, error) {
	unit, function := request[0], request[1]
	if g.units != nil && !g.units[unit] {
		return []byte{unit, function | exceptions, noPath}, nil
	}
	if err := discardStale(ctx, c); err != nil {
		return nil, err
	}
	_, err := c.Write(binary.LittleEndian.AppendUint16(slices.Clone(request), crc(request)))
	if errors.Is(err, serialport.ErrDisconnected) || errors.Is(err, serialport.ErrReadOnly) {
		return []byte{unit, function | exceptions, noPath}, nil
	}
	if err != nil || unit == broadcast {
		return nil, err
	}
	// Allow for the transmission of the request and of the longest possible response.
	wait := g.timeout + time.Duration(len(request)+maxPDU)*l.Mode().Char()
	waiting, cancel := context.WithTimeout(ctx, wait)
	defer cancel()
	var got []byte
	for {
		p, err := c.Next(waiting)
		if err != nil && ctx.Err() == nil && waiting.Err() != nil {
			return []byte{unit, function | exceptions, noResponse}, nil
		}
		if err != nil {
			return nil, err
		}
		got = append(got, p.Data...)
		if response := findResponse(got, unit, function); response != nil {
			c.Release()
			return response, nil
		}
		if len(got) > 2*(maxPDU+3) {
			got = got[len(got)-(maxPDU+3):] // discard noise that precedes the response
		}
	}
}

// discardStale discards buffered input, such as a late response to an earlier request.
func discardStale(ctx context.Context, c *serialport.Client) error {
	cancelled, cancel := context.WithCancel(ctx)
	cancel()
	for {
		if _, err := c.Next(cancelled); errors.Is(err, context.Canceled) {
			return ctx.Err()
		} else if err != nil {
			return err
		}
	}
}

// findResponse finds a device's response after any other bytes, such as an echo of the request, and
// returns it without its CRC.
func findResponse(got []byte, unit, function byte) []byte {
	for ; len(got) >= 5; got = got[1:] {
		if got[0] != unit || got[1]&^exceptions != function {
			continue
		}
		if n := responseLength(got); n > 0 {
			if len(got) >= n && validCRC(got[:n]) {
				return got[:n-2]
			}
			continue
		}
		if validCRC(got) { // unknown length, as for a vendor function: use all the bytes
			return got[:len(got)-2]
		}
	}
	return nil
}

// responseLength returns the length of a response including its CRC, or 0 if the function code does
// not determine it.
func responseLength(got []byte) int {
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

func validCRC(frame []byte) bool {
	n := len(frame) - 2
	return binary.LittleEndian.Uint16(frame[n:]) == crc(frame[:n])
}

// crc computes the CRC-16 of Modbus RTU.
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
