package engine

import (
	"bytes"
	"math"
	"slices"

	"weir/stream/batch"
	"weir/stream/catalog"
	"weir/stream/compile"
	"weir/stream/operator"
	"weir/stream/operator/group"
	"weir/stream/plan"
	"weir/stream/state"
)

// A successor can inherit a subtree of its view's plan (see plan.Graft). Until it is ready, the old
// view runs those operators, and the successor reads their output and their failed rows like any
// other input. Inherit then moves their states into the successor's complete circuit.

// ReasonFailedRows suspends a successor that is computed from the rows of its view, if a row is
// missing there because of an expression that the new query does not have.
const ReasonFailedRows = "FAILED_ROWS"

// missingRows is the panic value that causes ReasonFailedRows.
type missingRows struct{}

// groupsInput is the id under which a successor reads an aggregate of its view.
const groupsInput = math.MaxUint32

// heir is the part of a successor that depends on the view that it will replace.
type heir struct {
	of, errors uint32 // the old view and its error relation
	own        int    // the number of inputs that the successor's plan scans

	handsOver bool
	owed      *state.Runs // see handover.go; nil unless handsOver
	reshapes  *reshaping  // nil unless it hands over rows of another layout

	inherits *catalog.Inheritance // nil once they have been inherited
	span     compile.Span         // of the inherited operators in the old circuit
	size     int                  // the number of their plan nodes
	// For Inheritance.Groups:
	groups *relation      // describes the aggregate's output
	output []*batch.Batch // what it has put out in the current step
	piece  []state.Change // the groups that the current piece of the backfill has read
}

// newHeir returns the heir for a definition, or nil if it needs none.
func (e *Engine) newHeir(def *catalog.Relation) *heir {
	in := def.Inherits()
	if def.Kind != catalog.Successor || in == nil && !def.HandsOver() {
		return nil
	}
	old := e.rels[def.Of].view
	h := &heir{of: old.id, errors: old.errors, handsOver: def.HandsOver(), inherits: in}
	if h.handsOver {
		h.reshapes = newReshaping(e.rels[def.Of].def, def)
	}
	if in == nil {
		return h
	}
	h.span = compile.Locate(old.plan, old.codec, !old.sink.ExactValues, int(in.From))
	op := uint32(0)
	plan.Walk(old.plan, func(n plan.Node) {
		if op++; op == in.From {
			h.size = plan.Size(n)
		}
	})
	if in.Groups {
		a := h.aggregate(old)
		h.groups = &relation{
			def:   &catalog.Relation{ID: groupsInput, Kind: catalog.View, Key: a.KeyColumns()},
			types: a.Types(), padding: batch.FixedBytes(a.Types()),
		}
	}
	return h
}

func (h *heir) aggregate(old *view) *group.Aggregate {
	return old.prog.Circuit.Nodes[h.span.End-1].Op.(*group.Aggregate)
}

// build gives a view a new circuit without state. The inputs of an heir include what it reads of
// its old view.
func (v *view) build(former bool) (err error) {
	h := v.heir
	var stub compile.Stub
	if h != nil && h.inherits != nil {
		if stub = (compile.Stub{Op: int(h.inherits.To), Relation: h.of}); h.inherits.Groups {
			stub.Relation = groupsInput
		}
	}
	prog, err := compile.WithStub(v.plan, v.codec, former, stub)
	if err != nil {
		return err
	}
	if v.prog, v.backlog = prog, prog.Circuit.AddState(); h == nil {
		return nil
	}
	if h.own = len(prog.Inputs); h.inherits != nil {
		prog.Inputs = append(prog.Inputs, h.errors)
	}
	if h.handsOver { // owed comes last, so that the other states keep their numbers after the swap
		if h.owed = prog.Circuit.AddState(); stub.Relation != h.of {
			prog.Inputs = append(prog.Inputs, h.of)
		}
	}
	return nil
}

