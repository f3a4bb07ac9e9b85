package changes

import (
	"bufio"
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"slices"
	"time"

	"weir/client"
	"weir/client/api"
	"weir/internal/backoff"
)

const (
	// Silence is how long a node may say nothing; it says something every 10 s.
	Silence = 40 * time.Second
	// maxEvent is the longest event that is read.
	maxEvent = 64 << 20
)

// Feed says what to follow: a relation by its name, or a query that filters and projects one.
type Feed struct {
	Relation, Query string
	From            Place
	UpTo            int64 // the last height; 0: it goes on
	// Network is the hash of the genesis file of the one that is followed; empty: whichever answers.
	// A node that comes back may have been set up anew, with other blocks of the same heights.
	Network api.Hex
}

// Place is up to where changes have come. The zero Place is the newest height.
type Place struct {
	Height   int64 // all up to it has come
	Snapshot bool  // nothing has yet: the rows as of Height come first
	Rows     int64 // of what comes next that have come already
}

// Follow delivers changes, in order, until ctx ends, deliver fails, or UpTo is reached, which is no
// error. The first event has the columns and no changes. An *api.Error is the word of a node: 55000
// if the place is no longer kept, or a relation does not answer any more.
func Follow(ctx context.Context, c *client.Client, f Feed, deliver func(*api.Changes) error) error {
	w := &follower{client: c, feed: f, deliver: deliver, at: f.From, known: f.From.Height > 0}
	wait, refused := backoff.New(), map[string]bool{}
	for {
		came, err := w.once(ctx)
		if came {
			wait.Reset()
			clear(refused)
		}
		var stop *stopped
		var no *api.Error
		switch {
		case ctx.Err() != nil:
			return ctx.Err()
		case err == nil:
			return nil
		case errors.As(err, &stop):
			return stop.error
		case errors.As(err, &no) && no.Status == http.StatusGone:
			// Another node may keep more of the past.
			if refused[c.Node()] {
				return err
			}
			refused[w.node] = true
			w.leave()
			if refused[c.Node()] {
				return err
			}
			continue
		case errors.As(err, &no) && no.Status < http.StatusInternalServerError:
			return err
		}
		if err := wait.Wait(ctx); err != nil {
			return err
		}
	}
}

// ErrNetwork says that the nodes are of another network than the feed.
var ErrNetwork = errors.New("the nodes belong to another network now")

// ErrColumns says that a relation has other columns than where the feed began.
var ErrColumns = errors.New("the columns have changed: begin anew")

// stopped is an error of the caller's.
type stopped struct{ error }

// follower is a place that moves on.
type follower struct {
	client  *client.Client
	feed    Feed
	deliver func(*api.Changes) error

	at      Place
	known   bool // at has a height
	columns []api.Column

	node  string // that was asked last
	leave func()
}

// path is what to ask a node for.
func (w *follower) path() string {
	q := url.Values{}
	if w.feed.Relation != "" {
		q.Set("relation", w.feed.Relation)
	} else {
		q.Set("query", w.feed.Query)
	}
	if w.known {
		q.Set("after", fmt.Sprint(w.at.Height))
	}
	if w.at.Snapshot {
		q.Set("snapshot", "1")
	}
	if w.feed.UpTo > 0 {
		q.Set("upto", fmt.Sprint(w.feed.UpTo))
	}
	return api.PathChanges + "?" + q.Encode()
}

// once follows over one connection. It returns nil when the feed has reached its end.
func (w *follower) once(ctx context.Context) (came bool, err error) {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	silent := time.AfterFunc(Silence, cancel)
	defer silent.Stop()
	if w.feed.Network != nil {
		now, err := w.client.Status(ctx)
		if err != nil {
			return false, err
		}
		if !bytes.Equal(now.GenesisHash, w.feed.Network) {
			return false, &stopped{ErrNetwork}
		}
	}
	w.node = w.client.Node()
	body, leave, err := w.client.Stream(ctx, w.path(), http.Header{"Accept": {"application/x-ndjson"}})
	w.leave = leave
	if err != nil {
		return false, err
	}
	defer body.Close()
	skip := w.at.Rows
	lines := bufio.NewScanner(body)
	lines.Buffer(nil, maxEvent)
	for lines.Scan() {
		silent.Reset(Silence)
		e := new(api.Changes)
		if err := decode(lines.Bytes(), e); err != nil {
			leave()
			return came, fmt.Errorf("read an event: %w", err)
		}
		if e.Error != nil {
			return came, w.ended(e.Error)
		}
		if err := w.take(e, &skip); err != nil {
			return came, &stopped{err}
		}
		came = came || e.Columns == nil
		if w.feed.UpTo > 0 && !w.at.Snapshot && w.at.Height >= w.feed.UpTo {
			return came, nil
		}
	}
	if errors.Is(lines.Err(), bufio.ErrTooLong) { // at every node
		return came, &stopped{fmt.Errorf("changes of one row or a few have more than %d MiB: follow "+
			"fewer columns", maxEvent>>20)}
	}
	leave()
	return came, errors.Join(io.ErrUnexpectedEOF, lines.Err())
}

// ended is the error with which a node has ended a feed.
func (w *follower) ended(e *api.Error) error {
	switch e.SQLState {
	case "58000", "57P01": // its own trouble
		w.leave()
		e.Status = http.StatusInternalServerError
	}
	return e
}

// take delivers what is new of an event, and moves on.
func (w *follower) take(e *api.Changes, skip *int64) error {
	if e.Columns != nil {
		if w.columns != nil {
			if !slices.Equal(w.columns, e.Columns) {
				return ErrColumns
			}
			return nil
		}
		w.columns, w.at.Height, w.known = e.Columns, e.Height, true
		return w.deliver(e)
	}
	if e.Warnings != nil {
		return w.deliver(e)
	}
	if *skip > 0 && len(e.Changes) == 0 && !w.at.Snapshot {
		// This node speaks of blocks below the one of which some has come: that is still to go on.
		if e.Whole {
			w.at.Height = e.Height
		}
		return nil
	}
	passed := min(*skip, int64(len(e.Changes)))
	*skip -= passed
	e.Changes = e.Changes[passed:]
	if len(e.Changes) > 0 || e.Whole {
		if err := w.deliver(e); err != nil {
			return err
		}
	}
	w.at.Rows += int64(len(e.Changes))
	if e.Whole {
		w.at, *skip = Place{Height: e.Height}, 0
	}
	return nil
}
