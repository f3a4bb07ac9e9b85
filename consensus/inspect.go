package consensus

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"slices"
	"time"

	cmtproto "github.com/cometbft/cometbft/proto/tendermint/types"
	"github.com/cometbft/cometbft/types"

	"weir/client/api"
)

// FORMER PACKAGE inquiry asks a running node how it stands among the others: whom it is connected
// to, whether it signs blocks, and how its clock goes.
//
//	a home -> Ask -> the node's HTTP API -> Standing
//
// It changes nothing, and judges nothing: node/maintenance does.

const (
	// sample is how many of the last blocks are looked at.
	sample = 20
	// nextBlock is how long the next block may take; an idle network makes one a second.
	nextBlock = 5 * time.Second
	look      = 50 * time.Millisecond // between two looks for it
)

// Standing is how a node stands among the others.
type Standing struct {
	Peers  []api.Peer
	Power  int64 // of its validator; 0: it is none
	Blocks int   // that were looked at
	Signed int   // of these
	// Elsewhere is a block that has this validator's signature, but that this node has not signed.
	Elsewhere int64
	// Clock is how far the clocks of the other validators are ahead; nil: no block came.
	Clock *time.Duration
	// Oldest and Newest are the times of the first and the last stored block.
	Oldest, Newest time.Time
}

// GetInspect returns the body of a GET request to a node's HTTP API.
type GetInspect func(ctx context.Context, path string) ([]byte, error)

func (get GetInspect) json(ctx context.Context, path string, into any) error {
	body, err := get(ctx, path)
	if err == nil {
		err = json.Unmarshal(body, into)
	}
	if err != nil {
		return fmt.Errorf("consensus: ask the node for %s: %w", path, err)
	}
	return nil
}

// header returns the signed header of a height, 0: of the newest block.
func (get GetInspect) header(ctx context.Context, height int64) (*types.SignedHeader, error) {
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

// Ask asks the node of a home. It waits for a block, to compare clocks.
func Ask(ctx context.Context, home string, get GetInspect) (*Standing, error) {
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
	s, own := &Standing{Peers: st.Connections}, types.Address(st.Validator)
	for _, v := range network.Validators {
		if bytes.Equal(v.Address, own) {
			s.Power = v.Power
		}
	}
	if st.Header == "" { // it has no block yet
		return s, nil
	}
	newest, err := get.header(ctx, 0)
	if err != nil {
		return nil, err
	}
	s.Oldest, s.Newest = newest.Time, newest.Time
	if oldest, err := get.header(ctx, st.OldestBlock); err == nil { // else it was just pruned
		s.Oldest = oldest.Time
	}
	for h := newest.Height; h > max(newest.Height-sample, st.OldestBlock-1, 0); h-- {
		b, err := get.header(ctx, h)
		if err != nil {
			return nil, err
		}
		s.Blocks++
		if signed(b.Commit, own) {
			s.Signed++
			if above(conf.PrivValidatorStateFile(), h) {
				s.Elsewhere = max(s.Elsewhere, h)
			}
		}
	}
	s.Clock, err = clock(ctx, get, own, newest.Height)
	return s, err
}

func signed(c *types.Commit, who types.Address) bool {
	return slices.ContainsFunc(c.Signatures, func(s types.CommitSig) bool {
		return s.BlockIDFlag == types.BlockIDFlagCommit && bytes.Equal(s.ValidatorAddress, who)
	})
}

// above reports whether a height is above what a validator has signed here. Its state is written
// before a vote leaves, and is read after the block.
func above(stateFile string, height int64) bool {
	var state struct {
		Height int64 `json:"height,string"`
	}
	text, err := os.ReadFile(stateFile)
	return err == nil && json.Unmarshal(text, &state) == nil && state.Height < height
}

// clock compares this machine's clock with the times at which the others voted for a block that has
// just come.
func clock(
	ctx context.Context, get GetInspect, own types.Address, last int64,
) (*time.Duration, error) {
	for end := time.Now().Add(nextBlock); time.Now().Before(end); {
		b, err := get.header(ctx, 0)
		if err != nil {
			return nil, err
		}
		if b.Height <= last {
			time.Sleep(look)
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