// reads reports whether an input of a successor is part of the view that it will replace.
func (h *heir) reads(id uint32) bool {
	return h != nil && (id == h.of || id == h.errors || id == groupsInput)
}

// Scans reports whether a view reads an input itself, and not only through the operators that it
// has yet to inherit.
func (e *Engine) Scans(id, in uint32) bool {
	return slices.Contains(e.rels[id].view.prog.Inputs, in)
}

// useOldView records that a successor reads all columns of those inputs.
func (e *Engine) useOldView(v *view) {
	for _, id := range v.prog.Inputs {
		if v.heir.reads(id) {
			use := inputUse{marks: true}
			for c := range e.input(v, id).types {
				use.columns = append(use.columns, c)
			}
			v.uses[id], v.scans[id] = use, math.MaxUint32
		}
	}
}

// groupsReader returns the running successor that reads an aggregate of a view, or nil.
func (e *Engine) groupsReader(v *view) *view {
	r := e.rels[catalog.SuccessorOf(v.id)]
	if v.next || r == nil || r.view.heir == nil || r.view.heir.groups == nil || r.view.reason != "" {
		return nil
	}
	return r.view
}

// observeGroups collects the output of that aggregate during the next run of a view.
func (e *Engine) observeGroups(v *view) {
	v.prog.Circuit.Observe = nil
	if s := e.groupsReader(v); s != nil {
		h := s.heir
		h.output = nil // of a run that was discarded
		v.prog.Circuit.Observe = func(node int, out operator.Delta) {
			if node == h.span.End-1 && out.Rows != nil {
				h.output = append(h.output, out.Rows)
			}
		}
	}
}

// deliverGroups passes what observeGroups has collected to the successor.
func (e *Engine) deliverGroups(v *view, plan *schedule) {
	if s := e.groupsReader(v); s != nil && len(s.heir.output) > 0 {
		rows := batch.Concat(s.heir.groups.types, s.heir.output...)
		s.heir.output = nil
		plan.deliver(s, groupsInput, selection{rows: rows})
	}
}

// readGroups is readOn for the aggregate. The batch has no columns: the rows are computed by
// replay, within the budget of the step.
func (e *Engine) readGroups(h *heir, c cursor, env Env, limit int) (*batch.Batch, cursor) {
	if h.piece = nil; c.done || limit <= 0 {
		return &batch.Batch{}, c
	}
	var from []byte
	if c.key != nil {
		from = append(bytes.Clone(c.key), 0)
	}
	size := int64(0)
	c.done = true
	h.aggregate(e.rels[h.of].view).Groups().Scan(from, nil, func(key, value []byte) bool {
		if len(h.piece) >= limit || size >= PieceBytes {
			c.done = false
			return false
		}
		n := int64(len(key)) + h.groups.entryBytes(value)
		if size += n; !env.Budget.Charge(operator.EntryWork, n) {
			panic(operator.TooManyRows{})
		}
		c.key = bytes.Clone(key)
		h.piece = state.AppendChange(h.piece, c.key, bytes.Clone(value))
		return true
	})
	return &batch.Batch{Len: len(h.piece)}, c
}

// replay returns the rows of the groups that readGroups has read.
func (e *Engine) replay(ctx *operator.Context, h *heir) *batch.Batch {
	piece := h.piece
	if h.piece = nil; len(piece) == 0 {
		return nil
	}
	return emptyOr(h.aggregate(e.rels[h.of].view).Replay(ctx, piece))
}

// inheritErrors records the failed rows of the inherited operators as the successor's own, under
// the numbers that those operators have in its plan.
func (h *heir) inheritErrors(ctx *operator.Context, a *attempt) {
	if h == nil || h.inherits == nil {
		return
	}
	rows, in := a.source(ctx, h.errors).Rows, h.inherits
	if rows == nil {
		return
	}
	ctx.Charge(operator.ErrorWork*int64(rows.Len), rows.MeteredBytes())
	for i, op := range rows.Cols[catalog.ErrOperator].Ints[:rows.Len] {
		switch at := int(op) - int(in.From); {
		case at >= int(in.Changed) && at < h.size:
			ctx.Errors.AddFrom(int(in.To)+1+at, rows, i)
		case !in.Groups: // otherwise it has failed above the aggregate, and is computed again
			panic(missingRows{})
		}
	}
}

