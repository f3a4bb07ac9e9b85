package writeset

import (
	"cmp"
	"encoding/binary"
	"slices"

	"weir/app/auth"
	"weir/app/members"
	"weir/app/registry"
	"weir/app/replicated"
	"weir/app/schema"
	"weir/app/table"
	"weir/app/tx"
	"weir/app/units"
	"weir/ledger"
	"weir/ledger/eventlog"
	"weir/protocol/feature"
	"weir/protocol/legacy"
	"weir/stream/batch"
	"weir/stream/catalog"
	"weir/stream/engine"
	"weir/stream/expr"
	"weir/stream/fn"
	"weir/stream/fn/texts"
	"weir/stream/plan"
	"weir/stream/sql"
	"weir/stream/state"
	"weir/stream/value"
)

// Base is the read-only state under a write set.
type Base interface {
	Reader(u ledger.Unit) ledger.Reader
	Log(u ledger.Unit) *eventlog.Log
	// WatermarksOf returns the current effective watermarks of the relation that carries those of a
	// stream, and nil for any other.
	WatermarksOf(marked uint32) []int64
}

// Remote is a Base that does not have the rows of streams locally, and fetches those that a query
// needs.
type Remote interface {
	History(p plan.Node) engine.History
	// ErrorRows returns the rows of an error relation, or nil if they cannot be fetched.
	ErrorRows(def *catalog.Relation) state.Reader
}

// State is a write set: the replicated state together with the changes of the operations so far.
type State struct {
	// X is the in-memory state after the earlier transactions. It is only read.
	X      *replicated.State
	Base   Base
	Height int64
	Now    int64 // block time, in Unix microseconds
	// ViewWork is the work budget that views share.
	ViewWork *replicated.SharedWork
	// Pages charges for the pages of all units but the system units.
	Pages *replicated.PageMeter
	// Agenda and Inherit are for membership statements; see members.State.
	Agenda  *members.Agenda
	Inherit func(gone []string)
	// Registry is the network's, in a block of a private database that can have transactions.
	Registry *registry.AsOf

	overlays map[ledger.Unit]*replicated.Overlay
	order    []*replicated.Overlay // the overlays, in order of creation
	units    []ledger.Unit         // their units, in the same order
	written  map[uint32]bool       // relations whose rows have an overlay
	pinned   *statementSnapshot    // what queries see; nil means all writes

	// Revoked reports whether a reading has been forbidden since the snapshot. It is nil in blocks.
	Revoked func(plan.Reading) bool
	// Watch is told the memory of evaluating statements, as in engine.Env. It is nil in blocks.
	Watch func(held int64) error

	// Routines runs the routines and triggers of the current statement. If it is nil, they are
	// refused.
	Routines Routines
	// Active counts the statements that are running and use relations, including nested ones.
	Active int

	// NeedsStep is set when a statement reads or changes something that a step of the engine may
	// change or depend on: a relation other than a table or a history, or a definition. Undo does not
	// reset it.
	NeedsStep bool

	// Staging is set while the statements of a staged job run.
	Staging *Staging

	// Loaded is the row program of the innermost statement that has one.
	Loaded Loaded

	// Appended lists the streams for which the transaction has rows in batches that precede the
	// current statement.
	Appended []uint32
	// firstMarks has the mark of each overlay of rows from before the transaction first used it.
	firstMarks map[ledger.Unit]int
	retracting uint32 // see AnswerRetraction

	copies       copies  // Undo does not reset it, since variables keep their values
	screen       *Screen // may be nil
	plans        planCache
	cachedRights rightsCache
	hooks        map[*catalog.Relation]*table.Hooks
	stack        fn.Stack
	session      bool         // belongs to a session, and may have temporary relations
	temporaries  *Temporaries // as of the start of the transaction

	TxState
}

