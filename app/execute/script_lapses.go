package execute

import (
	"cmp"
	"encoding/binary"
	"fmt"
	"maps"
	"math"
	"slices"

	"weir/app/auth"
	"weir/app/joint"
	"weir/app/members"
	"weir/app/tx"
	"weir/app/units"
	"weir/protocol/legacy"
	"weir/stream/batch"
	"weir/stream/catalog"
	"weir/stream/engine"
)

// LapseShare is the part of block_work, as a divisor, after which a block stops looking for scripts
// that have lapsed. Naming those that its votes cancel gets as much again.
const LapseShare = 16

// lapses is what a block has done that can make scripts lapse.
type lapses struct {
	logged map[uint32]bool // the streams that have gained or lost rows
	// agreed counts the writes that the scripts of a collective have made to each of its tables. No
	// single party has chosen those rows, so they make nothing lapse.
	agreed     map[uint32]int
	found      []members.Lapse // by running the scripts, which rejects the transactions
	noticeWork int64           // see LapseShare
	// The catalog and the mark of the auth unit when a review was last requested, or the block began.
	catalog  *catalog.Catalog
	authMark int
}

// rowsChanged reports whether the block has changed the contents of a table, a stream or a sequence
// so far, other than by agreement.
func (b *blockState) rowsChanged(id uint32) bool {
	if !b.s.Written(id) {
		def := b.x.Catalog.ByID(id)
		return b.lapses.logged[id] || b.meta.Wrote(units.SequenceKey(id)) ||
			def != nil && def.Corrected() && b.rowsChanged(b.x.Catalog.CorrectionsOf(def).ID)
	}
	rows := b.s.Rows(id)
	b.s.Budget.Charge(int64(rows.Mark()/8), 0)
	return rows.Mark() > b.lapses.agreed[id] && len(rows.Net()) > 0
}

// contentsChanged is rowsChanged for all that a script can read of a relation, which includes the
// history of a table.
func (b *blockState) contentsChanged(id uint32) bool {
	if b.rowsChanged(id) {
		return true
	}
	def := b.x.Catalog.ByID(id)
	return def != nil && def.Versioned && !b.x.Rules.Has(legacy.ScriptsWatchNames) &&
		b.rowsChanged(b.x.Catalog.HistoryOf(def).ID)
}

// viewChanged makes the scripts lapse that read a materialized view. It takes one seek, which the
// change of the view has paid for, and deletes each watch once, which its proposal has paid for.
func (b *blockState) viewChanged(id uint32) {
	if b.x.Rules.Has(legacy.ScriptsWatchNames) {
		return
	}
	defer func(budget *batch.Budget) { b.s.Budget = budget }(b.s.Budget)
	b.s.Budget = nil // no transaction pays for the proposals of others
	joint.Context{Auth: b.auth}.RowsChanged(id)
}

// agreedViews returns those views of a step that have received what the script of a collective has
// written, directly or through others. It visits each of their inputs once, and a view has paid for
// an operator for each.
func (b *blockState) agreedViews(ran []engine.ViewResult) map[uint32]bool {
	if len(b.lapses.agreed) == 0 {
		return nil
	}
	var left []uint32
	readers, agreed := map[uint32][]uint32{}, map[uint32]bool{}
	for i := range ran {
		for _, in := range b.relation(ran[i].ID).Inputs {
			source := b.x.Catalog.Source(in).ID
			readers[source] = append(readers[source], ran[i].ID)
			if b.lapses.agreed[source] > 0 && len(b.segment[source]) > 0 {
				left = append(left, ran[i].ID)
			}
		}
	}
	for ; len(left) > 0; left = left[1:] {
		if id := left[0]; !agreed[id] {
			agreed[id], left = true, append(left, readers[id]...)
		}
	}
	return agreed
}

// agreedWrites returns how often the script has written to each table of its collectives.
func (r *scriptRun) agreedWrites() map[uint32]int {
	writes, c := map[uint32]int{}, r.s.Members().Joint()
	for _, id := range slices.Sorted(maps.Keys(r.s.AllWritten())) {
		def, n := r.s.Catalog().ByID(id), r.s.OwnWrites(id)
		if n > 0 && slices.Contains(r.s.Member.Parties, def.Owner) && c.Collective(def.Owner) {
			writes[id] = n
		}
	}
	return writes
}

