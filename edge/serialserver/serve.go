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

// Config holds the line that endpoints serve, and their environment.
type Config struct {
	Line *serialport.Line
	Name string // name of the source
	Dir  string // stores backlogs across restarts; if empty, they are lost
	Log  func(format string, args ...any)

	listening func(kind string, at net.Addr) // hook for tests that listen on port 0
}

func (c *Config) listens(kind string, at net.Addr) {
	if c.listening != nil {
		c.listening(kind, at)
	}
}

// Endpoint is one way of accessing a line.
type Endpoint interface {
	// run serves until ctx is done or an error occurs.
	run(ctx context.Context, cfg *Config) error
}

// Endpoints is a parsed list of serve addresses.
type Endpoints []namedEndpoint

type namedEndpoint struct {
	Endpoint
	address string
}

var kinds = map[string]func(at settings.Address, o *settings.OptionReader) Endpoint{
	"tcp":     parseTCP,
	"rfc2217": parseRFC2217,
	"pty":     parsePTY,
	"udp":     parseUDP,
	"connect": parseConnect,
	"pair":    parsePair,
	"modbus":  parseModbus,
}

// Parse parses the addresses in a source's serve setting. It opens nothing.
func Parse(addresses []string) (Endpoints, error) {
	var all Endpoints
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
		o := settings.NewOptionReader(at)
		endpoint := parse(at, o)
		if err := o.End(); err != nil {
			return nil, fmt.Errorf("serve %q: %w", text, err)
		}
		all = append(all, namedEndpoint{endpoint, text})
	}
	return all, nil
}

// stableAfter is how long an endpoint must run for its backoff to be reset.
const stableAfter = 10 * time.Second

// Run serves all endpoints until ctx is done, and restarts those that fail.
func (m Endpoints) Run(ctx context.Context, cfg Config) {
	var running sync.WaitGroup
	for _, endpoint := range m {
		running.Go(func() {
			wait, last := backoff.New(), ""
			for ctx.Err() == nil {
				began := time.Now()
				err := endpoint.run(ctx, &cfg)
				if ctx.Err() != nil {
					return
				}
				if time.Since(began) > stableAfter {
					wait.Reset()
					last = ""
				}
				if err != nil && err.Error() != last {
					last = err.Error()
					cfg.Log("%s: %v: trying again", endpoint.address, err)
				}
				_ = wait.Wait(ctx) // the loop condition handles cancellation
			}
		})
	}
	running.Wait()
}

// listenAt returns the address to listen on. It defaults to loopback, because a serial line has no
// authentication.
func listenAt(at settings.Address, o *settings.OptionReader) string {
	address, err := at.Listen()
	if err != nil {
		o.Fail("%w", err)
	}
	return address
}

// packetOptions parses the options that divide the device's output into packets.
func packetOptions(o *settings.OptionReader, defaultSize int) (p serialport.Options) {
	p.MaxSize = o.Number("size", defaultSize, 1, serialport.MaxPacket)
	if text := o.Text("gap"); text == "0" {
		p.Quiet = serialport.Immediate
	} else {
		p.Quiet = o.Duration("gap", 0)
	}
	if end := o.Text("end"); len(end) > 1 {
		o.Fail("end=%q: it must be one character, such as %%0D", end)
	} else if end != "" {
		p.End, p.HasEnd = end[0], true
	}
	switch answers := o.Text("answers"); answers {
	case "", "all":
	case "own":
		p.OwnResponses = true
	default:
		o.Fail("answers=%s: it must be all or own", answers)
	}
	return p
}
