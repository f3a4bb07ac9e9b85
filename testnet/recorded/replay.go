package recorded

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"

	abci "github.com/cometbft/cometbft/abci/types"

	"weir/app"
	"weir/app/tx"
	"weir/ledger/store"
	"weir/protocol"
	"weir/protocol/legacy"
)

// Replay executes the chain, and fails at the first block whose response differs from the recorded
// one. If each is not nil, it is called with the state after every block.
func (c *Chain) Replay(ctx context.Context, each func(Block, *app.Snapshot)) error {
	return c.ReplayOn(ctx, store.NewMemory(), each)
}

// ReplayOn is like Replay, but stores the ledger in kv, which must be empty.
func (c *Chain) ReplayOn(ctx context.Context, kv store.KV, each func(Block, *app.Snapshot)) error {
	return c.execute(ctx, kv, func(b *Block, got *abci.ResponseFinalizeBlock, s *app.Snapshot) error {
		if got.String() != b.Agreed.String() {
			return fmt.Errorf("the response is\n%s\nbut the recorded one is\n%s", got, b.Agreed)
		}
		if each != nil {
			each(*b, s)
		}
		return nil
	})
}

// Save writes the chain to a directory, and fails if a chain of that name exists. Each block needs
// only the app hash in Agreed; Save computes the rest by executing the blocks. It omits a chain
// that does not reach the newest protocol version, since the others have their chains already.
func (c *Chain) Save(ctx context.Context, dir, name string) error {
	kv, version := store.NewMemory(), protocol.First
	err := c.execute(ctx, kv, func(b *Block, got *abci.ResponseFinalizeBlock, s *app.Snapshot) error {
		if !bytes.Equal(got.AppHash, b.Agreed.AppHash) {
			return fmt.Errorf("the app hash is %x, not %x", got.AppHash, b.Agreed.AppHash)
		}
		b.Agreed, version = got, s.Rules().Version()
		return nil
	})
	if err != nil || version != protocol.Newest {
		return err
	}
	path := filepath.Join(dir, strings.ReplaceAll(name, "/", "-")+".chain")
	f, err := os.OpenFile(path, os.O_WRONLY|os.O_CREATE|os.O_EXCL, 0o644)
	if err != nil {
		return err
	}
	return errors.Join(c.write(f), f.Close())
}

func (c *Chain) execute(
	ctx context.Context, kv store.KV,
	check func(*Block, *abci.ResponseFinalizeBlock, *app.Snapshot) error,
) (err error) {
	var last *tx.Committed
	a, err := app.New(app.Config{
		Domain: c.Domain, Founders: c.Founders, Store: kv, OnCommit: func(c *tx.Committed) { last = c },
	})
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, a.Drain()) }()
	if _, err := a.InitChain(ctx, c.Init); err != nil {
		return err
	}
	for i := range c.Blocks {
		b := &c.Blocks[i]
		res, err := a.FinalizeBlock(ctx, b.Request)
		if err == nil {
			_, err = a.Commit(ctx, &abci.RequestCommit{})
		}
		if err == nil {
			got := agreed(res)
			if !a.Snapshot().Rules().Has(legacy.UnmeteredBytes) {
				got.Events = []abci.Event{workOf(last)}
			}
			err = check(b, got, a.Snapshot())
		}
		if err != nil {
			return fmt.Errorf("block %d: %w", b.Request.Height, err)
		}
	}
	return nil
}

// workOf reports the metered work of a block. No hash covers it, but validators that count
// differently would disagree about the first block that reaches a budget.
func workOf(c *tx.Committed) abci.Event {
	return abci.Event{Type: "work", Attributes: []abci.EventAttribute{
		{Key: "transactions", Value: fmt.Sprint(c.TxWork)},
		{Key: "views", Value: fmt.Sprint(c.Work)},
		{Key: "backfills", Value: fmt.Sprint(c.FillRows)},
	}}
}

// agreed returns the part of a response that later headers depend on. It excludes error messages,
// which may change.
func agreed(res *abci.ResponseFinalizeBlock) *abci.ResponseFinalizeBlock {
	out := &abci.ResponseFinalizeBlock{
		AppHash: res.AppHash, ValidatorUpdates: res.ValidatorUpdates,
		ConsensusParamUpdates: res.ConsensusParamUpdates,
	}
	for _, r := range res.TxResults {
		out.TxResults = append(out.TxResults, &abci.ExecTxResult{
			Code: r.Code, Data: r.Data, GasWanted: r.GasWanted, GasUsed: r.GasUsed,
		})
	}
	return out
}
