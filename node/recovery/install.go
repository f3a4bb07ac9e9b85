package recovery

import (
	"bytes"
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"

	"weir/app"
	"weir/client/verify/comet"
	"weir/consensus"
	"weir/internal/atomicfile"
	"weir/ledger"
	"weir/ledger/store"
	"weir/node/backup"
	"weir/node/config"
	"weir/node/home"
	"weir/node/setup"
)

// target is a stopped home that may receive a successor network.
type target struct {
	dir     string
	backend store.Backend
	genesis *home.Genesis // nil in a new home
}

// openTarget checks that a home loses nothing to a successor.
func openTarget(o Options, last *backup.Verified, n *setup.Network) (*target, error) {
	if _, err := n.OwnerOf(o.Home); err != nil {
		return nil, err
	}
	c, err := config.Load(o.Home)
	if err != nil {
		return nil, err
	}
	if err := last.CheckErasures(o.Home); err != nil && !o.AllowErased {
		return nil, err
	}
	t := &target{dir: o.Home, backend: store.Backend(c.Storage.Backend)}
	if kept := t.dataOf(n.ChainID); exists(kept) {
		return nil, fmt.Errorf("%s has run this successor before, and could sign its blocks twice: "+
			"rename %s to data, and move its genesis.json to config", t.dir, kept)
	}
	if t.genesis, err = home.ReadGenesis(t.dir); errors.Is(err, fs.ErrNotExist) {
		return t, nil
	} else if err != nil {
		return nil, err
	}
	if exists(filepath.Join(home.Data(t.dir), home.StoreName+".db")) {
		if err := store.CheckUnlocked(home.StoreName, home.Data(t.dir)); err != nil {
			return nil, home.Running(t.dir, err)
		}
	}
	g, err := comet.ParseGenesis(t.genesis.File)
	if err != nil {
		return nil, err
	}
	old := comet.Hash(sha256.Sum256(last.Genesis))
	switch {
	case g.Hash != old && (g.Predecessor == nil || g.Predecessor.Genesis.Hash != old):
		return nil, fmt.Errorf("the backup is of chain %s, but %s belongs to %s", last.Init.ChainId,
			t.dir, g.ChainID)
	case o.Replace || g.ChainID == n.ChainID:
		return t, nil
	case g.Hash != old:
		return nil, fmt.Errorf("%s already belongs to another successor of this chain, with the "+
			"fingerprint %s. Agree on one with all organisations; --replace gives that one up", t.dir,
			setup.Fingerprint(t.genesis.File))
	}
	if err := t.checkBlocks(last); err != nil {
		return nil, fmt.Errorf("%w. Back up this node while it runs, or give up its data with --replace",
			err)
	}
	return t, nil
}

// checkBlocks returns an error if the home has a block that the backup lacks.
func (t *target) checkBlocks(last *backup.Verified) (err error) {
	if !t.hasRun() {
		return nil
	}
	chain, err := consensus.OpenStores(t.dir)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, chain.Close()) }()
	if chain.Height() > last.Height {
		return fmt.Errorf("the backup ends at block %d, but %s has blocks up to %d, whose writes would "+
			"be lost", last.Height, t.dir, chain.Height())
	}
	if h, err := chain.Header(last.Height); err == nil && !bytes.Equal(h.Hash(), last.Hash) {
		return fmt.Errorf("the backup and %s have different blocks at height %d", t.dir, last.Height)
	}
	return nil
}

func (t *target) hasRun() bool { return exists(filepath.Join(home.Data(t.dir), "blockstore.db")) }

// dataOf returns the directory in which the home keeps its data of a former chain.
func (t *target) dataOf(chainID string) string {
	return filepath.Join(t.dir, "data."+filepath.Base(chainID))
}

func exists(path string) bool {
	_, err := os.Stat(path)
	return !errors.Is(err, fs.ErrNotExist)
}

// scratch creates an empty directory on the home's volume, or a temporary one if t is nil.
func (t *target) scratch() (string, error) {
	if t == nil {
		return os.MkdirTemp("", "weir-found")
	}
	dir := filepath.Join(t.dir, "recovering")
	return dir, errors.Join(os.RemoveAll(dir), os.Mkdir(dir, 0o700))
}

// install replaces the home's data and then its genesis file. A node refuses to start between the
// two, and an interrupted installation can be repeated.
func (t *target) install(
	ctx context.Context, l *ledger.Ledger, scratch string, r *Result,
) (err error) {
	if t.genesis == nil || t.genesis.Domain.ChainID != r.Network.ChainID {
		staging := filepath.Join(scratch, "data")
		if err := copyCheckpoint(ctx, l, staging, t.backend); err != nil {
			return fmt.Errorf("copy the recovered state: %w", err)
		}
		// Votes sign the chain id, so no earlier one can conflict with those for the successor.
		err := atomicfile.Write(filepath.Join(staging, "priv_validator_state.json"),
			[]byte(`{"height":"0","round":0,"step":0}`))
		if err != nil {
			return err
		}
		// The proof of possession signs the chain id too.
		if err := os.RemoveAll(filepath.Join(t.dir, setup.ProofFile)); err != nil {
			return err
		}
		if r.OldData, err = t.retireData(); err != nil {
			return fmt.Errorf("move the old data: %w", err)
		}
		if err := os.Rename(staging, home.Data(t.dir)); err != nil {
			return err
		}
	}
	if t.genesis == nil {
		r.Own, err = r.Network.Install(t.dir)
	} else { // the certificates in the organisations' files may have been replaced since
		r.Own, err = r.Network.InstallGenesis(t.dir)
	}
	return err
}

// retireData moves the home's data out of the way, with their genesis file, and returns where they
// are. It deletes a directory with which no node has run.
func (t *target) retireData() (string, error) {
	data := home.Data(t.dir)
	if !t.hasRun() && !exists(filepath.Join(data, "cs.wal")) {
		return "", os.RemoveAll(data)
	}
	if t.genesis == nil {
		return "", fmt.Errorf("%s has blocks, but the home has no genesis file", data)
	}
	if err := atomicfile.Write(filepath.Join(data, "genesis.json"), t.genesis.File); err != nil {
		return "", err
	}
	kept := t.dataOf(t.genesis.Domain.ChainID)
	return kept, os.Rename(data, kept)
}

// copyCheckpoint creates a ledger with only the last checkpoint of another one. The earlier ones
// belong to the predecessor, so a node must not fall back on them.
func copyCheckpoint(
	ctx context.Context, from *ledger.Ledger, dir string, backend store.Backend,
) (err error) {
	x, err := from.Exporter().Snapshot()
	if err != nil {
		return err
	}
	defer x.Release()
	if err := os.Mkdir(dir, 0o700); err != nil {
		return err
	}
	kv, err := store.Open(backend, home.StoreName, dir, store.Options{})
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, kv.Close()) }()
	to, err := ledger.Open(kv, ledger.Options{})
	if err != nil {
		return err
	}
	r, err := to.Restore(x.Manifest, &app.Leaves{})
	if err != nil {
		return err
	}
	for i, ok := r.Next(); ok; i, ok = r.Next() {
		part, err := x.Part(i)
		if err == nil {
			err = errors.Join(r.Add(part), ctx.Err())
		}
		if err != nil {
			return err
		}
	}
	return r.Finish()
}
