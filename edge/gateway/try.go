package gateway

import (
	"context"
	"errors"
	"fmt"
	"io"
	"sync"
	"time"

	"weir/client"
	"weir/client/api"
	"weir/edge/ingest"
	"weir/edge/record"
	"weir/edge/source"
	"weir/stream/value"
)

// Tried is a record as a relation would get it.
type Tried struct {
	Source string      `json:"source"`
	To     string      `json:"to"`
	Row    []TriedCell `json:"row,omitempty"`
	// Cause says why there is no row, and Text what there was instead.
	Cause string `json:"cause,omitempty"`
	Text  string `json:"text,omitempty"`
}

// TriedCell is a column with its value, nil for NULL.
type TriedCell struct {
	Column string  `json:"column"`
	Value  *string `json:"value"`
}

// Try reads the sources and shows the rows that they would give, until they end or ctx does. It
// signs and keeps nothing, and receives without a spool: senders are told nothing false, since it
// never answers a receipt.
func (g *Gateway) Try(ctx context.Context, show func(Tried)) (err error) {
	var running sync.WaitGroup
	var mu sync.Mutex

	told := make(chan error, len(g.inputs))
	for _, in := range g.inputs {
		t := &trial{in: in, show: func(t Tried) {
			mu.Lock()
			defer mu.Unlock()
			show(t)
		}}
		if err := t.open(ctx); err != nil {
			return fmt.Errorf("source %q: %w", in.settings.Name, err)
		}
		running.Go(func() { told <- t.run(ctx) })
	}
	running.Wait()
	close(told)
	for e := range told {
		err = errors.Join(err, e)
	}
	return err
}

// trial shows the rows of one source.
type trial struct {
	in     *input
	show   func(Tried)
	opened *source.Opened
	to     []*target
	mu     sync.Mutex
}

// target is a relation that would get rows.
type target struct {
	name   string
	schema *client.Schema
	shape  ingest.Shape
	row    []value.Datum
}

func (t *trial) open(ctx context.Context) (err error) {
	g := t.in.g
	if len(t.in.settings.To) == 0 {
		return errNoRelation
	}
	if t.opened, err = t.in.openDryRun(ctx); err != nil {
		return err
	}
	if t.opened.Follow != nil {
		return errors.New("the rows of a database are copied as they are: there is nothing to try")
	}
	for _, to := range t.in.settings.To {
		network, relation := g.Settings.Relation(to)
		c, err := g.client(network)
		if err != nil {
			return err
		}
		var rel *api.Relation
		if rel, err = c.Relation(ctx, relation); err != nil {
			return err
		}
		at := &target{name: to}
		if at.schema, err = client.NewSchema(rel); err != nil {
			return err
		}
		if at.shape, err = t.in.decoderFor("")(at.schema); err != nil {
			return err
		}
		at.shape = guardFuture(at.shape, at.schema, t.in.settings)
		at.row = make([]value.Datum, len(at.schema.Types))
		t.to = append(t.to, at)
	}
	return nil
}

func (t *trial) run(ctx context.Context) (err error) {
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

func (t *trial) readAll(ctx context.Context) (err error) {
	parts := t.opened.Parts
	if t.opened.Find != nil {
		if parts, err = t.opened.Find(ctx); err != nil {
			return err
		}
	}
	var running sync.WaitGroup
	var failed errorList
	for _, p := range parts {
		running.Go(func() { failed.add(t.read(ctx, p.Reader)) })
	}
	running.Wait()
	return failed.err
}

// read shows a part from its beginning.
func (t *trial) read(ctx context.Context, r ingest.Reader) error {
	if err := r.Seek(ctx, 0, nil); err != nil {
		return err
	}
	for {
		records, err := r.Read(ctx, client.DefaultBatchRows)
		for i := range records {
			_ = t.Add(records[i]) // shows it, and never fails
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
func (t *trial) Add(r record.Record) error {
	t.mu.Lock()
	defer t.mu.Unlock()
	if r.At.IsZero() {
		r.At = time.Now()
	}
	for _, to := range t.to {
		out := Tried{Source: t.in.settings.Name, To: to.name}
		if r.Gap != nil {
			out.Cause = "a gap: " + r.Gap.Cause
		} else if err := to.shape.Row(&r, to.row); err != nil {
			out.Cause, out.Text = err.Error(), string(r.Body)
		} else {
			for i, d := range to.row {
				cell := TriedCell{Column: to.schema.Relation.Columns[i].Name}
				if !d.IsNull() {
					text := string(value.AppendText(nil, d))
					cell.Value = &text
				}
				out.Row = append(out.Row, cell)
			}
		}
		t.show(out)
	}
	return nil
}

// errTrial ends a sender's wait for a receipt: nothing is kept.
var errTrial = errors.New("this only shows rows: nothing is kept")

// Sync implements source.Receiver.
func (t *trial) Sync() error { return errTrial }
