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
	"weir/client/keys"
	"weir/client/route"
	"weir/edge/ingest"
	"weir/edge/record"
	"weir/edge/settings"
	"weir/edge/spool"
	"weir/internal/backoff"
)

// minBackoff and maxBackoff bound the delay before a failed flow or source is retried.
const (
	minBackoff = time.Second
	maxBackoff = time.Minute
)

// decoderFactory creates a decoder for a relation's schema.
type decoderFactory func(*client.Schema) (ingest.Decoder, error)

// flow ingests the records of a source, or of one of its partitions, into one relation.
type flow struct {
	in         *input
	to         string // target as written in the settings
	network    string
	relation   string
	producer   string
	reader     ingest.Reader
	spooled    *spool.Reader // same as reader if that reads a spool, else nil
	newDecoder decoderFactory
	key        *client.Key
	origins    *ingest.KeyOrigins // nil unless the source has several partitions

	rows, late, rejected, deadLetters, gaps atomic.Int64
	nextLogCount                            int64 // dead-letter count at which to log next

	gapLoggedAt  time.Time // when a gap was last logged
	unloggedGaps int       // gaps not logged since then

	mu    sync.Mutex
	state error // why the flow is waiting or has stopped; nil while it runs
}

// addSpoolFlow adds a flow that reads from a spool.
func (in *input) addSpoolFlow(to, part string, from *spool.Spool, newDecoder decoderFactory) error {
	network, _ := in.g.Settings.Relation(to)
	f, err := in.newFlow(to, part, from.NewReader(*in.g.Settings.Network[network].Required),
		newDecoder)
	if err == nil {
		in.flows = append(in.flows, f)
	}
	return err
}

func (in *input) newFlow(
	to, part string, from ingest.Reader, newDecoder decoderFactory,
) (*flow, error) {
	f := &flow{
		in: in, to: to, producer: producer(in.settings.Name, part), reader: from, newDecoder: newDecoder,
		nextLogCount: 1,
	}
	f.spooled, _ = from.(*spool.Reader)
	f.network, f.relation = in.g.Settings.Relation(to)
	load := in.g.LoadKey
	dir, name := in.g.Settings.Network[f.network].Keys, in.settings.Key
	if dir != "" {
		load = client.KeysIn(dir).Load
	}
	var err error
	f.key, err = in.g.keys.Load(dir+"/"+name, func() (*client.Key, error) { return load(name) })
	if err != nil && in.g.Retry && !errors.Is(err, keys.ErrPassphrase) {
		err = fmt.Errorf("%w. With a configuration file, weir edge enrol creates the keys and prints "+
			"the SQL that authorises them", err)
	}
	return f, err
}

// run runs the flow until its source ends or a permanent error occurs. It retries transient errors
// with exponential backoff.
func (f *flow) run(ctx context.Context) error {
	if f.spooled != nil {
		select {
		case <-f.in.g.clockReady:
		case <-ctx.Done():
			return nil
		}
	}
	logged, wait := "", backoff.Between(minBackoff, maxBackoff)
	for {
		began := time.Now()
		err := f.attempt(ctx)
		if err == nil || ctx.Err() != nil {
			return nil
		}
		f.setState(err)
		err = f.withGrantHint(ctx, err)
		var refused *api.Error
		rejected := errors.As(err, &refused) && refused.Status < 500 || errors.Is(err, keys.ErrPIN) ||
			errors.Is(err, ingest.ErrStopped)
		if isPermanent(err) || !f.in.g.Retry && rejected {
			err = fmt.Errorf("source %q, relation %s: %w", f.in.settings.Name, f.to, err)
			f.in.g.logFailure(err)
			return err
		}
		if text := err.Error(); text != logged { // log a recurring error only once
			f.in.log("%s: %s; trying again", f.to, strings.TrimSuffix(text, ";"))
			logged = text
		}
		if time.Since(began) > maxBackoff {
			wait.Reset()
		}
		if wait.Wait(ctx) != nil {
			return nil
		}
	}
}

// withGrantHint appends to an authorisation error the SQL that would fix it. It returns other
// errors unchanged.
func (f *flow) withGrantHint(ctx context.Context, err error) error {
	var refused *api.Error
	if !errors.As(err, &refused) {
		return err
	}
	role, producers := f.in.g.Settings.Network[f.network].Role, []string{f.producer}
	sql := grantStreamSQL(role, f.relation, producers)
	switch {
	case f.in.source.Replicate != nil:
		sql = grantTableSQL(role, f.in.tables()...)
	case f.in.g.isTable(ctx, f.network, f.relation):
		sql = grantTableSQL(role, f.relation)
	}
	switch refused.SQLState {
	case "28000":
		sql = addKeySQL(role, f.key, producers) + " " + sql
	case "42501":
	default:
		return err
	}
	return fmt.Errorf("%w. The owner of %s can authorise this source with: %s", err, f.to, sql)
}