// Inherit moves the states of the inherited operators from a view to its backfilled successor, and
// retires the view. It returns the stream that each state of the successor was until now. The saved
// streams of both that no longer exist are returned as with Unsave. If the operators do not match,
// which is a bug, nothing changes and from is nil.
func (e *Engine) Inherit(successor uint32) (from, gone []StreamID) {
	v := e.rels[successor].view
	old, h := e.rels[v.heir.of].view, &heir{of: v.heir.of, errors: v.heir.errors}
	h.handsOver, h.reshapes = v.heir.handsOver, v.heir.reshapes
	whole := &view{plan: v.plan, codec: v.codec, heir: h}
	if whole.build(!v.sink.ExactValues) != nil {
		return nil, nil
	}
	prog := whole.prog
	span := compile.Locate(v.plan, v.codec, !v.sink.ExactValues, int(v.heir.inherits.To)+1)
	before, count := statesIn(prog, span)
	first, inherited := statesIn(old.prog, v.heir.span)
	states, stubbed := prog.Circuit.States(), v.prog.Circuit.States()
	if count != inherited || len(states) != len(stubbed)+count {
		return nil, nil
	}
	for i, s := range states {
		source, at := v, i
		switch {
		case i >= before && i < before+count:
			source, at = old, first+i-before
		case state.RunsOf(s) == prog.Duplicates: // the old total includes what the successor has read
			source, at = old, slices.Index(old.prog.Circuit.States(), state.Operator(old.prog.Duplicates))
		case i >= before:
			at -= count
		}
		state.RunsOf(s).Take(state.RunsOf(source.prog.Circuit.States()[at]))
		from = append(from, StreamID{source.id, at})
	}
	v.releaseScratch()
	v.prog, v.backlog, v.heir, v.timed = prog, whole.backlog, h, prog.Circuit.Timed()
	v.buffers = buffersOf(v)
	for _, id := range prog.Inputs { // as when it is defined, which a node that restarts will do
		v.uses[id] = v.uses[id].stable(e.input(v, id).def, v.scans[id])
	}
	gone = e.moveStreams(v, from)
	e.cached = nil
	e.Retire(old.id)
	e.relevel()
	return from, gone
}

// statesIn returns the number of states before a span of a circuit, and within it.
func statesIn(prog *compile.Program, span compile.Span) (before, count int) {
	for i, n := range prog.Circuit.Nodes[:span.End] {
		if i < span.First {
			before += len(n.Op.States())
		} else {
			count += len(n.Op.States())
		}
	}
	return before, count
}

// moveStreams re-registers the saved states that Inherit has moved, and returns the other saved
// operator states of the successor and its view, which it forgets.
func (e *Engine) moveStreams(v *view, from []StreamID) (gone []StreamID) {
	e.detachSaved()
	to := make(map[StreamID]int, len(from))
	for i, id := range from {
		to[id] = i
	}
	var kept []savedStream
	for _, id := range []uint32{v.heir.of, v.id} {
		for _, s := range e.saved[id] {
			if i, moved := to[StreamID{id, s.stream}]; moved {
				kept = append(kept, savedStream{i, s.version, s.runs})
			} else if id == v.id && s.runs == nil {
				kept = append(kept, s)
			} else {
				gone = append(gone, StreamID{id, s.stream})
			}
		}
		e.dirty[id] = true
	}
	slices.SortFunc(kept, func(a, b savedStream) int { return a.stream - b.stream })
	delete(e.saved, v.heir.of)
	e.saved[v.id] = kept
	return gone
}
