package consensus

import (
	"fmt"
	"os"
	"path/filepath"

	cfg "github.com/cometbft/cometbft/config"
	sm "github.com/cometbft/cometbft/state"
	blocks "github.com/cometbft/cometbft/store"

	disk "weir/ledger/store"
)

// LastHeader returns the newest header that a stopped node has agreed on, from whichever of its
// stores can be read: height 0 if none can.
//
// Errors: those of a store that somebody holds.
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
			// The commit of the last block has more than two thirds of the signatures; the block
			// may have been stored just before the end.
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
		_ = guarded(func() error { return read(db.(cometDB)) }) // damage: the other store may say it
		if err := db.Close(); err != nil {
			return 0, nil, err
		}
	}
	return height, hash, nil
}

// guarded returns what CometBFT throws as an error.
func guarded(f func() error) (err error) {
	defer caught(&err)
	return f()
}

// Joins tells whether a home that has no blocks begins by state sync.
func Joins(home string) bool {
	conf, err := loadSettings(home)
	return err == nil && conf.StateSync.Enable
}

// SetJoin makes the next start of a home that has no blocks begin by state sync, with its settings
// else as they are.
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
