package execute

import (
	"slices"

	"weir/app/auth"
	"weir/app/ddl"
	"weir/app/link"
	"weir/app/members"
	"weir/app/replicated"
	"weir/app/table"
	"weir/app/tx"
	"weir/app/units"
	"weir/app/writeset"
	weirv1 "weir/proto/weir/v1"
	"weir/protocol/feature"
	"weir/protocol/legacy"
	"weir/stream/batch"
	"weir/stream/catalog"
)

// inherit transfers the objects of dropped roles to the network's own role.
func (b *blockState) inherit(gone []string) {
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
	if b.x.Rules.Supports(feature.JointRoles) {
		links := b.s.System(units.KindLinks)
		for _, s := range link.Servers(links) {
			if slices.Contains(gone, s.Owner) {
				if s.Owner = b.s.Network(); s.Database != "" {
					s.Frozen = link.OwnerLeft
				}
				links.Set(link.ServerKey(s.Name), s.Encode())
			}
		}
	}
	b.stopUnauthorized(ids)
}

// cleanUp deletes one block's part of what dropped roles and streams have left behind.
func (b *blockState) cleanUp() {
	if !b.x.Rules.Has(legacy.UnboundedCleanup) {
		b.changeMembers((*members.State).CleanUp)
		auth.CleanProducers.Run(b.auth, b.producers,
			func(id []byte) []byte { return append([]byte{units.Tag}, id...) }, nil)
	}
}

// dropProducers deletes the watermarks of a relation. A stream can have any number of producers,
// and its late relation of past watermarks.
func (b *blockState) dropProducers(def *catalog.Relation) {
	if def.Kind != catalog.Stream && def.Kind != catalog.Late ||
		b.x.Rules.Has(legacy.UnboundedCleanup) {
		writeset.ClearPrefix(b.producers, units.RelationPrefix(def.ID))
	} else {
		auth.CleanProducers.Schedule(b.auth, auth.RelationSubject(def.ID))
	}
}

// changeMembers runs a change to the system tables, and passes its rows to the views.
func (b *blockState) changeMembers(change func(*members.State)) {
	s := b.s.Members()
	change(s)
	s.Deltas(b.stage)
}

// SeatFounders records the founding members of a network whose first protocol version has members.
func (b *blockMaintenance) SeatFounders(g *auth.Genesis) {
	if b.x.Rules.Supports(feature.Members) {
		b.changeMembers(func(s *members.State) { members.InstallGenesis(s, g, b.x.Founders) })
		b.syncOrgSchemas()
	}
}

// RecordAttendance records the votes and the misbehaviour that consensus reports with this block.
func (b *blockMaintenance) RecordAttendance() {
	if b.x.Rules.Supports(feature.Members) {
		b.changeMembers(func(s *members.State) { s.Attend(&b.head) })
	}
}

// EvidenceAgeChanged reports whether the block changed evidence_ms, the time for which misbehaviour
// can be punished.
func (b *blockMaintenance) EvidenceAgeChanged() bool { return b.evidence != b.x.Params.EvidenceMS }

// runPassed executes the governance statement of a passed proposal on behalf of the network. The
// proposals that pass in a block share a block_work of their own, so that no member can use it up
// with transactions.
func (b *blockExecutor) runPassed(id int64) *tx.Reject {
	text, used := b.s.Members().Statement(id), b.proposalWork
	left := int64(b.x.Params.BlockWork) - used
	if b.x.Rules.Has(legacy.TransactionsStarveProposals) {
		left = b.pool() - b.poolUsed
		defer func() { b.poolUsed += b.proposalWork - used }()
	}
	by := b.s.Members().AuthorOf(id)
	return b.runProposal(max(ProposalWork, left), func(t *tx.Tx) (effect, *tx.Reject) {
		b.s.Author = by
		before := b.s.Catalog()
		e, rej := b.checkStatement(t, &weirv1.Statement{Sql: text}, ddl.New(b.s))
		if rej == nil && b.x.Rules.Supports(feature.JointRoles) && !b.s.Catalog().Includes(before) {
			_, rej = b.s.Members().Joint().Repin(b.s.Catalog(), b.s.Network(), nil) // this only releases
		}
		return e, rej
	})
}

