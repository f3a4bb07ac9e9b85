package modbus

import (
	"context"
	"errors"
	"fmt"
	"net"
	"strconv"
	"strings"
	"time"

	"weir/edge/rtu"
	"weir/edge/serialport"
	"weir/edge/settings"
	"weir/edge/source"
)

const (
	// DefaultPort is the standard port of Modbus TCP.
	DefaultPort = "502"
	// networkTimeout is the default response timeout over TCP. A Modbus gateway may first serve other
	// clients' requests, and one to an absent device takes more than a second.
	networkTimeout = 3 * time.Second
	lineTimeout    = 300 * time.Millisecond
	// maxExchangeChars is the maximum combined length of a request and its response, in characters.
	maxExchangeChars = 8 + 5 + 2*MaxWords
	// minSilence is the pause between frames that the specification sets for fast lines.
	minSilence = 1750 * time.Microsecond
)

// device is a Modbus endpoint and the units to poll through it.
type device struct {
	endpoint
	timing    rtu.Timing
	link      *link // set while the source runs
	units     []uint8
	registers []register
	plan      []request
	split     bool      // requests no longer read across holes
	silent    [256]bool // units that did not respond to their last poll
}

// Open implements source.Open.
func Open(
	_ context.Context, s *settings.Source, at settings.Address, env source.Env,
) (*source.Instance, error) {
	d, every, err := newDevice(s, at)
	if err != nil {
		return nil, err
	}
	receive := func(ctx context.Context, to source.Receiver) (err error) {
		if d.link, err = acquireLink(d.endpoint); err != nil {
			return err
		}
		defer d.link.release()
		return source.RunPoll(ctx, to, source.PollConfig{Every: every, Poll: d.poll, Log: env.Log})
	}
	return &source.Instance{Receive: receive, Lossy: true, Noisy: true}, nil
}

func newDevice(s *settings.Source, at settings.Address) (*device, time.Duration, error) {
	d := &device{timing: rtu.Timing{Timeout: networkTimeout, Late: rtu.DefaultLate}}
	var err error
	if strings.HasPrefix(at.Target, "/") || strings.HasPrefix(at.Target, ".") {
		err = d.parseSerial(&at)
	} else {
		err = d.parseNetwork(&at)
	}
	if err != nil {
		return nil, 0, err
	}
	for name, to := range map[string]*time.Duration{
		"timeout": &d.timing.Timeout, "late": &d.timing.Late,
	} {
		if text := at.Options.Get(name); text != "" {
			if *to, err = time.ParseDuration(text); err != nil || *to <= 0 {
				return nil, 0, fmt.Errorf("%s must be a time such as 500ms, not %q", name, text)
			}
		}
	}
	if d.serial() {
		d.timing.Timeout += maxExchangeChars * d.mode.Char()
	}
	every, err := source.ParsePollInterval(at.Options.Get("every"))
	if err != nil {
		return nil, 0, err
	}
	if d.units, err = settings.Units(at.Options.Get("unit")); err != nil {
		return nil, 0, err
	}
	if d.units == nil {
		d.units = []uint8{1}
	}
	if d.registers, err = parseRegisters(s.Registers); err != nil {
		return nil, 0, err
	}
	d.plan = plan(d.registers, maxHole)
	return d, every, d.checkNames()
}

// checkNames refuses two values for one column, of which a row could keep only one.
func (d *device) checkNames() error {
	taken := map[string]bool{"unit": len(d.units) > 1}
	for _, r := range d.registers {
		if taken[r.Name] {
			return fmt.Errorf("register %q: another register or the unit ID fills this column", r.Name)
		}
		taken[r.Name] = true
	}
	return nil
}

func (d *device) parseSerial(at *settings.Address) error {
	m, err := source.SerialMode(at, serialport.DefaultMode)
	if err == nil && (m.Parity == serialport.Mark || m.Parity == serialport.Space ||
		m.Flow != serialport.NoFlow) {
		err = fmt.Errorf("%s is not a valid mode for Modbus: the parity must be none, even or odd, "+
			"without flow control", m)
	}
	if err != nil {
		return err
	}
	d.endpoint = endpoint{address: at.Target, mode: m, rtu: true}
	d.timing.Timeout, d.timing.Silence = lineTimeout, max(minSilence, 7*m.Char()/2)
	return at.Only("unit", "every", "timeout", "late", "9600,8n1")
}

func (d *device) parseNetwork(at *settings.Address) (err error) {
	d.endpoint = endpoint{address: at.Target, rtu: at.Options.Has("rtu")}
	host, port, bare := net.SplitHostPort(at.Target)
	if bare != nil {
		host, port = strings.Trim(at.Target, "[]"), DefaultPort
		d.address = net.JoinHostPort(host, port)
	}
	if _, bad := strconv.ParseUint(port, 10, 16); bad != nil || host == "" && bare != nil {
		err = fmt.Errorf("%q is not the address of a Modbus device: write it as modbus:10.0.0.5:502 "+
			"or modbus:/dev/ttyUSB0", at.Target)
	}
	return errors.Join(err, at.Only("unit", "every", "timeout", "late", "rtu"), at.Switch("rtu"))
}
