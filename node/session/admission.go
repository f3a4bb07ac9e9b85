package session

import (
	"context"
	"time"

	"weir/node/pgwire"
	"weir/stream/catalog"
	"weir/stream/plan"
	"weir/stream/sql"
)

// Admitter is a Sender that can make an INSERT wait before the session works on it, so that
// statements which end up refused or cancelled under overload cost little.
type Admitter interface {
	// Admit waits for a part of limit, the time limit of an INSERT, until there is capacity for one of
	// the given size. Unless it fails, the caller must pass the returned context to Send, and call
	// leave when the INSERT has ended.
	Admit(ctx context.Context, role string, stream uint32, bytes int, limit time.Duration) (
		_ context.Context, leave func(committed bool), err error)
}

// maxAdmittedBytes is the largest size of the calls that admitInserts handles.
const maxAdmittedBytes = 256 << 10

// admitInserts waits for the admission of calls that only insert given rows into streams, outside a
// transaction. Other calls are admitted only when they are sent. They can wait for locks or take
// long to evaluate, which admission control would mistake for a backlog.
func (s *session) admitInserts(ctx context.Context, calls []pgwire.Call) (
	_ context.Context, leave func(committed bool), err error,
) {
	to, ok := s.Sessions.Sender.(Admitter)
	stream, bytes := uint32(0), 0
	for _, c := range calls {
		p := c.Prepared.(*prepared)
		st, insert := p.stmt.(*sql.Insert)
		if ok = ok && s.status == 0 && insert && st.Kind == catalog.Stream; !ok {
			break
		}
		stream, bytes = st.Target, bytes+insertBytes(p.raw.Text, c.Args)
		ok = bytes <= maxAdmittedBytes && (st.Rows != nil || len(plan.Inputs(st.Source)) == 0)
	}
	if !ok {
		return ctx, func(bool) {}, nil
	}
	// A statement that is admitted just before its timeout would be evaluated and then cancelled.
	limit := s.vars.Duration(commitWait)
	if timeout := s.vars.Duration(statementTimeout); timeout > 0 && (limit == 0 || timeout < limit) {
		limit = timeout
	}
	return to.Admit(ctx, s.role, stream, bytes, limit)
}
