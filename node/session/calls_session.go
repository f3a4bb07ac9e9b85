package session

import (
	"context"
	"strconv"
	"strings"
	"time"

	"weir/app/tx"
	"weir/node/pgcatalog"
	"weir/node/pgwire"
	"weir/stream/engine"
	"weir/stream/expr"
	"weir/stream/fn"
	"weir/stream/plan"
	"weir/stream/value"
)

// FORMER PACKAGE calls has the functions of PostgreSQL that do something to a session, or to
// another one: advisory locks, pg_notify, pg_sleep, pg_cancel_backend.
//
//	a query that calls one ─> stream/engine: once for each row ─> Ask ─> what it does
//
// They stand beside the catalog only while a session binds a query: neither views nor statements
// that are sent can call them. It knows nothing of blocks and buffers: a Host sends what has to be
// sent.

// CallHost is the session that calls.
type CallHost interface {
	// Step sends what it does with an advisory lock.
	Step(ctx context.Context, l tx.LockStep) error
	// Refresh lets its next statement see what others have written, if its isolation level allows.
	Refresh(ctx context.Context) error
	// Notify sends a message, with the transaction if it is in one.
	Notify(ctx context.Context, channel, payload string) error
	// Variables are those of the session.
	Variables() Vars
	// TxStatus is the protocol's.
	TxStatus() byte
}

// CallSession is what the functions work on.
type CallSession struct {
	Host     CallHost
	Role     string
	Locks    *AdvisorySession                                       // nil: there are none
	Mail     *Mailbox                                               // nil: nobody can listen here
	Client   *pgwire.Connection                                     // nil: none
	Sessions func() []pgcatalog.Activity                            // of the node
	Run      func(context.Context, plan.Node) (*engine.Rows, error) // runs what calls nothing
}

// Answer answers a query that calls, and gives its rows to out.
func (s *CallSession) Answer(ctx context.Context, p plan.Node, out pgwire.RowWriter) (int, error) {
	c := &calling{CallSession: s, ctx: ctx, out: out}
	h := engine.Host{Env: expr.Env{Draws: c}, Run: func(p plan.Node) (*engine.Rows, error) {
		return s.Run(ctx, p)
	}}
	rows, err := h.Answer(p)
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

// calling is a query that calls.
type calling struct {
	fn.Draws // none: a query with nextval or random is bound without these functions
	*CallSession
	ctx    context.Context
	out    pgwire.RowWriter
	failed error // more than a *value.Error can say
}

var _ fn.Asked = (*calling)(nil)

// Ask implements fn.Asked.
func (c *calling) Ask(name, a, b string) (string, *value.Error) {
	out, err := c.call(name, a, b)
	if err == nil {
		return out, nil
	}
	c.failed = err
	return "", value.Errorf("XX000", "%v", err)
}

func (c *calling) call(name, a, b string) (string, error) {
	switch name {
	case "pg_notify":
		return "", c.Host.Notify(c.ctx, a, b)
	case "pg_sleep", "pg_sleep_for", "pg_sleep_until":
		return "", sleep(c.ctx, name, a)
	case "pg_cancel_backend", "pg_terminate_backend":
		return truth(c.signal(name, a))
	}
	if c.Locks == nil && name != "pg_advisory_unlock_all" {
		return "", &pgwire.Error{
			SQLState: "0A000", Message: "advisory locks are not supported here",
			Hint: "Connect to a node of a network with version 2 of the rules.",
		}
	}
	if name == "pg_advisory_unlock_all" {
		if c.Locks != nil {
			c.Locks.UnlockAll()
		}
		return "", nil
	}
	return c.lock(name, a, b)
}

func truth(is bool, err error) (string, error) { return strconv.FormatBool(is), err }

// lock does what the name of a function says with a lock.
func (c *calling) lock(name, a, b string) (string, error) {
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
	ctx, cancel := c.Host.Variables().Patient(c.ctx)
	defer cancel()
	got, err := c.Locks.Lock(ctx, l, strings.Contains(name, "_xact_"), try, c.Host.Step)
	if err == nil && got {
		err = c.Host.Refresh(c.ctx)
	}
	if try {
		return truth(got, err)
	}
	return "", err
}

// sleep waits as long as an argument says, or until the statement is canceled.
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
	t := time.NewTimer(d)
	defer t.Stop()
	select {
	case <-t.C:
		return nil
	case <-ctx.Done():
		return context.Cause(ctx)
	}
}

// signal cancels what another session of the role runs, or ends it.
func (c *calling) signal(name, arg string) (bool, error) {
	pid, _ := strconv.ParseInt(arg, 10, 32)
	for _, a := range c.Sessions() {
		if int64(a.PID) != pid {
			continue
		}
		if name == "pg_cancel_backend" {
			if a.Role != c.Role {
				return false, notOurs("query is being canceled")
			}
			return c.Client.Cancel(a.PID), nil
		}
		if a.Role != c.Role {
			return false, notOurs("process is being terminated")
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

func notOurs(what string) error {
	return &pgwire.Error{SQLState: "42501", Message: "must be a member of the role whose " + what}
}

// checkMessage refuses a message that is too long, as PostgreSQL does.
func checkMessage(channel, payload string) error {
	why := ""
	switch {
	case channel == "":
		why = "channel name cannot be empty"
	case len(channel) > tx.ChannelBytes:
		why = "channel name too long"
	case len(payload) > tx.MessageBytes:
		why = "payload string too long"
	default:
		return nil
	}
	return &pgwire.Error{SQLState: "22023", Message: why}
}
