package serialserver

import (
	"cmp"
	"context"
	"encoding/binary"
	"errors"
	"io"
	"slices"
	"sync"
	"time"

	"weir/edge/rtu"
	"weir/edge/serialport"
	"weir/edge/settings"
)

const (
	// DefaultTimeout is the default response timeout for a Modbus device.
	DefaultTimeout = time.Second
	// broadcast is the unit ID that addresses all devices. None of them responds.
	broadcast  = 0
	mbapHeader = 7

	noPath     = 0x0A // gateway exception codes
	noResponse = 0x0B
)

// modbusBridge accepts Modbus TCP requests, and forwards them one at a time as Modbus RTU.
type modbusBridge struct {
	server
	units   []bool // allowed unit IDs; nil allows all
	timeout time.Duration
	late    time.Duration

	mu     sync.Mutex
	master rtu.Master // shared, so that no client gets the late response to another one
}

func parseModbus(at settings.Address, o *settings.OptionReader) Endpoint {
	at.Target = cmp.Or(at.Target, "502")
	g := &modbusBridge{
		timeout: o.Duration("timeout", DefaultTimeout), late: o.Duration("late", rtu.DefaultLate),
	}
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
	ctx context.Context, conn io.ReadWriter, l *serialport.Line, c *serialport.Client,
) error {
	for frame := make([]byte, mbapHeader+rtu.MaxPDU); ; {
		if _, err := io.ReadFull(conn, frame[:mbapHeader]); err != nil {
			if errors.Is(err, io.EOF) {
				return nil
			}
			return err
		}
		length := int(binary.BigEndian.Uint16(frame[4:])) // includes the unit ID
		if binary.BigEndian.Uint16(frame[2:]) != 0 || length < 2 || length > rtu.MaxPDU+1 {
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
		return []byte{unit, function | rtu.Exception, noPath}, nil
	}
	g.mu.Lock()
	defer g.mu.Unlock()
	var response []byte
	var err error
	if unit == broadcast {
		_, err = c.Write(rtu.Frame(request))
	} else {
		// Allow for the transmission of the request and of the longest possible response.
		wait := g.timeout + time.Duration(len(request)+rtu.MaxPDU)*l.Mode().Char()
		response, err = g.master.Exchange(ctx, modbusLine{c}, rtu.Timing{Timeout: wait, Late: g.late},
			request)
		if err == nil {
			c.Release()
		}
	}
	switch {
	case errors.Is(err, serialport.ErrDisconnected) || errors.Is(err, serialport.ErrReadOnly):
		return []byte{unit, function | rtu.Exception, noPath}, nil
	case errors.Is(err, rtu.ErrNoResponse):
		return []byte{unit, function | rtu.Exception, noResponse}, nil
	}
	return response, err
}

// modbusLine implements rtu.Line.
type modbusLine struct{ client *serialport.Client }

func (l modbusLine) Write(frame []byte) error {
	_, err := l.client.Write(frame)
	return err
}

func (l modbusLine) Read(ctx context.Context) ([]byte, error) {
	p, err := l.client.Next(ctx)
	return p.Data, err
}
