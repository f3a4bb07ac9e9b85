package engine

import (
	"cmp"
	"encoding/binary"
	"slices"

	"weir/internal/canon"
	"weir/internal/invariant"
	"weir/stream/batch"
	"weir/stream/catalog"
	"weir/stream/operator"
	"weir/stream/row"
	"weir/stream/state"
	"weir/stream/window"
)

// maxShift bounds backlogCursor.shift. It divides a week into pieces of less than a second.
const maxShift = 21

// catchUp is one piece of the catch-up of a view. It does the first of these that is possible:
//
//  1. deliver changes of stored inputs, retractions first, so that no key ever has two rows;
//  2. deliver rows of one stream, up to the next milestone;
//  3. deliver the corrections up to that milestone, whose rows the view now has;
//  4. advance block time and watermarks to the milestone, or to the present if there is none.
type catchUp struct {
	e     *Engine
	v     *view
	env   Env
	limit int64

	at     backlogCursor
	rows   map[uint32]*batch.Batch // by input, in the row space that the plan knows
	read   int64                   // entries or offsets; 0 if the piece advances time
	log    int                     // see Engine.lastLog
	skips  bool                    // the piece only records that it leaves out a row of that log
	passed []state.Change          // deletes the entries of the backlog that the piece uses up
	done   bool
}

// CatchUp runs the next piece of the backlog of a view that has been continued. The view's inputs
// must be live, and have no rows that are waiting for a step. A result must be followed by Accept
// or Discard, and the view is live after one with Done. Its cost includes the backlogs of the
// view's readers.
//
// After a FillError nothing has changed: the caller must suspend the view, unless Narrow or
// PassRow succeeds.
func (e *Engine) CatchUp(id uint32, env Env, maxRows int64, k *Backlogs) (*FillResult, error) {
	if e.busy {
		return nil, ErrOpen
	}
	v := e.rels[id].view
	c := &catchUp{e: e, v: v, env: env, at: v.cursor(), rows: map[uint32]*batch.Batch{}}
	if c.at.rows < 0 {
		c.skips, c.log, c.at.rows = true, int(-c.at.rows), 1
	}
	c.limit = min(maxRows, cmp.Or(c.at.rows, maxRows))
	e.busy, e.open = true, append(e.open, v)
	o, err := c.run(k)
	if e.lastPiece, e.lastLog = c.read, c.log; err == nil && o.failed != "" {
		err = &FillError{Suspension{id, o.failed}, o.panicked}
	}
	if err != nil {
		e.Discard()
		return nil, err
	}
	o.res.Filling = true
	return &FillResult{ViewResult: o.res, RowsRead: int(c.read), Done: c.done}, nil
}

// Narrow makes the pieces of a view smaller, after the last call of CatchUp has failed for a
// reason. It reports whether that is possible and can help, either with the budget or by isolating
// a row for PassRow.
func (e *Engine) Narrow(id uint32, reason string) bool {
	v := e.rels[id].view
	c := v.cursor()
	switch {
	case c.rows < 0, reason != ReasonBudget && !e.mayPassRow(v, reason):
		return false
	case e.lastPiece > 1:
		c.rows = max(1, e.lastPiece/8)
	case e.lastPiece == 0 && c.shift < maxShift:
		c.shift = min(maxShift, c.shift+3)
	default:
		return false
	}
	e.writeBacklog(v, c.entry())
	return true
}

func (c *catchUp) run(k *Backlogs) (o outcome, err error) {
	defer o.contain()
	e, v := c.e, c.v
	v.readFirst(keyMarks, c.at.readMarks)
	var to position
	milestone := v.readFirst(keyMilestone, func(rd *canon.Reader) {
		to.readOffsets(rd)
		to.readMarks(rd)
	})
	if milestone == nil {
		to = e.position(v, k)
	}
	v.held = c.marksByInput()
	defer func() { v.held = nil }()
	if err := c.readRows(to); err != nil {
		return o, err
	}
	if c.read == 0 && c.advance(to) {
		if c.done = milestone == nil; !c.done {
			c.passed = state.AppendChange(c.passed, milestone, nil)
		}
	}
	if o = c.step(); o.res.Marks != nil {
		e.next[v.id] = o.res.Marks
	}
	c.saveCursor(o.res.Meter.Cost)
	plan := e.newSchedule(map[uint32]*batch.Batch{})
	plan.changed(v.id, emptyOr(o.res.Delta))
	plan.changed(v.errors, emptyOr(o.res.ErrorDelta))
	lost := e.recordAll(plan, func(_, _ uint32, work int64) bool {
		o.res.Meter.Cost += work
		return o.res.Meter.Cost <= c.env.Work
	})
	if len(lost) > 0 {
		o = outcome{failed: ReasonBudget}
	}
	return o, nil
}

