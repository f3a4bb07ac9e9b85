package serialserver

import (
	"context"
	"fmt"
	"net"
	"sync"
	"time"

	"weir/edge/serialport"
	"weir/edge/settings"
	"weir/internal/backoff"
)

// Config is what modes serve.
type Config struct {
	Line *serialport.Line
	Name string // of the source
	Dir  string // keeps what waits for hosts when the gateway ends; empty: it is lost
	Log  func(format string, args ...any)

	listening func(kind string, at net.Addr) // of tests, which take any port
}

func (c *Config) listens(kind string, at net.Addr) {
	if c.listening != nil {
		c.listening(kind, at)
	}
}

// Mode is a way to use a line.
type Mode interface {
	// run serves until ctx ends or something fails.
	run(ctx context.Context, cfg *Config) error
}

// Modes are what an address list asks for.
type Modes []addressed

type addressed struct {
	Mode
	address string
}

var kinds = map[string]func(at settings.Address, o *settings.SetQuery) Mode{
	"tcp":     parseTCP,
	"rfc2217": parseRFC2217,
	"pty":     parsePTY,
	"udp":     parseUDP,
	"connect": parseConnect,
	"pair":    parsePair,
	"modbus":  parseModbus,
}

// Parse reads the addresses of Source.Serve. It opens nothing.
func Parse(addresses []string) (Modes, error) {
	var all Modes
	for _, text := range addresses {
		at, err := settings.Parse(text)
		if err != nil {
			return nil, err
		}
		parse := kinds[at.Kind]
		if parse == nil {
			return nil, fmt.Errorf("serve %q: a line is served by tcp, rfc2217, pty, udp, connect, pair "+
				"or modbus", text)
		}
		o := settings.QueryOf(at)
		mode := parse(at, o)
		if err := o.End(); err != nil {
			return nil, fmt.Errorf("serve %q: %w", text, err)
		}
		all = append(all, addressed{mode, text})
	}
	return all, nil
}

// steady is how long a mode has to run before it is tried again at once.
const steady = 10 * time.Second

// Run serves until ctx ends.
func (m Modes) Run(ctx context.Context, cfg Config) {
	var running sync.WaitGroup
	for _, mode := range m {
		running.Go(func() {
			wait, last := backoff.New(), ""
			for ctx.Err() == nil {
				began := time.Now()
				err := mode.run(ctx, &cfg)
				if ctx.Err() != nil {
					return
				}
				if time.Since(began) > steady {
					wait.Reset()
					last = ""
				}
				if err != nil && err.Error() != last {
					last = err.Error()
					cfg.Log("%s: %v: trying again", mode.address, err)
				}
				_ = wait.Wait(ctx) // the loop sees that it has ended
			}
		})
	}
	running.Wait()
}

// listenAt is an address to listen at: this machine alone unless it says otherwise, because serial
// lines know no passwords.
func listenAt(at settings.Address, o *settings.SetQuery) string {
	address, err := at.Listen()
	if err != nil {
		o.Fail("%w", err)
	}
	return address
}

// packets are the options by which a client gets what the device sends.
func packets(o *settings.SetQuery, most int) (p serialport.Options) {
	p.Most = o.Number("size", most, 1, serialport.MaxPacket)
	if text := o.Text("gap"); text == "0" {
		p.Quiet = serialport.AtOnce
	} else {
		p.Quiet = o.Duration("gap", 0)
	}
	if end := o.Text("end"); len(end) > 1 {
		o.Fail("end=%q: it is one character, such as %%0D", end)
	} else if end != "" {
		p.End, p.HasEnd = end[0], true
	}
	switch answers := o.Text("answers"); answers {
	case "", "all":
	case "own":
		p.Own = true
	default:
		o.Fail("answers=%s: it is all or own", answers)
	}
	return p
}
