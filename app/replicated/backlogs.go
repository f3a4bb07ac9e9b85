package replicated

import (
	"fmt"
	"math"
	"slices"
	"sort"

	"weir/app/sysunits"
	"weir/app/tx"
	"weir/internal/txt"
	"weir/protocol/legacy"
	"weir/stream/catalog"
	"weir/stream/engine"
	"weir/stream/state"
)

// AffordBacklog charges the organisation of a view for work on its backlog, and reports whether
// that was within its budget. This is a second share of view_work, because views are suspended when
// the first is exhausted. Beyond it, a view that is Irreplaceable can use the spare work.
func (w *SharedWork) AffordBacklog(view uint32, work int64) bool {
	o := w.of(view)
	own := min(uint64(work), o.share-o.logged)
	rest := uint64(work) - own
	if rest > 0 && (rest > w.spare()-w.lent ||
		!w.x.Irreplaceable(w.x.Catalog, w.x.Catalog.ByID(view))) {
		return false
	}
	o.logged, w.lent = o.logged+own, w.lent+rest
	return true
}

// readsBehind reports whether an input of a view has a backlog. Its rows are not current, and its
// changes do not pass through steps.
func (x *State) readsBehind(view uint32) bool {
	def := x.Catalog.ByID(view)
	return def != nil && slices.ContainsFunc(def.Inputs, func(in uint32) bool {
		return x.Engine.Behind(x.InputOf(def, in))
	})
}

// MeasureBacklogs returns the sizes of the backlogs of views at block time now. next returns the
// next offset of a stream.
func (w *SharedWork) MeasureBacklogs(
	views []uint32, now int64, next func(stream uint32) uint64,
) map[uint32]sysunits.BacklogSize {
	x, out := w.x, map[uint32]sysunits.BacklogSize{}
	kept := x.KeptForTotals()
	sizes, used := w.countBacklogs(views, kept, func(stream uint32) overdueSegments {
		return x.overdue(stream, x.Catalog.ByID(stream).Retention, now, next(stream))
	})
	_, unread := w.countBacklogs(views, kept, func(stream uint32) overdueSegments {
		return x.overdue(stream, catalog.Retention{Micros: 1}, math.MaxInt64, next(stream))
	})
	for _, id := range views {
		org := w.org(id)
		out[id] = sysunits.BacklogSize{
			Entries: sizes[id], Org: org, Used: used[org], Unread: unread[org],
			Limit: w.parts().Of(org, x.Params.ViewEntries),
		}
	}
	return out
}

// countBacklogs returns the entries of backlogs by view and by organisation, with the unread rows
// in the segments that counted returns for each stream. The changes that a kept view has recorded
// have a limit of their own, like its state.
func (w *SharedWork) countBacklogs(
	views []uint32, kept map[uint32]bool, counted func(stream uint32) overdueSegments,
) (sizes map[uint32]uint64, used map[string]uint64) {
	type pin struct {
		org    string
		stream uint32
	}
	sizes, used = map[uint32]uint64{}, map[string]uint64{}
	pinned, overdue := map[pin]uint64{}, map[uint32]overdueSegments{}
	for _, id := range views {
		backlog, org, own := w.x.pinned(id), w.org(id), map[uint32]uint64{}
		size := backlog.Entries
		if !kept[id] {
			used[org] += size
		}
		//weir:unordered sums of maxima do not depend on order
		for in, offset := range backlog.Unread {
			stream := w.x.Source(in)
			if _, ok := overdue[stream]; !ok {
				overdue[stream] = counted(stream)
			}
			n, p := overdue[stream].from(uint64(offset))/state.EntryCost, pin{org, stream}
			size, own[stream] = size+max(n, own[stream])-own[stream], max(n, own[stream])
			used[org], pinned[p] = used[org]+max(n, pinned[p])-pinned[p], max(n, pinned[p])
		}
		sizes[id] = size
	}
	return sizes, used
}

// pinned returns the backlog of a view, with only those unread rows that it keeps from expiring.
func (x *State) pinned(view uint32) engine.Backlog {
	backlog := x.Engine.Backlog(view)
	if x.Status[view].Ended() {
		backlog.Unread = nil
	} else if x.Engine.Filling(view) && !x.Rules.Has(legacy.InterruptedBackfillLosesRows) {
		//weir:unordered sets all values of a map
		for in := range backlog.Unread {
			backlog.Unread[in] = 0 // see BackfilledInputs
		}
	}
	return backlog
}

// KeptForTotals returns the views that keep their state when their backlogs end: those that are
// Irreplaceable, and the ones below them, whose rebuild they might be unable to follow.
func (x *State) KeptForTotals() map[uint32]bool {
	kept := map[uint32]bool{}
	if x.Rules.Has(legacy.DeadlineDiscardsTotals) {
		return kept
	}
	for _, id := range slices.Backward(x.Engine.AllBehind()) {
		def := x.Catalog.ByID(id)
		if kept[id] = kept[id] || x.Irreplaceable(x.Catalog, def); kept[id] {
			for _, in := range def.Inputs {
				kept[x.InputOf(def, in)] = true
			}
		}
	}
	return kept
}

// overdueSegments are the log segments of a stream that have left its retention, oldest first.
type overdueSegments []overdueSegment

type overdueSegment struct {
	end   uint64 // the offset after its last row
	bytes uint64 // of this segment and the later ones
}

