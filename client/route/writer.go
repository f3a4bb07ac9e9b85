package route

import (
	"context"
	"errors"
	"fmt"
	"math"
	"slices"

	"weir/client"
	"weir/client/api"
	"weir/stream/row"
	"weir/stream/value"
)

// Target is a relation in one part, and the producer that writes to it.
type Target struct {
	Client *client.Client
	Config client.WriterConfig
}

// Writer writes the rows of one source to their parts, each exactly once. The parts commit
// independently. Only one goroutine may call it.
type Writer struct {
	router *Router
	column int
	lanes  []*lane
	next   int64 // the number of rows of the source before the next Write
	err    error // of a write that only some parts may have taken
}

type lane struct {
	*client.Writer
	part   string
	at     client.Position // after the rows that it has taken
	stored bool            // the part has a position for the source
}

func (l *lane) wrap(err error) error {
	if err == nil {
		return nil
	}
	return fmt.Errorf("part %s: %w", l.part, err)
}

// NewWriter opens a target for each part of the routing. source names a sequence of rows that the
// caller can repeat in the same order, and must supply from Position on. The error is ErrChanged if
// a producer has written to its relation under another routing.
func NewWriter(
	ctx context.Context, r Routing, targets map[string]Target, source string,
) (*Writer, error) {
	if source == "" {
		return nil, errors.New("a routed writer needs the name of its source")
	}
	w := &Writer{}
	err := w.open(ctx, r, targets, source)
	for _, l := range w.lanes { // all parts record the routing before any has a row
		if err == nil && !l.stored {
			err = l.wrap(l.WritePosition(l.at))
		}
	}
	if err == nil {
		err = w.Flush()
	}
	if err != nil {
		w.release()
		return nil, err
	}
	return w, nil
}

// Verify makes the checks of NewWriter without writing.
func Verify(ctx context.Context, r Routing, targets map[string]Target) error {
	w := &Writer{}
	defer w.release()
	return w.open(ctx, r, targets, "")
}

func (w *Writer) open(
	ctx context.Context, r Routing, targets map[string]Target, source string,
) error {
	if err := r.Check(); err != nil {
		return err
	}
	w.next = math.MaxInt64
	networks := map[string]string{}
	for _, name := range r.Parts {
		t, l := targets[name], &lane{part: name}
		if t.Client == nil {
			return fmt.Errorf("part %s has no target", name)
		}
		status, err := t.Client.Status(ctx)
		if err != nil {
			return l.wrap(err)
		}
		id := status.ChainID + string(status.GenesisHash) + t.Config.Relation
		if other, ok := networks[id]; ok {
			return fmt.Errorf("parts %s and %s are the same network: check their URLs", other, name)
		}
		networks[id] = name
		if l.Writer, err = t.Client.NewWriter(ctx, t.Config); err != nil {
			return l.wrap(err)
		}
		w.lanes = append(w.lanes, l)
		if err := w.resume(r, l, source); err != nil {
			return l.wrap(err)
		}
		w.next = min(w.next, l.at.Next)
	}
	return nil
}

// resume checks the lane that was added last, and reads its position.
func (w *Writer) resume(r Routing, l *lane, source string) (err error) {
	same := func(a, b api.RelationColumn) bool { return a.Name == b.Name && a.Type == b.Type }
	if !slices.EqualFunc(l.Schema().Relation.Columns, w.Schema().Relation.Columns, same) {
		return fmt.Errorf("%s has other columns than in part %s", l.Schema().Relation.Name, r.Parts[0])
	}
	if w.router == nil {
		if w.router, w.column, err = r.For(l.Schema()); err != nil {
			return err
		}
	}
	positions, untracked, err := l.Positions()
	if err != nil {
		return err
	}
	if untracked != nil {
		return fmt.Errorf("%w: this producer has written without one, so use another producer name",
			ErrChanged)
	}
	suffix := w.router.Suffix(len(w.lanes) - 1)
	l.at.Source = source + suffix
	for _, p := range positions {
		if p.Source == l.at.Source {
			l.at, l.stored = p, true
		}
	}
	return CheckPositions(positions, suffix)
}

// Schema returns the relation's columns.
func (w *Writer) Schema() *client.Schema { return w.lanes[0].Schema() }

// Position returns the number of rows of the source that precede the next Write. After a crash it
// is that of the slowest part, and the other parts skip the rows that they have.
func (w *Writer) Position() int64 { return w.next }

// Write takes the next rows of the source, as client.Writer.Write does. After ErrNoPart it has
// taken none of them. Any other error is final for the writer.
func (w *Writer) Write(cols []*value.Vec) error { return w.Change(nil, cols) }

// Change is Write for a table, with an operation for each row.
func (w *Writer) Change(ops []row.Op, cols []*value.Vec) error {
	if w.err != nil {
		return w.err
	}
	if len(cols) != len(w.Schema().Types) || ops != nil && len(ops) != cols[0].Len() {
		return errors.New("a batch needs a vector for each column, and an operation for each row")
	}
	keys, rows := cols[w.column], make([][]int, len(w.lanes))
	for i := range keys.Len() {
		part, err := w.router.Part(keys.Datum(i))
		if err != nil {
			return fmt.Errorf("row %d: %w", w.next+int64(i)+1, err)
		}
		if w.next+int64(i) >= w.lanes[part].at.Next {
			rows[part] = append(rows[part], i)
		}
	}
	for part, l := range w.lanes {
		if w.err = l.wrap(l.write(ops, cols, rows[part], w.next)); w.err != nil {
			return w.err
		}
	}
	w.next += int64(keys.Len())
	return nil
}

// write sends some rows of a batch that starts at row first of the source.
func (l *lane) write(ops []row.Op, cols []*value.Vec, rows []int, first int64) error {
	own := l.Schema().NewColumns(len(rows))
	var ownOps []row.Op
	for _, i := range rows {
		for c := range own {
			own[c].AppendDatum(cols[c].Datum(i))
		}
		if ops != nil {
			ownOps = append(ownOps, ops[i])
		}
	}
	before := l.at.Rows
	return l.ChangeAt(ownOps, own, func(n int) (client.Position, error) {
		l.at.Next, l.at.Rows = first+int64(cols[0].Len()), before+int64(n)
		if n < len(rows) {
			l.at.Next = first + int64(rows[n])
		}
		return l.at, nil
	})
}

// Hold calls client.Writer.Hold for every part.
func (w *Writer) Hold(micros int64) {
	for _, l := range w.lanes {
		l.Hold(micros)
	}
}

// Flush waits until every part has committed the source up to Position.
func (w *Writer) Flush() error {
	errs := []error{w.err}
	for _, l := range w.lanes {
		if l.at.Next < w.next && w.err == nil {
			l.at.Next = w.next
			_ = l.WritePosition(l.at) // Flush returns the same error
		}
	}
	for _, l := range w.lanes {
		errs = append(errs, l.wrap(l.Flush()))
	}
	return errors.Join(errs...)
}

// WriteClose tells every part that its windows need not wait for this producer any longer.
func (w *Writer) WriteClose() (err error) {
	for _, l := range w.lanes {
		err = errors.Join(err, l.wrap(l.WriteClose()))
	}
	return err
}

// Close waits like Flush and ends the writer.
func (w *Writer) Close() error {
	defer w.release()
	return w.Flush()
}

func (w *Writer) release() {
	for _, l := range w.lanes {
		_ = l.Close() // the caller has the error already
	}
}
