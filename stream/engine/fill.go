package engine

import (
	"bytes"
	"encoding/binary"
	"slices"

	"weir/internal/invariant"
	"weir/protocol/feature"
	"weir/stream/batch"
	"weir/stream/catalog"
	"weir/stream/operator"
	"weir/stream/row"
	"weir/stream/value"
)

// fill is the backfill of one view: a cursor per input over the input as it is now.
//
//	input:  ───────── read ─────────┤cursor├──── not read yet ────
//	live delta of a row:   passed   │      │   ignored: it will be read
//
// Watermarks are held until every cursor has reached the end.
type fill struct {
	at, pending map[uint32]cursor
	unfinished  bool // the piece that has set pending has left late changes to apply
}

// cursor is how far an input has been read.
type cursor struct {
	offset int64  // logs: the greatest offset read, -1 at first
	key    []byte // stored relations: the greatest key read, nil at first
	done   bool   // the end was reached once: everything live passes
	// doublings is how often the size of chunks has doubled. It is the same for all inputs of a view.
	doublings int
}

func newFill() *fill { return &fill{at: map[uint32]cursor{}} }

func (f *fill) get(id uint32) cursor {
	if c, ok := f.pending[id]; ok {
		return c
	}
	if c, ok := f.at[id]; ok {
		return c
	}
	return cursor{offset: -1}
}

// accept takes the pending cursors over and reports whether the fill is finished.
func (f *fill) accept() bool {
	finished := f.pending != nil && !f.unfinished
	//weir:unordered copies a map into a map; a conjunction does not depend on order
	for id, c := range f.pending {
		f.at[id] = c
		finished = finished && c.done
	}
	f.pending = nil
	return finished
}

func (f *fill) discard() { f.pending = nil }

// cursorRows is the number of rows that are compared with a cursor for one unit of work.
const cursorRows = 4

// live cuts the live delta of an input down to the rows that the cursor has passed. Rows of a log
// are new: their offsets lie above every cursor that is not done.
func (f *fill) live(ctx *operator.Context, id uint32, r *relation, in selection) selection {
	c := f.get(id)
	switch {
	case in.rows == nil || c.done:
		return in
	case r.def.Log() || c.key == nil:
		return selection{}
	}
	if ctx.Charge(int64(in.len()/cursorRows), 0); in.sel == nil {
		in.sel = upTo(in.rows.Len)
	}
	cols := keyColumns(r, in.rows)
	if ctx.Metered() {
		ctx.Charge(0, batch.GatheredBytes(cols, in.sel))
		ctx.Parse(&batch.Batch{Cols: cols, Len: in.rows.Len}, 1)
	}
	var sel []int32
	var key []byte
	for _, i := range in.sel {
		if key = row.AppendKey(key[:0], cols, int(i)); r.view != nil {
			key = r.view.sink.AppendForms(key, in.rows, int(i))
		}
		if id != groupsInput {
			key = row.StoredKey(key)
		}
		if bytes.Compare(key, c.key) <= 0 {
			sel = append(sel, i)
		}
	}
	if sel == nil {
		return selection{}
	}
	return selection{in.rows, sel}
}

// keyColumns are the columns that make the stored key of a relation.
func keyColumns(r *relation, b *batch.Batch) []*value.Vec {
	key := r.def.Key
	if r.def.Kind == catalog.Errors {
		key = operator.ErrorKey()
	}
	if len(key) == 0 {
		return b.Cols
	}
	cols := make([]*value.Vec, len(key))
	for i, c := range key {
		cols[i] = b.Cols[c]
	}
	return cols
}

// Refill makes a view start over from its inputs' rows: its state is dropped, and it is hidden
// until Fill has read them all. The caller empties its stored relations. It is for a view that
// was just defined; Resume does the same for a suspended one.
func (e *Engine) Refill(id uint32) error {
	r := e.rels[id]
	if e.busy {
		return ErrOpen
	}
	if r == nil || r.view == nil || r.view.reason != "" {
		return ErrUnknown
	}
	e.restart(r.view)
	return nil
}

// Filling reports whether a view is being filled.
func (e *Engine) Filling(id uint32) bool {
	r := e.rels[id]
	return r != nil && r.view != nil && r.view.fill != nil
}

// AnyFilling reports whether some view is being filled.
func (e *Engine) AnyFilling() bool {
	e.mayFill = e.mayFill && slices.ContainsFunc(e.views(),
		func(v *view) bool { return v.fill != nil })
	return e.mayFill
}

// AllFilling returns the views that are being filled, inputs before their readers.
func (e *Engine) AllFilling() (out []uint32) {
	if !e.AnyFilling() {
		return nil
	}
	for _, v := range e.views() {
		if v.fill != nil {
			out = append(out, v.id)
		}
	}
	return out
}

