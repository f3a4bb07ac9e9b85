package iec62056

import (
	"context"
	"errors"
	"fmt"
	"net"
	"slices"
	"strings"

	"weir/edge/rfc2217"
	"weir/edge/serialport"
	"weir/edge/settings"
	"weir/edge/source"
)

// maxAttempts is the number of readouts tried before a poll counts as missed. Ambient light can
// disturb an optical head.
const maxAttempts = 2

// initialMode is the mode in which a meter expects the first request.
var initialMode = serialport.Mode{Speed: 300, Bits: 7, Parity: serialport.Even, Stop: 1}

// meter is a meter to be polled.
type meter struct {
	open      func(ctx context.Context) (serialport.Port, error)
	mode      serialport.Mode
	device    string
	registers []settings.Register
	log       func(format string, args ...any)
	missing   string // codes that the meter lacks, as last logged
}

// Open implements source.Open.
func Open(
	_ context.Context, s *settings.Source, at settings.Address, env source.Env,
) (*source.Instance, error) {
	m := &meter{registers: s.Registers, log: env.Log, device: at.Options.Get("device")}
	var err error
	if m.mode, err = source.SerialMode(&at, initialMode); err != nil {
		return nil, err
	}
	if err := at.Only("every", "device", "300,7e1"); err != nil {
		return nil, err
	}
	every, err := source.ParsePollInterval(at.Options.Get("every"))
	if err != nil {
		return nil, err
	}
	if len(m.device) > 32 || strings.ContainsAny(m.device, "!/\r\n") {
		return nil, fmt.Errorf("device must be the number of a meter, up to 32 characters, not %q",
			m.device)
	}
	if len(s.Registers) == 0 {
		return nil, errors.New(`iec62056 needs registers, such as registers = [{name = "kwh", ` +
			`code = "1.8.0"}]`)
	}
	for _, r := range s.Registers {
		if r.Name == "" || r.Code == "" {
			return nil, fmt.Errorf("register %q needs the name of its column and a code such as "+
				"1.8.0", r.Name+r.Code)
		}
	}
	m.open = func(context.Context) (serialport.Port, error) {
		return serialport.OpenTTY(at.Target, m.mode, serialport.TTYOptions{})
	}
	if !strings.HasPrefix(at.Target, "/") {
		if _, _, err := net.SplitHostPort(at.Target); err != nil {
			return nil, fmt.Errorf("%q is not a port: write it as iec62056:/dev/ttyUSB0, or "+
				"iec62056:10.0.0.7:4002 for one that is served by RFC 2217", at.Target)
		}
		m.open = func(ctx context.Context) (serialport.Port,
			error,
		) {
			return rfc2217.Dial(ctx, at.Target)
		}
	}
	receive := func(ctx context.Context, to source.Receiver) error {
		return source.RunPoll(ctx, to, source.PollConfig{Every: every, Poll: m.poll, Log: env.Log})
	}
	return &source.Instance{Receive: receive, Lossy: true, Noisy: true}, nil
}

// poll performs a readout. The port is open only for its duration.
func (m *meter) poll(ctx context.Context) ([][]byte, error) {
	port, err := m.open(ctx)
	if err != nil {
		return nil, err
	}
	w := newWire(port, m.mode)
	defer context.AfterFunc(ctx, func() { _ = port.Close() })()
	defer func() { _ = w.close() }()
	var values []Value
	for range maxAttempts {
		if values, err = Exchange(w, m.device, m.mode.Speed); err == nil || ctx.Err() != nil {
			break
		}
	}
	if err != nil {
		return nil, err
	}
	body, err := m.pick(values)
	return [][]byte{body}, err
}

// pick builds a JSON record of the configured registers from a readout.
func (m *meter) pick(values []Value) ([]byte, error) {
	var o source.Object
	var missing []string
	for _, r := range m.registers {
		i := slices.IndexFunc(values, func(v Value) bool { return v.matches(r.Code) })
		switch {
		case i < 0:
			missing = append(missing, r.Code)
			o.Number(r.Name, "")
		case r.Scale != 0:
			o.Text(r.Name, fmt.Sprintf("%se%d", values[i].Text, r.Scale))
		default:
			o.Text(r.Name, values[i].Text)
		}
	}
	if len(missing) == len(m.registers) {
		codes := make([]string, len(values))
		for i, v := range values {
			codes[i] = v.Code
		}
		return nil, fmt.Errorf("the meter has none of the codes %s: it has %.400s",
			strings.Join(missing, ", "), strings.Join(codes, ", "))
	}
	if text := strings.Join(missing, ", "); text != m.missing {
		if m.missing = text; text != "" {
			m.log("the meter has no value for %s: the column is NULL", text)
		}
	}
	return o.Bytes(), nil
}