func (c *catchUp) marksByInput() map[uint32][]int64 {
	out := map[uint32][]int64{}
	for i, in := range c.v.prog.Inputs {
		out[in] = c.at.marks[i]
	}
	return out
}

// step runs the circuit over the piece, at the block time that the cursor has reached.
func (c *catchUp) step() outcome {
	env, marks := c.env, c.marksByInput()
	seg := Segment{
		BlockTime: c.at.time, Relations: env.Relations, Rules: env.Rules, CallWork: env.CallWork,
		Freeing: env.Freeing, Indexes: func(uint32) int { return env.FillIndexes }, metered: true,
	}
	a := &attempt{
		view: c.v, rows: env.Relations.Relation(c.v.id), errors: env.Relations.Relation(c.v.errors),
		holds: c.read > 0,
		source: func(ctx *operator.Context, in uint32) operator.Delta {
			c.recordSkipped(ctx)
			return operator.Delta{Rows: emptyOr(c.rows[in]), Marks: marks[in]}
		},
	}
	defer c.e.keepScratch(c.v)
	return c.v.checkEntries(c.e.run(a, seg, env.Work+1))
}

// checkEntries turns an outcome into a failure if the step has written an entry that is too long
// for a checkpoint. The step can then still be discarded, which saves the rest of the state.
func (v *view) checkEntries(o outcome) outcome {
	long := false
	for _, s := range v.prog.Circuit.States() {
		long = state.RunsOf(s).TooLong(v.sink.LongKeys) || long
	}
	if long && o.failed == "" {
		return outcome{failed: reasonEntry}
	}
	return o
}

// saveCursor writes the progress of a piece that has cost so much. Cheap pieces grow again.
func (c *catchUp) saveCursor(cost int64) {
	if c.read == 0 {
		c.at.shift = max(0, c.at.shift-1)
	} else if c.read == c.at.rows && cost < c.env.Work/8 {
		c.at.rows *= 2
	}
	own := []state.Change{c.at.entry(), c.at.marksEntry()}
	if c.done {
		own[0].Value, own[1].Value = nil, nil
	}
	c.v.backlog.Apply(append(own, c.passed...))
}

func (c *catchUp) readRows(to position) error {
	if c.skips {
		c.read = 1
		c.e.stepOver(c.v, &c.at, c.log-1)
		return nil
	}
	for _, kind := range []byte{keyRetracted, keyInserted} {
		if c.readChanges(kind, nil); c.read > 0 {
			return nil
		}
	}
	if err := c.readStream(to); err != nil || c.read > 0 {
		return err
	}
	c.readChanges(keyInserted, &to)
	return nil
}

// readChanges takes the next entries of one kind from the backlog: the corrections up to a
// position, or if that is nil, the changes of the other stored inputs.
func (c *catchUp) readChanges(kind byte, correctionsTo *position) {
	size := int64(0)
	for _, in := range slices.Sorted(slices.Values(c.v.prog.Inputs)) {
		r, from, end := c.e.input(c.v, in), changePrefix(kind, in), changePrefix(kind, in+1)
		if (r.def.Kind == catalog.Corrections) != (correctionsTo != nil) {
			continue
		}
		if correctionsTo != nil {
			end = binary.BigEndian.AppendUint64(changePrefix(kind, in), uint64(correctionsTo.time+1))
		}
		var entries [][]byte
		c.v.backlog.Accepted().Scan(from, end, func(key, entry []byte) bool {
			if c.read >= c.limit || size >= PieceBytes {
				return false
			}
			c.read, size = c.read+1, size+r.entryBytes(entry)
			entries = append(entries, slices.Clone(entry))
			c.passed = state.AppendChange(c.passed, slices.Clone(key), nil)
			return true
		})
		if len(entries) > 0 {
			c.decode(in, r, entries, kind == keyRetracted)
		}
	}
}

