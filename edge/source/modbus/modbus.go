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
	// DefaultPort is that of Modbus over TCP.
	DefaultPort = "502"
	// networkTimeout is how long an answer may take by a network: behind a gateway, requests of others
	// come first, and one to a device that is not there takes more than a second.
	networkTimeout = 3 * time.Second
	lineTimeout    = 300 * time.Millisecond
	// longest is how many characters a request and its answer have at most.
	longest = 8 + 5 + 2*MaxWords
)

// device is what is asked.
type device struct {
	client    *modbus.ModbusClient
	open      bool
	units     []uint8
	registers []register
	plan      []request
	split     bool      // no request reads over a hole
	silent    [256]bool // units that did not answer when they were asked last
}

// Open implements source.Open.
func Open(
	_ context.Context, s *settings.Source, at settings.Address, env source.Env,
) (*source.Opened, error) {
	d, every, err := newDevice(s, at)
	if err != nil {
		return nil, err
	}
	return &source.Opened{
		Receive: func(ctx context.Context, to source.Receiver) error {
			return source.RunPoll(ctx, to, source.PollConfig{Every: every, Poll: d.ask, Log: env.Log})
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
		err = onLine(&conf, &at)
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
	if serial { // the library counts from the first character of the request to the last of the answer
		conf.Timeout += longest * 12 * time.Second / time.Duration(conf.Speed)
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
	if d.registers, err = read(s.Registers); err != nil {
		return nil, 0, err
	}
	d.plan = plan(d.registers, maxHole)
	if d.client, err = modbus.NewClient(&conf); err != nil {
		return nil, 0, fmt.Errorf("%q is no address of a Modbus device: %w", at.Target, err)
	}
	return d, every, nil
}

// onLine takes the mode of a serial line from the options.
func onLine(conf *modbus.ClientConfiguration, at *settings.Address) error {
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
		return fmt.Errorf("%s is no mode of Modbus: its parity is none, even or odd, without flow "+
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
