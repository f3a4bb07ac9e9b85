package load

import (
	"context"
	"fmt"
	"strconv"

	"weir/client"
	"weir/stream/value"
)

// loader writes the rows of a file that are not in yet, and beside each batch how far the file has
// been read: a load that was cut short goes on there, whatever was under way. The next batch is
// read while one is encoded and sent.
type loader struct {
	f     *File
	w     *client.Writer
	most  int // rows of a batch
	seal  func([]*value.Vec) ([]*value.Vec, error)
	rows  int64 // that were taken
	first int64 // end of the first row of the file that counts, 0 before it is known
	told  int64 // end of the last row that a position has
	place client.Position
	holds holds
}

// newLoader returns a loader. The writer's Positions are those that the file was opened with. seal,
// if set, makes the relation's columns of those that the file has, where they differ.
func newLoader(
	f *File, w *client.Writer, batch int, seal func([]*value.Vec) ([]*value.Vec, error),
) (*loader, error) {
	if batch == 0 {
		batch = client.DefaultBatchRows
	}
	if batch < 1 || batch > client.MaxBatchRows {
		return nil, fmt.Errorf("a batch of %d rows, but it must be 1 to %d", batch, client.MaxBatchRows)
	}
	if f.from.Source == "" {
		f.from.Source = fileSource + strconv.FormatUint(w.LastSeq()+1, 10) + f.config.Label
	}
	l := &loader{f: f, w: w, most: batch, seal: seal, told: f.from.Next, place: f.from}
	if w.Holds() {
		l.holds = f.surveyHolds()
	}
	return l, nil
}

// Position is how far the file has been given to the writer.
func (l *loader) Position() client.Position { return l.place }

// batch is what is read at once.
type batch struct {
	piece
	seen int64 // end of the last row that was read, also of one that went aside
	err  error
}

// Run loads the rows up to the present end of the file, and returns how many it gave to the writer;
// its Flush says when they are committed. Where client.Moved says so of the error, a new writer and
// the file, opened again, go on.
func (l *loader) Run(ctx context.Context) (sent uint64, err error) {
	free, full := make(chan *batch, 2), make(chan *batch, 2)
	for range 2 {
		free <- &batch{piece: piece{cols: l.f.schema.NewColumns(l.most)}}
	}
	done := make(chan struct{})
	defer func() { close(free); <-done }()
	fitting := make(chan int, 1) // the writer belongs to this goroutine, the rows to the other
	fitting <- l.w.Fitting(l.most)
	go func() {
		defer close(done)
		defer close(full)
		most := l.most
		for b := range free {
			select {
			case most = <-fitting:
			default:
			}
			for _, c := range b.cols {
				c.Reset()
			}
			b.ends = b.ends[:0]
			b.err = l.f.next(&b.piece, most)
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
			return sent, l.rest(b.seen)
		}
		if err := l.write(b); err != nil {
			return sent, err
		}
		sent += uint64(len(b.ends))
		select {
		case fitting <- l.w.Fitting(l.most):
		default:
		}
		free <- b
	}
	return sent, nil
}

func (l *loader) write(b *batch) (err error) {
	cols := b.cols
	if l.seal != nil {
		if cols, err = l.seal(cols); err != nil {
			return err
		}
	}
	if l.first == 0 {
		l.first = b.ends[0]
	}
	before := l.rows
	err = l.w.WriteAt(cols, func(rows int) (client.Position, error) {
		l.told = b.ends[rows-1]
		l.w.Hold(l.holds.behind(l.told))
		p, err := l.f.position(l.first, l.told, before+int64(rows))
		l.place = p
		return p, err
	})
	l.rows += int64(len(b.ends))
	return err
}

// rest writes the position behind bad rows at the end of the file, if there are any.
func (l *loader) rest(seen int64) error {
	if l.f.mark.head == 0 || seen <= l.told {
		return nil
	}
	p, err := l.f.position(l.first, seen, l.rows)
	if err != nil {
		return err
	}
	l.told, l.place = seen, p
	return l.w.WritePosition(p)
}
