package linkrelay

import (
	"context"
	"errors"
	"fmt"
	"math"
	"sync/atomic"
	"time"

	"weir/app"
	"weir/app/link"
	"weir/app/replicated"
	"weir/app/tx"
	"weir/app/units"
	"weir/client"
	"weir/client/networks"
	"weir/ledger"
	"weir/stream/batch"
)

const (
	// TakeOver is how long a node leaves a link to the node that relayed last.
	TakeOver = 3 * time.Second
	// refreshInterval is how often a quiet link gets a new header, so that it does not expire.
	refreshInterval = time.Hour
	// refreshesPerLag is how many headers an active link gets within its max_lag.
	refreshesPerLag = 3
	// pollInterval limits the rate of requests to a source that produces many blocks.
	pollInterval   = 100 * time.Millisecond
	retryInterval  = time.Second
	maxDoublings   = 7
	requestTimeout = time.Minute
	// nodeTerm is how long one node of the source is asked, so that none can withhold rows for long.
	nodeTerm = time.Minute

	pieceRows = 4096
	// rowWork is the work that is declared for storing a row, beside that of verifying it.
	rowWork = 24
)

// worker relays one link.
type worker struct {
	*Relay
	id      linkID
	checked atomic.Int64 // see Relay.Checked
	org     string       // for which it relays from a database

	seen     int64         // the newest header that needs no import
	same     link.Position // the position that such a header would have given
	expected *link.Link    // what another node was expected to import
	since    time.Time     // when that was seen
	halvings int           // of the size of pieces, after rejections
	failures int           // consecutive transactions that imported nothing
}

func (w *worker) run(ctx context.Context, n networks.Network) {
	for turn := 0; ctx.Err() == nil; turn++ {
		one := n
		// The client refuses a list for a private database, since it cannot tell whose nodes they are.
		if database, _ := client.DatabaseOf(n.Nodes); len(n.Nodes) > 0 && database == "" {
			one.Nodes = n.Nodes[turn%len(n.Nodes):][:1]
		}
		c, err := one.Connect()
		for end := time.Now().Add(nodeTerm); err == nil && time.Now().Before(end); {
			var pause time.Duration
			if pause, err = w.step(ctx, remote{c}); err == nil {
				w.report(w.id, nil)
				sleep(ctx, pause)
			}
		}
		if c != nil {
			c.Close()
		}
		if w.seen = 0; err != nil && ctx.Err() == nil {
			w.report(w.id, err)
			sleep(ctx, w.backoff())
		}
	}
}

// begin loads the link from the newest state.
func (w *worker) begin() (*link.Import, *app.Snapshot, error) {
	s := w.App.Snapshot()
	i, rej := link.Begin(
		func(u ledger.Unit) link.Reader { return replicated.NewOverlay(s.Version.Reader(u)) },
		s.Catalog.ByID(w.id.relation), w.id.server, s.Version.Time())
	if rej != nil {
		return nil, nil, rej
	}
	if i.Rules, i.Trial = s.Rules(), i.Server.Database != ""; i.Trial || w.Database != "" {
		i.Now = max(i.Now, w.Now().UnixMicro()) // the time of an idle database stands still
	}
	return i, s, nil
}

// step fetches and submits at most one message, and returns how long to wait before the next.
func (w *worker) step(ctx context.Context, from Source) (pause time.Duration, err error) {
	defer app.Recover(&err)
	ctx, cancel := context.WithTimeout(ctx, requestTimeout)
	defer cancel()
	asked, s, err := w.begin()
	if err != nil {
		return 0, err
	}
	message, err := w.fetch(ctx, from, asked, s)
	if err != nil {
		return 0, err
	}
	i, s, err := w.begin()
	if err != nil {
		return 0, err
	}
	old := *i.Link
	work, rej := verify(i, message, s.TxLimits().Work)
	switch {
	case rej != nil && old != *asked.Link: // another node was faster
		return retryInterval, nil
	case rej != nil:
		return 0, w.shrink(rej)
	case !i.Significant() && i.Link.Time-old.Time < refreshAfter(i):
		w.seen, w.same, w.expected, w.failures = i.Link.Height, i.Position, nil, 0
		if w.checked.Store(i.Link.Time); i.Server.Database != "" {
			w.checked.Store(i.Now) // the node follows the source itself
		}
		return pollInterval, nil
	case old.Relay != w.Gateway.Key() && old.Updated != 0 && i.Server.Frozen == "" &&
		!w.overdue(&old, i.Link):
		return retryInterval, nil
	}
	if i.Link.Header != old.Header || i.Server.Frozen != "" {
		if message, err = from.Sign(ctx, message); err != nil {
			return 0, err
		}
	}
	links := len(link.Of(s.Reader(units.KindLinks), w.id.relation))
	return w.submit(ctx, message,
		work+uint64(tx.UndeclaredWork+len(message)/8+4*links+rowWork*(i.Rows()+len(i.Removed))))
}

