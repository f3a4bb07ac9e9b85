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
	// pollInterval is how often the control lines at both ends are polled. Drivers do not report
	// changes to them.
	pollInterval = 100 * time.Millisecond
	// breakTime is the duration of a forwarded break.
	breakTime = 250 * time.Millisecond
)

// pair connects the line to that of another gateway, as if a cable joined the two devices.
type pair struct{ address string }

func parsePair(at settings.Address, o *settings.OptionReader) Endpoint {
	return &pair{o.Host(at.Target)}
}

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
	go func() { cancel(copyPackets(ctx, far, client)) }()
	go func() { cancel(errors.Join(copyToLine(client, far))) }()
	cancel(p.mirrorControls(ctx, cfg.Line, client, far))
	return context.Cause(ctx)
}

// cableEnd is one end of the virtual cable.
type cableEnd struct {
	inputs func() (serialport.Inputs, error)
	errors func() (serialport.Errors, error)
	set    func(serialport.Signal, bool) error

	in        serialport.Inputs
	forwarded bool // in has been forwarded to the other end
	breaks    int
}

// mirrorControls forwards the control lines of each device to the other, where DTR appears as DSR
// and RTS as CTS. It also applies local mode changes to the remote port.
func (p *pair) mirrorControls(
	ctx context.Context, l *serialport.Line, c *serialport.Client, far serialport.Port,
) error {
	near := cableEnd{inputs: l.Inputs, errors: l.Errors, set: c.Set}
	other := cableEnd{inputs: far.Inputs, errors: far.Errors, set: far.Set}
	mode, opened := l.Mode(), l.Opened()
	for _, e := range []*cableEnd{&near, &other} {
		count, _ := e.errors() // a port without counters forwards no breaks
		e.breaks = count.Breaks
	}
	tick := time.NewTicker(pollInterval)
	defer tick.Stop()
	for {
		if now := l.Opened(); now != opened { // a reopened port has lost its control line state
			opened, other.forwarded = now, false
		}
		if err := errors.Join(near.forward(&other), other.forward(&near)); err != nil {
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

// forward applies this end's changes to the other end.
func (e *cableEnd) forward(to *cableEnd) error {
	in, err := e.inputs()
	if err != nil {
		return fatalPairError(err)
	}
	if !e.forwarded || in != e.in {
		err = errors.Join(to.set(serialport.DTR, in.DSR), to.set(serialport.RTS, in.CTS))
		e.in, e.forwarded = in, err == nil || errors.Is(err, errors.ErrUnsupported)
	}
	if count, failed := e.errors(); failed == nil && count.Breaks > e.breaks {
		e.breaks = count.Breaks
		err = errors.Join(err, to.set(serialport.Break, true))
		time.Sleep(breakTime)
		err = errors.Join(err, to.set(serialport.Break, false))
	}
	return fatalPairError(err)
}

// fatalPairError returns err unless it only means that a port lacks control lines, is disconnected
// or is read-only.
func fatalPairError(err error) error {
	if errors.Is(err, errors.ErrUnsupported) || errors.Is(err, serialport.ErrDisconnected) ||
		errors.Is(err, serialport.ErrReadOnly) {
		return nil
	}
	return err
}
