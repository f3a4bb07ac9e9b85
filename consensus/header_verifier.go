package consensus

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"time"

	dbm "github.com/cometbft/cometbft-db"
	"github.com/cometbft/cometbft/light"
	"github.com/cometbft/cometbft/light/provider"
	lightdb "github.com/cometbft/cometbft/light/store/db"
	cmtstate "github.com/cometbft/cometbft/proto/tendermint/state"
	sm "github.com/cometbft/cometbft/state"
	"github.com/cometbft/cometbft/types"
	"github.com/cometbft/cometbft/version"
)

// lightRetries is how often the light client retries its primary server before it switches to
// another.
const lightRetries = 5

// headerVerifier verifies headers with a light client and builds from them the state with which
// CometBFT continues after restoring a snapshot. CometBFT's equivalent works only with its own RPC.
type headerVerifier struct {
	light   *light.Client
	genesis *types.GenesisDoc
	servers []headerServer
}

// newVerifier starts a light client, which fetches and checks the trusted header.
func (s *headerSource) newVerifier(ctx context.Context) (*headerVerifier, error) {
	r := &headerVerifier{genesis: s.genesis}
	var all []provider.Provider
	for _, address := range s.conf.RPCServers {
		server, err := s.server(address)
		if err != nil {
			return nil, err
		}
		r.servers, all = append(r.servers, server), append(all, server)
	}
	if len(all) < 2 {
		return nil, errors.New("rpc_servers in config.toml must name two servers")
	}
	var err error
	r.light, err = light.NewClient(ctx, s.genesis.ChainID, light.TrustOptions{
		Period: s.period, Height: s.conf.TrustHeight, Hash: s.conf.TrustHashBytes(),
	}, all[0], all[1:], lightdb.New(dbm.NewMemDB(), ""), light.Logger(s.log),
		light.MaxRetryAttempts(lightRetries))
	if err != nil {
		return nil, err
	}
	return r, nil
}

func (r *headerVerifier) at(ctx context.Context, height uint64) (*types.LightBlock, error) {
	return r.light.VerifyLightBlockAtHeight(ctx, int64(height), time.Now())
}

// appHash returns the app hash after a height, which is in the next header. It also verifies the
// header at height+2, because state needs it.
func (r *headerVerifier) appHash(ctx context.Context, height uint64) ([]byte, error) {
	b, err := r.at(ctx, height+1)
	if err != nil {
		return nil, err
	}
	if _, err := r.at(ctx, height+2); err != nil {
		return nil, err
	}
	return b.AppHash, nil
}

func (r *headerVerifier) commit(ctx context.Context, height uint64) (*types.Commit, error) {
	b, err := r.at(ctx, height)
	if err != nil {
		return nil, err
	}
	return b.Commit, nil
}

// state returns CometBFT's state after a height. It needs three headers, because a validator set
// change takes effect two blocks later.
func (r *headerVerifier) state(ctx context.Context, height uint64) (sm.State, error) {
	var b [3]*types.LightBlock
	for i := range b {
		var err error
		if b[i], err = r.at(ctx, height+uint64(i)); err != nil {
			return sm.State{}, err
		}
	}
	params, err := r.params(ctx, b[1])
	if err != nil {
		return sm.State{}, err
	}
	return stateAfter(b, r.genesis, params), nil
}

// stateAfter returns CometBFT's state after the first of three consecutive blocks. reported are
// the consensus parameters according to a peer.
func stateAfter(
	b [3]*types.LightBlock, g *types.GenesisDoc, reported types.ConsensusParams,
) sm.State {
	last, now, next := b[0], b[1], b[2]
	return sm.State{
		ChainID: now.ChainID, InitialHeight: max(g.InitialHeight, 1),
		Version:         cmtstate.Version{Consensus: now.Version, Software: version.TMCoreSemVer},
		LastBlockHeight: last.Height, LastBlockTime: last.Time, LastBlockID: last.Commit.BlockID,
		AppHash: now.AppHash, LastResultsHash: now.LastResultsHash,
		LastValidators: last.ValidatorSet, Validators: now.ValidatorSet,
		NextValidators: next.ValidatorSet, LastHeightValidatorsChanged: next.Height,
		ConsensusParams:                  provisionalParams(*g.ConsensusParams, reported, now.Header),
		LastHeightConsensusParamsChanged: now.Height,
	}
}

// params returns the consensus parameters for a light block, from the first server whose answer
// matches the hash in the header.
func (r *headerVerifier) params(
	ctx context.Context, b *types.LightBlock,
) (types.ConsensusParams, error) {
	var failed error
	for _, server := range r.servers {
		p, err := server.params(ctx, b.Height)
		if err == nil {
			err = p.ValidateBasic()
		}
		if err == nil && bytes.Equal(p.Hash(), b.ConsensusHash) {
			return p, nil
		}
		failed = errors.Join(failed, err)
	}
	return types.ConsensusParams{}, errors.Join(
		fmt.Errorf("no server has the consensus parameters of height %d", b.Height), failed)
}
