package pgcatalog

import (
	"crypto/tls"
	"net"
	"strconv"
	"strings"
	"time"

	"weir/internal/invariant"
	"weir/stream/catalog"
	"weir/stream/expr"
	"weir/stream/fn/library"
	"weir/stream/value"
)

// Activity describes the current or most recent statement of a session, for pg_stat_activity.
type Activity struct {
	PID                     uint32
	Role, Application       string
	Subject                 string // of a customer, or ""
	Client                  string // host:port, or "" if unknown
	State                   string // as in PostgreSQL: active, idle or idle in transaction
	Query                   string
	Connected               time.Time
	TxnStart                time.Time // start of the explicit transaction, or zero if there is none
	QueryStart, StateChange time.Time // when the query started, and when State last changed
	// the session that holds the row lock this one is waiting for, or 0
	WaitsFor uint32
	TLS      *tls.ConnectionState // nil if the connection is not encrypted
}

// PublicRow returns the columns of pg_stat_activity that PostgreSQL shows to other roles.
func (a *Activity) PublicRow() map[string]any {
	return map[string]any{
		"pid": int(a.PID), "usename": a.Role, "application_name": a.Application,
		"query": "<insufficient privilege>",
	}
}

// Row returns the columns of pg_stat_activity by name, except those for the database and the role's
// OID.
func (a *Activity) Row() map[string]any {
	r := map[string]any{
		"pid": int(a.PID), "usename": a.Role, "application_name": a.Application,
		"state": a.State, "query": a.Query, "backend_type": "client backend",
		"backend_start": a.Connected, "state_change": a.StateChange,
	}
	if host, port, err := net.SplitHostPort(a.Client); err == nil {
		r["client_addr"] = host
		r["client_port"], _ = strconv.Atoi(port)
	}
	if !a.QueryStart.IsZero() {
		r["query_start"] = a.QueryStart
	}
	if !a.TxnStart.IsZero() {
		r["xact_start"] = a.TxnStart
	} else if a.State == "active" {
		r["xact_start"] = a.QueryStart
	}
	if a.WaitsFor != 0 {
		r["wait_event_type"], r["wait_event"] = "Lock", "tuple"
	} else if strings.HasPrefix(a.State, "idle") {
		r["wait_event_type"], r["wait_event"] = "Client", "ClientRead"
	}
	return r
}

// ownRoles returns the roles whose activity the session may see: its own, and for an organisation
// also its sub-roles.
func (t *tables) ownRoles() map[string]bool {
	own := map[string]bool{t.Role: true}
	for _, m := range t.members() {
		own[m.Name] = m.Name == t.Role || m.Org == t.Role
	}
	return own
}

// eachSession visits the sessions of the node. detailed is set for those of ownRoles, but for a
// customer only for her own.
func (t *tables) eachSession(visit func(a Activity, detailed bool)) {
	if t.Sessions == nil {
		return
	}
	own := t.ownRoles()
	for _, a := range t.Sessions() {
		visit(a, own[a.Role] && (a.Subject == t.Subject || a.Role != t.Role && t.Subject == ""))
	}
}

// activity returns the rows of pg_stat_activity.
func (t *tables) activity() (out []row) {
	t.eachSession(func(a Activity, detailed bool) {
		r := a.PublicRow()
		if detailed {
			r = a.Row()
		}
		r["datid"], r["datname"], r["usesysid"] = database, t.Database, t.owner(a.Role)
		out = append(out, r)
	})
	return out
}

// blocking returns the function pg_blocking_pids.
func (t *tables) blocking() *catalog.Function {
	waits := map[string]string{}
	if t.Sessions != nil {
		for _, a := range t.Sessions() {
			if a.WaitsFor != 0 {
				waits[strconv.Itoa(int(a.PID))] = "{" + strconv.Itoa(int(a.WaitsFor)) + "}"
			}
		}
	}
	list := value.ArrayOf(value.Of(small))
	parse, err := library.Cast(value.Of(text), list, true)
	invariant.Check(err == nil, "pgcatalog: %v", err)
	holders := either(lookup(waits, argument(0, small)), textOf("{}"))
	body := &expr.Call{Fn: parse, Args: []expr.Expr{holders}, T: list}
	return function("pg_blocking_pids", body, small)
}
