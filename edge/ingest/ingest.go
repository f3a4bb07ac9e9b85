package ingest

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"time"

	"weir/client"
	"weir/client/route"
	"weir/edge/record"
	"weir/internal/backoff"
	"weir/stream/row"
	"weir/stream/value"
)

const (
	// DefaultWait is the default time for which rows are collected into a batch.
	DefaultWait = time.Second
	// inFlightTimeout is how long rows submitted by a previous process may still be committed.
	inFlightTimeout = 30 * time.Second
	// idlePositionDelay is how long a new position waits for a row to accompany it, before it is
	// written on its own.
	idlePositionDelay = 10 * time.Second
	// maxBatchBytes is the total record size at which a batch is sent. It bounds memory use when
	// records are large.
	maxBatchBytes = 1 << 20
	// rowSizeCheckThreshold is the record size from which the row is checked against the network's
	// size limit. It is far below that limit, because ten bytes of JSON can decode to a hundred bytes
	// of an array.
	rowSizeCheckThreshold = 4 << 10
)

// Reader reads the records of a source that can be replayed from any position.
type Reader interface {
	// Source returns an ID for the data being read. Different data has a different ID, even at the
	// same address.
	Source() string
	// Seek moves to position next, where 0 is the beginning. mark is the value that Mark returned for
	// that position.
	Seek(ctx context.Context, next int64, mark []byte) error
	// Read returns between one and limit records, and blocks until one is available or ctx is done. It
	// returns io.EOF at the end of the source.
	Read(ctx context.Context, limit int) ([]record.Record, error)
	// Mark returns a fingerprint of the source at a position, with which Seek can check that the data
	// is still the same. It may be nil.
	Mark(next int64) []byte
	// Committed notifies the reader that all records before position next have been committed.
	Committed(next int64)
}

// Successor is a Reader that needs to know whether its producer has read other data before.
type Successor interface {
	// Succeeds is called before Seek with the producer's latest position, if that belongs to another
	// source ID and there is none for the reader's own.
	Succeeds(source string, mark []byte)
}

// KeyOrderer is a Reader that can tell when the records of a key may be out of order.
type KeyOrderer interface {
	// KeepKeyOrder is called before Seek if records replace rows, so that their order matters.
	KeepKeyOrder()
}

// Decoder turns records into rows.
type Decoder interface {
	// Decode fills row with one value per column. For a tombstone, it fills only the key. It returns a
	// *record.DecodeError if the record is invalid, and record.ErrHeader if the record is a header to
	// be skipped.
	Decode(r *record.Record, row []value.Datum) error
}

// Config specifies where and how Run writes records.
type Config struct {
	Client *client.Client
	// Writer identifies the relation and the producer. No other process may write as the same
	// producer.
	Writer     client.WriterConfig
	NewDecoder func(*client.Schema) (Decoder, error)
	Wait       time.Duration // how long rows are collected into a batch; 0 means DefaultWait
	Batch      int           // maximum rows per batch; 0 means client.DefaultBatchRows
	// DeadLetter stores a record that could not become a row. After a restart, it may be called again
	// for the same record. If it fails, Run commits the rows before the record and returns the error.
	DeadLetter func(r *record.Record, cause error) error
	// SyncDeadLetters, if set, makes all dead letters durable. It is called before a position beyond
	// them is signed.
	SyncDeadLetters func() error
	// Gap records a gap. After a restart, it may be called again for the same gap. Its error
	// is treated like that of DeadLetter.
	Gap func(ctx context.Context, r *record.Record) error
	// Committed, if set, is called with each committed position, after Reader.Committed.
	Committed func(at client.Position)
	// ReplaceKeyed lets a record that has a key replace a row, even without Writer.Replace.
	ReplaceKeyed bool
	// Route, if set, selects the rows of one part.
	Route *Route
	// Keys, if set, is shared by the partitions of a source that write to the same relation.
	Keys *KeyOrigins
}

// ErrProducerInUse reports that another process is writing as the same producer.
var ErrProducerInUse = errors.New("the producer is in use elsewhere")

