package replicated

import (
	"maps"

	"weir/app/auth"
	"weir/app/protocol"
	"weir/app/tx"
	"weir/app/units"
	"weir/ledger"
	"weir/stream/catalog"
	"weir/stream/engine"
	"weir/stream/state"
	"weir/stream/vectorized"
	"weir/stream/window"
)

// Snapshot is committed state, for readers: it never changes, and any number of goroutines may
// use it.
type Snapshot struct {
	Version    *ledger.Version
	Catalog    *catalog.Catalog
	TimeMicros int64 // block time

	rules    protocol.Rules
	params   auth.Parameters
	queries  *engine.Engine // evaluates queries; it holds no view
	rels     map[uint32]*Relation
	statuses map[uint32]catalog.Status
	marks    map[uint32][]window.Progress // by stream
	entries  map[uint32]uint64            // of the state of views
	erased   map[uint32][]Erased
	indexes  map[uint32][]*catalog.Index // by relation: those that have every row
	columns  *Cache                      // nil: none
	later    *ErasureLog                 // nil: later erasures are not known
	still    stillState
}

// shared is what snapshots have in common until a definition or a status changes.
type shared struct {
	catalog  *catalog.Catalog
	rels     map[uint32]*Relation
	statuses map[uint32]catalog.Status // nil: one has changed
}

// Snapshot copies what readers need of the state after a version.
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
		erased: map[uint32][]Erased{}, indexes: x.liveIndexes(),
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

// Height is the height of the last committed block.
func (s *Snapshot) Height() int64 { return int64(s.Version.Height()) }

// AppHash is the hash after that block.
func (s *Snapshot) AppHash() [32]byte { return s.Version.AppHash() }

// Rules are those by which the last committed block was executed.
func (s *Snapshot) Rules() protocol.Rules { return s.rules }

// Alike reports whether another snapshot has the same definitions, of which the same are live, and
// the same rules and parameters.
func (s *Snapshot) Alike(other *Snapshot) bool {
	return s.Catalog == other.Catalog && s.rules == other.rules && s.params == other.params &&
		maps.EqualFunc(s.statuses, other.statuses, func(a, b catalog.Status) bool {
			return a.State == b.State
		})
}

// Fault is Relation.Fault of a table.
func (s *Snapshot) Fault(table uint32) *tx.Reject {
	if r := s.rels[table]; r != nil {
		return r.Fault
	}
	return nil
}

// Params are the agreed parameters.
func (s *Snapshot) Params() auth.Parameters { return s.params }

// Voted returns the settings that votes change, by name.
func (s *Snapshot) Voted() (_ map[string]string, err error) {
	defer Recover(&err)
	return auth.Voted(s.Reader(units.KindAuth), s.params, s.rules)
}

// TxLimits are the limits of transactions that may come next.
func (s *Snapshot) TxLimits() tx.Limits { return s.params.TxLimits(s.rules) }

// Status is the status of a relation.
func (s *Snapshot) Status(id uint32) (catalog.Status, bool) {
	st, ok := s.statuses[id]
	return st, ok
}

// StateEntries is how many entries of state a view keeps; 0 for a height of the past.
func (s *Snapshot) StateEntries(view uint32) uint64 { return s.entries[view] }

// Watermarks are those of a stream as they are used, in the order of its definition, also for the
// relation of its rows that were on time; window.None for one that has not begun.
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

// Progress says of each watermark of a stream where it stands, and what it waits for.
func (s *Snapshot) Progress(stream uint32) []window.Progress { return s.marks[stream] }

// Env is what a one-shot query over this snapshot sees.
func (s *Snapshot) Env() engine.Env {
	return engine.Env{
		BlockTime: s.TimeMicros, Wide: s.rules.WideRows, Watermarks: s.Marks(),
		Relations: snapshotRows{s}, History: s.history(),
		Indexes: s, Pieces: pieces{Snapshot: s}, MaxRows: QueryRows,
		CallWork: CallWork(s.rules, &s.params), Sweep: vectorized.Sweep{},
	}
}

func (s *Snapshot) history() History {
	return History{
		Log: s.Log, Erased: s.erasures,
		Relation: func(id uint32) *Relation { return s.rels[id] },
	}
}

// CallWork is how many units of work one call of a function may take; 0 where nobody counts.
func CallWork(r protocol.Rules, p *auth.Parameters) int64 {
	if !r.CallWork {
		return 0
	}
	return int64(p.CallWork)
}

// QueryRows is how many rows a query may read or make.
const QueryRows = 5_000_000

type snapshotRows struct{ s *Snapshot }

// Relation implements state.Relations.
func (r snapshotRows) Relation(id uint32) state.Reader {
	return r.s.Version.Reader(units.RowsOf(r.s.Catalog.ByID(id)))
}

// Reader reads a system unit key by key.
func (s *Snapshot) Reader(kind byte) *Overlay {
	return NewOverlay(s.Version.Reader(units.System(kind)))
}
