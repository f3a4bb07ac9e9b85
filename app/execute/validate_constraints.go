package execute

import (
	"encoding/binary"

	"weir/app/ddl"
	"weir/app/dml"
	"weir/app/tx"
	"weir/app/units"
)

// validateConstraints validates existing rows of large tables against newly added constraints,
// using the backfill budget that views have left.
func (b *blockMaintenance) validateConstraints() {
	for _, key := range b.meta.Keys(units.ValidationPrefix) {
		id := binary.BigEndian.Uint32(key[len(units.ValidationPrefix):])
		c := dml.ReadValidation(b.meta, id)
		if b.x.Relations[id] == nil || c.Fault != nil && b.height >= c.Until {
			b.meta.Set(key, nil)
			continue
		}
		for c != nil && c.Fault == nil && b.fillLeft > 0 && !b.waits(id) {
			c = b.validateChunk(c, id)
		}
	}
}

// validateChunk validates one chunk of a table. It returns nil after the last chunk.
func (b *blockMaintenance) validateChunk(c *dml.Validation, id uint32) *dml.Validation {
	b.s.Begin()
	defer b.s.Begin()
	d := ddl.New(b.s)
	var n int
	var done bool
	name := func() string { return "the new constraints of " + b.relation(id).Name }
	rej := b.contain(name, func() (rej *tx.Reject) {
		n, done, rej = d.Validate(c, id, int(min(fillChunk, b.fillLeft)))
		return rej
	})
	b.fillLeft -= int64(max(n, 1))
	b.changed = true
	if done {
		b.meta.Set(units.ValidationKey(id), nil)
		return nil
	}
	if rej != nil {
		c.Fault, c.Until, c.Read = rej, b.height+dml.FaultBlocks, nil
		b.applySteps(d.RevertConstraints(c, id))
		b.x.Relations[id].Fault = rej // the Relation is new, so no reader shares it yet
	}
	c.Save(b.meta, id)
	return c
}