// ErrStopped matches the errors of a source that cannot pass a record without losing data. It stays
// there until somebody changes the relation or the settings.
var ErrStopped = errors.New("the source has stopped")

// Stop formats an error that matches ErrStopped.
func Stop(format string, args ...any) error { return stopError{fmt.Errorf(format, args...)} }

type stopError struct{ error }

func (stopError) Is(target error) bool { return target == ErrStopped }

// Run ingests the records of a source until the source ends, ctx is done or an error occurs that
// Run cannot recover from.
func Run(ctx context.Context, from Reader, cfg Config) error {
	cfg.Wait = cmp.Or(cfg.Wait, DefaultWait)
	cfg.Batch = cmp.Or(cfg.Batch, client.DefaultBatchRows)
	p := &ingester{Config: cfg, from: from}
	p.Writer.Committed = func(at client.Position) {
		from.Committed(at.Next)
		if cfg.Committed != nil {
			cfg.Committed(at)
		}
	}
	wait := backoff.New()
	for {
		err := p.attempt(ctx)
		if p.narrow(err, p.Batch) {
			continue
		}
		if !client.IsLaneConflict(err) {
			return err
		}
		// Transactions of a killed predecessor may be committed after this process has read the position,
		// and even after its own first transactions. A conflict therefore indicates another writer only
		// once inFlightTimeout has passed.
		if time.Since(p.began) > inFlightTimeout {
			return fmt.Errorf("%w: another program is writing to %s as producer %s of role %s: if this "+
				"gateway was copied, stop the copy, or give it a name and a key of its own, with which it "+
				"reads a queue or file again from the beginning (%w)", ErrProducerInUse,
				cfg.Writer.Relation, cfg.Writer.Writer, cfg.Writer.Role, err)
		}
		if err := wait.Wait(ctx); err != nil {
			return err
		}
	}
}

// ingester holds a writer and the batch that is being collected for it.
type ingester struct {
	Config
	from     Reader
	began    time.Time // when the position was first read from the network
	w        *client.Writer
	decoder  Decoder
	row      []value.Datum
	encoded  []byte   // buffer for checking the size of row
	ops      []row.Op // operation of each row; nil for a stream
	cols     []*value.Vec
	nexts    []int64 // source position after each row in cols
	bytes    int     // total size of the records in cols
	first    time.Time
	position client.Position // position after the last submitted row
	next     int64           // position after the last record read
	readAt   time.Time       // when the oldest record not covered by a position was read
	unsynced bool            // dead letters were added since the last sync
	stored   bool            // the network has a position for this source, or one is on its way
	recent   *recentRows
	rejectionSearch

	router      *route.Router // nil without Route
	routeColumn int
}

func (p *ingester) attempt(ctx context.Context) (err error) {
	if p.w, err = p.Client.NewWriter(ctx, p.Writer); err != nil {
		return err
	}
	defer p.w.Close()
	if err := p.resume(ctx); err != nil {
		return err
	}
	schema := p.w.Schema()
	if p.decoder, err = p.NewDecoder(schema); err != nil {
		return err
	}
	p.row, p.cols, p.nexts = make([]value.Datum, len(schema.Types)), schema.NewColumns(p.Batch), nil
	p.ops, p.recent = nil, nil
	reading, stop := p.cancelOnFailure(ctx)
	defer stop()
	for {
		records, err := p.readMore(reading)
		if err != nil && !errors.Is(err, io.EOF) {
			if reading.Err() == nil { // the source may stay at this error, so deliver the rows before it
				return cmp.Or(p.commitPending(), err)
			}
			return cmp.Or(p.w.Flush(), err) // a writer failure cancels the read, so report it first
		}
		for i := range records {
			if err := p.add(ctx, &records[i]); err != nil {
				return err
			}
		}
		ended := errors.Is(err, io.EOF)
		if err := p.maybeSend(ended); err != nil {
			return err
		}
		if ended {
			return p.w.Flush()
		}
	}
}

