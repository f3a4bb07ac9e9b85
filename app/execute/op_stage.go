package execute

import (
	"weir/app/dml"
	"weir/app/tx"
	"weir/app/units"
	"weir/stream/catalog"
)

// stageEffect is a checked part of a load: its rows stand in overlays, where no relation looks.
type stageEffect struct{ rows, size int }

func (e stageEffect) apply(b *Block, _ int) tx.OpResult {
	b.payload += e.size
	b.rows += uint64(e.rows)
	return tx.OpResult{Rows: int64(e.rows), Height: b.height, Part: true}
}

// checkStage judges the rows of a part, or drops a load.
func (b *Block) checkStage(t *tx.Tx) (effect, *tx.Reject) {
	if t.Stage.GetRows() == 0 {
		l, rej := dml.Find(b.s, t.Stage.GetLoad())
		if rej != nil {
			return nil, rej
		}
		return dropped{l}, nil
	}
	raw, rej := t.UnpackPart(&b.frames)
	if rej != nil {
		return nil, rej
	}
	b.loading = true
	p, rej := dml.OpenBulk(b.s, t.Stage, raw)
	if rej != nil {
		return nil, rej
	}
	if rej := b.mislabeled(p.Def(), p.Cols); rej != nil {
		return nil, rej
	}
	return stageEffect{int(t.Stage.GetRows()), len(raw)}, p.Write(b.s)
}

// dropped is a load that nobody wants any more.
type dropped struct{ *dml.LoadBulk }

func (e dropped) apply(b *Block, _ int) tx.OpResult {
	e.Forget(b.s)
	b.DropLoad(e.Def)
	return tx.OpResult{Height: b.height}
}

// DropLoad implements define.Block.
func (b *Block) DropLoad(def *catalog.Relation) {
	b.s.Overlay(units.RowsOf(def)).Undo(0)
	b.ledger.Drop(units.RowsOf(def))
	b.moveJudged(def, nil)
}

// applyLoads hands the rows of parts to the ledger. A load that nobody goes on with is dropped, one
// in each block: the ledger drops a unit at once, whatever it holds.
func (b *Block) applyLoads() {
	if !b.x.Rules.Programs || len(b.results) == 0 {
		return
	}
	for _, l := range dml.All(b.meta) {
		if l.Idle(uint64(b.height)) {
			dropped{l}.apply(b, 0)
			break
		}
	}
	if !b.loading {
		return
	}
	for _, l := range dml.All(b.meta) {
		b.apply(units.RowsOf(l.Def), b.s.Overlay(units.RowsOf(l.Def)).Net())
	}
}
