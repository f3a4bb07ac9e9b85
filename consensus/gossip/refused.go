package gossip

import (
	"context"
	"errors"

	abci "github.com/cometbft/cometbft/abci/types"
	"github.com/cometbft/cometbft/mempool"
)

// A peer may be a block ahead: it sends what needs a key, a predecessor or room that this node has
// only after its next block. Nobody else sends that transaction, so it is kept and tried again.
const (
	retries      = 2 // blocks
	refusedCount = 1024
	refusedBytes = 8 << 20
)

type refusal struct {
	*entry
	left int // tries
}

// refusals are in the order of arrival. What does not fit comes again by a later offer.
type refusals struct {
	list  []refusal
	bytes int
}

func (r *refusals) add(one refusal) {
	if one.left > 0 && len(r.list) < refusedCount && r.bytes+len(one.raw) <= refusedBytes {
		r.list, r.bytes = append(r.list, one), r.bytes+len(one.raw)
	}
}

func mayPassLater(res *abci.ResponseCheckTx, err error) bool {
	if err != nil {
		return !errors.Is(err, mempool.ErrTxInCache)
	}
	return res.Code != abci.CodeTypeOK
}

// retry checks again what was refused. The door is held.
func (p *Pool) retry(ctx context.Context) {
	list := p.refused.list
	p.refused = refusals{}
	for _, r := range list {
		if mayPassLater(p.admit(ctx, r.entry)) {
			p.refused.add(refusal{r.entry, r.left - 1})
		}
	}
}
