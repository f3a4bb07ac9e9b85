package consensus

import (
	"encoding/json"
	"fmt"
	"time"

	"github.com/cometbft/cometbft/crypto/ed25519"
	cmtjson "github.com/cometbft/cometbft/libs/json"
	"github.com/cometbft/cometbft/types"
)

// profileEvidenceAge is the maximum age of evidence of double signing. An older trusted header
// gives a joining node no protection, because validators that lie to it can no longer be held
// accountable.
const profileEvidenceAge = 48 * time.Hour

// GenesisSpec holds the contents of a genesis file.
type GenesisSpec struct {
	ID         string
	Time       time.Time // when block production starts
	Version    uint64    // protocol version; if 0, the application reports it
	Validators []types.GenesisValidator
	AppState   json.RawMessage
	Initial    int64 // the first height; 0 means 1
}

// GenesisValidator returns the genesis entry for the validator of the named node.
func GenesisValidator(node string, key [32]byte, power int64) types.GenesisValidator {
	pub := ed25519.PubKey(key[:])
	return types.GenesisValidator{Address: pub.Address(), PubKey: pub, Power: power, Name: node}
}

// Genesis returns the contents of genesis.json.
func (c *GenesisSpec) Genesis() ([]byte, error) {
	g := &types.GenesisDoc{
		ChainID: c.ID, GenesisTime: c.Time.UTC(), ConsensusParams: genesisParams(c.Version),
		Validators: c.Validators, AppState: c.AppState, InitialHeight: c.Initial,
	}
	if err := g.ValidateAndComplete(); err != nil {
		return nil, fmt.Errorf("consensus: genesis: %w", err)
	}
	return cmtjson.MarshalIndent(g, "", "  ")
}

// genesisParams returns the consensus parameters of a new network. The application enforces its own
// block size limit, so CometBFT's is disabled and PrepareProposal sees the entire mempool, which is
// bounded.
func genesisParams(version uint64) *types.ConsensusParams {
	p := types.DefaultConsensusParams()
	p.Block.MaxBytes = -1
	p.Block.MaxGas = -1
	p.Evidence.MaxAgeNumBlocks = 100_000
	p.Evidence.MaxAgeDuration = profileEvidenceAge
	p.Evidence.MaxBytes = 1 << 20
	p.Version.App = version
	return p
}
