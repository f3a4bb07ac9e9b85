package session

import (
	"context"
	"fmt"

	"weir/node/authn"
	"weir/node/pgwire"
	"weir/node/plancache"
	"weir/stream/sql"
)

// Query is a bound query and the state that it reads.
type Query struct {
	*sql.Select
	State State
}

// Ask binds a text that must be one query, for doors without connections: HTTP and proofs. It
// reads the state that the text would read as the first one of a connection.
// Whose question it is stands in the context; one who may not read what the query reads gets 42501.
func (n *Sessions) Ask(ctx context.Context, text string) (*Query, error) {
	raws, err := plancache.Parse(text)
	if err != nil {
		return nil, err
	}
	if len(raws) != 1 {
		return nil, &pgwire.Error{SQLState: "42601", Message: "exactly one statement is expected"}
	}
	b, err := (&session{Sessions: n, role: authn.CallerOf(ctx).Role}).bind(ctx, &raws[0],
		sql.Options{})
	if err != nil {
		return nil, err
	}
	st, ok := b.stmt.(*sql.Select)
	if !ok || st.Sets {
		what, hint := b.stmt.Tag(), "Run it with weir sql, or sign it as a transaction."
		if ok {
			what = "what changes data"
		}
		switch b.stmt.(type) {
		case *sql.Show, *sql.Explain:
			hint = "Run it in a session, for example with psql."
		}
		return nil, &pgwire.Error{
			SQLState: "25006", Message: what + " is not a query", Hint: hint,
		}
	}
	if st.Unbound {
		return nil, &pgwire.Error{
			SQLState: "08P01", Message: "parameters are not supported here",
		}
	}
	if err := authn.MayRead(ctx, b.state, st.Plan); err != nil {
		return nil, err
	}
	return &Query{st, b.state}, nil
}

// Answer evaluates the query. The notices say what the relations that it reads do not have any
// more. The caller frees the answer.
func (n *Sessions) Answer(ctx context.Context, q *Query) (*Held, []*pgwire.Error, error) {
	a, err := n.Queries.Answer(ctx, q.State, q.Plan)
	if err != nil {
		return nil, nil, ofQuery(err)
	}
	missing, err := q.State.Notices(q.Plan)
	if err != nil {
		a.Free()
		return nil, nil, err
	}
	return a, missing, nil
}

// rowsAtOnce is how many rows of an answer are made ready for the client at a time.
const rowsAtOnce = 1024

// answered answers a query, and gives the notices about what is missing. The caller frees it.
func (s *session) answered(ctx context.Context, q *Query, out pgwire.RowWriter) (*Held, error) {
	if err := q.State.MayRead(s.role, q.Plan); err != nil {
		return nil, err
	}
	a, missing, err := s.Answer(ctx, q)
	if err != nil {
		return nil, err
	}
	if err := tell(missing, out); err != nil {
		a.Free()
		return nil, err
	}
	return a, nil
}

// selectRows sends the answer of a query.
func (s *session) selectRows(ctx context.Context, q *Query, out pgwire.RowWriter) (string, error) {
	a, err := s.answered(ctx, q, out)
	if err != nil {
		return "", err
	}
	defer a.Free()
	for lo := 0; lo < a.Len(); lo += rowsAtOnce {
		if ctx.Err() != nil {
			return "", context.Cause(ctx)
		}
		if lo > 0 { // a slow client may have taken any time
			if err := CheckErased(q.State, q.Plan); err != nil {
				return "", err
			}
		}
		if err := out.Batch(a.Batch(lo, min(lo+rowsAtOnce, a.Len()))); err != nil {
			return "", err
		}
	}
	return fmt.Sprintf("SELECT %d", a.Len()), nil
}
