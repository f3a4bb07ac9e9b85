package sink

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"strings"
	"time"

	"weir/client"
	"weir/client/api"
	"weir/client/changes"
	"weir/internal/backoff"
)

// Options are how Run goes about it.
type Options struct {
	// Patient goes on after failures that waiting may mend; else the first one is returned.
	Patient bool
	// Log takes a sentence for the operator, such as why a patient sink waits.
	Log func(format string, args ...any)
	// Written hears of what the target has taken, and not yet for good.
	Written func(p *Part)
	// Committed hears of each place that the target has, and of the changes that came with it.
	Committed func(at Place, changes int64)
}

func (o *Options) fill() {
	if o.Log == nil {
		o.Log = func(string, ...any) {}
	}
	if o.Written == nil {
		o.Written = func(*Part) {}
	}
	if o.Committed == nil {
		o.Committed = func(Place, int64) {}
	}
}

// Run brings the changes of a relation or query to a target, from the target's place on. A target
// that has none begins with the rows as of a height: that of f.From, else the newest. Run returns
// nil when it has come to f.UpTo.
//
// A target that has changes of another relation or network is refused.
//
// Where the target's place has left what nodes keep, or the relation is another one now, a Replacer
// gets all rows anew; other sinks end with an error that says so.
func Run(
	ctx context.Context, c *client.Client, f changes.Feed, to Target, o Options,
) error {
	o.fill()
	r := &run{Options: o, client: c, feed: f, target: to, wait: backoff.New()}
	told := ""
	for {
		err := r.attempt(ctx)
		var no *refusal
		switch {
		case err == nil || ctx.Err() != nil:
			return errors.Join(err, ctx.Err())
		case errors.Is(err, errAnew):
			continue
		case errors.As(err, &no) || !o.Patient:
			return err
		}
		if text := err.Error(); text != told { // once, however long it lasts
			o.Log("%s; trying again", text)
			told = text
		}
		if err := r.wait.Wait(ctx); err != nil {
			return err
		}
	}
}

// errAnew ends an attempt after which the next one begins in another way.
var errAnew = errors.New("begin anew")

// run is a feed on its way to a target.
type run struct {
	Options
	client *client.Client
	feed   changes.Feed
	target Target
	wait   *backoff.Pause

	anew bool // the target's rows are to be replaced

	events    <-chan *api.Changes
	at        Place // behind what was written
	committed Place
	written   int64 // changes behind committed
	whole     bool  // the next commit has to have all rows of a height
	group     Group
	due       <-chan time.Time // when what is written has to be committed
}

// attempt goes on from the target's place until something fails.
func (r *run) attempt(ctx context.Context) (err error) {
	if r.committed, err = r.target.Place(ctx); err != nil {
		return err
	}
	f := r.feed
	if f.Network, err = r.same(ctx); err != nil {
		return err
	}
	r.at, r.written, r.due, r.group = r.committed, 0, nil, r.target.Group()
	r.anew, r.whole = r.anew || r.whole, false
	if r.anew {
		r.at, f.From = Place{Of: r.at.Of}, changes.Place{Height: f.UpTo, Snapshot: true}
	} else if r.at.Height > 0 || f.From.Height == 0 {
		f.From = r.at.feed()
	}
	if f.UpTo > 0 && r.at.Index == 0 && r.at.Height >= f.UpTo {
		return nil
	}
	following, cancel := context.WithCancel(ctx)
	events, ended := make(chan *api.Changes, ahead), make(chan error, 1)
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
	err = r.take(ctx)
	cancel()
	for range events { // until the follower has ended
	}
	if err != nil {
		return err
	}
	return r.ended(ctx, <-ended)
}

// same sees to it that the target's changes and those of the feed are of one relation, and returns
// the hash of its network.
func (r *run) same(ctx context.Context) (api.Hex, error) {
	now, err := r.client.Status(ctx)
	if err != nil {
		return nil, err
	}
	of := origin(now, r.feed)
	err = r.committed.same(of)
	r.committed.Of = of
	return now.GenesisHash, err
}

// ahead is how many events are read while the target is busy. A node makes them of about 64 KiB.
const ahead = 8

// take writes events as they come, and commits. It returns nil when there are no more.
func (r *run) take(ctx context.Context) error {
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
			if r.at.Index == 0 || r.group.Parts && !r.whole {
				if err := r.commit(ctx); err != nil {
					return err
				}
			}
		}
	}
}

