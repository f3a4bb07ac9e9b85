package changefeed

import (
	"fmt"
	"slices"

	"weir/client/api"
	"weir/ledger/proof"
	"weir/stream/row"
	"weir/stream/value"
)

// pieceRows is the maximum number of changes delivered in one event.
const pieceRows = 2048

// changeBuffer batches the changes of a step for delivery, skipping those that an earlier attempt
// delivered.
type changeBuffer struct {
	deliver func(rows []api.RowChange, last bool) error
	rows    []api.RowChange
	skip    int64
}

// add adds times copies of an inserted (diff 1) or deleted (diff -1) row.
func (l *changeBuffer) add(diff int64, times uint64, row []*string) error {
	passed := min(uint64(l.skip), times)
	l.skip -= int64(passed)
	for range times - passed {
		l.rows = append(l.rows, api.RowChange{Diff: diff, Row: row})
		if len(l.rows) == pieceRows {
			if err := l.flush(false); err != nil {
				return err
			}
		}
	}
	return nil
}

func (l *changeBuffer) flush(last bool) error {
	rows := l.rows
	l.rows = nil
	return l.deliver(rows, last)
}

// entryDecoder converts changed entries of a table or view into row changes.
type entryDecoder struct {
	out      *changeBuffer
	old, now entryReader
}

// entryReader decodes the entries of one state.
type entryReader struct {
	visible []int
	types   []value.Type
	shape   *row.Shape // set if entries may have older schema versions
}

func newEntryDecoder(from, to *position, out *changeBuffer) (e *entryDecoder, err error) {
	e = &entryDecoder{out: out}
	if e.old, err = newEntryReader(from); err == nil {
		e.now, err = newEntryReader(to)
	}
	return e, err
}

func newEntryReader(p *position) (e entryReader, err error) {
	e.visible = p.visible
	for _, c := range p.def.Columns {
		e.types = append(e.types, c.Type)
	}
	if p.def.Grows() {
		e.shape, err = row.NewShape(p.def.Growth())
	}
	return e, err
}

// add emits the old row of a key before the new one, and neither if their visible columns are
// equal.
func (e *entryDecoder) add(c *proof.Change) error {
	minus, old, err := e.old.read(c.Old)
	if err != nil {
		return err
	}
	plus, now, err := e.now.read(c.New)
	if err != nil {
		return err
	}
	if minus > 0 && plus > 0 && slices.EqualFunc(old, now, same) {
		both := min(minus, plus)
		minus, plus = minus-both, plus-both
	}
	if err := e.out.add(-1, minus, old); err != nil {
		return err
	}
	return e.out.add(1, plus, now)
}

func same(a, b *string) bool { return a == b || a != nil && b != nil && *a == *b }

func (e *entryReader) read(entry []byte) (weight uint64, texts []*string, err error) {
	if entry == nil {
		return 0, nil, nil
	}
	var ds []value.Datum
	if e.shape != nil {
		_, ds, err = e.shape.DecodeEntry(entry)
		weight = 1
	} else {
		weight, ds, err = row.DecodeEntry(e.types, entry)
	}
	if err != nil {
		return 0, nil, fmt.Errorf("this release cannot read a row that the network has: %w", err)
	}
	for _, i := range e.visible {
		texts = append(texts, text(ds[i]))
	}
	return weight, texts, nil
}

func text(d value.Datum) *string {
	if d.IsNull() {
		return nil
	}
	return new(string(value.AppendText(nil, d)))
}

// texts formats the visible columns of row i.
func texts(cols []*value.Vec, visible []int, i int) []*string {
	out := make([]*string, len(visible))
	for at, c := range visible {
		if !cols[c].IsNull(i) {
			out[at] = text(cols[c].Datum(i))
		}
	}
	return out
}
