package load

import (
	"context"
	"errors"
	"fmt"

	"weir/client"
	"weir/client/api"
	"weir/client/rows"
	"weir/stream/value"
)

// lane is the writer of a load. A writer ends with its first rejected batch, so a lane can replace
// it.
type lane struct {
	*client.Writer
	client     *client.Client
	config     client.WriterConfig
	open       func() (*client.Writer, error)
	unreadable bool // a query of the relation has failed
}

// openLane returns a lane whose writers live as long as ctx.
func openLane(ctx context.Context, c *client.Client, config client.WriterConfig) (*lane, error) {
	l := &lane{client: c, config: config}
	l.open = func() (*client.Writer, error) { return c.NewWriter(ctx, config) }
	var err error
	l.Writer, err = l.open()
	return l, err
}

// close ends the current writer. Its error has already been returned by Flush.
func (l *lane) close() { _ = l.Close() }

// errLaneMoved reports that rows were committed which the load had not seen acknowledged.
var errLaneMoved = errors.New("the producer has more rows than were acknowledged")

// isConflict reports whether a load can resume after it has reopened its file.
func isConflict(err error) bool {
	return client.IsLaneConflict(err) || errors.Is(err, errLaneMoved)
}

// renew replaces a failed writer. seq is the sequence number of the last committed row.
func (l *lane) renew(seq uint64) error {
	w, err := l.open()
	if err != nil {
		return err
	}
	l.close()
	l.Writer = w
	if _, _, err = w.Positions(); err == nil && w.LastSeq() != seq {
		err = errLaneMoved
	}
	return err
}

// growFactor is the factor by which batches grow again after a rejected row.
const growFactor = 8

// runIsolating is Run for a file with rows that the network rejects. A table rejects an entire
// batch without identifying the row, so the loader sends one batch at a time, and bisects a
// rejected one until the row is alone. That row is then a bad row like any other.
//
// Every transaction commits rows, settles a bad row or shrinks the batch, so the load always ends.
func (l *loader) runIsolating(ctx context.Context) (sent uint64, err error) {
	all := &chunk{cols: l.f.schema.NewColumns(l.maxRows)}
	for before := l.rows; ; sent = uint64(l.rows - before) {
		all.reset()
		if err := l.f.next(all, l.w.Fitting(l.maxRows)); err != nil {
			return sent, err
		}
		if len(all.ends) == 0 {
			return sent, l.skipTrailingBadRows(l.f.seen)
		}
		if err := l.isolate(ctx, all); err != nil {
			return uint64(l.rows - before), err
		}
	}
}

// isolate commits the rows of a chunk that the network accepts, and reports the others.
func (l *loader) isolate(ctx context.Context, all *chunk) error {
	if err := errors.Join(l.w.Flush(), l.f.rememberSums(all.ends)); err != nil {
		return err
	}
	var taken map[int]bool
	if l.f.config.OnBadRow != nil {
		taken = l.w.takenKeys(ctx, l.f.schema, all)
	}
	var left []int32
	for row := range all.ends {
		if !taken[row] {
			left = append(left, int32(row))
			continue
		}
		reason := "duplicate key " + keyText(l.f.schema, all.cols, row) + ", which the table already has"
		if err := l.f.reject(all.origins[row], reason); err != nil {
			return err
		}
	}
	return l.bisect(ctx, all, left)
}

// bisect sends some rows of a chunk, and reports those that the network rejects.
func (l *loader) bisect(ctx context.Context, all *chunk, left []int32) error {
	suspects := 0 // the number of leading rows among which one has been rejected
	gap := 0      // the number of rows committed since the last bad one
	for size := len(left); len(left) > 0; {
		if ctx.Err() != nil {
			return context.Cause(ctx)
		}
		if suspects > 0 {
			size = (suspects + 1) / 2
		}
		size = min(size, len(left))
		rejection, err := l.try(all.gather(left[:size]))
		switch {
		case err != nil:
			return err
		case rejection == nil:
			left, gap, suspects = left[size:], gap+size, max(0, suspects-size)
			size *= growFactor
		case size > 1:
			suspects = size
		default:
			row := int(left[0])
			if err := l.f.reject(all.origins[row], l.rejectionReason(rejection, all, row)); err != nil {
				return fmt.Errorf("%w; the rows before it are loaded", err)
			}
			left, size, gap, suspects = left[1:], gap+1, 0, 0
		}
	}
	return nil
}

// try sends a batch and waits for it. If the network rejects it because of a row, the loader is
// left as it was.
func (l *loader) try(c *chunk) (rejection *api.Error, err error) {
	before, seq := *l, l.w.LastSeq()
	if err = l.write(c); err == nil {
		err = l.w.Flush()
	}
	if !client.IsRowError(err) {
		return nil, err
	}
	*l = before
	rejection, _ = errors.AsType[*api.Error](err)
	return rejection, l.w.renew(seq)
}

// rejectionReason returns why a row was rejected. The network's message has no values, so the key
// is added.
func (l *loader) rejectionReason(e *api.Error, c *chunk, row int) string {
	if s := l.f.schema; s.IsTable() && len(s.Relation.Key) > 0 {
		return e.Message + ", in the row with " + keyText(s, c.cols, row)
	}
	return e.Message
}

// gather returns a copy of some rows.
func (c *chunk) gather(selected []int32) *chunk {
	out := &chunk{cols: make([]*value.Vec, len(c.cols))}
	for i, col := range c.cols {
		out.cols[i] = col.Gather(selected)
	}
	for _, row := range selected {
		out.ends = append(out.ends, c.ends[row])
	}
	return out
}

// reject reports a row that was read as valid as a bad row.
func (f *File) reject(row origin, reason string) error {
	f.good--
	cause := &rows.InputError{Line: row.line, Reason: reason, Row: f.countsRows()}
	return f.reportBadRow(f.badRow(row.raw, cause))
}
