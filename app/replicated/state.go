package replicated

import (
	"bytes"
	"fmt"
	"slices"
	"strings"

	"weir/app/auth"
	"weir/app/headertree"
	"weir/app/logrows"
	"weir/app/sysunits"
	"weir/app/tx"
	"weir/internal/invariant"
	"weir/ledger"
	"weir/protocol"
	"weir/stream/catalog"
	"weir/stream/engine"
	"weir/stream/expr"
	"weir/stream/row"
	"weir/stream/value"
	"weir/stream/window"
)

// State is the part of the replicated state that is held in memory: the catalog, the engine with
// its operators, and the watermarks. All of it can be rebuilt from a checkpoint.
type State struct {
	Rules     protocol.Rules // of the current block, or else of the last one
	Params    auth.Parameters
	Catalog   *catalog.Catalog
	Engine    *engine.Engine
	Relations map[uint32]*Relation
	Status    map[uint32]*catalog.Status
	// Segments holds the retained log segments of each stream that has ever had a row. Blocks iterate
	// over it, so a restarted node must have the same keys.
	Segments map[uint32]*Segments
	Indexes  map[uint32][]*Index // by relation, in id order
	Work     Work
	Headers  headertree.Tree // over all block headers; hashed only at checkpoints
	// Attendance counts the validators' signatures, in protocol versions with members.
	Attendance Attendance
	// Founders are the validators in the genesis file.
	Founders []Founder
	// DroppedErasures holds the erasures of the streams that the block has dropped, for the node's
	// ErasureLog. Commit consumes them. They are not replicated state.
	DroppedErasures map[uint32][]Erased
	// Backlogs is the result of MeasureBacklogs for the last block. Snapshots share it, and it is not
	// replicated state.
	Backlogs map[uint32]sysunits.BacklogSize

	// Memo caches the plans of routines. That of sessions is separate, so that they cannot affect
	// blocks.
	Memo, sessionMemo *Memo

	// These caches let a block skip relations that it has not touched. Their zero values force the
	// full computation, so a restarted node cannot diverge.
	CheckedEntries uint64   // the view_entries that all views are known to satisfy
	DebtFree       bool     // no view has debt
	marked         []uint32 // see Marked
	shared         *shared  // data that the next snapshot can share with the last

	droppedStates []ledger.Unit      // operator states that the block has dropped
	Touched       map[uint32]bool    // statuses that the block has changed
	Used          map[uint32][]int64 // watermarks of the last step
	Advanced      []uint32           // streams whose producers have changed since
}

// Relation is a catalog relation, with the structures needed to validate and encode its rows.
type Relation struct {
	Def       *catalog.Relation
	Types     []value.Type      // of its visible columns
	Shape     *row.Shape        // Types with their schema versions; stream, table or history only
	Exprs     []expr.Expr       // CHECK constraints
	Checks    []*expr.Program   // Exprs, compiled
	Log       *logrows.Stream   // decodes the batches of a stream
	Producers window.Watermarks // one per watermark of a stream
	// Fault describes the row that failed the background validation of a table's new constraints, if
	// this process ran that validation. It is not replicated state.
	Fault *tx.Reject
	// Marked is the relation that carries a stream's watermarks: the stream itself, or
	// <stream>_on_time.
	Marked uint32
	// RowWork is the metered work of validating one row, excluding function calls. It grows with the
	// columns and constraints. OpenWork is the work of preparing a statement to write.
	RowWork, OpenWork int64
}

// NewState returns the state of a network without relations.
func NewState(rules protocol.Rules, params auth.Parameters) *State {
	return &State{
		Rules: rules, Params: params, Catalog: catalog.New(),
		Engine: engine.New(engine.Config{Reuse: true}), Relations: map[uint32]*Relation{},
		Status: map[uint32]*catalog.Status{}, Touched: map[uint32]bool{},
		Segments: map[uint32]*Segments{}, Indexes: map[uint32][]*Index{},
		Memo: &Memo{}, sessionMemo: &Memo{},
		Attendance: Attendance{Present: map[string]uint64{}, Jailed: map[string]int64{}},
	}
}

// NewRelation builds the Relation for a definition.
func NewRelation(def *catalog.Relation) (*Relation, error) { return Redefined(nil, def) }

