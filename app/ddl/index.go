package ddl

import (
	"weir/app/statement"
	"weir/app/tx"
	"weir/stream/sql"
)

// createIndex defines an index. Its backfill starts at the end of the block.
func (d *Runner) createIndex(s *sql.CreateIndex) *tx.Reject {
	if s.Exists {
		return nil
	}
	if rej := d.s.MayOwn(d.s.Catalog().ByID(s.Index.Of)); rej != nil {
		return rej
	}
	if err := d.s.Define().CreateIndex(s.Index); err != nil {
		return statement.Refused(err)
	}
	d.addStep(func(b Block) { b.DefineIndex(s.Index) })
	return nil
}

func (d *Runner) dropIndexes(s *sql.DropIndex) *tx.Reject {
	for _, id := range s.Indexes {
		x := d.s.Catalog().IndexByID(id)
		if x == nil {
			continue // listed twice
		}
		if rej := d.s.MayOwn(d.s.Catalog().ByID(x.Of)); rej != nil {
			return rej
		}
		if dropped, rej := d.dropUnique(x); rej != nil {
			return rej
		} else if dropped {
			continue
		}
		for _, x := range d.s.Catalog().Within(x.Named().Schema).IndexesCalled(x.Name) {
			d.s.Define().DropIndex(x.ID)
			d.addStep(func(b Block) { b.ForgetIndex(x) })
		}
	}
	return nil
}
