package serial

import (
	"context"
	"errors"
	"path/filepath"
	"sync"

	"weir/edge/frame"
	"weir/edge/rfc2217"
	"weir/edge/serialport"
	"weir/edge/serialserver"
	"weir/edge/settings"
	"weir/edge/source"
)

// port is a serial: or rfc2217: source.
type port struct {
	name      string
	reads     bool // the source has a target relation
	line      serialport.Config
	rule      frame.Rule
	endpoints serialserver.Endpoints
	dir       string
	log       func(format string, args ...any)

	mu      sync.Mutex
	running *serialport.Line
}

// Open implements source.Open. It prepares the line and its endpoints.
func Open(
	_ context.Context, s *settings.Source, at settings.Address, env source.Env,
) (*source.Instance, error) {
	p := &port{name: s.Name, reads: len(s.To) > 0, dir: env.Dir, log: env.Log}
	var err error
	if p.rule, err = frame.Parse(s.Frame); err != nil {
		return nil, err
	}
	if p.line, err = parse(at); err != nil {
		return nil, err
	}
	if p.line.Write, err = serialport.ParsePolicy(s.Write); err != nil {
		return nil, err
	}
	if p.endpoints, err = serialserver.Parse(s.Serve); err != nil {
		return nil, err
	}
	if p.line.RecordFirst = s.RecordFirst; s.RecordFirst && s.Record == "" {
		return nil, errors.New("record_first needs record: the relation that gets every byte")
	}
	if env.Record != nil {
		p.line.Record = env.Record
	}
	p.line.Log = env.Log
	return &source.Instance{Receive: p.receive, Counters: p.counters, Lossy: true, Noisy: true}, nil
}

// parse converts the address of a port to the configuration of a line.
func parse(at settings.Address) (serialport.Config, error) {
	o := settings.NewOptionReader(at)
	cfg := serialport.Config{
		Mode: mode(at, o), Gap: o.Duration("gap", 0),
		OnOpen: []byte(o.Text("on_open")), OnClose: []byte(o.Text("on_close")),
	}
	if at.Kind == "rfc2217" {
		address := o.Host(at.Target)
		cfg.Open = func(ctx context.Context, m serialport.Mode) (serialport.Port, error) {
			return dial(ctx, address, m)
		}
		return cfg, o.End()
	}
	hardware := serialport.TTYOptions{
		RS485:  o.Bool("rs485"),
		Before: o.Duration("rs485_before", 0), After: o.Duration("rs485_after", 0),
	}
	if !filepath.IsAbs(at.Target) {
		o.Fail("%q is not a port: name it as /dev/serial/by-id/... or /dev/ttyS0", at.Target)
	}
	cfg.Open = func(_ context.Context, m serialport.Mode) (serialport.Port, error) {
		return serialport.OpenTTY(at.Target, m, hardware)
	}
	return cfg, o.End()
}

// mode reads the option without a name, such as 9600,8n1.
func mode(at settings.Address, o *settings.OptionReader) serialport.Mode {
	m := serialport.DefaultMode
	for name, values := range at.Options {
		if name == "" || name[0] < '0' || name[0] > '9' || values[0] != "" {
			continue
		}
		o.Text(name)
		var err error
		if m, err = serialport.ParseMode(name); err != nil {
			o.Fail("%w", err)
		}
	}
	return m
}

func dial(ctx context.Context, address string, m serialport.Mode) (serialport.Port, error) {
	remote, err := rfc2217.Dial(ctx, address)
	if err != nil {
		return nil, err
	}
	if err := remote.SetMode(m); err != nil {
		return nil, errors.Join(err, remote.Close())
	}
	return remote, nil
}

// receive runs the line and its endpoints until ctx is done.
func (p *port) receive(ctx context.Context, to source.Receiver) error {
	l := serialport.New(p.line)
	p.mu.Lock()
	p.running = l
	p.mu.Unlock()
	ctx, cancel := context.WithCancelCause(ctx)
	defer cancel(nil)
	var running sync.WaitGroup
	running.Go(func() {
		p.endpoints.Run(ctx, serialserver.Config{Line: l, Name: p.name, Dir: p.dir, Log: p.log})
	})
	if p.reads {
		run := p.join(l, to)
		running.Go(func() { cancel(run(ctx)) })
	}
	_ = l.Run(ctx) // returns only ctx's error
	running.Wait()
	if err := context.Cause(ctx); !errors.Is(err, context.Canceled) {
		return err
	}
	return nil
}

// counters returns the line's statistics for weir edge status.
func (p *port) counters() map[string]int64 {
	p.mu.Lock()
	l := p.running
	p.mu.Unlock()
	if l == nil {
		return nil
	}
	s := l.Status()
	open := int64(0)
	if s.Open {
		open = 1
	}
	return map[string]int64{
		"open": open, "speed": int64(s.Mode.Speed), "clients": int64(s.Clients),
		"bytes_received": s.Received, "bytes_sent": s.Sent, "clients_cut_off": int64(s.CutOff),
		"overruns": int64(s.Errors.Overrun), "parity_errors": int64(s.Errors.Parity),
		"framing_errors": int64(s.Errors.Framing), "breaks": int64(s.Errors.Breaks),
		"bytes_lost": s.Lost, "bytes_unrecorded": s.Unrecorded,
	}
}
