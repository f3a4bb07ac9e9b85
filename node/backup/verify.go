package backup

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"

	"weir/app"
	"weir/consensus"
	"weir/ledger/store"
	"weir/node/home"
)

// VerifyOptions say what Verify does.
type VerifyOptions struct {
	Backup        *Fetched
	Scratch       string // an empty or missing directory, which the caller removes
	Progress      func(total, done uint64)
	BlockProgress func(done, total uint64)
}

// Verify restores a backup into a home without keys, and executes its blocks as a starting node
// would. Each must produce the app hash that the backup has for it.
func Verify(ctx context.Context, o VerifyOptions) (*Result, error) {
	genesis, err := os.ReadFile(filepath.Join(o.Backup.Dir, genesisFile))
	if err != nil {
		return nil, err
	}
	for name, b := range map[string][]byte{
		"config/" + genesisFile: genesis, "config/config.toml": nil, dataDir + "/" + signState: nil,
	} {
		if err := write(filepath.Join(o.Scratch, name), b); err != nil {
			return nil, err
		}
	}
	res, err := o.Backup.Restore(ctx,
		RestoreOptions{Home: o.Scratch, AllowErased: true, Progress: o.Progress})
	if err != nil {
		return nil, err
	}
	return res, o.replay(ctx)
}

func (o *VerifyOptions) replay(ctx context.Context) (err error) {
	gen, err := home.ReadGenesis(o.Scratch)
	if err != nil {
		return err
	}
	chain, err := consensus.OpenStores(o.Scratch)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, chain.Close()) }()
	kv, err := store.Open(store.Detected, storeName, home.Data(o.Scratch), store.Options{})
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, kv.Close()) }()
	machine, err := newMachine(gen, kv)
	if err != nil {
		return fmt.Errorf("the restored state cannot be opened: %w", err)
	}
	defer func() { err = errors.Join(err, machine.Drain()) }()
	if o.Backup.Height == 0 {
		request, err := consensus.Genesis(o.Scratch)
		if err == nil {
			_, err = machine.InitChain(ctx, request)
		}
		if err != nil {
			return err
		}
	}
	first := max(int64(o.Backup.Height)+1, gen.Initial)
	for h := first; h <= o.Backup.LastBlock && ctx.Err() == nil; h++ {
		if err := replayBlock(ctx, machine, chain, h); err != nil {
			return fmt.Errorf("executing block %d of the backup: %w", h, err)
		}
		if o.BlockProgress != nil {
			o.BlockProgress(uint64(h-first+1), uint64(o.Backup.LastBlock-first+1))
		}
	}
	return ctx.Err()
}

func replayBlock(
	ctx context.Context, machine *app.App, chain *consensus.Stores, height int64,
) error {
	request, err := chain.Request(height)
	if err != nil {
		return err
	}
	want, _, err := chain.Agreed(height)
	if err != nil {
		return err
	}
	res, err := machine.FinalizeBlock(ctx, request)
	if err == nil {
		_, err = machine.Commit(ctx, nil)
	}
	if err == nil && !bytes.Equal(res.AppHash, want) {
		err = fmt.Errorf("the app hash is %x, but the network had %x", res.AppHash, want)
	}
	return err
}