// TxState is the part of a State that belongs to the current transaction.
type TxState struct {
	Member auth.Member // the signer's role
	// Author has the proposal that is being executed, if any.
	Author members.Author
	// Observe is set while a script runs. It is told each routine that runs, and the objects that its
	// statements use.
	Observe func(id uint32)
	// Scope is set while an approved script runs; see joint.Context.ScopeOf.
	Scope func(catalog.Object) bool
	// ObserveRead is set likewise. It is told each relation for which a statement needs SELECT.
	ObserveRead func(id uint32, inRoutine bool)
	// Position is the transaction's index in the block, where each statement of a group and each
	// proposal counts as a transaction. It orders histories, logs and past watermarks alike.
	Position int32
	Signer   auth.Key // the public key that signed the transaction
	// InGroup is set for a statement of a group, which never commits with a new definition.
	InGroup bool
	// Subject is the customer for whom the signer acts, or "".
	Subject string
	// Custom has the custom settings of the statement that was bound last, with the changes that
	// its routines have made. It is copy-on-write.
	Custom map[string]string
	// HasSession is set if a session runs the current statement too, and keeps the settings that its
	// routines change.
	HasSession bool
	// Path is the search path of the statement that was bound last.
	Path []string
	// Substitutes holds the rows that queries see instead of those of some tables. They then do not
	// use the indexes of these tables.
	Substitutes map[uint32]*replicated.Overlay
	// Began is the value of now().
	Began int64
	// Scheduled is set if Began is the agreed time of a recurring script, which no signer has chosen.
	Scheduled bool
	// Irrevocable is set for a closing, a scheduled script and an attested answer, whose results
	// nobody reviews before others rely on them.
	Irrevocable bool
	// Clock returns the current statement's value of clock_timestamp(). If it is nil, that is Now.
	Clock func() int64
	// Salt is the tx.InputSalt of the current statement, or the zero value.
	Salt tx.Numbers
	// Budget is the remaining work. If it is nil, only the limits on statements apply.
	Budget *batch.Budget
	Calls  *fn.Meter // meters function calls; may be nil
	// MaxRows, unless it is 0, replaces table.StatementRows as the limit on the rows of a query.
	MaxRows int64
	// Digest, if set, accumulates the result digest of the current statement for conflict detection.
	Digest *table.ResultDigest
	// Warnings holds the warnings from the current statement's queries. They are not replicated state.
	Warnings []tx.Notice
	// Halted is true for the views that the transaction has suspended, and false for those that it has
	// restarted. Savepoints share the map, so it is copy-on-write.
	Halted map[uint32]bool
	// Emptied lists the views whose state the transaction discards. It is copy-on-write too.
	Emptied []uint32
	// Erasures lists the transaction's erasures, which take effect when it commits. It is
	// copy-on-write too.
	Erasures []Erasure
	// DeferredChecks lists the constraint checks for the end of the transaction, newest first. Timings
	// holds the effect of SET CONSTRAINTS.
	DeferredChecks *DeferredCheck
	Timings        *Timings

	// Batches lists the streams to which earlier operations append.
	Batches []uint32
	// Locker grants the locks of routines. If it is nil, they get every lock.
	Locker Locker

	// Leases supplies the current statement's sequence values. If it is nil, they all come from the
	// counters.
	Leases Leases
	// Unsent is set in a session for a statement that validators may never run. Its sequence values
	// are unique only if they are leased.
	Unsent bool
	// LeaseFailed is set once they have run out. The session then runs the statement again.
	LeaseFailed bool
	// Seed returns the seed for random values, which are unavailable if it is nil. Randoms counts the
	// values generated.
	Seed        func() ([]byte, *value.Error)
	Randoms     uint64
	Sequences   *SequenceUse // nil until a sequence is used
	Definitions int          // DDL statements so far
	// Entered counts the routines that the current statement has started. See Elapsed.
	Entered int64

	assigned  assignments
	code      code                            // the routines that are running
	atCommit  map[uint32]sql.AtCommit         // ON COMMIT actions of temporary tables
	changes   []tableChange                   // see NoteChange; copy-on-write
	effects   *Effect                         // the newest effect of a routine
	saved     *savepoint                      // the newest savepoint
	needed    []string                        // names of rows that must continue to exist
	catalog   *catalog.Catalog                // nil means X.Catalog
	relations map[uint32]*replicated.Relation // created or altered; nil if dropped
	engine    *engine.Engine                  // over those relations; built lazily

	// The sequences that setval has set, and those that DDL has. Both lists are copy-on-write.
	setvals, restarted []uint32

	sideEffects *SideEffect // the newest
	unsealed    bool        // see Unseal
	readsBlocks bool        // the signer is an organisation or a node
}