// write writes an event, and commits if that is enough.
func (r *run) write(ctx context.Context, e *api.Changes) error {
	if e.Columns != nil {
		return r.begin(ctx, e)
	}
	if e.Warnings != nil {
		r.Log("%s", strings.Join(e.Warnings, " "))
		return nil
	}
	p := r.at.pass(e)
	if len(e.Changes) > 0 {
		if err := r.target.Write(ctx, p); err != nil {
			return err
		}
		if r.written == 0 && r.group.Wait > 0 {
			r.due = time.After(r.group.Wait)
		}
		r.written += int64(len(e.Changes))
		r.Written(p)
	}
	switch within := r.at.Index != 0; {
	case within && (r.whole || !r.group.Parts):
		return nil
	case r.written > 0 && r.group.Rows > 0 && r.written >= r.group.Rows,
		!within && r.written > 0 && r.ripe(),
		!within && r.whole, e.Snapshot && e.Whole,
		!within && r.feed.UpTo > 0 && r.at.Height >= r.feed.UpTo,
		!within && r.written == 0 && r.at.Height >= r.committed.Height+moved:
		return r.commit(ctx)
	}
	return nil
}

// ripe tells whether the whole blocks that were written are to be committed.
func (r *run) ripe() bool {
	switch {
	case r.group.Eager && len(r.events) == 0, r.group.Full != nil && r.group.Full():
		return true
	case r.group.Wait > 0:
		return r.due == nil // the time is over
	}
	return !r.group.Eager
}

// moved is after how many heights without a change a target gets a new place. The old one would
// leave what nodes keep some day.
const moved = 100

// begin makes the target ready for the columns of a feed.
func (r *run) begin(ctx context.Context, e *api.Changes) error {
	rel := &api.Relation{Name: r.feed.Relation}
	if r.feed.Relation != "" {
		now, err := r.client.Relation(ctx, r.feed.Relation)
		if no, ok := errors.AsType[*api.Error](err); ok && no.SQLState == "42P01" {
			return r.lost(ctx, no) // it is still there at the target's place
		}
		if err != nil {
			return err
		}
		rel = described(now, e.Columns)
	} else {
		rel.Columns = columns(e.Columns)
	}
	if err := r.target.Begin(ctx, rel); err != nil {
		return err
	}
	if !r.anew {
		return nil
	}
	r.anew, r.whole = false, true
	return r.target.(Replacer).Replace(ctx)
}

// commit commits what is written.
func (r *run) commit(ctx context.Context) error {
	if r.at == r.committed {
		return nil
	}
	if err := r.target.Commit(ctx, r.at); err != nil {
		return err
	}
	r.wait.Reset()
	r.Committed(r.at, r.written)
	r.committed, r.written, r.whole, r.due = r.at, 0, false, nil
	return nil
}

// ended judges the end of a feed: what is whole is committed, whatever comes then.
func (r *run) ended(ctx context.Context, err error) error {
	if ctx.Err() != nil {
		return ctx.Err()
	}
	if !r.whole && r.written > 0 && (r.at.Index == 0 || r.group.Parts) {
		if err := r.commit(ctx); err != nil {
			return err
		}
	}
	var no *api.Error
	switch {
	case errors.Is(err, changes.ErrColumns):
		return errAnew
	case !errors.As(err, &no):
		return err
	case no.Status != http.StatusGone && no.SQLState != "55000" && no.SQLState != "42P01":
		return &refusal{err}
	}
	return r.lost(ctx, no)
}

// lost says what becomes of a sink whose feed no node can go on with.
func (r *run) lost(ctx context.Context, why *api.Error) error {
	short := *why
	short.Hint = "" // it is for people who follow by hand
	why = &short
	if r.committed.Height == 0 || r.anew || r.whole { // there was no place to go on from
		if why.SQLState == "42P01" {
			return &refusal{why}
		}
		return why // such as a view that is still being filled
	}
	now, err := r.client.Status(ctx)
	if err != nil {
		return err
	}
	if now.Height < r.committed.Height {
		return fmt.Errorf("the target has changes up to block %d, and the network is at block %d: the "+
			"node is behind", r.committed.Height, now.Height)
	}
	if r.feed.Relation != "" {
		if _, err := r.client.Relation(ctx, r.feed.Relation); err != nil {
			return &refusal{fmt.Errorf("%w; the target keeps what it has up to block %d", why,
				r.committed.Height)}
		}
	}
	if _, able := r.target.(Replacer); !able {
		return Refuse("%w; all changes up to block %d are there, and none can follow: begin anew, with "+
			"a new target", why, r.committed.Height)
	}
	r.Log("%v; the target gets all rows anew", why)
	r.anew = true
	return errAnew
}
