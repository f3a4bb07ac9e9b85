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

// Prepare creates the keys and config.toml of a node whose network does not exist yet.
func Prepare(o InitOptions) (Home, error) {
	h, err := initKeys(o)
	if err != nil {
		return Home{}, err
	}
	return h, writeConfig(h.config)
}

// Prepared reports whether a home was created by Prepare and has no genesis file yet.
func Prepared(home string) bool {
	conf, err := loadSettings(home)
	if err != nil {
		return false
	}
	_, key := os.Stat(conf.PrivValidatorKeyFile())
	_, genesis := os.Stat(conf.GenesisFile())
	return key == nil && errors.Is(genesis, fs.ErrNotExist)
}

// SetGenesis completes a home created by Prepare with the genesis file and the other nodes'
// addresses, as ID@HOST:PORT. It fails if the node has already started with a different genesis
// file.
func SetGenesis(home string, genesis []byte, others []string) error {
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
		return fmt.Errorf("%s was started with another genesis file: a node cannot change networks", home)
	}
	ids := make([]string, len(others))
	for i, p := range others {
		ids[i], _, _ = strings.Cut(p, "@")
	}
	conf.P2P.PersistentPeers = strings.Join(others, ",")
	conf.P2P.UnconditionalPeerIDs = strings.Join(ids, ",")
	conf.StateSync.Enable = false // a founder has the genesis state, even if it once joined
	separateRPC(conf)
	if err := writeConfig(conf); err != nil {
		return err
	}
	if err := os.WriteFile(conf.GenesisFile(), genesis, 0o644); err != nil {
		return fmt.Errorf("consensus: genesis: %w", err)
	}
	return nil
}

// writeConfig writes config.toml, converting CometBFT's panic on failure into an error.
func writeConfig(c *cfg.Config) error {
	path := filepath.Join(c.RootDir, "config", "config.toml")
	return guarded(func() error { cfg.WriteConfigFile(path, c); return nil })
}

// EvidenceAge is the maximum age of evidence of double signing in new networks.
const EvidenceAge = profileEvidenceAge