// Unread is the smallest offset of a log that a backfill has still to read; ok is false when
// there is none.
func (e *Engine) Unread(log uint32) (offset int64, ok bool) {
	if !e.mayFill && !e.isFrozen {
		return 0, false
	}
	//weir:unordered a minimum does not depend on order
	for id := range e.rels {
		if at, reads := e.UnreadBy(id, log); reads && (!ok || at < offset) {
			offset, ok = at, true
		}
	}
	return offset, ok
}

// EachUnread visits each input that a backfill has not finished with the result of UnreadBy, in no
// particular order.
func (e *Engine) EachUnread(visit func(log uint32, offset int64)) {
	if !e.mayFill && !e.isFrozen {
		return
	}
	//weir:unordered callers take a minimum
	for id, r := range e.rels {
		if r.view == nil || r.view.fill == nil {
			continue
		}
		for _, in := range r.view.prog.Inputs {
			if at, ok := e.UnreadBy(id, in); ok {
				visit(in, at)
			}
		}
	}
}

// UnreadBy is the smallest offset of a log that the backfill of one view has still to read.
func (e *Engine) UnreadBy(id, log uint32) (offset int64, ok bool) {
	r := e.rels[id]
	if r == nil || r.view == nil || r.view.fill == nil {
		return 0, false
	}
	for _, in := range r.view.prog.Inputs {
		if in != log {
			continue
		}
		if c := r.view.fill.get(in); !c.done {
			return c.offset + 1, true
		}
	}
	return 0, false
}

// Fill runs up to maxRows more rows of a view's inputs, as the inputs are now, through its
// circuit. Like a step it must be followed by Accept or Discard; env holds the relations at the
// end of the block's last segment. When Done is set, the view is live after Accept.
func (e *Engine) Fill(id uint32, env Env, maxRows int) (*FillResult, error) {
	r := e.rels[id]
	switch {
	case e.busy:
		return nil, ErrOpen
	case r == nil || r.view == nil || r.view.fill == nil:
		return nil, ErrUnknown
	}
	v := r.view
	read, o, err := e.fillPiece(v, env, maxRows)
	if err != nil {
		v.fill.discard()
		return nil, err
	}
	if k := env.Backlogs; k != nil && (e.keepsFill(v, k) || e.mayStartOver(v, k)) {
		o = v.checkEntries(o)
	}
	if o.failed != "" {
		v.prog.Circuit.Discard()
		v.fill.discard()
		e.stop(v, o.failed, env.Backlogs)
		e.close()
		return nil, &FillError{Suspension{id, o.failed}, o.panicked}
	}
	e.busy = true
	e.open = append(e.open, v)
	if o.res.Marks != nil {
		e.next[id] = o.res.Marks
	}
	return &FillResult{
		ViewResult: o.res, RowsRead: read.rows, RowsUsed: read.used,
		Done: read.done && !v.fill.unfinished,
	}, nil
}

// piece is what a piece of a backfill has read.
type piece struct {
	rows, used int // see FillResult
	done       bool
}

// fillPiece reads a piece and runs it through the circuit of a view.
func (e *Engine) fillPiece(v *view, env Env, maxRows int) (read piece, o outcome, err error) {
	defer o.contain()
	deltas := map[uint32]operator.Delta{}
	v.fill.pending, read.done = map[uint32]cursor{}, true
	k, adaptive := e.newChunk(v, maxRows), env.Rules.Supports(feature.AdaptiveBackfill)
	for _, in := range v.prog.Inputs {
		source, from, limit := sourceOf(e.input(v, in).def), v.fill.get(in), maxRows
		if adaptive {
			limit = read.rows + k.share(source)
		}
		rows, c, err := e.readInput(v, in, env, limit, read.rows)
		if err != nil {
			return read, o, err
		}
		k.record(source, from, c, rows.Len)
		read = piece{read.rows + rows.Len, maxRows, read.done && c.done}
		v.fill.pending[in] = c
		deltas[in] = operator.Delta{Rows: emptyOr(rows)}
	}
	seg := Segment{
		BlockTime: env.BlockTime, Relations: env.Relations, Rules: env.Rules, CallWork: env.CallWork,
		Freeing: env.Freeing, metered: env.Budget.Meters(),
		Indexes: func(uint32) int { return env.FillIndexes },
	}
	tooMuch := int64(0)
	if env.Work > 0 {
		tooMuch = env.Work + 1
	}
	a := &attempt{
		view: v, rows: env.Relations.Relation(v.id), errors: env.Relations.Relation(v.errors),
		piece: true,
	}
	a.source = func(ctx *operator.Context, in uint32) operator.Delta {
		if in == groupsInput {
			return operator.Delta{Rows: e.replay(ctx, v.heir)}
		}
		d, r := deltas[in], e.input(v, in)
		if read.done {
			d.Marks = e.marksOf(r.def.ID)
		}
		return v.scans.adapt(in, r, d)
	}
	defer e.keepScratch(v)
	if o = e.run(a, seg, tooMuch); adaptive {
		read.used = max(k.used, 1)
		for _, in := range v.prog.Inputs {
			c := v.fill.pending[in]
			c.doublings = k.next(o.res.Meter.Cost, env.Work)
			v.fill.pending[in] = c
		}
	}
	return read, o, nil
}

