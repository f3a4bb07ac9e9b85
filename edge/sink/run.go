package sink

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"regexp"
	"strings"
	"time"

	"weir/client"
	"weir/client/api"
	"weir/client/changes"
	"weir/internal/backoff"
)

// Options configures Run.
type Options struct {
	// Retry makes Run retry after transient errors. Otherwise it returns the first error.
	Retry bool
	// JSONBAsText delivers jsonb columns as text, so that JSON can tell a jsonb null from NULL.
	JSONBAsText bool
	// KeepColumns lets a target omit the columns that its relation gains. Otherwise a Replacer is
	// reloaded with them, and any other target stops.
	KeepColumns bool
	// Log receives messages for the operator, such as the reason for a retry.
	Log func(format string, args ...any)
	// Written is called for each chunk that has been written but not yet committed.
	Written func(p *Chunk)
	// Committed is called after each commit, with the new position and the number of changes.
	Committed func(at Position, changes int64)
}

func (o *Options) applyDefaults() {
	if o.Log == nil {
		o.Log = func(string, ...any) {}
	}
	if o.Written == nil {
		o.Written = func(*Chunk) {}
	}
	if o.Committed == nil {
		o.Committed = func(Position, int64) {}
	}
}

// Run delivers the changes of a relation or query to a target, starting at the target's position.
// An empty target first receives a snapshot of the rows, as of f.From or else the latest height.
// Run returns nil once it has reached f.UpTo.
//
// A target that holds changes from another relation or network is rejected. A target keeps the
// columns with which it began, under their first names, unless it is a Replacer. It never omits a
// column that was added, except with Options.KeepColumns.
//
// If the nodes have pruned the changes after the target's position, or the relation has been
// recreated, a Replacer is reloaded with all rows. For other targets, Run returns an error that
// explains this.
func Run(
	ctx context.Context, c *client.Client, f changes.Feed, to Target, o Options,
) error {
	o.applyDefaults()
	f.Stale = func(err error) { o.Log("%v; waiting", err) }
	r := &run{Options: o, client: c, feed: f, target: to, wait: backoff.New(), pinned: o.KeepColumns}
	logged := ""
	for {
		err := r.attempt(ctx)
		var refused *permanentError
		switch {
		case err == nil || ctx.Err() != nil:
			return errors.Join(err, ctx.Err())
		case errors.Is(err, errRestart):
			continue
		case errors.As(err, &refused) || !o.Retry:
			return err
		}
		if text := err.Error(); text != logged { // log a recurring error only once
			o.Log("%s; trying again", text)
			logged = text
		}
		if err := r.wait.Wait(ctx); err != nil {
			return err
		}
	}
}

// stateFailedRows is the SQLSTATE with which the changefeed of a view ends at a failed row.
const stateFailedRows = "22000"

// errRestart ends an attempt so that the next one starts immediately, with new columns or a reload.
var errRestart = errors.New("restart the changefeed")

// run is the state of one call to Run.
type run struct {
	Options
	client *client.Client
	feed   changes.Feed
	target Target
	wait   *backoff.Backoff

	reload bool // the target's rows must be replaced
	pinned bool // the target is a Replacer, but resumes with the columns of its layout

	origin string
	layout *layout // nil until it is known
	name   string  // under which the changefeed was requested

	events    <-chan *api.Changes
	at        Position // position after the last written change
	committed Position
	written   int64 // changes written since the last commit
	replacing bool  // the next commit must contain the entire snapshot
	policy    CommitPolicy
	due       <-chan time.Time // fires when the written changes must be committed
}