// agreedEffect adds the result of agreedWrites to the block's.
type agreedEffect map[uint32]int

func (e agreedEffect) apply(b *blockState, _ int) tx.OpResult {
	for _, id := range slices.Sorted(maps.Keys(e)) {
		b.lapses.agreed[id] += e[id]
	}
	return tx.OpResult{Height: b.height}
}

// withLapseWork runs a search on a budget of its own, and adds its work to used. No transaction
// pays, or one member's proposals could make another's vote too expensive.
func (b *blockState) withLapseWork(used *int64, search func(exhausted func() bool)) {
	const ample = math.MaxInt64 / batch.UnitBytes // it stops only between two proposals
	budget := (&batch.Budget{Left: ample}).Meter()
	defer func(outer *batch.Budget) {
		b.s.Budget, *used = outer, *used+ample-budget.Remaining()
	}(b.s.Budget)
	b.s.Budget = budget
	limit := int64(b.x.Params.BlockWork / LapseShare)
	search(func() bool { return *used+ample-budget.Remaining() >= limit })
}

// cancelled is members.State.Cancelled for the statements so far.
func (r *scriptRun) cancelled(exhausted func() bool) (list []members.Lapse, complete bool) {
	agreed := r.agreedWrites()
	return r.s.Members().Cancelled(r.sc, func(id uint32) bool {
		return agreed[id] == 0 && r.s.HasChanged(id)
	}, exhausted)
}

// warnOfLapses returns the warnings for the vote that has decided a script.
func (r *scriptRun) warnOfLapses() (out []tx.Notice) {
	if r.x.Rules.Has(legacy.LapsedScriptsStayOpen) {
		return nil
	}
	var list []members.Lapse
	var complete bool
	r.withLapseWork(&r.lapses.noticeWork, func(exhausted func() bool) {
		list, complete = r.cancelled(exhausted)
	})
	for _, l := range list {
		out = append(out, tx.Notice{
			SQLState: "01000",
			Message:  fmt.Sprintf("proposal %d lapses when this one runs: %s", l.Proposal, l.Cause),
		})
	}
	if !complete {
		out = append(out, tx.Notice{
			SQLState: "01000", Message: "there are too many open proposals to name all that lapse",
		})
	}
	return out
}

// closeLapsed gives the scripts that have lapsed their state. It runs after the last statement of
// the block, and before the last step of its views.
func (b *blockState) closeLapsed() {
	if b.x.Rules.Has(legacy.LapsedScriptsStayOpen) {
		return
	}
	changed := slices.Sorted(maps.Keys(b.lapses.logged))
	for _, id := range slices.Sorted(maps.Keys(b.s.AllWritten())) {
		if def := b.x.Catalog.ByID(id); def != nil {
			changed = append(changed, cmp.Or(def.Of, id)) // retractions are rows of a derived relation
		}
	}
	sequences := units.SequenceKey(0)[:2]
	b.meta.Since(0, func(key string) {
		if len(key) == len(sequences)+4 && key[:len(sequences)] == string(sequences) {
			changed = append(changed, binary.BigEndian.Uint32([]byte(key[len(sequences):])))
		}
	})
	slices.Sort(changed)
	for _, id := range slices.Compact(changed) {
		if len(b.auth.Keys(auth.WatchPrefix(id))) > 0 && b.contentsChanged(id) {
			joint.Context{Auth: b.auth}.RowsChanged(id)
		}
	}
	b.requestReview()
	b.withLapseWork(new(int64), func(exhausted func() bool) {
		b.changeMembers(func(s *members.State) {
			for _, l := range b.lapses.found {
				s.RecordLapse(l)
			}
			s.CloseLapsed(exhausted)
		})
	})
	b.lapses.authMark = b.auth.Mark()
}

// requestReview requests one if a definition or a watch may have changed since the last call.
func (b *blockState) requestReview() {
	if b.x.Rules.Has(legacy.LapsedScriptsStayOpen) {
		return
	}
	l, watches := &b.lapses, auth.WatchPrefix(0)[0]
	needed := l.catalog != b.x.Catalog || b.proposed.Has(legacy.LapsedScriptsStayOpen)
	b.auth.Since(l.authMark, func(key string) { needed = needed || key[0] == watches })
	if l.catalog = b.x.Catalog; needed {
		b.s.Members().RequestReview()
	}
}
