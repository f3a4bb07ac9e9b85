package submit

import (
	"cmp"
	"context"
	"time"

	"weir/app/tx"
	"weir/node/writepath"
)

// admit waits until a session's write is admitted, and returns the function to call when its
// outcome is known.
func (g *Gateway) admit(ctx context.Context, w *write) (leave func(committed bool), err error) {
	key := flowKey{role: w.Role, kind: sessionFlow}
	if len(w.Rows) > 0 {
		key.relation = w.Rows[0].Relation
	}
	began, limit := time.Now(), cmp.Or(w.Wait, writepath.CommitWait)
	leave, err = g.await(ctx, key, w.size(), limit)
	w.Wait = max(limit-time.Since(began).Truncate(time.Second), limit/2)
	return leave, err
}

// admittedKey marks the context of a statement that AdmitInsert has admitted.
type admittedKey struct{}

// AdmitInsert implements session.Admitter.
func (g *Gateway) AdmitInsert(
	ctx context.Context, role string, stream uint32, bytes int, limit time.Duration,
) (_ context.Context, leave func(committed bool), err error) {
	size := tx.Size{Bytes: uint64(bytes)}
	leave, err = g.await(ctx, flowKey{role, stream, sessionFlow}, size,
		cmp.Or(limit, writepath.CommitWait))
	if !size.Small() { // a short statement can still produce many rows
		ctx = context.WithValue(ctx, admittedKey{}, true)
	}
	return ctx, leave, err
}

// await waits in a flow of sessions. They cannot be expected to retry, and their number is limited,
// so a write may wait for half of its time limit. The other half keeps its outcome from becoming
// unknown. Small writes do not wait, nor do those of an admitted statement.
func (g *Gateway) await(ctx context.Context, key flowKey, size tx.Size, limit time.Duration) (
	leave func(committed bool), err error,
) {
	s := g.sub.app.Snapshot()
	if s == nil || size.Small() || ctx.Value(admittedKey{}) != nil {
		return func(bool) {}, nil
	}
	t := &ticket{key: key, share: shareOf(s, size)}
	waiting, cancel := context.WithCancel(ctx)
	defer cancel()
	defer context.AfterFunc(g.ctx, cancel)()
	switch {
	case g.sub.admission.enter(waiting, t, limit/2):
		return func(committed bool) { g.sub.admission.leave(t, committed) }, nil
	case ctx.Err() != nil:
		return nil, context.Cause(ctx)
	}
	return nil, overloaded()
}

// size estimates the size of a write's transaction, without encoding or compressing it.
func (w *write) size() tx.Size {
	s := tx.Size{Operations: uint64(len(w.Statements) + len(w.Rows)), Declared: w.work}
	for _, text := range w.Statements {
		s.Bytes += uint64(len(text))
	}
	for _, r := range w.Rows {
		s.Rows += uint64(r.N)
		for _, c := range r.Cols {
			if s.Bytes += 8 * uint64(r.N); len(c.Offs) > r.N {
				s.Bytes += uint64(c.Offs[r.N] - c.Offs[0])
			}
		}
	}
	if w.part != nil {
		s.Rows, s.Bytes = s.Rows+uint64(w.part.Rows), s.Bytes+uint64(len(w.part.Payload))
	}
	return s
}
