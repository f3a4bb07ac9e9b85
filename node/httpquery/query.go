package httpquery

import (
	"context"
	"errors"
	"math"
	"net/http"

	"weir/app/tx"
	"weir/client/api"
	"weir/client/arrowipc"
	"weir/node/httpapi"
	"weir/node/pgwire"
	"weir/node/session"
	"weir/stream/batch"
	"weir/stream/engine"
	"weir/stream/roles"
	"weir/stream/value"
)

// Result is an evaluated query whose rows have not been encoded yet.
type Result struct {
	Fields   []value.Field
	Height   int64
	Notices  []string
	Roles    []string // of the fields, if the request asks for them
	Settings value.Settings
	Rows     Rows
	// Check, if set, returns an error once the rows must no longer be delivered.
	Check func() error
}

// Rows holds the rows of a Result until Free is called.
type Rows interface {
	Len() int
	Batch(lo, hi int) *batch.Batch // a copy of rows lo..hi-1
	// These are as in session.HeldAnswer.
	Fit(lo, hi int, most int64) (end int, bytes int64)
	Part(lo, hi int) (*batch.Batch, error)
	Keep(bytes int64) error
	Free()
	FreeAfter(ctx context.Context)
}

// Evaluate runs text, which must be a single query. The caller must free the result's rows. Use
// Error to convert its errors for the client.
func Evaluate(
	ctx context.Context, n *session.Sessions, text string, params ...*string,
) (*Result, error) {
	defer n.Activity.Timed(text)()
	q, err := n.BindQuery(ctx, text, params...)
	if err != nil {
		return nil, err
	}
	out := &Result{
		Height: q.State.Height(), Settings: q.Settings,
		Check: func() error { return session.CheckErased(q.State, q.Plan) },
	}
	for _, f := range q.Columns {
		out.Fields = append(out.Fields, value.Field{Name: f.Name, Type: f.Type})
	}
	if httpapi.WantsRoles(ctx) && q.Plan != nil {
		for _, role := range roles.Of(q.State.Catalog(), q.Plan) {
			out.Roles = append(out.Roles, string(role))
		}
	}
	var missing []*pgwire.Error
	var raised []*pgwire.Error
	if q.CallsRoutines {
		done, err := n.CallRoutines(ctx, q, text)
		if err != nil {
			return nil, routineError{err}
		}
		out.Rows, raised = heldRows{arrowipc.FromRows(out.Fields, done.Returned)}, done.Notices
	} else if q.Draws {
		var rows *engine.Rows
		if rows, missing, err = n.AnswerVolatile(ctx, q); err == nil {
			out.Rows = heldRows{arrowipc.FromRows(out.Fields, rows.Rows)}
		}
	} else {
		out.Rows, missing, err = n.Answer(ctx, q)
	}
	if err != nil {
		return nil, err
	}
	for _, n := range q.Notices {
		out.Notices = append(out.Notices, n.Message)
	}
	for _, n := range raised {
		out.Notices = append(out.Notices, n.Message)
	}
	for _, n := range missing {
		out.Notices = append(out.Notices, n.Message+". "+n.Hint)
	}
	return out, nil
}

// A value exists in a batch, as a string with a pointer to it, and in a growing JSON buffer.
const textCopies, cellBytes = 4, 24

func (r *Result) textRows() int { return min(r.Rows.Len(), httpapi.DefaultLimits().ResultRows+1) }

// HeldText is Text within the memory limit of a query, for a response that is complete when ctx is
// done. It frees the rows.
func (r *Result) HeldText(ctx context.Context) (*api.Result, error) {
	defer r.Rows.FreeAfter(ctx)
	if n := r.textRows(); n > 0 {
		_, bytes := r.Rows.Fit(0, n, math.MaxInt64)
		if err := r.Rows.Keep(textCopies*bytes + cellBytes*int64(n*len(r.Fields))); err != nil {
			return nil, Error(err)
		}
	}
	return r.Text(), nil
}

// Text returns the result in text format. It stops one row beyond what the API sends as JSON.
func (r *Result) Text() *api.Result {
	out := &api.Result{
		Height: r.Height, Notices: r.Notices, Columns: []api.Column{}, Rows: [][]*string{},
		Roles: r.Roles,
	}
	for _, f := range r.Fields {
		out.Columns = append(out.Columns, api.Column{Name: f.Name, Type: f.Type.String()})
	}
	rows := r.Rows.Batch(0, r.textRows())
	for i := range rows.Len {
		line := make([]*string, len(rows.Cols))
		for c, v := range rows.Cols {
			if !v.IsNull(i) {
				line[c] = new(r.Settings.Format(v.Datum(i)))
			}
		}
		out.Rows = append(out.Rows, line)
	}
	return out
}

// Inline returns the text that a proof file states for a query with parameters.
func Inline(
	ctx context.Context, n *session.Sessions, text string, params []*string,
) (string, error) {
	if len(params) == 0 {
		return text, nil
	}
	q, err := n.BindQuery(ctx, text, params...)
	if err != nil {
		return "", err
	}
	return q.Inlined(text)
}

// Error converts a rejection or an SQL error to an *api.Error. It returns other errors unchanged.
func Error(err error) error {
	if e := tx.AsReject(err); e != nil {
		return &api.Error{
			Code: e.Code, SQLState: e.SQLState, Message: e.Message, Hint: e.Hint,
			Expected: e.Expected, Detail: e.Detail, Context: e.Context,
		}
	}
	if e, ok := errors.AsType[*pgwire.Error](session.ClientError(err)); ok {
		out := &api.Error{
			SQLState: e.SQLState, Message: e.Message, Hint: e.Hint, Position: e.Position,
			Detail: e.Detail, Context: e.Where,
		}
		switch e.SQLState {
		case "53200", "57P03": // other queries are using the memory, or the node lags
			out.Status = http.StatusServiceUnavailable
		case "28000":
			out.Status = http.StatusUnauthorized
		}
		return out
	}
	return err
}
