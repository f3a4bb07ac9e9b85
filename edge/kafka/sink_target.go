package kafka

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"strconv"
	"sync"
	"sync/atomic"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"

	"weir/client/api"
	"weir/edge/sink"
	"weir/edge/sink/format"
)

// FORMER PACKAGE kafka writes the changes of a relation to a topic of Kafka, exactly once for
// consumers that read committed records.
//
//	changes --> one transaction: a record for each, and the place in weir-positions
//	   ^                                                        |
//	   '--------------- Place: fence, then read <---------------'
//
// A record's key is the relation's key as JSON, its value the row. What is deleted is a record
// without a value, as compaction knows it; an update is one record. The headers weir-height and
// weir-index say which change it is. A relation without a key has records without one, and the
// header weir-diff.
//
// First the older program is fenced, then the place is read: the other way round, it could commit
// in between, and its changes would come twice. Between the two stands a record of this run, behind
// which nothing older can be: a transaction of another sink, still open, hides what is behind it.

// target writes to a topic.
type target struct {
	*Address
	name string
	log  func(format string, args ...any)

	id      string // of this program: see Place
	runs    int
	begun   bool // Place has returned one
	client  *kgo.Client
	open    context.Context // of the transaction, as long as that may take; nil if there is none
	close   context.CancelFunc
	columns []int
	keys    lines
	rows    lines
	held    *kgo.Record // a deletion, until it is known that the row does not come back

	most   atomic.Int32 // bytes of a record
	mu     sync.Mutex
	failed error // of a record
}

var _ sink.Target = (*target)(nil)

// Group ends a transaction soon, long before the broker would: within a height if that is large.
func (t *target) Group() sink.Group {
	return sink.Group{Rows: 50_000, Wait: transaction / 20, Parts: true}
}

// Begin makes the topic if there is none, compacted if the relation has a key.
func (t *target) Begin(ctx context.Context, rel *api.Relation) error {
	t.columns = rel.Key
	settings := map[string]*string{}
	if len(rel.Key) > 0 {
		clean := "compact"
		settings["cleanup.policy"] = &clean
	}
	if err := t.create(ctx, t.Topic, -1, settings); err != nil {
		return t.judge(err)
	}
	t.measure(ctx)
	key := make([]api.RelationColumn, len(rel.Key))
	for i, c := range rel.Key {
		key[i] = rel.Columns[c]
	}
	return errors.Join(t.keys.begin(key), t.rows.begin(rel.Columns))
}

// lines makes the JSON of rows.
type lines struct {
	format.Writer
	buf bytes.Buffer
	row format.Row
}

// piece is how much memory is taken at once for the texts of records.
const piece = 64 << 10

func (l *lines) begin(columns []api.RelationColumn) (err error) {
	l.row.Values = make([]*string, len(columns))
	l.Writer, err = format.New("ndjson", &l.buf, columns, format.Options{})
	if err != nil {
		return sink.Refuse("%w", err)
	}
	return nil
}

// text returns the JSON of l.row. Records keep it until Kafka has them.
func (l *lines) text() ([]byte, error) {
	if l.buf.Len() >= piece {
		l.buf = *bytes.NewBuffer(make([]byte, 0, 2*piece))
	}
	from := l.buf.Len()
	if err := errors.Join(l.Write(&l.row), l.Flush()); err != nil {
		return nil, err
	}
	all := l.buf.Bytes()
	return all[from : len(all)-1 : len(all)-1], nil
}

// Write gives changes to the client, which sends them on. It waits while too many are under way.
func (t *target) Write(ctx context.Context, p *sink.Part) error {
	for i := range p.Changes.Changes {
		r, err := t.record(p, i)
		if err != nil {
			return err
		}
		if held := t.held; held != nil {
			t.held = nil
			if r.Value == nil || !bytes.Equal(held.Key, r.Key) {
				if err := t.write(ctx, held); err != nil {
					return err
				}
			}
		}
		if r.Value == nil {
			t.held = r
			continue
		}
		if err := t.write(ctx, r); err != nil {
			return err
		}
	}
	return nil
}

