package modbus

import (
	"context"
	"errors"
	"fmt"
	"io"
	"log"
	"net"
	"strings"
	"time"

	"github.com/simonvetter/modbus"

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
)

// device is a Modbus connection and the units to poll through it.
type device struct {
	client    *modbus.ModbusClient
	open      bool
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
	return &source.Instance{
		Receive: func(ctx context.Context, to source.Receiver) error {
			return source.RunPoll(ctx, to, source.PollConfig{Every: every, Poll: d.poll, Log: env.Log})
		},
		Close: d.close,
	}, nil
}

func newDevice(s *settings.Source, at settings.Address) (*device, time.Duration, error) {
	serial := strings.HasPrefix(at.Target, "/")
	conf := modbus.ClientConfiguration{
		URL: "tcp://" + at.Target, Logger: log.New(io.Discard, "", 0), Timeout: networkTimeout,
	}
	options := []string{"unit", "every", "timeout", "rtu"}
	var err error
	if serial {
		options = []string{"unit", "every", "timeout", "9600,8n1"}
		err = configureSerial(&conf, &at)
	} else if _, _, e := net.SplitHostPort(at.Target); e != nil {
		conf.URL += ":" + DefaultPort
	}
	if err = errors.Join(err, at.Only(options...)); err != nil {
		return nil, 0, err
	}
	if at.Options.Has("rtu") {
		conf.URL = "rtuovertcp" + strings.TrimPrefix(conf.URL, "tcp")
	}
	if text := at.Options.Get("timeout"); text != "" {
		if conf.Timeout, err = time.ParseDuration(text); err != nil || conf.Timeout <= 0 {
			return nil, 0, fmt.Errorf("timeout must be a time such as 500ms, not %q", text)
		}
	}
	if serial { // the library's timeout includes both transmissions
		conf.Timeout += maxExchangeChars * 12 * time.Second / time.Duration(conf.Speed)
	}
	every, err := source.ParsePollInterval(at.Options.Get("every"))
	if err != nil {
		return nil, 0, err
	}
	d := &device{}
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
	if d.client, err = modbus.NewClient(&conf); err != nil {
		return nil, 0, fmt.Errorf("%q is not the address of a Modbus device: %w", at.Target, err)
	}
	return d, every, nil
}

// configureSerial applies the serial mode in the address options to conf.
func configureSerial(conf *modbus.ClientConfiguration, at *settings.Address) error {
	m, err := source.SerialMode(at, serialport.DefaultMode)
	if err != nil {
		return err
	}
	parity := map[serialport.Parity]uint{
		serialport.None: modbus.PARITY_NONE, serialport.Even: modbus.PARITY_EVEN,
		serialport.Odd: modbus.PARITY_ODD,
	}
	p, ok := parity[m.Parity]
	if !ok || m.Flow != serialport.NoFlow {
		return fmt.Errorf(
			"%s is not a valid mode for Modbus: the parity must be none, even or odd, without flow "+
				"control", m)
	}
	conf.URL, conf.Timeout = "rtu://"+at.Target, lineTimeout
	conf.Speed, conf.DataBits, conf.StopBits = uint(m.Speed), uint(m.Bits), uint(m.Stop)
	conf.Parity = p
	return nil
}

func (d *device) close() error {
	if !d.open {
		return nil
	}
	d.open = false
	return d.client.Close()
}
