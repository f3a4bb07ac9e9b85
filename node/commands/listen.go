package commands

import (
	"context"

	"weir/node/pgwire"
	"weir/stream/sql/parse"
)

// listen parses LISTEN channel and UNLISTEN { channel | * }.
func (s *connection) listen(r *reader, on bool) (pgwire.Statement, error) {
	tag, channel := "UNLISTEN", ""
	if on {
		tag = "LISTEN"
	}
	if on || !r.Sign("*") {
		name, err := r.Name()
		if err != nil {
			return nil, err
		}
		channel = name
	}
	if err := r.end(); err != nil {
		return nil, err
	}
	return &action{s, r.statementText(), tag, func(context.Context, pgwire.RowWriter) error {
		return s.host.Resources().Listen(channel, on)
	}}, nil
}

// notify parses NOTIFY channel [, 'payload'].
func (s *connection) notify(r *reader) (pgwire.Statement, error) {
	channel, err := r.Name()
	if err != nil {
		return nil, err
	}
	payload := ""
	if r.Sign(",") {
		ok := false
		if payload, ok = r.Value(parse.String); !ok {
			return nil, r.Syntax()
		}
	}
	if err := r.end(); err != nil {
		return nil, err
	}
	return &action{
		s, r.statementText(), "NOTIFY",
		func(ctx context.Context, _ pgwire.RowWriter) error {
			return s.host.Resources().Host.Notify(ctx, channel, payload)
		},
	}, nil
}
