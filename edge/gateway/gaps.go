package gateway

import (
	"context"
	"fmt"
	"sync"
	"time"

	"weir/client"
	"weir/edge/record"
	"weir/internal/backoff"
	"weir/stream/value"
)

// gapsKey names a lane of gaps: relations of one network share what their source lacks.
type gapsKey struct{ network, producer string }

// gaps writes each gap once. How far a source's gaps are in is a position too, of the lane that the
// producer has in the relation of gaps.
type gaps struct {
	mu sync.Mutex
	w  *client.Writer
	in map[string]client.Position // by the source that the gaps are of
}

// settling is how long gaps that an ended gateway had under way may still come in.
const settling = 30 * time.Second

// gapsEvery is how often a gap is logged at most: a noisy line has thousands.
const gapsEvery = time.Minute

// tellGap logs a gap, or counts it for the next message.
func (f *flow) tellGap(g *record.Gap) {
	if time.Since(f.toldGap) < gapsEvery {
		f.untold++
		return
	}
	more := ""
	if f.untold > 0 {
		more = fmt.Sprintf(" (%d more since the last message)", f.untold)
	}
	f.toldGap, f.untold = time.Now(), 0
	f.in.log("%s: missing from %s to %s: %s%s", f.to, g.Since.UTC().Format(time.RFC3339),
		g.Until.UTC().Format(time.RFC3339), g.Cause, more)
}

// gap writes down that something is missing.
func (f *flow) gap(ctx context.Context, r *record.Record, writer client.WriterConfig) error {
	f.tellGap(r.Gap)
	network, relation := f.in.g.Settings.Relation(f.in.settings.Gaps)
	if relation == "" || network != f.network {
		return nil
	}
	key := gapsKey{f.network, f.producer}
	f.in.mu.Lock()
	to := f.in.gaps[key]
	if to == nil {
		to = new(gaps)
		f.in.gaps[key] = to
	}
	f.in.mu.Unlock()
	writer.Relation, writer.Acknowledged, writer.Committed = relation, nil, nil
	to.mu.Lock()
	defer to.mu.Unlock()
	wait, end := backoff.New(), time.Now().Add(settling)
	for {
		err := to.write(ctx, f.in.g.clients[f.network], writer, f.reader.Source(), r)
		if err == nil {
			return nil
		}
		to.w = nil
		if !client.Moved(err) || time.Now().After(end) {
			return fmt.Errorf("write a gap to %s: %w", f.in.settings.Gaps, err)
		}
		if err := wait.Wait(ctx); err != nil {
			return err
		}
	}
}

// write writes a gap unless it is in. Its flow goes no further before that.
func (g *gaps) write(
	ctx context.Context, c *client.Client, cfg client.WriterConfig, source string, r *record.Record,
) (err error) {
	if g.w == nil {
		if g.w, err = c.NewWriter(ctx, cfg); err != nil {
			return err
		}
		places, _, err := g.w.Positions()
		if err != nil {
			return err
		}
		g.in = map[string]client.Position{}
		for _, p := range places {
			g.in[p.Source] = p
		}
	}
	at := g.in[source]
	if r.Next <= at.Next {
		return nil
	}
	shape, err := gapShape(cfg.Writer, g.w.Schema())
	if err != nil {
		return err
	}
	row, cols := make([]value.Datum, len(shape)), g.w.Schema().NewColumns(1)
	_ = shape.Row(r, row) // takes every gap
	for i, v := range cols {
		v.AppendDatum(row[i])
	}
	at.Source, at.Next, at.Rows = source, r.Next, at.Rows+1
	if err := g.w.WriteAt(cols, func(int) (client.Position, error) { return at, nil }); err != nil {
		return err
	}
	if err := g.w.Flush(); err != nil {
		return err
	}
	g.in[source] = at
	return nil
}
