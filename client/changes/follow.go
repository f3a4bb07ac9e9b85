package changes

import (
	"bufio"
	"bytes"
	"context"
	"encoding/json"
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
	// Silence is the idle timeout of a connection. A node sends a heartbeat every 10 s.
	Silence = 40 * time.Second
	// maxEvent is the maximum size of an event in bytes.
	maxEvent = 64 << 20
)

// Feed specifies what to follow: a relation, or a query that filters and projects one.
type Feed struct {
	Relation, Query string
	From            Position
	UpTo            int64 // the last height to deliver; 0 for no end
	// Network is api.Status.History of the network to follow; if it is empty, any is accepted.
	// It guards against a node that was reinitialised and has different blocks at the same heights.
	// The feed of a private database stays with the first that it finds, since names can be reused.
	Network api.Hex
	// AllColumns ends the feed with SQLSTATE 55000 when its relation gains a column, whose values in
	// the existing rows no change would deliver.
	AllColumns bool
	// Columns, if set, names the columns with which an earlier call began. The feed then has only
	// these, even if the relation has gained others.
	Columns []string
	// Renamed is the last api.Changes.Renamed that an earlier call delivered, if any.
	Renamed *api.Names
	// Stale, if set, is told why the feed waits, once for each outage of the nodes or of a link.
	Stale func(error)
}

// Position records how far a changefeed has been delivered. The zero Position means the latest
// height.
type Position struct {
	Height   int64 // all changes up to this height have been delivered
	Snapshot bool  // the rows as of Height are still to be delivered first
	Rows     int64 // rows already delivered of the next block or the snapshot
}

// Follow delivers changes in order until ctx is done, deliver fails, or UpTo is reached, in which
// case it returns nil. The first event has the columns and no changes. An *api.Error comes from a
// node; its SQLSTATE is 55000 if the position is no longer retained or the relation can no longer
// be read. While the rows are stale, Follow waits, unless ctx comes from api.AllowStale.
func Follow(ctx context.Context, c *client.Client, f Feed, deliver func(*api.Changes) error) error {
	w := &follower{client: c, feed: f, deliver: deliver, at: f.From, known: f.From.Height > 0}
	wait, refused := backoff.New(), map[string]bool{}
	reported := false
	for {
		progressed, err := w.once(ctx)
		if progressed {
			wait.Reset()
			clear(refused)
			reported = false
		}
		var stop *permanentError
		var apiErr *api.Error
		switch {
		case ctx.Err() != nil:
			return ctx.Err()
		case err == nil:
			return nil
		case errors.Is(err, errSelect):
			continue
		case errors.As(err, &stop):
			return stop.error
		case errors.As(err, &apiErr) && apiErr.Status == http.StatusGone:
			// Another node may retain more history.
			if refused[c.Node()] {
				return err
			}
			refused[w.node] = true
			w.leave()
			if refused[c.Node()] {
				return err
			}
			continue
		case errors.As(err, &apiErr) && apiErr.Status < http.StatusInternalServerError:
			return err
		case apiErr != nil && apiErr.SQLState == api.StateStale && f.Stale != nil && !reported:
			f.Stale(err)
			reported = true
		}
		if err := wait.Wait(ctx); err != nil {
			return err
		}
	}
}

// CheckFresh returns an error if no node has a snapshot of the feed that is not stale. Otherwise
// the next request of c goes to such a node. Other refusals are left to Follow.
func CheckFresh(ctx context.Context, c *client.Client, f Feed) error {
	w := follower{feed: Feed{Relation: f.Relation, Query: f.Query}, at: Position{Snapshot: true}}
	for first := c.Node(); ; {
		body, _, err := c.Stream(ctx, w.path(), http.Header{})
		if err == nil {
			return body.Close()
		}
		if e, ok := errors.AsType[*api.Error](err); ok && e.Status < http.StatusInternalServerError {
			return nil
		}
		if c.Node() == first {
			return err
		}
	}
}

// ErrNetwork reports that the nodes belong to a different network than Feed.Network.
var ErrNetwork = errors.New("the nodes belong to another network now, or the database has been " +
	"dropped and created again")

// errSelect ends a connection so that the next one names the feed's columns. They are named only
// if necessary, because a long list would exceed the node's limit on the length of a URL.
var errSelect = errors.New("the relation has other columns")

// ErrColumns reports that the relation no longer has the columns with which the feed started.
var ErrColumns = errors.New("the columns have changed: start a new changefeed")

// permanentError wraps an error that must not be retried, such as one from the deliver callback.
type permanentError struct{ error }

// follower is the state of one call of Follow, which persists across connections.
type follower struct {
	client  *client.Client
	feed    Feed
	deliver func(*api.Changes) error

	at      Position
	known   bool // at.Height is valid
	begun   bool // the first event has been delivered
	selects bool // requests name the columns

	node  string // the node of the latest request
	leave func()
}

