package serial

import (
	"context"
	"errors"
	"fmt"
	"time"

	"weir/edge/frame"
	"weir/edge/record"
	"weir/edge/serialport"
	"weir/edge/source"
)

// silence is how long nothing comes after a port was opened if no frame was under way: USB adapters
// hold bytes for up to 16 ms.
const silence = 20 * time.Millisecond

// frames makes records of what a device says.
type frames struct {
	rule frame.Rule
	line *serialport.Line
	to   source.Receiver
	asks bool // what comes first answers the gateway, so it is whole

	at     time.Time
	opened time.Time // when the port was opened from which the last bytes came
	unsure bool      // the next frame may lack its beginning: 12.5 kg would be 2.5 kg
	failed error
}

// join makes a client of the line that makes records. It has to be there before the line runs, or
// it would miss what comes first.
func (p *port) join(l *serialport.Line, to source.Receiver) (cut func(context.Context) error) {
	f := &frames{rule: p.rule, line: l, to: to, asks: len(p.line.OnOpen) > 0}
	cutter := p.rule.NewSplitter(l.Mode().Char(), f.take)
	quiet := cutter.IdleTimeout()
	if quiet == 0 {
		quiet = serialport.Immediate
	}
	c := l.Join("weir", serialport.Options{Source: true, Quiet: quiet})
	return func(ctx context.Context) error {
		defer c.Close()
		return f.run(ctx, c, cutter)
	}
}

// run makes records until ctx ends.
func (f *frames) run(ctx context.Context, c *serialport.Client, cutter *frame.Splitter) error {
	for f.failed == nil {
		packet, err := c.Next(ctx)
		if err != nil {
			cutter.End(true) // what is left has no end
			return errors.Join(err, f.failed)
		}
		f.packet(cutter, packet)
	}
	return fmt.Errorf("keep what came: %w", f.failed)
}

func (f *frames) packet(cutter *frame.Splitter, p serialport.Packet) {
	f.at = p.At
	opened := f.line.Opened()
	if len(p.Data) > 0 && opened != f.opened && !p.At.Before(opened) {
		f.opened = opened
		f.unsure = !f.asks && p.At.Sub(opened) < silence
	}
	cutter.Add(p.Data)
	switch {
	case p.Gap != nil:
		if p.Discontinuity {
			cutter.End(true)
			f.unsure = true
		}
		f.add(record.Record{At: f.at, Gap: p.Gap})
	case p.Quiet:
		cutter.Idle()
		f.unsure = false
	}
}

// take adds a frame, or notes that it has no beginning.
func (f *frames) take(one frame.Frame) {
	if f.unsure && one.Incomplete == "" && f.rule.Framing != frame.None {
		one.Incomplete = "the line was opened in the middle of a frame"
	}
	// Others go on being unsure until it is quiet: where they begin depends on the one before.
	if f.rule.Framing == frame.Line || f.rule.Framing == frame.Delim || f.rule.Framing == "" {
		f.unsure = false
	}
	f.add(one.Record(f.at))
}

func (f *frames) add(r record.Record) {
	if err := f.to.Add(r); err != nil && !errors.Is(err, source.ErrFull) {
		f.failed = err
	}
}
