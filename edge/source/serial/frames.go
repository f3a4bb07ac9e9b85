package serial

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"time"

	"weir/edge/frame"
	"weir/edge/record"
	"weir/edge/serialport"
	"weir/edge/source"
)

// silence is how long a newly opened port must be silent, beyond the time of two characters, to
// show that no frame was in progress. USB adapters buffer bytes for up to 16 ms.
const silence = 20 * time.Millisecond

// framer turns the device's output into records.
type framer struct {
	rule     frame.Rule
	line     *serialport.Line
	to       source.Receiver
	prompted bool // the first output responds to on_open, so it starts a frame

	at        time.Time
	opened    time.Time // opening time of the port that the last bytes came from
	outOfSync bool      // the next frame may lack its start: 12.5 kg would read as 2.5 kg
	failed    error
}

// join adds a client to the line, and returns the function that turns its input into records. It
// must be called before the line runs, or the first bytes would be missed.
func (p *port) join(l *serialport.Line, to source.Receiver) (run func(context.Context) error) {
	f := &framer{rule: p.rule, line: l, to: to, prompted: len(p.line.OnOpen) > 0}
	splitter := p.rule.NewSplitter(l.Mode().Char(), f.addFrame)
	quiet := cmp.Or(splitter.IdleTimeout(), serialport.Immediate)
	c := l.Join("weir", serialport.Options{Source: true, Quiet: quiet})
	return func(ctx context.Context) error {
		defer c.Close()
		return f.run(ctx, c, splitter)
	}
}

// run produces records until ctx is done.
func (f *framer) run(ctx context.Context, c *serialport.Client, splitter *frame.Splitter) error {
	for f.failed == nil {
		packet, err := c.Next(ctx)
		if err != nil {
			splitter.End(true) // the remaining bytes are an incomplete frame
			return errors.Join(err, f.failed)
		}
		f.packet(splitter, packet)
	}
	return fmt.Errorf("spool the received data: %w", f.failed)
}

func (f *framer) packet(splitter *frame.Splitter, p serialport.Packet) {
	if len(p.Data) > 0 || p.Gap != nil { // a silence ends a frame that arrived earlier
		f.at = p.At
	}
	opened := f.line.Opened()
	if len(p.Data) > 0 && opened != f.opened && !p.At.Before(opened) {
		f.opened = opened
		needed := max(silence+2*f.line.Mode().Char(), splitter.IdleTimeout())
		f.outOfSync = !f.prompted && p.At.Sub(opened) < needed
	}
	splitter.Add(p.Data)
	switch {
	case p.Gap != nil:
		if p.Discontinuity {
			splitter.End(true)
			f.outOfSync = true
		}
		f.add(record.Record{At: f.at, Gap: p.Gap})
	case p.Quiet:
		splitter.Idle()
		f.outOfSync = false
	}
}

// addFrame adds a frame, or a gap if its start may be missing.
func (f *framer) addFrame(fr frame.Frame) {
	if f.outOfSync && fr.Incomplete == "" && f.rule.Framing != frame.None {
		fr.Incomplete = "the line was opened in the middle of a frame"
	}
	// Only delimited framings resynchronise here. The others must wait for a silence, because each
	// frame starts where the previous one ended.
	if f.rule.Framing == frame.Line || f.rule.Framing == frame.Delim || f.rule.Framing == "" {
		f.outOfSync = false
	}
	f.add(fr.Record(f.at))
}

func (f *framer) add(r record.Record) {
	if err := f.to.Add(r); err != nil && !errors.Is(err, source.ErrFull) {
		f.failed = err
	}
}
