package gateway

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"weir/client"
	"weir/client/api"
	"weir/edge/ingest"
	"weir/edge/record"
	"weir/edge/settings"
	"weir/edge/spool"
)

// againFirst and againLast bound the pauses after a flow has failed.
const (
	againFirst = time.Second
	againLast  = time.Minute
)

// shaper makes the shape of a relation's rows.
type shaper func(*client.Schema) (ingest.Shape, error)

// flow brings the records of a source, or of its part, into a relation.
type flow struct {
	in       *input
	to       string // as the settings name it
	network  string
	relation string
	producer string
	reader   ingest.Reader
	spooled  *spool.Reader // reader, if it is that of a spool
	shape    shaper
	key      *client.Key

	rows, late, rejected, bad, gaps atomic.Int64
	tell                            int64 // how many records are put aside when that is told next

	toldGap time.Time // when a gap was last logged
	untold  int       // gaps since then

	mu    sync.Mutex
	state string // why it waits or has ended, empty while it runs
}

// add adds a flow from a spool.
func (in *input) add(to, part string, from *spool.Spool, shape shaper) error {
	network, _ := in.g.Settings.Relation(to)
	f, err := in.newFlow(to, part, from.NewReader(*in.g.Settings.Network[network].Required), shape)
	if err == nil {
		in.flows = append(in.flows, f)
	}
	return err
}

func (in *input) newFlow(to, part string, from ingest.Reader, shape shaper) (*flow, error) {
	f := &flow{
		in: in, to: to, producer: producer(in.settings.Name, part), reader: from, shape: shape,
		tell: 1,
	}
	f.spooled, _ = from.(*spool.Reader)
	f.network, f.relation = in.g.Settings.Relation(to)
	load := in.g.LoadKey
	if dir := in.g.Settings.Network[f.network].Keys; dir != "" {
		load = client.KeysIn(dir).Load
	}
	var err error
	if f.key, err = load(in.settings.Key); err != nil && in.g.Patient {
		err = fmt.Errorf("%w. For a file, weir edge enrol makes the keys and prints the SQL that "+
			"admits them", err)
	}
	return f, err
}

// run runs the flow until its source ends or waiting does not mend what has failed.
func (f *flow) run(ctx context.Context) error {
	if f.spooled != nil {
		select {
		case <-f.in.g.ready:
		case <-ctx.Done():
			return nil
		}
	}
	told, wait := "", againFirst
	for {
		began := time.Now()
		err := f.attempt(ctx)
		if err == nil || ctx.Err() != nil {
			return nil
		}
		f.set(err.Error())
		err = f.admission(ctx, err)
		var refused *api.Error
		if final(err) || !f.in.g.Patient && errors.As(err, &refused) && refused.Status < 500 {
			err = fmt.Errorf("source %q, relation %s: %w", f.in.settings.Name, f.to, err)
			f.in.g.tell(err)
			return err
		}
		if text := err.Error(); text != told { // once, however long it lasts
			f.in.log("%s: %s; trying again", f.to, strings.TrimSuffix(text, ";"))
			told = text
		}
		if time.Since(began) > againLast {
			wait = againFirst
		}
		select {
		case <-ctx.Done():
			return nil
		case <-time.After(wait):
		}
		wait = min(2*wait, againLast)
	}
}

// admission adds to a refusal for want of rights the SQL that mends it.
func (f *flow) admission(ctx context.Context, err error) error {
	var refused *api.Error
	if !errors.As(err, &refused) {
		return err
	}
	role, producers := f.in.g.Settings.Network[f.network].Role, []string{f.producer}
	sql := grant(role, f.relation, producers)
	switch {
	case f.in.source.Follow != nil:
		sql = grantTable(role, f.in.tables()...)
	case f.in.g.isTable(ctx, f.network, f.relation):
		sql = grantTable(role, f.relation)
	}
	switch refused.SQLState {
	case "28000":
		sql = addKey(role, f.key, producers) + " " + sql
	case "42501":
	default:
		return err
	}
	return fmt.Errorf("%w. The owner of %s admits this source with: %s", err, f.to, sql)
}

// check asks the network for the relation, and whether records could be its rows.
func (f *flow) check(ctx context.Context) error {
	if f.in.source.Follow != nil {
		return nil // it may make its tables itself
	}
	rel, err := f.in.g.clients[f.network].Relation(ctx, f.relation)
	if err != nil {
		return err
	}
	schema, err := client.NewSchema(rel)
	if err == nil {
		_, err = f.shape(schema)
	}
	return err
}

// final reports whether waiting does not mend an error.
func final(err error) bool {
	return errors.Is(err, ingest.ErrOther) || errors.Is(err, spool.ErrDamaged) ||
		errors.Is(err, spool.ErrForeign)
}

func (f *flow) set(state string) {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.state = state
}

func (f *flow) attempt(ctx context.Context) error {
	c, role := f.in.g.clients[f.network], f.in.g.Settings.Network[f.network].Role
	writer := client.WriterConfig{
		Key: f.key, Role: role, Relation: f.relation,
		Writer:  c.Producer(ctx, f.key, role, f.producer),
		Replace: f.in.settings.OnConflict == settings.OnConflictReplace,
		Acknowledged: func(r *api.Receipt, rows int) {
			f.set("")
			if !r.Resend {
				f.rows.Add(int64(rows) - int64(r.Late) - int64(r.Rejected))
				f.late.Add(int64(r.Late))
				f.rejected.Add(int64(r.Rejected))
			}
		},
	}
	if f.in.source.Follow != nil {
		return f.follow(ctx, writer)
	}
	return ingest.Run(ctx, f.reader, ingest.Config{
		Client: c, Writer: writer,
		Wait: f.in.wait(),
		Shape: func(s *client.Schema) (ingest.Shape, error) {
			shape, err := f.shape(s)
			if err != nil {
				return nil, err
			}
			return ahead(shape, s, f.in.settings), nil
		},
		Aside: f.aside,
		Kept:  f.in.aside.Sync,
		Gap: func(ctx context.Context, r *record.Record) error {
			f.gaps.Add(1)
			return f.gap(ctx, r, writer)
		},
	})
}

// aside keeps a record that is no row. The first one is told, then the tenth, the hundredth and so
// on: with a wrong setting none is a row.
func (f *flow) aside(r *record.Record, cause error) error {
	n := f.bad.Add(1)
	if n == f.tell {
		f.in.log("%s: %s not fit and went to %s. The last one: %v", f.to,
			records(n, "does", "do"), f.in.aside.Path(), cause)
		f.tell *= 10
	}
	return f.in.aside.Add(f.to, f.reader.Source(), r, cause)
}

// records says how many do something.
func records(n int64, one, many string) string {
	if n == 1 {
		return "1 record " + one
	}
	return fmt.Sprintf("%d records %s", n, many)
}
