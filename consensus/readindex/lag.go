package readindex

import (
	"context"
	"math"
	"sync"
	"time"

	abci "github.com/cometbft/cometbft/abci/types"
)

// Unknown is the lag of a node that has not been current at any time since it started.
const Unknown = time.Duration(math.MaxInt64)

const (
	// probeWait is how long readers wait for a confirmation before they are told that the node lags.
	// Later readers do not wait until the node has been current again.
	probeWait = time.Second
	// startWait replaces probeWait just after startup, when the node usually has to find its peers and
	// fetch a few blocks.
	startWait = 10 * time.Second
	// probeLife is how long a background probe keeps trying after that.
	probeLife = 10 * time.Second
)

// progress tracks the application's height, and the last moment at which it was current.
type progress struct {
	started time.Time

	mu        sync.Mutex
	height    int64         // last height committed since startup, or 0
	moved     chan struct{} // closed and replaced by each Commit
	online    time.Time     // when the node started looking for peers
	current   time.Time     // zero if never current
	probing   bool          // a confirmation is running in the background
	waitUntil time.Time     // readers wait for probes until then; zero if none is outstanding
}

func (p *progress) init() { p.started, p.moved = time.Now(), make(chan struct{}) }

func (p *progress) committed() (height int64, moved <-chan struct{}) {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.height, p.moved
}

// noteCurrent records that the state includes every block decided before at.
func (p *progress) noteCurrent(at time.Time) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if at.After(p.current) {
		p.current = at
	}
	if time.Since(at) < probeLife {
		p.waitUntil = time.Time{}
	}
}

func (p *progress) lag() time.Duration {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.current.IsZero() {
		return Unknown
	}
	return time.Since(p.current)
}

// OnStart implements service.Service. It is called after the stored blocks have been replayed.
func (r *Reactor) OnStart() error {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.online = time.Now()
	if r.remote != nil {
		go r.answerQueued()
	}
	return nil
}

// Lag returns an upper bound on how long ago the oldest block that this node lacks was decided, or
// Unknown. If the bound is above limit, it first asks the validators and waits briefly, so an idle
// network does not look like a lagging node. After such a confirmation the lag is 0.
func (r *Reactor) Lag(ctx context.Context, limit time.Duration) time.Duration {
	lag := r.lag()
	if lag <= limit {
		return lag
	}
	asked := time.Now()
	if r.alone() {
		r.noteCurrent(asked)
		return 0
	}
	ctx, cancel := context.WithDeadline(ctx, r.startProbe())
	defer cancel()
	if ctx.Err() == nil && r.Confirm(ctx) == nil {
		return 0
	}
	if lag = r.lag(); lag != Unknown {
		lag = max(0, lag-time.Since(asked)) // as of the call
	}
	return lag
}

// alone reports whether this node is the only validator and has no peers. Such a node never lags,
// however long its blocks take.
func (r *Reactor) alone() bool {
	if r.Switch.Peers().Size() > 0 {
		return false
	}
	_, next, err := r.chain.Stored()
	return err == nil && next[0] != nil && next[0].Size() == 1 &&
		next[0].HasAddress(r.public.Address())
}

// startProbe returns the deadline until which readers wait for a confirmation. Once that has
// passed, it keeps a confirmation running in the background instead.
func (r *Reactor) startProbe() time.Time {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.waitUntil.IsZero() {
		r.waitUntil = time.Now().Add(probeWait)
		if first := r.online.Add(startWait); r.current.IsZero() && first.After(r.waitUntil) {
			r.waitUntil = first
		}
	} else if !r.probing && time.Now().After(r.waitUntil) {
		r.probing = true
		go func() {
			ctx, cancel := context.WithTimeout(context.Background(), probeLife)
			defer cancel()
			_ = r.Confirm(ctx) // the next reader starts another
			r.mu.Lock()
			defer r.mu.Unlock()
			r.probing = false
		}()
	}
	return r.waitUntil
}

// Watch wraps app so that the reactor observes its commits.
func (r *Reactor) Watch(app abci.Application) abci.Application {
	return &progressApp{Application: app, progress: &r.progress}
}

type progressApp struct {
	abci.Application
	progress  *progress
	height    int64 // of the block being executed
	blockTime time.Time
}

// FinalizeBlock implements abci.Application.
func (w *progressApp) FinalizeBlock(ctx context.Context, r *abci.RequestFinalizeBlock) (
	*abci.ResponseFinalizeBlock, error,
) {
	w.height, w.blockTime = r.Height, r.Time
	if now := time.Now(); now.Before(w.blockTime) { // the validators' clocks are ahead
		w.blockTime = now
	}
	return w.Application.FinalizeBlock(ctx, r)
}

// Commit implements abci.Application. A block is created after its block time, so everything
// decided before that time is in earlier blocks. Blocks from before startup are ignored, because
// they do not show what the network did while the node was down.
func (w *progressApp) Commit(
	ctx context.Context, r *abci.RequestCommit,
) (*abci.ResponseCommit, error) {
	res, err := w.Application.Commit(ctx, r)
	if err != nil {
		return nil, err
	}
	p := w.progress
	if w.blockTime.After(p.started) {
		p.noteCurrent(w.blockTime)
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	close(p.moved)
	p.height, p.moved = w.height, make(chan struct{})
	return res, nil
}
