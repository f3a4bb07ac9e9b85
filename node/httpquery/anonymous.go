package httpquery

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"weir/client/api"
	"weir/node/httpapi"
	"weir/node/pgwire"
	"weir/node/plancache"
	"weir/node/session"
	"weir/stream/batch"
	"weir/stream/plan"
	"weir/stream/value"
)

// sessionSQLStates lists the SQLSTATEs with which a statement fails when it is not a query over the
// network's relations. A session can answer some of those statements: EXPLAIN, SHOW and queries
// over the system catalogs.
var sessionSQLStates = []string{"25006", "42P01", "42883", "42703", "0A000"}

// Restrict returns a state whose queries fail if RefuseRelations does. Read privileges for HTTP
// callers are checked by Evaluate only, and an anonymous session must not bypass them.
type Restrict func(session.State) session.State

// EvaluateAny is Evaluate, but retries in an anonymous session a statement that failed as a plain
// query. If a session cannot answer it either, it returns the original error.
func EvaluateAny(
	ctx context.Context, n *session.Sessions, restrict Restrict, text string, params []*string,
) (*Result, error) {
	r, refused := Evaluate(ctx, n, text, params...)
	if refused == nil {
		return r, nil
	}
	no, ok := errors.AsType[*pgwire.Error](session.ClientError(refused))
	if _, ran := refused.(routineError); ran || !ok ||
		!slices.Contains(sessionSQLStates, no.SQLState) {
		return nil, refused
	}
	raws, err := plancache.Parse(text, n.Private)
	if err != nil || len(raws) != 1 {
		return nil, refused
	}
	settings := *cmp.Or(raws[0].Settings, &value.Settings{})
	var at session.State
	if height := raws[0].Clauses.AsOf; height != nil {
		at, err = n.Node.At(ctx, int64(*height))
	} else {
		at, err = n.Node.Newest(ctx, 0)
	}
	if err != nil {
		return nil, err
	}
	anonymous := n.Anonymous(restrict(at), api.SearchPathOf(ctx))
	defer anonymous.Close()
	stmts, err := anonymous.Parse(text)
	if err != nil || len(stmts) != 1 {
		return nil, refused
	}
	p, err := stmts[0].Prepare(ctx, nil)
	if err != nil && strings.Contains(err.Error(), "without a role") {
		return nil, err // the original error would deny that the system catalogs exist
	}
	if err != nil || len(p.Columns()) == 0 {
		return nil, refused
	}
	args, err := session.ParseParams(at, p.Params(), params, settings)
	if err != nil {
		return nil, err
	}
	rows := &collectedRows{}
	out := &Result{Height: at.Height(), Settings: settings, Rows: heldRows{&rows.rows}}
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

// RefuseRelations returns an error if a plan reads any of the network's relations.
func RefuseRelations(p plan.Node) error {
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

// heldRows implements Rows over a batch.
type heldRows struct{ rows *batch.Batch }

func (h heldRows) Len() int { return h.rows.Len }
func (h heldRows) Free()    {}

func (h heldRows) Keep(int64) error          { return nil }
func (h heldRows) FreeAfter(context.Context) {}

func (h heldRows) Fit(_, hi int, _ int64) (int, int64)   { return hi, h.rows.Size() }
func (h heldRows) Part(lo, hi int) (*batch.Batch, error) { return h.Batch(lo, hi), nil }

func (h heldRows) Batch(lo, hi int) *batch.Batch {
	order := make([]int32, hi-lo)
	for i := range order {
		order[i] = int32(lo + i)
	}
	return h.rows.Select(order)
}
