package load

import (
	"cmp"
	"context"
	"fmt"
	"strconv"

	"weir/client"
	"weir/stream/value"
)

// loader writes the rows of a file that are not committed yet. It attaches the file position to
// each batch, so that an interrupted load resumes correctly whichever batches were in flight. It
// reads the next batch while the previous one is encoded and sent.
type loader struct {
	f        *File
	w        *lane
	maxRows  int // maximum rows per batch
	seal     func([]*value.Vec) ([]*value.Vec, error)
	rows     int64 // rows passed to the writer
	first    int64 // end offset of the first row to load, or 0 until it is known
	covered  int64 // end offset of the last row that a position covers
	position client.Position
	holds    holds
}

// newLoader returns a loader. f must have been opened with the positions of w. seal, if not nil,
// converts the file's columns to the relation's by encrypting some of them.
func newLoader(
	f *File, w *lane, batch int, seal func([]*value.Vec) ([]*value.Vec, error),
) (*loader, error) {
	batch = cmp.Or(batch, client.DefaultBatchRows)
	if batch < 1 || batch > client.MaxBatchRows {
		return nil, fmt.Errorf("the batch size is %d rows, but it must be 1 to %d", batch,
			client.MaxBatchRows)
	}
	l := &loader{f: f, w: w, maxRows: batch, seal: seal, covered: f.from.Next, position: f.from}
	if f.from.Source == "" {
		l.nameSource()
	}
	l.holds = f.computeHolds()
	return l, nil
}

// nameSource names the file after the sequence number of the lane's next row.
func (l *loader) nameSource() {
	l.f.from.Source = fileSource + strconv.FormatUint(l.w.LastSeq()+1, 10) + l.f.config.Label
}

// Position returns the position of the last rows that were passed to the writer.
func (l *loader) Position() client.Position { return l.position }

// batch is the result of one read.
type batch struct {
	chunk
	seen int64 // end offset of the last row read, including bad rows
	err  error
}

// Run loads the rows up to the current end of the file, and returns how many it passed to the
// writer; call Flush on the writer to wait for their commit. If the error satisfies
// isConflict, the load can resume with a new writer and the reopened file.
func (l *loader) Run(ctx context.Context) (sent uint64, err error) {
	if l.f.config.keepOrigins {
		return l.runIsolating(ctx)
	}
	free, full := make(chan *batch, 2), make(chan *batch, 2)
	for range 2 {
		free <- &batch{chunk: chunk{cols: l.f.schema.NewColumns(l.maxRows)}}
	}
	done := make(chan struct{})
	defer func() { close(free); <-done }()
	fitting := make(chan int, 1) // passes the batch size from the writer's goroutine to the reader's
	fitting <- l.w.Fitting(l.maxRows)
	go func() {
		defer close(done)
		defer close(full)
		maxRows := l.maxRows
		for b := range free {
			select {
			case maxRows = <-fitting:
			default:
			}
			b.reset()
			b.err = l.f.next(&b.chunk, maxRows)
			b.seen = l.f.seen
			full <- b
			if b.err != nil || len(b.ends) == 0 {
				return
			}
		}
	}()
	for b := range full {
		if ctx.Err() != nil {
			return sent, context.Cause(ctx)
		}
		if b.err != nil {
			if err := l.w.Flush(); err != nil {
				return sent, err
			}
			return sent, b.err
		}
		if len(b.ends) == 0 {
			return sent, l.skipTrailingBadRows(b.seen)
		}
		if err := l.write(&b.chunk); err != nil {
			return sent, err
		}
		sent += uint64(len(b.ends))
		select {
		case fitting <- l.w.Fitting(l.maxRows):
		default:
		}
		free <- b
	}
	return sent, nil
}

func (l *loader) write(b *chunk) (err error) {
	cols := b.cols
	if l.seal != nil {
		if cols, err = l.seal(cols); err != nil {
			return err
		}
	}
	if l.first == 0 {
		l.first = b.ends[0]
	}
	if l.f.from.Rows+l.rows == 0 { // another file may have taken the name while this one had no rows
		l.nameSource()
	}
	before := l.rows
	err = l.w.WriteAt(cols, func(rows int) (client.Position, error) {
		l.covered = b.ends[rows-1]
		l.w.Hold(l.holds.after(l.covered))
		p, err := l.f.position(l.first, l.covered, before+int64(rows))
		l.position = p
		return p, err
	})
	l.rows += int64(len(b.ends))
	return err
}

// skipTrailingBadRows writes a position that covers the bad rows at the end of the file, if there
// are any.
func (l *loader) skipTrailingBadRows(seen int64) error {
	if l.f.mark.head == 0 || seen <= l.covered {
		return nil
	}
	p, err := l.f.position(l.first, seen, l.rows)
	if err != nil {
		return err
	}
	l.covered, l.position = seen, p
	return l.w.WritePosition(p)
}
