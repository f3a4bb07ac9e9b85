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
	trusted int64    // the height of the trusted header
	hashes  [][]byte // of that header and then of its ancestors, as far as they are known
}

// newVerifier starts a light client, which fetches and checks the trusted header.
func (s *headerSource) newVerifier(ctx context.Context) (*headerVerifier, error) {
	r := &headerVerifier{
		genesis: s.genesis, trusted: s.conf.TrustHeight, hashes: [][]byte{s.conf.TrustHashBytes()},
	}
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

// at returns the light block of a height. All its signatures are valid: the light client checks
// only two thirds, but consensus panics on any invalid one in the commit from which it starts.
func (r *headerVerifier) at(ctx context.Context, height uint64) (*types.LightBlock, error) {
	h := int64(height)
	if 0 < h && h < r.trusted {
		return r.ancestor(ctx, h)
	}
	b, err := r.light.VerifyLightBlockAtHeight(ctx, h, time.Now())
	if err == nil && r.validate(b, b.Hash()) != nil {
		return r.fetch(ctx, h, b.Hash())
	}
	return b, err
}

// ancestor follows the hash chain down from the trusted header. CometBFT's light client does that
// too, but then returns a separately fetched header without comparing it to the chain.
func (r *headerVerifier) ancestor(ctx context.Context, height int64) (*types.LightBlock, error) {
	for depth := int64(len(r.hashes)) - 1; r.trusted-depth > height; depth++ {
		b, err := r.fetch(ctx, r.trusted-depth, r.hashes[depth])
		if err != nil {
			return nil, err
		}
		r.hashes = append(r.hashes, b.LastBlockID.Hash)
	}
	return r.fetch(ctx, height, r.hashes[r.trusted-height])
}

// fetch returns the light block with a known hash. The server that has it is asked first next time.
func (r *headerVerifier) fetch(
	ctx context.Context, height int64, hash []byte,
) (_ *types.LightBlock, failed error) {
	for i, server := range r.servers {
		b, err := server.LightBlock(ctx, height)
		if err == nil {
			err = r.validate(b, hash)
		}
		if err == nil {
			r.servers[0], r.servers[i] = server, r.servers[0]
			return b, nil
		}
		failed = errors.Join(failed, err)
	}
	return nil, fmt.Errorf("header %d: %w", height, failed)
}

func (r *headerVerifier) validate(b *types.LightBlock, hash []byte) error {
	if err := b.ValidateBasic(r.genesis.ChainID); err != nil {
		return err
	}
	if !bytes.Equal(b.Hash(), hash) {
		return errors.New("it does not follow from the trusted header")
	}
	return b.ValidatorSet.VerifyCommit(b.ChainID, b.Commit.BlockID, b.Height, b.Commit)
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
		// The light client may have skipped to each on its own. Only the first gets a chain of trust.
		if i > 0 && (!b[i].LastBlockID.Equals(b[i-1].Commit.BlockID) ||
			!bytes.Equal(b[i].ValidatorsHash, b[i-1].NextValidatorsHash)) {
			return sm.State{}, fmt.Errorf("header %d does not follow from the one before", b[i].Height)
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
