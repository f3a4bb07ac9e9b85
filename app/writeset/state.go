package writeset

import (
	"encoding/binary"
	"encoding/hex"

	"weir/app/auth"
	"weir/app/members"
	"weir/app/replicated"
	"weir/app/schema"
	"weir/app/statement"
	"weir/app/table"
	"weir/app/tx"
	"weir/app/units"
	"weir/ledger"
	"weir/ledger/eventlog"
	"weir/stream/batch"
	"weir/stream/catalog"
	"weir/stream/engine"
	"weir/stream/expr"
	"weir/stream/plan"
	"weir/stream/sql"
	"weir/stream/value"
)

// Base is what a transaction finds.
type Base interface {
	Reader(u ledger.Unit) ledger.Reader
	Log(u ledger.Unit) *eventlog.Log
	// Watermarks are those of all streams as they are used now.
	Watermarks() map[uint32][]int64
}

// Remote is a Base without the rows of streams at hand. It gets those that a query needs.
type Remote interface {
	History(p plan.Node) engine.History
}

// State is agreed state as the operations so far have it.
type State struct {
	// X has what the transactions before have left. It is only read.
	X      *replicated.State
	Base   Base
	Height int64
	Now    int64 // block time, microseconds since 1970 UTC
	// Viewed shares out what views may do.
	Viewed *replicated.SharedWork
	// Agenda, Inherit and Domain are for statements about members: see members.State.
	Agenda  *members.Agenda
	Inherit func(gone []string)

	overlays map[ledger.Unit]*replicated.Overlay
	order    []*replicated.Overlay // the same, as they were made
	units    []ledger.Unit         // of those
	written  map[uint32]bool       // relations whose rows have an overlay
	held     *held                 // what queries see; nil: all that was written

	session bool         // it is the state of a session, which may have temporary relations
	own     *Temporaries // that the transaction has found

	Body
}

// Body is what belongs to the transaction whose operations run.
type Body struct {
	Member auth.Member // who has signed it
	// Tx is its position in the block, and Signer the public key that has signed it.
	Tx     int32
	Signer auth.Key
	// Began is what now() gives.
	Began int64
	// Budget is what its SQL may still do; nil: whatever the limits of statements allow.
	Budget *batch.Budget
	Calls  *expr.Meter // of functions; nil: nobody counts
	// Shown sums up what the statement shows that runs; nil: nobody asks.
	Shown *table.Shown
	// Warnings are those of the queries of the running statement. They are no part of the state.
	Warnings []tx.Notice
	// Halted is true for the views that the body has suspended, and false for those that it has
	// restarted. Savepoints share the map, so it is replaced, never changed.
	Halted map[uint32]bool
	// Unjudged are the constraints to judge at the end, the last one first. Timings is what SET
	// CONSTRAINTS has said.
	Unjudged *Unjudged
	Timings  *Timings

	// Leases has the numbers of sequences that the statement takes; nil: all come from the counters.
	Leases Leases
	// Seed is what random values follow from, nil: there are none; Randoms is how many there were.
	Seed        func() ([]byte, *value.Error)
	Randoms     uint64
	Drawn       *Drawn // nil: nothing yet
	Definitions int    // so far

	atCommit  map[uint32]sql.AtCommit         // of temporary tables
	saved     *savepoint                      // the last one
	needed    []string                        // names of rows that have to stay for it
	catalog   *catalog.Catalog                // nil: that of X
	relations map[uint32]*replicated.Relation // that the body defines or changes; nil: gone
	engine    *engine.Engine                  // answers queries over them; nil: that of X
}

// New stands on what a block, or a session, finds at a time.
func New(x *replicated.State, base Base, height, now int64) *State {
	s := &State{
		X: x, Base: base, Height: height, Now: now, Agenda: &members.Agenda{},
		overlays: map[ledger.Unit]*replicated.Overlay{}, written: map[uint32]bool{},
	}
	s.Began = now
	s.Viewed = replicated.NewSharedWork(x, s.System(units.KindAuth))
	return s
}

// Rehearsing reports whether a node runs the statements on its own, outside of a block. It may then
// refuse what a frozen protocol version would execute wrongly.
func (s *State) Rehearsing() bool { return s.session }

