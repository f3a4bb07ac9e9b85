package session

import (
	"context"
	"slices"

	"weir/node/pgwire"
	"weir/stream/batch"
	"weir/stream/value"
)

var _ pgwire.Whole = (*session)(nil)

// Open implements pgwire.Whole.
func (s *session) Open(ctx context.Context) bool {
	if s.status != 0 {
		return false
	}
	state, err := s.newest(ctx)
	if err != nil {
		return false
	}
	if _, ok := over(state); !ok {
		return false
	}
	s.status, s.ahead, s.implicit = pgwire.TxBlock, true, true
	s.block.Queue.Limits = state.TxLimits()
	return true
}

// End implements pgwire.Whole.
func (s *session) End(ctx context.Context, failed bool) error {
	if !s.implicit {
		return nil
	}
	var err error
	if failed || s.status == pgwire.TxFailed {
		_, err = s.rollback(nobody{})
	} else {
		_, err = s.commit(ctx, nobody{})
	}
	return Refusal(err)
}

// next commits what the statements of a message have done so far, and goes on.
func (s *session) next(ctx context.Context) error {
	if _, err := s.commit(ctx, nobody{}); err != nil {
		return err
	}
	s.Open(ctx)
	return nil
}

// oneByOne runs calls in a block.
func (s *session) oneByOne(ctx context.Context, calls []pgwire.Call) ([]pgwire.Answer, error) {
	out := make([]pgwire.Answer, len(calls))
	for i, c := range calls {
		var err error
		if out[i].Tag, err = c.Prepared.Execute(ctx, c.Args, &collected{&out[i]}); err != nil {
			return nil, err
		}
	}
	return out, nil
}

// collected keeps what a call gives.
type collected struct{ *pgwire.Answer }

// Row implements pgwire.RowWriter.
func (c *collected) Row(row []value.Datum) error {
	c.Rows = append(c.Rows, slices.Clone(row))
	return nil
}

// Batch implements pgwire.RowWriter.
func (c *collected) Batch(b *batch.Batch) error {
	for i := range b.Len {
		c.Rows = append(c.Rows, b.Row(i))
	}
	return nil
}

// Notice implements pgwire.RowWriter.
func (c *collected) Notice(n *pgwire.Error) error {
	c.Notices = append(c.Notices, n)
	return nil
}
