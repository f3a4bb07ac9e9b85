package evidence

import (
	"cmp"
	"context"
	"fmt"

	"weir/client/api"
	"weir/client/ranges"
)

// Way returns the chain of trust to the header at height, starting from the header at height trust,
// or from genesis if trust is 0. Height 0 selects the newest header above trust. Way waits for a
// header that does not exist yet, so that clients can follow the chain by long polling.
//
// Errors: *api.Error for headers that this node does not have; ctx.Err().
func (p *Prover) Way(ctx context.Context, height, trust int64) (w *ranges.HeaderChain, err error) {
	defer p.explainPruned(&err)
	least := cmp.Or(height, max(trust, p.Initial)+1) // the first header signs no state
	if height != 0 && (height < trust || height <= p.Initial) {
		return nil, &api.Error{
			SQLState: "22023", Message: fmt.Sprintf("no chain of trust leads to header %d", height),
		}
	}
	if err := p.Heights.Reach(ctx, least); err != nil {
		return nil, err
	}
	if height == 0 {
		st, err := p.Chain.Status()
		if err != nil {
			return nil, err
		}
		if height = st.Height; p.Database != nil { // its signatures come after a header
			if err := p.Heights.Reach(ctx, height); err != nil {
				return nil, err
			}
		}
	}
	w = &ranges.HeaderChain{}
	if w.Chain, err = p.chainFrom(trust, height); err != nil {
		return nil, err
	}
	before, err := p.Chain.LightBlock(height - 1)
	if err != nil {
		return nil, err
	}
	w.Before = cometHeader(before.Header)
	return w, nil
}
