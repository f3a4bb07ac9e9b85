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
	"weir/node/home"
)

// Verified is a backup whose blocks and manifest have been verified.
type Verified struct {
	*consensus.Tail
	Genesis  []byte
	dir      string
	manifest *snapshot.Manifest
}

// Read reads and verifies the backup, except for its parts.
func (f *Fetched) Read() (*Verified, error) {
	dir := f.Dir
	m, state, err := (&RestoreOptions{From: dir, Height: f.Height, exact: true}).choose()
	if err != nil {
		return nil, err
	}
	v := &Verified{dir: dir, manifest: m}
	if v.Genesis, err = os.ReadFile(filepath.Join(dir, genesisFile)); err != nil {
		return nil, err
	}
	changes, err := loadValidators(dir, m.Height)
	if err != nil {
		return nil, err
	}
	if v.Tail, err = consensus.ReadTail(v.Genesis, state, changes); err != nil {
		return nil, fmt.Errorf("%s: %w", heightPath(dir, m.Height, consensusExt), err)
	}
	if m.Height > 0 && (v.Height-int64(len(v.Blocks)) != int64(m.Height) ||
		len(v.Blocks) > 0 && !bytes.Equal(v.Blocks[0].Header.AppHash, m.AppHash[:])) {
		return nil, fmt.Errorf("the state of height %d is not the one that the validators signed",
			m.Height)
	}
	return v, nil
}

// CheckErasures returns ErrPredatesErasure if a home has executed an ERASE that the backup lacks.
func (v *Verified) CheckErasures(home string) error {
	noted, err := notedErasure(home)
	if err == nil {
		_, err = checkErasures(v.dir, v.manifest.Height, noted, false)
	}
	return err
}

// Replay restores the backup into the empty directory scratch and executes all its blocks. The
// caller must close the application. progress counts the restored bytes, and may be nil.
func (v *Verified) Replay(
	ctx context.Context, scratch string, progress func(total, done uint64),
) (_ *app.App, err error) {
	data := filepath.Join(scratch, stagingDir)
	err = errors.Join(write(filepath.Join(scratch, "config", genesisFile), v.Genesis),
		os.Mkdir(data, 0o700))
	if err != nil {
		return nil, err
	}
	genesis, err := home.ReadGenesis(scratch)
	if err != nil {
		return nil, err
	}
	o := RestoreOptions{From: v.dir, Home: scratch, Progress: progress}
	if _, err := o.build(ctx, v.manifest, store.BackendPebble); err != nil {
		return nil, err
	}
	kv, err := store.Open(store.BackendPebble, storeName, data, store.Options{})
	if err != nil {
		return nil, err
	}
	machine, err := newMachine(genesis, kv)
	if err != nil {
		return nil, errors.Join(err, kv.Close())
	}
	if err := v.executeBlocks(ctx, machine); err != nil {
		return nil, errors.Join(err, machine.Close())
	}
	return machine, nil
}

func (v *Verified) executeBlocks(ctx context.Context, machine *app.App) (err error) {
	if v.manifest.Height == 0 {
		_, err = machine.InitChain(ctx, v.Init)
	}
	for i := 0; err == nil && i < len(v.Blocks); i++ {
		if i+1 < len(v.Blocks) {
			err = errors.Join(execute(ctx, machine, v.Blocks[i], v.Blocks[i+1]), ctx.Err())
		} else if _, err = machine.FinalizeBlock(ctx, v.Blocks[i].Request); err == nil {
			_, err = machine.Commit(ctx, nil) // no header signs the outcome of the last block
		}
	}
	return err
}