// path returns the request path that resumes at the current position.
func (w *follower) path() string {
	q := url.Values{}
	switch {
	case w.feed.Renamed != nil:
		q.Set("relation", w.feed.Renamed.Relation)
	case w.feed.Relation != "":
		q.Set("relation", w.feed.Relation)
	default:
		q.Set("query", w.feed.Query)
	}
	if w.selects {
		list, _ := json.Marshal(w.expected()) // encoding strings cannot fail
		q.Set("select", string(list))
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
	if w.feed.AllColumns {
		q.Set("columns", "all")
	}
	return api.PathChanges + "?" + q.Encode()
}

// expected returns the names that the feed's columns have at the current position.
func (w *follower) expected() []string {
	if r := w.feed.Renamed; r != nil && len(r.Columns) == len(w.feed.Columns) {
		return r.Columns
	}
	return w.feed.Columns
}

// begin checks the columns of a connection, and delivers those of the feed once. Their types need
// no check, because a node ends a feed before the block that changes one.
func (w *follower) begin(e *api.Changes) error {
	var names []string
	for _, c := range e.Columns {
		names = append(names, c.Name)
	}
	switch {
	case w.feed.Columns == nil:
		w.feed.Columns = names
	case slices.Equal(w.expected(), names):
	case w.selects || w.feed.AllColumns:
		return ErrColumns
	default:
		w.selects = true
		return errSelect
	}
	if w.begun {
		return nil
	}
	for i, name := range w.feed.Columns {
		e.Columns[i].Name = name
	}
	w.at.Height, w.known, w.begun = e.Height, true, true
	return w.deliver(e)
}

// once follows the feed over a single connection. It returns nil when the feed has reached UpTo.
func (w *follower) once(ctx context.Context) (progressed bool, err error) {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	silent := time.AfterFunc(Silence, cancel)
	defer silent.Stop()
	if w.feed.Network != nil || w.client.Database() != "" {
		now, err := w.client.Status(ctx)
		if err != nil {
			return false, err
		}
		if w.feed.Network == nil {
			w.feed.Network = now.History()
		}
		if !bytes.Equal(now.History(), w.feed.Network) {
			return false, &permanentError{ErrNetwork}
		}
	}
	w.node = w.client.Node()
	body, leave, err := w.client.Stream(ctx, w.path(), http.Header{"Accept": {"application/x-ndjson"}})
	w.leave = leave
	if e, ok := errors.AsType[*api.Error](err); ok && e.SQLState == "42703" && w.selects {
		return false, &permanentError{ErrColumns}
	}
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
			return progressed, fmt.Errorf("read an event: %w", err)
		}
		if e.Error != nil {
			return progressed, w.feedError(e.Error)
		}
		if err := w.handleEvent(e, &skip); errors.Is(err, errSelect) {
			return progressed, err
		} else if err != nil {
			return progressed, &permanentError{err}
		}
		progressed = progressed || e.Columns == nil
		if w.feed.UpTo > 0 && !w.at.Snapshot && w.at.Height >= w.feed.UpTo {
			return progressed, nil
		}
	}
	if errors.Is(lines.Err(), bufio.ErrTooLong) { // every node would send the same event
		return progressed,
			&permanentError{fmt.Errorf("a changefeed event exceeds the fixed limit of %d MiB: follow "+
				"fewer columns", maxEvent>>20)}
	}
	leave()
	return progressed, errors.Join(io.ErrUnexpectedEOF, lines.Err())
}

// feedError handles an error event with which a node ended the feed.
func (w *follower) feedError(e *api.Error) error {
	switch e.SQLState {
	case "58000", "57P01", api.StateStale: // another node, or a later attempt, may succeed
		w.leave()
		e.Status = http.StatusInternalServerError
	}
	return e
}

// handleEvent delivers the part of an event that has not been delivered yet, and advances the
// position.
func (w *follower) handleEvent(e *api.Changes, skip *int64) error {
	if e.Columns != nil {
		return w.begin(e)
	}
	if e.Warnings != nil {
		return w.deliver(e)
	}
	if e.Renamed != nil {
		w.feed.Renamed = e.Renamed
	}
	if *skip > 0 && len(e.Changes) == 0 && !w.at.Snapshot {
		// This node is reporting heights below the partly delivered block, so the rows to skip are still
		// to come.
		if e.Whole {
			w.at.Height = e.Height
		}
		return nil
	}
	skipped := min(*skip, int64(len(e.Changes)))
	*skip -= skipped
	e.Changes = e.Changes[skipped:]
	if len(e.Changes) > 0 || e.Whole {
		if err := w.deliver(e); err != nil {
			return err
		}
	}
	w.at.Rows += int64(len(e.Changes))
	if e.Whole {
		w.at, *skip = Position{Height: e.Height}, 0
	}
	return nil
}
