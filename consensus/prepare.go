package consensus

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"

	cfg "github.com/cometbft/cometbft/config"
	"github.com/cometbft/cometbft/types"
)

// Prepare makes the keys and config.toml of a node whose network is still to be founded.
func Prepare(o InitOptions) (Home, error) {
	h, err := initKeys(o)
	if err != nil {
		return Home{}, err
	}
	return h, writeConfig(h.config)
}

// Prepared reports whether a home is one that Prepare made, and has no network yet.
func Prepared(home string) bool {
	conf, err := loadSettings(home)
	if err != nil {
		return false
	}
	_, key := os.Stat(conf.PrivValidatorKeyFile())
	_, genesis := os.Stat(conf.GenesisFile())
	return key == nil && errors.Is(genesis, fs.ErrNotExist)
}

// Found gives a home that Prepare made its network: the genesis file and the other nodes, as
// ID@HOST:PORT. It refuses a home that has begun with another genesis file.
func Found(home string, genesis []byte, others []string) error {
	conf, err := loadSettings(home)
	if err != nil {
		return err
	}
	if _, err := types.GenesisDocFromJSON(genesis); err != nil {
		return fmt.Errorf("consensus: genesis: %w", err)
	}
	old, err := os.ReadFile(conf.GenesisFile())
	_, begun := os.Stat(filepath.Join(conf.DBDir(), "state.db"))
	if err == nil && begun == nil && string(old) != string(genesis) {
		return fmt.Errorf("%s has begun with another genesis file: a node stays in its network", home)
	}
	ids := make([]string, len(others))
	for i, p := range others {
		ids[i], _, _ = strings.Cut(p, "@")
	}
	conf.P2P.PersistentPeers = strings.Join(others, ",")
	conf.P2P.UnconditionalPeerIDs = strings.Join(ids, ",")
	if err := writeConfig(conf); err != nil {
		return err
	}
	if err := os.WriteFile(conf.GenesisFile(), genesis, 0o644); err != nil {
		return fmt.Errorf("consensus: genesis: %w", err)
	}
	return nil
}

// writeConfig writes config.toml. CometBFT panics where it cannot.
func writeConfig(c *cfg.Config) error {
	path := filepath.Join(c.RootDir, "config", "config.toml")
	return guarded(func() error { cfg.WriteConfigFile(path, c); return nil })
}

// EvidenceAge is how long evidence that a validator signed two blocks counts in new networks.
const EvidenceAge = profileEvidenceAge
