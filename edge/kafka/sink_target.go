package kafka

import (
	"bytes"
	"cmp"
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

// target is a sink.Target that writes to a Kafka topic.
type target struct {
	*Address
	name string
	log  func(format string, args ...any)
	// acceptGap lets the sink start again with all rows after its topic has been deleted.
	acceptGap bool
	topicID   string // of the topic that receives the changes; empty if it is not known

	id        string // random ID of this process; see runKey
	runs      int
	begun     bool // Position has succeeded at least once
	client    *kgo.Client
	txnCtx    context.Context // expires with the open transaction; nil if there is none
	txnCancel context.CancelFunc
	columns   []int
	keys      jsonEncoder
	rows      jsonEncoder
	held      *kgo.Record // a deletion, held back in case it is half of an update

	maxMessageBytes atomic.Int32 // the topic's max.message.bytes
	mu              sync.Mutex
	failed          error // first error in producing a record
}

var _ sink.Target = (*target)(nil)

// CommitPolicy commits long before the transaction timeout, splitting large blocks if necessary.
func (t *target) CommitPolicy() sink.CommitPolicy {
	return sink.CommitPolicy{Rows: 50_000, Wait: transactionTimeout / 20, SplitBlocks: true}
}

// Begin creates the topic if it does not exist, with compaction if the relation has a key.
func (t *target) Begin(ctx context.Context, rel *api.Relation) error {
	t.columns = rel.Key
	settings := map[string]*string{}
	if len(rel.Key) > 0 {
		settings["cleanup.policy"] = new("compact")
	}
	id, err := t.ensureTopic(ctx, t.Topic, -1, settings)
	if err = cmp.Or(err, t.checkTopicID(id)); err != nil {
		return t.classify(err)
	}
	t.loadMaxMessageBytes(ctx)
	key := make([]api.RelationColumn, len(rel.Key))
	for i, c := range rel.Key {
		key[i] = rel.Columns[c]
	}
	return errors.Join(t.keys.begin(key), t.rows.begin(rel.Columns))
}

// jsonEncoder encodes rows as JSON objects.
type jsonEncoder struct {
	format.Writer
	buf bytes.Buffer
	row format.Row
}

// bufferChunk is the number of encoded bytes after which a new buffer is allocated.
const bufferChunk = 64 << 10

func (l *jsonEncoder) begin(columns []api.RelationColumn) (err error) {
	l.row.Values = make([]*string, len(columns))
	l.Writer, err = format.New("ndjson", &l.buf, columns, format.Options{})
	if err != nil {
		return sink.Permanent("%w", err)
	}
	return nil
}

// encode returns the JSON of l.row. The bytes are never overwritten, because a record refers to
// them until it has been sent.
func (l *jsonEncoder) encode() ([]byte, error) {
	if l.buf.Len() >= bufferChunk {
		l.buf = *bytes.NewBuffer(make([]byte, 0, 2*bufferChunk))
	}
	from := l.buf.Len()
	if err := errors.Join(l.Write(&l.row), l.Flush()); err != nil {
		return nil, sink.Permanent("%w", err) // the buffer cannot fail, so the row is the cause
	}
	all := l.buf.Bytes()
	return all[from : len(all)-1 : len(all)-1], nil
}

// Write produces changes asynchronously. It blocks while too many records are in flight.
func (t *target) Write(ctx context.Context, p *sink.Chunk) error {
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

// record builds the Kafka record for change i.
func (t *target) record(p *sink.Chunk, i int) (r *kgo.Record, err error) {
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
		if r.Key, err = t.keys.encode(); err != nil || c.Diff < 0 {
			return r, err
		}
	}
	t.rows.row.Values = c.Row
	r.Value, err = t.rows.encode()
	return r, err
}

// write produces a record, beginning a transaction if none is open.
func (t *target) write(ctx context.Context, r *kgo.Record) error {
	if t.txnCtx == nil {
		if err := t.client.BeginTransaction(); err != nil {
			return t.classify(err)
		}
		t.txnCtx, t.txnCancel = context.WithTimeoutCause(ctx, transactionTimeout, errNoResponse)
	}
	t.client.Produce(t.txnCtx, r, t.sent) // the outcome is checked at commit
	t.mu.Lock()
	defer t.mu.Unlock()
	return t.classify(t.failed)
}

func (t *target) sent(r *kgo.Record, err error) {
	if err == nil {
		return
	}
	t.mu.Lock()
	defer t.mu.Unlock()
	if errors.Is(err, kerr.MessageTooLarge) {
		err = sink.Permanent(
			"the row %.200s has %d bytes, more than topic %q accepts: raise its setting "+
				"max.message.bytes", r.Key, len(r.Value), r.Topic)
	}
	t.failed = cmp.Or(t.failed, err)
}

// Commit writes the position and commits the transaction.
func (t *target) Commit(ctx context.Context, at sink.Position) error {
	if t.held != nil && at.Index > 0 { // the rest of the block may turn the deletion into an update
		if at.Index--; at.Index == 0 {
			at.Height--
		}
	} else if t.held != nil {
		if err := t.write(ctx, t.held); err != nil {
			return err
		}
		t.held = nil
	}
	// The client may have followed the name to a new topic. If this fails, the next commit checks.
	looking, cancel := context.WithTimeout(ctx, probeTimeout)
	defer cancel()
	id, _ := t.lookUp(looking, t.Topic)
	if err := t.checkTopicID(id); err != nil {
		return err
	}
	value, _ := json.Marshal(storedPosition{at.Height, at.Index, at.Of, t.topicID}) // cannot fail
	here := &kgo.Record{Topic: positionsTopic, Key: []byte(t.positionKey()), Value: value}
	if err := t.write(ctx, here); err != nil {
		return err
	}
	return t.classify(t.commitTransaction(ctx))
}

// commitTransaction flushes and commits the open transaction. After an error the outcome is
// unknown, and the next call to Position determines it.
func (t *target) commitTransaction(ctx context.Context) error {
	if err := t.client.Flush(t.txnCtx); err != nil {
		return context.Cause(t.txnCtx)
	}
	t.mu.Lock()
	err := t.failed
	t.mu.Unlock()
	if err != nil {
		return err
	}
	t.txnCancel()
	t.txnCtx = nil
	ctx, cancel := context.WithTimeoutCause(ctx, brokerTimeout, errNoResponse)
	defer cancel()
	err = t.client.EndTransaction(ctx, kgo.TryCommit)
	if err != nil && ctx.Err() != nil {
		return context.Cause(ctx)
	}
	return err
}

// classify marks the errors that a retry cannot fix as permanent.
func (t *target) classify(err error) error {
	if isLoginFailure(err) {
		return sink.Permanent("%w", t.loginError(err))
	}
	for _, permanent := range []error{
		kerr.TopicAuthorizationFailed, kerr.ClusterAuthorizationFailed,
		kerr.TransactionalIDAuthorizationFailed, kerr.InvalidTransactionTimeout,
	} {
		if errors.Is(err, permanent) {
			return sink.Permanent(
				"Kafka denies this user access to topic %q: %w; it needs WRITE and CREATE for "+
					"the topic and %s, READ for the latter, and WRITE for the transactional id %q", t.Topic,
				err, positionsTopic, "weir-"+t.positionKey())
		}
	}
	return t.withLoginAdvice(err)
}

// disconnect closes the client and abandons uncommitted records. The next producer with the same
// transactional ID aborts them.
func (t *target) disconnect() {
	if t.client != nil {
		t.client.Close()
	}
	if t.txnCtx != nil {
		t.txnCancel()
	}
	t.client, t.txnCtx, t.held = nil, nil, nil
	t.mu.Lock()
	defer t.mu.Unlock()
	t.failed = nil
}

// Close aborts the open transaction, so that consumers need not wait for it to time out.
func (t *target) Close() error {
	if t.txnCtx != nil {
		ctx, cancel := context.WithTimeout(context.Background(), time.Second)
		defer cancel()
		if t.client.AbortBufferedRecords(ctx) == nil {
			_ = t.client.EndTransaction(ctx, kgo.TryAbort)
		}
	}
	t.disconnect()
	return nil
}
