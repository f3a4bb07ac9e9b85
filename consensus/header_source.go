package consensus

import (
	"bytes"
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync/atomic"
	"time"

	cfg "github.com/cometbft/cometbft/config"
	cmtlog "github.com/cometbft/cometbft/libs/log"
	"github.com/cometbft/cometbft/light/provider"
	sm "github.com/cometbft/cometbft/state"
	"github.com/cometbft/cometbft/statesync"
	"github.com/cometbft/cometbft/types"
)

// Timeouts of a headerSource.
const (
	attemptTimeout    = 20 * time.Second // for one attempt, including all its requests
	probeTimeout      = 3 * time.Second  // for a server's status
	retryInterval     = 2 * time.Second
	unknownHeightWait = 30 * time.Second // for a header that no server has yet
)

// errTrust means that the trusted header cannot serve as a trust root.
var errTrust = errors.New("consensus: the trusted header")

// headerSource is the statesync.StateProvider that supplies the verified headers against which a
// joining node restores a snapshot. It fetches them over CometBFT's RPC or Weir's HTTP API, and
// must never accept a header that does not follow from the trusted one.
//
// CometBFT's own provider drops a server after one failed request and gives up when none is left. A
// headerSource instead retries until it is closed, and reports what it is waiting for.
type headerSource struct {
	genesis *types.GenesisDoc
	conf    *cfg.StateSyncConfig
	period  time.Duration // maximum age of the trusted header
	log     cmtlog.Logger
	fail    func(error) // called with an error that retrying cannot fix
	trusted *tls.Config // for TLS servers; nil uses the system roots

	ctx        context.Context
	close      func()
	light      *headerVerifier // nil initially and after a failure; not used concurrently
	waitingFor atomic.Pointer[string]
}

var _ statesync.StateProvider = (*headerSource)(nil)

// newHeaderSource returns a headerSource for the [statesync] section of config.toml. trusted
// configures the verification of TLS servers; nil uses the system roots.
func newHeaderSource(
	g *types.GenesisDoc, conf *cfg.StateSyncConfig, log cmtlog.Logger, trusted *tls.Config,
	fail func(error),
) *headerSource {
	// A home that started joining under an older release may specify a trust period longer than the
	// maximum age of evidence.
	period := min(conf.TrustPeriod, g.ConsensusParams.Evidence.MaxAgeDuration/2)
	s := &headerSource{genesis: g, conf: conf, period: period, log: log, trusted: trusted, fail: fail}
	s.ctx, s.close = context.WithCancel(context.Background())
	return s
}

// Close cancels all requests.
func (s *headerSource) Close() { s.close() }

// Context returns a context that Close cancels.
func (s *headerSource) Context() context.Context { return s.ctx }

// WaitingFor describes what the current request is waiting for. It returns "" if no request is
// waiting.
func (s *headerSource) WaitingFor() string {
	if text := s.waitingFor.Load(); text != nil {
		return *text
	}
	return ""
}

// AppHash implements statesync.StateProvider.
func (s *headerSource) AppHash(_ context.Context, height uint64) (hash []byte, err error) {
	err = s.retry(func(ctx context.Context) error {
		hash, err = s.light.appHash(ctx, height)
		return err
	})
	return hash, err
}

// Commit implements statesync.StateProvider.
func (s *headerSource) Commit(_ context.Context, height uint64) (c *types.Commit, err error) {
	err = s.retry(func(ctx context.Context) error {
		c, err = s.light.commit(ctx, height)
		return err
	})
	return c, err
}

// State implements statesync.StateProvider.
func (s *headerSource) State(_ context.Context, height uint64) (state sm.State, err error) {
	err = s.retry(func(ctx context.Context) error {
		state, err = s.light.state(ctx, height)
		return err
	})
	return state, err
}

