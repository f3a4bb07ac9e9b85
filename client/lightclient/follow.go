package lightclient

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"slices"
	"sync"
	"time"

	"weir/client/api"
	"weir/client/verify/comet"
	"weir/internal/backoff"
)

// Defaults and limits.
const (
	MaxLag      = time.Minute         // age of the newest header up to which answers rest on it
	TrustPeriod = 14 * 24 * time.Hour // for which the keys of former validators are relied on
	Witnesses   = 2                   // nodes that are asked for the same header
	spacing     = time.Second         // between two headers, unless somebody waits for one
	headsKept   = 256
)

// Options say whom a Follower trusts and asks.
type Options struct {
	Root  comet.Root
	Nodes *Nodes
	// Witnesses is how many of the nodes must have the same header before an answer rests on it; 0:
	// two are asked, and answers come also if none is there.
	Witnesses int
	Dir       string // the newest header is kept here, and what proves a fork
	Log       *slog.Logger
	// Again is the command with which the user goes on from another trust root.
	Again func(root string) string
}

// Follower keeps the newest verified header.
type Follower struct {
	Options
	kept    *comet.Root // the header that was kept by an earlier run; nil: none
	trusted time.Time   // of the newest header that was trusted

	mu    sync.Mutex
	heads []*Head       // ascending; the last is the newest
	moved chan struct{} // closed and replaced with every new one
	hurry chan struct{} // somebody waits
	saved time.Time
	ended error
}

// New returns a follower, which goes on from the header that it had kept.
func New(o Options) (*Follower, error) {
	f := &Follower{Options: o, moved: make(chan struct{}), hurry: make(chan struct{}, 1)}
	if g := o.Root.Genesis; g != nil {
		f.trusted = moment(g.Time)
	}
	return f, f.restore()
}

// Run follows the network until ctx ends, and returns nil then. Its error is a *Fork, which At may
// have met too, or says that the trust root is too old.
func (f *Follower) Run(ctx context.Context) error {
	wait := backoff.New()
	var told time.Time // when it was last said that nothing comes
	for ctx.Err() == nil {
		began := time.Now()
		err := f.step(ctx)
		if why := f.end(err); why != nil {
			return why
		}
		if err != nil {
			if ctx.Err() == nil && time.Since(told) > time.Minute {
				f.Log.Warn("no newer header", "why", Plain(err.Error()))
				told = time.Now()
			}
			_ = wait.Wait(ctx)
			continue
		}
		wait.Reset()
		select {
		case <-ctx.Done():
		case <-f.hurry:
		case <-time.After(spacing - time.Since(began)):
		}
	}
	f.save(true)
	return f.end(nil)
}

// ends reports whether a follower cannot go on.
func ends(err error) bool {
	if _, ok := errors.AsType[*Fork](err); ok {
		return true
	}
	_, ok := errors.AsType[*Expired](err)
	return ok
}

// end ends the follower if it cannot go on after an error. It returns why it has ended, nil if it
// has not.
func (f *Follower) end(err error) error {
	f.mu.Lock()
	defer f.mu.Unlock()
	if f.ended == nil && ends(err) {
		f.ended = err
		close(f.moved)
		f.moved = make(chan struct{})
	}
	return f.ended
}

// over is what callers see of a follower that has ended.
func over(why error) error { return &api.Error{SQLState: "58000", Message: why.Error()} }

// step waits for a newer header, has it witnessed, and takes it.
func (f *Follower) step(ctx context.Context) error {
	root := f.root()
	var head *Head
	var from *Node
	err := f.Nodes.Ask(ctx, func(ctx context.Context, n *Node) (err error) {
		head, err = fetch(ctx, n, root, 0)
		if refusedWith(err, "55000") && root.Height != f.Root.Height { // it has forgotten our header
			head, err = fetch(ctx, n, f.Root, 0)
		}
		from = n
		return err
	})
	if err != nil {
		return err
	}
	if err := f.witness(ctx, root, head, from); err != nil {
		return err
	}
	if err := f.fresh(head); err != nil {
		return err
	}
	f.mu.Lock()
	defer f.mu.Unlock()
	if n := len(f.heads); n > 0 && head.Header.Height <= f.heads[n-1].Header.Height {
		return fmt.Errorf("header %d is not newer than the last", head.Header.Height)
	}
	if f.heads = append(f.heads, head); len(f.heads) > headsKept {
		f.heads = slices.Clone(f.heads[1:])
	}
	close(f.moved)
	f.moved = make(chan struct{})
	f.saveLocked(false)
	return nil
}

// root is what the next header is verified from.
func (f *Follower) root() comet.Root {
	f.mu.Lock()
	defer f.mu.Unlock()
	if n := len(f.heads); n > 0 {
		return f.heads[n-1].Root()
	}
	if f.kept != nil {
		return *f.kept
	}
	return f.Root
}

// Newest returns the newest header whose state is that of a height or a later one, and waits for
// it. It refuses one that is older than lag.
func (f *Follower) Newest(ctx context.Context, state int64, lag time.Duration) (*Head, error) {
	if lag == 0 {
		lag = MaxLag
	}
	for {
		f.mu.Lock()
		moved, ended := f.moved, f.ended
		var h *Head
		if n := len(f.heads); n > 0 {
			h = f.heads[n-1]
		}
		f.mu.Unlock()
		switch {
		case ended != nil:
			return nil, over(ended)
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

// Next returns the first header that is known here whose state is above a height, and waits for it.
func (f *Follower) Next(ctx context.Context, after int64) (*Head, error) {
	if _, err := f.Newest(ctx, after+1, MaxLag); err != nil {
		return nil, err
	}
	f.mu.Lock()
	defer f.mu.Unlock()
	i := slices.IndexFunc(f.heads, func(h *Head) bool { return h.State() > after })
	return f.heads[i], nil
}

// At returns the header that signs the state of a height of the past.
func (f *Follower) At(ctx context.Context, state int64) (*Head, error) {
	newest, err := f.Newest(ctx, 0, MaxLag)
	if err != nil {
		return nil, err
	}
	root, height := f.Root, state+1
	if state < 1 || height > newest.Header.Height || height < root.Height {
		return nil, &api.Error{SQLState: "22023", Message: fmt.Sprintf(
			"height %d is not proven from here: the headers of heights %d to %d are", state,
			max(root.Height-1, 1), newest.State())}
	}
	f.mu.Lock()
	for _, h := range f.heads {
		if h.Header.Height == height {
			f.mu.Unlock()
			return h, nil
		}
		if h.Header.Height < height {
			root = h.Root()
		}
	}
	f.mu.Unlock()
	var head *Head
	var from *Node
	err = f.Nodes.Ask(ctx, func(ctx context.Context, n *Node) (err error) {
		head, err = fetch(ctx, n, root, height)
		from = n
		return err
	})
	if err == nil {
		err = f.witness(ctx, root, head, from)
	}
	if why := f.end(err); why != nil {
		return nil, over(why)
	}
	if err != nil {
		return nil, err
	}
	return head, nil
}
