package engine

import (
	"errors"
	"fmt"
	"slices"

	"weir/internal/invariant"
	"weir/protocol"
	"weir/protocol/legacy"
	"weir/stream/batch"
	"weir/stream/catalog"
	"weir/stream/compile"
	"weir/stream/failure"
	"weir/stream/operator"
	"weir/stream/plan"
	"weir/stream/row"
	"weir/stream/state"
	"weir/stream/value"
	"weir/stream/window"
)

// Engine keeps views up to date. It is not safe for concurrent use.
type Engine struct {
	cfg    Config
	rels   map[uint32]*relation // every defined relation
	cached *graph               // nil after a definition has changed
	marks  map[uint32][]int64   // per relation: the marks of its columns, accepted
	next   map[uint32][]int64   // and those of the step under way
	open   []*view              // views that a step under way has touched
	busy   bool
	past   operator.PastWatermarks
	// scratch bounds the buffers that views keep between steps.
	scratch scratchQuota
	// isFrozen: it is a result of Frozen. mayFill is false only if no view is being filled.
	isFrozen, mayFill bool
	lastPiece         int64 // the rows that the last CatchUp has read: see Narrow
	lastLog           int   // one more than the number of the log from which it has read them, or 0

	saved   savedStates       // what the last Saved found: see ChangedStreams
	base    savedStates       // saved as it was then, if Unsave or Promote have changed it since
	entries map[uint32]uint64 // StateEntries of the views that keep any, as of Saved
	dirty   map[uint32]bool   // relations whose states may differ from the saved ones
}

// relation is one defined relation.
type relation struct {
	def   *catalog.Relation
	types []value.Type // row space: stored columns, or visible and hidden ones of a log
	shape *row.Shape   // of a stored base relation
	view  *view        // nil for base relations and error relations
	// padding is the size of a decoded row beside its stored bytes, at most.
	padding int64
}

// view is the running part of a view.
type view struct {
	id      uint32
	codec   uint32 // of the plan
	plan    plan.Node
	prog    *compile.Program
	sink    *operator.Sink
	errSink *operator.Sink
	errors  uint32 // relation id of <view>_errors, 0: none
	level   int    // 1 + the greatest level of its inputs; base relations have 0
	fill    *fill  // nil when live
	scans   versions
	uses    map[uint32]inputUse // by input
	reason  string              // why suspended, "" when it is not
	admits  bool                // see plan.AdmitsLateRows
	next    bool                // it is the successor of a view: see input

	backlog *state.Runs        // a state of the circuit; empty unless the view is behind
	held    map[uint32][]int64 // during CatchUp: the watermarks that it has received, by input

	heir    *heir // nil unless it is a successor that reads the view that it will replace
	retired bool  // see Retire

	// rowWork estimates the work for each input row, or is 0. It differs between nodes, and decides
	// only the shares of speculative runs.
	rowWork int64

	// These are computed once, since no budget pays for walking the plan again.
	retracts bool  // its plan has a plan.Retract
	timed    bool  // see circuit.Circuit.Timed
	lateness int64 // see Engine.Lateness
	buffers  []operator.Scratch

	rules protocol.Rules // under which it was defined
	// periods is nil unless the plan applies different queries to different periods.
	periods *failure.Tracer
}

// New returns an engine without relations.
func New(cfg Config) *Engine {
	if cfg.Limits.StepRows == 0 {
		cfg.Limits.StepRows = DefaultStepRows
	}
	if cfg.Limits.MaxStepRows == 0 {
		cfg.Limits.MaxStepRows = DefaultMaxStepRows
	}
	if cfg.Runner == nil {
		cfg.Runner = serial{}
	}
	return &Engine{
		cfg: cfg, rels: map[uint32]*relation{}, marks: map[uint32][]int64{},
		next: map[uint32][]int64{}, saved: savedStates{}, dirty: map[uint32]bool{},
		entries: map[uint32]uint64{},
	}
}

type serial struct{}

func (serial) Run(n int, work func(i int)) {
	for i := range n {
		work(i)
	}
}

// ErrUnknown is returned for a relation id that is not defined, or not a view.
var ErrUnknown = errors.New("engine: no such view")

// ErrOpen is returned by calls that need the step under way to be accepted or discarded first.
var ErrOpen = errors.New("engine: a step is under way")

// Define makes a relation known. Base, late, rejected and error relations have a nil plan; an
// error relation is linked to the view that it belongs to (Of), which must be defined. A view
// starts live and empty: that is right when its inputs are empty; otherwise call Refill before
// the next step. Inputs must be defined; over a suspended one the view starts suspended too, with
// ReasonInput.
func (e *Engine) Define(def *catalog.Relation, p plan.Node) error {
	if e.busy {
		return ErrOpen
	}
	if e.rels[def.ID] != nil {
		return fmt.Errorf("engine: relation %d is already defined", def.ID)
	}
	e.cached, e.dirty[def.ID] = nil, true
	r := &relation{def: def}
	if p == nil {
		if err := r.base(); err != nil {
			return err
		}
		if def.Kind == catalog.Errors {
			of := e.rels[def.Of]
			if of == nil || of.view == nil {
				return ErrUnknown
			}
			of.view.errors = def.ID
			r.types = operator.ErrorTypes()
		}
		e.rels[def.ID] = r
		return nil
	}
	v, err := e.compile(def, p)
	if err != nil {
		return err
	}
	r.view, r.types = v, v.prog.Circuit.Types()
	r.padding = batch.FixedBytes(r.types)
	e.rels[def.ID] = r
	return nil
}

