package changefeed

import (
	"context"
	"errors"
	"fmt"
	"math"
	"net/http"
	"slices"
	"time"

	"weir/client/api"
	"weir/client/lightclient"
	"weir/internal/backoff"
	"weir/light"
	"weir/node/answers"
	"weir/node/pgwire"
)

const (
	// Ahead is how many blocks beyond the newest a feed may begin: who comes from another node can
	// know more than this one.
	Ahead = 1000
	// EveryMax is the longest step. Nodes prove no difference over a longer one.
	EveryMax = 1000

	beginTries = 10 // within 6 seconds

	always = time.Duration(math.MaxInt64) // however old a header is, what it proves has happened
)

// Feed says what to follow.
type Feed struct {
	Relation string
	From     int64  // a height: its changes and those below are not delivered; 0: the newest
	Header   string // of From, if an earlier run has verified it: see Proof
	Snapshot bool   // the rows as of From come first
	Every    int64  // blocks in a step, at most EveryMax; only the net change of a step is proven
	UpTo     int64  // the feed ends with the last step that goes no further; 0: it goes on
}

// Proof says what proves a step.
type Proof struct {
	Since  int64  // the height that the changes lead from; 0: they are all rows
	Header string // HEIGHT:HASH of the header that signs the state that they lead to
}

// Deliver takes events as those of api.Changes: the first has the columns.
type Deliver func(*api.Changes, *Proof) error

// Follow delivers changes, in order, until ctx ends, deliver fails, or UpTo is reached, which is no
// error. Somebody else runs the follower. It waits for nodes that fail, and ends once all of them
// have lied. An *api.Error that is not theirs says why a relation cannot be followed further.
func Follow(ctx context.Context, f *lightclient.Follower, feed Feed, deliver Deliver) error {
	w := &follower{Light: light.New(f, 0), feed: feed, deliver: deliver}
	wait := backoff.New()
	for tries := 1; ; tries++ { // nodes may be busy
		err := w.begin(ctx)
		if err == nil {
			break
		}
		if tries == beginTries || !w.passes(err) || wait.Wait(ctx) != nil {
			return shown(w.explained(ctx, err))
		}
	}
	wait.Reset()
	var told time.Time
	for {
		to := w.at.height() + feed.Every
		if w.scan {
			to = w.at.height()
		}
		if feed.UpTo > 0 && to > feed.UpTo {
			return nil
		}
		// Its errors say that the follower has ended: there is nothing to wait for.
		newest, err := f.Newest(ctx, to, always)
		if err != nil {
			return err
		}
		some, err := w.run(ctx, newest.State())
		if err == nil && !some {
			err = w.step(ctx, to)
		}
		switch {
		case err == nil:
			wait.Reset()
			continue
		case ctx.Err() != nil:
			return ctx.Err()
		case !w.passes(err):
			return shown(w.explained(ctx, err))
		}
		if time.Since(told) > time.Minute {
			f.Log.Warn(fmt.Sprintf("no proof of block %d yet", to), "why",
				lightclient.Plain(shown(err).Error()))
			told = time.Now()
		}
		if err := wait.Wait(ctx); err != nil {
			return err
		}
	}
}

// follower is a place that moves on.
type follower struct {
	*light.Light
	feed    Feed
	deliver Deliver

	at    *point
	scan  bool  // the rows as of at have yet to come
	given int64 // rows of the next step that were delivered before it failed
	alone bool  // nodes prove one step at a time
}

// begin finds the relation as of the height that the feed begins with.
func (w *follower) begin(ctx context.Context) error {
	head, err := w.Follower.Newest(ctx, 0, 0)
	if err != nil {
		return err
	}
	if from := w.feed.From; from > 0 {
		if from > head.State()+Ahead {
			return &api.Error{SQLState: "55000", Message: fmt.Sprintf(
				"block %d is yet to come: the newest is %d", from, head.State())}
		}
		if _, err := w.Follower.Newest(ctx, from, always); err != nil {
			return err
		}
		if head, err = w.Follower.At(ctx, from); err != nil {
			return err
		}
	}
	if name := named(head); w.feed.Header != "" && w.feed.Header != name {
		return &api.Error{SQLState: "58000", Message: fmt.Sprintf(
			"the feed has followed header %s, and this network has %s: it is another one, or has forked",
			w.feed.Header, name)}
	}
	if w.at, err = w.find(ctx, head); err != nil {
		return err
	}
	if w.scan = w.feed.Snapshot; !w.scan && w.at.def.Stored() {
		if err := w.readRoot(ctx, w.at); err != nil {
			return err
		}
	}
	return w.deliver(&api.Changes{Height: w.at.height(), Columns: w.at.columns()}, w.proof(w.at))
}

