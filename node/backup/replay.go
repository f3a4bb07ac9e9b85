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
	"weir/ledger/snapshot"
	"weir/ledger/store"
	"weir/node/config"
	"weir/node/home"
)

// Latest is the newest backup in a directory, with verified blocks.
type Latest struct {
	*consensus.Tail
	Genesis  []byte
	dir      string
	manifest *snapshot.Manifest
}

// ReadLatest reads the newest backup in a directory, except for its parts.
func ReadLatest(dir string) (*Latest, error) {
	m, state, err := (&RestoreOptions{From: dir}).choose()
	if err != nil {
		return nil, err
	}
	l := &Latest{dir: dir, manifest: m}
	if l.Genesis, err = os.ReadFile(filepath.Join(dir, genesisFile)); err != nil {
		return nil, err
	}
	changes, err := loadValidators(dir, m.Height)
	if err != nil {
		return nil, err
	}
	if l.Tail, err = consensus.ReadTail(l.Genesis, state, changes); err != nil {
		return nil, fmt.Errorf("%s: %w", heightPath(dir, m.Height, consensusExt), err)
	}
	if m.Height > 0 && (l.Height-int64(len(l.Blocks)) != int64(m.Height) ||
		len(l.Blocks) > 0 && !bytes.Equal(l.Blocks[0].Header.AppHash, m.AppHash[:])) {
		return nil, fmt.Errorf("the state of height %d is not the one that the validators signed",
			m.Height)
	}
	return l, nil
}

// Replay restores the backup into the empty directory scratch and executes all its blocks. The
// caller must close the application. progress counts the restored bytes, and may be nil.
func (l *Latest) Replay(
	ctx context.Context, scratch string, progress func(total, done uint64),
) (_ *app.App, err error) {
	data := filepath.Join(scratch, stagingDir)
	err = errors.Join(write(filepath.Join(scratch, "config", genesisFile), l.Genesis),
		os.Mkdir(data, 0o700))
	if err != nil {
		return nil, err
	}
	genesis, err := home.ReadGenesis(scratch)
	if err != nil {
		return nil, err
	}
	o := RestoreOptions{From: l.dir, Home: scratch, Progress: progress}
	if _, err := o.build(ctx, l.manifest, store.BackendPebble); err != nil {
		return nil, err
	}
	kv, err := store.Open(store.BackendPebble, storeName, data, store.Options{})
	if err != nil {
		return nil, err
	}
	machine, err := app.New(app.Config{
		Domain: genesis.Domain, Founders: genesis.Founders, Store: kv, CacheBytes: auditCache,
		Each: home.Each, StateBytes: config.StateBytes(config.DefaultLedger(), config.Available()),
	})
	if err != nil {
		return nil, errors.Join(err, kv.Close())
	}
	if err := l.executeBlocks(ctx, machine); err != nil {
		return nil, errors.Join(err, machine.Close())
	}
	return machine, nil
}

func (l *Latest) executeBlocks(ctx context.Context, machine *app.App) (err error) {
	if l.manifest.Height == 0 {
		_, err = machine.InitChain(ctx, l.Init)
	}
	for i := 0; err == nil && i < len(l.Blocks); i++ {
		if i+1 < len(l.Blocks) {
			err = errors.Join(execute(ctx, machine, l.Blocks[i], l.Blocks[i+1]), ctx.Err())
		} else if _, err = machine.FinalizeBlock(ctx, l.Blocks[i].Request); err == nil {
			_, err = machine.Commit(ctx, nil) // no header signs the outcome of the last block
		}
	}
	return err
}