// base makes the row space of a relation that is not a view.
func (r *relation) base() (err error) {
	r.types = rowSpace(r.def)
	r.padding = batch.FixedBytes(r.types) + FillBytes(r.def, 0)
	if r.def.Grows() {
		r.shape, err = row.NewShape(r.def.Growth())
	}
	return err
}

// FillBytes is the size of the values that a row of some schema version gets in later columns.
func FillBytes(def *catalog.Relation, version uint32) (n int64) {
	for i := range def.Columns {
		if c := &def.Columns[i]; c.Since > version {
			n += int64(len(c.Fill))
		}
	}
	return n
}

func (e *Engine) compile(def *catalog.Relation, p plan.Node) (*view, error) {
	v := &view{id: def.ID, plan: p, codec: def.PlanCodec, level: 1, scans: versionsOf(p)}
	v.next, v.heir = def.Kind == catalog.Successor, e.newHeir(def)
	if err := v.build(!def.ExactValues()); err != nil {
		return nil, err
	}
	prog := v.prog
	if prog.Sort != nil {
		return nil, &compile.Unsupported{Message: "ORDER BY and LIMIT in a view cannot run"}
	}
	v.uses, v.retracts, v.timed = usesOf(p), retracts(p), prog.Circuit.Timed()
	plan.Walk(p, func(n plan.Node) {
		v.admits = v.admits || plan.AdmitsLateRows(n)
		if l, ok := n.(*plan.Lateness); ok {
			v.lateness = l.Micros
		}
	})
	for _, id := range prog.Inputs {
		r := e.input(v, id)
		if r == nil {
			return nil, fmt.Errorf("engine: input %d is not defined", id)
		}
		v.uses[id] = v.uses[id].stable(r.def, v.scans[id])
	}
	e.useOldView(v)
	v.level = e.levelOf(v)
	if e.inputSuspended(v) {
		v.reason = ReasonInput
	}
	v.sink = operator.NewSink(def.Key, prog.Circuit.Types())
	v.sink.Reuse, v.sink.LongKeys = e.cfg.Reuse, def.LongKeys()
	v.sink.ExactValues = def.ExactValues()
	v.errSink = operator.NewSink(operator.ErrorKey(), operator.ErrorTypes())
	v.buffers, v.rules = buffersOf(v), protocol.For(def.DefinedUnder())
	if def.Options.Get(catalog.OptionCutover) != "" && !v.rules.Has(legacy.RowsFailOutsideTheirQuery) {
		v.periods = &failure.Tracer{}
		v.periods.Add(failure.Result, p, nil)
	}
	return v, nil
}

// levelOf is the level that a view has by those of its inputs.
func (e *Engine) levelOf(v *view) int {
	level := 1
	for _, id := range v.prog.Inputs {
		r := e.input(v, id)
		if r.def.Kind == catalog.Errors && e.rels[r.def.Of] != nil {
			r = e.rels[r.def.Of]
		}
		if r.view != nil {
			level = max(level, r.view.level+1)
		}
	}
	return level
}

// rowSpace is the row space of a relation that is not a view: the visible columns, then the
// hidden ones of a log.
func rowSpace(def *catalog.Relation) (out []value.Type) {
	for _, c := range def.RowSpace() {
		out = append(out, c.Type)
	}
	return out
}

// Drop forgets a relation. Dependents must be dropped before it.
func (e *Engine) Drop(id uint32) error {
	if e.busy {
		return ErrOpen
	}
	if r := e.rels[id]; r != nil && r.def.Kind == catalog.Errors && e.rels[r.def.Of] != nil {
		e.rels[r.def.Of].view.errors = 0
	}
	e.cached, e.dirty[id] = nil, true
	delete(e.rels, id)
	delete(e.marks, id)
	return nil
}

// Suspend stops a view and its dependents, drops their state, and returns all of them, inputs
// before dependents. It may not be called while a step is under way.
func (e *Engine) Suspend(id uint32, reason string) ([]Suspension, error) {
	return e.Pause(id, reason, nil)
}

