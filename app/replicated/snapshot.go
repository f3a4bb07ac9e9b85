package replicated

import (
	"maps"

	"weir/app/auth"
	"weir/app/columns"
	"weir/app/sysunits"
	"weir/app/tx"
	"weir/app/units"
	"weir/ledger"
	"weir/protocol"
	"weir/protocol/legacy"
	"weir/stream/catalog"
	"weir/stream/engine"
	"weir/stream/fn"
	"weir/stream/state"
	"weir/stream/vectorized"
	"weir/stream/window"
)

// Snapshot is an immutable view of committed state. It is safe for concurrent use.
type Snapshot struct {
	Version    *ledger.Version
	Catalog    *catalog.Catalog
	memo       *Memo
	TimeMicros int64 // block time

	rules    protocol.Rules
	params   auth.Parameters
	queries  *engine.Engine // evaluates ad hoc queries; has no views
	rels     map[uint32]*Relation
	statuses map[uint32]catalog.Status
	marks    map[uint32][]window.Progress // by stream
	entries  map[uint32]uint64            // state entries, by view
	backlogs map[uint32]sysunits.BacklogSize
	erased   map[uint32][]Erased
	indexes  map[uint32][]*catalog.Index // fully backfilled indexes, by relation
	columns  *columns.Cache              // may be nil
	later    *ErasureLog                 // erasures of later blocks; may be nil
	executor engine.VectorizedExecutor   // may be nil
	clock    fn.Clock                    // may be nil
	readOnly readOnlyState

	lastState LastState // set in the snapshots that the application publishes
}

// shared holds the data that successive snapshots share until a definition or a status changes.
type shared struct {
	catalog  *catalog.Catalog
	rels     map[uint32]*Relation
	statuses map[uint32]catalog.Status // nil after a change
}

// Snapshot returns a snapshot of x, which must be the state after the ledger version v.
func (x *State) Snapshot(v *ledger.Version) *Snapshot {
	if x.shared == nil || x.shared.catalog != x.Catalog {
		x.shared = &shared{catalog: x.Catalog, rels: maps.Clone(x.Relations)}
	}
	if x.shared.statuses == nil {
		x.shared.statuses = make(map[uint32]catalog.Status, len(x.Status))
		//weir:unordered copies one map into another
		for id, st := range x.Status {
			x.shared.statuses[id] = *st
		}
	}
	s := &Snapshot{
		Version: v, Catalog: x.Catalog, TimeMicros: v.Time(), rules: x.Rules, params: x.Params,
		queries: x.Engine.Frozen(), rels: x.shared.rels, statuses: x.shared.statuses,
		marks: map[uint32][]window.Progress{}, entries: x.Engine.SavedEntries(),
		erased: map[uint32][]Erased{}, indexes: x.liveIndexes(), backlogs: x.Backlogs,
		memo: x.sessionMemo,
	}
	//weir:unordered copies one map into another
	for id, l := range x.Segments {
		if len(l.Erased) > 0 {
			s.erased[id] = l.Erased
		}
	}
	x.Marked(func(r *Relation) { s.marks[r.Def.ID] = r.Producers.Progress(s.TimeMicros) })
	return s
}

// AsIfLive returns a snapshot in which queries can read the rows that suspended views have kept.
func (s *Snapshot) AsIfLive(views []uint32) *Snapshot {
	statuses := maps.Clone(s.statuses)
	for _, id := range views {
		st := statuses[id]
		st.State, st.Reason, st.Watermark = catalog.Live, "", nil
		statuses[id] = st
	}
	return &Snapshot{
		Version: s.Version, Catalog: s.Catalog, TimeMicros: s.TimeMicros, rules: s.rules,
		params: s.params, queries: s.queries, rels: s.rels, statuses: statuses, marks: s.marks,
		entries: s.entries, backlogs: s.backlogs, erased: s.erased, indexes: s.indexes,
		columns: s.columns, later: s.later, executor: s.executor, lastState: s.lastState,
		clock: s.clock,
	}
}

// Height returns the height of the snapshot's block.
func (s *Snapshot) Height() int64 { return int64(s.Version.Height()) }

// AppHash returns the app hash after the snapshot's block.
func (s *Snapshot) AppHash() [32]byte { return s.Version.AppHash() }

// Rules returns the rules under which the snapshot's block was executed.
func (s *Snapshot) Rules() protocol.Rules { return s.rules }

