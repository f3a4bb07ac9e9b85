package session

import (
	"context"
	"fmt"
	"math"
	"time"

	"weir/node/pgwire"
	"weir/node/plancache"
)

// UnknownLag is the lag of a node that has not been up to date at any time since it started.
const UnknownLag = time.Duration(math.MaxInt64)

// SyncWait is how long a linearizable read waits for the network's confirmation.
const SyncWait = 10 * time.Second

// Freshness reports how far a node may be behind its network.
type Freshness interface {
	// Lag returns an upper bound on the age of the oldest write that the node lacks, or UnknownLag,
	// and whether the lag deserves a warning. limit is the lag that the caller accepts, or 0 for any.
	// The node may wait briefly to establish that it is within the limit.
	Lag(ctx context.Context, limit time.Duration) (lag time.Duration, warn bool)
	// Sync returns once the node has every write that any node acknowledged before the call.
	Sync(ctx context.Context) error
}

// CheckFresh is called before reading the newest state. It returns a warning if the node lags. It
// fails with SQLSTATE 57P03 if the node lags by more than maxLag or cannot confirm a linearizable
// read.
func (n *Sessions) CheckFresh(ctx context.Context, maxLag time.Duration, linearizable bool) (
	warning *pgwire.Error, err error,
) {
	switch {
	case linearizable:
		return nil, n.sync(ctx)
	case n.Freshness == nil:
		return nil, nil
	}
	lag, warn := n.Freshness.Lag(ctx, maxLag)
	if !warn && (maxLag == 0 || lag <= maxLag) {
		return nil, nil
	}
	message := fmt.Sprintf("this node may be up to %s behind the network", lag.Round(time.Millisecond))
	if lag == UnknownLag {
		message = "this node may be behind the network: it has not caught up since it started"
	}
	if maxLag > 0 && lag > maxLag {
		return nil, &pgwire.Error{
			SQLState: "57P03", Message: message,
			Detail: fmt.Sprintf("%s is %s.", MaxLag, formatDuration(maxLag)),
			Hint:   "Ask another node, or accept older answers with SET weir.max_lag.",
		}
	}
	return &pgwire.Error{
		Severity: "WARNING", SQLState: "01000", Message: message,
		Hint: "The answer may lack acknowledged writes. Set weir.max_lag or weir.linearizable to " +
			"get an error instead.",
	}, nil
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
// A transaction that already has a snapshot keeps the warning from the time that it was taken.
func (s *session) checkFreshness(ctx context.Context) (err error) {
	if s.vars == nil || s.txn.Local != nil || s.asOf != nil {
		return nil
	}
	ctx, cancel := s.vars.WithStatementTimeout(ctx)
	defer cancel()
	s.lagWarning, err = s.CheckFresh(ctx, s.vars.Duration(MaxLag),
		s.vars[linearizable] == onOff[true])
	return err
}

// lagNotices returns the warning for a statement that reads the state of a lagging node.
func (s *session) lagNotices(raw *plancache.Raw) []*pgwire.Error {
	if s.lagWarning == nil || raw.Clauses.AsOf != nil {
		return nil
	}
	return []*pgwire.Error{s.lagWarning}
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
