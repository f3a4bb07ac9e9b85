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

// FORMER PACKAGE headers asks other nodes for the headers under which a joining node restores a
// snapshot.
//
//	nodes to ask, a trusted header -> Source -> CometBFT's state sync
//
// It asks CometBFT's RPC, or the HTTP API of Weir over TLS, which members open to one another.
//
// CometBFT drops a server at its first failed request, and gives up when none is left. A Source
// asks again until it is closed, and says what it waits for.
//
// What it must never do: trust a header that does not follow from the trusted one.

// Waits of a Source.
const (
	askTimeout    = 20 * time.Second // for all that one question needs
	lookTimeout   = 3 * time.Second  // for one server to say how it is
	pause         = 2 * time.Second
	unknownHeight = 30 * time.Second // for a header that nobody has yet
)

// errTrust is a trusted header under which nothing can be verified.
var errTrust = errors.New("consensus: the trusted header")

// headersSource is a statesync.StateProvider that does not give up.
type headersSource struct {
	genesis *types.GenesisDoc
	conf    *cfg.StateSyncConfig
	period  time.Duration // how old the trusted header may be
	log     cmtlog.Logger
	fail    func(error) // is told why it cannot go on
	trusted *tls.Config // of servers that speak TLS; nil: whom the machine trusts

	ctx   context.Context
	close func()
	light *headersRestored // nil before and after a failure; asked by one at a time
	waits atomic.Pointer[string]
}

var _ statesync.StateProvider = (*headersSource)(nil)

// newHeaders returns a Source for what [statesync] of a config.toml says. Servers that speak TLS
// are trusted as trusted says, nil: as the machine does.
func newHeaders(
	g *types.GenesisDoc, conf *cfg.StateSyncConfig, log cmtlog.Logger, trusted *tls.Config,
	fail func(error),
) *headersSource {
	// Homes that began to join with an older release say more than evidence lives.
	period := min(conf.TrustPeriod, g.ConsensusParams.Evidence.MaxAgeDuration/2)
	s := &headersSource{genesis: g, conf: conf, period: period, log: log, trusted: trusted, fail: fail}
	s.ctx, s.close = context.WithCancel(context.Background())
	return s
}

// Close ends all questions.
func (s *headersSource) Close() { s.close() }

// Context ends with the questions.
func (s *headersSource) Context() context.Context { return s.ctx }

// Waits says what a question waits for, empty when none does.
func (s *headersSource) Waits() string {
	if text := s.waits.Load(); text != nil {
		return *text
	}
	return ""
}

// AppHash implements statesync.StateProvider.
func (s *headersSource) AppHash(_ context.Context, height uint64) (hash []byte, err error) {
	err = s.ask(func(ctx context.Context) error {
		hash, err = s.light.appHash(ctx, height)
		return err
	})
	return hash, err
}

// Commit implements statesync.StateProvider.
func (s *headersSource) Commit(_ context.Context, height uint64) (c *types.Commit, err error) {
	err = s.ask(func(ctx context.Context) error {
		c, err = s.light.commit(ctx, height)
		return err
	})
	return c, err
}

// State implements statesync.StateProvider.
func (s *headersSource) State(_ context.Context, height uint64) (state sm.State, err error) {
	err = s.ask(func(ctx context.Context) error {
		state, err = s.light.state(ctx, height)
		return err
	})
	return state, err
}

// ask puts a question until it is answered. The caller's own limit of time is left alone: when it
// ends, CometBFT rejects the snapshot for ever.
func (s *headersSource) ask(question func(context.Context) error) error {
	defer s.waits.Store(nil)
	for begin := time.Now(); ; {
		err := s.once(question)
		if err == nil || s.ctx.Err() != nil {
			return errors.Join(err, s.ctx.Err())
		}
		s.light = nil
		text, final := s.look()
		if final != nil {
			s.fail(final)
			return final
		}
		if text == "" { // all are well, and have another answer: the snapshot may be made up
			if time.Since(begin) > unknownHeight {
				return err
			}
			text = err.Error()
			if errors.Is(err, provider.ErrHeightTooHigh) {
				text = "the blocks after the snapshot"
			}
		}
		s.waits.Store(&text)
		select {
		case <-s.ctx.Done():
		case <-time.After(pause):
		}
	}
}

func (s *headersSource) once(question func(context.Context) error) (err error) {
	ctx, cancel := context.WithTimeout(s.ctx, askTimeout)
	defer cancel()
	if s.light == nil {
		if s.light, err = s.begin(ctx); err != nil {
			s.light = nil
			return err
		}
	}
	return question(ctx)
}

// look asks every server how it is, and returns what has to be waited for, or why waiting is no
// use.
func (s *headersSource) look() (waits string, final error) {
	var away, lacking []string
	all := slices.Compact(slices.Clone(s.conf.RPCServers))
	for _, server := range all {
		text, final := s.lookAt(server)
		if final != nil {
			return "", final
		}
		if text != "" {
			away = append(away, text)
		}
		if strings.Contains(text, pruned) {
			lacking = append(lacking, text)
		}
	}
	if len(lacking) == len(all) {
		return "", fmt.Errorf("%w %d is too old: %s. Trust a newer one: weir join --trust", errTrust,
			s.conf.TrustHeight, strings.Join(lacking, "; "))
	}
	return strings.Join(away, "; "), nil
}

const pruned = "which has blocks only from"

func (s *headersSource) lookAt(server string) (waits string, final error) {
	ctx, cancel := context.WithTimeout(s.ctx, lookTimeout)
	defer cancel()
	c, err := s.server(server)
	if err != nil {
		return "", err
	}
	st, err := c.standing(ctx)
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
		return fmt.Sprintf("%s, %s %d on", server, pruned, st.oldest), nil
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

// AllBlocks tells whether a server says that it has every block of the chain.
func (s *headersSource) AllBlocks() bool {
	return slices.ContainsFunc(s.conf.RPCServers, func(server string) bool {
		ctx, cancel := context.WithTimeout(s.ctx, lookTimeout)
		defer cancel()
		c, err := s.server(server)
		if err != nil {
			return false
		}
		st, err := c.standing(ctx)
		return err == nil && st.oldest == s.genesis.InitialHeight
	})
}
