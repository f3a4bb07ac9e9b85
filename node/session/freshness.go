package session

import (
	"cmp"
	"context"
	"fmt"
	"math"
	"slices"
	"time"

	"weir/app/sysunits"
	"weir/node/pgwire"
	"weir/node/plancache"
	"weir/protocol/legacy"
	"weir/stream/catalog"
	"weir/stream/plan"
	"weir/stream/sql"
)

// UnknownLag is the lag of a node that has not been up to date at any time since it started.
const UnknownLag = time.Duration(math.MaxInt64)

// SyncWait is how long a linearizable read waits for the network's confirmation.
const SyncWait = 10 * time.Second

// recentLag is the lag below which a read waits for the node to catch up before it is refused.
const recentLag = time.Minute

// Freshness reports how far a node may be behind its network.
type Freshness interface {
	// Lag returns an upper bound on the age of the oldest write that the node lacks, or UnknownLag.
	// limit is the lag that the caller accepts. The node may wait briefly to establish that it is
	// within the limit.
	Lag(ctx context.Context, limit time.Duration) time.Duration
	// Sync returns once the node has every write that any node acknowledged before the call.
	Sync(ctx context.Context) error
}

// CheckFresh fails with SQLSTATE 57P03 if the node lags by more than maxLag, unless that is 0, or
// if it cannot confirm a linearizable read.
func (n *Sessions) CheckFresh(ctx context.Context, maxLag time.Duration, linearizable bool) error {
	if linearizable {
		return n.sync(ctx)
	}
	if lag := n.excessLag(ctx, maxLag); lag > 0 {
		return lagError(lag, maxLag)
	}
	return nil
}

// excessLag returns the node's lag if it exceeds a positive limit, and otherwise 0.
func (n *Sessions) excessLag(ctx context.Context, limit time.Duration) time.Duration {
	if n.Freshness == nil {
		return 0
	}
	if n.Wake != nil {
		n.Wake(ctx)
	}
	if lag := n.Freshness.Lag(ctx, cmp.Or(limit, MaxTimeout)); limit > 0 && lag > limit {
		return lag
	}
	return 0
}

// CheckFeed fails with SQLSTATE 57P03 if a changefeed of some relations must end, because the node
// or a link is stale. It is safe for concurrent use, and takes the accepted lag from ctx.
func (n *Sessions) CheckFeed(ctx context.Context, relations []uint32) error {
	// By default, a changefeed outlasts the delays for which a read would wait.
	limit := cmp.Or(Lag(ctx), n.DefaultMaxLag+SyncWait)
	if limit == anyLag {
		return nil
	}
	ctx = context.WithoutCancel(ctx) // an interrupted probe would look like lag
	// An idle subscriber wakes a sleeping network only to confirm a suspicion.
	if n.Freshness != nil && n.Freshness.Lag(ctx, limit) > limit {
		if lag := n.excessLag(ctx, limit); lag > 0 {
			return lagError(lag, cmp.Or(Lag(ctx), n.DefaultMaxLag))
		}
	}
	now, err := n.Node.Newest(ctx, 0)
	if err != nil {
		return err
	}
	return ClientError(refuseStaleLinks(now, relations))
}

// WithLag implements Host.
func (s *session) WithLag(ctx context.Context) context.Context { return s.vars.WithLag(ctx) }

func lagError(lag, limit time.Duration) error {
	message := fmt.Sprintf("this node may be up to %s behind the network", lag.Round(time.Millisecond))
	if lag == UnknownLag {
		message = "this node may be behind the network: it has not caught up since it started"
	}
	return &pgwire.Error{
		SQLState: sysunits.StateStale, Message: message,
		Detail: fmt.Sprintf("%s is %s.", MaxLag, formatDuration(limit)),
		Hint: "Ask another node, or accept stale rows: with SET weir.max_lag = 0, max_lag=0 over " +
			"HTTP, or --allow-stale.",
	}
}

func (n *Sessions) sync(ctx context.Context) error {
	if n.Freshness == nil {
		return &pgwire.Error{
			SQLState: "0A000", Message: "linearizable reads are not supported here",
			Hint: "Connect to a node of the network.",
		}
	}
	wait, cancel := context.WithTimeout(ctx, SyncWait)
	defer cancel()
	err := n.Freshness.Sync(wait)
	switch {
	case err == nil:
		return nil
	case ctx.Err() != nil:
		return context.Cause(ctx)
	}
	out := &pgwire.Error{
		SQLState: "57P03", Message: "could not confirm that this node is up to date",
		Detail: fmt.Sprintf("A linearizable read waits at most %s for validators with more than two "+
			"thirds of the voting power.", SyncWait),
		Hint: "Ask another node, or check this one with weir status.",
	}
	if wait.Err() == nil {
		out.Detail = err.Error()
	}
	return out
}

