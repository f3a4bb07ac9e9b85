package execute

import (
	"slices"

	"weir/app/auth"
	"weir/app/ddl"
	"weir/app/replicated"
	"weir/app/tx"
	"weir/app/writeset"
	"weir/stream/batch"
	"weir/stream/catalog"
	"weir/stream/plan"
)

var _ ddl.Block = (*Block)(nil)

// defineEffect is a checked definition, with those before and after it in its body.
type defineEffect struct {
	of    *ddl.Body
	steps []ddl.Step
	rows  int64 // that it has written

	warnings []tx.Notice
	checking uint32 // see define.Body
}

func (e *defineEffect) apply(b *Block, _ int) tx.OpResult {
	for _, s := range e.steps {
		b.x.Catalog = s.Catalog
		s.Do(b)
	}
	return tx.OpResult{Height: b.height, Rows: e.rows, Checking: e.checking, Notices: e.warnings}
}

// applyAll applies the operations of an accepted body, in order. Views that it begins are filled
// behind all of them: tables have all rows of the body already, and a view that read them earlier
// would get them again as changes.
func (b *Block) applyAll(effects []effect, index int) []tx.OpResult {
	res := make([]tx.OpResult, len(effects))
	first := slices.IndexFunc(effects, func(e effect) bool {
		_, ok := e.(*defineEffect)
		return ok
	})
	var regranted []uint32
	if first >= 0 {
		regranted = effects[first].(*defineEffect).of.Regranted
	}
	// Before the effects, so that no row of the body reaches such a view, and after them for the
	// views that the body defines or restarts.
	stopped := b.stopUnauthorized(regranted)
	b.applying = b.x.Rules.EventTime
	for i, e := range effects {
		res[i] = e.apply(b, index)
	}
	b.applying = false
	stopped = append(stopped, b.stopUnauthorized(regranted)...)
	b.fillBegun()
	if first < 0 {
		return res
	}
	b.promote()
	body := effects[first].(*defineEffect).of
	res[first].Notices = slices.Concat(res[first].Notices, body.Notices, b.x.Unfilled(body.Created),
		b.leftOutNotices(body.Created), b.x.FailedRows(body.Created),
		ddl.AffectedViews(b.s, regranted, stopped))
	return res
}

// AwaitView implements define.Block: the view answers once what it reads has taken its place.
func (b *Block) AwaitView(def *catalog.Relation, p plan.Node) {
	b.defineView(def, p)
	b.x.SetState(def.ID, catalog.Backfilling, "")
}

// Granted implements define.Block.
func (b *Block) Granted(relation uint32, role string, writers []string) {
	b.x.OpenWriters(relation, role, writers, b.now)
}

// Revoked implements define.Block.
func (b *Block) Revoked(relation uint32, role string) { b.x.CloseProducers(role, relation) }

// Stage implements define.Block.
func (b *Block) Stage(relation uint32, delta *batch.Batch) { b.stage(relation, delta) }

// DropGrants implements define.Block.
func (b *Block) DropGrants(id uint32) { writeset.ClearPrefix(b.auth, auth.GrantPrefix(id)) }

// Erase implements define.Block.
func (b *Block) Erase(def *catalog.Relation, e replicated.Erased) { b.keep().Erase(def, e) }
