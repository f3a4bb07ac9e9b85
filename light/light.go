package light

import (
	"context"
	"sync"
	"sync/atomic"
	"time"

	"weir/app/auth"
	"weir/client/api"
	"weir/client/lightclient"
	"weir/ledger/proof"
	"weir/node/pgwire"
	"weir/node/session"
)

// Light has the verified states of a network. It implements session.Node.
type Light struct {
	*lightclient.Follower
	MaxLag time.Duration // age of the newest header up to which it answers; 0: the default

	unsealer *unsealer // nil: nothing is opened
	kept     *keeping  // nil: nothing is kept

	judge func(now Verified, r session.Rows) (row int, err error) // nil: the block judges
	try   Try                                                     // nil: blocks only read

	copies *rangeCache
	roots  roots
	last   atomic.Pointer[known]
}

var _ session.Node = (*Light)(nil)

// New returns a light node over a follower, which its caller runs.
func New(f *lightclient.Follower, lag time.Duration) *Light {
	return &Light{Follower: f, MaxLag: lag, copies: newRangeCache(CopiesMax)}
}

// askWait bounds questions that no statement bounds, such as whether a role exists.
const askWait = 30 * time.Second

// Newest implements session.Node.
func (l *Light) Newest(ctx context.Context, height int64) (session.State, error) {
	lag := session.Lag(ctx)
	if lag == 0 {
		lag = l.MaxLag
	}
	head, err := l.Follower.Newest(ctx, height, lag)
	if err != nil {
		return nil, refused(err)
	}
	return l.StateAt(ctx, head)
}

// At implements session.Node.
func (l *Light) At(ctx context.Context, height int64) (session.State, error) {
	head, err := l.Follower.At(lightclient.Hearing(ctx, voiceOf(ctx).hear), height)
	if err != nil {
		return nil, refused(noNodeError(err))
	}
	return l.StateAt(ctx, head)
}

// HasRole implements session.Node.
func (l *Light) HasRole(role string) (bool, error) {
	ctx, cancel := context.WithTimeout(context.Background(), askWait)
	defer cancel()
	s, err := l.Newest(ctx, 0)
	if err != nil {
		return false, err
	}
	return auth.RoleExists(stateOf(s).roles, role)
}

// StateAt returns the state that a verified header signs.
func (l *Light) StateAt(ctx context.Context, head *lightclient.Head) (session.State, error) {
	s, err := l.open(ctx, head)
	if err != nil {
		return nil, err
	}
	if l.try != nil {
		return ground{s}, nil
	}
	return s, nil
}

func (l *Light) open(ctx context.Context, head *lightclient.Head) (*state, error) {
	v := voiceOf(ctx)
	k, err := l.know(lightclient.Hearing(ctx, v.hear), head)
	if err != nil {
		return nil, err
	}
	return &state{known: k, l: l, at: head, voice: v}, nil
}

// refused is an error as clients of PostgreSQL see it.
func refused(err error) error {
	if e, ok := err.(*api.Error); ok {
		return &pgwire.Error{SQLState: e.SQLState, Message: e.Message, Hint: e.Hint}
	}
	if err == context.DeadlineExceeded {
		return &pgwire.Error{
			SQLState: "57P03", Message: "no node has sent a provable header yet",
			Hint: "Check with weir status --node URL whether it answers.",
		}
	}
	return err
}

// heightsKept is how many heights have their roots remembered.
const heightsKept = 8

// roots are the proven roots of units at the last heights.
type roots struct {
	mu sync.Mutex
	at map[int64]map[proof.Unit]proof.Hash
}

func (r *roots) get(height int64, u proof.Unit) (proof.Hash, bool) {
	r.mu.Lock()
	defer r.mu.Unlock()
	h, ok := r.at[height][u]
	return h, ok
}

func (r *roots) put(height int64, u proof.Unit, root proof.Hash) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.at[height] == nil {
		if r.at == nil {
			r.at = map[int64]map[proof.Unit]proof.Hash{}
		}
		for len(r.at) >= heightsKept {
			least := height
			for h := range r.at {
				least = min(least, h)
			}
			if least == height { // older than all that are there
				return
			}
			delete(r.at, least)
		}
		r.at[height] = map[proof.Unit]proof.Hash{}
	}
	r.at[height][u] = root
}
