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
	"weir/node/httpquery"
	"weir/node/pgwire"
	"weir/node/session"
)

const (
	// Ahead is how many blocks beyond the newest known one a feed may start. A client that previously
	// used another node may be further ahead.
	Ahead = 1000
	// EveryMax is the maximum number of blocks in a step. Nodes do not prove differences over more.
	EveryMax = 1000

	beginTries = 10 // about 6 seconds in total

	anyAge = time.Duration(math.MaxInt64) // an old header still proves what happened
)

// Feed specifies a changefeed.
type Feed struct {
	Relation string
	From     int64  // deliver the changes above this height; 0 means the newest
	Header   string // the header for From, if an earlier run verified it; see Proof
	Snapshot bool   // first deliver the rows as of From
	Every    int64  // blocks per step, at most EveryMax; only a step's net change is proven
	UpTo     int64  // end with the last step that does not exceed this height; 0 means never

	// Columns, if set, names the columns with which an earlier run began, and Renamed is the last
	// api.Changes.Renamed that it delivered, if any.
	Columns []string
	Renamed *api.Names
}

// Proof identifies the states between which a step was proven.
type Proof struct {
	Since  int64  // the height before the step; 0 for a snapshot
	Header string // HEIGHT:HASH of the header that signs the state after the step
}

// Deliver receives the events of a feed. The first event has the columns; see api.Changes.
type Deliver func(*api.Changes, *Proof) error

// Follow delivers changes in order until ctx is cancelled, deliver fails, or UpTo is reached, in
// which case it returns nil. The caller must run f. Follow retries nodes that fail, and gives up
// once all of them have sent invalid proofs. An *api.Error that did not come from a node explains
// why the relation cannot be followed further.
func Follow(ctx context.Context, f *lightclient.Follower, feed Feed, deliver Deliver) error {
	if feed.Renamed != nil {
		feed.Relation = feed.Renamed.Relation
	}
	if api.AllowsStale(ctx) {
		ctx = session.WithLag(ctx, 0)
	}
	w := &follower{Light: light.New(f, 0), feed: feed, deliver: deliver}
	wait := backoff.New()
	for tries := 1; ; tries++ { // nodes may be busy
		err := w.begin(ctx)
		if err == nil {
			break
		}
		if tries == beginTries || !w.isTransient(err) || wait.Wait(ctx) != nil {
			return flatten(w.explain(ctx, err))
		}
	}
	wait.Reset()
	var logged time.Time
	for {
		to := max(w.at.height(), w.filling) + feed.Every
		if w.scan {
			to = w.at.height()
		}
		if feed.UpTo > 0 && to > feed.UpTo {
			return nil
		}
		// An error here means that f has stopped, so retrying is pointless.
		newest, err := f.Newest(ctx, to, anyAge)
		if err != nil {
			return err
		}
		advanced, err := w.catchUp(ctx, newest.State())
		if err == nil && !advanced {
			err = w.step(ctx, to)
		}
		switch {
		case err == nil:
			wait.Reset()
			continue
		case ctx.Err() != nil:
			return ctx.Err()
		case errors.Is(err, errFilling):
			w.filling = to
			continue
		case !w.isTransient(err):
			return flatten(w.explain(ctx, err))
		}
		if time.Since(logged) > time.Minute {
			f.Log.Warn(fmt.Sprintf("no proof of block %d yet", to), "why",
				lightclient.Plain(flatten(err).Error()))
			logged = time.Now()
		}
		if err := wait.Wait(ctx); err != nil {
			return err
		}
	}
}

// follower is the current position of a changefeed.
type follower struct {
	*light.Light
	feed    Feed
	deliver Deliver

	at        *position
	scan      bool  // the snapshot as of at has yet to be delivered
	delivered int64 // rows of the next step that were delivered before a failure
	filling   int64 // the last step that was skipped, because the view was being filled

	warned []string // the warnings of the last step
}

