package consensus

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"

	cfg "github.com/cometbft/cometbft/config"
	sm "github.com/cometbft/cometbft/state"
	blocks "github.com/cometbft/cometbft/store"

	disk "weir/ledger/store"
)

// LastHeader returns the height and hash of the newest committed header of a stopped node, from
// whichever of its stores is readable. The height is 0 if neither is.
//
// Errors: a store is locked by another process.
func LastHeader(home string) (height int64, hash []byte, err error) {
	conf, err := loadSettings(home)
	if err != nil {
		return 0, nil, err
	}
	for name, read := range map[string]func(cometDB) error{
		"state": func(db cometDB) error {
			st, err := sm.NewStore(db, sm.StoreOptions{}).Load()
			if err == nil && st.LastBlockHeight > height {
				height, hash = st.LastBlockHeight, st.LastBlockID.Hash
			}
			return err
		},
		"blockstore": func(db cometDB) error {
			b := blocks.NewBlockStore(db)
			// The last block was committed with more than two thirds of the signatures, even if the node
			// stopped before executing it.
			if m := b.LoadBlockMeta(b.Height()); m != nil && m.Header.Height > height {
				height, hash = m.Header.Height, m.BlockID.Hash
			}
			return nil
		},
	} {
		if _, err := os.Stat(filepath.Join(conf.DBDir(), name+".db")); err != nil {
			continue
		}
		db, err := openStore(&cfg.DBContext{ID: name, Config: conf})
		if err != nil {
			if disk.IsLocked(err) {
				return 0, nil, err
			}
			continue
		}
		_ = guarded(func() error { return read(db.(cometDB)) }) // if this store is damaged, use the other
		if err := db.Close(); err != nil && !errors.Is(err, disk.ErrFailed) {
			return 0, nil, err
		}
	}
	return height, hash, nil
}

// guarded calls f and converts a panic in CometBFT into an error.
func guarded(f func() error) (err error) {
	defer caught(&err)
	return f()
}

// StateSyncEnabled reports whether a home without blocks would start with state sync.
func StateSyncEnabled(home string) bool {
	conf, err := loadSettings(home)
	return err == nil && conf.StateSync.Enable
}

// SetJoin configures a home without blocks to start with state sync. It leaves the other settings
// unchanged and saves the previous file as config.toml.before-join.
func SetJoin(home string, j *Join) error {
	conf, err := loadSettings(home)
	if err != nil {
		return err
	}
	if err := j.set(conf.StateSync); err != nil {
		return err
	}
	path := filepath.Join(home, "config", "config.toml")
	old, err := os.ReadFile(path)
	if err == nil {
		err = os.WriteFile(path+".before-join", old, 0o600)
	}
	if err != nil {
		return fmt.Errorf("consensus: %w", err)
	}
	return writeConfig(conf)
}
