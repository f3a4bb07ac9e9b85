package ingest

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"time"

	"weir/client"
	"weir/edge/record"
	"weir/internal/backoff"
	"weir/stream/row"
	"weir/stream/value"
)

const (
	// DefaultWait is how long a row waits for others that go with it.
	DefaultWait = time.Second
	// settling is how long rows that an ended program had under way may still come in.
	settling = 30 * time.Second
	// idlePosition is how long a position waits for a row that goes with it.
	idlePosition = 10 * time.Second
	// fullBatch is how many bytes of records a batch has at most: memory stays small, also where
	// records are long.
	fullBatch = 1 << 20
	// longRecord is how many bytes a record has at least whose row may be longer than the network
	// takes: ten bytes of JSON may be a hundred of an array.
	longRecord = 4 << 10
)

// Reader gives the records of a source that can be read again from any place.
type Reader interface {
	// Source names what is read. Another source has another name, also at the same address.
	Source() string
	// Seek goes to a place behind which nothing has been given yet, 0 for the beginning. mark is what
	// Mark has said there.
	Seek(ctx context.Context, next int64, mark []byte) error
	// Read returns the next records, at least one and at most most, and waits for them until ctx
	// ends. The end of a source is io.EOF.
	Read(ctx context.Context, most int) ([]record.Record, error)
	// Mark is by what the source is known again at a place, nil for nothing.
	Mark(next int64) []byte
	// Committed hears that all records before a place are in the network.
	Committed(next int64)
}

// Shape makes rows of records.
type Shape interface {
	// Row fills the values of a row, one for each column. A *record.Bad says why there is none;
	// record.ErrHeader that there is none to be. Of a record that stands for a deletion it fills the
	// key.
	Row(r *record.Record, row []value.Datum) error
}

// Config says where records go.
type Config struct {
	Client *client.Client
	// Writer is whose rows they are. No other program may write as the same producer.
	Writer client.WriterConfig
	Shape  func(*client.Schema) (Shape, error)
	Wait   time.Duration // longest time that a row waits for others; 0 means DefaultWait
	Batch  int           // most rows of a batch; 0 means client.DefaultBatchRows
	// Aside keeps a record that is no row. It may get the same one again after a restart.
	Aside func(r *record.Record, cause error) error
	// Kept, if set, returns when all that Aside was given is on disk. A position that stands behind
	// it is signed afterwards.
	Kept func() error
	// Gap writes a gap down. It may get the same one again after a restart.
	Gap func(ctx context.Context, r *record.Record) error
	// Committed, if set, hears how far the source is in, after the reader.
	Committed func(at client.Position)
}

// ErrOther says that another program writes as the same producer.
var ErrOther = errors.New("the producer is in use elsewhere")

// Run brings the records of a source in, until it ends, ctx ends, or something fails that waiting
// does not mend.
func Run(ctx context.Context, from Reader, cfg Config) error {
	if cfg.Wait == 0 {
		cfg.Wait = DefaultWait
	}
	if cfg.Batch == 0 {
		cfg.Batch = client.DefaultBatchRows
	}
	p := &pump{Config: cfg, from: from}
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
		if !client.Moved(err) {
			return err
		}
		// Bodies of a program that was killed may come in behind the position that was read, and also
		// behind the first ones of this program.
		if time.Since(p.began) > settling {
			return fmt.Errorf("%w: another program is writing to %s as producer %s of role %s: if this "+
				"gateway was copied, give the copy a name and a key of its own (%w)", ErrOther,
				cfg.Writer.Relation, cfg.Writer.Writer, cfg.Writer.Role, err)
		}
		if err := wait.Wait(ctx); err != nil {
			return err
		}
	}
}

// pump is one writer and what it has not yet written.
type pump struct {
	Config
	from  Reader
	began time.Time // when the network was first asked with success
	w     *client.Writer
	shape Shape
	row   []value.Datum
	ops   []row.Op // what the rows do; nil for a stream
	cols  []*value.Vec
	nexts []int64 // for each row in cols the place behind it
	bytes int     // of the records of cols
	first time.Time
	place client.Position // behind what was written
	next  int64           // behind what was read
	read  time.Time       // when something was read that no position stands for
	aside bool            // something was put aside since Kept
	search
}

func (p *pump) attempt(ctx context.Context) (err error) {
	if p.w, err = p.Client.NewWriter(ctx, p.Writer); err != nil {
		return err
	}
	defer p.w.Close()
	if err := p.find(ctx); err != nil {
		return err
	}
	schema := p.w.Schema()
	if p.shape, err = p.Shape(schema); err != nil {
		return err
	}
	p.row, p.cols, p.nexts = make([]value.Datum, len(schema.Types)), schema.NewColumns(p.Batch), nil
	p.ops = nil
	reading, stop := p.alert(ctx)
	defer stop()
	for {
		records, err := p.more(reading)
		if err != nil && !errors.Is(err, io.EOF) {
			return cmp.Or(p.w.Flush(), err) // a writer that has failed ends the reading
		}
		for i := range records {
			if err := p.take(ctx, &records[i]); err != nil {
				return err
			}
		}
		ended := errors.Is(err, io.EOF)
		if err := p.write(ended); err != nil {
			return err
		}
		if ended {
			return p.w.Flush()
		}
	}
}