// attempt delivers changes from the target's position until the changefeed ends or an error occurs.
func (r *run) attempt(ctx context.Context) (err error) {
	if r.committed, err = r.target.Position(ctx); err != nil {
		return err
	}
	r.reload, r.replacing = r.reload || r.replacing, false
	f := r.resumed(ctx)
	if f.Network, err = r.checkOrigin(ctx); err != nil {
		return err
	}
	r.at, r.written, r.due, r.policy = r.committed, 0, nil, r.target.CommitPolicy()
	if r.reload {
		r.at, f.From = Position{Of: r.at.Of}, changes.Position{Height: f.UpTo, Snapshot: true}
	} else if r.at.Height > 0 || f.From.Height == 0 {
		f.From = r.at.feedStart()
	}
	if f.UpTo > 0 && r.at.Index == 0 && r.at.Height >= f.UpTo {
		return nil
	}
	following, cancel := context.WithCancel(ctx)
	events, ended := make(chan *api.Changes, prefetchEvents), make(chan error, 1)
	r.events = events
	go func() {
		ended <- changes.Follow(following, r.client, f, func(e *api.Changes) error {
			select {
			case events <- e:
				return nil
			case <-following.Done():
				return following.Err()
			}
		})
		close(events)
	}()
	err = r.consume(ctx)
	cancel()
	for range events { // wait for the goroutine to exit
	}
	if err != nil {
		return err
	}
	return r.handleFeedEnd(ctx, <-ended)
}

// selectsAll matches a query with TABLE, or with an asterisk that is no multiplication.
var selectsAll = regexp.MustCompile(`(?i)\btable\s|\*\s*([,)]|from\b|--|/\*)`)

// keepColumnsHint names the way to continue without a new column.
const keepColumnsHint = "keep_columns = true (--keep-columns) continues without added columns"

// resumed returns the changefeed with the names and columns that continue the target's rows.
func (r *run) resumed(ctx context.Context) changes.Feed {
	f, last := r.feed, r.layout
	if r.layout = r.committed.layout(); r.reload && last != nil {
		r.layout = last // it may know of a rename that has not been committed
	}
	f.AllColumns = !r.KeepColumns && (f.Relation != "" || selectsAll.MatchString(f.Query))
	if _, able := r.target.(Replacer); r.layout != nil && (!able || r.pinned && !r.reload) {
		f.Columns = r.layout.Columns
	}
	if r.name, f.Renamed = f.Relation, r.layout.renamed(); f.Renamed == nil {
		return f
	}
	if r.name = f.Renamed.Relation; f.Columns == nil {
		f.Relation, f.Renamed = r.name, nil
	}
	if r.reload {
		if _, err := r.client.Relation(ctx, r.feed.Relation); err == nil {
			f.Relation, r.name = r.feed.Relation, r.feed.Relation
		}
	}
	return f
}

// checkOrigin checks that the target's changes have the same origin as the changefeed, and returns
// the value for changes.Feed.Network.
func (r *run) checkOrigin(ctx context.Context) (api.Hex, error) {
	now, err := r.client.Status(ctx)
	if err != nil {
		return nil, err
	}
	r.origin = origin(now, r.feed)
	return now.History(), r.committed.checkOrigin(r.origin)
}

// prefetchEvents is the number of events that are buffered while the target is busy. A node sends
// events of about 64 KiB.
const prefetchEvents = 8

// consume writes and commits events as they arrive. It returns nil when the changefeed ends.
func (r *run) consume(ctx context.Context) error {
	for {
		select {
		case e, more := <-r.events:
			if !more {
				return nil
			}
			if err := r.write(ctx, e); err != nil {
				return err
			}
		case <-r.due:
			r.due = nil
			if r.at.Index == 0 || r.policy.SplitBlocks && !r.replacing {
				if err := r.commit(ctx); err != nil {
					return err
				}
			}
		}
	}
}

