package engine

import (
	"cmp"
	"encoding/binary"
	"slices"

	"weir/internal/canon"
	"weir/internal/invariant"
	"weir/protocol"
	"weir/protocol/legacy"
	"weir/stream/catalog"
	"weir/stream/operator"
	"weir/stream/state"
)

// A view that is suspended keeps its rows and operator state, and is then *behind* its inputs. Its
// backlog, one more state of its circuit, has what it needs to catch up:
//
//   - a cursor into each log, whose rows the caller must keep;
//   - the net changes of each stored input since (backlog_changes.go), so that a row which made the
//     view fail is gone from the backlog once it is deleted;
//   - milestones: where the logs and watermarks stood at the end of some blocks. Catching up passes
//     through them, and so closes windows and frees state as it goes (catch_up.go).
//
// This relies on the rule that the rows of a view do not depend on how its inputs are divided into
// steps, provided that no watermark arrives before the rows below it.

// The first byte of a key in a backlog.
const (
	keyCursor    = iota // one entry, which every backlog has
	keyMarks            // one entry: the watermarks that the view has received
	keyMilestone        // followed by the block time
	keyRetracted        // followed by changeKey
	keyInserted
	keyStartsOver // one entry, if the backfill of the view will begin again; see startOver
	keyErased     // followed by an input and two offsets; see ForgetCorrections
)

// milestoneRows is the number of rows by which a backlog changes between two milestones.
const milestoneRows = 4096

// Backlogs is what the engine needs from its caller to keep backlogs.
type Backlogs struct {
	Rules protocol.Rules
	Now   int64 // block time
	// Stepped returns the offset of a stream's first row that no accepted step has delivered.
	Stepped func(stream uint32) int64
	// Afford charges the owner of a view for work on its backlog, and reports whether that was
	// within the budget. If not, it charges nothing.
	Afford func(view uint32, work int64) bool
	// Overdraw is called if Afford has refused to record changes of an input. It reports whether the
	// backlog records them nevertheless.
	Overdraw func(view, input uint32, work int64) bool
	// KeepsFill reports whether a view's unfinished backfill is worth a backlog.
	KeepsFill func(view uint32) bool
	// Overflown receives the views whose backlogs could not take a step, and must be dropped.
	Overflown []uint32
}

// BacklogBudget is a Budget under which a view that fails keeps its state. Such a step must be
// accepted.
type BacklogBudget struct {
	Budget
	*Backlogs
}

// backlogs returns nil unless the segment has a BacklogBudget.
func (s *Segment) backlogs() *Backlogs {
	b, _ := s.Budget.(BacklogBudget)
	return b.Backlogs
}

// reasonEntry suspends a view with an entry of state that is too long for a checkpoint.
const reasonEntry = "ENTRY"

// position is a point in the history of a view's inputs. Its slices are parallel to those.
type position struct {
	time  int64
	next  []int64   // the first unread offset of each log; 0 for a stored input
	marks [][]int64 // in the row space that the plan knows; nil for an input without any
}

// backlogCursor is how far a view that is behind has come.
type backlogCursor struct {
	position // the marks are loaded only to catch up
	// size is backlogSize at the last milestone.
	size int64
	// A piece that exceeds the budget makes the next ones smaller. They read at most rows rows, unless
	// that is 0, and advance time and watermarks by 1/2^shift of the distance to the next milestone.
	// If rows is negative, the next piece skips a row of input number -1-rows; see PassRow.
	rows, shift int64
}

// behind reports whether the view has a backlog. It is then suspended or catching up, and takes
// part in no step.
func (v *view) behind() bool { return v.backlog.Accepted().Len() > 0 }

// Behind reports whether a view has a backlog.
func (e *Engine) Behind(id uint32) bool {
	r := e.rels[id]
	return r != nil && r.view != nil && r.view.behind()
}

// AllBehind returns the views that have a backlog, inputs before their readers.
func (e *Engine) AllBehind() (out []uint32) {
	for _, v := range e.views() {
		if v.behind() {
			out = append(out, v.id)
		}
	}
	return out
}

// Backlog describes the backlog of a view.
type Backlog struct {
	Since   int64            // the block time up to which the view has received everything
	Entries uint64           // as counted by state.Entries
	Unread  map[uint32]int64 // by input: the first offset of a log that the view has yet to read
}

// Backlog describes the backlog of a view that is Behind.
func (e *Engine) Backlog(id uint32) Backlog {
	v := e.rels[id].view
	c := v.cursor()
	out := Backlog{c.time, state.Entries([]state.Operator{v.backlog}), map[uint32]int64{}}
	for i, in := range v.prog.Inputs {
		if e.input(v, in).def.Log() {
			out.Unread[in] = c.next[i]
		} else if e.awaitsCorrections(v, in) {
			out.Unread[in] = 0 // as in UnreadBy
		}
	}
	return out
}

