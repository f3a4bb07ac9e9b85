package execute

import (
	"encoding/binary"

	"weir/app/ddl"
	"weir/app/dml"
	"weir/app/tx"
	"weir/app/units"
)

// checkRows judges rows of large tables by constraints that came later, with what views have left
// of the block's share of backfills.
func (b *Block) checkRows() {
	if !b.x.Rules.Programs {
		return
	}
	for _, key := range b.meta.Keys(units.CheckingPrefix) {
		id := binary.BigEndian.Uint32(key[len(units.CheckingPrefix):])
		c := dml.LoadChecking(b.meta, id)
		if b.x.Relations[id] == nil || c.Fault != nil && b.height >= c.Until {
			b.meta.Set(key, nil)
			continue
		}
		for c != nil && c.Fault == nil && b.fillLeft > 0 {
			c = b.checkSome(c, id)
		}
	}
}

// checkSome judges a piece of a table. It returns nil if that was the last one.
func (b *Block) checkSome(c *dml.Checking, id uint32) *dml.Checking {
	b.s.Begin()
	defer b.s.Begin()
	d := ddl.New(b.s)
	var n int
	var done bool
	name := func() string { return "the new constraints of " + b.relation(id).Name }
	rej := b.contain(name, func() (rej *tx.Reject) {
		n, done, rej = d.Check(c, id, int(min(fillChunk, b.fillLeft)))
		return rej
	})
	b.fillLeft -= int64(max(n, 1))
	b.changed = true
	if done {
		b.meta.Set(units.CheckingKey(id), nil)
		return nil
	}
	if rej != nil {
		c.Fault, c.Until, c.Read = rej, b.height+dml.FaultBlocks, nil
		for _, s := range d.TakeBack(c, id) {
			b.x.Catalog = s.Catalog
			s.Do(b)
		}
		b.x.Relations[id].Fault = rej // the relation is new, so no reader has it yet
	}
	c.Save(b.meta, id)
	return c
}