// refreshAfter returns the microseconds after which a quiet link needs a new header.
func refreshAfter(i *link.Import) int64 {
	if bound := i.Server.MaxAge(i.Target); bound > 0 && i.Link.State == link.Active {
		return min(bound/refreshesPerLag, refreshInterval.Microseconds())
	}
	if i.Server.Database != "" {
		return math.MaxInt64
	}
	return refreshInterval.Microseconds()
}

// submit submits a message. Only execution finds a violated constraint or quota, so after those it
// backs off rather than fill blocks with the same rows.
func (w *worker) submit(ctx context.Context, message []byte, work uint64) (time.Duration, error) {
	if err := w.Gateway.Import(ctx, w.org, w.id.relation, w.id.server, message, work); err != nil {
		if err = w.shrink(err); err != nil {
			w.failures++
		}
		return 0, err
	}
	i, _, err := w.begin()
	if w.seen, w.expected = 0, nil; err != nil || i.Link.State == link.Paused {
		w.failures++
		return w.backoff(), err
	}
	if w.failures = 0; i.Link.State == link.Active {
		w.halvings = max(w.halvings-1, 0)
	}
	return 0, nil
}

func (w *worker) backoff() time.Duration { return retryInterval << min(w.failures/2, maxDoublings) }

func (w *worker) fetch(ctx context.Context, from Source, i *link.Import, s *app.Snapshot) (
	[]byte, error,
) {
	if i.Server.Expired(i.Now) {
		return nil, ctx.Err() // an empty message records that
	}
	q := i.Request(pieceRows>>w.halvings, s.TxLimits().TxBytes/2>>w.halvings)
	for _, c := range i.Target.ShownColumns()[1:] {
		q.Columns = append(q.Columns, i.Target.Columns[c].Name)
	}
	if i.Link.State == link.Active || i.Link.State == link.Paused {
		q.After = max(w.seen, i.Link.Height)
	}
	if q.Base != 0 && w.same.Hash == i.Position.Hash { // a recent state is cheaper for the source
		q.Base = max(q.Base, w.same.Base)
	}
	if i.Now-i.Link.Time >= refreshAfter(i) {
		from.Wake(ctx)
	}
	return from.Ask(ctx, q)
}

// verify verifies a message within the work of a block, and returns the work that it took.
func verify(i *link.Import, message []byte, limit uint64) (work uint64, rej *tx.Reject) {
	i.Budget = (&batch.Budget{Left: int64(limit), Abort: true}).Meter()
	defer func() {
		switch p := recover().(type) {
		case nil:
		case batch.Exhausted:
			rej = tx.Rejectf(tx.CodeBlockWork, "the import needs more work than a block has")
		default: // another network must not be able to stop this node
			rej = tx.Rejectf(tx.CodeInternal, "the import cannot be verified: %v", p)
		}
	}()
	rej = i.Verify(message)
	return limit - uint64(i.Budget.Remaining()), rej
}

// overdue reports whether the link has been behind its source for TakeOver. A copy in progress is
// given longer, because another node would only race it.
func (w *worker) overdue(l, next *link.Link) bool {
	if e := w.expected; e == nil || l.State == link.Active && l.Height >= e.Height &&
		l.Watermark >= e.Watermark {
		w.expected, w.since = next, time.Now()
		next.Height = max(next.Height, l.Height+1) // a message may have only headers
	}
	progress := l.State == link.Copying && time.Since(time.UnixMicro(l.Updated)) < TakeOver
	return time.Since(w.since) > TakeOver && !progress || time.Since(w.since) > 10*TakeOver
}

// shrink halves the size of pieces if err says that one was too large, and otherwise returns err.
func (w *worker) shrink(err error) error {
	rej, ok := errors.AsType[*tx.Reject](err)
	switch {
	case !ok || rej.Code != tx.CodeBlockWork && rej.Code != tx.CodeTooLarge:
		return err
	case pieceRows>>w.halvings <= 1:
		return fmt.Errorf("one row or batch of the source does not fit; raise tx_bytes or block_work: %w",
			err)
	}
	w.halvings++
	return nil
}
