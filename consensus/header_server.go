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

// headerServer is a remote node from which headers are fetched.
type headerServer interface {
	provider.Provider
	status(context.Context) (serverStatus, error)
	params(ctx context.Context, height int64) (types.ConsensusParams, error)
}

// serverStatus is the chain id and the range of stored blocks that a server reports.
type serverStatus struct {
	chain          string
	oldest, newest int64
}

// server returns a client for an address. An https:// address is Weir's HTTP API, which members
// expose to one another. Any other is CometBFT's RPC, unless it answers as that API.
func (s *headerSource) server(address string) (headerServer, error) {
	if !strings.Contains(address, "://") {
		address = "http://" + address
	}
	weir := &apiServer{
		url: strings.TrimRight(address, "/"), chain: s.genesis.ChainID,
		http: &http.Client{Transport: &http.Transport{
			TLSClientConfig: s.trusted, ForceAttemptHTTP2: true, DisableKeepAlives: true,
		}},
	}
	if strings.HasPrefix(address, "https://") {
		return weir, nil
	}
	ctx, cancel := context.WithTimeout(s.ctx, probeTimeout)
	defer cancel()
	if st, err := weir.status(ctx); err == nil && st.chain != "" {
		return weir, nil
	}
	c, err := rpc.New(address, "/websocket")
	if err != nil {
		return nil, err
	}
	return &cometServer{lighthttp.NewWithClient(s.genesis.ChainID, c), c}, nil
}

// cometServer fetches headers over CometBFT's RPC.
type cometServer struct {
	provider.Provider
	rpc *rpc.HTTP
}

func (c *cometServer) status(ctx context.Context) (serverStatus, error) {
	st, err := c.rpc.Status(ctx)
	if err != nil {
		return serverStatus{}, err
	}
	return serverStatus{
		st.NodeInfo.Network, st.SyncInfo.EarliestBlockHeight, st.SyncInfo.LatestBlockHeight,
	}, nil
}

func (c *cometServer) params(ctx context.Context, height int64) (types.ConsensusParams, error) {
	r, err := c.rpc.ConsensusParams(ctx, &height)
	if err != nil {
		return types.ConsensusParams{}, err
	}
	return r.ConsensusParams, nil
}

// maxHeader limits the size of a response. It is enough for 10,000 validators.
const maxHeader = 8 << 20

// apiServer fetches headers over the HTTP API of a Weir node.
type apiServer struct {
	url, chain string
	http       *http.Client
}

// String implements fmt.Stringer, for CometBFT's log.
func (m *apiServer) String() string { return m.url }

// ChainID implements provider.Provider.
func (m *apiServer) ChainID() string { return m.chain }

// ReportEvidence implements provider.Provider. It does nothing, because members see one another's
// headers directly.
func (m *apiServer) ReportEvidence(context.Context, types.Evidence) error { return nil }

// LightBlock implements provider.Provider.
func (m *apiServer) LightBlock(ctx context.Context, height int64) (*types.LightBlock, error) {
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
		err = fmt.Errorf("the header has height %d, expected %d", b.Height, height)
	}
	if err != nil {
		return nil, provider.ErrBadLightBlock{Reason: err}
	}
	return b, nil
}

func (m *apiServer) status(ctx context.Context) (serverStatus, error) {
	h, err := m.header(ctx, 0)
	if err != nil {
		return serverStatus{}, err
	}
	return serverStatus{h.ChainID, h.Oldest, h.Newest}, nil
}

func (m *apiServer) params(ctx context.Context, height int64) (types.ConsensusParams, error) {
	h, err := m.header(ctx, height)
	if err != nil {
		return types.ConsensusParams{}, err
	}
	var p cmtproto.ConsensusParams
	if err := p.Unmarshal(h.Parameters); err != nil {
		return types.ConsensusParams{}, fmt.Errorf("the consensus parameters of %s: %w", m.url, err)
	}
	if !complete(&p) {
		return types.ConsensusParams{}, fmt.Errorf("the consensus parameters of %s are incomplete", m.url)
	}
	return types.ConsensusParamsFromProto(p), nil
}

// complete reports whether p has the parts that CometBFT dereferences without checking them.
func complete(p *cmtproto.ConsensusParams) bool {
	return p.Block != nil && p.Evidence != nil && p.Validator != nil && p.Version != nil
}

// header fetches the header at a height, or the newest if height is 0. It returns the provider's
// errors unwrapped, because the light client compares them by value.
func (m *apiServer) header(ctx context.Context, height int64) (*api.Header, error) {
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
			return nil, errors.Unwrap(err) // drop the URL, which the caller adds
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
		if st, err := m.status(ctx); err == nil && st.newest < height {
			return nil, provider.ErrHeightTooHigh
		}
		return nil, provider.ErrLightBlockNotFound
	case res.StatusCode != http.StatusOK:
		return nil, fmt.Errorf("%s returned %s", m.url, res.Status)
	}
	if err := json.Unmarshal(body, h); err != nil {
		return nil, fmt.Errorf("invalid response from %s: %w", m.url, err)
	}
	return h, nil
}
