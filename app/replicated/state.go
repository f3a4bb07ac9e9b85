package replicated

import (
	"fmt"
	"slices"
	"strings"

	"weir/app/auth"
	"weir/app/entries"
	"weir/app/headertree"
	"weir/app/logrows"
	"weir/app/protocol"
	"weir/app/tx"
	"weir/internal/invariant"
	"weir/ledger"
	"weir/stream/catalog"
	"weir/stream/engine"
	"weir/stream/expr"
	"weir/stream/row"
	"weir/stream/value"
	"weir/stream/window"
)

// State is the agreed state that lives in memory beside the ledger's trees: the catalog, the
// engine with its operators, and the watermarks. All of it can be rebuilt from a checkpoint.
type State struct {
	Rules     protocol.Rules // by which the last block was executed, or the one under way is
	Params    auth.Parameters
	Catalog   *catalog.Catalog
	Engine    *engine.Engine
	Relations map[uint32]*Relation
	Status    map[uint32]*catalog.Status
	// Segments are what is kept of the logs of streams, by relation.
	Segments map[uint32]*Segments
	Indexes  map[uint32][]*Index // by relation, ascending by id
	Work     Work
	Headers  headertree.Tree // over the headers of all blocks; under the app hash since a checkpoint
	// Attendance counts who signs blocks, under rules that know members.
	Attendance Attendance
	// Founders are the validators of the genesis file.
	Founders []Founder
	// DroppedErasures are the erasures of the streams that the block has dropped, for the node's
	// ErasureLog. Commit takes them; they are not replicated state.
	DroppedErasures map[uint32][]Erased

	// These spare a block from looking at relations that it has not touched. Their zero values mean
	// that it has to, so they cannot make a node that has restarted differ.
	CheckedEntries uint64   // the view_entries that all views are known to keep
	DebtFree       bool     // no view has a debt
	marked         []uint32 // see Marked
	shared         *shared  // what the next snapshot may share with the last

	gone    []ledger.Unit      // states of operators that the block has dropped
	Touched map[uint32]bool    // statuses that the block has changed
	Used    map[uint32][]int64 // watermarks of the last step
}

// Relation is a relation of the catalog with what its rows need on the way in.
type Relation struct {
	Def       *catalog.Relation
	Types     []value.Type      // of its visible columns
	Shape     *row.Shape        // of a stream, table or history: the same, and how they have grown
	Exprs     []expr.Expr       // CHECK constraints
	Checks    []*expr.Program   // the same, compiled
	Log       *logrows.Stream   // of a stream: reads its batches
	Producers window.Watermarks // one per watermark of a stream
	// Fault says which row has taken the constraints of a table away that came later, if this process
	// has seen it. It is no agreed state.
	Fault *tx.Reject
	// Marked is the relation that shows a stream's rows under its watermarks: the stream itself, or
	// <stream>_on_time.
	Marked uint32
	// RowWork is what a metered budget pays for validating one row, beside calls of functions: it
	// grows with the columns and the constraints. OpenWork is what it pays for preparing to write.
	RowWork, OpenWork int64
}

// NewState is that of a network without relations.
func NewState(version uint32, params auth.Parameters) *State {
	return &State{
		Rules: protocol.For(version), Params: params, Catalog: catalog.New(),
		Engine: engine.New(engine.Config{Reuse: true}), Relations: map[uint32]*Relation{},
		Status: map[uint32]*catalog.Status{}, Touched: map[uint32]bool{},
		Segments: map[uint32]*Segments{}, Indexes: map[uint32][]*Index{},
		Attendance: Attendance{Present: map[string]uint64{}, Jailed: map[string]int64{}},
	}
}

// NewRelation makes the in-memory side of a definition.
func NewRelation(def *catalog.Relation) (*Relation, error) {
	r := &Relation{Def: def, Marked: def.ID}
	r.Types, _, _ = def.Growth()
	if def.Kind == catalog.Stream || def.Grows() {
		var err error
		if r.Shape, err = row.NewShape(def.Growth()); err != nil {
			return nil, fmt.Errorf("columns of relation %d: %w", def.ID, err)
		}
	}
	var err error
	if r.Exprs, err = logrows.Checks(def); err != nil {
		return nil, err
	}
	for _, e := range r.Exprs {
		p, err := expr.Compile(e)
		if err != nil {
			return nil, fmt.Errorf("CHECK of relation %d: %w", def.ID, err)
		}
		r.Checks = append(r.Checks, p)
	}
	if def.Kind == catalog.Stream {
		r.Log = &logrows.Stream{Def: def, Shape: r.Shape, Checks: r.Exprs}
	}
	r.RowWork, r.OpenWork = validationWork(def)
	if def.Kind != catalog.OnTime {
		r.Producers = entries.Watermarks(def)
	}
	return r, nil
}

// AddRelation adds the in-memory side of a definition.
func (x *State) AddRelation(def *catalog.Relation) error {
	r, err := NewRelation(def)
	if err != nil {
		return err
	}
	if def.Kind == catalog.OnTime {
		x.Relations[def.Of].Marked = def.ID
	}
	x.Relations[def.ID], x.marked, x.shared = r, nil, nil
	return nil
}

// Marked visits the streams with watermarks, by id.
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

// StatusesSaved ends a block's changes of statuses.
func (x *State) StatusesSaved() {
	if len(x.Touched) > 0 && x.shared != nil {
		x.shared.statuses = nil
	}
	clear(x.Touched)
}

// TxLimits are the limits of transactions.
func (x *State) TxLimits() tx.Limits { return x.Params.TxLimits(x.Rules) }

// Work counts towards the next checkpoint. It starts from zero at each one, so a node
// that restarts from a checkpoint counts like one that did not.
type Work struct {
	Payload uint64 // bytes
	Rows    uint64 // of streams and tables, and those that views were charged for
	Blocks  uint64 // that changed something
	Journal uint64 // bytes of the journal of operators' states, which is in memory
	Height  uint64 // blocks, changed or not
}

// journalShare is how many times the work of a checkpoint the journal of operators' states may take
// before it makes one.
const journalShare = 4

// rowWork is how many bytes of payload take as long to execute again as one row takes beside its
// payload: measured, 0.4 us on a machine on which the default of checkpoint_work takes a second.
const rowWork = 24

// Due tells whether a checkpoint is due.
func (w Work) Due(p auth.Parameters) bool {
	return w.Payload+rowWork*w.Rows >= p.CheckpointWork || w.Blocks >= p.CheckpointBlocks ||
		w.Journal/journalShare >= p.CheckpointWork
}

// IdleMicros is how long a producer may be silent before its stream goes on without it.
func (x *State) IdleMicros(writer string) int64 {
	if strings.HasPrefix(writer, auth.GatewayPrefix) {
		return int64(x.Params.GatewayIdleMS) * 1000
	}
	return int64(x.Params.IdleTimeoutMS) * 1000
}

// SetState moves a relation's status.
func (x *State) SetState(id uint32, to catalog.State, reason string) {
	st := x.Status[id]
	invariant.Check(st != nil, "relation %d has no status", id)
	if st.State != to || st.Reason != reason {
		st.State, st.Reason = to, reason
		x.Touched[id], x.DebtFree = true, x.DebtFree && st.Debt == 0
	}
}
