package sidecar

import (
	"bytes"
	"context"
	"fmt"
	"math"
	"slices"
	"strings"
	"sync"
	"sync/atomic"

	"weir/app/tx"
	"weir/client"
	"weir/client/arrowipc"
	"weir/stream/row"
	"weir/stream/value"
)

// A write waits while this many rows, or bytes of Arrow, are queued behind those being sent.
const (
	maxQueuedRows  = 1 << 19
	maxQueuedBytes = 32 << 20
)

// writer queues the rows of one source for a sender. Rows that arrive while a round is being sent
// form the next round, so single events share transactions without waiting for a timer.
type writer struct {
	*sender

	// replayed counts the committed rows that the parent has yet to supply again.
	replayed atomic.Int64

	mu      sync.Mutex
	queued  *round        // nil if nothing is queued
	changed chan struct{} // closed and replaced when queued changes
	// defaults says which columns have a default. It is nil until a frame omits a column.
	defaults map[string]bool
	// rowOfKey has the hash of each row that "distinct" has seen, by its primary key.
	rowOfKey map[string]uint64
}

// round is the rows that are sent, and committed, before any later ones.
type round struct {
	cols    []*value.Vec
	bytes   int
	hold    int64       // the lowest event time among the rows that will follow, or 0
	final   bool        // close the producer after the rows
	flushed chan fields // if not nil, receives the totals once the rows are committed
}

func newWriter(c *connection) *writer {
	return &writer{
		sender: newSender(c), changed: make(chan struct{}), rowOfKey: map[string]uint64{},
	}
}

func (w *writer) close() { w.stop(errClosed) }

type writerArgs struct {
	Relation string `json:"relation"`
	Name     string `json:"name"`
	Source   string `json:"source"`
	Replace  bool   `json:"replace"`
	// Replay says that the parent supplies the source from its first row, not from its position.
	Replay bool `json:"replay"`
	// Base is the position of the first row of a replay. Successive replays with ascending bases can
	// share a source, and so a single row of weir_positions.
	Base int64 `json:"base"`
	// Atomic holds the rows back until the flush, and refuses them unless they fit one transaction.
	Atomic bool `json:"atomic"`
	// Divert moves the invalid rows of a stream to <stream>_rejected, instead of failing.
	Divert bool `json:"divert"`
	// KeepLate accepts late rows, including those that earlier writers of the source have sent.
	KeepLate bool `json:"keep_late"`
}

// open finds the relation and the position of the source, and starts sending.
func (w *writer) open(_ context.Context, a writerArgs, _ []byte) (reply, error) {
	if err := w.start(a); err != nil {
		return reply{}, err
	}
	relation := w.schema.Relation
	out := fields{"position": w.stored.Next, "columns": relation.Columns, "key": relation.Key}
	w.replayed.Store(w.stored.Next - w.next)
	go w.run()
	return reply{result: out}, nil
}

// run sends rounds until the writer fails or is closed.
func (w *writer) run() {
	for {
		var r *round
		err := w.when(w.ctx, func() bool {
			if w.atomic && w.queued != nil && w.queued.flushed == nil {
				return false
			}
			r, w.queued = w.queued, nil
			return r != nil
		})
		if err == nil {
			err = w.send(r)
		}
		if err != nil {
			w.stop(err)
			return
		}
	}
}

// when calls change under the lock, again after every change of the queue, until it returns true.
func (w *writer) when(ctx context.Context, change func() bool) error {
	for w.ctx.Err() == nil {
		w.mu.Lock()
		changed, done := w.changed, change()
		if done {
			close(w.changed)
			w.changed = make(chan struct{})
		}
		w.mu.Unlock()
		if done {
			return nil
		}
		select {
		case <-changed:
		case <-w.ctx.Done():
		case <-ctx.Done():
			return ctx.Err()
		}
	}
	return w.failed()
}

// enqueue waits for space in the queue, and then lets add extend the next round.
func (w *writer) enqueue(ctx context.Context, add func(*round)) error {
	return w.when(ctx, func() bool {
		if w.queued == nil {
			w.queued = &round{cols: w.schema.NewColumns(0)}
		}
		r := w.queued
		if r.flushed != nil || r.cols[0].Len() >= maxQueuedRows || r.bytes >= maxQueuedBytes {
			return false
		}
		add(r)
		return true
	})
}

