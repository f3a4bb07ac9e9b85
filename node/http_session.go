package node

import (
	"context"
	"errors"
	"slices"

	"weir/client/api"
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
func (b *backend) inSession(ctx context.Context, text string, refused error) (*api.Result, error) {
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
	if err != nil || len(p.Columns()) == 0 || len(p.Params()) > 0 {
		return nil, refused
	}
	out := &textRows{Result: &api.Result{Height: at.Height(), Rows: [][]*string{}}}
	for _, c := range p.Columns() {
		out.Columns = append(out.Columns, api.Column{Name: c.Name, Type: c.Type.String()})
	}
	_, err = p.Execute(ctx, nil, out)
	if e, ok := errors.AsType[*pgwire.Error](err); ok && e.SQLState == no.SQLState {
		return nil, refused
	}
	if err != nil && !errors.Is(err, errTooManyRows) {
		return nil, err
	}
	return out.Result, nil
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

// errTooManyRows stops a result that has grown longer than the HTTP API accepts.
var errTooManyRows = errors.New("the answer is too long")

// textRows is a row writer that collects a result in text format.
type textRows struct{ *api.Result }

var _ pgwire.RowWriter = (*textRows)(nil)

// Row implements pgwire.RowWriter.
func (t *textRows) Row(row []value.Datum) error {
	line := make([]*string, len(row))
	for i, d := range row {
		if !d.IsNull() {
			text := string(value.AppendText(nil, d))
			line[i] = &text
		}
	}
	if t.Rows = append(t.Rows, line); len(t.Rows) > httpapi.DefaultLimits().ResultRows {
		return errTooManyRows
	}
	return nil
}

// Batch implements pgwire.RowWriter.
func (t *textRows) Batch(rows *batch.Batch) error {
	for i := range rows.Len {
		line := make([]value.Datum, len(rows.Cols))
		for c, v := range rows.Cols {
			line[c] = v.Datum(i)
		}
		if err := t.Row(line); err != nil {
			return err
		}
	}
	return nil
}

// Notice implements pgwire.RowWriter.
func (t *textRows) Notice(n *pgwire.Error) error {
	t.Notices = append(t.Notices, n.Message)
	return nil
}