// check verifies that the relation exists and that the decoder settings match its columns.
func (f *flow) check(ctx context.Context) error {
	if f.in.source.Replicate != nil {
		return nil // the source may create its tables
	}
	rel, err := f.in.g.clients[f.network].Relation(ctx, f.relation)
	if err != nil {
		return err
	}
	schema, err := client.NewSchema(rel)
	if err == nil {
		_, err = f.newDecoder(schema)
	}
	return err
}

// isPermanent reports whether retrying after err is pointless.
func isPermanent(err error) bool {
	return errors.Is(err, ingest.ErrProducerInUse) || errors.Is(err, spool.ErrDamaged) ||
		errors.Is(err, spool.ErrForeign) || errors.Is(err, route.ErrChanged)
}

func (f *flow) currentState() error {
	f.mu.Lock()
	defer f.mu.Unlock()
	return f.state
}

func (f *flow) setState(state error) {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.state = state
}

func (f *flow) attempt(ctx context.Context) error {
	c, role := f.in.g.clients[f.network], f.in.g.Settings.Network[f.network].Role
	writer := client.WriterConfig{
		Key: f.key, Role: role, Relation: f.relation,
		Writer:  c.Producer(ctx, f.key, role, f.producer),
		Replace: f.in.onConflict() == settings.OnConflictReplace,
		Acknowledged: func(r *api.Receipt, rows int) {
			f.setState(nil)
			if !r.Resend {
				f.rows.Add(int64(rows) - int64(r.Late) - int64(r.Rejected))
				f.late.Add(int64(r.Late))
				f.rejected.Add(int64(r.Rejected))
			}
		},
	}
	if f.in.source.Replicate != nil {
		return f.replicate(ctx, writer)
	}
	return ingest.Run(ctx, f.reader, ingest.Config{
		Client: c, Writer: writer, Route: f.route(), Keys: f.origins,
		Wait: f.in.wait(), ReplaceKeyed: f.in.onConflict() == "",
		NewDecoder: func(s *client.Schema) (ingest.Decoder, error) {
			decoder, err := f.newDecoder(s)
			if err != nil {
				return nil, err
			}
			return guardFuture(decoder, s, f.in.settings), nil
		},
		DeadLetter:      f.addDeadLetter,
		SyncDeadLetters: f.in.deadLetters.Sync,
		Gap: func(ctx context.Context, r *record.Record) error {
			if f.in.settings.Gaps == "" && *f.in.g.Settings.Network[f.network].Required {
				return ingest.Stop("input may have been lost (%s). To record that and continue, set %s",
					r.Gap.Cause, gapsSetting)
			}
			f.gaps.Add(1)
			return f.recordGap(ctx, r, writer)
		},
	})
}

// addDeadLetter stores a record that could not become a row, or stops the flow before it. It logs
// only the 1st, 10th, 100th and so on, because a wrong setting makes every record bad.
func (f *flow) addDeadLetter(r *record.Record, cause error) error {
	const stopped = "stopped before the record %.80q: %v. %s"
	switch bad, _ := errors.AsType[*record.DecodeError](cause); {
	case f.in.rule.Debezium || bad.ChangeEvent:
		return ingest.Stop(stopped, r.Body, cause, "A change event is never skipped")
	case f.in.bad() == settings.BadRefuse:
		return ingest.Stop(stopped, r.Body, cause, `Correct the relation or the frame, or set `+
			`bad = "aside" (--bad aside) to keep such records in a file instead of the relation`)
	}
	added, err := f.in.deadLetters.Add(f.to, f.reader.Source(), r, cause)
	if err != nil {
		return ingest.Stop("%w", err)
	}
	if !added {
		return nil
	}
	n := f.deadLetters.Add(1)
	if n == f.nextLogCount {
		f.in.log("%s: %s not fit and went to %s. The last one: %v", f.to,
			records(n, "does", "do"), f.in.deadLetters.path, cause)
		f.nextLogCount *= 10
	}
	return nil
}

// records formats a count of records, followed by the singular or plural form of a verb.
func records(n int64, one, many string) string {
	if n == 1 {
		return "1 record " + one
	}
	return fmt.Sprintf("%d records %s", n, many)
}
