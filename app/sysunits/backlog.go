package sysunits

import (
	"math"
	"slices"

	"weir/app/tx"
	"weir/stream/catalog"
	"weir/stream/value"
)

// BacklogSize is the size of a view's backlog, in entries of state. The rows of a stream that would
// have expired without it count one for every state.EntryCost bytes.
type BacklogSize struct {
	Entries uint64
	// Org is the view's organisation. Used is what its backlogs count towards Limit, its share of
	// view_entries. A row of a stream counts once.
	Org         string
	Used, Limit uint64
	// Unread is what Used would be if all unread rows were due to expire, which the owners of the
	// streams can bring about at once.
	Unread uint64
}

// BacklogStatus says how close a view is to losing its backlog.
type BacklogStatus struct {
	BacklogSize       // zero until this process has executed a block
	Deadline    int64 // block time; math.MaxInt64 while the view is catching up
	// Warning is set once four fifths of the time or of the limit on size are used up, or if a single
	// statement can exceed the latter.
	Warning string
}

// GuaranteedBacklogs is the number of backlogs that record all changes of a stored relation,
// however many a block has. Their work is thus a bounded multiple of the work of writing those.
const GuaranteedBacklogs = 2

// GuaranteedReaders returns the views that have such a backlog for an input when they are
// suspended: the oldest for which OutlivesRows holds. Their states do not matter, so that the
// owners of the others can be warned in advance.
func GuaranteedReaders(cat *catalog.Catalog, status StatusFunc, input uint32) (out []uint32) {
	for _, v := range cat.Readers(input) {
		if len(out) < GuaranteedBacklogs && v.Kind == catalog.View && OutlivesRows(cat, status, v) {
			out = append(out, v.ID)
		}
	}
	return out
}

// OutlivesRows reports whether a view reads a stream or a history that has lost rows, or will.
func OutlivesRows(cat *catalog.Catalog, status StatusFunc, view *catalog.Relation) bool {
	return cat.ReadsExpiring(view) || slices.ContainsFunc(view.Inputs, func(in uint32) bool {
		of := cat.Source(in)
		st, _ := status(of.ID)
		return of.Kind == catalog.Stream && len(st.CompleteFrom) > 0 ||
			of.ID != in && of.Options.Get(catalog.OptionGap) == catalog.GapPruned
	})
}

// CatchUpDeadlines computes until when suspended views can catch up.
type CatchUpDeadlines struct {
	Catalog *catalog.Catalog
	Status  StatusFunc
	known   map[uint32]int64
}

// Of returns the block time at which a view loses its backlog, by its own bound or with that of a
// view below it. ok is false unless the view is suspended and has a backlog.
func (d *CatchUpDeadlines) Of(id uint32) (deadline int64, ok bool) {
	st, _ := d.Status(id)
	if st.State != catalog.Suspended || !st.CanCatchUp() {
		return math.MaxInt64, false
	}
	if deadline, ok = d.known[id]; ok {
		return deadline, true
	}
	view := d.Catalog.ByID(id)
	deadline = d.Catalog.BacklogDeadline(view, *st.Watermark)
	for _, in := range view.Inputs {
		if !d.Catalog.ByID(in).PassesDifference() {
			below, _ := d.Of(d.Catalog.Source(in).ID)
			deadline = min(deadline, below)
		}
	}
	if d.known == nil {
		d.known = map[uint32]int64{}
	}
	d.known[id] = deadline
	return deadline, true
}

// TimeText formats a block time for a message.
func TimeText(micros int64) string {
	return string(value.AppendText(nil, value.NewTimestampTZ(micros)))
}

// HintEnded says what the owner of a view can do whose status has catalog.BacklogEnded.
const HintEnded = "Its backlog has ended. ALTER MATERIALIZED VIEW ... RESUME WITH GAP keeps its " +
	"totals, without the rows that have expired before it could read them. RESUME FROM RETAINED " +
	"loses all expired rows."

// behind returns the rejection for reading a view that has a backlog.
func behind(
	def *catalog.Relation, st catalog.Status, cat *catalog.Catalog, status StatusFunc,
) *tx.Reject {
	if st.Ended() {
		rej := suspended(def, st.Reason)
		rej.Hint = HintEnded
		return rej
	}
	deadline, ok := (&CatchUpDeadlines{Catalog: cat, Status: status}).Of(def.ID)
	if !ok {
		rej := tx.Rejectf(tx.CodeSuspended, "materialized view %q is catching up", def.Name)
		rej.Hint = "Try again when it has read what it has missed."
		return rej
	}
	rej := suspended(def, st.Reason)
	rej.Hint = CatchUpHint(st.Reason, deadline)
	return rej
}

// CatchUpHint says what makes a view with a backlog continue, and by when that must happen.
func CatchUpHint(reason string, deadline int64) string {
	remedy := "it is resumed with ALTER MATERIALIZED VIEW ... RESUME"
	switch reason {
	case ReasonErased:
		return HintErased + " That is possible until " + TimeText(deadline) + "."
	case ReasonRevoked:
		remedy = "its owner may read all rows of its inputs again"
	case "INPUT":
		remedy = "its input is resumed"
	case ReasonEntry:
		remedy = "the long rows are deleted and it is resumed"
	case ReasonState:
		remedy = "its limit is raised and it is resumed"
	}
	return "It catches up if " + remedy + " before " + TimeText(deadline) +
		". After that it can lose the rows that have expired."
}
