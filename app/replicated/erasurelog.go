package replicated

import (
	"cmp"
	"errors"
	"slices"
	"sync"

	"weir/app/sysunits"
	"weir/app/tx"
	"weir/app/units"
	"weir/internal/txt"
	"weir/ledger"
	"weir/ledger/eventlog"
	"weir/stream/access"
	"weir/stream/catalog"
	"weir/stream/plan"
)

// ErasureLog lists every erasure that a node has committed, even after the record has left the
// replicated state with its stream or its rows. A snapshot does not know about later erasures and
// may still hold their payloads in memory, so its readers consult this log. Block execution never
// does. It is safe for concurrent use, and a nil log is empty.
type ErasureLog struct {
	// Clock, if set, returns the node's time in microseconds, so that a deadline passes even while
	// no block is committed.
	Clock func() int64

	mu        sync.RWMutex
	blockTime int64
	newest    int64                    // the height of the last erasure
	catalog   *catalog.Catalog         // the last catalog whose tables were recorded
	streams   map[ledger.Unit][]Erased // sorted by leaf; copy-on-write
}

// Add records erasures of a stream, or updates their states.
func (l *ErasureLog) Add(stream uint32, erasures []Erased) {
	l.mu.Lock()
	defer l.mu.Unlock()
	unit := units.Log(stream)
	list, copied := l.streams[unit], false
	for _, e := range erasures {
		l.newest = max(l.newest, e.Height)
		i, found := slices.BinarySearchFunc(list, e.First, func(o Erased, first uint64) int {
			return cmp.Compare(o.First, first)
		})
		if found && list[i].State >= e.State {
			continue
		}
		if !copied {
			list, copied = slices.Clone(list), true
		}
		if found {
			list[i] = e
		} else {
			list = slices.Insert(list, i, e)
		}
	}
	if l.streams == nil {
		l.streams = map[ledger.Unit][]Erased{}
	}
	l.streams[unit] = list
}

// Commit records the erasures and the block time of the newest snapshot.
func (l *ErasureLog) Commit(s *Snapshot) {
	//weir:unordered each stream has an entry of its own
	for id, list := range s.erased {
		l.Add(id, list)
	}
	l.commitTables(s.Catalog)
	l.mu.Lock()
	defer l.mu.Unlock()
	l.blockTime = s.TimeMicros
}

// of returns the erasures of a log, and the time that their deadlines are compared with.
func (l *ErasureLog) of(unit ledger.Unit) (list []Erased, now int64) {
	if l == nil {
		return nil, 0
	}
	l.mu.RLock()
	list, now = l.streams[unit], l.blockTime
	l.mu.RUnlock()
	if len(list) > 0 && l.Clock != nil {
		now = max(now, l.Clock())
	}
	return list, now
}

func (l *ErasureLog) newestHeight() int64 {
	if l == nil {
		return 0
	}
	l.mu.RLock()
	defer l.mu.RUnlock()
	return l.newest
}

// expired returns the erasure that covers a leaf, if it now applies at every height.
func (l *ErasureLog) expired(unit ledger.Unit, leaf uint64) *Erased {
	list, now := l.of(unit)
	if e := sysunits.ErasedAt(list, leaf); e != nil && e.Expired(now) {
		return e
	}
	return nil
}

// Observe makes the readers of a snapshot honour the erasures of later blocks. It must be called
// before the snapshot is shared.
func (s *Snapshot) Observe(l *ErasureLog) { s.later = l }

// Log returns a log of the snapshot with subsequently erased payloads hidden, or nil if there is no
// such log. Code that reads rows must use it instead of Version.Log.
func (s *Snapshot) Log(unit ledger.Unit) *eventlog.Log {
	log := s.Version.Log(unit)
	if list, _ := s.later.of(unit); log == nil || len(list) == 0 {
		return log
	}
	return log.Hide(func(leaf uint64) bool { return s.later.expired(unit, leaf) != nil })
}

// CheckErased returns 55000 if a plan may have read rows of this snapshot that have been erased
// since. It guards results that were computed earlier and are delivered now, such as a cursor's.
func (s *Snapshot) CheckErased(p plan.Node) error {
	for _, id := range plan.Inputs(p) {
		def := s.Catalog.ByID(id)
		if def == nil {
			continue
		}
		if err := cmp.Or(s.KeyErasedAfter(def, s.Height()), s.ShowsErased(def)); err != nil {
			return err
		}
		if !def.Log() {
			continue
		}
		stream := s.Catalog.ByID(cmp.Or(def.Of, def.ID))
		unit := units.Log(stream.ID)
		list, now := s.later.of(unit)
		for _, e := range list {
			if e.Height <= s.Height() || !e.Expired(now) {
				continue
			}
			log, err := s.storedLog(unit) // fails if the stream was dropped; assume it had these rows
			if (err != nil || log != nil && e.First < log.Size()) &&
				ReadsOffsets(p, id, e.Offset, e.Last) {
				return ErasedSince(stream.Name, e.Offset, e.Last)
			}
		}
	}
	return nil
}

func (s *Snapshot) storedLog(unit ledger.Unit) (log *eventlog.Log, err error) {
	defer Recover(&err)
	return s.Version.Log(unit), nil
}

// checkLogRetained rejects a query over a dropped stream at a height for which the ledger cannot
// rebuild its log. The SQLSTATE is 55000 if the rows were erased, and otherwise 22023.
func (s *Snapshot) checkLogRetained(p plan.Node, def *catalog.Relation) error {
	_, err := s.storedLog(units.Log(cmp.Or(def.Of, def.ID)))
	if !errors.Is(err, ledger.ErrOutside) {
		return err
	}
	if err := s.CheckErased(p); err != nil {
		return err
	}
	return tx.RejectSQL("22023", txt.Sprintf(
		"this node no longer has the rows of %q at height %d: it was dropped", def.Name, s.Height()))
}

// ReadsOffsets reports whether a plan may read rows of a relation with first <= offset < end.
func ReadsOffsets(p plan.Node, relation uint32, first, end uint64) bool {
	return slices.ContainsFunc(access.Spans(p), func(s access.Span) bool {
		return s.Relation == relation && s.Offset.From < int64(end) && int64(first) <= s.Offset.To
	})
}

// ErasedSince returns the error for reading the erased rows first <= offset < end of a stream at a
// height before their erasure. It wraps a *tx.Reject with 55000, and eventlog.ErrErased.
func ErasedSince(stream string, first, end uint64) error {
	return erasedSince{tx.RejectSQL("55000", txt.Sprintf(
		"rows of %q with weir_offset BETWEEN %d AND %d were erased since", stream, first, end-1))}
}

type erasedSince struct{ rej *tx.Reject }

func (e erasedSince) Error() string   { return e.rej.Error() }
func (e erasedSince) Unwrap() []error { return []error{e.rej, eventlog.ErrErased} }
