package sidecar

import (
	"context"
	"errors"
	"fmt"
	"time"

	"weir/client"
	"weir/client/api"
	"weir/client/changes"
	"weir/client/lightclient"
	"weir/client/verify/refusal"
	"weir/stream/sql/parse"
)

// The SQLSTATEs by which Python chooses the class of an exception that no node has reported.
const (
	stateUnreachable = "08006"
	stateUnknown     = "08007" // a transaction may or may not commit
	stateConflict    = "40001"
	stateTimeout     = "57014"
	stateUnverified  = "XX001"
)

// failure is an error as the parent receives it.
type failure struct {
	SQLState string `json:"sqlstate"`
	Message  string `json:"message"`
	Detail   string `json:"detail,omitempty"`
	Hint     string `json:"hint,omitempty"`
	Context  string `json:"context,omitempty"`
	Position int    `json:"position,omitempty"`
	Reason   string `json:"reason,omitempty"` // the name of a refusal.Code
	// Committed is how many rows of a failed writer's source are known to be committed.
	Committed *int64 `json:"committed,omitempty"`
}

// Error implements error.
func (f *failure) Error() string { return f.Message }

func fail(state, format string, args ...any) *failure {
	return &failure{SQLState: state, Message: fmt.Sprintf(format, args...)}
}

func (f *failure) withHint(hint string) *failure {
	f.Hint = hint
	return f
}

var errClosed = fail("08003", "the writer or subscription is closed")

func timedOut(after time.Duration) *failure {
	return fail(stateTimeout, "no answer within the timeout of %v", after).
		withHint("Check the node with weir status, or pass a longer timeout to connect().")
}

// describe gives an error its SQLSTATE. Errors without one come from the transport.
func describe(err error) *failure {
	if errors.Is(err, client.ErrOutcomeUnknown) {
		return fail(stateUnknown, "the transaction may or may not commit: %v", err).
			withHint("Query its effects before you run it again.")
	}
	if e, ok := errors.AsType[*failure](err); ok {
		copied := *e
		return &copied
	}
	if e, ok := errors.AsType[*refusal.Error](err); ok {
		return &failure{SQLState: stateUnverified, Message: err.Error(), Reason: e.Code.String()}
	}
	if e, ok := errors.AsType[*api.Error](err); ok {
		out := &failure{SQLState: e.SQLState, Message: e.Message, Hint: e.Hint, Position: e.Position}
		out.Detail, out.Context = e.Detail, e.Context
		if e.SQLState == "58000" && e.Message == lightclient.ErrNobody.Error() {
			out.SQLState = stateUnreachable // had all nodes lied, the verifier would have stopped
		}
		return out
	}
	if e, ok := errors.AsType[*parse.Error](err); ok {
		return &failure{SQLState: e.SQLState, Message: e.Message, Hint: e.Hint, Position: e.Position}
	}
	switch {
	case errors.Is(err, context.DeadlineExceeded), errors.Is(err, context.Canceled):
		return fail(stateTimeout, "%v", err)
	case errors.Is(err, changes.ErrColumns), errors.Is(err, changes.ErrNetwork):
		return fail("55000", "%v", err)
	}
	return fail(stateUnreachable, "%v", err)
}
