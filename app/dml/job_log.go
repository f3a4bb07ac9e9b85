package dml

import (
	"bytes"
	"slices"

	"weir/app/replicated"
	"weir/app/tx"
	"weir/app/units"
	"weir/app/writeset"
	"weir/internal/txt"
	"weir/ledger"
	"weir/protocol/feature"
	"weir/stream/catalog"
)

// A change log maps the key of each row that was written to the entry that it had before its first
// such write, or to absent. The meta unit lists the active logs of each table.

// absent stands for a row that does not exist. No stored row is as short.
var absent = []byte{0}

// Logged returns what a change log has for the entry of a row, which is nil if there is no row.
func Logged(entry []byte) []byte {
	if entry == nil {
		return absent
	}
	return entry
}

// The change logs of a job.
const (
	logTarget  = iota // rows of the target that were written since the job processed them
	logPending        // keys of the target that must be processed again; only steps write it
	logInputs         // the first of the logs of Job.inputs
)

// Limits of the change logs that the writers of one table maintain. A job can add a log only while
// the table has fewer than the limit for its role. Readers therefore cannot lock out the writers of
// a table, and neither can lock out its owner.
const (
	MaxChangeLogs       = 8 // for the table's owner
	MaxWriterChangeLogs = 6 // for any other role whose job writes the table
	MaxReaderChangeLogs = 4 // for any other role whose job only reads it
)

// ChangeLogs returns the units of the load's change logs and patches.
func (l *Load) ChangeLogs() (out []ledger.Unit) {
	if l.Job == nil {
		return nil
	}
	for i := range logInputs + len(l.Job.inputs) {
		out = append(out, units.ChangeLog(l.Def, i))
	}
	if j := l.Job.staged; j != nil {
		for i := range j.tables {
			out = append(out, units.ChangeLog(l.Def, logStaged+i))
		}
		for i := range j.patched {
			out = append(out, units.ChangeLog(l.Def, firstPatch+i))
		}
	}
	return out
}

func (l *Load) log(s *writeset.State, nth int) *replicated.Overlay {
	return s.Overlay(units.ChangeLog(l.Def, nth))
}

// startLogging makes the writers of a table maintain the load's nth change log.
func (l *Load) startLogging(s *writeset.State, table uint32, nth int) *tx.Reject {
	meta, u := s.System(units.KindMeta), units.ChangeLog(l.Def, nth)
	list := meta.Get(units.ChangeLogsKey(table))
	def, limit, whose := s.Catalog().ByID(table), MaxReaderChangeLogs, "a role that only reads it"
	if s.MayOwn(def) == nil {
		limit, whose = MaxChangeLogs, "its owner"
	} else if table == l.Def.ID {
		limit, whose = MaxWriterChangeLogs, "a role that does not own it"
	}
	if active := len(list) / len(u); active >= limit {
		rej := tx.RejectSQL("53400", txt.Sprintf(
			"%q is in use by %d large statements, and the limit for %s is %d",
			def.Name, active, whose, limit))
		rej.Hint = "Wait for one of them to end."
		return rej
	}
	meta.Set(units.ChangeLogsKey(table), slices.Concat(list, u[:]))
	return nil
}

// logInputs adds the tables among some relations to the inputs of the job.
func (l *Load) logInputs(s *writeset.State, ids []uint32) *tx.Reject {
	for _, id := range ids {
		if s.Catalog().ByID(id).Log() {
			continue
		}
		if rej := l.startLogging(s, id, logInputs+len(l.Job.inputs)); rej != nil {
			return rej
		}
		l.Job.inputs = append(l.Job.inputs, id)
	}
	return nil
}

// stopLogging deactivates all change logs of the load.
func (l *Load) stopLogging(s *writeset.State) {
	if l.Job == nil {
		return
	}
	meta := s.System(units.KindMeta)
	for _, table := range append([]uint32{l.Def.ID}, l.Job.loggedTables()...) {
		var rest []byte
		for u := range slices.Chunk(meta.Get(units.ChangeLogsKey(table)), len(ledger.Unit{})) {
			if ledger.Unit(u).ID() != l.Def.StorageID() {
				rest = append(rest, u...)
			}
		}
		meta.Set(units.ChangeLogsKey(table), rest)
	}
}

// logChanges returns the function that records a row of a table in its change logs before it is
// written, or nil if the table has none. The writer pays for the entries.
func logChanges(s *writeset.State, def *catalog.Relation) func(key []byte) {
	_, light := s.Base.(writeset.Remote) // it neither runs jobs nor may read their logs
	if !s.X.Rules.Supports(feature.Jobs) || light || catalog.IsTemporary(def.ID) {
		return nil
	}
	budget := s.Budget
	s.Budget = nil // the fixed work of an operation covers this lookup
	list := s.System(units.KindMeta).Get(units.ChangeLogsKey(def.ID))
	if s.Budget = budget; list == nil {
		return nil
	}
	rows := s.Rows(def.ID)
	var logs []*replicated.Overlay
	for u := range slices.Chunk(list, len(ledger.Unit{})) {
		logs = append(logs, s.Overlay(ledger.Unit(u)))
	}
	return func(key []byte) {
		for _, log := range logs {
			if log.Get(key) == nil {
				log.Set(key, Logged(rows.Get(key)))
			}
		}
	}
}

// stored is an entry of a tree with its key.
type stored struct{ key, entry []byte }

// readAfter returns the entries that follow a key, up to limit and stepBytes, and whether more
// follow. An empty key precedes all others.
func readAfter(o *replicated.Overlay, after []byte, limit int) (out []stored, more bool) {
	var arena []byte
	size := 0
	o.Scan(slices.Concat(after, []byte{0}), nil, func(key, entry []byte) bool {
		if more = len(out) == limit || size >= stepBytes; more {
			return false
		}
		n := len(key) + len(entry)
		if size += n; n > cap(arena) {
			arena = make([]byte, 0, max(n, min(size, 64<<10)))
		}
		arena = append(append(arena, key...), entry...)
		out = append(out, stored{arena[:len(key):len(key)], arena[len(key):n:n]})
		arena = arena[n:]
		return true
	})
	return out, more
}

// readSnapshot is readAfter for a table as it was when its change log began. last is the key up to
// which it has read; there may be no rows up to it, and yet more after it.
func readSnapshot(rows, log *replicated.Overlay, after []byte, limit int) (
	out []stored, last []byte, more bool,
) {
	now, moreNow := readAfter(rows, after, limit)
	was, moreWas := readAfter(log, after, limit)
	last, size := after, 0
	for len(out) < limit && size < stepBytes && len(now)+len(was) > 0 {
		if len(now) == 0 && moreNow || len(was) == 0 && moreWas {
			break // the next key is unknown
		}
		var next stored
		if len(was) > 0 && (len(now) == 0 || bytes.Compare(was[0].key, now[0].key) <= 0) {
			next, was = was[0], was[1:]
		} else {
			next = now[0]
		}
		if len(now) > 0 && bytes.Equal(now[0].key, next.key) {
			now = now[1:]
		}
		if last = next.key; !bytes.Equal(next.entry, absent) {
			out, size = append(out, next), size+len(next.entry)
		}
	}
	return out, last, moreNow || moreWas || len(now)+len(was) > 0
}

// ReadSnapshot is readSnapshot without the keys of the rows.
func ReadSnapshot(rows, log *replicated.Overlay, after []byte, limit int) (
	entries [][]byte, last []byte, more bool,
) {
	found, last, more := readSnapshot(rows, log, after, limit)
	for _, row := range found {
		entries = append(entries, row.entry)
	}
	return entries, last, more
}
