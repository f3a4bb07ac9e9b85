package execute

import (
	"weir/app/auth"
	"weir/app/ddl"
	"weir/app/members"
	"weir/app/replicated"
	"weir/app/table"
	"weir/app/tx"
	"weir/app/units"
	weirv1 "weir/proto/weir/v1"
	"weir/stream/batch"
	"weir/stream/catalog"
)

// inherit gives what roles own to the network itself.
func (b *Block) inherit(gone []string) {
	cat := b.x.Catalog.Clone()
	relations, functions := cat.Inherit(gone, b.s.Network())
	b.x.Catalog = cat
	var ids []uint32
	for _, def := range relations {
		ids = append(ids, def.ID)
		r := *b.x.Relations[def.ID]
		r.Def, b.x.Relations[def.ID] = def, &r
		b.putDefinition(def)
	}
	for _, f := range functions {
		b.catalogLeaves.Set(units.CatalogKey(f.ID, catalog.LeafFunction), catalog.AppendFunction(nil, f))
	}
	b.stopUnauthorized(ids)
}

// Seat writes who founds a network that begins with rules that know members.
func (b *Block) Seat(g *auth.Genesis) {
	if b.x.Rules.Members {
		s := b.s.Members()
		members.Found(s, g, b.x.Founders)
		s.Deltas(b.stage)
		b.seatSchemas()
	}
}

// Attend takes in what consensus says of the block before.
func (b *Block) Attend() {
	if b.x.Rules.Members {
		s := b.s.Members()
		s.Attend(&b.head)
		s.Deltas(b.stage)
	}
}

// Agree does what the votes of the block have decided, and returns how the validators change. It
// comes after the last transaction.
func (b *Block) Agree() []members.Update {
	if !b.x.Rules.Members {
		return nil
	}
	for _, id := range b.s.Agenda.Passed {
		rej := b.act(b.s.Members().Statement(id))
		s := b.s.Members()
		s.Closed(id, rej)
		s.Deltas(b.stage)
	}
	s := b.s.Members()
	updates := s.Elect()
	s.Prepare()
	s.Deltas(b.stage)
	return updates
}

// MovesEvidence reports whether the block changes how long misbehaviour can be punished.
func (b *Block) MovesEvidence() bool { return b.evidence != b.x.Params.EvidenceMS }

// act runs the statement of a proposal that has passed in the name of the network, behind the guard
// that transactions have.
func (b *Block) act(text string) *tx.Reject {
	b.flush()
	t := &tx.Tx{Header: &weirv1.Header{Role: b.s.Network()}, Laneless: true}
	m := b.s.Mark()
	var e effect
	rej := b.contain(func() string { return "a proposal" }, func() (rej *tx.Reject) {
		e, rej = b.checkAct(t, text)
		return rej
	})
	if rej != nil {
		b.s.Undo(m)
		return rej
	}
	b.applyAll([]effect{e}, 0)
	b.s.Begin()
	return nil
}

// checkAct validates the statement of a proposal. Under metered execution the proposals that pass
// in a block share what is left of its pool.
func (b *Block) checkAct(t *tx.Tx, text string) (e effect, rej *tx.Reject) {
	b.s.Begin()
	b.s.Member = auth.Member{Role: b.s.Network(), Rights: auth.Create | auth.Govern, Network: true}
	if b.x.Rules.MeteredExecution {
		left := max(ProposalWork, b.pool()-b.drawn)
		b.s.Budget = &batch.Budget{Left: left}
		defer func(budget *batch.Budget) { b.drawn += left - budget.Left }(b.s.Budget)
	}
	b.s.Calls = b.meter(t)
	rej = b.withinBudget(func() (rej *tx.Reject) {
		e, rej = b.checkStatement(t, &weirv1.Statement{Sql: text}, ddl.New(b.s))
		if b.s.Budget.Meters() {
			b.s.PayCalls()
		}
		return rej
	})
	if b.s.Budget.Gone() {
		return nil, table.Overworked()
	}
	return e, rej
}

// ProposalWork is the work that the statement of a proposal may do however busy its block is.
const ProposalWork = 100_000

// memberEffect is a checked statement about members: its rows are in the overlays.
type memberEffect struct{ of *members.State }

func (e memberEffect) apply(b *Block, _ int) tx.OpResult {
	e.of.Deltas(b.stage)
	return tx.OpResult{Height: b.height, Notices: e.of.Notices}
}

// saveCounts writes what lives in memory between checkpoints: every block moves it, and under the
// app hash block by block it would make an idle network write one block after the other.
func (b *Block) saveCounts() {
	meta := replicated.NewOverlay(b.ledger.Reader(units.System(units.KindMeta)))
	if b.x.Rules.OldHeaders {
		meta.Set(units.MetaHeaders, b.x.Headers.Append(nil))
	}
	if b.x.Rules.Members {
		meta.Set(units.MetaAttendance, b.x.Attendance.Encode())
	}
	b.apply(units.System(units.KindMeta), meta.Net())
}
