package session

import (
	"cmp"
	"context"
	"fmt"
	"strconv"
	"strings"
	"time"

	"weir/node/pgwire"
)

// The settings that are durations, in milliseconds unless they have a unit. 0 means no limit.
const (
	statementTimeout = "statement_timeout"
	lockTimeout      = "lock_timeout"
	idleInTxnTimeout = "idle_in_transaction_session_timeout"
	sessionTimeout   = "idle_session_timeout"
	commitWait       = "weir.commit_wait" // how long a write waits for its outcome
	MaxLag           = "weir.max_lag"     // how far a node may lag and still answer queries
)

const (
	defaultCommitWait       = "30s"
	defaultIdleInTxnTimeout = "10min" // an abandoned transaction would hold its row locks
)

// MaxTimeout is the maximum value of a duration setting, as in PostgreSQL.
const MaxTimeout = (1<<31 - 1) * time.Millisecond

var timeUnits = map[string]time.Duration{
	"": time.Millisecond, "us": time.Microsecond, "ms": time.Millisecond, "s": time.Second,
	"min": time.Minute, "h": time.Hour, "d": 24 * time.Hour,
}

// ParseTime parses the value of a duration setting.
func ParseTime(name, text string) (time.Duration, error) {
	digits := strings.TrimRight(text, "abcdefghijklmnopqrstuvwxyz ")
	n, err := strconv.ParseFloat(strings.TrimSpace(digits), 64)
	unit, known := timeUnits[strings.TrimSpace(text[len(digits):])]
	if err != nil || !known {
		return 0, &pgwire.Error{
			SQLState: "22023", Message: fmt.Sprintf("invalid value for parameter %q: %q", name, text),
			Hint: `Valid units for this parameter are "us", "ms", "s", "min", "h", and "d".`,
		}
	}
	least := time.Duration(0)
	if name == commitWait {
		least = time.Millisecond
	}
	if d := n * float64(unit); !(d >= float64(least) && d <= float64(MaxTimeout)) {
		return 0, &pgwire.Error{
			SQLState: "22023",
			Message: fmt.Sprintf("%.0f ms is outside the valid range for parameter %q (%d .. %d)",
				d/float64(time.Millisecond), name, least.Milliseconds(), MaxTimeout.Milliseconds()),
		}
	}
	return time.Duration(n * float64(unit)), nil
}

// formatDuration formats a duration as PostgreSQL does, in the largest unit that divides it.
func formatDuration(d time.Duration) string {
	for _, unit := range []string{"d", "h", "min", "s"} {
		if d > 0 && d%timeUnits[unit] == 0 {
			return strconv.FormatInt(int64(d/timeUnits[unit]), 10) + unit
		}
	}
	if d == 0 {
		return "0"
	}
	return strconv.FormatInt(d.Milliseconds(), 10) + "ms"
}

// isDuration reports whether a setting is a duration.
func isDuration(name string) bool {
	switch name {
	case statementTimeout, lockTimeout, idleInTxnTimeout, sessionTimeout, commitWait, MaxLag:
		return true
	}
	return false
}

// WithStatementTimeout returns a context that is cancelled after statement_timeout.
func (v Vars) WithStatementTimeout(ctx context.Context) (context.Context, context.CancelFunc) {
	return v.withTimeout(ctx, statementTimeout, "57014",
		"canceling statement due to statement timeout")
}

// WithLockTimeout returns a context that is cancelled after lock_timeout.
func (v Vars) WithLockTimeout(ctx context.Context) (context.Context, context.CancelFunc) {
	return v.withTimeout(ctx, lockTimeout, "55P03", "canceling statement due to lock timeout")
}

func (v Vars) withTimeout(ctx context.Context, name, state, message string) (
	context.Context, context.CancelFunc,
) {
	limit := v.Duration(name)
	if limit == 0 {
		return ctx, func() {}
	}
	return context.WithTimeoutCause(ctx, limit, &pgwire.Error{
		SQLState: state, Message: message, Detail: name + " is " + limit.String() + ".",
	})
}

// IdleTimeout returns how long the session may be idle inside or outside a transaction, or 0 for no
// limit, and the error that then terminates it.
func (v Vars) IdleTimeout(inTxn bool) (time.Duration, *pgwire.Error) {
	if inTxn {
		return v.Duration(idleInTxnTimeout), errIdleInTxn
	}
	return v.Duration(sessionTimeout), errIdleSession
}

var (
	errIdleInTxn = &pgwire.Error{
		Severity: "FATAL", SQLState: "25P03",
		Message: "terminating connection due to idle-in-transaction timeout",
	}
	errIdleSession = &pgwire.Error{
		Severity: "FATAL", SQLState: "57P05",
		Message: "terminating connection due to idle-session timeout",
	}
)

type lagKey struct{}

const anyLag = UnknownLag

// WithLag adds weir.max_lag to a context, for a Node that follows other nodes.
func (v Vars) WithLag(ctx context.Context) context.Context {
	if v[MaxLag] == "" {
		return ctx
	}
	return WithLag(ctx, v.Duration(MaxLag))
}

// WithLag adds a maximum lag to a context, for callers without a session. 0 accepts any lag, also
// of links.
func WithLag(ctx context.Context, lag time.Duration) context.Context {
	return context.WithValue(ctx, lagKey{}, cmp.Or(lag, anyLag))
}

// Lag returns the maximum lag in a context, or 0 for the default.
func Lag(ctx context.Context) time.Duration {
	lag, _ := ctx.Value(lagKey{}).(time.Duration)
	return lag
}

// Duration returns the value of a duration setting. Stored values are always valid.
func (v Vars) Duration(name string) time.Duration {
	text := v[name]
	if text == "0" || text == "" {
		return 0
	}
	d, _ := ParseTime(name, text)
	return d
}
