package execute

import (
	"weir/app/logrows"
	"weir/app/tx"
	"weir/stream/catalog"
)

// checkPolicies rejects an Append with a row that the signer's policies do not allow. Marking the
// row as rejected would show it to another role, in <stream>_rejected.
func (e *appendEffect) checkPolicies(b *Block) *tx.Reject {
	p := b.s.Policies(e.rel.Def.ID, false)
	for i := 0; p != nil && i < int(e.batch.Rows); i++ {
		if rej := p.CheckNew(catalog.ForInsert, logrows.Values(e.cols, i)); rej != nil {
			return rej
		}
	}
	return nil
}
