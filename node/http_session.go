package node

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"weir/node/answers"
	"weir/node/authn"
	"weir/node/httpapi"
	"weir/node/pgwire"
	"weir/node/session"
	"weir/stream/batch"
	"weir/stream/engine"
	"weir/stream/plan"
	"weir/stream/value"
)

// sessionSQLStates lists the SQLSTATEs with which a statement fails when it is not a query over the
// network's relations. A session can answer some of those statements: EXPLAIN, SHOW and queries
// over the system catalogs.
var sessionSQLStates = []string{"25006", "42P01", "42883", "42703"}

// inSession retries, in an anonymous session, an HTTP statement that failed as a plain query. If a
// session cannot answer it either, inSession returns the original error.
func (b *backend) inSession(ctx context.Context, text string, params []*string, refused error) (
	*answers.Result, error,
) {
	no, ok := errors.AsType[*pgwire.Error](session.ClientError(refused))
	if !ok || !slices.Contains(sessionSQLStates, no.SQLState) {
		return nil, refused
	}
	if err := authn.RequireAuthenticated(ctx); err != nil {
		return nil, err
	}
	at, err := b.sessions.Node.Newest(ctx, 0)
	if err != nil {
		return nil, err
	}
	anonymous := b.sessions.Anonymous(&systemOnly{at.(*state)})
	defer anonymous.Close()
	stmts, err := anonymous.Parse(text)
	if err != nil || len(stmts) != 1 {
		return nil, refused
	}
	p, err := stmts[0].Prepare(ctx, nil)
	if err != nil || len(p.Columns()) == 0 {
		return nil, refused
	}
	args, err := session.ParseParams(p.Params(), params, value.Settings{})
	if err != nil {
		return nil, err
	}
	rows := &collectedRows{}
	out := &answers.Result{Height: at.Height(), Rows: heldRows{&rows.rows}}
	for _, c := range p.Columns() {
		out.Fields = append(out.Fields, value.Field{Name: c.Name, Type: c.Type})
		rows.rows.Cols = append(rows.rows.Cols, value.NewVec(c.Type, 0))
	}
	_, err = p.Execute(ctx, args, rows)
	if e, ok := errors.AsType[*pgwire.Error](err); ok && e.SQLState == no.SQLState {
		return nil, refused
	}
	if err != nil {
		return nil, err
	}
	out.Notices = rows.notices
	return out, nil
}

// systemOnly is a state that refuses to read the network's relations, so that only the system
// catalogs are visible. Read privileges for HTTP callers are checked on the ordinary query path
// only, and this path must not bypass them.
type systemOnly struct{ *state }

var _ session.Inspector = (*systemOnly)(nil)

// Query implements session.State.
func (s *systemOnly) Query(p plan.Node, watch func(held int64) error) (*engine.Answer, error) {
	if err := s.reads(p); err != nil {
		return nil, err
	}
	return s.state.Query(p, watch)
}

// Find implements session.Finder. It declines the point lookup, so that Query can refuse to read
// the relation.
func (s *systemOnly) Find(plan.Node) (*engine.Answer, error) { return nil, nil }

// Analyze implements session.Inspector.
func (s *systemOnly) Analyze(p plan.Node, clock func() int64, watch func(held int64) error) (
	*engine.Answer, *engine.Drawing, error,
) {
	if err := s.reads(p); err != nil {
		return nil, nil, err
	}
	return s.state.Analyze(p, clock, watch)
}

func (s *systemOnly) reads(p plan.Node) error {
	if len(plan.Inputs(p)) == 0 {
		return nil
	}
	return &pgwire.Error{
		SQLState: "0A000", Message: "this statement needs a session",
		Hint: "Over HTTP, EXPLAIN does not run a query, and catalog queries cannot read other " +
			"relations. Run it with psql.",
	}
}

// collectedRows is a row writer that keeps a result, up to the row limit of JSON responses.
type collectedRows struct {
	rows    batch.Batch
	notices []string
}

var _ pgwire.RowWriter = (*collectedRows)(nil)

// Row implements pgwire.RowWriter.
func (c *collectedRows) Row(row []value.Datum) error {
	if limit := httpapi.DefaultLimits().ResultRows; c.rows.Len == limit {
		return &pgwire.Error{
			SQLState: "54000", Message: fmt.Sprintf("the answer has more than %d rows", limit),
			Hint: "Add a LIMIT, or use a PostgreSQL client.",
		}
	}
	for i, d := range row {
		c.rows.Cols[i].AppendDatum(d)
	}
	c.rows.Len++
	return nil
}

// Batch implements pgwire.RowWriter.
func (c *collectedRows) Batch(rows *batch.Batch) error {
	for i := range rows.Len {
		if err := c.Row(rows.Row(i)); err != nil {
			return err
		}
	}
	return nil
}

// Notice implements pgwire.RowWriter.
func (c *collectedRows) Notice(n *pgwire.Error) error {
	c.notices = append(c.notices, n.Message)
	return nil
}

// heldRows implements answers.Rows over a batch.
type heldRows struct{ rows *batch.Batch }

func (h heldRows) Len() int { return h.rows.Len }
func (h heldRows) Free()    {}

func (h heldRows) Batch(lo, hi int) *batch.Batch {
	order := make([]int32, hi-lo)
	for i := range order {
		order[i] = int32(lo + i)
	}
	return h.rows.Select(order)
}
