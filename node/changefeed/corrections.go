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

// correctedRows reads the changes of a stream that allows corrections. For each height it returns
// the appended rows first and then the retracted ones. A correction records its height and is never
// deleted, so the newest state contains all of them.
type correctedRows struct {
	log *logRows

	root    ledger.Hash // root of the corrections from which pending was built
	pending []retraction
	open    int64 // height whose appends have been returned but not all its retractions, or 0
}

// retraction identifies a correction that has not been returned yet.
type retraction struct{ height, offset int64 }

func (t *correctedRows) position() *position { return t.log.position() }

// corrections reads the corrections of a stream in one read snapshot.
type corrections struct {
	stream, def *catalog.Relation
	rows        ledger.Reader
	shape       *row.Shape
	kept        uint64 // the first offset of the stream that has not expired
}

func (c *corrections) decode(entry []byte) []value.Datum {
	_, vals, err := c.shape.DecodeEntry(entry)
	invariant.Check(err == nil, "a correction of stream %d is damaged: %v", c.stream.ID, err)
	return vals
}

// of returns the correction of the row at offset, or nil if there is none.
func (c *corrections) of(offset int64) (vals []value.Datum) {
	key := row.AppendKeyDatums(nil, []value.Datum{value.NewInt8(offset)})
	c.rows.ProbeSorted([][]byte{key}, func(_ int, entry []byte) {
		if entry != nil {
			vals = c.decode(entry)
		}
	})
	return vals
}

// read opens the corrections in the newest state that contains the stream, and refreshes pending.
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
	c := &corrections{
		stream: stream, def: def, rows: now.Version.Reader(unit), shape: shape,
		kept: now.KeptFrom(stream.ID),
	}
	root, _ := now.Version.Root(unit)
	if t.log.at.corrections = unit; root == t.root || t.open != 0 {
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

func (t *correctedRows) next(ctx context.Context, tip int64) (*rawChunk, error) {
	c, err := t.read()
	switch {
	case err != nil:
		return nil, err
	case t.open != 0:
		return t.retracted(c)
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
	if err != nil || p != nil && (p.height < height || !p.complete) {
		return p, err
	}
	t.open, t.log.at.height, t.log.at.within = height, height-1, true
	if p == nil {
		return t.retracted(c)
	}
	p.complete = false
	return p, nil
}

// remaining returns the rows of a chunk of the initial snapshot that had not been retracted at the
// snapshot's height.
func (c *corrections) remaining(p *rawChunk) *batch.Batch {
	var sel []int32
	for i, offset := range p.rows.Cols[len(p.def.Columns)+catalog.HiddenOffset].Ints[:p.rows.Len] {
		if vals := c.of(offset); vals == nil || vals[catalog.CorrectedHeight].I > p.height {
			sel = append(sel, int32(i))
		}
	}
	return p.rows.Select(sel)
}

// retracted returns the next rows that were retracted at the open height, omitting erased rows.
func (t *correctedRows) retracted(c *corrections) (*rawChunk, error) {
	types := typesOf(c.stream)
	columns := c.stream.RetractedColumns(c.stream.Version)[:len(types)]
	rows, size := batch.NewBuilder(types, 0), 0
	more := func() bool { return len(t.pending) > 0 && t.pending[0].height == t.open }
	for ; more() && rows.Len() < ChunkRows && size < ChunkBytes; t.pending = t.pending[1:] {
		vals := c.of(t.pending[0].offset)
		if vals[catalog.CorrectedErased].Bool() {
			var err error
			if vals, err = t.beforeExpiry(c, t.pending[0].offset); err != nil {
				return nil, err
			} else if vals == nil {
				continue
			}
		}
		picked := make([]value.Datum, len(columns))
		for i, at := range columns {
			picked[i], size = vals[at], size+8+len(vals[at].S)
		}
		rows.Add(picked, -1)
	}
	p := &rawChunk{def: c.stream, rows: rows.Batch(), height: t.open, complete: !more()}
	if p.complete {
		t.log.at.height, t.log.at.within, t.open = t.open, false, 0
	}
	return p, nil
}

// beforeExpiry returns a cleared correction as it was at the open height, since the subscriber may
// have its row. It returns nil if the row was erased.
func (t *correctedRows) beforeExpiry(c *corrections, offset int64) ([]value.Datum, error) {
	if uint64(offset) >= c.kept {
		return nil, nil
	}
	a := t.log.source.app
	v, err := a.Ledger().At(uint64(t.open))
	unit := t.log.at.corrections
	if err != nil || !v.Keeps(unit) || a.Snapshot().KeyErasedAfter(c.def, t.open) != nil {
		return nil, prunedError(t.open - 1)
	}
	then := *c
	then.rows = v.Reader(unit)
	if vals := then.of(offset); !vals[catalog.CorrectedErased].Bool() {
		return vals, nil
	}
	return nil, nil
}
