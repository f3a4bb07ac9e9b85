package session

import (
	"context"
	"strconv"
	"strings"
	"time"

	"weir/app/auth"
	"weir/app/tx"
	"weir/node/pgcatalog"
	"weir/node/pgwire"
	"weir/stream/engine"
	"weir/stream/fn"
	"weir/stream/plan"
	"weir/stream/sql"
	"weir/stream/value"
)

// This file implements the session functions: the PostgreSQL functions with side effects on this
// session or another one, such as the advisory lock functions, pg_notify, pg_sleep and
// pg_cancel_backend. The engine evaluates a query that uses them row by row, and calls back into
// functionCaller.Ask for each call.
//
// These functions are added to the catalog only while a session binds a query. Views and statements
// that validators execute therefore cannot call them.

// FunctionHost is the part of a session that the session functions need.
type FunctionHost interface {
	// SendLockStep commits an advisory lock operation.
	SendLockStep(ctx context.Context, l tx.LockStep) error
	// Refresh makes the writes of others visible to the next statement, if the isolation level allows
	// it.
	Refresh(ctx context.Context) error
	// Notify sends a notification, at commit if a transaction is open.
	Notify(ctx context.Context, channel, payload string) error
	// Variables returns the session's settings.
	Variables() Vars
	// Assign changes a setting and returns its new value.
	Assign(st *sql.Set) (string, error)
	// TxStatus returns the transaction status of the wire protocol.
	TxStatus() byte
}

// Resources holds the state of a session that outlives its transactions and that the session
// functions act on: its advisory locks, its LISTEN channels and its connection.
type Resources struct {
	Host FunctionHost
	Role string
	// Subject is that of a customer, or "".
	Subject string
	// nil if advisory locks are not supported
	Locks    *AdvisorySession
	Mail     *Mailbox                    // nil if LISTEN is not supported
	Client   *pgwire.Connection          // nil if there is no connection
	Sessions func() []pgcatalog.Activity // lists the node's sessions
	// evaluates a subplan without session functions
	Run func(context.Context, State, plan.Node) (*engine.Rows, error)

	atEnd []func(committed bool) // see AtEnd
}

// Answer evaluates a query that calls session functions, writes its rows to out and returns their
// number.
func (s *Resources) Answer(ctx context.Context, q *Query, out pgwire.RowWriter) (int, error) {
	c := &functionCaller{Resources: s, ctx: ctx, out: out, query: q}
	h := engine.VolatileEvaluator{
		Env: fn.Env{Draws: c, Now: q.State.Now()},
		Run: func(p plan.Node) (*engine.Rows, error) {
			return s.Run(ctx, q.State, p)
		},
	}
	rows, err := h.Answer(q.Plan)
	if c.failed != nil {
		err = c.failed
	}
	if err != nil {
		return 0, err
	}
	for _, r := range rows.Rows {
		if err := out.Row(r[:len(rows.Visible)]); err != nil {
			return 0, err
		}
	}
	return len(rows.Rows), nil
}

// functionCaller executes the session function calls of one query.
type functionCaller struct {
	fn.VolatileSource // always nil: a query with nextval or random cannot use session functions
	*Resources
	ctx    context.Context
	out    pgwire.RowWriter
	query  *Query
	failed error // the original error, which a *value.Error cannot represent
}

var _ fn.SessionCaller = (*functionCaller)(nil)

// Ask implements fn.SessionCaller.
func (c *functionCaller) Ask(name, a, b string) (string, *value.Error) {
	out, err := c.call(name, a, b)
	if err == nil {
		return out, nil
	}
	c.failed = err
	return "", value.Errorf("XX000", "%v", err)
}

func (c *functionCaller) call(name, a, b string) (string, error) {
	switch name {
	case pgcatalog.SetConfig, pgcatalog.SetConfigLocal:
		to, given := strings.CutPrefix(b, "=")
		local := name == pgcatalog.SetConfigLocal
		return c.Host.Assign(&sql.Set{Name: a, Value: to, Reset: !given, Local: local})
	case pgcatalog.CurrentSetting:
		return c.currentSetting(a, b == "true")
	case "pg_notify":
		if err := checkSealedSource(c.query.State, c.query.Plan); err != nil {
			return "", err
		}
		return "", c.Host.Notify(c.ctx, a, b)
	case "pg_sleep", "pg_sleep_for", "pg_sleep_until":
		return "", sleep(c.ctx, name, a)
	case "pg_cancel_backend", "pg_terminate_backend":
		return boolResult(c.signal(name, a))
	}
	if c.Locks == nil && name != "pg_advisory_unlock_all" {
		return "", errNoAdvisoryLocks
	}
	if name == "pg_advisory_unlock_all" {
		if c.Locks != nil {
			c.Locks.UnlockAll()
		}
		return "", nil
	}
	return c.lock(name, a, b)
}