// Redefined is NewRelation for the next definition of old, which may be nil. It shares the CHECK
// constraints if they are the same: pruning a history changes its table's definition at no charge,
// and decoding them may take far longer than all the rest.
func Redefined(old *Relation, def *catalog.Relation) (*Relation, error) {
	r := &Relation{Def: def, Marked: def.ID}
	r.Types, _, _ = def.Growth()
	if def.Kind == catalog.Stream || def.Grows() {
		var err error
		if r.Shape, err = row.NewShape(def.Growth()); err != nil {
			return nil, fmt.Errorf("columns of relation %d: %w", def.ID, err)
		}
	}
	sameCheck := func(a, b catalog.Check) bool { return bytes.Equal(a.Expr, b.Expr) }
	if old != nil && old.Def.Kind == def.Kind &&
		slices.EqualFunc(old.Def.Checks, def.Checks, sameCheck) {
		r.Exprs, r.Checks = old.Exprs, old.Checks
	} else if err := r.loadChecks(); err != nil {
		return nil, err
	}
	if def.Kind == catalog.Stream {
		r.Log = &logrows.Stream{Def: def, Shape: r.Shape, Checks: r.Exprs}
	}
	r.RowWork, r.OpenWork = validationWork(def)
	if def.Kind != catalog.OnTime {
		r.Producers = sysunits.Watermarks(def)
	}
	return r, nil
}

func (r *Relation) loadChecks() (err error) {
	// A table validates one row at a time, and needs no programs.
	if r.Exprs, err = logrows.Checks(r.Def); err != nil || r.Def.Kind != catalog.Stream {
		return err
	}
	for _, e := range r.Exprs {
		p, err := expr.Compile(e)
		if err != nil {
			return fmt.Errorf("CHECK of relation %d: %w", r.Def.ID, err)
		}
		r.Checks = append(r.Checks, p)
	}
	return nil
}

// AddRelation builds the Relation for a definition and adds it to x, replacing any earlier version.
func (x *State) AddRelation(def *catalog.Relation) error {
	r, err := Redefined(x.Relations[def.ID], def)
	if err != nil {
		return err
	}
	if def.Kind == catalog.OnTime {
		x.Relations[def.Of].Marked = def.ID
	}
	x.Relations[def.ID], x.marked, x.shared = r, nil, nil
	return nil
}

// Marked visits the streams that have watermarks, in id order.
func (x *State) Marked(visit func(r *Relation)) {
	if x.marked == nil {
		x.marked = []uint32{}
		//weir:unordered the ids are sorted below
		for id, r := range x.Relations {
			if r.Producers != nil {
				x.marked = append(x.marked, id)
			}
		}
		slices.Sort(x.marked)
	}
	for _, id := range x.marked {
		if r := x.Relations[id]; r != nil {
			visit(r)
		}
	}
}

// StatusesSaved resets the tracking of changed statuses at the end of a block.
func (x *State) StatusesSaved() {
	if len(x.Touched) > 0 && x.shared != nil {
		x.shared.statuses = nil
	}
	clear(x.Touched)
}

// TxLimits returns the limits on transactions.
func (x *State) TxLimits() tx.Limits { return x.Params.TxLimits(x.Rules) }

// Work counts towards the next checkpoint. It is reset at each checkpoint, so a node that restarts
// from one has the same counts as the others.
type Work struct {
	Payload uint64 // bytes
	Rows    uint64 // stream and table rows, plus the work of views
	Blocks  uint64 // blocks that changed state
	Journal uint64 // bytes in the in-memory journal of operator state
	Height  uint64 // all blocks
}

// journalShare is the journal size, as a multiple of checkpoint_work, that triggers a checkpoint.
const journalShare = 4

// RowReplayBytes is the replay cost of one row, in payload bytes. It was measured as 0.4 µs on a
// machine that replays the default checkpoint_work in one second.
const RowReplayBytes = 24

// Due reports whether a checkpoint is due.
func (w Work) Due(p auth.Parameters) bool {
	return w.Payload+RowReplayBytes*w.Rows >= p.CheckpointWork || w.Blocks >= p.CheckpointBlocks ||
		w.Journal/journalShare >= p.CheckpointWork
}

// IdleMicros returns how long a producer may be silent before it stops holding back its stream's
// watermark.
func (x *State) IdleMicros(writer string) int64 {
	if strings.HasPrefix(writer, auth.GatewayPrefix) {
		return int64(x.Params.GatewayIdleMS) * 1000
	}
	return int64(x.Params.IdleTimeoutMS) * 1000
}

// SetState sets the state and reason in a relation's status.
func (x *State) SetState(id uint32, to catalog.State, reason string) {
	st := x.Status[id]
	invariant.Check(st != nil, "relation %d has no status", id)
	if st.State != to || st.Reason != reason {
		// Only a live status stores its links, so a restart would forget those of any other.
		st.State, st.Reason, st.Links = to, reason, ""
		x.Touched[id], x.DebtFree = true, x.DebtFree && st.Debt == 0
	}
}
