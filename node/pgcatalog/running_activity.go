package pgcatalog

import (
	"net"
	"strconv"
	"time"
)

// FORMER PACKAGE running writes what the sessions of a node do as PostgreSQL's programs know it.
//
//	Activity ─> a row of pg_stat_activity, without what the catalog knows of database and role
//
// It knows neither sessions nor the catalog.

// activityActivity is what a session does now, or did last.
type activityActivity struct {
	PID               uint32
	Role, Application string
	Client            string // host:port, "" if it is not known
	State             string // as PostgreSQL says it: active, idle, idle in transaction
	Query             string
	Connected         time.Time
	Began             time.Time // the transaction block; zero: there is none
	Asked, Changed    time.Time // the query began, and the state changed
	WaitsFor          uint32    // the session that has the row which this one wants; 0: none
}

// PublicRow has the columns of pg_stat_activity that PostgreSQL shows to other roles.
func (a *activityActivity) PublicRow() map[string]any {
	return map[string]any{
		"pid": int(a.PID), "usename": a.Role, "application_name": a.Application,
		"query": "<insufficient privilege>",
	}
}

// Row has the columns of pg_stat_activity by their names.
func (a *activityActivity) Row() map[string]any {
	r := map[string]any{
		"pid": int(a.PID), "usename": a.Role, "application_name": a.Application,
		"state": a.State, "query": a.Query, "backend_type": "client backend",
		"backend_start": a.Connected, "state_change": a.Changed,
	}
	if host, port, err := net.SplitHostPort(a.Client); err == nil {
		r["client_addr"] = host
		r["client_port"], _ = strconv.Atoi(port)
	}
	if !a.Asked.IsZero() {
		r["query_start"] = a.Asked
	}
	if !a.Began.IsZero() {
		r["xact_start"] = a.Began
	}
	if a.WaitsFor != 0 {
		r["wait_event_type"], r["wait_event"] = "Lock", "tuple"
	}
	return r
}
