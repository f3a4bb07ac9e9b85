package gossip

import (
	"context"
	"testing"
	"testing/synctest"
	"time"

	abci "github.com/cometbft/cometbft/abci/types"
	cfg "github.com/cometbft/cometbft/config"
)

// slowRejecter takes a tenth of maxRetryTime to reject a transaction.
type slowRejecter struct{ abci.BaseApplication }

func (slowRejecter) CheckTx(context.Context, *abci.RequestCheckTx) (*abci.ResponseCheckTx, error) {
	time.Sleep(maxRetryTime / 10)
	return &abci.ResponseCheckTx{Code: 1}, nil
}

func TestCostlyRetriesDoNotStallTheNextBlock(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		p := NewPool(slowRejecter{}, cfg.DefaultMempoolConfig())
		for i := range byte(100) {
			if _, err := p.enter(t.Context(), []byte{i}, "peer"); err != nil {
				t.Fatal(err)
			}
		}
		for _, queued := range [retries]int{100, 0} {
			began := time.Now()
			p.retry(t.Context())
			if took := time.Since(began); took != maxRetryTime || len(p.toRetry.list) != queued {
				t.Errorf("the retries took %v and left %d, want %d", took, len(p.toRetry.list), queued)
			}
		}
	})
}