// stop suspends a view. If k is set, the view keeps its state and gets a backlog where possible. A
// step that failed must have been discarded.
func (e *Engine) stop(v *view, reason string, k *Backlogs) {
	if k == nil || e.followsOldView(v) {
		e.suspend(v, reason)
		return
	}
	if v.fill != nil && !v.behind() && !e.keepsFill(v, k) {
		if e.suspend(v, reason); e.mayStartOver(v, k) {
			e.startOver(v, k.Now, k)
		}
		return
	}
	if v.reason = reason; e.cached != nil {
		e.cached.propagated = false
	}
	if !v.behind() {
		c := backlogCursor{position: e.position(v, k)}
		c.size = e.backlogSize(v, k)
		e.writeBacklog(v, c.entry(), c.marksEntry())
	}
}

// keepsFill reports whether a view that is being filled can get a backlog. The backlog then has
// what it misses of the inputs that it has finished, and the backfill continues after the catch-up.
//
// A cursor among the keys of a stored input would keep its owner from changing those keys for as
// long as the view is suspended. And if an input must be rebuilt, so must the view.
func (e *Engine) keepsFill(v *view, k *Backlogs) bool {
	return v.heir == nil && k.KeepsFill(v.id) &&
		!slices.ContainsFunc(v.prog.Inputs, func(in uint32) bool {
			c, def, below := v.fill.at[in], e.input(v, in).def, e.viewBelow(v, in)
			needsKeys := c.key != nil || !def.Log() && def.Kind != catalog.Corrections &&
				!k.Rules.Has(legacy.InterruptedBackfillLosesRows)
			return needsKeys && !c.done || below != nil && below.reason != "" && !below.behind()
		})
}

// viewBelow returns the view whose rows or errors are an input, or nil.
func (e *Engine) viewBelow(v *view, in uint32) *view {
	r := e.input(v, in)
	if r.def.Kind == catalog.Errors {
		r = e.rels[r.def.Of]
	}
	return r.view
}

// mayStartOver reports whether a view whose backfill is discarded gets a backlog for another. It
// gets none above a view that can only be rebuilt together with it, since that would hold it up.
func (e *Engine) mayStartOver(v *view, k *Backlogs) bool {
	return !k.Rules.Has(legacy.InterruptedBackfillLosesRows) && (!v.next || k.KeepsFill(v.id)) &&
		!slices.ContainsFunc(v.prog.Inputs, func(in uint32) bool {
			below := e.viewBelow(v, in)
			return below != nil && below.stops(v) && !below.behind() &&
				!e.input(v, in).def.PassesDifference()
		})
}

// startOver gives a view without state a backlog that records nothing, and only stands for the rows
// that a new backfill will need.
func (e *Engine) startOver(v *view, since int64, k *Backlogs) {
	v.fill, e.mayFill = newFill(), true
	c := backlogCursor{position: e.position(v, k), size: e.backlogSize(v, k)}
	c.time = since
	e.writeBacklog(v, c.entry(), c.marksEntry(),
		state.Change{Key: []byte{keyStartsOver}, Value: []byte{1}})
}

// StartsOver reports whether a view has a backlog on which it does not catch up. Once it has been
// continued, the caller must instead empty its stored relations, and call Refill.
func (e *Engine) StartsOver(id uint32) bool {
	return e.Behind(id) && e.rels[id].view.startsOver()
}

func (v *view) startsOver() bool { return v.fill != nil && v.has(keyStartsOver) }

// has reports whether the backlog has an entry of a kind.
func (v *view) has(kind byte) (found bool) {
	v.backlog.Accepted().ScanPrefix([]byte{kind}, func(_, _ []byte) bool {
		found = true
		return false
	})
	return found
}

// unfilled reports whether the backfill of a view has yet to reach the end of an input.
func (v *view) unfilled(in uint32) bool { return v.fill != nil && !v.fill.at[in].done }

// awaitsCorrections reports whether an input has corrections that a backfill has yet to subtract.
func (e *Engine) awaitsCorrections(v *view, in uint32) bool {
	return v.unfilled(in) && e.input(v, in).def.Kind == catalog.Corrections
}

// Continue lets a suspended view with a backlog catch up; see CatchUp. It reports whether it can,
// which needs all its inputs to be running.
func (e *Engine) Continue(id uint32) bool {
	if !e.Behind(id) || e.inputSuspended(e.rels[id].view) {
		return false
	}
	e.rels[id].view.reason = ""
	e.dropInstant()
	return true
}

