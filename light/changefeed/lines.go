package changefeed

import (
	"fmt"
	"slices"

	"weir/client/api"
	"weir/ledger/proof"
	"weir/stream/row"
	"weir/stream/value"
)

// pieceRows is how many changes are delivered at once.
const pieceRows = 2048

// lines collects the changes of a step, but for those that were delivered before.
type lines struct {
	deliver func(rows []api.RowChange, whole bool) error
	rows    []api.RowChange
	skip    int64
}

// add takes a row that has come (diff 1) or gone (-1), as often as it has.
func (l *lines) add(diff int64, times uint64, row []*string) error {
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

func (l *lines) flush(whole bool) error {
	rows := l.rows
	l.rows = nil
	return l.deliver(rows, whole)
}

// entries makes lines of the entries of a table or a view.
type entries struct {
	out      *lines
	old, now reader
}

// reader reads the entries of one state.
type reader struct {
	shown []int
	types []value.Type
	shape *row.Shape // where entries may be of older versions
}

func newEntries(from, to *point, out *lines) (e *entries, err error) {
	e = &entries{out: out}
	if e.old, err = newReader(from); err == nil {
		e.now, err = newReader(to)
	}
	return e, err
}

func newReader(p *point) (e reader, err error) {
	e.shown = p.shown
	for _, c := range p.def.Columns {
		e.types = append(e.types, c.Type)
	}
	if p.def.Grows() {
		e.shape, err = row.NewShape(p.def.Growth())
	}
	return e, err
}

// add gives the old row of a key before the new one, and neither if they look the same.
func (e *entries) add(c *proof.Change) error {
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

func (e *reader) read(entry []byte) (weight uint64, texts []*string, err error) {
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
	for _, i := range e.shown {
		texts = append(texts, text(ds[i]))
	}
	return weight, texts, nil
}

func text(d value.Datum) *string {
	if d.IsNull() {
		return nil
	}
	out := string(value.AppendText(nil, d))
	return &out
}

// texts is row i of some columns.
func texts(cols []*value.Vec, shown []int, i int) []*string {
	out := make([]*string, len(shown))
	for at, c := range shown {
		if !cols[c].IsNull(i) {
			out[at] = text(cols[c].Datum(i))
		}
	}
	return out
}
