package session

import (
	"cmp"
	"context"
	"crypto/tls"
	"errors"
	"log/slog"
	"slices"
	"strings"
	"sync"
	"time"

	"weir/node/pgcatalog"
	"weir/node/pgwire"
)

// loggedBytes is the length to which a statement's text is truncated in the log and in
// pg_stat_activity, like PostgreSQL's track_activity_query_size.
const loggedBytes = 1024

// Activity tracks the statements of a node's sessions for pg_stat_activity, and logs slow
// statements.
type Activity struct {
	Started time.Time // when the node started
	Log     *slog.Logger
	Slow    time.Duration // statements that take at least this long are logged; 0 disables logging
	// Done, if set, is called when a session's statement ends. took is 0 if the statement failed
	// before it ran.
	Done func(took time.Duration, err error)
	// Ran, if set, is called with the text of each statement that a session has run.
	Ran func(client, role, text string, err error)

	mu       sync.Mutex
	sessions map[*activityEntry]bool
	closed   map[string]pgcatalog.Usage // the totals of the sessions that have ended, by role
}

// activityEntry is one session's row of pg_stat_activity. It is nil for an anonymous session, and
// must be modified only through update.
type activityEntry struct {
	activity *Activity
	mu       sync.Mutex // taken after that of activity
	pgcatalog.Activity
	usage   pgcatalog.Usage
	counted bool // the transaction of the current statement is in usage
}

// register adds an entry for a new session.
func (a *Activity) register(p pgwire.StartupParams, secure *tls.ConnectionState) *activityEntry {
	a.mu.Lock()
	defer a.mu.Unlock()
	if a.sessions == nil {
		a.sessions, a.closed = map[*activityEntry]bool{}, map[string]pgcatalog.Usage{}
	}
	now := time.Now()
	s := &activityEntry{activity: a, Activity: pgcatalog.Activity{
		PID: p.PID, Role: p.User, Subject: p.Subject, Application: p.ApplicationName, Client: p.Client,
		State: "idle", Connected: now, StateChange: now, TLS: secure,
	}}
	a.sessions[s] = true
	return s
}

// unregister removes the entry.
func (s *activityEntry) unregister() {
	if s != nil {
		s.activity.mu.Lock()
		defer s.activity.mu.Unlock()
		if s.activity.sessions[s] {
			total := s.activity.closed[s.Role]
			total.Add(s.totals())
			s.activity.closed[s.Role] = total
		}
		delete(s.activity.sessions, s)
	}
}

// update modifies the entry under the lock.
func (s *activityEntry) update(change func(*pgcatalog.Activity)) {
	if s != nil {
		s.mu.Lock()
		defer s.mu.Unlock()
		change(&s.Activity)
	}
}

const abortedState = "idle in transaction (aborted)"

// beginStatement marks the session as active, and returns the time.
func (s *activityEntry) beginStatement(text string) (start time.Time) {
	text, start = truncateStatement(text), time.Now()
	s.update(func(a *pgcatalog.Activity) {
		if s.counted = false; !a.TxnStart.IsZero() {
			s.usage.IdleInTxn += start.Sub(a.StateChange)
		}
		a.State, a.Query, a.QueryStart, a.StateChange = "active", text, start, start
	})
	return start
}

// endStatement records the session's transaction status after a statement, and returns how long
// that has taken.
func (s *activityEntry) endStatement(start time.Time, status byte) time.Duration {
	now := time.Now()
	s.update(func(a *pgcatalog.Activity) {
		a.StateChange = now
		s.usage.Active += now.Sub(start)
		switch status {
		case pgwire.TxIdle:
			a.State, a.TxnStart = "idle", time.Time{}
			return
		case pgwire.TxFailed:
			a.State = abortedState
		default:
			a.State = "idle in transaction"
		}
		if a.TxnStart.IsZero() {
			a.TxnStart = start
		}
	})
	return now.Sub(start)
}

// List returns the entries of all sessions, in the order in which they connected.
func (a *Activity) List() (out []pgcatalog.Activity) {
	a.mu.Lock()
	defer a.mu.Unlock()
	for one := range a.sessions {
		one.update(func(a *pgcatalog.Activity) { out = append(out, *a) })
	}
	slices.SortFunc(out, func(x, y pgcatalog.Activity) int {
		return cmp.Or(x.Connected.Compare(y.Connected), cmp.Compare(x.PID, y.PID))
	})
	return out
}

// reportDone calls Done, if it is set.
func (a *Activity) reportDone(took time.Duration, err error) {
	if a.Done != nil {
		a.Done(took, err)
	}
}

// Timed starts timing a statement that has no session. The returned function logs the statement if
// it was slow.
func (a *Activity) Timed(text string) (done func()) {
	start := time.Now()
	return func() { a.logIfSlow(truncateStatement(text), "", 0, time.Since(start)) }
}

// logIfSlow logs a statement if it took at least Slow.
func (a *Activity) logIfSlow(text, role string, pid uint32, d time.Duration) {
	if a.Log == nil || a.Slow == 0 || d < a.Slow {
		return
	}
	fields := []any{"took", d.Round(time.Millisecond), "statement", text}
	if role != "" {
		fields = append(fields, "role", role, "pid", pid)
	}
	a.Log.Log(context.Background(), slog.LevelWarn, "slow statement", fields...)
}

// truncateStatement shortens text to at most loggedBytes, without splitting a character.
func truncateStatement(text string) string {
	if len(text) <= loggedBytes {
		return text
	}
	return strings.ToValidUTF8(text[:loggedBytes], "")
}

// trackStatement records that the session is running a statement, until the returned function is
// called with the statement's error. routine is set if it is known not to be administrative.
func (s *session) trackStatement(text string, routine bool) (done func(*error)) {
	start := s.activity.beginStatement(text)
	return func(err *error) { s.finishStatement(text, start, routine, err) }
}

func (s *session) finishStatement(text string, start time.Time, routine bool, err *error) {
	took := s.activity.endStatement(start, s.TxStatus())
	if errors.Is(*err, pgwire.ErrPortalClosed) { // the client has all the rows that it wants
		*err = nil
	}
	if *err == nil && s.status == 0 { // Abort counts a failure, which can also precede the statement
		s.activity.endAutocommit(true)
	} else if e, ok := errors.AsType[*pgwire.Error](*err); ok && e.SQLState == "40P01" {
		s.activity.update(func(*pgcatalog.Activity) { s.activity.usage.Deadlocks++ })
	}
	s.Activity.logIfSlow(truncateStatement(text), s.role, s.pid, took)
	s.Activity.reportDone(took, ClientError(*err))
	if s.Activity.Ran != nil && s.activity != nil && !routine {
		s.Activity.Ran(s.activity.Client, s.role, text, ClientError(*err))
	}
}