func named(h *lightclient.Head) string {
	return fmt.Sprintf("%d:%s", h.Header.Height, h.Header.Hash())
}

func (w *follower) proof(to *point) *Proof {
	p := &Proof{Header: named(to.head)}
	if to != w.at {
		p.Since = w.at.height()
	}
	return p
}

// step delivers what has changed up to a height, and moves there.
func (w *follower) step(ctx context.Context, height int64) error {
	next := w.at
	if !w.scan {
		head, err := w.Follower.At(ctx, height)
		if err != nil {
			return err
		}
		if next, err = w.move(ctx, head); err != nil {
			return err
		}
	}
	return w.give(next, func(out *lines) error {
		if next.def.Stored() {
			return w.table(ctx, next, out)
		}
		return w.stream(ctx, next, out)
	})
}

// give delivers what changes finds, and moves on.
func (w *follower) give(next *point, changes func(*lines) error) error {
	proof := w.proof(next)
	out := &lines{skip: w.given, deliver: func(rows []api.RowChange, whole bool) error {
		e := &api.Changes{Height: next.height(), Snapshot: w.scan, Changes: rows, Whole: whole}
		if err := w.deliver(e, proof); err != nil {
			return &stopped{err}
		}
		w.given += int64(len(rows))
		return nil
	}}
	if err := changes(out); err != nil {
		return err
	}
	if err := out.flush(true); err != nil {
		return err
	}
	w.at, w.scan, w.given = next, false, 0
	return nil
}

// stopped is an error of the caller's.
type stopped struct{ error }

func (s *stopped) Unwrap() error { return s.error }

// nobody reports whether no node is left that has not lied.
func (w *follower) nobody() bool {
	return !slices.ContainsFunc(w.Nodes.All, (*lightclient.Node).Present)
}

// passes reports whether a failure may pass: nodes are away or behind, and not all have lied.
func (w *follower) passes(err error) bool {
	if w.nobody() {
		return false
	}
	if _, ok := errors.AsType[*stopped](err); ok {
		return false
	}
	if e, ok := errors.AsType[*api.Error](err); ok {
		yet := e.Status == http.StatusNotFound && e.SQLState == "55000" // a block that it will have
		return yet || e.Status >= http.StatusInternalServerError || e.SQLState == "57P03"
	}
	if e, ok := errors.AsType[*pgwire.Error](err); ok {
		return e.SQLState == "58000"
	}
	return errors.Is(err, lightclient.ErrNobody)
}

// explained finds out why nodes refuse the rows of a relation: one that is gone by now is proven to
// nobody.
func (w *follower) explained(ctx context.Context, err error) error {
	e, ok := errors.AsType[*api.Error](err)
	switch {
	case !ok || e.Status == 0 || w.at == nil:
		return err
	case e.SQLState == "22023":
		return gone(w.at)
	case e.SQLState != "42P01":
		return err
	}
	// The node may know it from a block that no header proves yet.
	ctx, cancel := context.WithTimeout(ctx, lightclient.AnswerWait)
	defer cancel()
	for above := w.at.height(); ; {
		head, failed := w.Follower.Newest(ctx, above+1, always)
		if failed != nil {
			return err
		}
		_, why := w.move(ctx, head)
		if known, ok := errors.AsType[*api.Error](why); ok && known.Status == 0 {
			return known
		}
		above = head.State()
	}
}

func gone(at *point) error {
	return &api.Error{
		SQLState: "55000",
		Message: fmt.Sprintf("no node proves the changes of %q above block %d any more", at.def.Name,
			at.height()),
		Hint: "Begin again with a snapshot, and a new state file.",
	}
}

// shown is an error in one sentence.
func shown(err error) error {
	if e, ok := errors.AsType[*stopped](err); ok {
		return e.error
	}
	if e, ok := errors.AsType[*pgwire.Error](err); ok {
		out := answers.Error(e)
		if known, ok := out.(*api.Error); ok && e.Detail != "" {
			known.Message += ": " + e.Detail
		}
		return out
	}
	return err
}
