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

// repairRounds limits how often Repair repeats its search, since one fault can hide another.
const repairRounds = 8

// Repair reads all the data of a stopped node, repairs whatever can be rebuilt from it, and reports
// each repair to out. It deletes nothing: damaged stores are moved to data/damaged.
//
// Errors: ErrRunning, ctx.Err(), I/O errors; any remaining damage, with its remedy.
func Repair(ctx context.Context, dir string, out io.Writer) error {
	for range repairRounds {
		found, err := FindDamage(ctx, dir, true)
		if err != nil || len(found) == 0 {
			return err
		}
		var left []error
		repaired := false
		for _, d := range found {
			if d.repair == nil {
				left = append(left, errors.New(d.String()))
			} else if err := d.repair(); err != nil { // another node may have the missing data
				remedy := fetchRemedy(dir)
				if d.Part == signingPart {
					remedy = home.SigningWay
				}
				left = append(left, fmt.Errorf("%s: %s; cannot repair it: %w. %s", d.Part, d.What, err, remedy))
			} else {
				repaired = true
				fmt.Fprintf(out, "repaired %s: %s\n", d.Part, term.Printable(d.What))
			}
		}
		if len(left) > 0 && !repaired {
			return errors.Join(left...)
		}
	}
	return fmt.Errorf("%s: new damage appears after each repair: check the disk", dir)
}

// quarantine moves a file or directory from a home's data directory into data/damaged.
func quarantine(dir, name string) error {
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

// reconcile moves CometBFT's state and the ledger back to match the stored blocks.
func reconcile(dir string) error {
	chain, err := consensus.OpenStores(dir)
	if err != nil {
		return home.Running(dir, err)
	}
	height, err := chain.Reconcile(dir)
	if err := errors.Join(err, chain.Close()); err != nil {
		return err
	}
	return rewindLedger(dir, height)
}

// rewindLedger moves the ledger back to its newest checkpoint at or below height. If there is none,
// it resets the ledger, which requires all blocks.
func rewindLedger(dir string, height int64) (err error) {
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
	return resetLedger(dir)
}

// resetLedger quarantines the ledger, so that the next start replays all blocks.
func resetLedger(dir string) error {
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
	return quarantine(dir, home.StoreName+".db")
}

// forgetBlocks marks the blocks up to height as pruned.
func forgetBlocks(dir string, height int64) error {
	chain, err := consensus.OpenStores(dir)
	if err != nil {
		return home.Running(dir, err)
	}
	return errors.Join(chain.ForgetBlocks(height), chain.Close())
}
