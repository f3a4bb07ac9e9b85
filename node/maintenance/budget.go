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

// ReadsMin is the number of random reads per second that a disk must sustain if operator state does
// not fit in memory.
const ReadsMin = 5000

const (
	readTime   = 100 * time.Millisecond
	readFiles  = 64       // maximum number of the store's files to sample
	readSample = 16 << 20 // bytes; for a smaller store, a temporary file of this size is read
)

// examineMemory reports the memory budget for operator state, and checks that the machine can
// provide it.
func examineMemory(dir string) (string, error) {
	c, err := config.Load(dir)
	if err != nil {
		return "not checked: weir.toml is invalid", nil
	}
	return assessMemory(c.Ledger, config.Available())
}

func assessMemory(c config.Ledger, available int64) (string, error) {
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

// examineReads measures the rate of random reads, at the concurrency that a step of the views uses.
func examineReads(dir string) (detail string, err error) {
	c, err := config.Load(dir)
	if err != nil {
		return "not checked: weir.toml is invalid", nil
	}
	paths, stored := tables(dir)
	if stored < readSample {
		f, failed := os.CreateTemp(home.Data(dir), "doctor")
		if failed != nil {
			return "", failed
		}
		defer func() { err = errors.Join(err, f.Close(), os.Remove(f.Name())) }()
		// Write random bytes, because some disks do not store zeros.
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
		return "unknown: reads cannot bypass the operating system's cache", nil
	}
	if err != nil {
		return "", err
	}
	return assessReads(rate, c.Ledger, stored)
}

// tableExtensions are the file extensions of the sorted tables of Pebble and goleveldb.
var tableExtensions = []string{".sst", ".ldb"}

// tables returns a random sample of the store's larger table files, and the total size of all of
// them.
func tables(dir string) (some []string, bytes int64) {
	db := filepath.Join(home.Data(dir), home.StoreName+".db")
	entries, _ := os.ReadDir(db) // store errors are reported by another check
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

// assessReads evaluates a measured read rate. A slow disk is harmless while all operator state is
// in memory. That cannot be determined from the store of a running node, so a slow disk counts as a
// problem only if the operator has set a budget and the store has outgrown it.
func assessReads(rate int, c config.Ledger, stored int64) (string, error) {
	text := fmt.Sprintf("%d random reads of %d KiB a second", rate, uncached.ReadBytes>>10)
	switch {
	case rate >= ReadsMin:
		return text, nil
	case c.StateMiB > 0 && stored > int64(c.StateMiB)<<20:
		return "", fmt.Errorf("%s, but state beyond ledger.state_mib needs %d: raise state_mib, or "+
			"use a faster disk", text, ReadsMin)
	}
	return fmt.Sprintf("%s: enough while the state of views fits into memory; beyond, it needs %d",
		text, ReadsMin), nil
}
