package lightclient

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"math"
	"slices"
	"sync"
	"time"

	"weir/client"
	"weir/client/api"
	"weir/client/verify/comet"
	"weir/client/witness"
	"weir/internal/backoff"
)

// Defaults and limits.
const (
	MaxLag         = time.Minute         // maximum age of the latest header for serving queries
	TrustPeriod    = 14 * 24 * time.Hour // how long the keys of former validators are trusted
	Witnesses      = 2                   // number of other nodes asked to confirm a header
	headerInterval = time.Second         // minimum interval between headers unless a caller is waiting
	maxCachedHeads = 256
)

// Options configures the trust root and the nodes of a Follower.
type Options struct {
	Root  comet.Root
	Nodes *Nodes
	// Witnesses is the number of other nodes that must confirm a header before it is used. With 0, two
	// are asked, but a header is accepted even if none responds.
	Witnesses int
	Dir       string // directory for the latest header and for proofs of forks
	Log       *slog.Logger
	// Again returns the command line with which the user can restart from the given trust root.
	Again func(root string) string
	// Policy, if set, names the outside witnesses that must have cosigned a header before it is used.
	Policy *witness.Policy
}

// Follower tracks the latest verified header of a network, or of the private database that its
// nodes address. Root is the network's in either case.
type Follower struct {
	Options
	// Members admits the nodes of a private database, and is nil for a network.
	Members *client.Members

	network    *Follower   // nil unless f follows a private database
	start      comet.Root  // of the followed chain: Root, or zero for a private database
	savedRoot  *comet.Root // the header saved by an earlier run, or nil
	validators []byte      // hash of those after the latest header; earlier releases did not save it
	trusted    time.Time   // time of the latest trusted header

	mu       sync.Mutex
	heads    []*Head       // in ascending order of height
	advanced chan struct{} // closed and replaced on each new header
	hurry    chan struct{} // signals that a caller is waiting for a header
	saved    time.Time
	fatalErr error
}

// New returns a Follower. It resumes from the header saved in Dir, if there is one.
func New(o Options) (*Follower, error) {
	f := newFollower(o)
	f.trusted = f.rootTime()
	if err := f.restore(); err != nil || o.Nodes == nil || o.Nodes.Database() == "" {
		return f, err
	}
	return newDatabaseFollower(f)
}

func newFollower(o Options) *Follower {
	return &Follower{
		Options: o, start: o.Root, advanced: make(chan struct{}), hurry: make(chan struct{}, 1),
	}
}

// Run follows the network until ctx is done, and then returns nil. It fails with a *Fork, which may
// also have been detected by At, or with an *Expired if the trust root is too old.
func (f *Follower) Run(ctx context.Context) error {
	if f.network != nil {
		var stop func()
		ctx, stop = f.runNetwork(ctx)
		defer stop()
	}
	wait := backoff.New()
	var lastWarning time.Time // when the lack of new headers was last logged
	for ctx.Err() == nil {
		began := time.Now()
		err := f.step(ctx)
		if why := f.failIfFatal(err); why != nil {
			return why
		}
		if err != nil && !errors.Is(err, errIdle) {
			if ctx.Err() == nil && time.Since(lastWarning) > time.Minute {
				f.Log.Warn("no newer header", "why", Plain(err.Error()))
				lastWarning = time.Now()
			}
			_ = wait.Wait(ctx)
			continue
		}
		wait.Reset()
		select {
		case <-ctx.Done():
		case <-f.hurry:
		case <-time.After(headerInterval - time.Since(began)):
		}
	}
	f.save(true)
	return f.failIfFatal(nil)
}

// isFatal reports whether err prevents the follower from continuing.
func isFatal(err error) bool {
	if _, ok := errors.AsType[*Fork](err); ok {
		return true
	}
	_, ok := errors.AsType[*Expired](err)
	return ok
}

// failIfFatal stops the follower if err is fatal. It returns the error that has stopped the
// follower, or nil if it is still running.
func (f *Follower) failIfFatal(err error) error {
	f.mu.Lock()
	defer f.mu.Unlock()
	if f.fatalErr == nil && isFatal(err) {
		f.fatalErr = err
		close(f.advanced)
		f.advanced = make(chan struct{})
	}
	return f.fatalErr
}

// stoppedError returns the error that callers receive once the follower has stopped.
func stoppedError(why error) error { return &api.Error{SQLState: "58000", Message: why.Error()} }

// step waits for a newer header, checks it against the witnesses and records it.
func (f *Follower) step(ctx context.Context) error {
	var root comet.Root
	var head *Head
	var from *Node
	err := f.Nodes.Ask(ctx, func(ctx context.Context, n *Node) (err error) {
		root = f.root()
		head, err = f.fetch(ctx, n, root, 0)
		if refusedWith(err, "55000") && f.network == nil && root.Height != f.Root.Height {
			root = f.Root
			head, err = f.fetchAcrossGap(ctx, n)
		}
		if from = n; err != nil {
			return err
		}
		return f.CheckCosigned(ctx, &head.Header)
	})
	if err != nil {
		return err
	}
	if err := f.witness(ctx, root, head, from); err != nil {
		return err
	}
	if err := f.checkTrustPeriod(head); err != nil {
		return err
	}
	f.mu.Lock()
	defer f.mu.Unlock()
	if n := len(f.heads); n > 0 && head.Header.Height <= f.heads[n-1].Header.Height {
		return fmt.Errorf("header %d is not newer than the last", head.Header.Height)
	}
	if f.heads = append(f.heads, head); len(f.heads) > maxCachedHeads {
		f.heads = slices.Clone(f.heads[1:])
	}
	f.validators = head.Header.NextValidatorsHash
	close(f.advanced)
	f.advanced = make(chan struct{})
	f.saveLocked(false)
	return nil
}