func (w *writer) dispatch(ctx context.Context, r *request) (reply, error) {
	switch r.Op {
	case "check":
		return call(ctx, r, w.check)
	case "distinct":
		return call(ctx, r, w.distinct)
	case "write":
		return call(ctx, r, w.write)
	case "flush":
		return call(ctx, r, w.flush)
	}
	return reply{}, fail("08P01", "a writer has no operation %q", r.Op)
}

type checkArgs struct {
	Before int64 `json:"before"` // the number of rows that will be written before these
	// Partial says that the rows will not be sent, and so may omit any column.
	Partial bool `json:"partial"`
}

// check converts rows without writing them, and returns their lowest event time. latest is the
// greatest time of the first watermark with the index of its last row, or nil without a watermark.
func (w *writer) check(ctx context.Context, a checkArgs, rows []byte) (reply, error) {
	unsent := w.replayed.Load() - a.Before
	if a.Partial {
		unsent = math.MaxInt64
	}
	cols, err := w.convert(ctx, rows, unsent)
	if err != nil {
		return reply{}, err
	}
	var hold int64
	var latest []int64
	for i, times := range eventTimes(w.schema, cols) {
		if hold = tx.HoldFor(hold, times); i == 0 {
			latest = latestOf(times)
		}
	}
	return reply{result: fields{"hold": hold, "latest": latest}}, nil
}

// latestOf returns the greatest time, and the last index that has it.
func latestOf(times *value.Vec) []int64 {
	greatest, at := int64(math.MinInt64), 0
	for i, t := range times.Ints {
		if t >= greatest && !times.IsNull(i) {
			greatest, at = t, i
		}
	}
	return []int64{greatest, int64(at)}
}

// distinct converts rows without writing them, and refuses one that has the primary key of a
// different row of this or an earlier call. Keys are compared as the table compares them.
func (w *writer) distinct(ctx context.Context, _ struct{}, rows []byte) (reply, error) {
	cols, err := w.convert(ctx, rows, math.MaxInt64)
	if err != nil {
		return reply{}, err
	}
	cols = w.schema.Generate(cols)
	hashes := make([]uint64, cols[0].Len())
	for _, c := range cols {
		c.HashInto(hashes)
	}
	var keyCols []*value.Vec
	for _, i := range w.schema.Relation.Key {
		keyCols = append(keyCols, cols[i])
	}
	w.mu.Lock()
	defer w.mu.Unlock()
	for i, hash := range hashes {
		key := string(row.AppendKey(nil, keyCols, i))
		if other, seen := w.rowOfKey[key]; seen && other != hash {
			return reply{}, repeatedKey(keyCols, i)
		}
		w.rowOfKey[key] = hash
	}
	return reply{}, nil
}

func repeatedKey(keyCols []*value.Vec, i int) error {
	var texts []string
	for _, c := range keyCols {
		texts = append(texts, value.Format(c.Datum(i)))
	}
	return fail("21000", "several different rows have the key (%s), and they have no order; none "+
		"of the rows was written", strings.Join(texts, ", ")).
		withHint("Keep one row for each key, for example with row_number() over the key, ordered " +
			"by time.")
}

type writeArgs struct {
	Hold int64 `json:"hold"`
}

// write queues all the rows of an Arrow stream, or none of them.
func (w *writer) write(ctx context.Context, a writeArgs, rows []byte) (reply, error) {
	cols, err := w.convert(ctx, rows, w.replayed.Load())
	if err != nil {
		return reply{}, err
	}
	tooLarge := false
	err = w.enqueue(ctx, func(r *round) {
		if tooLarge = w.atomic && (r.cols[0].Len()+cols[0].Len() > client.MaxBatchRows ||
			r.bytes+len(rows) >= maxQueuedBytes); tooLarge {
			return
		}
		for i, c := range cols {
			r.cols[i].AppendVec(c)
		}
		r.bytes, r.hold = r.bytes+len(rows), a.Hold
		w.replayed.Add(-int64(cols[0].Len()))
	})
	if tooLarge {
		return reply{}, needsSource()
	}
	return reply{}, err
}

