package maintenance

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"weir/consensus"
	"weir/ledger/store"
	"weir/node/config"
	"weir/node/home"
)

// Finding is the result of one check of weir doctor.
type Finding struct {
	Name   string `json:"name"`
	OK     bool   `json:"ok"`
	Detail string `json:"detail"`
}

// Thresholds of Examine.
const (
	SyncMax   = 100 * time.Millisecond // for a synced 4 KiB write; a block needs several
	FreeMin   = 1 << 30                // bytes of free disk space
	syncTries = 11

	FormerDataMax = 7 * 24 * time.Hour // age of data.before-restore or data.CHAIN
)

// Examine checks a node's configuration, keys, genesis file, memory and disk, and that its stores
// are consistent. It changes nothing. It also works on a running node, but then skips the stores.
func Examine(dir string) []Finding {
	checks := []struct {
		name string
		run  func(dir string) (string, error)
	}{
		{"weir.toml", examineConfig},
		{"config.toml and keys", examineKeys},
		{"genesis.json", examineGenesis},
		{"memory", examineMemory},
		{"disk sync", examineSync},
		{"disk reads", examineReads},
		{"disk space", examineSpace},
		{"stores", examineStores},
	}
	var out []Finding
	for _, c := range checks {
		detail, err := c.run(dir)
		if err != nil {
			detail = err.Error()
		}
		out = append(out, Finding{c.name, err == nil, detail})
		if errors.Is(err, config.ErrNoHome) {
			break // the other checks would report the same
		}
	}
	return append(out, examineFormerData(dir)...)
}

// examineFormerData reports the directories into which a restore or a recovery has moved the node's
// data. They are the way back from a mistake at first, but no ERASE reaches them.
func examineFormerData(dir string) (out []Finding) {
	entries, _ := os.ReadDir(dir) // the other checks report a home that cannot be read
	for _, e := range entries {
		info, err := e.Info()
		if err == nil && e.IsDir() && strings.HasPrefix(e.Name(), filepath.Base(home.Data(dir))+".") {
			out = append(out, Finding{
				"former data", time.Since(info.ModTime()) <= FormerDataMax,
				e.Name() + " keeps rows that are erased later: delete it once this node has a backup",
			})
		}
	}
	return out
}

func examineConfig(dir string) (string, error) {
	c, err := config.Load(dir)
	if err != nil {
		return "", err
	}
	return fmt.Sprintf("node %s, %d heights of history, %d MiB of page cache", c.Name,
		c.Ledger.HistoryBlocks, c.Ledger.CacheMiB), nil
}

func examineKeys(dir string) (string, error) {
	text, err := consensus.CheckHome(dir)
	if errors.Is(err, consensus.ErrSections) {
		err = fmt.Errorf("%w. %s", err, configRemedy)
	}
	return text, err
}

func examineGenesis(dir string) (string, error) {
	g, err := home.ReadGenesis(dir)
	if err != nil {
		return "", err
	}
	if _, err := consensus.Genesis(dir); err != nil {
		return "", err
	}
	return fmt.Sprintf("chain %s, hash %x", g.Domain.ChainID, g.Domain.GenesisHash), nil
}

// examineSync measures the median latency of a small synced write.
func examineSync(dir string) (detail string, err error) {
	f, err := os.CreateTemp(home.Data(dir), "doctor")
	if err != nil {
		return "", err
	}
	defer func() { err = errors.Join(err, f.Close(), os.Remove(f.Name())) }()
	times := make([]time.Duration, syncTries)
	for i := range times {
		begin := time.Now()
		if _, err := f.Write(make([]byte, 4096)); err != nil {
			return "", err
		}
		if err := f.Sync(); err != nil {
			return "", err
		}
		times[i] = time.Since(begin)
	}
	slices.Sort(times)
	median := times[syncTries/2].Round(10 * time.Microsecond)
	if median > SyncMax {
		return "", fmt.Errorf("a synced write takes %v, more than %v: the disk is too slow", median,
			SyncMax)
	}
	return fmt.Sprintf(
		"a synced write takes %v (less than 0.1 ms may mean that the disk ignores syncs)", median), nil
}

func examineSpace(dir string) (string, error) {
	free, err := FreeBytes(home.Data(dir))
	if errors.Is(err, errors.ErrUnsupported) {
		return "unknown: this system does not report it", nil
	}
	if err != nil {
		return "", err
	}
	if free < FreeMin {
		return "", fmt.Errorf("%d MiB are free, but %d are needed", free>>20, uint64(FreeMin)>>20)
	}
	return fmt.Sprintf("%d MiB are free", free>>20), nil
}

// examineStores searches the data of a stopped node for damage.
func examineStores(dir string) (detail string, err error) {
	if _, err := os.Stat(filepath.Join(home.Data(dir), home.StoreName+".db")); err != nil {
		return "the node has not run yet", nil
	}
	if c, err := config.Load(dir); err == nil { // examineConfig reports an invalid file
		if err := home.CheckBackend(dir, store.Backend(c.Storage.Backend)); err != nil {
			return "", err
		}
	}
	found, err := FindDamage(context.Background(), dir, false)
	if errors.Is(err, home.ErrRunning) {
		return "not checked: the node is running", nil
	}
	for _, d := range found {
		err = errors.Join(err, errors.New(d.String()))
	}
	if err != nil {
		return "", err
	}
	newest, err := newestCheckpoint(dir)
	if err != nil {
		return "", err
	}
	chain, err := consensus.OpenStores(dir)
	if err != nil {
		return "", err
	}
	defer func() { err = errors.Join(err, chain.Close()) }()
	return fmt.Sprintf("checkpoint %d, blocks %d to %d; the next start executes %d of them", newest,
		chain.Base(), chain.Height(), chain.Height()-newest), nil
}
