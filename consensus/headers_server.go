package consensus

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"strings"

	"github.com/cometbft/cometbft/light/provider"
	lighthttp "github.com/cometbft/cometbft/light/provider/http"
	cmtproto "github.com/cometbft/cometbft/proto/tendermint/types"
	rpc "github.com/cometbft/cometbft/rpc/client/http"
	"github.com/cometbft/cometbft/types"

	"weir/client/api"
)

// headersServer is a node that is asked for headers.
type headersServer interface {
	provider.Provider
	standing(context.Context) (standing, error)
	params(ctx context.Context, height int64) (types.ConsensusParams, error)
}

// standing is what a node says of its blocks.
type standing struct {
	chain          string
	oldest, newest int64
}

// server returns the node behind an address: host:port and http:// name CometBFT's RPC, https://
// names the HTTP API of Weir, which members open to one another.
func (s *headersSource) server(address string) (headersServer, error) {
	if strings.HasPrefix(address, "https://") {
		return &member{
			url: strings.TrimRight(address, "/"), chain: s.genesis.ChainID,
			http: &http.Client{Transport: &http.Transport{
				TLSClientConfig: s.trusted, ForceAttemptHTTP2: true, DisableKeepAlives: true,
			}},
		}, nil
	}
	if !strings.Contains(address, "://") {
		address = "http://" + address
	}
	c, err := rpc.New(address, "/websocket")
	if err != nil {
		return nil, err
	}
	return &comet{lighthttp.NewWithClient(s.genesis.ChainID, c), c}, nil
}

// comet is CometBFT's RPC.
type comet struct {
	provider.Provider
	rpc *rpc.HTTP
}

func (c *comet) standing(ctx context.Context) (standing, error) {
	st, err := c.rpc.Status(ctx)
	if err != nil {
		return standing{}, err
	}
	return standing{
		st.NodeInfo.Network, st.SyncInfo.EarliestBlockHeight, st.SyncInfo.LatestBlockHeight,
	}, nil
}

func (c *comet) params(ctx context.Context, height int64) (types.ConsensusParams, error) {
	r, err := c.rpc.ConsensusParams(ctx, &height)
	if err != nil {
		return types.ConsensusParams{}, err
	}
	return r.ConsensusParams, nil
}

// maxHeader is the longest answer that is read: 10,000 validators have less.
const maxHeader = 8 << 20

// member is the HTTP API of a Weir node.
type member struct {
	url, chain string
	http       *http.Client
}

// String implements fmt.Stringer, for CometBFT's log.
func (m *member) String() string { return m.url }

// ChainID implements provider.Provider.
func (m *member) ChainID() string { return m.chain }

// ReportEvidence implements provider.Provider. The members see one another's headers themselves.
func (m *member) ReportEvidence(context.Context, types.Evidence) error { return nil }

// LightBlock implements provider.Provider.
func (m *member) LightBlock(ctx context.Context, height int64) (*types.LightBlock, error) {
	h, err := m.header(ctx, height)
	if err != nil {
		return nil, err
	}
	var p cmtproto.LightBlock
	if err := p.Unmarshal(h.LightBlock); err != nil {
		return nil, provider.ErrBadLightBlock{Reason: err}
	}
	b, err := types.LightBlockFromProto(&p)
	if err == nil {
		err = b.ValidateBasic(m.chain)
	}
	if err == nil && height > 0 && b.Height != height {
		err = fmt.Errorf("it is of height %d, not %d", b.Height, height)
	}
	if err != nil {
		return nil, provider.ErrBadLightBlock{Reason: err}
	}
	return b, nil
}

func (m *member) standing(ctx context.Context) (standing, error) {
	h, err := m.header(ctx, 0)
	if err != nil {
		return standing{}, err
	}
	return standing{h.ChainID, h.Oldest, h.Newest}, nil
}

func (m *member) params(ctx context.Context, height int64) (types.ConsensusParams, error) {
	h, err := m.header(ctx, height)
	if err != nil {
		return types.ConsensusParams{}, err
	}
	var p cmtproto.ConsensusParams
	if err := p.Unmarshal(h.Parameters); err != nil {
		return types.ConsensusParams{}, fmt.Errorf("the consensus parameters of %s: %w", m.url, err)
	}
	return types.ConsensusParamsFromProto(p), nil
}

// header asks for a height, 0: the newest. The light client knows its errors by their values.
func (m *member) header(ctx context.Context, height int64) (*api.Header, error) {
	url := m.url + api.PathHeaders
	if height > 0 {
		url += fmt.Sprintf("?height=%d", height)
	}
	req, err := http.NewRequestWithContext(ctx, http.MethodGet, url, nil)
	if err != nil {
		return nil, err
	}
	res, err := m.http.Do(req)
	if err != nil {
		if height == 0 {
			return nil, errors.Unwrap(err) // without the URL, which the caller names
		}
		return nil, provider.ErrNoResponse
	}
	defer res.Body.Close()
	body, err := io.ReadAll(io.LimitReader(res.Body, maxHeader))
	if err != nil {
		return nil, provider.ErrNoResponse
	}
	h := new(api.Header)
	switch {
	case res.StatusCode == http.StatusNotFound && height > 0:
		if st, err := m.standing(ctx); err == nil && st.newest < height {
			return nil, provider.ErrHeightTooHigh
		}
		return nil, provider.ErrLightBlockNotFound
	case res.StatusCode != http.StatusOK:
		return nil, fmt.Errorf("%s answers %s", m.url, res.Status)
	}
	if err := json.Unmarshal(body, h); err != nil {
		return nil, fmt.Errorf("the answer of %s: %w", m.url, err)
	}
	return h, nil
}
