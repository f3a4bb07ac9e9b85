package session

import (
	"context"
	"crypto/rand"
	"fmt"

	"weir/node/pgwire"
	"weir/stream/engine"
	"weir/stream/expr"
	"weir/stream/fn"
	"weir/stream/fn/volatile"
	"weir/stream/plan"
	"weir/stream/value"
)

// AnswerVolatile is Answer for a query that calls volatile functions. It supplies random values,
// but no sequences, which need a session.
func (n *Sessions) AnswerVolatile(ctx context.Context, q *Query) (
	*engine.Rows, []*pgwire.Error, error,
) {
	h := engine.VolatileEvaluator{
		Env: fn.Env{Draws: randomOnly{}, Now: q.State.Now()},
		Run: func(p plan.Node) (*engine.Rows, error) { return n.evaluate(ctx, q.State, p) },
	}
	rows, err := h.Answer(q.Plan)
	if err != nil {
		return nil, nil, evaluationError(err)
	}
	missing, err := q.State.Notices(q.Plan)
	return rows, missing, err
}

// onlyRandom reports whether a plan calls no volatile functions but those that randomOnly supports.
func onlyRandom(p plan.Node) bool {
	only := true
	plan.Walk(p, func(n plan.Node) {
		for _, e := range n.Scalars() {
			for _, f := range []fn.Func{
				volatile.Next, volatile.Last, volatile.Set, volatile.LastValue, volatile.Called,
				volatile.Ask,
			} {
				only = only && !expr.Calls(e, f)
			}
		}
	})
	return only
}

// selectRandom is selectRows for such a plan. Unlike a transaction, it has no limit on rows.
func (s *session) selectRandom(
	ctx context.Context, q *Query, out pgwire.RowWriter,
) (string, error) {
	if err := q.State.MayRead(s.currentRole(), q.Plan); err != nil {
		return "", err
	}
	rows, missing, err := s.AnswerVolatile(ctx, q)
	if err == nil {
		err = sendNotices(missing, out)
	}
	for i := 0; err == nil && i < len(rows.Rows); i++ {
		err = out.Row(rows.Rows[i][:len(rows.Visible)])
	}
	if err != nil {
		return "", err
	}
	return fmt.Sprintf("SELECT %d", len(rows.Rows)), nil
}

// randomOnly is an fn.VolatileSource without sequences.
type randomOnly struct{}

var errNoSequences = value.Errorf("55000", "sequences can be used only in a session or a write")

func (randomOnly) Next(uint32) (int64, *value.Error)          { return 0, errNoSequences }
func (randomOnly) Last(uint32) (int64, *value.Error)          { return 0, errNoSequences }
func (randomOnly) Set(uint32, int64, bool) *value.Error       { return errNoSequences }
func (randomOnly) Counter(uint32) (int64, bool, *value.Error) { return 0, false, errNoSequences }

func (randomOnly) Random() (bits [16]byte, _ *value.Error) {
	_, _ = rand.Read(bits[:]) // it never fails
	return bits, nil
}