// Alike reports whether other has the same catalog, relation states, rules and parameters.
func (s *Snapshot) Alike(other *Snapshot) bool {
	return s.Catalog == other.Catalog && s.rules == other.rules && s.params == other.params &&
		maps.EqualFunc(s.statuses, other.statuses, func(a, b catalog.Status) bool {
			return a.State == b.State
		})
}

// Fault returns the Relation.Fault of a table.
func (s *Snapshot) Fault(table uint32) *tx.Reject {
	if r := s.rels[table]; r != nil {
		return r.Fault
	}
	return nil
}

// Params returns the network's parameters.
func (s *Snapshot) Params() auth.Parameters { return s.params }

// Voted returns the parameters and the policy by name.
func (s *Snapshot) Voted() (_ map[string]string, err error) {
	defer Recover(&err)
	return auth.Voted(s.Reader(units.KindAuth), s.params, s.rules)
}

// TxLimits returns the limits on transactions in the next block.
func (s *Snapshot) TxLimits() tx.Limits { return s.params.TxLimits(s.rules) }

// Status returns the status of a relation.
func (s *Snapshot) Status(id uint32) (catalog.Status, bool) {
	st, ok := s.statuses[id]
	return st, ok
}

// StateEntries returns the entry count of a view's operator state. It is 0 in a snapshot of a past
// height.
func (s *Snapshot) StateEntries(view uint32) uint64 { return s.entries[view] }

// Watermarks returns the effective watermarks of a stream, or of its relation of on-time rows, in
// the order of its definition. A watermark that has no value yet is window.None.
func (s *Snapshot) Watermarks(id uint32) []int64 {
	if r := s.Catalog.ByID(id); r != nil && r.Kind == catalog.OnTime {
		id = r.Of
	}
	out := make([]int64, len(s.marks[id]))
	for i, p := range s.marks[id] {
		out[i] = p.Watermark
	}
	return out
}

// Progress returns the value of each watermark of a stream, and what holds it back.
func (s *Snapshot) Progress(stream uint32) []window.Progress { return s.marks[stream] }

// Env returns the environment for an ad hoc query over this snapshot.
func (s *Snapshot) Env() engine.Env {
	return engine.Env{
		BlockTime: s.TimeMicros, Clock: s.clock, Rules: s.rules, Watermarks: s.Marks(),
		Relations: snapshotRows{s}, History: s.history(), Statistics: statistics{s},
		Indexes: s, Seeks: true, Pieces: s.pieces(), MaxRows: QueryRows, MaxRounds: engine.QueryRounds,
		CallWork: CallWork(s.rules, &s.params), Vectorized: s.Executor(),
	}
}

// serialExecutor is the executor of snapshots that have been given none.
var serialExecutor = &vectorized.Executor{}

// UseClock sets the source of clock_timestamp(). It must be called before the snapshot is shared.
func (s *Snapshot) UseClock(c fn.Clock) { s.clock = c }

// Clock returns the source of clock_timestamp(), or nil.
func (s *Snapshot) Clock() fn.Clock { return s.clock }

// UseExecutor makes the snapshot's queries run on x. It must be called before the snapshot is
// shared.
func (s *Snapshot) UseExecutor(x engine.VectorizedExecutor) { s.executor = x }

// Executor returns the executor of the snapshot's queries.
func (s *Snapshot) Executor() engine.VectorizedExecutor {
	if s.executor == nil {
		return serialExecutor
	}
	return s.executor
}

func (s *Snapshot) history() History {
	return History{
		Log: s.Log, Erased: s.erasures,
		Relation: func(id uint32) *Relation { return s.rels[id] },
	}
}

// CallWork returns the work limit of one function call, or 0 if calls are not metered.
func CallWork(r protocol.Rules, p *auth.Parameters) int64 {
	if r.Has(legacy.UnmeteredCalls) {
		return 0
	}
	return int64(p.CallWork)
}

// QueryRows limits the rows that a query holds in memory where it cannot spill.
const QueryRows = 5_000_000

type snapshotRows struct{ s *Snapshot }

// Relation implements state.Relations.
func (r snapshotRows) Relation(id uint32) state.Reader {
	return r.s.Version.Reader(units.RowsOf(r.s.Catalog.ByID(id)))
}

// Reader returns a reader for a system unit.
func (s *Snapshot) Reader(kind byte) *Overlay {
	return NewOverlay(s.Version.Reader(units.System(kind)))
}