// retry calls request until it succeeds or fails permanently. It ignores the caller's deadline,
// because CometBFT rejects a snapshot for good once a request for it times out.
func (s *headerSource) retry(request func(context.Context) error) error {
	defer s.waitingFor.Store(nil)
	for begin := time.Now(); ; {
		err := s.attempt(request)
		if err == nil || s.ctx.Err() != nil {
			return errors.Join(err, s.ctx.Err())
		}
		s.light = nil
		text, final := s.diagnose()
		if final != nil {
			s.fail(final)
			return final
		}
		if text == "" { // All servers are healthy but lack the header, so the snapshot may be forged.
			if time.Since(begin) > unknownHeightWait {
				return err
			}
			text = err.Error()
			if errors.Is(err, provider.ErrHeightTooHigh) {
				text = "the blocks after the snapshot"
			}
		}
		s.waitingFor.Store(&text)
		select {
		case <-s.ctx.Done():
		case <-time.After(retryInterval):
		}
	}
}

func (s *headerSource) attempt(request func(context.Context) error) (err error) {
	ctx, cancel := context.WithTimeout(s.ctx, attemptTimeout)
	defer cancel()
	if s.light == nil {
		if s.light, err = s.newVerifier(ctx); err != nil {
			s.light = nil
			return err
		}
	}
	return request(ctx)
}

// diagnose probes every server. It returns a description of what to wait for, or an error if
// waiting cannot help.
func (s *headerSource) diagnose() (waits string, final error) {
	var unavailable, lacking []string
	all := slices.Compact(slices.Clone(s.conf.RPCServers))
	for _, server := range all {
		text, final := s.probe(server)
		if final != nil {
			return "", final
		}
		if text != "" {
			unavailable = append(unavailable, text)
		}
		if strings.Contains(text, prunedText) {
			lacking = append(lacking, text)
		}
	}
	if len(lacking) == len(all) {
		return "", fmt.Errorf("%w %d is too old: %s. Trust a newer one: weir join --trust", errTrust,
			s.conf.TrustHeight, strings.Join(lacking, "; "))
	}
	return strings.Join(unavailable, "; "), nil
}

const prunedText = "which has blocks only from"

func (s *headerSource) probe(server string) (waits string, final error) {
	ctx, cancel := context.WithTimeout(s.ctx, probeTimeout)
	defer cancel()
	c, err := s.server(server)
	if err != nil {
		return "", err
	}
	st, err := c.status(ctx)
	if err != nil {
		return fmt.Sprintf("%s, which does not answer: %v", server, err), nil
	}
	trust := s.conf.TrustHeight
	switch {
	case st.chain != s.genesis.ChainID:
		return "", fmt.Errorf("consensus: %s belongs to chain %q, not %q", server, st.chain,
			s.genesis.ChainID)
	case st.newest < trust:
		return fmt.Sprintf("%s, which is at block %d, below the trusted header %d", server,
			st.newest, trust), nil
	case st.oldest > trust:
		return fmt.Sprintf("%s, %s %d on", server, prunedText, st.oldest), nil
	}
	h, err := c.LightBlock(ctx, trust)
	if err != nil {
		return fmt.Sprintf("%s, which does not answer: %v", server, err), nil
	}
	if !bytes.Equal(h.Hash(), s.conf.TrustHashBytes()) {
		return "", fmt.Errorf("%w %d has hash %X, but that of %s has %X", errTrust, trust,
			s.conf.TrustHashBytes(), server, h.Hash())
	}
	if age := time.Since(h.Time); age > s.period {
		return "", fmt.Errorf("%w %d is %v old, more than %v. Trust a newer one: weir join --trust",
			errTrust, trust, age.Round(time.Hour), s.period)
	}
	return "", nil
}

// AllBlocks reports whether any server claims to have every block of the chain.
func (s *headerSource) AllBlocks() bool {
	return slices.ContainsFunc(s.conf.RPCServers, func(server string) bool {
		ctx, cancel := context.WithTimeout(s.ctx, probeTimeout)
		defer cancel()
		c, err := s.server(server)
		if err != nil {
			return false
		}
		st, err := c.status(ctx)
		return err == nil && st.oldest == s.genesis.InitialHeight
	})
}
