package gateway

import (
	"context"
	"errors"
	"fmt"
	"io"
	"sync"
	"time"

	"weir/client"
	"weir/edge/ingest"
	"weir/edge/record"
	"weir/edge/source"
	"weir/stream/value"
)

// TryResult is the outcome of decoding one record for one relation in a dry run.
type TryResult struct {
	Source string    `json:"source"`
	To     string    `json:"to"`
	Row    []TryCell `json:"row,omitempty"`
	// Cause explains why the record yields no row, and Text is then the record's body.
	Cause string `json:"cause,omitempty"`
	Text  string `json:"text,omitempty"`
}

// TryCell is one column of a decoded row. Value is nil for NULL.
type TryCell struct {
	Column string  `json:"column"`
	Value  *string `json:"value"`
}

// Try is a dry run. It reads the sources and passes the rows that they would produce to show, until
// the sources end or ctx is done. It signs and stores nothing. Because there is no spool, it never
// acknowledges a message to its sender.
func (g *Gateway) Try(ctx context.Context, show func(TryResult)) error {
	var running sync.WaitGroup
	var mu sync.Mutex

	var failed errorList
	for _, in := range g.inputs {
		t := &dryRun{in: in, show: func(t TryResult) {
			mu.Lock()
			defer mu.Unlock()
			show(t)
		}}
		if err := t.open(ctx); err != nil {
			return fmt.Errorf("source %q: %w", in.settings.Name, err)
		}
		running.Go(func() { failed.add(t.run(ctx)) })
	}
	running.Wait()
	return failed.err
}

// dryRun decodes and shows the records of one source.
type dryRun struct {
	in     *input
	show   func(TryResult)
	opened *source.Instance
	to     []*dryRunTarget
	mu     sync.Mutex
}

// dryRunTarget is a relation that would receive the rows.
type dryRunTarget struct {
	name    string
	schema  *client.Schema
	decoder ingest.Decoder
	row     []value.Datum
}

func (t *dryRun) open(ctx context.Context) (err error) {
	g := t.in.g
	if len(t.in.settings.To) == 0 {
		return errNoRelation
	}
	if t.opened, err = t.in.openDryRun(ctx); err != nil {
		return err
	}
	if t.opened.Replicate != nil {
		return errors.New("the rows of a database are copied as they are: there is nothing to try")
	}
	for _, to := range t.in.settings.To {
		network, relation := g.Settings.Relation(to)
		c, err := g.client(network)
		if err != nil {
			return err
		}
		rel, err := c.Relation(ctx, relation)
		if err != nil {
			return err
		}
		at := &dryRunTarget{name: to}
		if at.schema, err = client.NewSchema(rel); err != nil {
			return err
		}
		if at.decoder, err = t.in.decoderFor("")(at.schema); err != nil {
			return err
		}
		at.decoder = guardFuture(at.decoder, at.schema, t.in.settings)
		at.row = make([]value.Datum, len(at.schema.Types))
		t.to = append(t.to, at)
	}
	return nil
}

func (t *dryRun) run(ctx context.Context) (err error) {
	if t.opened.Receive != nil {
		err = t.opened.Receive(ctx, t)
	} else {
		err = t.readAll(ctx)
	}
	if t.opened.Close != nil {
		err = errors.Join(err, t.opened.Close())
	}
	if ctx.Err() != nil {
		return nil
	}
	return err
}

func (t *dryRun) readAll(ctx context.Context) error {
	parts, err := findPartitions(ctx, t.opened)
	if err != nil {
		return err
	}
	var running sync.WaitGroup
	var failed errorList
	for _, p := range parts {
		running.Go(func() { failed.add(t.read(ctx, p.Reader)) })
	}
	running.Wait()
	return failed.err
}

// read shows the records of a partition from its beginning.
func (t *dryRun) read(ctx context.Context, r ingest.Reader) error {
	if err := r.Seek(ctx, 0, nil); err != nil {
		return err
	}
	for {
		records, err := r.Read(ctx, client.DefaultBatchRows)
		for i := range records {
			_ = t.Add(records[i]) // never fails
		}
		if errors.Is(err, io.EOF) {
			return nil
		}
		if err != nil {
			return err
		}
	}
}

// Add implements source.Receiver.
func (t *dryRun) Add(r record.Record) error {
	if r.PositionOnly {
		return nil
	}
	t.mu.Lock()
	defer t.mu.Unlock()
	if r.At.IsZero() {
		r.At = time.Now()
	}
	for _, to := range t.to {
		out := TryResult{Source: t.in.settings.Name, To: to.name}
		if r.Gap != nil {
			out.Cause = "a gap: " + r.Gap.Cause
		} else if err := to.decoder.Decode(&r, to.row); err != nil {
			out.Cause, out.Text = err.Error(), string(r.Body)
		} else if c := ingest.ChangeOf(to.decoder, &r); c.Action == ingest.Ignore {
			continue
		} else if c.Action == ingest.Truncate {
			out.Cause = "the record deletes all rows"
		} else {
			for i, d := range to.row {
				cell := TryCell{Column: to.schema.Relation.Columns[i].Name}
				if !d.IsNull() {
					cell.Value = new(string(value.AppendText(nil, d)))
				}
				out.Row = append(out.Row, cell)
			}
		}
		t.show(out)
	}
	return nil
}

// errDryRun is returned by Sync, so that no sender is acknowledged for a record that was not
// stored.
var errDryRun = errors.New("this is a dry run: nothing is stored")

// Sync implements source.Receiver.
func (t *dryRun) Sync() error { return errDryRun }
