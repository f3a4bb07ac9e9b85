package execute

import (
	"weir/app/auth"
	"weir/app/dml"
	"weir/app/link"
	"weir/app/replicated"
	"weir/app/tx"
	"weir/ledger"
	"weir/stream/batch"
	"weir/stream/catalog"
	"weir/stream/value"
)

// importEffect is a verified import. The state of its link is in the write set.
type importEffect struct {
	*link.Import
	rows      []effect
	watermark int64 // of a stream, over all its links
}

// checkImport verifies rows from another network. Any registered key may relay them.
func (b *blockExecutor) checkImport(t *tx.Tx) (effect, *tx.Reject) {
	if rej := b.requireRegistered("relay imports"); rej != nil {
		return nil, rej
	}
	id, server := t.Import.GetRelation(), t.Import.GetServer()
	i, rej := link.Begin(func(u ledger.Unit) link.Reader { return b.s.Overlay(u) },
		b.x.Catalog.ByID(id), server, b.now)
	if rej != nil {
		return nil, rej
	}
	if i.Budget, i.Rules = b.s.Budget, b.x.Rules; i.Server.Database != "" {
		if rej = b.findSigners(i); rej != nil {
			return nil, rej
		}
	}
	if rej = i.Verify(t.Payloads[0]); rej != nil {
		return nil, rej
	}
	e, mark := &importEffect{Import: i}, b.s.Mark()
	if i.Rows() > 0 {
		rej = b.checkEnumLabels(i.Target, i.Columns)
	}
	if rel := b.x.Relations[id]; rej == nil && rel.Def.Kind == catalog.Table {
		rej = e.changeTable(b, rel)
	} else if rej == nil && i.Rows() > 0 {
		rej = e.appendRows(b, rel, t, batch.New(i.Columns))
	}
	if rej != nil && !b.s.Budget.Gone() && !b.s.Calls.Out() {
		b.s.Undo(mark)
		i.Pause("the rows are rejected here with SQLSTATE " + rej.SQLState)
		e.rows, rej = nil, nil
	}
	i.Link.Relay = t.Signer()
	b.links.Set(link.ServerKey(server), i.Server.Encode())
	b.links.Set(link.Key(id, server), i.Link.Encode())
	b.s.Overlay(link.Unit(id)).Set(link.PositionKey(server), i.Position.Encode())
	if len(i.Target.Watermarks) > 0 {
		e.watermark = link.Watermark(b.links, id)
	}
	return e, rej
}

// findSigners prepares an import from a database. Only the organisation of the server's owner
// relays those, since the link takes its word that the source has nothing newer.
func (b *blockExecutor) findSigners(i *link.Import) *tx.Reject {
	owner, err := auth.LoadMembership(b.auth, i.Server.Owner)
	if err != nil || owner.Org != b.s.Member.Org {
		return tx.Rejectf(tx.CodeImport, "only the organisation of %q relays for server %q",
			i.Server.Owner, i.Server.Name)
	}
	if s, _ := b.s.Signers(i.Server.Database); s != nil && s.ID == i.Server.DatabaseID {
		i.ChainID, i.Signers = s.ChainID, s.Set
	}
	return nil
}

// changeTable deletes and inserts the rows of a linked table, and records their origins.
func (e *importEffect) changeTable(b *blockExecutor, rel *replicated.Relation) (rej *tx.Reject) {
	c, origins := dml.Open(b.s, rel, b.s.Budget, true), b.s.Overlay(link.Unit(rel.Def.ID))
	w := c.Writer()
	for _, o := range e.Removed {
		if rej := w.DeleteRows(w.Lookup(o.Rows, nil), nil); rej != nil {
			return rej
		}
		origins.Delete(o.Key)
	}
	next := 0
	for _, o := range e.Added {
		for k := range o.Rows {
			vals := make([]value.Datum, len(rel.Def.Columns))
			for c, col := range e.Columns {
				vals[c] = col.Datum(next)
			}
			if rej = w.Insert(vals, false); rej == nil {
				o.Rows[k], rej = w.Key(vals)
			}
			if next++; rej != nil {
				return rej
			}
		}
		origins.Set(o.Key, o.Encode())
	}
	if e.rows, rej = []effect{&changeEffect{Change: c}}, c.Done(); rej != nil {
		return rej
	}
	return dml.CheckDeferred(b.s)
}

// appendRows validates imported rows as it would a producer's atomic batches.
func (e *importEffect) appendRows(
	b *blockExecutor, rel *replicated.Relation, t *tx.Tx, rows *batch.Batch,
) *tx.Reject {
	lane := tx.Lane{Role: b.s.Network(), Writer: e.Server.Name, Relation: rel.Def.ID}
	return b.unsignedAppends(rel, t, lane, rows, func(a *appendEffect) *tx.Reject {
		a.from = e.Link
		a.classify(b)
		if rej := a.checkAtomic(b); rej != nil {
			return rej
		}
		e.rows = append(e.rows, a)
		return a.fits(b)
	})
}

func (e *importEffect) apply(b *blockState, position int) tx.OpResult {
	for _, rows := range e.rows {
		rows.apply(b, position)
	}
	if len(e.Target.Watermarks) > 0 {
		b.AdvanceWatermark(e.Target.ID, 0, e.watermark)
	}
	b.imported = append(b.imported, e.Target.ID)
	b.linksChanged = b.linksChanged || e.ChangesStatus()
	return tx.OpResult{Height: b.height, Rows: int64(e.Rows() + len(e.Removed))}
}
