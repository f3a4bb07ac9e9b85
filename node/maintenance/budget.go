package maintenance

import (
	"crypto/rand"
	"errors"
	"fmt"
	"io"
	mathrand "math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"time"

	"weir/internal/uncached"
	"weir/ledger/layout"
	"weir/node/config"
	"weir/node/home"
)

// ReadsMin is how many random reads a second a disk must make for state that is not in memory.
const ReadsMin = 5000

const (
	readTime   = 100 * time.Millisecond
	readFiles  = 64       // of the store, at most
	readSample = 16 << 20 // bytes; in place of a smaller store a file of this size is read
)

// examineMemory says what the state of views may take, and whether the machine has that.
func examineMemory(dir string) (string, error) {
	c, err := config.Load(dir)
	if err != nil {
		return "not checked: weir.toml is wrong", nil
	}
	return judgeMemory(c.Ledger, config.Available())
}

func judgeMemory(c config.Ledger, available int64) (string, error) {
	if err := config.CheckMemory(c, available); err != nil {
		return "", err
	}
	budget := config.StateBytes(c, available) >> 20
	switch {
	case budget == 0:
		return "unknown, so the state of views has no limit: set ledger.state_mib", nil
	case available == config.Unknown:
		return fmt.Sprintf("unknown; %d MiB for the state of views", budget), nil
	}
	return fmt.Sprintf("%d MiB, of which %d for the state of views and %d for the page cache",
		available>>20, budget, c.CacheMiB), nil
}

// examineReads measures random reads, as many at once as a step makes.
func examineReads(dir string) (detail string, err error) {
	c, err := config.Load(dir)
	if err != nil {
		return "not checked: weir.toml is wrong", nil
	}
	paths, stored := tables(dir)
	if stored < readSample {
		f, failed := os.CreateTemp(home.Data(dir), "doctor")
		if failed != nil {
			return "", failed
		}
		defer func() { err = errors.Join(err, f.Close(), os.Remove(f.Name())) }()
		// Random bytes: some disks do not store zeros.
		if _, err := io.CopyN(f, rand.Reader, readSample); err != nil {
			return "", err
		}
		if err := f.Sync(); err != nil {
			return "", err
		}
		paths = []string{f.Name()}
	}
	rate, err := uncached.Rate(paths, layout.Readers, readTime)
	if errors.Is(err, errors.ErrUnsupported) || errors.Is(err, uncached.ErrEmpty) {
		return "unknown: nothing can be read past the cache of the system", nil
	}
	if err != nil {
		return "", err
	}
	return judgeReads(rate, c.Ledger, stored)
}

// tableExtensions are those of the sorted tables of Pebble and of goleveldb.
var tableExtensions = []string{".sst", ".ldb"}

// tables returns some tables of the store that are worth reading, and the bytes of all.
func tables(dir string) (some []string, bytes int64) {
	db := filepath.Join(home.Data(dir), home.StoreName+".db")
	entries, _ := os.ReadDir(db) // what is wrong with the store is another finding
	for _, i := range mathrand.Perm(len(entries)) {
		info, err := entries[i].Info()
		if err != nil || !slices.Contains(tableExtensions, filepath.Ext(info.Name())) {
			continue
		}
		if bytes += info.Size(); len(some) < readFiles && info.Size() >= readSample/readFiles {
			some = append(some, filepath.Join(db, info.Name()))
		}
	}
	return some, bytes
}

// judgeReads: a slow disk does no harm while all state is in memory. The store of a running node
// cannot be asked for that, so it is a fault only where the operator has set a budget and the store
// has outgrown it.
func judgeReads(rate int, c config.Ledger, stored int64) (string, error) {
	text := fmt.Sprintf("%d random reads of %d KiB a second", rate, uncached.ReadBytes>>10)
	switch {
	case rate >= ReadsMin:
		return text, nil
	case c.StateMiB > 0 && stored > int64(c.StateMiB)<<20:
		return "", fmt.Errorf("%s, but state beyond ledger.state_mib needs %d: raise state_mib, or "+
			"take a faster disk", text, ReadsMin)
	}
	return fmt.Sprintf("%s: enough while the state of views fits into memory; beyond, it needs %d",
		text, ReadsMin), nil
}