// decode makes entries of the backlog the rows of an input. Columns that the view does not read are
// nil.
func (c *catchUp) decode(in uint32, r *relation, entries [][]byte, retracted bool) {
	cols := c.v.scans.adapt(in, r, operator.Delta{Rows: batch.FromRows(r.types, nil, nil)}).Rows.Cols
	b := batch.NewBuilder(nil, 0)
	b.Cols = pick(cols, c.v.uses[in].columns)
	for _, entry := range entries {
		if !c.env.Budget.Charge(operator.EntryWork, r.entryBytes(entry)) {
			panic(operator.TooManyRows{})
		}
		count, n := binary.Uvarint(entry)
		err := row.DecodeRowInto(b.Cols, entry[n:])
		invariant.Check(err == nil, "engine: a row in the backlog of view %d is damaged", c.v.id)
		weight := int64(count)
		if retracted {
			weight = -weight
		}
		b.Close(weight)
		if _, ok := payElements(c.env.Budget, b); !ok {
			panic(operator.TooManyRows{})
		}
	}
	rows := b.Batch()
	clear(cols)
	for i, col := range c.v.uses[in].columns {
		cols[col] = rows.Cols[i]
	}
	rows.Cols, c.rows[in] = cols, rows
}

// readStream reads the next rows of the first stream that has any before a position. The stream's
// logs advance together, so that one offset tells which corrections have their rows in the view.
// Rejected rows have neither offsets nor corrections, and are read on their own.
func (c *catchUp) readStream(to position) error {
	var first *catalog.Relation
	var logs []int
	for i, in := range c.v.prog.Inputs {
		switch def := c.e.input(c.v, in).def; {
		case c.at.next[i] >= to.next[i]:
		case first == nil:
			first, logs = def, []int{i}
		case cmp.Or(def.Of, def.ID) == cmp.Or(first.Of, first.ID) &&
			min(offsetColumn(def), offsetColumn(first)) >= 0:
			logs = append(logs, i)
		}
	}
	if first == nil {
		return nil
	}
	from := c.at.next[logs[0]]
	c.read = min(c.limit, to.next[logs[0]]-from)
	end := from + c.read
	for _, i := range logs {
		in := c.v.prog.Inputs[i]
		rows, last, _, err := c.env.History.Rows(in, from-1, int(c.read))
		if err != nil {
			return err
		}
		if c.rows[in] = rows; last < end || offsetColumn(first) < 0 {
			end = last + 1
		}
	}
	for _, i := range logs {
		in := c.v.prog.Inputs[i]
		r, rows := c.e.input(c.v, in), c.rows[in]
		if col := offsetColumn(r.def); col >= 0 {
			n, _ := slices.BinarySearch(rows.Cols[col].Ints[:rows.Len], end)
			if rows = rows.Slice(0, n); n > 0 {
				c.log = i + 1
			}
		}
		c.rows[in], c.at.next[i] = c.v.scans.adapt(in, r, operator.Delta{Rows: rows}).Rows, end
	}
	return nil
}

// advance moves block time and the watermarks towards a position, and reports whether they have
// reached it.
func (c *catchUp) advance(to position) bool {
	towards := func(from, to int64) int64 {
		if from == window.None || to <= from {
			return max(from, to)
		}
		return from + int64(uint64(to-from)>>c.at.shift)
	}
	c.at.time = towards(c.at.time, to.time)
	for i, marks := range to.marks {
		marks = slices.Clone(marks)
		for col, from := range c.at.marks[i][:min(len(marks), len(c.at.marks[i]))] {
			marks[col] = towards(from, marks[col])
		}
		c.at.marks[i] = marks
	}
	return c.at.shift == 0
}
