package session

import (
	"cmp"
	"context"
	"log/slog"
	"slices"
	"strings"
	"sync"
	"time"

	"weir/node/pgcatalog"
	"weir/node/pgwire"
)

// FORMER PACKAGE activity knows what sessions do, for pg_stat_activity, and logs statements that
// take long.

// loggedBytes is how much of a statement's text stands in the log and in pg_stat_activity, as
// PostgreSQL's track_activity_query_size.
const loggedBytes = 1024

// activityActivity knows what sessions do, for pg_stat_activity, and logs statements that take
// long.
type activityActivity struct {
	Log  *slog.Logger
	Slow time.Duration // what takes as long is logged; 0: nothing
	// Done, if set, is told of each statement of a session that has ended; 0: it was refused before it
	// ran.
	Done func(took time.Duration, err error)

	mu       sync.Mutex
	sessions map[*Session]bool
}

// Session is what one session does; nil is that of nobody. Tell alone may touch it.
type Session struct {
	of *activityActivity
	pgcatalog.Activity
}

// Connected notes a session, until Gone.
func (a *activityActivity) Connected(p pgwire.StartupParams) *Session {
	a.mu.Lock()
	defer a.mu.Unlock()
	if a.sessions == nil {
		a.sessions = map[*Session]bool{}
	}
	now := time.Now()
	s := &Session{a, pgcatalog.Activity{
		PID: p.PID, Role: p.User, Application: p.ApplicationName, Client: p.Client, State: "idle",
		Connected: now, StateChange: now,
	}}
	a.sessions[s] = true
	return s
}

// Gone forgets the session.
func (s *Session) Gone() {
	if s != nil {
		s.of.mu.Lock()
		defer s.of.mu.Unlock()
		delete(s.of.sessions, s)
	}
}

// Tell changes what is said of the session.
func (s *Session) Tell(change func(*pgcatalog.Activity)) {
	if s != nil {
		s.of.mu.Lock()
		defer s.of.mu.Unlock()
		change(&s.Activity)
	}
}

// Runs notes that the session runs a statement, until the returned function is called with the
// status that the session has then.
func (s *Session) Runs(text string) (done func(status byte)) {
	text, start := clipped(text), time.Now()
	s.Tell(func(a *pgcatalog.Activity) {
		a.State, a.Query, a.QueryStart, a.StateChange = "active", text, start, start
	})
	return func(status byte) {
		now := time.Now()
		s.Tell(func(a *pgcatalog.Activity) {
			a.StateChange = now
			switch status {
			case pgwire.TxIdle:
				a.State, a.TxnStart = "idle", time.Time{}
				return
			case pgwire.TxFailed:
				a.State = "idle in transaction (aborted)"
			default:
				a.State = "idle in transaction"
			}
			if a.TxnStart.IsZero() {
				a.TxnStart = start
			}
		})
	}
}

// List is what all sessions do, in the order in which they came.
func (a *activityActivity) List() (out []pgcatalog.Activity) {
	a.mu.Lock()
	defer a.mu.Unlock()
	for one := range a.sessions {
		out = append(out, one.Activity)
	}
	slices.SortFunc(out, func(x, y pgcatalog.Activity) int {
		return cmp.Or(x.Connected.Compare(y.Connected), cmp.Compare(x.PID, y.PID))
	})
	return out
}

// Ended tells Done of a statement.
func (a *activityActivity) Ended(took time.Duration, err error) {
	if a.Done != nil {
		a.Done(took, err)
	}
}

// Timed logs a statement of nobody if it takes long, when the returned function is called.
func (a *activityActivity) Timed(text string) (done func()) {
	start := time.Now()
	return func() { a.Took(clipped(text), "", 0, time.Since(start)) }
}

// Took logs a statement that took long.
func (a *activityActivity) Took(text, role string, pid uint32, d time.Duration) {
	if a.Log == nil || a.Slow == 0 || d < a.Slow {
		return
	}
	fields := []any{"took", d.Round(time.Millisecond), "statement", text}
	if role != "" {
		fields = append(fields, "role", role, "pid", pid)
	}
	a.Log.Log(context.Background(), slog.LevelWarn, "slow statement", fields...)
}

// clipped is the beginning of a text, whole characters.
func clipped(text string) string {
	if len(text) <= loggedBytes {
		return text
	}
	return strings.ToValidUTF8(text[:loggedBytes], "")
}