// record makes that of a change.
func (t *target) record(p *sink.Part, i int) (r *kgo.Record, err error) {
	c := &p.Changes.Changes[i]
	number := func(n int64) []byte { return strconv.AppendInt(nil, n, 10) }
	r = &kgo.Record{Topic: t.Topic, Headers: []kgo.RecordHeader{
		{Key: "weir-height", Value: number(p.Height)}, {Key: "weir-index", Value: number(p.Index(i))},
	}}
	if len(t.columns) == 0 {
		r.Headers = append(r.Headers, kgo.RecordHeader{Key: "weir-diff", Value: number(c.Diff)})
	} else {
		for i, column := range t.columns {
			t.keys.row.Values[i] = c.Row[column]
		}
		if r.Key, err = t.keys.text(); err != nil || c.Diff < 0 {
			return r, err
		}
	}
	t.rows.row.Values = c.Row
	r.Value, err = t.rows.text()
	return r, err
}

// write sends a record, in a transaction that it begins if there is none.
func (t *target) write(ctx context.Context, r *kgo.Record) error {
	if t.open == nil {
		if err := t.client.BeginTransaction(); err != nil {
			return t.judge(err)
		}
		t.open, t.close = context.WithTimeoutCause(ctx, transaction, errSilent)
	}
	t.client.Produce(t.open, r, t.sent) // what becomes of it is known at the end
	t.mu.Lock()
	defer t.mu.Unlock()
	return t.judge(t.failed)
}

func (t *target) sent(r *kgo.Record, err error) {
	if err == nil {
		return
	}
	t.mu.Lock()
	defer t.mu.Unlock()
	if errors.Is(err, kerr.MessageTooLarge) {
		err = sink.Refuse("the row %.200s has %d bytes, more than topic %q takes: raise its setting "+
			"max.message.bytes", r.Key, len(r.Value), r.Topic)
	}
	if t.failed == nil {
		t.failed = err
	}
}

// Commit ends the transaction, with the place in it.
func (t *target) Commit(ctx context.Context, at sink.Place) error {
	if t.held != nil {
		if err := t.write(ctx, t.held); err != nil {
			return err
		}
		t.held = nil
	}
	value, err := json.Marshal(place(at))
	if err != nil {
		return err
	}
	here := &kgo.Record{Topic: positions, Key: []byte(t.key()), Value: value}
	if err := t.write(ctx, here); err != nil {
		return err
	}
	return t.judge(t.end(ctx))
}

// end commits the transaction. After an error nobody knows whether it is in: Place finds out.
func (t *target) end(ctx context.Context) error {
	if err := t.client.Flush(t.open); err != nil {
		return context.Cause(t.open)
	}
	t.mu.Lock()
	err := t.failed
	t.mu.Unlock()
	if err != nil {
		return err
	}
	t.close()
	t.open = nil
	ctx, cancel := context.WithTimeoutCause(ctx, patience, errSilent)
	defer cancel()
	err = t.client.EndTransaction(ctx, kgo.TryCommit)
	if err != nil && ctx.Err() != nil {
		return context.Cause(ctx)
	}
	return err
}

// judge tells what waiting does not mend.
func (t *target) judge(err error) error {
	for _, no := range []error{
		kerr.TopicAuthorizationFailed, kerr.ClusterAuthorizationFailed, kerr.SaslAuthenticationFailed,
		kerr.TransactionalIDAuthorizationFailed, kerr.UnsupportedSaslMechanism, kerr.IllegalSaslState,
		kerr.InvalidTransactionTimeout,
	} {
		if errors.Is(err, no) {
			return sink.Refuse("Kafka refuses topic %q to this user: %w; it needs WRITE and CREATE for "+
				"the topic and %s, READ for the latter, and WRITE for the transactional id %q", t.Topic,
				err, positions, "weir-"+t.key())
		}
	}
	return err
}

// leave forgets what was not committed: the next program with the name, or this one, aborts it.
func (t *target) leave() {
	if t.client != nil {
		t.client.Close()
	}
	if t.open != nil {
		t.close()
	}
	t.client, t.open, t.held = nil, nil, nil
	t.mu.Lock()
	defer t.mu.Unlock()
	t.failed = nil
}

// Close aborts what was not committed, so that consumers need not wait for the broker to do so.
func (t *target) Close() error {
	if t.open != nil {
		ctx, cancel := context.WithTimeout(context.Background(), time.Second)
		defer cancel()
		if t.client.AbortBufferedRecords(ctx) == nil {
			_ = t.client.EndTransaction(ctx, kgo.TryAbort)
		}
	}
	t.leave()
	return nil
}