// checkFreshness enforces weir.max_lag and weir.linearizable before a statement chooses its state.
// The default bound spares system tables and most writes, so its excess is only recorded here, for
// bindFresh. A transaction that has a snapshot keeps the lag from the time that it was taken.
func (s *session) checkFreshness(ctx context.Context) error {
	if s.txn.Local != nil || s.asOf != nil {
		return nil
	}
	s.lag = 0
	ctx, cancel := s.vars.WithStatementTimeout(ctx)
	defer cancel()
	ctx = s.vars.WithLag(ctx)
	if strict := s.vars[linearizable] == onOff[true]; strict || Lag(ctx) != 0 {
		if s.vars == nil {
			return nil // an HTTP request, which has been checked
		}
		return s.CheckFresh(ctx, s.vars.Duration(MaxLag), strict)
	}
	s.lag = s.excessLag(ctx, s.DefaultMaxLag)
	if s.status != 0 && s.vars.Isolation() != readCommitted && s.awaitNetwork(ctx) {
		s.lag = s.excessLag(ctx, s.DefaultMaxLag) // there is no second chance to take the snapshot
	}
	return nil
}

// awaitNetwork gives a node that has only recently fallen behind, as during a slow block, the time
// to catch up. It reports whether the node has done so.
func (s *session) awaitNetwork(ctx context.Context) bool {
	return s.lag > 0 && min(s.lag, time.Since(s.Activity.Started)) < recentLag && s.sync(ctx) == nil
}

// bindFresh calls bind, and refuses a statement that would read stale rows. It waits for the
// relations that are receiving a load.
func (s *session) bindFresh(ctx context.Context, raw *plancache.Raw, bind func() (*bound, error)) (
	*bound, error,
) {
	b, err := bind()
	accepted := Lag(s.vars.WithLag(ctx))
	if err != nil || raw.Clauses.AsOf != nil || s.readsPast || accepted == anyLag {
		return b, err
	}
	if s.lag > accepted && s.readsHere(b) {
		if s.txn.Local == nil && s.asOf == nil && s.awaitNetwork(ctx) {
			b, err = bind()
		}
		if err == nil && s.lag > 0 {
			err = cmp.Or(context.Cause(ctx), lagError(s.lag, s.DefaultMaxLag))
		}
	}
	if err != nil {
		return nil, err
	}
	if read := inputsOf(b.stmt); s.txn.Local == nil && s.asOf == nil && isLoading(b.state, read) {
		if err = s.awaitLoads(ctx, read); err == nil {
			b, err = bind()
		}
	}
	if err != nil {
		return nil, err
	}
	return b, refuseStaleLinks(b.state, inputsOf(b.stmt))
}

// readsHere reports whether this node, not the validators, gives a statement rows other than those
// of system tables, to return them or to send them to a stream.
func (s *session) readsHere(b *bound) bool {
	stmt, cat := b.stmt, b.state.Catalog()
	if insert, ok := stmt.(*sql.Insert); queryOf(stmt) != nil || ok && insert.Kind == catalog.Stream {
		return stmt.Common().CallsRoutines || slices.ContainsFunc(inputsOf(stmt),
			func(id uint32) bool { return cat.ByID(id) == nil || !cat.ByID(id).System() })
	}
	return s.status != 0 && sql.Returns(stmt) != nil
}

// inputsOf returns the relations that a query or a write of rows reads.
func inputsOf(stmt sql.Statement) []uint32 {
	var source plan.Node
	switch st := stmt.(type) {
	case *sql.Insert:
		source = st.Source
	case *sql.Update:
		source = st.Source
	case *sql.Delete:
		source = st.Source
	case *sql.Merge:
		source = st.Source
	case *sql.CreateTableAs:
		source = st.Source
	}
	if q := queryOf(stmt); q != nil {
		source = q.Plan
	}
	if source == nil {
		return nil
	}
	return plan.Inputs(source)
}

// LegacyLinks is a State that can tell a stale link where the status of a relation does not.
type LegacyLinks interface {
	LegacyStaleLink(relation uint32) (reason string, err error)
}

// refuseStaleLinks returns an error if one of some relations depends on a stale link.
func refuseStaleLinks(state State, relations []uint32) (err error) {
	for _, id := range relations {
		status, _ := state.Status(id)
		if status.Links == "" {
			continue
		}
		reason := status.Imports().Stale
		old, ok := state.(LegacyLinks)
		if ok && state.TxLimits().Rules.Has(legacy.StaleLinksAreRead) {
			if reason, err = old.LegacyStaleLink(id); err != nil {
				return err
			}
		}
		if rej := sysunits.StaleLink(state.Catalog().ByID(id), reason); rej != nil {
			return rej
		}
	}
	return nil
}

// isSessionLocal reports whether a statement affects only the session. Such a statement runs
// however far the node lags, and does not take the snapshot of its transaction.
func isSessionLocal(raw *plancache.Raw) bool {
	switch firstWord(raw) {
	case "SET", "RESET", "SHOW", "DISCARD", "DEALLOCATE", "BEGIN", "START", "COMMIT", "END",
		"ROLLBACK", "ABORT", "SAVEPOINT", "RELEASE":
		return true
	}
	return false
}

// localState returns the state against which a session-local statement is bound.
func (s *session) localState(ctx context.Context) (State, error) {
	if s.txn.Local != nil || s.asOf != nil {
		return s.current(ctx)
	}
	return s.Node.Newest(WithLag(ctx, MaxTimeout), s.lastWrite)
}
