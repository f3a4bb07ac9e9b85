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

// lightRetries is how often the light client asks its first server before it takes another.
const lightRetries = 5

// headersRestored verifies headers, and makes of them the record with which CometBFT goes on after
// a snapshot. CometBFT has the same for its own RPC alone.
type headersRestored struct {
	light   *light.Client
	initial int64
	servers []headersServer
}

// begin verifies the trusted header.
func (s *headersSource) begin(ctx context.Context) (*headersRestored, error) {
	r := &headersRestored{initial: max(s.genesis.InitialHeight, 1)}
	var all []provider.Provider
	for _, address := range s.conf.RPCServers {
		one, err := s.server(address)
		if err != nil {
			return nil, err
		}
		r.servers, all = append(r.servers, one), append(all, one)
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

func (r *headersRestored) at(ctx context.Context, height uint64) (*types.LightBlock, error) {
	return r.light.VerifyLightBlockAtHeight(ctx, int64(height), time.Now())
}

// appHash is the hash after a height, which the next header has. It waits for the one after that,
// too, or State could not be answered.
func (r *headersRestored) appHash(ctx context.Context, height uint64) ([]byte, error) {
	b, err := r.at(ctx, height+1)
	if err != nil {
		return nil, err
	}
	if _, err := r.at(ctx, height+2); err != nil {
		return nil, err
	}
	return b.AppHash, nil
}

func (r *headersRestored) commit(ctx context.Context, height uint64) (*types.Commit, error) {
	b, err := r.at(ctx, height)
	if err != nil {
		return nil, err
	}
	return b.Commit, nil
}

// state is CometBFT's record after a height. A change of the validators by that block holds from
// the second next.
func (r *headersRestored) state(ctx context.Context, height uint64) (sm.State, error) {
	var b [3]*types.LightBlock
	for i := range b {
		var err error
		if b[i], err = r.at(ctx, height+uint64(i)); err != nil {
			return sm.State{}, err
		}
	}
	last, now, next := b[0], b[1], b[2]
	params, err := r.params(ctx, now)
	if err != nil {
		return sm.State{}, err
	}
	return sm.State{
		ChainID: r.light.ChainID(), InitialHeight: r.initial,
		Version:         cmtstate.Version{Consensus: now.Version, Software: version.TMCoreSemVer},
		LastBlockHeight: last.Height, LastBlockTime: last.Time, LastBlockID: last.Commit.BlockID,
		AppHash: now.AppHash, LastResultsHash: now.LastResultsHash,
		LastValidators: last.ValidatorSet, Validators: now.ValidatorSet,
		NextValidators: next.ValidatorSet, LastHeightValidatorsChanged: next.Height,
		ConsensusParams: params, LastHeightConsensusParamsChanged: now.Height,
	}, nil
}

// params are the parameters of consensus of a height, from the first server that has those that the
// header names.
func (r *headersRestored) params(
	ctx context.Context, b *types.LightBlock,
) (types.ConsensusParams, error) {
	var failed error
	for _, one := range r.servers {
		p, err := one.params(ctx, b.Height)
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