type flushArgs struct {
	Final bool `json:"final"`
}

// flush waits until all queued rows are committed, and returns the totals since the last flush.
func (w *writer) flush(ctx context.Context, a flushArgs, _ []byte) (reply, error) {
	flushed := make(chan fields, 1)
	err := w.enqueue(ctx, func(r *round) { r.final, r.flushed = a.Final, flushed })
	if err != nil {
		return reply{}, err
	}
	select {
	case totals := <-flushed:
		return reply{result: totals}, nil
	case <-w.ctx.Done():
		return reply{}, w.failed()
	case <-ctx.Done():
		return reply{}, ctx.Err()
	}
}

// convert decodes an Arrow stream into the columns of the relation. If it has no more than the
// given number of replayed rows, it will not be sent. It may then omit any column, such as one with
// a default that was added after its rows were committed.
func (w *writer) convert(ctx context.Context, rows []byte, replayed int64) ([]*value.Vec, error) {
	if replayed > 0 {
		schema := nullable(w.schema)
		r, err := arrowipc.NewReader(bytes.NewReader(rows), schema)
		if err != nil {
			return nil, err
		}
		if cols, err := readAll(r, schema); err != nil || int64(cols[0].Len()) <= replayed {
			return cols, err
		}
	}
	r, err := arrowipc.NewReader(bytes.NewReader(rows), w.schema)
	if err != nil {
		return nil, err
	}
	for i, c := range w.schema.Relation.Columns {
		if !r.Has(i) && c.Generated == "" {
			if err := w.checkOmitted(ctx, c.Name); err != nil {
				return nil, err
			}
		}
	}
	return readAll(r, w.schema)
}

func readAll(r *arrowipc.Reader, schema *client.Schema) (cols []*value.Vec, err error) {
	cols = schema.NewColumns(0)
	for n := 1; n > 0 && err == nil; {
		n, err = r.Fill(cols, arrowipc.BatchRows)
	}
	return cols, err
}

// nullable returns a copy of a schema without NOT NULL.
func nullable(schema *client.Schema) *client.Schema {
	out, relation := *schema, *schema.Relation
	relation.Columns = slices.Clone(relation.Columns)
	for i := range relation.Columns {
		relation.Columns[i].NotNull = false
	}
	out.Relation = &relation
	return &out
}

// checkOmitted refuses to omit a column that has a default. A signed batch has a value for every
// column, so the row would get NULL where INSERT gives it the default.
func (w *writer) checkOmitted(ctx context.Context, column string) error {
	w.mu.Lock()
	defaults := w.defaults
	w.mu.Unlock()
	if defaults == nil {
		defaults = map[string]bool{}
		if _, err := bounded(w.conn, w.readDefaults)(ctx, defaults, nil); err != nil {
			return err
		}
		w.mu.Lock()
		w.defaults = defaults
		w.mu.Unlock()
	}
	if defaults[column] {
		return fail("0A000", "column %q is missing, and signed rows do not get its default", column).
			withHint("Give it a value, or None for NULL.")
	}
	return nil
}

func (w *writer) readDefaults(ctx context.Context, into map[string]bool, _ []byte) (reply, error) {
	res, err := w.conn.reader.Query(ctx, fmt.Sprintf("SELECT attname FROM pg_catalog.pg_attribute "+
		"WHERE attrelid = %d AND (atthasdef OR attidentity <> '') AND attgenerated = ''",
		w.schema.Relation.ID))
	if err != nil {
		return reply{}, err
	}
	for _, name := range slices.Concat(res.Rows...) {
		if name != nil {
			into[*name] = true
		}
	}
	return reply{}, nil
}

// eventTimes returns the columns that have a watermark.
func eventTimes(schema *client.Schema, cols []*value.Vec) (times []*value.Vec) {
	for i, c := range schema.Relation.Columns {
		if !c.Watermark {
			continue
		}
		if c.Generated != "" {
			cols = schema.Generate(cols)
		}
		times = append(times, cols[i])
	}
	return times
}