// find reads how far the source is in, and goes there.
func (p *pump) find(ctx context.Context) error {
	places, unplaced, err := p.w.Positions()
	if errors.Is(err, client.ErrNoPositions) {
		return errors.New("the network runs protocol version 1, which does not track positions: " +
			"sources require version 2")
	}
	if err != nil {
		return err
	}
	if unplaced != nil {
		return fmt.Errorf("producer %s of role %s has written %d rows to %s without saying where they "+
			"come from: give this source a producer of its own", p.Writer.Writer, p.Writer.Role,
			unplaced.Rows, p.Writer.Relation)
	}
	p.place = client.Position{Source: p.from.Source()}
	for _, at := range places {
		if at.Source == p.place.Source {
			p.place = at
		}
	}
	if p.began.IsZero() {
		p.began = time.Now()
	}
	p.next, p.read, p.bytes = p.place.Next, time.Time{}, 0
	return p.from.Seek(ctx, p.place.Next, p.place.Mark)
}

// more reads records, no longer than the rows at hand may wait. None and no error: it is time to
// write.
func (p *pump) more(ctx context.Context) ([]record.Record, error) {
	until := time.Time{}
	switch {
	case len(p.nexts) > 0:
		until = p.first.Add(p.Wait)
	case !p.read.IsZero():
		until = p.read.Add(idlePosition)
	}
	waiting, cancel := ctx, context.CancelFunc(func() {})
	if !until.IsZero() {
		waiting, cancel = context.WithDeadline(ctx, until)
	}
	defer cancel()
	records, err := p.from.Read(waiting, p.w.Fitting(p.most(p.Batch))-len(p.nexts))
	if err != nil && waiting.Err() != nil {
		err = ctx.Err()
	}
	return records, err
}

// alert returns a context that ends when the writer has failed: a source may be silent for hours.
func (p *pump) alert(ctx context.Context) (context.Context, context.CancelFunc) {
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

// take makes a row of a record, or puts it where it belongs.
func (p *pump) take(ctx context.Context, r *record.Record) error {
	p.next = r.Next
	if p.read.IsZero() {
		p.read = time.Now()
	}
	if r.Gap != nil {
		return p.Gap(ctx, r)
	}
	err := p.shape.Row(r, p.row)
	if err == nil && len(r.Body)+len(r.Key) >= longRecord {
		// One that is longer than a transaction would stop all that follow.
		if long := row.CheckRowSize(len(row.AppendRowDatums(nil, p.row))); long != nil {
			err = &record.Bad{Reason: long.Msg}
		}
	}
	if errors.Is(err, record.ErrHeader) {
		return nil
	}
	if err == nil {
		err = p.found()
	}
	if err != nil {
		if bad := (*record.Bad)(nil); !errors.As(err, &bad) {
			return err
		}
		p.aside = true
		return p.Aside(r, err)
	}
	for i, c := range p.cols {
		c.AppendDatum(p.row[i])
	}
	if p.w.Schema().IsTable() {
		op := p.w.Put()
		if r.Body == nil {
			op = row.OpDelete
		}
		p.ops = append(p.ops, op)
	}
	if len(p.nexts) == 0 {
		p.first = time.Now()
	}
	p.nexts = append(p.nexts, r.Next)
	p.bytes += len(r.Body)
	if p.bytes >= fullBatch {
		return p.send()
	}
	return nil
}

// write sends the rows at hand if they are many or have waited long enough, or the source ended.
func (p *pump) write(ended bool) error {
	rows := len(p.nexts)
	switch {
	case rows > 0 && (ended || rows >= p.w.Fitting(p.most(p.Batch)) || time.Since(p.first) >= p.Wait):
		return p.send()
	case rows == 0 && !p.read.IsZero() && (ended || time.Since(p.read) >= idlePosition):
		if err := p.keep(); err != nil {
			return err
		}
		p.place.Next, p.place.Mark, p.read = p.next, p.from.Mark(p.next), time.Time{}
		return p.w.WritePosition(p.place)
	}
	return nil
}

// send gives the rows at hand to the writer, with the place behind them and behind the records
// after the last one that gave none.
func (p *pump) send() error {
	if err := p.keep(); err != nil {
		return err
	}
	p.nexts[len(p.nexts)-1] = p.next
	before := p.place.Rows
	err := p.w.ChangeAt(p.ops, p.cols, func(n int) (client.Position, error) {
		p.place.Next, p.place.Rows = p.nexts[n-1], before+int64(n)
		p.place.Mark = p.from.Mark(p.place.Next)
		return p.place, nil
	})
	for _, c := range p.cols {
		c.Reset()
	}
	p.nexts, p.ops, p.bytes, p.read = p.nexts[:0], p.ops[:0], 0, time.Time{}
	if err == nil && p.limit > 0 { // which batch is refused has to be known
		if err = p.w.Flush(); err == nil {
			p.limit *= 2
		}
	}
	return err
}

// keep makes sure that what was put aside is on disk.
func (p *pump) keep() error {
	if !p.aside || p.Kept == nil {
		return nil
	}
	p.aside = false
	return p.Kept()
}