// begin resolves the relation at the feed's starting height and delivers the first event.
func (w *follower) begin(ctx context.Context) error {
	head, err := w.Follower.Newest(ctx, 0, session.Lag(ctx))
	if err != nil {
		return err
	}
	if from := w.feed.From; from > 0 {
		if from > head.State()+Ahead {
			return &api.Error{SQLState: "55000", Message: fmt.Sprintf(
				"block %d does not exist yet: the newest is %d", from, head.State())}
		}
		if _, err := w.Follower.Newest(ctx, from, anyAge); err != nil {
			return err
		}
		if head, err = w.Follower.At(ctx, from); err != nil {
			return err
		}
	}
	if name := headerID(head); w.feed.Header != "" && w.feed.Header != name {
		return &api.Error{SQLState: "58000", Message: fmt.Sprintf(
			"the feed followed header %s, but this network has %s: it is another network, or has forked",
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
	columns := w.at.columns()
	for i := range min(len(columns), len(w.feed.Columns)) {
		columns[i].Name = w.feed.Columns[i]
	}
	return w.deliver(&api.Changes{Height: w.at.height(), Columns: columns}, w.proof(w.at))
}

func headerID(h *lightclient.Head) string {
	return fmt.Sprintf("%d:%s", h.Header.Height, h.Header.Hash())
}

func (w *follower) proof(to *position) *Proof {
	p := &Proof{Header: headerID(to.head)}
	if to != w.at {
		p.Since = w.at.height()
	}
	return p
}

// step delivers the changes up to height and advances to it.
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
	return w.emit(next, func(out *changeBuffer) error {
		if next.def.Stored() {
			return w.table(ctx, next, out)
		}
		return w.stream(ctx, next, out)
	})
}

// emit delivers the rows that changes produces and advances to next.
func (w *follower) emit(next *position, changes func(*changeBuffer) error) error {
	proof := w.proof(next)
	if next.warnings != nil && !slices.Equal(next.warnings, w.warned) {
		e := &api.Changes{Height: next.height(), Warnings: next.warnings}
		if err := w.deliver(e, proof); err != nil {
			return &deliverError{err}
		}
	}
	w.warned = next.warnings
	out := &changeBuffer{skip: w.delivered, deliver: func(rows []api.RowChange, last bool) error {
		e := &api.Changes{Height: next.height(), Snapshot: w.scan, Changes: rows, Whole: last}
		if was, is := w.at.names, next.names; last &&
			(was.Relation != is.Relation || !slices.Equal(was.Columns, is.Columns)) {
			e.Renamed = &is
		}
		if err := w.deliver(e, proof); err != nil {
			return &deliverError{err}
		}
		w.delivered += int64(len(rows))
		return nil
	}}
	if err := changes(out); err != nil {
		return err
	}
	if err := out.flush(true); err != nil {
		return err
	}
	w.at, w.scan, w.delivered = next, false, 0
	return nil
}

// deliverError wraps an error returned by the caller's Deliver function.
type deliverError struct{ error }

func (s *deliverError) Unwrap() error { return s.error }

// allExcluded reports whether every node has been excluded for sending an invalid proof.
func (w *follower) allExcluded() bool {
	return !slices.ContainsFunc(w.Nodes.All, (*lightclient.Node).Present)
}

// isTransient reports whether a failure is worth retrying: nodes are unavailable or behind, and not
// all are excluded.
func (w *follower) isTransient(err error) bool {
	if w.allExcluded() {
		return false
	}
	if _, ok := errors.AsType[*deliverError](err); ok {
		return false
	}
	if e, ok := errors.AsType[*api.Error](err); ok {
		// the node does not have the block yet
		yet := e.Status == http.StatusNotFound && e.SQLState == "55000"
		return yet || e.Status >= http.StatusInternalServerError || e.SQLState == "57P03"
	}
	if e, ok := errors.AsType[*pgwire.Error](err); ok {
		return e.SQLState == "58000" || e.SQLState == api.StateStale
	}
	return errors.Is(err, lightclient.ErrNobody)
}

// explain finds the underlying reason when nodes refuse to prove a relation's rows. In particular,
// they prove nothing about a relation that has since been dropped.
func (w *follower) explain(ctx context.Context, err error) error {
	e, ok := errors.AsType[*api.Error](err)
	switch {
	case !ok || e.Status == 0 || w.at == nil:
		return err
	case e.SQLState == "22023":
		return prunedError(w.at)
	case e.SQLState != "42P01":
		return err
	}
	// The node may know of the drop from a block that no header proves yet.
	ctx, cancel := context.WithTimeout(ctx, lightclient.AnswerWait)
	defer cancel()
	for above := w.at.height(); ; {
		head, failed := w.Follower.Newest(ctx, above+1, anyAge)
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

func prunedError(at *position) error {
	return &api.Error{
		SQLState: "55000",
		Message: fmt.Sprintf("no node proves the changes of %q above block %d any more", at.def.Name,
			at.height()),
		Hint: "Start again with a snapshot and a new state file.",
	}
}

// flatten converts an error into one with a single message for the caller.
func flatten(err error) error {
	if e, ok := errors.AsType[*deliverError](err); ok {
		return e.error
	}
	if e, ok := errors.AsType[*pgwire.Error](err); ok {
		out := httpquery.Error(e)
		if known, ok := out.(*api.Error); ok && e.Detail != "" {
			known.Message += ": " + e.Detail
		}
		return out
	}
	return err
}
