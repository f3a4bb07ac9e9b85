package consensus

import (
	"encoding/json"
	"fmt"
	"time"

	"github.com/cometbft/cometbft/crypto/ed25519"
	cmtjson "github.com/cometbft/cometbft/libs/json"
	"github.com/cometbft/cometbft/types"
)

// profileEvidenceAge is how long evidence that a validator signed two blocks counts. A trusted
// header that is older proves nothing against whoever lies to a joining node.
const profileEvidenceAge = 48 * time.Hour

// Chain is what a genesis file says.
type Chain struct {
	ID         string
	Time       time.Time // blocks begin then
	Version    uint64    // of the application's rules; 0: the application says it
	Validators []types.GenesisValidator
	AppState   json.RawMessage
}

// ProfileValidator is one of a genesis file, with the name of its node.
func ProfileValidator(node string, key [32]byte, power int64) types.GenesisValidator {
	pub := ed25519.PubKey(key[:])
	return types.GenesisValidator{Address: pub.Address(), PubKey: pub, Power: power, Name: node}
}

// Genesis returns the bytes of genesis.json.
func (c *Chain) Genesis() ([]byte, error) {
	g := &types.GenesisDoc{
		ChainID: c.ID, GenesisTime: c.Time.UTC(), ConsensusParams: params(c.Version),
		Validators: c.Validators, AppState: c.AppState,
	}
	if err := g.ValidateAndComplete(); err != nil {
		return nil, fmt.Errorf("consensus: genesis: %w", err)
	}
	return cmtjson.MarshalIndent(g, "", "  ")
}

// params are the genesis parameters. The application's own byte limit rules, so
// CometBFT's is off and PrepareProposal sees the whole bounded pool.
func params(version uint64) *types.ConsensusParams {
	p := types.DefaultConsensusParams()
	p.Block.MaxBytes = -1
	p.Block.MaxGas = -1
	p.Evidence.MaxAgeNumBlocks = 100_000
	p.Evidence.MaxAgeDuration = profileEvidenceAge
	p.Evidence.MaxBytes = 1 << 20
	p.Version.App = version
	return p
}