// FillError says that a backfill failed and suspended its view. No step is under way after it.
type FillError struct {
	Suspension
	Panic *invariant.Panic // the cause of ReasonInternal
}

func (f *FillError) Error() string { return "engine: backfill suspended the view: " + f.Reason }

// readOn reads up to limit rows of an input behind a cursor and returns where it then stands.
func (e *Engine) readOn(
	r *relation, c cursor, env Env, limit int,
) (*batch.Batch, cursor, error) {
	none := batch.FromRows(r.types, nil, nil)
	if c.done || limit <= 0 {
		return none, c, nil
	}
	if r.def.Log() {
		if env.History == nil {
			c.done = true
			return none, c, nil
		}
		b, next, more, err := env.History.Rows(r.def.ID, c.offset, limit)
		if err != nil {
			return nil, c, err
		}
		if b == nil || b.Len == 0 {
			b = none
		}
		c.offset, c.done = max(c.offset, next), !more
		return b, c, nil
	}
	b, c := readStored(r, c, env, limit)
	return b, c, nil
}

func readStored(r *relation, c cursor, env Env, limit int) (*batch.Batch, cursor) {
	lo := []byte(nil)
	if c.key != nil {
		lo = append(bytes.Clone(c.key), 0)
	}
	b := batch.NewBuilder(r.types, 0)
	last, size := c.key, int64(0)
	c.done = true
	env.Relations.Relation(r.def.ID).Scan(lo, nil, func(key, entry []byte) bool {
		if b.Len() >= limit || env.Budget.Meters() && size >= PieceBytes {
			c.done = false
			return false
		}
		if size += r.entryBytes(entry); !r.payEntry(env.Budget, entry) {
			panic(operator.TooManyRows{})
		}
		r.add(b, entry)
		elements, ok := payElements(env.Budget, b)
		if size += elements; !ok {
			panic(operator.TooManyRows{})
		}
		last = append(last[:0:0], key...)
		return true
	})
	c.key = last
	return b.Batch(), c
}

// PieceBytes is the size at which a metered piece of a backfill stops reading an input. Each
// element of a document or an array counts as one more byte.
const PieceBytes = 2 << 20

// entryBytes is the agreed size of a stored entry once it is decoded. It may lack columns that were
// added later, and get their defaults.
func (r *relation) entryBytes(entry []byte) int64 { return int64(len(entry)) + r.padding }

// payEntry charges a budget for decoding an entry, and reports whether there was as much.
func (r *relation) payEntry(budget *batch.Budget, entry []byte) bool {
	return budget.Charge(int64(len(r.types)/16), r.entryBytes(entry))
}

// payElements charges a metered budget for the documents and arrays of the row that was decoded
// last. It returns their elements, and whether the budget sufficed.
func payElements(budget *batch.Budget, b *batch.Builder) (elements int64, ok bool) {
	if !budget.Meters() {
		return 0, true
	}
	for _, c := range b.Cols {
		elements += c.ElementsAt(b.Len() - 1)
	}
	return elements, budget.Charge(elements/batch.ReadElements, 0)
}

// add appends the row of a stored entry, and returns its weight.
func (r *relation) add(b *batch.Builder, entry []byte) int64 {
	var weight uint64
	var err error
	if r.shape != nil {
		weight, err = r.shape.DecodeEntryInto(b.Cols, entry)
	} else {
		weight, err = row.DecodeEntryInto(b.Cols, entry)
	}
	if err != nil {
		panic(operator.Conflict{Reason: "a stored entry does not decode"})
	}
	b.Close(int64(weight))
	return int64(weight)
}

// append encodes a cursor: flags, offset and key. The flags are 1 if it is done, 2 if it has a key,
// and four times its doublings.
func (c cursor) append(dst []byte) []byte {
	flags := byte(c.doublings << 2)
	if c.done {
		flags |= 1
	}
	if c.key != nil {
		flags |= 2
	}
	dst = append(dst, flags)
	dst = binary.BigEndian.AppendUint64(dst, uint64(c.offset))
	return append(dst, c.key...)
}

func decodeCursor(b []byte) (cursor, error) {
	if len(b) < 9 || b[0]>>2 > maxDoublings || b[0]&2 == 0 && len(b) > 9 {
		return cursor{}, ErrState
	}
	c := cursor{done: b[0]&1 != 0, offset: int64(binary.BigEndian.Uint64(b[1:]))}
	c.doublings = int(b[0] >> 2)
	if b[0]&2 != 0 {
		c.key = append([]byte{}, b[9:]...)
	}
	return c, nil
}
