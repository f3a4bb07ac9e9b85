package sidecar

import (
	"bytes"
	"context"
	"time"

	"weir/client"
	"weir/client/api"
	"weir/client/arrowipc"
	"weir/client/verdict"
	"weir/client/verify"
	"weir/stream/value"
)

type callArgs struct {
	Procedure string    `json:"procedure"` // empty if the body is a saved request
	Args      []*string `json:"args"`
	Work      uint64    `json:"work"`
	Proof     bool      `json:"proof"`
}

func (a *callArgs) values() []any {
	list := make([]any, len(a.Args))
	for i, text := range a.Args {
		list[i] = text
	}
	return list
}

// signer returns a signer that knows the newest state.
func (c *connection) signer(ctx context.Context) (*client.Signer, error) {
	if c.key == nil {
		return nil, errNoKey
	}
	if err := c.catchUp(ctx); err != nil {
		return nil, err
	}
	s, err := c.reader.NewSigner(ctx, c.key, c.role)
	if err == nil {
		s.SetPatience(c.timeout)
	}
	return s, err
}

func (c *connection) caller(ctx context.Context, a *callArgs) (*client.Signer, error) {
	s, err := c.signer(ctx)
	if err == nil && a.Work > 0 {
		s.SetCallWork(a.Work)
	}
	return s, err
}

// prepareCall returns a signed request.
func (c *connection) prepareCall(ctx context.Context, a callArgs, _ []byte) (reply, error) {
	s, err := c.caller(ctx, &a)
	if err != nil {
		return reply{}, err
	}
	request, err := s.PrepareCall(ctx, a.Procedure, a.values()...)
	return reply{body: request}, err
}

// callProcedure returns the outcome of a new call or of a saved request, even if it is a rejection.
// With a trust root, the light node behind c.reader has verified it.
func (c *connection) callProcedure(ctx context.Context, a callArgs, request []byte) (reply, error) {
	s, err := c.caller(ctx, &a)
	if err != nil {
		return reply{}, err
	}
	var o *api.Outcome
	if len(request) > 0 {
		o, err = s.SubmitCall(ctx, request)
	} else {
		o, err = s.Call(ctx, a.Procedure, a.values()...)
	}
	if o == nil {
		return reply{}, err
	}
	if a.Proof && o.Proof == nil {
		if o.Proof, err = c.reader.ProveCall(ctx, o); err != nil {
			return reply{}, err
		}
	}
	return outcomeReply(fields{"outcome": o}, o)
}

// verifyCall verifies the proof of a call offline.
func verifyCall(_ context.Context, a verifyArgs, file []byte) (reply, error) {
	root, err := a.Trust.parse()
	if err != nil {
		return reply{}, err
	}
	o := verify.Options{Now: time.Now(), Database: a.Database}
	c, err := verdict.VerifyCallWithRoot(file, root, o)
	if err != nil {
		return reply{}, err
	}
	return outcomeReply(c, &c.Outcome)
}

// outcomeReply returns a result with the rows of an outcome as Arrow.
func outcomeReply(result any, o *api.Outcome) (reply, error) {
	return textReply(result, o.Columns, o.Rows, value.Settings{})
}

// textReply returns a result with rows that validators have formatted as Arrow. Their statement has
// been executed, so a column that cannot be parsed is returned as text rather than as an error.
func textReply(result any, named []api.Column, texts [][]*string, s value.Settings) (reply, error) {
	columns, rows := make([]value.Field, len(named)), make([][]value.Datum, len(texts))
	for i, c := range named {
		t, err := client.ParseType(c.Type)
		values, ok := parseColumn(texts, i, t, s)
		if err != nil || !ok {
			t = value.Of(value.Text)
			values, _ = parseColumn(texts, i, t, s)
		}
		columns[i] = value.Field{Name: c.Name, Type: t}
		for j := range rows {
			rows[j] = append(rows[j], values[j])
		}
	}
	var stream bytes.Buffer
	err := arrowipc.WriteAll(&stream, columns, nil, arrowipc.FromRows(columns, rows))
	return reply{result, stream.Bytes()}, err
}

func parseColumn(rows [][]*string, column int, t value.Type, s value.Settings) (
	values []value.Datum, ok bool,
) {
	values, ok = make([]value.Datum, len(rows)), true
	for i, row := range rows {
		if column < len(row) && row[column] != nil && t.Kind != value.Null {
			d, err := s.ParseLossless(*row[column], t)
			if ok = ok && err == nil; err == nil {
				values[i] = d
			}
		}
	}
	return values, ok
}