// Overlay has the entries of a unit.
func (s *State) Overlay(u ledger.Unit) *replicated.Overlay {
	o := s.overlays[u]
	if o == nil {
		o = replicated.NewOverlay(s.reader(u))
		o.ChargeTo(&s.Budget)
		s.overlays[u], s.order, s.units = o, append(s.order, o), append(s.units, u)
	}
	return o
}

// System has the entries of the unit of a kind that has only one.
func (s *State) System(kind byte) *replicated.Overlay { return s.Overlay(units.System(kind)) }

// Rows has the rows of a table or a history.
func (s *State) Rows(relation uint32) *replicated.Overlay {
	s.written[relation] = true
	return s.Overlay(s.RowsOf(relation))
}

// RowsOf is the unit of the rows of a stored relation.
func (s *State) RowsOf(relation uint32) ledger.Unit {
	if r := s.relations[relation]; r != nil {
		return units.RowsOf(r.Def)
	}
	return s.X.RowsOf(relation)
}

// Written reports whether the rows of a relation may have changed.
func (s *State) Written(relation uint32) bool { return s.written[relation] }

// AllWritten are the relations whose rows may have changed.
func (s *State) AllWritten() map[uint32]bool { return s.written }

// Mark is a point to which operations can be taken back.
type Mark struct {
	overlays []int
	agenda   members.Agenda
	body     Body
}

// Mark notes how things stand.
func (s *State) Mark() Mark {
	m := Mark{overlays: make([]int, len(s.order)), agenda: *s.Agenda, body: s.Body}
	for i, o := range s.order {
		m.overlays[i] = o.Mark()
	}
	return m
}

// Undo takes everything back that came after the mark.
func (s *State) Undo(m Mark) {
	for i, o := range s.order {
		if i < len(m.overlays) {
			o.Undo(m.overlays[i])
		} else {
			o.Undo(0)
		}
	}
	*s.Agenda, s.Body = m.agenda, m.body
}

// Begin forgets what the body before has defined, and begins the next one.
func (s *State) Begin() { s.Body = Body{Began: s.Now} }

// Stamp says when the transaction applies, and who has signed it. The network signs nothing.
func (s *State) Stamp() catalog.Stamp {
	by := catalog.Stamp{Time: s.Now, Height: s.Height, Tx: s.Tx, Role: s.Member.Role}
	if s.Signer != (auth.Key{}) && !s.Member.Network {
		by.Key = hex.EncodeToString(s.Signer[:])
	}
	return by
}

// Size is how much memory the writes of all operations take, about, with temporary relations.
func (s *State) Size() (n int64) {
	n = s.own.Size()
	for _, o := range s.order {
		n += o.Size()
	}
	return n
}

// NextStorage takes the next storage id for a relation of a schema.
func (s *State) NextStorage(schema uint32) uint64 {
	meta, next := s.meta(schema), uint64(units.FirstStorage)
	if s.session && schema == catalog.Temporary {
		next = units.FirstTemporary + 1
	}
	if v := meta.Get(units.MetaNextStorage); v != nil {
		next = binary.BigEndian.Uint64(v)
	}
	meta.Set(units.MetaNextStorage, binary.BigEndian.AppendUint64(nil, next+1))
	return next
}

// NumberRow takes the number of the next row of a table without a key of its own.
func (s *State) NumberRow(table uint32) int64 {
	meta, key, next := s.meta(table), units.RowNumberKey(table), uint64(1)
	if v := meta.Get(key); v != nil {
		next = binary.BigEndian.Uint64(v)
	}
	meta.Set(key, binary.BigEndian.AppendUint64(nil, next+1))
	return int64(next)
}

// ClearPrefix deletes every key of an overlay with a prefix.
func ClearPrefix(o *replicated.Overlay, prefix []byte) {
	for _, k := range o.Keys(prefix) {
		o.Set(k, nil)
	}
}

// Names are those of the catalog unit.
func (s *State) Names() schema.Names {
	if !s.X.Rules.Names {
		return schema.Names{}
	}
	return schema.Names{Leaves: s.System(units.KindCatalog)}
}

// Binding says how statements of a role are bound.
func (s *State) Binding(role string) sql.Options {
	o := statement.BindOptions(s.X.Rules, role)
	o.Temporary = s.session && s.X.Rules.Programs
	return o
}