var errNoAdvisoryLocks = &pgwire.Error{
	SQLState: "0A000", Message: "advisory locks are not supported here",
	Hint: "They require a full node.",
}

// currentSetting fails only for a custom setting. Tools also ask for settings of PostgreSQL that
// Weir lacks.
func (c *functionCaller) currentSetting(name string, missingOK bool) (string, error) {
	exists, _ := pgcatalog.IsSetting(name)
	switch now, known := c.Host.Variables()[name]; {
	case known && (now != "" || name != searchPath): // the default path depends on the role
		return "=" + now, nil
	case missingOK || exists || auth.IsVoted(name):
		return "", nil
	}
	e := unknownSetting(name)
	e.Hint = "Set it first, or pass true as the second argument to get NULL."
	return "", e
}

func boolResult(is bool, err error) (string, error) { return strconv.FormatBool(is), err }

// lock executes the advisory lock function with the given name.
func (c *functionCaller) lock(name, a, b string) (string, error) {
	l := tx.Lock{Shared: strings.HasSuffix(name, "_shared"), Pair: b != ""}
	l.Key, _ = strconv.ParseInt(a, 10, 64)
	if l.Pair {
		low, _ := strconv.ParseInt(b, 10, 32)
		l.Key = l.Key<<32 | int64(uint32(low))
	}
	if strings.HasPrefix(name, "pg_advisory_unlock") {
		if c.Locks.Unlock(l) {
			return "true", nil
		}
		mode := "ExclusiveLock"
		if l.Shared {
			mode = "ShareLock"
		}
		return "false", c.out.Notice(&pgwire.Error{
			Severity: "WARNING", SQLState: "01000", Message: "you don't own a lock of type " + mode,
		})
	}
	try := strings.HasPrefix(name, "pg_try")
	ctx, cancel := c.Host.Variables().WithLockTimeout(c.ctx)
	defer cancel()
	got, err := c.Locks.Lock(ctx, l, strings.Contains(name, "_xact_"), try, c.Host.SendLockStep)
	if err == nil && got {
		err = c.Host.Refresh(c.ctx)
	}
	if try {
		return boolResult(got, err)
	}
	return "", err
}

// sleep implements pg_sleep and its variants. It returns early if the statement is cancelled.
func sleep(ctx context.Context, name, arg string) error {
	var d time.Duration
	switch name {
	case "pg_sleep":
		seconds, _ := strconv.ParseFloat(arg, 64)
		d = time.Duration(min(max(seconds, 0), (1<<62)/1e9) * 1e9)
	case "pg_sleep_for":
		i, err := value.Parse(arg, value.Of(value.Interval))
		if err != nil {
			return err
		}
		now := time.Now().UnixMicro()
		at, err := value.AddInterval(now, i.V)
		if err != nil {
			return err
		}
		d = time.Duration(min(max(at-now, 0), (1<<62)/1000)) * time.Microsecond
	default:
		at, err := value.Parse(arg, value.Of(value.TimestampTZ))
		if err != nil {
			return err
		}
		d = time.Until(time.UnixMicro(at.I))
	}
	select {
	case <-time.After(d):
		return nil
	case <-ctx.Done():
		return context.Cause(ctx)
	}
}

// signal implements pg_cancel_backend and pg_terminate_backend, for sessions of the same role and
// customer.
func (c *functionCaller) signal(name, arg string) (bool, error) {
	pid, _ := strconv.ParseInt(arg, 10, 32)
	for _, a := range c.Sessions() {
		if int64(a.PID) != pid {
			continue
		}
		if name == "pg_cancel_backend" {
			if a.Role != c.Role || a.Subject != c.Subject {
				return false, notMemberError("query is being canceled")
			}
			return c.Client.Cancel(a.PID), nil
		}
		if a.Role != c.Role || a.Subject != c.Subject {
			return false, notMemberError("process is being terminated")
		}
		return c.Client.Terminate(a.PID, &pgwire.Error{
			Severity: "FATAL", SQLState: "57P01",
			Message: "terminating connection due to administrator command",
		}), nil
	}
	return false, c.out.Notice(&pgwire.Error{
		Severity: "WARNING", SQLState: "01000",
		Message: "PID " + strconv.FormatInt(pid, 10) + " is not a PostgreSQL backend process",
	})
}

func notMemberError(what string) error {
	return &pgwire.Error{SQLState: "42501", Message: "must be a member of the role whose " + what}
}
