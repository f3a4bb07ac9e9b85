package execute

import (
	"weir/app/ddl"
	"weir/app/training"
	"weir/app/tx"
	"weir/app/units"
	"weir/protocol/feature"
	"weir/stream/batch"
	"weir/stream/catalog"
)

// trainingUnits is the work of training that counts as one row of the backfill budget.
const trainingUnits = 4

// storingWork limits the work of storing a finished model. It bounds the search for blobs that can
// be deleted to make space.
const storingWork = 250_000

// train advances one of the models that are being trained, using the backfill budget that is left.
// Some steps of training cannot be divided. What they use beyond the budget is a debt, and training
// pauses while that amounts to the budget of a block.
func (b *blockMaintenance) train() {
	if !b.x.Rules.Supports(feature.Models) || b.fillLeft <= 0 || b.busy ||
		b.party != nil && *b.party != trainingParty {
		return
	}
	jobs, turn := training.Jobs(b.training), training.LoadTurn(b.training)
	if len(jobs) == 0 && turn.Debt == 0 {
		return
	}
	if len(jobs) > 0 && turn.Debt < b.fillLeft {
		turn.Last = turn.Next(jobs)
		rows := 1 + b.trainModel(turn.Last)/trainingUnits
		b.fillLeft -= rows
		b.rows += uint64(rows) // a restart repeats the training since the last checkpoint
	}
	turn.Debt = max(0, turn.Debt-b.fillLeft)
	turn.Save(b.training)
	b.changed = true
}

// trainModel advances one job, and returns the work that took. The model's status counts its
// finished passes in Rows.
func (b *blockMaintenance) trainModel(id uint32) int64 {
	b.s.Begin()
	defer b.s.Begin()
	f := b.x.Catalog.FunctionByID(id)
	if f == nil || !f.Model().Training() { // dropped, or replaced by an imported model
		return b.endTraining(id)
	}
	var p training.Progress
	failure := ""
	if rej := b.contain(func() string { return "the training of " + f.Name }, func() *tx.Reject {
		p = training.Advance(b.training, id, trainingUnits*b.fillLeft)
		return nil
	}); rej != nil {
		p.Work, failure = trainingUnits*b.fillLeft, "internal error"
	} else if p.Err != nil {
		failure = p.Err.Error()
	} else if p.Model == nil {
		b.x.Status[id] = &catalog.Status{State: catalog.Backfilling, Rows: uint64(p.Passes)}
		b.x.Touched[id] = true
		return p.Work
	}
	b.s.Budget = &batch.Budget{Left: storingWork}
	steps := ddl.New(b.s).FinishTraining(id, p.Passes, p.Model, failure)
	p.Work, b.s.Budget = p.Work+storingWork-b.s.Budget.Left, nil
	b.applySteps(steps)
	return p.Work + b.endTraining(id)
}

func (b *blockMaintenance) endTraining(id uint32) int64 {
	delete(b.x.Status, id)
	b.catalogLeaves.Set(units.CatalogKey(id, catalog.LeafStatus), nil)
	return training.End(b.training, id)
}
