package serialserver

import (
	"context"
	"errors"
	"time"

	"weir/edge/rfc2217"
	"weir/edge/serialport"
	"weir/edge/settings"
)

const (
	// look is how often the control lines at both ends are looked at, which no driver tells of by
	// itself.
	look = 100 * time.Millisecond
	// breakTime is how long a break lasts that is passed on.
	breakTime = 250 * time.Millisecond
)

// pair connects a line with that of another gateway, as if there were a cable between the devices.
type pair struct{ address string }

func parsePair(at settings.Address, o *settings.SetQuery) Mode { return &pair{o.Host(at.Target)} }

func (p *pair) run(ctx context.Context, cfg *Config) error {
	far, err := rfc2217.Dial(ctx, p.address)
	if err != nil {
		return err
	}
	defer far.Close()
	cfg.Log("connected with %s", p.address)
	client := cfg.Line.Join("pair "+p.address, serialport.Options{})
	defer client.Close()
	ctx, cancel := context.WithCancelCause(ctx)
	defer cancel(nil)
	defer context.AfterFunc(ctx, func() { far.Close(); client.Close() })()
	go func() {
		for {
			packet, err := client.Next(ctx)
			if err == nil {
				_, err = far.Write(packet.Data)
			}
			if err != nil {
				cancel(err)
				return
			}
		}
	}()
	go func() {
		buf := make([]byte, 4096)
		for {
			n, err := far.Read(buf)
			if n > 0 {
				err = errors.Join(err, rfc2217.Tolerable(client.Write(buf[:n])))
			}
			if err != nil {
				cancel(err)
				return
			}
		}
	}()
	cancel(p.follow(ctx, cfg.Line, client, far))
	return context.Cause(ctx)
}

// end is one end of the cable.
type end struct {
	inputs func() (serialport.Inputs, error)
	errors func() (serialport.Errors, error)
	set    func(serialport.Signal, bool) error

	in     serialport.Inputs
	passed bool // the other end has them
	breaks int
}

// follow sets at each end what the device at the other sets: DTR is seen as DSR and RTS as CTS. A
// speed that a program has changed here holds there too.
func (p *pair) follow(
	ctx context.Context, l *serialport.Line, c *serialport.Client, far serialport.Port,
) error {
	near := end{inputs: l.Inputs, errors: l.Errors, set: c.Set}
	other := end{inputs: far.Inputs, errors: far.Errors, set: far.Set}
	mode, opened := l.Mode(), l.Opened()
	for _, e := range []*end{&near, &other} {
		count, _ := e.errors() // a port without counters passes no breaks on
		e.breaks = count.Breaks
	}
	tick := time.NewTicker(look)
	defer tick.Stop()
	for {
		if now := l.Opened(); now != opened { // a port that was opened anew knows nothing
			opened, other.passed = now, false
		}
		if err := errors.Join(near.pass(&other), other.pass(&near)); err != nil {
			return err
		}
		if now := l.Mode(); now != mode {
			if err := far.SetMode(now); err != nil {
				return err
			}
			mode = now
		}
		select {
		case <-tick.C:
		case <-ctx.Done():
			return context.Cause(ctx)
		}
	}
}

// pass sets at the other end what has changed at this one.
func (e *end) pass(to *end) error {
	in, err := e.inputs()
	if err != nil {
		return lasting(err)
	}
	if !e.passed || in != e.in {
		err = errors.Join(to.set(serialport.DTR, in.DSR), to.set(serialport.RTS, in.CTS))
		e.in, e.passed = in, err == nil || errors.Is(err, errors.ErrUnsupported)
	}
	if count, failed := e.errors(); failed == nil && count.Breaks > e.breaks {
		e.breaks = count.Breaks
		err = errors.Join(err, to.set(serialport.Break, true))
		time.Sleep(breakTime)
		err = errors.Join(err, to.set(serialport.Break, false))
	}
	return lasting(err)
}

// lasting is an error that ends a pair: none if a port has no such lines, is away or may not be
// set.
func lasting(err error) error {
	for _, passing := range []error{
		errors.ErrUnsupported, serialport.ErrAbsent,
		serialport.ErrListens,
	} {
		if errors.Is(err, passing) {
			return nil
		}
	}
	return err
}
