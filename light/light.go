package light

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"weir/app/auth"
	"weir/client/api"
	"weir/client/lightclient"
	"weir/client/verify"
	"weir/ledger/proof"
	"weir/node/pgwire"
	"weir/node/session"
)

// Light provides the verified states of a network. It implements session.Node.
type Light struct {
	*lightclient.Follower
	MaxLag time.Duration // maximum age of the newest header; 0 means the default
	// MaxProofMemory is verify.Options.MaxMemory for the proofs of queries and lineages.
	MaxProofMemory int64
	// Demand is what the definitions behind every answer must meet.
	Demand verify.Demand

	unsealer *unsealer   // nil if no sealed columns are decrypted
	replicas *replicaSet // nil if there are no local replicas

	// if nil, rows are validated only in the block
	validate func(now Verified, r session.Rows) (row int, err error)
	// if nil, explicit transactions can only read
	try Try
	// Read, if set, lets queries call routines that run queries; see light/write.
	Read Read

	cache *rangeCache
	roots rootCache
	last  atomic.Pointer[metadata]
}

var _ session.Node = (*Light)(nil)

// New returns a light node that takes its headers from f. The caller must run f.
func New(f *lightclient.Follower, lag time.Duration) *Light {
	return &Light{Follower: f, MaxLag: lag, cache: newRangeCache(CopiesMax)}
}

// requestTimeout bounds requests that have no statement deadline, such as checking that a role
// exists.
const requestTimeout = 30 * time.Second

// Newest implements session.Node.
func (l *Light) Newest(ctx context.Context, height int64) (session.State, error) {
	lag := cmp.Or(session.Lag(ctx), l.MaxLag)
	head, err := l.Follower.Newest(ctx, height, lag)
	if err != nil {
		return nil, toSQLError(err)
	}
	return l.StateAt(ctx, head)
}

// At implements session.Node.
func (l *Light) At(ctx context.Context, height int64) (session.State, error) {
	head, err := l.Follower.At(lightclient.OnInvalidResponse(ctx, noticesOf(ctx).warn), height)
	if err != nil {
		return nil, toSQLError(noNodeError(err))
	}
	return l.StateAt(ctx, head)
}

// HasRole implements session.Node.
func (l *Light) HasRole(role string) (bool, error) {
	ctx, cancel := context.WithTimeout(context.Background(), requestTimeout)
	defer cancel()
	s, err := l.Newest(session.WithLag(ctx, 0), 0) // the session may accept stale rows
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
		return txnState{s}, nil
	}
	return s, nil
}

func (l *Light) open(ctx context.Context, head *lightclient.Head) (*state, error) {
	v := noticesOf(ctx)
	k, err := l.loadMetadata(lightclient.OnInvalidResponse(ctx, v.warn), head)
	if err != nil {
		return nil, err
	}
	return &state{metadata: k, l: l, at: head, notices: v}, nil
}

// toSQLError converts an API error or a timeout into an error for PostgreSQL clients.
func toSQLError(err error) error {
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

// rootCacheHeights is the number of heights whose unit roots are cached.
const rootCacheHeights = 8

// rootCache caches the proven roots of units at the most recent heights.
type rootCache struct {
	mu sync.Mutex
	at map[int64]map[proof.Unit]proof.Hash
}

func (r *rootCache) get(height int64, u proof.Unit) (proof.Hash, bool) {
	r.mu.Lock()
	defer r.mu.Unlock()
	h, ok := r.at[height][u]
	return h, ok
}

func (r *rootCache) put(height int64, u proof.Unit, root proof.Hash) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.at[height] == nil {
		if r.at == nil {
			r.at = map[int64]map[proof.Unit]proof.Hash{}
		}
		for len(r.at) >= rootCacheHeights {
			least := slices.Min(slices.Collect(maps.Keys(r.at)))
			if height < least { // older than every cached height
				return
			}
			delete(r.at, least)
		}
		r.at[height] = map[proof.Unit]proof.Hash{}
	}
	r.at[height][u] = root
}
