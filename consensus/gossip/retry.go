package gossip

import (
	"context"
	"errors"
	"time"

	abci "github.com/cometbft/cometbft/abci/types"
	"github.com/cometbft/cometbft/mempool"
)

// Limits of the retry queue. A peer that is one block ahead may send a transaction that needs a
// key, a predecessor or pool space that this node will have only after its next block. No other
// peer will send that transaction, so it is kept and checked again.
const (
	retries       = 2 // one after each block
	maxRetryCount = 1024
	maxRetryBytes = 16 << 20
	// A large transaction is costly to send again, and is usually a batch whose predecessors fill
	// several blocks. It gets another attempt for each bytesPerRetry.
	bytesPerRetry   = 8 << 10
	maxExtraRetries = 8
	// Retries delay the next block, and a peer can fill the queue with small transactions that are
	// costly to decompress or plan. Those that are not reached in this time lose an attempt.
	maxRetryTime = 250 * time.Millisecond
)

type retryEntry struct {
	*entry
	left int // remaining attempts
}

// retryQueue holds rejected transactions in order of arrival. One that does not fit is dropped, and
// arrives again with a later offer.
type retryQueue struct {
	list  []retryEntry
	byID  map[id][]byte
	bytes int
}

func (r *retryQueue) add(one retryEntry) {
	if one.left > 0 && len(r.list) < maxRetryCount && r.bytes+len(one.raw) <= maxRetryBytes {
		r.list, r.bytes = append(r.list, one), r.bytes+len(one.raw)
		if r.byID == nil {
			r.byID = map[id][]byte{}
		}
		r.byID[one.id] = one.raw
	}
}

func mayPassLater(res *abci.ResponseCheckTx, err error) bool {
	if err != nil {
		return !errors.Is(err, mempool.ErrTxInCache)
	}
	return res.Code != abci.CodeTypeOK
}

// retry checks the queued transactions again. p.admitMu must be held.
func (p *Pool) retry(ctx context.Context) {
	list, began := p.toRetry.list, time.Now()
	p.toRetry = retryQueue{}
	for _, r := range list {
		if time.Since(began) >= maxRetryTime || mayPassLater(p.admit(ctx, r.entry)) {
			p.toRetry.add(retryEntry{r.entry, r.left - 1})
		}
	}
}
