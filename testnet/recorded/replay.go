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
	"weir/ledger/store"
)

// Replay executes the chain, and fails at the first block that comes out differently. each, if set,
// sees the state after every block.
func (c *Chain) Replay(ctx context.Context, each func(Block, *app.Snapshot)) error {
	return c.ReplayOn(ctx, store.NewMemory(), each)
}

// ReplayOn is Replay with the ledger in kv, which must be empty.
func (c *Chain) ReplayOn(ctx context.Context, kv store.KV, each func(Block, *app.Snapshot)) error {
	return c.execute(ctx, kv, func(b *Block, got *abci.ResponseFinalizeBlock, s *app.Snapshot) error {
		if got.String() != b.Agreed.String() {
			return fmt.Errorf("it gives\n%s\nbut was recorded with\n%s", got, b.Agreed)
		}
		if each != nil {
			each(*b, s)
		}
		return nil
	})
}

// Keep writes a chain into a folder, unless one of its name is there. Its blocks need no more than
// the app hash in Agreed: the rest is found by executing them.
func (c *Chain) Keep(ctx context.Context, dir, name string) error {
	kv := store.NewMemory()
	err := c.execute(ctx, kv, func(b *Block, got *abci.ResponseFinalizeBlock, _ *app.Snapshot) error {
		if !bytes.Equal(got.AppHash, b.Agreed.AppHash) {
			return fmt.Errorf("it gives the app hash %x, not %x", got.AppHash, b.Agreed.AppHash)
		}
		b.Agreed = got
		return nil
	})
	if err != nil {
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
	judge func(*Block, *abci.ResponseFinalizeBlock, *app.Snapshot) error,
) (err error) {
	a, err := app.New(app.Config{Domain: c.Domain, Founders: c.Founders, Store: kv})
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
			err = judge(b, agreed(res), a.Snapshot())
		}
		if err != nil {
			return fmt.Errorf("block %d: %w", b.Request.Height, err)
		}
	}
	return nil
}

// agreed is the part of a response that later headers depend on. Messages may change.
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