// root returns the trust root from which the next header is verified.
func (f *Follower) root() comet.Root {
	f.mu.Lock()
	defer f.mu.Unlock()
	if n := len(f.heads); n > 0 {
		return f.heads[n-1].Root()
	}
	if f.savedRoot != nil {
		return *f.savedRoot
	}
	return f.start
}

// Newest waits until the latest header commits to the state of the given height or a later one, and
// returns that header. It fails if the header is older than lag.
func (f *Follower) Newest(ctx context.Context, state int64, lag time.Duration) (*Head, error) {
	lag = cmp.Or(lag, MaxLag)
	for woken := false; ; {
		f.mu.Lock()
		moved, ended := f.advanced, f.fatalErr
		var h *Head
		if n := len(f.heads); n > 0 {
			h = f.heads[n-1]
		}
		f.mu.Unlock()
		switch {
		case ended != nil:
			return nil, stoppedError(ended)
		case h != nil && h.State() >= state && !woken && time.Since(h.Time()) > lag:
			f.wake(ctx)
			woken = true
			continue
		case h != nil && h.State() >= state:
			if age := time.Since(h.Time()); age > lag {
				return nil, &api.Error{
					SQLState: "57P03", Message: fmt.Sprintf(
						"the newest verified block is %s old", age.Round(time.Second)),
					Hint: "Check with weir status whether the network makes blocks, or accept older " +
						"answers with SET weir.max_lag.",
				}
			}
			return h, nil
		}
		select {
		case f.hurry <- struct{}{}:
		default:
		}
		select {
		case <-moved:
		case <-ctx.Done():
			return nil, context.Cause(ctx)
		}
	}
}

// Next returns the first known header whose state is above the given height, waiting for one if
// necessary.
func (f *Follower) Next(ctx context.Context, after int64) (*Head, error) {
	if _, err := f.Newest(ctx, after+1, MaxLag); err != nil {
		return nil, err
	}
	f.mu.Lock()
	defer f.mu.Unlock()
	i := slices.IndexFunc(f.heads, func(h *Head) bool { return h.State() > after })
	return f.heads[i], nil
}

// At returns the header that commits to the state of a past height.
func (f *Follower) At(ctx context.Context, state int64) (*Head, error) {
	newest, err := f.Newest(ctx, 0, MaxLag)
	if err != nil {
		return nil, err
	}
	return f.before(ctx, newest, state)
}

// CheckFollowed returns an error unless a header is on the chain that f follows. Signatures that
// lead from the original trust root do not show that: they may be those of former validators. It
// waits until f has reached the header's height.
func (f *Follower) CheckFollowed(ctx context.Context, h *comet.Header) error {
	newest, err := f.Newest(ctx, h.Height-1, math.MaxInt64)
	if err != nil {
		return err
	}
	own, err := f.before(ctx, newest, h.Height-1)
	if err != nil {
		// A header that is pruned, or older than the trust root, can still be proven by a later one.
		past := new(Head)
		past.Header = *h
		if f.network != nil || f.failIfFatal(nil) != nil || f.proveAncestor(ctx, past, newest) != nil {
			return err
		}
		return f.CheckCosigned(ctx, h)
	}
	if own.Header.Hash() != h.Hash() {
		return fmt.Errorf("header %d is not on the chain that this machine follows", h.Height)
	}
	return nil
}

// before is like At, given the newest header.
func (f *Follower) before(ctx context.Context, newest *Head, state int64) (*Head, error) {
	root, height, since := f.start, state+1, f.rootTime()
	if state < 1 || height > newest.Header.Height || height < root.Height {
		return nil, &api.Error{SQLState: "22023", Message: fmt.Sprintf(
			"height %d cannot be verified from this trust root: only heights %d to %d can", state,
			max(root.Height-1, 1), newest.State())}
	}
	f.mu.Lock()
	for _, h := range f.heads {
		if h.Header.Height == height {
			f.mu.Unlock()
			return h, nil
		}
		if h.Header.Height < height {
			root, since = h.Root(), h.Time()
		}
	}
	f.mu.Unlock()
	var head *Head
	var from *Node
	err := f.Nodes.Ask(ctx, func(ctx context.Context, n *Node) (err error) {
		head, err = f.fetch(ctx, n, root, height)
		if from = n; err != nil {
			return err
		}
		return f.CheckCosigned(ctx, &head.Header)
	})
	if err == nil {
		err = f.witness(ctx, root, head, from)
	}
	if err == nil && f.network == nil && expired(since) {
		err = f.confirmPast(ctx, head, newest)
	}
	if why := f.failIfFatal(err); why != nil {
		return nil, stoppedError(why)
	}
	if err != nil {
		return nil, err
	}
	return head, nil
}