// Erasure is a range of a stream that a transaction erases.
type Erasure struct {
	Stream uint32
	replicated.Erased
}

// ErasedFrom returns the transaction's erasures of a stream.
func (s *State) ErasedFrom(stream uint32) (out []replicated.Erased) {
	for _, e := range s.Erasures {
		if e.Stream == stream {
			out = append(out, e.Erased)
		}
	}
	return out
}

// New returns an empty write set on top of x and base, for the given height and block time.
func New(x *replicated.State, base Base, height, now int64) *State {
	s := &State{
		X: x, Base: base, Height: height, Now: now, Agenda: &members.Agenda{},
		overlays: map[ledger.Unit]*replicated.Overlay{}, written: map[uint32]bool{},
		firstMarks: map[ledger.Unit]int{}, hooks: map[*catalog.Relation]*table.Hooks{},
	}
	s.Began, s.Pages = now, replicated.NewPageMeter(&x.Rules, &s.Budget)
	s.ViewWork = replicated.NewSharedWork(x, s.System(units.KindAuth))
	return s
}

// InSession reports whether the statements run on one node, outside a block. The node may then
// refuse what a frozen protocol version would execute incorrectly.
func (s *State) InSession() bool { return s.session }

// Overlay returns the overlay of a unit, creating it if necessary.
func (s *State) Overlay(u ledger.Unit) *replicated.Overlay {
	u = s.pass(u)
	o := s.overlays[u]
	if o == nil {
		o = replicated.NewOverlay(s.reader(u))
		o.ChargeTo(&s.Budget)
		o.MeterPages(s.pageMeter(u), u)
		s.overlays[u], s.order, s.units = o, append(s.order, o), append(s.units, u)
		if one := s.stagedUnit(u); one != nil {
			one.Writes = o
		}
	}
	return o
}

// pageMeter returns the meter for the pages of a unit, or nil if they are not counted.
func (s *State) pageMeter(u ledger.Unit) *replicated.PageMeter {
	if s.X.Rules.Has(legacy.UnmeteredPages) || u == units.System(u[0]) {
		return nil
	}
	return s.Pages
}

// meteredReader is like reader, but counts the leaves that it reads.
func (s *State) meteredReader(u ledger.Unit) state.Reader {
	return s.pageMeter(u).Reader(u, s.reader(u))
}

// Refund restores an earlier budget, for undone statements that a session will not send. All pages
// are then charged anew, since validators will not have seen them paid for.
func (s *State) Refund(to batch.Budget) {
	*s.Budget = to
	s.Pages.Forget()
	for i, o := range s.order {
		o.MeterPages(s.pageMeter(s.units[i]), s.units[i])
	}
}

// System returns the overlay of a system unit.
func (s *State) System(kind byte) *replicated.Overlay { return s.Overlay(units.System(kind)) }

// Rows returns the overlay with the rows of a table or a history, and marks the relation as
// written.
func (s *State) Rows(relation uint32) *replicated.Overlay {
	s.written[relation] = true
	u := s.RowsOf(relation)
	o := s.Overlay(u)
	if _, used := s.firstMarks[u]; !used {
		s.firstMarks[u] = o.Mark()
	}
	return o
}

// RowsOf returns the unit that holds the rows of a stored relation.
func (s *State) RowsOf(relation uint32) ledger.Unit {
	if r := s.relations[relation]; r != nil {
		return units.RowsOf(r.Def)
	}
	return s.X.RowsOf(relation)
}

// Written reports whether the rows of a relation may have changed.
func (s *State) Written(relation uint32) bool { return s.written[relation] }

// AllWritten returns the relations whose rows may have changed.
func (s *State) AllWritten() map[uint32]bool { return s.written }