// DropBacklog discards the state and the backlog of a suspended view, which can then only be
// rebuilt. The same happens to the views above it that could not follow that rebuild: to all if it
// will be emptied, and otherwise to those that cannot receive a difference. It returns all of them.
func (e *Engine) DropBacklog(id uint32, emptied bool) (out []uint32) {
	g, queue := e.graph(), []*view{e.rels[id].view}
	for ; len(queue) > 0; queue = queue[1:] {
		v := queue[0]
		if v.id != id && !v.behind() {
			continue
		}
		invariant.Check(v.reason != "", "engine: view %d is running", v.id)
		e.suspend(v, v.reason)
		out = append(out, v.id)
		if r := g.readers[v.id]; r != nil && (emptied || !e.rels[v.id].def.PassesDifference()) {
			queue = append(queue, r.all...)
		}
		if r := g.readers[v.errors]; r != nil {
			queue = append(queue, r.all...)
		}
	}
	return out
}

// AddMilestone adds a milestone to a backlog that has changed enough since the last one. It is
// called after the last step of a block.
func (e *Engine) AddMilestone(id uint32, k *Backlogs) {
	v := e.rels[id].view
	c, size := v.cursor(), e.backlogSize(v, k)
	if max(size-c.size, c.size-size) < milestoneRows {
		return
	}
	at := e.position(v, k)
	entry := state.Change{
		Key:   binary.BigEndian.AppendUint64([]byte{keyMilestone}, uint64(at.time)),
		Value: at.appendMarks(at.appendOffsets(nil)),
	}
	if c.size = size; k.Afford(id, storeWork(2, int64(len(entry.Value)))) {
		e.writeBacklog(v, c.entry(), entry)
	}
}

// backlogSize grows by one with each row that arrives in an input of the view.
func (e *Engine) backlogSize(v *view, k *Backlogs) int64 {
	size := int64(v.backlog.Accepted().Len())
	for _, in := range v.prog.Inputs {
		if def := e.input(v, in).def; def.Log() {
			size += k.Stepped(cmp.Or(def.Of, def.ID))
		}
	}
	return size
}

// position returns where the inputs of a view stand after the last accepted step.
func (e *Engine) position(v *view, k *Backlogs) position {
	n := len(v.prog.Inputs)
	p := position{k.Now, make([]int64, n), make([][]int64, n)}
	for i, in := range v.prog.Inputs {
		r := e.input(v, in)
		if r.def.Log() && v.unfilled(in) {
			p.next[i] = v.fill.get(in).offset + 1 // the rest is for the backfill
		} else if r.def.Log() {
			p.next[i] = k.Stepped(cmp.Or(r.def.Of, r.def.ID))
		}
		if v.fill == nil { // a backfill holds the watermarks back
			p.marks[i] = v.scans.adapt(in, r, operator.Delta{Marks: e.marks[r.def.ID]}).Marks
		}
	}
	return p
}

// writeBacklog changes entries of a backlog at once, whatever becomes of the step under way.
func (e *Engine) writeBacklog(v *view, changes ...state.Change) {
	v.backlog.Apply(changes)
	v.backlog.Accept()
	v.backlog.ReleaseScratch()
	e.dirty[v.id] = true
}

func (c *backlogCursor) entry() state.Change {
	b := c.appendOffsets(nil)
	for _, n := range []int64{c.size, c.rows, c.shift} {
		b = canon.AppendVarint(b, n)
	}
	return state.Change{Key: []byte{keyCursor}, Value: b}
}

func (p *position) marksEntry() state.Change {
	return state.Change{Key: []byte{keyMarks}, Value: p.appendMarks([]byte{})}
}

func (p *position) appendOffsets(b []byte) []byte {
	return appendInts(canon.AppendVarint(b, p.time), p.next)
}

func (p *position) appendMarks(b []byte) []byte {
	for _, m := range p.marks {
		b = appendInts(b, m)
	}
	return b
}

func appendInts(b []byte, list []int64) []byte {
	b = canon.AppendUvarint(b, uint64(len(list)))
	for _, n := range list {
		b = canon.AppendVarint(b, n)
	}
	return b
}

func readInts(rd *canon.Reader) (list []int64) {
	for range rd.Count() {
		list = append(list, rd.Varint())
	}
	return list
}

func (p *position) readOffsets(rd *canon.Reader) { p.time, p.next = rd.Varint(), readInts(rd) }

func (p *position) readMarks(rd *canon.Reader) {
	for range p.next {
		p.marks = append(p.marks, readInts(rd))
	}
}

// readFirst decodes the first entry of a kind in the backlog, and returns its key, or nil if there
// is none.
func (v *view) readFirst(kind byte, decode func(*canon.Reader)) (found []byte) {
	v.backlog.Accepted().ScanPrefix([]byte{kind}, func(key, value []byte) bool {
		rd := canon.NewReader(value)
		decode(rd)
		invariant.Check(rd.Close() == nil, "engine: the backlog of view %d is damaged", v.id)
		found = slices.Clone(key)
		return false
	})
	return found
}

func (v *view) cursor() (c backlogCursor) {
	v.readFirst(keyCursor, func(rd *canon.Reader) {
		c.readOffsets(rd)
		c.size, c.rows, c.shift = rd.Varint(), rd.Varint(), rd.Varint()
	})
	return c
}