// runProposal validates a proposal with check, within the given work, and applies it. Panics are
// contained as for a transaction.
func (b *blockExecutor) runProposal(
	work int64, check func(*tx.Tx) (effect, *tx.Reject),
) *tx.Reject {
	b.flush()
	defer func() { b.position++ }()
	t := &tx.Tx{Header: &weirv1.Header{Role: b.s.Network()}, Laneless: true}
	m := b.s.Mark()
	var e effect
	rej := b.contain(func() string { return "a proposal" }, func() (rej *tx.Reject) {
		b.s.Begin()
		if b.s.Member = b.networkMember(); b.x.Rules.Supports(feature.JointRoles) {
			b.s.Position = b.position
		}
		if !b.x.Rules.Has(legacy.UnmeteredProposals) {
			b.s.Budget = &batch.Budget{Left: work}
			defer func(budget *batch.Budget) { b.proposalWork += work - budget.Left }(b.s.Budget)
		}
		b.s.Calls = b.meter(t)
		rej = b.withinBudget(func() (rej *tx.Reject) {
			if e, rej = check(t); b.s.Budget.Meters() {
				b.s.PayCalls()
			}
			return rej
		})
		if b.s.Budget.Gone() {
			return table.BudgetExceeded()
		}
		return rej
	})
	if rej != nil {
		b.s.Undo(m)
		return rej
	}
	for _, res := range b.applyAll([]effect{e}) {
		if len(res.Nested) > 0 {
			b.scheduled = append(b.scheduled, res)
		}
	}
	b.s.Begin()
	return nil
}

// networkMember returns the signer of a governance statement.
func (b *blockState) networkMember() auth.Member {
	return auth.Member{Role: b.s.Network(), Rights: auth.Create | auth.Govern, Network: true}
}

// ProposalWork is the work available to the statement of a proposal, however busy its block is.
const ProposalWork = 100_000

// memberEffect is a validated membership statement, whose rows are in the write set.
type memberEffect struct{ state *members.State }

func (e memberEffect) apply(b *blockState, _ int) tx.OpResult {
	e.state.Deltas(b.stage)
	b.stopUnauthorized(e.state.Regranted) // the groups of a removed organisation have ended
	return tx.OpResult{Height: b.height, Notices: e.state.Notices}
}

// saveCounts writes the header tree and the attendance counts at a checkpoint. They change with
// every block and are otherwise kept in memory, because changing the app hash in every block would
// make an idle network produce blocks continuously.
func (b *blockMaintenance) saveCounts() {
	meta := replicated.NewOverlay(b.ledger.Reader(units.System(units.KindMeta)))
	if b.x.Rules.Supports(feature.HeaderTree) && !b.recovery {
		meta.Set(units.MetaHeaders, b.x.Headers.Append(nil))
	}
	if b.x.Rules.Supports(feature.Members) {
		meta.Set(units.MetaAttendance, b.x.Attendance.Encode())
	}
	b.apply(units.System(units.KindMeta), meta.Net())
}

// syncOrgSchemas updates the schemas of organisations at the end of a block that has written to
// weir_orgs.
func (b *blockMaintenance) syncOrgSchemas() {
	def := b.x.Catalog.Lookup(members.Orgs.Name)
	if !b.x.Rules.Supports(feature.Schemas) || def == nil || !b.s.Written(def.ID) {
		return
	}
	// Each round of a private database reads that table. A new catalog would drop all cached plans,
	// and start a review of the open scripts, which asks for another round.
	if b.x.Rules.Database() != "" && b.s.Rows(def.ID).Mark() == 0 {
		return
	}
	cat := b.x.Catalog.Clone()
	b.s.Schemas().SyncOrgSchemas(cat, b.s.Names(), b.x.Rules)
	b.x.Catalog = cat
}
