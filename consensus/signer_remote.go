package consensus

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"sync"
	"sync/atomic"
	"time"

	cfg "github.com/cometbft/cometbft/config"
	cs "github.com/cometbft/cometbft/consensus"
	"github.com/cometbft/cometbft/crypto"
	cmtproto "github.com/cometbft/cometbft/proto/tendermint/types"
	"github.com/cometbft/cometbft/types"
	"github.com/prometheus/client_golang/prometheus"

	"weir/client/api"
	"weir/consensus/remotesigner"
)

// errSignerAway tells CometBFT that there is no signature now. The cause is logged once, not for
// every vote.
var errSignerAway = errors.New("the remote signer does not sign")

// missedInterval is how often a missed vote is offered to the signer.
const missedInterval = 250 * time.Millisecond

// remoteValidator is a PrivValidator whose key is in a remote signer.
//
// CometBFT asks for each vote once, and a round without a quorum has no timeout. A vote that was
// missed while the signer was away would therefore halt a network that needs it for good. So the
// newest missed vote is signed in the background, and then handed to consensus. Until that
// succeeds, consensus does not wait for the signer.
type remoteValidator struct {
	key      crypto.PubKey
	listener *remotesigner.Listener
	record   *signingRecord
	log      *slog.Logger
	missed   atomic.Pointer[cmtproto.Vote]
	wake     chan struct{}
	stop     context.CancelFunc
	retrying sync.WaitGroup

	mu       sync.Mutex
	failure  error                 // of the last request for a signature
	failedIn *remotesigner.Session // a new session starts without a failure
}

// listenForSigner returns the validator of a home with a remote signer, and disables CometBFT's own
// listener in c.
func listenForSigner(
	c *cfg.Config, s *signer, chainID string, log *slog.Logger, raise func(error),
) (*remoteValidator, error) {
	address, err := signerAddress(c)
	if err != nil {
		return nil, err
	}
	identity, err := nodeKey(c.RootDir, c)
	if err != nil {
		return nil, err
	}
	l, err := remotesigner.Listen(remotesigner.Config{
		Address: address, Identity: identity.PrivKey, ChainID: chainID, Key: s.key.PubKey, Log: log,
	})
	if err != nil {
		return nil, fmt.Errorf("consensus: %w", err)
	}
	log.Info("waiting for the remote signer", "address", c.PrivValidatorListenAddr)
	if address.Open() {
		log.Warn("anyone who reaches priv_validator_laddr can keep this node from voting: " +
			"write it as tcp://SIGNER@HOST:PORT")
	}
	c.PrivValidatorListenAddr = ""
	return &remoteValidator{
		key: s.key.PubKey, listener: l, log: log, wake: make(chan struct{}, 1), stop: func() {},
		record: &signingRecord{
			signer: s, path: c.PrivValidatorStateFile(), chainID: chainID,
			raise: raise,
		},
	}, nil
}

func signerAddress(c *cfg.Config) (remotesigner.Address, error) {
	a, err := remotesigner.ParseAddress(c.PrivValidatorListenAddr)
	if err != nil {
		err = fmt.Errorf("consensus: priv_validator_laddr in config.toml: %w", err)
	}
	return a, err
}

// attach starts to hand missed votes to a node's consensus. Like close, it accepts a nil receiver.
func (r *remoteValidator) attach(n *Node, metrics prometheus.Registerer) error {
	if r == nil {
		return nil
	}
	state, ok := n.book.view.state.(*cs.State)
	if !ok {
		return errors.New("consensus: CometBFT does not expose its consensus state")
	}
	var ctx context.Context
	ctx, r.stop = context.WithCancel(context.Background())
	r.retrying.Go(func() { r.retryMissed(ctx, state, n.node.BlockStore().Height) })
	if metrics == nil {
		return nil
	}
	return metrics.Register(prometheus.NewGaugeFunc(prometheus.GaugeOpts{
		Name: "weir_signer_up", Help: "1 if the remote signer is connected and signs, else 0.",
	}, func() float64 {
		if r.problem() != nil {
			return 0
		}
		return 1
	}))
}

func (r *remoteValidator) close() {
	if r != nil {
		r.stop()
		r.listener.Close()
		r.retrying.Wait()
	}
}

// GetPubKey implements types.PrivValidator.
func (r *remoteValidator) GetPubKey() (crypto.PubKey, error) { return r.key, nil }

// SignVote implements types.PrivValidator.
func (r *remoteValidator) SignVote(_ string, v *cmtproto.Vote) error {
	if r.missed.Load() == nil {
		if err := r.signVote(v); !errors.Is(err, errSignerAway) {
			return err
		}
	}
	r.missed.Store(new(*v))
	select {
	case r.wake <- struct{}{}:
	default:
	}
	return errSignerAway
}

// SignProposal implements types.PrivValidator. A missed proposal only costs a round.
func (r *remoteValidator) SignProposal(_ string, p *cmtproto.Proposal) error {
	if r.missed.Load() != nil {
		return errSignerAway
	}
	return r.record.proposal(p, func() error {
		return r.request(func(s *remotesigner.Session) error { return s.SignProposal(p) })
	})
}

func (r *remoteValidator) signVote(v *cmtproto.Vote) error {
	return r.record.vote(v, func() error {
		return r.request(func(s *remotesigner.Session) error { return s.SignVote(v) })
	})
}

// request asks the signer for a signature, and notes the outcome for problem.
//
// Errors: errSignerAway.
func (r *remoteValidator) request(sign func(*remotesigner.Session) error) error {
	s, err := r.listener.Session()
	if err != nil {
		return errSignerAway
	}
	err = sign(s)
	r.mu.Lock()
	defer r.mu.Unlock()
	if err != nil && r.failure == nil {
		r.log.Warn(errSignerAway.Error(), "cause", err)
	}
	if r.failure, r.failedIn = err, s; err != nil {
		return errSignerAway
	}
	return nil
}

func (r *remoteValidator) retryMissed(ctx context.Context, state *cs.State, decided func() int64) {
	for {
		select {
		case <-r.wake:
		case <-time.After(missedInterval):
		case <-ctx.Done():
			return
		}
		missed := r.missed.Load()
		if missed == nil || missed.Height <= decided() {
			continue
		}
		signed := *missed
		err := r.signVote(&signed)
		if errors.Is(err, errSignerAway) {
			continue
		}
		r.missed.CompareAndSwap(missed, nil)
		vote, invalid := types.VoteFromProto(&signed)
		if err = cmp.Or(err, invalid); err == nil {
			_, err = state.AddVote(vote, "") // as its own, which it syncs to the WAL before sending
		}
		if err != nil {
			r.log.Error("failed signing a missed vote", "err", err)
		}
	}
}

// problem returns why the signer does not sign, or nil.
func (r *remoteValidator) problem() error {
	s, err := r.listener.Session()
	r.mu.Lock()
	defer r.mu.Unlock()
	if err == nil && s == r.failedIn {
		return r.failure
	}
	return err
}

// Signer returns the state of the remote signer, or nil if the node has its validator key itself.
func (n *Node) Signer() *api.Signer {
	if n.remote == nil {
		return nil
	}
	if err := n.remote.problem(); err != nil {
		return &api.Signer{Problem: err.Error()}
	}
	return &api.Signer{Up: true}
}
