package consensus

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"time"

	cmtproto "github.com/cometbft/cometbft/proto/tendermint/types"
	"github.com/cometbft/cometbft/types"

	"weir/client/api"
	"weir/internal/atomicfile"
)

// Inspect queries a running node over its HTTP API: its peers, whether it signs blocks, and its
// clock skew. It only collects facts, which package maintenance evaluates.

const (
	// inspectBlocks is the number of recent blocks that Inspect examines.
	inspectBlocks = 20
	// nextBlockWait is how long Inspect waits for a new block. An idle network produces one per
	// second.
	nextBlockWait     = 5 * time.Second
	blockPollInterval = 50 * time.Millisecond // between polls for that block
)

// Inspection describes a running node's participation in the network.
type Inspection struct {
	Peers  []api.Peer
	Power  int64 // voting power, or 0 if the node is not a validator
	Blocks int   // number of recent blocks examined
	Signed int   // how many of them carry its signature
	// LastSigned is the time of its last signature in any block, or nil.
	LastSigned *time.Time
	// SignedElsewhere is the height of a block that carries this validator's signature although this
	// node did not sign it, or 0.
	SignedElsewhere int64
	// Clock is the median by which the other validators' clocks are ahead of this machine's. It is nil
	// if it could not be measured.
	Clock *time.Duration
	// RoundTrip is the recent duration of a round trip to a quorum, or 0 if it is unknown.
	RoundTrip time.Duration
	// Oldest and Newest are the block times of the first and the last stored block.
	Oldest, Newest time.Time
}

// GetFunc sends a GET request to a node's HTTP API and returns the response body.
type GetFunc func(ctx context.Context, path string) ([]byte, error)

func (get GetFunc) json(ctx context.Context, path string, into any) error {
	body, err := get(ctx, path)
	if err == nil {
		err = json.Unmarshal(body, into)
	}
	if err != nil {
		return fmt.Errorf("consensus: ask the node for %s: %w", path, err)
	}
	return nil
}

// header returns the signed header at a height, or the newest one if height is 0.
func (get GetFunc) header(ctx context.Context, height int64) (*types.SignedHeader, error) {
	path := api.PathHeaders
	if height > 0 {
		path += fmt.Sprintf("?height=%d", height)
	}
	var h api.Header
	if err := get.json(ctx, path, &h); err != nil {
		return nil, err
	}
	var block cmtproto.LightBlock
	if err := block.Unmarshal(h.LightBlock); err != nil {
		return nil, fmt.Errorf("consensus: header %d: %w", height, err)
	}
	return types.SignedHeaderFromProto(block.SignedHeader)
}

// Inspect queries the running node of a home. It waits for a new block in order to compare clocks.
func Inspect(ctx context.Context, home string, get GetFunc) (*Inspection, error) {
	conf, err := loadSettings(home)
	if err != nil {
		return nil, err
	}
	var st api.Status
	var network api.Network
	err = errors.Join(get.json(ctx, api.PathStatus, &st), get.json(ctx, api.PathNetwork, &network))
	if err != nil {
		return nil, err
	}
	s, own := &Inspection{Peers: st.Connections}, types.Address(st.Validator)
	s.RoundTrip = time.Duration(st.RoundTripSeconds * float64(time.Second))
	for _, v := range network.Validators {
		if bytes.Equal(v.Address, own) {
			s.Power, s.LastSigned = v.Power, v.LastSeen
		}
	}
	if st.Header == "" { // the node has no block yet
		return s, nil
	}
	newest, err := get.header(ctx, 0)
	if err != nil {
		return nil, err
	}
	s.Oldest, s.Newest = newest.Time, newest.Time
	if oldest, err := get.header(ctx, st.OldestBlock); err == nil {
		// an error means it was just pruned
		s.Oldest = oldest.Time
	}
	for h := newest.Height; h > max(newest.Height-inspectBlocks, st.OldestBlock-1, 0); h-- {
		b, err := get.header(ctx, h)
		if err != nil {
			return nil, err
		}
		s.Blocks++
		if hasSignature(b.Commit, own) {
			s.Signed++
			// A remote signer may sign for another node, as long as this one is its standby.
			if conf.PrivValidatorListenAddr == "" && aboveSigningState(conf.PrivValidatorStateFile(), h) {
				s.SignedElsewhere = max(s.SignedElsewhere, h)
			}
		}
	}
	s.Clock, err = clockSkew(ctx, get, own, newest.Height)
	return s, err
}

func hasSignature(c *types.Commit, who types.Address) bool {
	return slices.ContainsFunc(c.Signatures, func(s types.CommitSig) bool {
		return s.BlockIDFlag == types.BlockIDFlagCommit && bytes.Equal(s.ValidatorAddress, who)
	})
}

// aboveSigningState reports whether height is above the last height in this home's signing state.
// There is no race: the state is written before a vote is sent, and is read here after the block
// was committed.
func aboveSigningState(stateFile string, height int64) bool {
	var state struct {
		Height int64 `json:"height,string"`
	}
	text, err := atomicfile.ReadSector(stateFile)
	return err == nil && json.Unmarshal(text, &state) == nil && state.Height < height
}

// clockSkew waits for a block above last and compares this machine's clock with the timestamps of
// the other validators' votes for it.
func clockSkew(
	ctx context.Context, get GetFunc, own types.Address, last int64,
) (*time.Duration, error) {
	for end := time.Now().Add(nextBlockWait); time.Now().Before(end); {
		b, err := get.header(ctx, 0)
		if err != nil {
			return nil, err
		}
		if b.Height <= last {
			time.Sleep(blockPollInterval)
			continue
		}
		now := time.Now()
		var ahead []time.Duration
		for _, s := range b.Commit.Signatures {
			if s.BlockIDFlag == types.BlockIDFlagCommit && !bytes.Equal(s.ValidatorAddress, own) {
				ahead = append(ahead, s.Timestamp.Sub(now))
			}
		}
		if len(ahead) == 0 {
			return nil, nil
		}
		slices.Sort(ahead)
		return &ahead[len(ahead)/2], nil
	}
	return nil, nil
}
