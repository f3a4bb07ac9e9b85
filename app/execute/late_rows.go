package execute

import (
	"encoding/binary"
	"fmt"
	"maps"
	"slices"

	"weir/app/leaf"
	"weir/app/replicated"
	"weir/app/tx"
	"weir/app/units"
	"weir/internal/txt"
	"weir/protocol/feature"
	"weir/stream/catalog"
)

// catalogEdges holds the results of Catalog.Derived and Catalog.Readers for all relations. Those
// search the whole catalog, for which a batch is not charged.
type catalogEdges struct {
	of               *catalog.Catalog
	derived, readers map[uint32][]*catalog.Relation
	// triggered has the tables with triggers and, if there are any, those that foreign keys refer to.
	triggered map[uint32]bool
	closing   map[uint32][]*catalog.Relation // see closingBy; nil until it is needed
}

// edges returns the edges of the current catalog. A change replaces that, and never modifies it.
func (b *blockState) edges() *catalogEdges {
	e := &b.cachedEdges
	if e.of == b.x.Catalog {
		return e
	}
	*e = catalogEdges{
		b.x.Catalog,
		map[uint32][]*catalog.Relation{},
		map[uint32][]*catalog.Relation{},
		map[uint32]bool{},
		nil,
	}
	triggers := slices.ContainsFunc(e.of.All(), (*catalog.Relation).HasTriggers)
	for _, r := range e.of.All() {
		if r.HasTriggers() {
			e.triggered[r.ID] = true
		}
		for i := 0; triggers && i < len(r.References); i++ {
			e.triggered[r.References[i].Parent] = true
		}
		e.derived[r.Of] = append(e.derived[r.Of], r)
		for _, in := range r.Inputs {
			if list := e.readers[in]; len(list) == 0 || list[len(list)-1] != r {
				e.readers[in] = append(list, r)
			}
		}
	}
	return e
}

// The price of countExcluded: a unit for every readersPerUnit views, and again for each
// excludedRows rows.
const readersPerUnit, excludedRows = 2, 256

// chargeExcluded charges for countExcluded.
func (e *appendEffect) chargeExcluded(b *blockExecutor) {
	if work := e.excludedWork(b.blockState); work > 0 {
		b.s.Budget.Charge(work, 0)
	}
}

func (e *appendEffect) excludedWork(b *blockState) int64 {
	if e.rel.Marked == e.rel.Def.ID || e.verdict.Late.Count() == 0 {
		return 0
	}
	readers := int64(len(b.edges().readers[e.rel.Marked]))
	return readers * (1 + int64(e.batch.Rows)/excludedRows) / readersPerUnit
}

// countExcluded counts, for each view that reads only on-time rows, the late rows of a batch that
// its allowed_lateness does not admit. Views created with feature.LateRowCounts do their own
// counting.
func (e *appendEffect) countExcluded(b *blockState, lf *leaf.Leaf) {
	if e.rel.Marked == e.rel.Def.ID || len(lf.Late) == 0 {
		return
	}
	for _, r := range b.edges().readers[e.rel.Marked] {
		if r.Kind != catalog.View || b.x.Engine.CountsLate(r.ID) {
			continue
		}
		n, allowed := uint64(0), b.x.Engine.Lateness(r.ID)
		for i := range int(lf.Rows) {
			if lf.Late.Get(i) && !e.within(lf, i, allowed) {
				n++
			}
		}
		b.countLeftOut(r.ID, n)
	}
}

func (b *blockState) countLeftOut(view uint32, n uint64) {
	if n > 0 {
		sum := replicated.LeftOut(b.meta, view) + n
		b.meta.Set(units.LeftOutKey(view), binary.BigEndian.AppendUint64(nil, sum))
		if sum == n && b.x.Rules.Supports(feature.LateRowsInStatus) {
			b.x.Touched[view] = true
		}
	}
}

// markLateRows sets Status.Late of the views whose status has changed and of those above them, and
// at an upgrade of all. A network that imports a view does not see the statuses below it.
func (b *blockMaintenance) markLateRows() {
	if !b.x.Rules.Supports(feature.LateRowsInStatus) {
		return
	}
	ids := slices.Sorted(maps.Keys(b.x.Touched))
	if b.upgraded() {
		ids = slices.Sorted(maps.Keys(b.x.Status))
	}
	for _, id := range ids {
		b.markLate(b.x.Catalog.ByID(id))
		b.markLateReaders(id) // also if a rebuild has reset the status
	}
}

// markLate updates Status.Late of a view, and reports whether it has changed.
func (b *blockMaintenance) markLate(def *catalog.Relation) bool {
	if def == nil || def.Kind != catalog.View {
		return false
	}
	st := b.x.Status[def.ID]
	late := replicated.LeftOut(b.meta, def.ID) > 0 || slices.ContainsFunc(def.Inputs,
		func(in uint32) bool { return b.x.Status[in] != nil && b.x.Status[in].Late })
	if st.Late == late {
		return false
	}
	st.Late, b.x.Touched[def.ID] = late, true
	return true
}

func (b *blockMaintenance) markLateReaders(id uint32) {
	for _, r := range b.edges().readers[id] {
		if b.markLate(r) {
			b.markLateReaders(r.ID)
		}
	}
}

// recountLeftOut resets the count of excluded late rows for a view that is about to be backfilled.
func (b *blockState) recountLeftOut(view uint32) {
	if b.x.Rules.Supports(feature.LateRowCounts) {
		b.meta.Set(units.LeftOutKey(view), nil)
	}
}

// inheritLeftOut moves the count of excluded late rows from a promoted successor to its view.
func (b *blockState) inheritLeftOut(view, successor uint32) {
	b.recountLeftOut(view)
	b.countLeftOut(view, replicated.LeftOut(b.meta, successor))
	b.recountLeftOut(successor)
}

// leftOutNotices reports how many late rows the views created by a transaction exclude.
func (b *blockExecutor) leftOutNotices(views []uint32) (out []tx.Notice) {
	for _, id := range views {
		filled := b.x.Upcoming(id)
		n := replicated.LeftOut(b.meta, filled)
		if n == 0 || !b.x.Engine.CountsLate(filled) {
			continue
		}
		rows := "1 late row"
		if n > 1 {
			rows = fmt.Sprintf("%d late rows", n)
		}
		if b.x.Engine.Filling(filled) {
			rows += " so far"
		}
		out = append(out, tx.Notice{
			SQLState: "01000",
			Message:  txt.Sprintf("materialized view %q leaves out %s", b.relation(id).Name, rows),
			Hint: "They arrived after their results were final, and are counted in weir_views.late. " +
				"Use allowed_lateness, or a view without EMIT ON WINDOW CLOSE, to include them.",
		})
	}
	return out
}

// within reports whether the lateness of row i is at most allowed.
func (e *appendEffect) within(lf *leaf.Leaf, i int, allowed int64) bool {
	if allowed == 0 {
		return false
	}
	at := e.rel.Def.Watermarks[0].Column // allowed_lateness requires streams with a single watermark
	return e.cols[at].Ints[i] >= lf.Mark(0).Producer-allowed
}