func (x *State) overdue(
	stream uint32, retention catalog.Retention, now int64, next uint64,
) overdueSegments {
	s := x.Segments[stream]
	if s == nil {
		return nil
	}
	out, bytes := make(overdueSegments, s.Due(retention, now, math.MaxUint64, next)), uint64(0)
	for i := range slices.Backward(out) {
		bytes += s.List[i].Bytes
		if out[i] = (overdueSegment{next, bytes}); i+1 < len(s.List) {
			out[i].end = s.List[i+1].Offset
		}
	}
	return out
}

// from returns the bytes of the segments that have a row at or after an offset.
func (o overdueSegments) from(offset uint64) uint64 {
	if i := sort.Search(len(o), func(i int) bool { return o[i].end > offset }); i < len(o) {
		return o[i].bytes
	}
	return 0
}

// Irreplaceable reports whether a rebuild of a view would lack input rows, now or once they expire.
func (x *State) Irreplaceable(cat *catalog.Catalog, view *catalog.Relation) bool {
	return cat.ReadsExpiring(view) || x.CheckRetained(view, false, "") != nil
}

// StatusOf is an sysunits.StatusFunc.
func (x *State) StatusOf(id uint32) (catalog.Status, bool) {
	if st := x.Status[id]; st != nil {
		return *st, true
	}
	return catalog.Status{}, false
}

// SuspensionNotices warns of those among views that are suspended and Irreplaceable.
func (x *State) SuspensionNotices(views []uint32) (out []tx.Notice) {
	deadlines := sysunits.CatchUpDeadlines{Catalog: x.Catalog, Status: x.StatusOf}
	for _, id := range slices.Compact(slices.Sorted(slices.Values(views))) {
		def, st := x.Catalog.ByID(id), x.Status[id]
		if def == nil || def.Kind != catalog.View || st.State != catalog.Suspended ||
			!x.Irreplaceable(x.Catalog, def) {
			continue
		}
		n := tx.Notice{
			SQLState: "01000",
			Message: fmt.Sprintf("materialized view %s can only be rebuilt, without the rows that "+
				"have expired", x.Catalog.Describe(def)),
		}
		if deadline, ok := deadlines.Of(id); ok {
			n.Message = "materialized view " + x.Catalog.Describe(def) + " can catch up until " +
				sysunits.TimeText(deadline)
			n.Hint = sysunits.CatchUpHint(st.Reason, deadline)
		} else if x.Rules.Has(legacy.SuspensionDiscardsState) {
			n.Hint = "From protocol version 4 on, a suspended view keeps its state and catches up."
		}
		out = append(out, n)
	}
	return out
}

// Backlogs returns the status of each backlog, by view.
func (s *Snapshot) Backlogs() map[uint32]sysunits.BacklogStatus {
	out := map[uint32]sysunits.BacklogStatus{}
	deadlines := sysunits.CatchUpDeadlines{Catalog: s.Catalog, Status: s.Status}
	//weir:unordered fills a map
	for id, st := range s.statuses {
		if !st.CanCatchUp() {
			continue
		}
		b := sysunits.BacklogStatus{BacklogSize: s.backlogs[id]}
		b.Deadline, _ = deadlines.Of(id)
		switch {
		case b.Limit > 0 && b.Used >= b.Limit-b.Limit/5:
			b.Warning = "the backlogs of its organisation have reached 80% of their limit"
		case b.Entries >= s.params.ViewEntries-s.params.ViewEntries/5:
			b.Warning = "its backlog has reached 80% of view_entries"
		case b.Deadline-s.TimeMicros <= (b.Deadline-*st.Watermark)/5:
			b.Warning = "it cannot catch up after " + sysunits.TimeText(b.Deadline)
		case b.Limit == 0: // not measured yet
		case b.Unread >= b.Limit-b.Limit/5:
			b.Warning = "the backlogs of its organisation would reach 80% of their limit if their " +
				"unread rows were due to expire"
		}
		out[id] = b
	}
	return out
}

// RetentionWarning warns of another role's input that leaves a view over expiring rows no backlog,
// or whose backlog_retention is about to fall, and of an input for which the view is not among the
// sysunits.GuaranteedReaders. It returns "" if there is none.
func (s *Snapshot) RetentionWarning(view *catalog.Relation) string {
	st, _ := s.Status(view.ID)
	if st.State == catalog.Suspended && !st.CanCatchUp() ||
		!sysunits.OutlivesRows(s.Catalog, s.Status, view) {
		return ""
	}
	for _, id := range view.Inputs {
		in := s.Catalog.Source(id)
		micros, _ := in.BacklogRetention()
		former, until := in.FormerBacklogRetention()
		switch {
		case in.Owner == view.Owner:
		case until > s.TimeMicros && micros < former:
			return txt.Sprintf("a lower backlog_retention of %q applies from %s", in.Name,
				sysunits.TimeText(until))
		case micros == 0:
			return txt.Sprintf("a suspension would discard its state, since the backlog_retention of %q "+
				"is 0", in.Name)
		}
	}
	for _, id := range view.Inputs {
		if in := s.Catalog.ByID(id); in.Stored() &&
			!slices.Contains(sysunits.GuaranteedReaders(s.Catalog, s.Status, id), view.ID) {
			return txt.Sprintf("a block with very many changes of %q can end its backlog, since only "+
				"the %d oldest views over expiring rows are exempt from that limit", in.Name,
				sysunits.GuaranteedBacklogs)
		}
	}
	return ""
}
