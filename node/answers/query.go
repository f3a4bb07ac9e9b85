package answers

import (
	"context"
	"errors"
	"net/http"

	"weir/app/tx"
	"weir/client/api"
	"weir/node/httpapi"
	"weir/node/pgwire"
	"weir/node/session"
)

// Query runs text, which must be a single query. Use Error to convert its errors for the client.
func Query(ctx context.Context, n *session.Sessions, text string) (*api.Result, error) {
	defer n.Activity.Timed(text)()
	q, err := n.BindQuery(ctx, text)
	if err != nil {
		return nil, err
	}
	a, missing, err := n.Answer(ctx, q)
	if err != nil {
		return nil, err
	}
	defer a.Free()
	out := &api.Result{Height: q.State.Height(), Rows: [][]*string{}}
	for _, f := range q.Columns {
		out.Columns = append(out.Columns, api.Column{Name: f.Name, Type: f.Type.String()})
	}
	for _, n := range q.Notices {
		out.Notices = append(out.Notices, n.Message)
	}
	for _, n := range missing {
		out.Notices = append(out.Notices, n.Message+". "+n.Hint)
	}
	// the API refuses longer results
	rows := a.Batch(0, min(a.Len(), httpapi.DefaultLimits().ResultRows+1))
	for i := range rows.Len {
		line := make([]*string, len(rows.Cols))
		for c, v := range rows.Cols {
			if !v.IsNull(i) {
				text := q.Settings.Format(v.Datum(i))
				line[c] = &text
			}
		}
		out.Rows = append(out.Rows, line)
	}
	return out, nil
}

// Error converts a rejection or an SQL error to an *api.Error. It returns other errors unchanged.
func Error(err error) error {
	if e := tx.AsReject(err); e != nil {
		return &api.Error{
			Code: e.Code, SQLState: e.SQLState, Message: e.Message, Hint: e.Hint,
			Expected: e.Expected,
		}
	}
	if e, ok := errors.AsType[*pgwire.Error](session.ClientError(err)); ok {
		out := &api.Error{
			SQLState: e.SQLState, Message: e.Message, Hint: e.Hint, Position: e.Position,
		}
		switch e.SQLState {
		case "53200": // other queries are using the memory
			out.Status = http.StatusServiceUnavailable
		case "28000":
			out.Status = http.StatusUnauthorized
		}
		return out
	}
	return err
}
