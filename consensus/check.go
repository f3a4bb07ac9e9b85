package consensus

import (
	"bytes"
	"crypto/ed25519"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"

	cmtjson "github.com/cometbft/cometbft/libs/json"
	"github.com/cometbft/cometbft/p2p"
	"github.com/cometbft/cometbft/types"
	"github.com/pelletier/go-toml/v2"
)

// CheckHome verifies that a home's configuration can be read and that its key files are intact and
// not accessible to other users. It returns a description with the node's id and peer address.
func CheckHome(home string) (string, error) {
	c, err := loadSettings(home)
	if err != nil {
		return "", err
	}
	if err := CheckSections(home); err != nil {
		return "", err
	}
	for _, f := range []string{c.PrivValidatorKeyFile(), c.PrivValidatorStateFile(), c.NodeKeyFile()} {
		info, err := os.Stat(f)
		if err != nil {
			return "", fmt.Errorf("consensus: %w", err)
		}
		if info.Mode().Perm()&0o077 != 0 {
			return "", fmt.Errorf("consensus: %s is readable by other users: its mode is %v", f, info.Mode())
		}
	}
	id, err := CheckNodeKey(home)
	if err != nil {
		return "", err
	}
	return fmt.Sprintf("peer %s at %s", id, c.P2P.ListenAddress), nil
}

// CheckConfig verifies that a home's config.toml can be read.
func CheckConfig(home string) error {
	_, err := loadSettings(home)
	return err
}

// ErrSections means that config.toml is truncated. Such a file still parses, and the missing
// settings silently take their defaults.
var ErrSections = errors.New("consensus: config.toml is incomplete")

// CheckSections verifies that config.toml has all the sections that a new home has.
//
// Errors: ErrSections.
func CheckSections(home string) error {
	path := filepath.Join(home, "config", "config.toml")
	b, err := os.ReadFile(path)
	if err != nil {
		return fmt.Errorf("consensus: %w", err)
	}
	var tree map[string]any
	if err := toml.Unmarshal(b, &tree); err != nil {
		return fmt.Errorf("consensus: %s: %w", path, err)
	}
	var missing []string
	for _, name := range []string{
		"rpc", "p2p", "mempool", "statesync", "blocksync", "consensus", "storage", "tx_index",
	} {
		if _, ok := tree[name]; !ok {
			missing = append(missing, "["+name+"]")
		}
	}
	if len(missing) > 0 {
		return fmt.Errorf("%w: it has no %s", ErrSections, strings.Join(missing, ", "))
	}
	return nil
}

// CheckNodeKey verifies the key that identifies the node to its peers, and returns the node id.
func CheckNodeKey(home string) (string, error) {
	c, err := loadSettings(home)
	if err != nil {
		return "", err
	}
	key, err := p2p.LoadNodeKey(c.NodeKeyFile())
	if err != nil {
		return "", fmt.Errorf("consensus: node key: %w", err)
	}
	if b := key.PrivKey.Bytes(); len(b) != ed25519.PrivateKeySize ||
		!bytes.Equal(ed25519.NewKeyFromSeed(b[:ed25519.SeedSize]), b) {
		return "", errors.New("consensus: node key: the public key does not match the private key")
	}
	return string(key.ID()), nil
}

// NewNodeKey generates the key that identifies the node to its peers, unless one exists, and
// returns the node id.
func NewNodeKey(home string) (string, error) {
	c, err := loadSettings(home)
	if err != nil {
		return "", err
	}
	key, err := p2p.LoadOrGenNodeKey(c.NodeKeyFile())
	if err != nil {
		return "", fmt.Errorf("consensus: node key: %w", err)
	}
	return string(key.ID()), nil
}

// ErrGenesis means that genesis.json has changed since the node first started.
var ErrGenesis = errors.New("consensus: genesis.json has changed since the node was first started")

// CheckGenesis compares a home's genesis.json with the copy that CometBFT stored at the first
// start.
//
// Errors: ErrGenesis; errors of the state store.
func (s *Stores) CheckGenesis(home string) error {
	conf, err := loadSettings(home)
	if err != nil {
		return err
	}
	now, err := types.GenesisDocFromFile(conf.GenesisFile())
	if err != nil {
		return fmt.Errorf("%w: %w", ErrGenesis, err)
	}
	b, err := s.dbs["state"].Get([]byte("genesisDoc")) // the key that CometBFT uses
	if err != nil || len(b) == 0 {
		return err
	}
	first, err := types.GenesisDocFromJSON(b)
	if err != nil {
		return nil // the state store is damaged, not the file
	}
	var texts [2][]byte
	for i, doc := range []*types.GenesisDoc{first, now} {
		if texts[i], err = cmtjson.Marshal(doc); err != nil {
			return fmt.Errorf("consensus: genesis: %w", err)
		}
	}
	if !bytes.Equal(texts[0], texts[1]) {
		return ErrGenesis
	}
	return nil
}
