package session

import (
	"context"
	"fmt"

	"weir/app/tx"
	"weir/node/pgwire"
	"weir/stream/sql"
	"weir/stream/value"
)

// Statements draw numbers of sequences and random values. Outside of a block validators give them,
// with the answer; in one, and for queries, they come from this node: see package draws.

// draw is what a statement draws from. One that is sent follows the number of its transaction.
func (s *session) draw(stmt sql.Statement) *Draw {
	d := &Draw{Room: &s.Leases, Last: s.drawn}
	if st, ok := stmt.(*sql.Insert); ok {
		d.Rows = uint32(len(st.Rows))
	}
	if s.status == pgwire.TxBlock {
		d.Number = func() uint64 {
			if s.number == 0 {
				s.number = s.Sender.Number(true)
			}
			return s.number
		}
	}
	return d
}

// drew notes what currval and lastval give from now on.
func (s *session) drew(list []tx.Drawn) {
	if len(list) == 0 {
		return
	}
	s.drawn = nil
	for _, d := range list {
		s.drawn = append(s.drawn, tx.Numbers{Sequence: d.Sequence, First: d.Last})
	}
}

// recalled is what validators must know for a statement that asks what the session has drawn.
func (s *session) recalled(stmt sql.Statement) []tx.Numbers {
	if stmt.Common().Recalls {
		return s.drawn
	}
	return nil
}

// readVolatile executes a query in modeVolatileRead. Nothing is sent to validators, except for a
// request for more sequence values if the cache of this node runs out.
func (s *session) readVolatile(
	ctx context.Context, p *prepared, b *bound, args []value.Datum, out pgwire.RowWriter,
) (string, error) {
	text, err := s.outgoing(ctx, p, b, args)
	if err != nil {
		return "", err
	}
	t, err := b.state.(Ground).Try(s.role, 0, false, nil)
	if err != nil {
		return "", err
	}
	done, err := runs(ctx, t,
		Statement{Text: text, Path: b.send, Draw: s.draw(b.stmt)}, s.Lease)
	if err != nil {
		return "", err
	}
	s.drew(done.Drawn)
	return fmt.Sprintf("SELECT %d", done.Count), deliver(nil, done.Returned, out)
}
