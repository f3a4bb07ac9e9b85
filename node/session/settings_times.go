package session

import (
	"context"
	"fmt"
	"strconv"
	"strings"
	"time"

	"weir/node/pgwire"
)

// FORMER PACKAGE settings has the variables of a session: their defaults, which of them can change,
// and what their values mean.
//
//	startup message, SET ─> values ─> times, switches, the search path
//
// It knows neither statements nor state.

// The settings that are times, in milliseconds unless they have a unit. 0 is no limit.
const (
	statementTimeout = "statement_timeout"
	lockTimeout      = "lock_timeout"
	blockTimeout     = "idle_in_transaction_session_timeout"
	sessionTimeout   = "idle_session_timeout"
	commitWait       = "weir.commit_wait" // how long a write waits for its verdict
	MaxLag           = "weir.max_lag"     // how far a node may lag and still answer
)

const (
	defaultCommitWait   = "30s"
	defaultBlockTimeout = "10min" // a block that is forgotten keeps others from its rows
)

// MaxTimeout is the longest time that a setting can have, as in PostgreSQL.
const MaxTimeout = (1<<31 - 1) * time.Millisecond

var timeUnits = map[string]time.Duration{
	"": time.Millisecond, "us": time.Microsecond, "ms": time.Millisecond, "s": time.Second,
	"min": time.Minute, "h": time.Hour, "d": 24 * time.Hour,
}

// ParseTime reads the value of a setting that is a time.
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

// shownTime is how PostgreSQL shows a time: in the largest unit that it is a multiple of.
func shownTime(d time.Duration) string {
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

// isTime reports whether a setting is a time.
func isTime(name string) bool {
	switch name {
	case statementTimeout, lockTimeout, blockTimeout, sessionTimeout, commitWait, MaxLag:
		return true
	}
	return false
}

// Timed ends a statement after statement_timeout.
func (v Vars) Timed(ctx context.Context) (context.Context, context.CancelFunc) {
	return v.within(ctx, statementTimeout, "57014", "canceling statement due to statement timeout")
}

// Patient ends the wait for what another session has after lock_timeout.
func (v Vars) Patient(ctx context.Context) (context.Context, context.CancelFunc) {
	return v.within(ctx, lockTimeout, "55P03", "canceling statement due to lock timeout")
}

func (v Vars) within(ctx context.Context, name, state, message string) (
	context.Context, context.CancelFunc,
) {
	limit := v.Duration(name)
	if limit == 0 {
		return ctx, func() {}
	}
	return context.WithTimeoutCause(ctx, limit, &pgwire.Error{SQLState: state, Message: message})
}

// Patience is how long a session may be idle, in a transaction block or outside, 0 for ever, and
// what ends it then.
func (v Vars) Patience(block bool) (time.Duration, *pgwire.Error) {
	if block {
		return v.Duration(blockTimeout), &pgwire.Error{
			Severity: "FATAL", SQLState: "25P03",
			Message: "terminating connection due to idle-in-transaction timeout",
		}
	}
	return v.Duration(sessionTimeout), &pgwire.Error{
		Severity: "FATAL", SQLState: "57P05",
		Message: "terminating connection due to idle-session timeout",
	}
}

type lagKey struct{}

// WithLag lets a node that follows others know which lag a session has set.
func (v Vars) WithLag(ctx context.Context) context.Context {
	if v[MaxLag] == "" || v[MaxLag] == "0" {
		return ctx
	}
	return WithLag(ctx, v.Duration(MaxLag))
}

// WithLag does the same for a lag that comes from elsewhere.
func WithLag(ctx context.Context, lag time.Duration) context.Context {
	return context.WithValue(ctx, lagKey{}, lag)
}

// Lag is the lag that a session has set, 0 if none has.
func Lag(ctx context.Context) time.Duration {
	lag, _ := ctx.Value(lagKey{}).(time.Duration)
	return lag
}

// Duration is the value of a setting that is a time; settings hold no others.
func (v Vars) Duration(name string) time.Duration {
	d, _ := ParseTime(name, v[name])
	return d
}