// resume reads the committed position from the network, and seeks the reader to it.
func (p *ingester) resume(ctx context.Context) error {
	positions, untracked, err := p.w.Positions()
	if err != nil {
		return err
	}
	if untracked != nil {
		return fmt.Errorf("producer %s of role %s has written %d rows to %s without a source position: "+
			"give this source a producer of its own", p.Writer.Writer, p.Writer.Role,
			untracked.Rows, p.Writer.Relation)
	}
	suffix, err := p.checkRouting(ctx, positions)
	if err != nil {
		return err
	}
	p.position, p.stored = client.Position{Source: p.from.Source()}, false
	for _, at := range positions {
		if at.Source == p.position.Source {
			p.position, p.stored = at, true
		}
	}
	p.position.Source += suffix
	if s, ok := p.from.(Successor); ok && !p.stored && len(positions) > 0 {
		last := positions[len(positions)-1]
		s.Succeeds(last.Source, last.Mark)
	}
	if k, ok := p.from.(KeyOrderer); ok && p.hasPrimaryKey() && (p.Writer.Replace || p.ReplaceKeyed) {
		k.KeepKeyOrder()
	}
	if p.began.IsZero() {
		p.began = time.Now()
	}
	p.next, p.readAt, p.bytes = p.position.Next, time.Time{}, 0
	return p.from.Seek(ctx, p.position.Next, p.position.Mark)
}

func (p *ingester) hasPrimaryKey() bool {
	return p.w.Schema().IsTable() && len(p.w.Schema().Relation.Key) > 0
}

// readMore reads records, blocking no longer than the pending rows or position may wait. It returns
// no records and no error when it is time to write them.
func (p *ingester) readMore(ctx context.Context) ([]record.Record, error) {
	until := time.Time{}
	switch {
	case len(p.nexts) > 0:
		until = p.first.Add(p.Wait)
	case !p.readAt.IsZero():
		until = p.readAt.Add(idlePositionDelay)
	}
	waiting, cancel := ctx, context.CancelFunc(func() {})
	if !until.IsZero() {
		waiting, cancel = context.WithDeadline(ctx, until)
	}
	defer cancel()
	records, err := p.from.Read(waiting, p.w.Fitting(p.batchLimit(p.Batch))-len(p.nexts))
	if err != nil && waiting.Err() != nil {
		err = ctx.Err()
	}
	return records, err
}

// cancelOnFailure returns a context that is cancelled when the writer fails. Without it, a source
// that is silent for hours would hide the failure.
func (p *ingester) cancelOnFailure(ctx context.Context) (context.Context, context.CancelFunc) {
	reading, stop := context.WithCancel(ctx)
	failed := p.w.Failed()
	go func() {
		select {
		case <-failed:
			stop()
		case <-reading.Done():
		}
	}()
	return reading, stop
}

// add appends a record's row to the batch, or handles the record as a gap, header or dead letter.
func (p *ingester) add(ctx context.Context, r *record.Record) (err error) {
	searching := p.reason != nil
	switch {
	case r.Gap != nil:
		err = p.Gap(ctx, r)
	case !r.PositionOnly:
		err = p.apply(ctx, r)
	}
	if bad := (*record.DecodeError)(nil); errors.As(err, &bad) {
		p.unsynced = true
		err = p.DeadLetter(r, err)
	}
	if err != nil {
		return cmp.Or(p.commitPending(), err)
	}
	// The position advances only now, because apply may have sent the rows before the record.
	if p.next = r.Next; p.readAt.IsZero() {
		p.readAt = time.Now()
	}
	if r.PositionOnly && !p.stored { // without a first position, a restart could not detect a loss
		p.stored, p.readAt = true, time.Now().Add(-idlePositionDelay)
	}
	switch {
	case searching && p.reason == nil:
		// If the next row is rejected too, the search must resume after this one.
		if err = p.sendPosition(); err == nil {
			err = p.w.Flush()
		}
	case p.bytes >= maxBatchBytes:
		err = p.send()
	}
	return err
}

