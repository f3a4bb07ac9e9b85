package replicated

import (
	"fmt"
	"maps"
	"slices"

	"weir/app/leaf"
	"weir/app/sysunits"
	"weir/app/tx"
	"weir/app/units"
	"weir/internal/invariant"
	"weir/stream/catalog"
	"weir/stream/plan"
	"weir/stream/value"
)

// Notices say of which streams that a query reads rows are missing, since they were forgotten or
// erased, and of which views, since they failed.
func (s *Snapshot) Notices(p plan.Node) ([]tx.Notice, error) { return s.NoticesOver(s.Catalog, p) }

// NoticesOver is Notices for a plan that was bound over the catalog of an open transaction.
func (s *Snapshot) NoticesOver(cat *catalog.Catalog, p plan.Node) (out []tx.Notice, err error) {
	defer Recover(&err)
	var streams []uint32
	read := plan.Inputs(p)
	out = sysunits.FailedRows(read, cat, sysunits.Skipped(s.rules, cat, s.Status))
	for _, id := range read {
		if def := s.Catalog.ByID(id); def != nil && def.Log() {
			if def.Of != 0 {
				id = def.Of
			}
			streams = append(streams, id)
		}
	}
	slices.Sort(streams)
	for _, id := range slices.Compact(streams) {
		def := s.Catalog.ByID(id)
		if kept := s.KeptFrom(id); kept > 0 {
			from, err := s.from(def, kept)
			if err != nil {
				return nil, err
			}
			out = append(out, sysunits.ExpiredNotice(def, kept, from))
		}
		if list := s.erased[id]; len(list) > 0 {
			out = append(out, sysunits.ErasedNotice(def, list))
		}
	}
	return out, nil
}

// from describes where the kept rows of a stream begin.
func (s *Snapshot) from(def *catalog.Relation, offset uint64) (string, error) {
	text := fmt.Sprintf("offset %d", offset)
	log := s.Version.Log(units.Log(def.ID))
	if log == nil || log.Kept().From == log.Size() {
		return text, nil
	}
	raw, err := log.Leaf(log.Kept().From)
	if err != nil {
		return "", fmt.Errorf("the first kept leaf of stream %d: %w", def.ID, err)
	}
	lf, err := leaf.Decode(raw)
	invariant.Check(err == nil, "batch %d of stream %d is damaged", log.Kept().From, def.ID)
	at := value.AppendText(nil, value.NewTimestampTZ(lf.TimeMicros))
	return fmt.Sprintf("%s (height %d, %s)", text, lf.Height, at), nil
}

// Erasure is an erasure of rows of a stream, as of a snapshot.
type Erasure struct {
	Stream      uint32
	First, Last uint64 // offsets, both inclusive
	Batches     uint64
	Height      int64 // of the request
	// AtMicros and DeadlineMicros are block times of the request and of the deadline.
	AtMicros, DeadlineMicros int64
	// Done is the height of the checkpoint with which nodes erase the payloads; 0: not yet.
	Done int64
}

// Erasures lists the erasures of all streams that are still remembered.
func (s *Snapshot) Erasures() []Erasure {
	var out []Erasure
	for _, id := range slices.Sorted(maps.Keys(s.erased)) {
		for _, e := range s.erased[id] {
			out = append(out, Erasure{
				Stream: id, First: e.Offset, Last: e.Last - 1, Batches: e.End - e.First,
				Height: e.Height, AtMicros: e.At, DeadlineMicros: e.Deadline, Done: e.Done,
			})
		}
	}
	return out
}

// KeptFrom is the first offset that a stream keeps.
func (s *Snapshot) KeptFrom(stream uint32) uint64 {
	if log := s.Version.Log(units.Log(stream)); log != nil {
		return log.Kept().Offset
	}
	return 0
}

func (s *Snapshot) erasures(id uint32) []Erased { return s.erased[id] }

// FailedRows warns of the failed rows of some views and of the views below them.
func (x *State) FailedRows(views []uint32) []tx.Notice {
	return sysunits.FailedRows(views, x.Catalog, func(id uint32) (catalog.Status, bool) {
		if st := x.Status[id]; st != nil && x.Upcoming(id) == id { // not those of a replaced query
			return *st, true
		}
		return catalog.Status{}, false
	})
}
