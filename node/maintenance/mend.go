package maintenance

import (
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"

	"weir/consensus"
	"weir/internal/term"
	"weir/ledger"
	"weir/ledger/store"
	"weir/node/home"
)

// mendRounds bounds how often Mend looks again: one damage may hide another.
const mendRounds = 8

// Mend reads all data of a stopped node and mends what can be mended from it, and says so. Nothing
// is deleted: damaged stores are put aside, into data/damaged.
//
// Errors: ErrRunning, that of ctx, those of the disk; what is left, with the way back.
func Mend(ctx context.Context, dir string, out io.Writer) error {
	for range mendRounds {
		found, err := Damages(ctx, dir, true)
		if err != nil || len(found) == 0 {
			return err
		}
		var left []error
		mended := false
		for _, d := range found {
			if d.mend == nil {
				left = append(left, errors.New(d.String()))
			} else if err := d.mend(); err != nil { // others may have what is missing here
				way := fetchWay(dir)
				if d.Part == signingPart {
					way = home.SigningWay
				}
				left = append(left, fmt.Errorf("%s: %s; cannot repair it: %w. %s", d.Part, d.What, err, way))
			} else {
				mended = true
				fmt.Fprintf(out, "repaired %s: %s\n", d.Part, term.Printable(d.What))
			}
		}
		if len(left) > 0 && !mended {
			return errors.Join(left...)
		}
	}
	return fmt.Errorf("%s: new damage appears after each repair: check the disk", dir)
}

// aside moves a file or folder of a home's data into data/damaged.
func aside(dir, name string) error {
	from, folder := filepath.Join(home.Data(dir), name), filepath.Join(home.Data(dir), "damaged")
	if err := os.MkdirAll(folder, 0o700); err != nil {
		return err
	}
	for i := 1; ; i++ {
		to := filepath.Join(folder, fmt.Sprintf("%s.%d", name, i))
		if _, err := os.Lstat(to); err == nil {
			continue
		}
		err := os.Rename(from, to)
		if errors.Is(err, fs.ErrNotExist) {
			return nil
		}
		return err
	}
}

// refit brings CometBFT's state and the ledger back to the stored blocks.
func refit(dir string) error {
	chain, err := consensus.OpenStores(dir)
	if err != nil {
		return home.Running(dir, err)
	}
	height, err := chain.Reconcile(dir)
	if err := errors.Join(err, chain.Close()); err != nil {
		return err
	}
	return moveLedger(dir, height)
}

// moveLedger moves the ledger to its newest checkpoint up to a height. If there is none, it begins
// anew, for which all blocks have to be here.
func moveLedger(dir string, height int64) (err error) {
	newest, err := newestCheckpoint(dir)
	if err != nil || newest <= height {
		return err
	}
	kv, err := home.OpenStore(dir, store.Options{})
	if err != nil {
		return err
	}
	heights, err := ledger.Checkpoints(kv)
	if err == nil && len(heights) > 0 && int64(heights[0]) <= height {
		_, err = ledger.Open(kv, ledger.Options{
			Below: uint64(height) + 1, Window: ^uint64(0), CacheBytes: toolCache,
		})
		return errors.Join(err, kv.Close())
	}
	if err := errors.Join(err, kv.Close()); err != nil {
		return err
	}
	return beginLedger(dir)
}

// beginLedger puts the ledger aside, so that the next start executes all blocks.
func beginLedger(dir string) error {
	g, err := home.ReadGenesis(dir)
	if err != nil {
		return err
	}
	chain, err := consensus.OpenStores(dir)
	if err != nil {
		return home.Running(dir, err)
	}
	base := chain.Base()
	if err := chain.Close(); err != nil {
		return err
	}
	if base > g.Initial {
		return fmt.Errorf("the blocks below %d are needed to build it again, but are pruned", base)
	}
	return aside(dir, home.StoreName+".db")
}

// forget makes the blocks up to a height pruned ones.
func forget(dir string, height int64) error {
	chain, err := consensus.OpenStores(dir)
	if err != nil {
		return home.Running(dir, err)
	}
	return errors.Join(chain.ForgetBlocks(height), chain.Close())
}