// write writes an event, and commits if the target's CommitPolicy calls for it.
func (r *run) write(ctx context.Context, e *api.Changes) error {
	if e.Columns != nil {
		return r.begin(ctx, e)
	}
	if e.Warnings != nil {
		r.Log("%s", strings.Join(e.Warnings, " "))
		return nil
	}
	p := r.at.advance(e)
	if e.Renamed != nil {
		r.layout.renames = append(r.layout.renames, rename{e.Height, *e.Renamed})
		r.at.Of = r.layout.encode(r.origin)
	}
	if len(e.Changes) > 0 {
		if err := r.target.Write(ctx, p); err != nil {
			return err
		}
		if r.written == 0 && r.policy.Wait > 0 {
			r.due = time.After(r.policy.Wait)
		}
		r.written += int64(len(e.Changes))
		r.Written(p)
	}
	switch midBlock := r.at.Index != 0; {
	case midBlock && (r.replacing || !r.policy.SplitBlocks):
		return nil
	case r.written > 0 && r.policy.Rows > 0 && r.written >= r.policy.Rows,
		!midBlock && r.written > 0 && r.commitDue(),
		!midBlock && (r.replacing || r.committed.Index != 0), e.Snapshot && e.Whole,
		!midBlock && r.feed.UpTo > 0 && r.at.Height >= r.feed.UpTo,
		!midBlock && r.written == 0 && r.at.Height >= r.committed.Height+idleCommitBlocks:
		return r.commit(ctx)
	}
	return nil
}

// commitDue reports whether the complete blocks written so far should be committed.
func (r *run) commitDue() bool {
	switch {
	case r.policy.Eager && len(r.events) == 0, r.policy.Full != nil && r.policy.Full():
		return true
	case r.policy.Wait > 0:
		return r.due == nil // the timer has fired
	}
	return !r.policy.Eager
}

// idleCommitBlocks is the number of blocks without changes after which the position is committed
// anyway. Otherwise the nodes would eventually prune past the stored position.
const idleCommitBlocks = 100

// begin prepares the target for the columns of the changefeed.
func (r *run) begin(ctx context.Context, e *api.Changes) error {
	resumes := !r.reload && r.layout.fits(e.Columns)
	if !resumes && !r.reload && r.layout != nil && !r.layout.growsOnly() {
		r.reload = true // the rows that the target has lack the new columns
		return errRestart
	}
	now, err := r.relation(ctx)
	refused, _ := errors.AsType[*api.Error](err)
	switch gone := refused != nil && refused.SQLState == "42P01"; {
	case gone && resumes: // the changefeed will tell whether it was renamed or dropped
		now = &api.Relation{}
	case gone:
		return r.handleCannotResume(ctx, refused)
	case err != nil:
		return err
	case resumes && r.layout.renamed() != nil && now.ID != r.layout.ID:
		return r.handleCannotResume(ctx, &api.Error{
			SQLState: "55000", Message: fmt.Sprintf("another relation is now named %q", now.Name),
		})
	}
	rel, next := withFeedColumns(now, e.Columns), r.layout
	if resumes {
		rel.Kind, rel.Corrections, rel.Key = next.Kind, next.Corrections, next.Key
	} else if next = layoutOf(rel); r.name != r.feed.Relation {
		next.renames = []rename{{e.Height, api.Names{Relation: r.name, Columns: next.Columns}}}
	}
	if r.layout != nil { // a target may be named after the relation
		rel.Name, next.Name = r.layout.Name, r.layout.Name
	}
	err = r.target.Begin(ctx, r.retype(rel))
	if errors.Is(err, ErrNoColumn) && r.committed.Height > 0 && !r.KeepColumns {
		return fmt.Errorf("%w; %s", err, keepColumnsHint)
	}
	if err != nil {
		return err
	}
	r.layout, r.at.Of, r.policy = next, next.encode(r.origin), r.target.CommitPolicy()
	if !r.reload {
		return nil
	}
	r.reload, r.replacing, r.pinned = false, true, r.KeepColumns
	return r.target.(Replacer).Replace(ctx)
}

