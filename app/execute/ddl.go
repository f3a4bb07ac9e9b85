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

var _ ddl.Block = (*blockState)(nil)

// defineEffect is a validated DDL statement. All DDL statements of a transaction share one runner.
type defineEffect struct {
	runner *ddl.Runner
	steps  []ddl.Step
	rows   int64 // rows written

	warnings   []tx.Notice
	validating uint32 // see ddl.Runner.Validating
}

func (e *defineEffect) apply(b *blockState, _ int) tx.OpResult {
	b.applySteps(e.steps)
	return tx.OpResult{Height: b.height, Rows: e.rows, Checking: e.validating, Notices: e.warnings}
}

// applySteps applies DDL, each step under the catalog at which it was validated.
func (b *blockState) applySteps(steps []ddl.Step) {
	for _, s := range steps {
		b.x.Catalog = s.Catalog
		s.Do(b)
	}
}

// applyAll applies the operations of an accepted transaction in order. Views that it starts are
// backfilled after all of them. Tables already contain all rows of the transaction, so a view that
// read them earlier would receive them a second time as deltas.
func (b *blockExecutor) applyAll(effects []effect) []tx.OpResult {
	res := make([]tx.OpResult, len(effects))
	var runner *ddl.Runner
	first := slices.IndexFunc(effects, func(e effect) bool {
		runner = runnerOf(e)
		return runner != nil
	})
	var regranted []uint32
	if first >= 0 {
		regranted = runner.Regranted
	}
	// Check privileges before the effects, so that no row of the transaction reaches an unauthorized
	// view, and again afterwards for the views that it creates or restarts.
	b.stopped = nil
	stopped := b.stopUnauthorized(regranted)
	b.applying = true
	for i, e := range effects {
		res[i] = e.apply(b.blockState, int(b.position))
	}
	b.applying = false
	unauthorized := ddl.Unauthorized(b.s, regranted)
	stopped = append(stopped, b.stopViews(unauthorized)...)
	b.continueWaiting(regranted, unauthorized)
	b.fillStarted()
	if first < 0 {
		return res
	}
	b.handOver()
	b.promote()
	b.markLoading()
	b.linksChanged = true
	res[first].Notices = slices.Concat(res[first].Notices, runner.Notices,
		b.x.BackfillNotices(runner.Created),
		b.leftOutNotices(runner.Created), b.x.FailedRows(runner.Created),
		ddl.AffectedViews(b.s, regranted, stopped), b.x.SuspensionNotices(b.stopped))
	return res
}

// runnerOf returns the runner of an effect that is or contains DDL, and otherwise nil.
func runnerOf(e effect) *ddl.Runner {
	for part := range parts(e) {
		if define, ok := part.(*defineEffect); ok && define.runner != nil {
			return define.runner
		}
	}
	return nil
}

// AwaitView implements ddl.Block. The view is backfilled once its inputs have been replaced.
func (b *blockState) AwaitView(def *catalog.Relation, p plan.Node) {
	b.defineView(def, p)
	b.x.SetState(def.ID, catalog.Backfilling, "")
}

// Granted implements ddl.Block.
func (b *blockState) Granted(relation uint32, role string, writers []string) {
	b.x.OpenWriters(relation, role, writers, b.now)
}

// Revoked implements ddl.Block.
func (b *blockState) Revoked(id uint32, roles []string, limit int) {
	b.x.CloseProducers(id, roles, limit)
}

// Stage implements ddl.Block.
func (b *blockState) Stage(relation uint32, delta *batch.Batch) { b.stage(relation, delta) }

// DropGrants implements ddl.Block.
func (b *blockState) DropGrants(id uint32) { writeset.ClearPrefix(b.auth, auth.GrantPrefix(id)) }

// Erase implements ddl.Block.
func (b *blockState) Erase(def *catalog.Relation, e replicated.Erased) {
	b.eraseFromBacklogs(def, e)
	b.retention.Erase(def, e)
	b.lapses.logged[def.ID] = true
}