// Pause is like Suspend, but if k is set, the views keep their state and get backlogs.
func (e *Engine) Pause(id uint32, reason string, k *Backlogs) ([]Suspension, error) {
	if e.busy {
		return nil, ErrOpen
	}
	r := e.rels[id]
	if r == nil || r.view == nil {
		return nil, ErrUnknown
	}
	g := e.graph()
	affected := g.views
	if g.propagated { // one statement can suspend thousands of views, one after another
		affected = g.downstream(r.view)
	}
	var out []Suspension
	for _, v := range affected {
		why := reason
		if v.id != id {
			why = ReasonInput
		}
		if v.reason == "" && (v.id == id || e.inputSuspended(v)) {
			e.stop(v, why, k)
			out = append(out, Suspension{v.id, why})
		}
	}
	g.propagated = !slices.ContainsFunc(affected, func(v *view) bool {
		return v.reason == "" && e.inputSuspended(v)
	})
	return out, nil
}

// suspend drops the state of a view and stops it. Its circuit may have stopped half-way, and is
// compiled again only by restart: one step may suspend thousands of views.
func (e *Engine) suspend(v *view, reason string) {
	for _, s := range v.prog.Circuit.States() {
		if !v.owes(s) || !e.rels[v.id].def.Switching() { // Hand needs nothing else to finish
			state.RunsOf(s).Clear()
		}
	}
	v.reason, v.fill, e.dirty[v.id] = reason, nil, true
	delete(e.marks, v.id)
	delete(e.next, v.id)
	if e.cached != nil {
		e.cached.propagated = false
	}
}

// restart makes a view empty, to be filled from its inputs.
func (e *Engine) restart(v *view) {
	e.suspend(v, "")
	e.dropInstant()
	err := v.build(!v.sink.ExactValues)
	invariant.Check(err == nil, "engine: plan of view %d no longer compiles", v.id)
	v.fill, e.mayFill = newFill(), true
	v.buffers = buffersOf(v)
}

// Suspended tells why a view is suspended, "" if it is not or there is no such view.
func (e *Engine) Suspended(id uint32) string {
	if r := e.rels[id]; r != nil && r.view != nil {
		return r.view.reason
	}
	return ""
}

// Resume brings a suspended view back as one to be filled: empty, hidden, to be rebuilt by Fill.
// The caller empties its stored relation and its error relation first. Inputs are resumed
// before their dependents.
func (e *Engine) Resume(id uint32) error {
	r := e.rels[id]
	if e.busy {
		return ErrOpen
	}
	if r == nil || r.view == nil || r.view.reason == "" {
		return ErrUnknown
	}
	if e.inputSuspended(r.view) {
		return fmt.Errorf("engine: an input of view %d is suspended", id)
	}
	e.restart(r.view)
	return nil
}

func (e *Engine) inputSuspended(v *view) bool {
	for _, id := range v.prog.Inputs {
		r := e.input(v, id)
		if r != nil && r.def.Kind == catalog.Errors {
			r = e.rels[r.def.Of]
		}
		if r == nil || r.view != nil && r.view.stops(v) {
			return true
		}
	}
	return false
}

// Accept makes the step under way final. The caller has applied its changes before.
func (e *Engine) Accept() {
	for _, v := range e.open {
		v.prog.Circuit.Accept()
		e.recheck(v)
		e.dirty[v.id] = true
		if v.fill != nil && v.fill.accept() {
			v.fill = nil
		}
	}
	//weir:unordered copies a map into a map
	for id, m := range e.next {
		e.marks[id], e.dirty[id] = m, true
	}
	e.close()
}

// Discard drops the step under way, as if it had not been.
func (e *Engine) Discard() {
	e.dropInstant()
	for _, v := range e.open {
		v.prog.Circuit.Discard()
		if v.fill != nil {
			v.fill.discard()
		}
	}
	e.close()
}

func (e *Engine) close() {
	e.open, e.busy = e.open[:0], false
	clear(e.next)
}

// marksOf returns the marks of a relation as the step under way sees them.
func (e *Engine) marksOf(id uint32) []int64 {
	if m := e.next[id]; m != nil {
		return m
	}
	return e.marks[id]
}

// streamMarks spreads a stream's watermarks, in the order of its definition, or a history's block
// time over its row space: their columns have them. nil: there is none yet.
func streamMarks(r *relation, marks ...int64) []int64 {
	cols := markColumns(r.def)
	if len(cols) == 0 || len(marks) == 0 || slices.Max(marks) == window.None {
		return nil
	}
	m := make([]int64, len(r.types))
	for i := range m {
		m[i] = window.None
	}
	for i, col := range cols {
		m[col] = marks[i]
	}
	return m
}

// markColumns are the columns of a base relation that carry a watermark.
func markColumns(def *catalog.Relation) []int {
	if def.Kind == catalog.History {
		return []int{catalog.HistValidFrom}
	}
	cols := make([]int, len(def.Marks()))
	for i, w := range def.Marks() {
		cols[i] = w.Column
	}
	return cols
}

// emptyOr returns nil for an empty batch.
func emptyOr(b *batch.Batch) *batch.Batch {
	if b == nil || b.Len == 0 {
		return nil
	}
	return b
}