// relation returns the relation that now has the configured name, or else the one that has the name
// to which it was changed. For a query it returns an empty one.
func (r *run) relation(ctx context.Context) (*api.Relation, error) {
	if r.feed.Relation == "" {
		return &api.Relation{}, nil
	}
	now, err := r.client.Relation(ctx, r.feed.Relation)
	if names := r.layout.renamed(); err != nil && names != nil {
		now, err = r.client.Relation(ctx, names.Relation)
	}
	return now, err
}

// commit commits the written changes with the current position.
func (r *run) commit(ctx context.Context) error {
	if r.at.Height == r.committed.Height && r.at.Index == r.committed.Index && !r.replacing {
		return nil
	}
	if err := r.target.Commit(ctx, r.at); err != nil {
		return err
	}
	r.wait.Reset()
	r.Committed(r.at, r.written)
	r.committed, r.written, r.replacing, r.due = r.at, 0, false, nil
	return nil
}

// handleFeedEnd commits what can be committed, regardless of err, and then classifies the error
// that ended the changefeed.
func (r *run) handleFeedEnd(ctx context.Context, err error) error {
	if ctx.Err() != nil {
		return ctx.Err()
	}
	if !r.replacing && r.written > 0 && (r.at.Index == 0 || r.policy.SplitBlocks) {
		if err := r.commit(ctx); err != nil {
			return err
		}
	}
	var refused *api.Error
	switch {
	case errors.Is(err, changes.ErrColumns):
		if _, able := r.target.(Replacer); able && !r.pinned {
			return errRestart
		}
		return r.handleCannotResume(ctx, &api.Error{
			SQLState: "55000", Message: "the relation and the target have different columns",
			Hint: api.HintIncompatible,
		})
	case !errors.As(err, &refused):
		return err
	case refused.SQLState == stateFailedRows && (r.committed.Height > 0 || r.feed.From.Height == 0):
		return err // until they are corrected, which a snapshot of a given height never is
	case refused.Status != http.StatusGone && refused.SQLState != "55000" &&
		refused.SQLState != "42P01":
		return &permanentError{err}
	}
	return r.handleCannotResume(ctx, refused)
}

// handleMissing handles a relation that does not have the name under which it is known. It may have
// been renamed after the target's position, which only a changefeed from there can tell.
func (r *run) handleMissing(why error) error {
	if _, able := r.target.(Replacer); !able || r.pinned || r.committed.Height == 0 {
		return &permanentError{why}
	}
	r.reload, r.replacing, r.pinned = false, false, true
	return errRestart
}

// handleCannotResume decides what to do when no node can resume the changefeed: retry, reload the
// target or fail permanently.
func (r *run) handleCannotResume(ctx context.Context, why *api.Error) error {
	// Reloading would delete the rows of a stream that have expired since they were delivered.
	keep := why.Hint == api.HintIncompatible && r.layout.growsOnly()
	short := *why
	short.Hint = "" // the hint is meant for interactive subscribers
	why = &short
	if r.committed.Height == 0 || r.reload || r.replacing {
		// the changefeed was not resuming from a position
		if why.SQLState == "42P01" {
			return r.handleMissing(why)
		}
		return why // for example, a view whose backfill is still running
	}
	now, err := r.client.Status(ctx)
	if err != nil {
		return err
	}
	if now.Height < r.committed.Height {
		return fmt.Errorf("the target has changes up to block %d, and the network is at block %d: the "+
			"node is behind", r.committed.Height, now.Height)
	}
	if _, err := r.relation(ctx); err != nil {
		return r.handleMissing(fmt.Errorf("%w; the target keeps what it has up to block %d", why,
			r.committed.Height))
	}
	if _, able := r.target.(Replacer); !able || keep {
		hint := ""
		if why.SQLState == "55000" && !r.KeepColumns {
			hint = "; " + keepColumnsHint
		}
		return Permanent("%w; the target has all changes up to block %d and cannot resume: export to a "+
			"new target, which gets all current rows but not the changes in between%s", why,
			r.committed.Height, hint)
	}
	r.Log("%v; reloading the target with all rows", why)
	r.reload = true
	return errRestart
}
