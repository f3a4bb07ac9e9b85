package session

import (
	"time"

	"weir/node/pgcatalog"
)

// This file keeps the totals of sessions for pg_stat_database.

// endTxn counts a transaction that has ended.
func (s *activityEntry) endTxn(committed bool) {
	s.update(func(a *pgcatalog.Activity) {
		// An implicit transaction ends after its last statement, and Abort follows a failure.
		if s.counted = a.State == "active" || !committed; committed {
			s.usage.Commits++
		} else {
			s.usage.Rollbacks++
		}
		if a.State != "active" {
			a.State, a.TxnStart = "idle", time.Time{}
		}
	})
}

// endAutocommit counts a statement that has left no transaction open, unless it has ended one.
func (s *activityEntry) endAutocommit(committed bool) {
	s.update(func(*pgcatalog.Activity) {
		switch {
		case s.counted:
		case committed:
			s.usage.Commits++
		default:
			s.usage.Rollbacks++
		}
		s.counted = false
	})
}

// totals returns the usage of the session so far.
func (s *activityEntry) totals() (u pgcatalog.Usage) {
	s.update(func(a *pgcatalog.Activity) {
		u = s.usage
		u.Sessions, u.Connected = 1, time.Since(a.Connected)
	})
	return u
}

// Usage returns the totals of all sessions that the roles have had.
func (a *Activity) Usage(roles map[string]bool) (total pgcatalog.Usage) {
	a.mu.Lock()
	defer a.mu.Unlock()
	for role, u := range a.closed {
		if roles[role] {
			total.Add(u)
		}
	}
	for s := range a.sessions {
		if roles[s.Role] {
			total.Add(s.totals())
		}
	}
	return total
}