// apply decodes a record, and adds its effect to the batch.
func (p *ingester) apply(ctx context.Context, r *record.Record) error {
	err := p.decoder.Decode(r, p.row)
	if errors.Is(err, record.ErrHeader) {
		return nil
	}
	if err != nil {
		return err
	}
	c, err := p.routeChange(ChangeOf(p.decoder, r))
	if err != nil || c.Action == Ignore {
		return err
	}
	op := p.w.Put()
	switch {
	case c.Action == Delete:
		op = row.OpDelete
	case p.ReplaceKeyed && r.Key != nil && p.hasPrimaryKey():
		op = row.OpUpsert
	}
	if c.Action != Truncate && op != row.OpInsert {
		err = p.checkKeyOrigin(ctx)
	}
	if err != nil {
		return err
	}
	size := len(r.Body)
	if len(c.Unchanged) > 0 {
		if err := p.fillUnchanged(ctx, c); err != nil {
			return err
		}
		for _, i := range c.Unchanged {
			size += len(p.row[i].S)
		}
	}
	if size+len(r.Key) >= rowSizeCheckThreshold || r.Value != nil || r.Headers != nil {
		// A row that does not fit in a transaction would block all later rows.
		p.encoded = row.AppendRowDatums(p.encoded[:0], p.row)
		if long := row.CheckRowSize(len(p.encoded)); long != nil {
			return &record.DecodeError{Reason: long.Msg}
		}
	}
	if err := p.takeRejection(); err != nil {
		return err
	}
	if c.Action == Truncate {
		return p.truncate(ctx)
	}
	if c.OldKey != nil {
		p.appendRow(row.OpDelete, c.OldKey, p.next)
	}
	p.appendRow(op, p.row, r.Next)
	p.bytes += size
	return nil
}

// appendRow adds a row to the batch. next is the position at which to resume after it.
func (p *ingester) appendRow(op row.Op, values []value.Datum, next int64) {
	for i, c := range p.cols {
		c.AppendDatum(values[i])
	}
	if p.w.Schema().IsTable() {
		p.ops = append(p.ops, op)
		p.remember(op, values)
	}
	if len(p.nexts) == 0 {
		p.first = time.Now()
	}
	p.nexts = append(p.nexts, next)
}

// maybeSend sends the batch if it is full, has waited long enough, or the source has ended. If
// records were read but produced no rows, it eventually writes the position alone.
func (p *ingester) maybeSend(ended bool) error {
	rows := len(p.nexts)
	switch {
	case rows > 0 && (ended || rows >= p.w.Fitting(p.batchLimit(p.Batch)) ||
		time.Since(p.first) >= p.Wait):
		return p.send()
	case rows == 0 && !p.readAt.IsZero() && (ended || time.Since(p.readAt) >= idlePositionDelay):
		return p.sendPosition()
	}
	return nil
}

// sendPosition writes the position after the last record that was read. The batch must be empty.
func (p *ingester) sendPosition() error {
	if err := p.syncPending(); err != nil {
		return err
	}
	p.position.Next, p.position.Mark, p.readAt = p.next, p.from.Mark(p.next), time.Time{}
	return p.w.WritePosition(p.position)
}

// send passes the batch to the writer. The final position also covers any trailing records that
// produced no row.
func (p *ingester) send() error {
	if err := p.syncPending(); err != nil {
		return err
	}
	p.nexts[len(p.nexts)-1] = p.next
	before := p.position.Rows
	err := p.w.ChangeAt(p.ops, p.cols, func(n int) (client.Position, error) {
		p.position.Next, p.position.Rows = p.nexts[n-1], before+int64(n)
		p.position.Mark = p.from.Mark(p.position.Next)
		return p.position, nil
	})
	for _, c := range p.cols {
		c.Reset()
	}
	p.nexts, p.ops, p.bytes, p.readAt = p.nexts[:0], p.ops[:0], 0, time.Time{}
	if err == nil && p.limit > 0 { // wait, so that a rejection can be attributed to this batch
		if err = p.w.Flush(); err == nil {
			p.limit *= 2
		}
	}
	return err
}

// syncPending makes any new dead letters durable.
func (p *ingester) syncPending() error {
	if !p.unsynced || p.SyncDeadLetters == nil {
		return nil
	}
	p.unsynced = false
	return p.SyncDeadLetters()
}
