package changefeed

import (
	"cmp"
	"context"
	"slices"

	"weir/app"
	"weir/app/units"
	"weir/internal/invariant"
	"weir/ledger"
	"weir/stream/batch"
	"weir/stream/catalog"
	"weir/stream/row"
	"weir/stream/value"
)

// correctedRows are the changes of a stream with corrections: of each height the rows that came,
// then those that were retracted. A correction has its height and stays for good, so the newest
// state has them all.
type correctedRows struct {
	log *logRows

	root    ledger.Hash // of the corrections from which pending was made
	pending []retraction
	open    int64 // the height whose rows have been given but not all its retractions; 0: none
}

// retraction names a correction that has yet to be given.
type retraction struct{ height, offset int64 }

func (t *correctedRows) place() *place { return t.log.place() }

// corrections reads those of a stream in one state.
type corrections struct {
	stream *catalog.Relation
	rows   ledger.Reader
	shape  *row.Shape
}

func (c *corrections) decode(entry []byte) []value.Datum {
	_, vals, err := c.shape.DecodeEntry(entry)
	invariant.Check(err == nil, "a correction of stream %d is damaged: %v", c.stream.ID, err)
	return vals
}

// of returns the correction of an offset, nil if there is none.
func (c *corrections) of(offset int64) (vals []value.Datum) {
	key := row.AppendKeyDatums(nil, []value.Datum{value.NewInt8(offset)})
	c.rows.ProbeSorted([][]byte{key}, func(_ int, entry []byte) {
		if entry != nil {
			vals = c.decode(entry)
		}
	})
	return vals
}

// read opens the corrections in the last state that has the stream, and brings pending up to date.
func (t *correctedRows) read() (*corrections, error) {
	now := t.log.source.app.Snapshot()
	if err := t.log.noteEnd(now); err != nil {
		return nil, err
	}
	if t.log.end != nil {
		now = t.log.end.last
	}
	return t.readAt(now)
}

func (t *correctedRows) readAt(now *app.Snapshot) (*corrections, error) {
	stream := now.Catalog.ByID(t.log.at.relation)
	def := now.Catalog.CorrectionsOf(stream)
	shape, err := row.NewShape(def.Growth())
	if err != nil {
		return nil, err
	}
	unit := units.RowsOf(def)
	c := &corrections{stream: stream, rows: now.Version.Reader(unit), shape: shape}
	root, _ := now.Version.Root(unit)
	if t.log.at.also = unit; root == t.root || t.open != 0 {
		return c, nil
	}
	var pending []retraction
	c.rows.Scan(nil, nil, func(_, entry []byte) bool {
		if vals := c.decode(entry); vals[catalog.CorrectedHeight].I > t.log.at.height {
			pending = append(pending,
				retraction{vals[catalog.CorrectedHeight].I, vals[catalog.HiddenOffset].I})
		}
		return true
	})
	slices.SortStableFunc(pending, func(a, b retraction) int {
		return cmp.Compare(a.height, b.height)
	})
	t.root, t.pending = root, pending
	return c, nil
}

func (t *correctedRows) next(ctx context.Context, tip int64) (*part, error) {
	c, err := t.read()
	switch {
	case err != nil:
		return nil, err
	case t.open != 0:
		return t.retracted(c), nil
	case t.log.scan:
		p, err := t.log.next(ctx, tip)
		if err == nil {
			p.rows = c.remaining(p)
		}
		return p, err
	case len(t.pending) == 0 || t.pending[0].height > tip:
		return t.log.next(ctx, tip)
	}
	height := t.pending[0].height
	p, err := t.log.next(ctx, height)
	if err != nil || p != nil && (p.height < height || !p.whole) {
		return p, err
	}
	t.open, t.log.at.height, t.log.at.within = height, height-1, true
	if p == nil {
		return t.retracted(c), nil
	}
	p.whole = false
	return p, nil
}

// remaining are the rows of a part of a snapshot that had not been retracted by its height.
func (c *corrections) remaining(p *part) *batch.Batch {
	var sel []int32
	for i, offset := range p.rows.Cols[len(p.def.Columns)+catalog.HiddenOffset].Ints[:p.rows.Len] {
		if vals := c.of(offset); vals == nil || vals[catalog.CorrectedHeight].I > p.height {
			sel = append(sel, int32(i))
		}
	}
	return p.rows.Select(sel)
}

// retracted returns the next rows that the open height has retracted. Erased ones are left out.
func (t *correctedRows) retracted(c *corrections) *part {
	types := typesOf(c.stream)
	columns := c.stream.RetractedColumns(c.stream.Version)[:len(types)]
	rows, size := batch.NewBuilder(types, 0), 0
	more := func() bool { return len(t.pending) > 0 && t.pending[0].height == t.open }
	for ; more() && rows.Len() < PieceRows && size < PieceBytes; t.pending = t.pending[1:] {
		vals := c.of(t.pending[0].offset)
		if vals[catalog.CorrectedErased].Bool() {
			continue
		}
		picked := make([]value.Datum, len(columns))
		for i, at := range columns {
			picked[i], size = vals[at], size+8+len(vals[at].S)
		}
		rows.Add(picked, -1)
	}
	p := &part{def: c.stream, rows: rows.Batch(), height: t.open, whole: !more()}
	if p.whole {
		t.log.at.height, t.log.at.within, t.open = t.open, false, 0
	}
	return p
}
