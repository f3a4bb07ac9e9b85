package backup

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"

	"weir/app/sysunits"
	"weir/app/units"
	"weir/consensus"
	"weir/internal/atomicfile"
	"weir/node/home"
)

// tombstoneFile is the name of the tombstone in a directory of backups, a repository or a home.
const tombstoneFile = home.ErasureFile

// ErrPredatesErasure reports a backup whose last block is older than a known ERASE.
var ErrPredatesErasure = errors.New("the backup would bring erased rows back")

// tombstone records the latest known ERASE. Earlier ones do not matter, because a backup that
// predates one of them also predates the latest.
type tombstone struct {
	Erasure
	// Unseen is the last block that was pruned before a backup could search it.
	Unseen int64 `json:"unseen,omitempty"`
	// Network is the genesis hash. It is set in a home, which may be reused for another network.
	Network string `json:"network,omitempty"`
}

func (t *tombstone) add(list ...Erasure) {
	for _, e := range list {
		if e.Height > t.Height {
			t.Erasure = e
		}
	}
}

// check decides whether a backup that ends at a block may be restored.
func (t tombstone) check(last int64, allow bool) (warning string, err error) {
	switch {
	case t.Height > last && allow:
		return fmt.Sprintf("the backup ends at block %d, so it may have %v", last, t.Erasure), nil
	case t.Height > last:
		return "", fmt.Errorf("%w: it ends at block %d, so it may have %v. Use a later backup, or "+
			"--allow-erased if the node will fetch that block from its peers or you will erase them again",
			ErrPredatesErasure, last, t.Erasure)
	case t.Unseen > last:
		return fmt.Sprintf("blocks up to %d were pruned between backups, so this one may have rows that "+
			"were erased later from a relation that has since been dropped or has expired", t.Unseen), nil
	}
	return "", nil
}

// readTombstone returns the tombstone of a directory, which is zero if no erasure is known.
func readTombstone(dir string) (t tombstone, err error) {
	path := filepath.Join(dir, tombstoneFile)
	b, err := os.ReadFile(path)
	if errors.Is(err, fs.ErrNotExist) {
		return t, nil
	}
	if err == nil && json.Unmarshal(b, &t) != nil {
		err = fmt.Errorf("%s is %w: delete it to go on without knowing of erasures", path, ErrDamaged)
	}
	return t, err
}

func (t tombstone) write(dir string) error {
	b, err := json.Marshal(t)
	if err != nil {
		return err
	}
	return atomicfile.Write(filepath.Join(dir, tombstoneFile), b)
}

func networkOf(g *home.Genesis) string { return fmt.Sprintf("%x", g.Domain.GenesisHash) }

// NoteErasure records an ERASE in a home, outside its data directory, so that Restore knows of it
// even if no backup has followed. A later one stays, unless it is above the node's height top, as
// after a rollback.
func NoteErasure(dir string, g *home.Genesis, e Erasure, top int64) error {
	if old, _ := notedErasure(dir); e.Height <= old.Height && old.Height <= top {
		return nil
	}
	return tombstone{Erasure: e, Network: networkOf(g)}.write(dir)
}

// notedErasure returns what NoteErasure has recorded, or zero.
func notedErasure(dir string) (Erasure, error) {
	t, err := readTombstone(dir)
	if err != nil || t.Height == 0 {
		return Erasure{}, err
	}
	if g, err := home.ReadGenesis(dir); err != nil || networkOf(g) != t.Network {
		return Erasure{}, err
	}
	return t.Erasure, nil
}

// checkErasures is tombstone.check for a backup in a directory. known is an erasure that the caller
// knows of, or zero.
func checkErasures(dir string, height uint64, known Erasure, allow bool) (string, error) {
	t, err := readTombstone(dir)
	if err != nil {
		return "", err
	}
	if x, err := readIndex(dir); err == nil {
		t.add(x.Erasures...)
	}
	if t.add(known); t == (tombstone{}) {
		return "", nil
	}
	last, err := lastBlockIn(dir, height)
	if err != nil {
		return "", err
	}
	return t.check(last, allow)
}

// updateTombstone brings the tombstone of a directory up to date, before a backup is added to it.
func (x *export) updateTombstone(ctx context.Context, dir string) error {
	heights, err := Heights(dir)
	if err != nil || len(heights) == 0 {
		return err
	}
	old, err := readTombstone(dir)
	if err != nil {
		return err
	}
	since := int64(heights[len(heights)-1])
	if last, err := lastBlockIn(dir, uint64(since)); err == nil {
		since = last
	}
	t := old
	if err := x.findErasures(ctx, &t, since); err != nil || t == old {
		return err
	}
	return t.write(dir)
}

// findErasures adds to t what the checkpoint and the blocks above since record. The checkpoint
// forgets dropped relations, and blocks are pruned, so both are searched.
func (x *export) findErasures(ctx context.Context, t *tombstone, since int64) (err error) {
	private, err := x.privateErasures()
	if err != nil {
		return err
	}
	t.add(private...)
	if x.parts != nil {
		list, err := streamErasures(x.version, func(*sysunits.Erased) bool { return true })
		if err != nil {
			return err
		}
		cat, err := sysunits.ReadCatalog(x.version.Reader(units.System(units.KindCatalog)))
		if err != nil {
			return err
		}
		t.add(list...)
		for _, r := range cat.Relations {
			t.add(Erasure{r.ErasedHeight(), r.Name})
		}
	}
	chain, err := consensus.OpenStores(x.home)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, chain.Close()) }()
	for h := x.lastBlock(); h > max(since, t.Height, x.genesis.Initial-1); h-- {
		found, err := erasuresIn(chain, h)
		if err != nil { // a pruned or damaged block below the checkpoint must not prevent a backup
			t.Unseen = max(t.Unseen, h)
			break
		}
		if t.add(found...); ctx.Err() != nil {
			break
		}
	}
	return ctx.Err()
}
