package write

import (
	"context"
	"errors"

	"weir/node/pgwire"
	"weir/node/session"
	"weir/node/writepath"
)

// job is a request to the light node's sender.
type job struct {
	*writepath.Request[*session.Outcome]
	ctx    context.Context // the context of its session
	closes bool            // the job closes a lane and has no rows
	counts []int64         // the row count of each statement
}

func newJob(ctx context.Context, w session.Write) *job {
	return &job{Request: writepath.NewRequest[*session.Outcome](w), ctx: ctx}
}

// await returns the outcome of the job, and converts timeouts to the errors that a client sees.
func (j *job) await(stop <-chan struct{}) (*session.Outcome, error) {
	out, err := j.Await(j.ctx, stop)
	if u, ok := errors.AsType[*writepath.UndecidedError](err); ok {
		return nil, writepath.OutcomeUnknown(u.SignedTx, "")
	}
	if errors.Is(err, writepath.ErrNotSent) {
		return nil, errNotSent
	}
	return out, err
}

var errNotSent = &pgwire.Error{
	SQLState: "57014", Message: "canceling statement: the network did not accept the write in time",
	Detail: "Nothing was changed.",
	Hint:   "Check with weir status whether the network is producing blocks.",
}

// signedTx identifies the transaction of a journal entry.
func (e *entry) signedTx() writepath.SignedTx {
	return writepath.SignedTx{ID: e.ID, Until: e.Until}
}
