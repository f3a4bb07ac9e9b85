package gateway

import (
	"bytes"
	"context"
	"crypto/sha256"
	"fmt"
	"sync"
	"time"

	"weir/client"
	"weir/edge/record"
	"weir/internal/backoff"
	"weir/stream/value"
)

// gapsKey identifies a lane in a gaps stream. The flows of one producer into the same network share
// it.
type gapsKey struct{ network, producer string }

// gapWriter writes each gap exactly once. Like any other writer, it stores its source position in
// the producer's lane, here the lane of the gaps stream.
type gapWriter struct {
	mu        sync.Mutex
	w         *client.Writer
	positions map[string]client.Position // position of the last written gap, by source ID
}

// inFlightTimeout is how long gaps submitted by a previous gateway process may still be committed.
const inFlightTimeout = 30 * time.Second

// gapLogInterval is the minimum interval between log messages about gaps. A noisy serial line can
// produce thousands.
const gapLogInterval = time.Minute

// logGap logs a gap, or only counts it if another one was logged recently.
func (f *flow) logGap(g *record.Gap) {
	if time.Since(f.gapLoggedAt) < gapLogInterval {
		f.unloggedGaps++
		return
	}
	more := ""
	if f.unloggedGaps > 0 {
		more = fmt.Sprintf(" (%d more since the last message)", f.unloggedGaps)
	}
	f.gapLoggedAt, f.unloggedGaps = time.Now(), 0
	if g.Since.Equal(g.Until) {
		f.in.log("%s: a gap at %s: %s%s", f.to, g.Since.UTC().Format(time.RFC3339), g.Cause, more)
		return
	}
	f.in.log("%s: missing from %s to %s: %s%s", f.to, g.Since.UTC().Format(time.RFC3339),
		g.Until.UTC().Format(time.RFC3339), g.Cause, more)
}

// recordGap logs a gap, and writes it to the gaps stream if the flow's network has one.
func (f *flow) recordGap(ctx context.Context, r *record.Record, writer client.WriterConfig) error {
	f.logGap(r.Gap)
	network, relation := f.in.g.Settings.Relation(f.in.settings.Gaps)
	if network != f.network {
		return nil
	}
	key := gapsKey{f.network, f.producer}
	f.in.mu.Lock()
	to := f.in.gaps[key]
	if to == nil {
		to = new(gapWriter)
		f.in.gaps[key] = to
	}
	f.in.mu.Unlock()
	writer.Relation, writer.Acknowledged, writer.Committed = relation, nil, nil
	to.mu.Lock()
	defer to.mu.Unlock()
	wait, end := backoff.New(), time.Now().Add(inFlightTimeout)
	for {
		err := to.write(ctx, f.in.g.clients[f.network], writer, f.reader.Source(), r)
		if err == nil {
			return nil
		}
		to.w = nil
		if !client.IsLaneConflict(err) || time.Now().After(end) {
			return fmt.Errorf("write a gap to %s: %w", f.in.settings.Gaps, err)
		}
		if err := wait.Wait(ctx); err != nil {
			return err
		}
	}
}

// write writes a gap unless it has already been committed. It waits for the commit, so that the
// flow cannot advance past an unrecorded gap.
func (g *gapWriter) write(
	ctx context.Context, c *client.Client, cfg client.WriterConfig, source string, r *record.Record,
) (err error) {
	if g.w == nil {
		if g.w, err = c.NewWriter(ctx, cfg); err != nil {
			return err
		}
		positions, _, err := g.w.Positions()
		if err != nil {
			return err
		}
		g.positions = map[string]client.Position{}
		for _, p := range positions {
			g.positions[p.Source] = p
		}
	}
	at := g.positions[source]
	cause := sha256.Sum256([]byte(r.Gap.Cause))
	if r.Gap.Rewinds && bytes.Equal(at.Mark, cause[:]) || !r.Gap.Rewinds && r.Next <= at.Next {
		return nil
	}
	decoder, err := gapDecoder(cfg.Writer, g.w.Schema())
	if err != nil {
		return err
	}
	row, cols := make([]value.Datum, len(decoder)), g.w.Schema().NewColumns(1)
	_ = decoder.Decode(r, row) // cannot fail
	for i, v := range cols {
		v.AppendDatum(row[i])
	}
	at.Source, at.Next, at.Rows, at.Mark = source, r.Next, at.Rows+1, cause[:]
	if err := g.w.WriteAt(cols, func(int) (client.Position, error) { return at, nil }); err != nil {
		return err
	}
	if err := g.w.Flush(); err != nil {
		return err
	}
	g.positions[source] = at
	return nil
}