// Mark is a point to which a State can be rolled back.
type Mark struct {
	overlays []int
	agenda   members.Agenda
	txState  TxState
}

// Mark returns the current point, for Undo.
func (s *State) Mark() Mark {
	m := Mark{overlays: make([]int, len(s.order)), agenda: *s.Agenda, txState: s.TxState}
	for i, o := range s.order {
		m.overlays[i] = o.Mark()
	}
	return m
}

// Undo rolls back all changes since m.
func (s *State) Undo(m Mark) {
	for i, o := range s.order {
		if i < len(m.overlays) {
			o.Undo(m.overlays[i])
		} else {
			o.Undo(0)
		}
	}
	*s.Agenda, s.TxState = m.agenda, m.txState
}

// Begin resets the TxState for the next transaction. The overlays are kept.
func (s *State) Begin() {
	s.TxState, s.Appended, s.Loaded = TxState{Began: s.Now}, nil, Loaded{}
	s.copies.reset()
	clear(s.firstMarks)
}

// Stamp returns the time, position and signer of the transaction. Statements of the network itself
// have no key.
func (s *State) Stamp() catalog.Stamp {
	by := catalog.Stamp{Time: s.Now, Height: s.Height, Tx: s.Position}
	if f := s.code.call; f != nil {
		by.Call = texts.QuoteIdent(s.code.callSchema) + "." + f.Signature()
	}
	by.Role, by.Key = cmp.Or(s.code.caller, s.Member.Role), s.CurrentKey(false)
	return by
}

// Size returns the approximate memory use of all writes and temporary relations.
func (s *State) Size() (n int64) {
	n = s.temporaries.Size() + s.sideEffects.bytes()
	for _, o := range s.order {
		n += o.Size()
	}
	return n
}

// NextStorage allocates a storage id for a relation in the given schema.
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

// NumberRow allocates the next hidden row number of a table without a primary key.
func (s *State) NumberRow(table uint32) int64 {
	meta, key, next := s.meta(table), units.RowNumberKey(table), uint64(1)
	if v := meta.Get(key); v != nil {
		next = binary.BigEndian.Uint64(v)
	}
	meta.Set(key, binary.BigEndian.AppendUint64(nil, next+1))
	return int64(next)
}

// ClearPrefix deletes all keys with the given prefix from an overlay.
func ClearPrefix(o *replicated.Overlay, prefix []byte) {
	for _, k := range o.Keys(prefix) {
		o.Set(k, nil)
	}
}

// Names returns the writer for the name keys of the catalog unit.
func (s *State) Names() schema.Names {
	if !s.X.Rules.Supports(feature.NameKeys) {
		return schema.Names{}
	}
	return schema.Names{Leaves: s.System(units.KindCatalog)}
}

// Binding returns the options for binding a role's statements.
func (s *State) Binding(role string) sql.Options {
	o := sql.Options{Rules: s.X.Rules, Role: role, OwnCaller: s.code.own}
	if s.Subject != "" || s.Member.Session != "" {
		o.Caller = &expr.Caller{Subject: s.Subject, SessionRole: s.Member.Session}
	}
	o.LoadModules = s.X.Params.Wasm != 0 && s.MayLoadModules() == nil
	o.Temporary = s.session && s.X.Rules.Supports(feature.TemporaryTables)
	if s.X.Rules.Supports(feature.Policies) {
		o.RowSecurity = s
	}
	inBlocks := !s.X.Rules.Has(legacy.BlocksExposeHiddenRows)
	if inBlocks || s.session && s.X.Rules.Supports(feature.ReadRights) {
		o.Barrier = &sql.Barrier{Frozen: true, Hides: func(id uint32) bool {
			r := s.Readers(s.Catalog())
			if inBlocks {
				defer s.payRights(r)
			}
			hides := func(a author) bool { return r.Check(a.role, []plan.Reading{{Relation: id}}) != nil }
			return hides(author{role: role}) || slices.ContainsFunc(s.code.confining, hides)
		}}
	}
	return o
}
