package commands

import (
	"context"

	"weir/node/dispatch"
	"weir/node/pgwire"
	"weir/stream/sql/parse"
)

// listen parses LISTEN channel and UNLISTEN { channel | * }.
func (s *connection) listen(r *dispatch.Reader, on bool) (pgwire.Statement, error) {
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
	if err := r.End(); err != nil {
		return nil, err
	}
	return s.inner.Action(r.Source(), tag, func(context.Context, pgwire.RowWriter) error {
		return s.inner.Resources().Listen(channel, on)
	}), nil
}

// notify parses NOTIFY channel [, 'payload'].
func (s *connection) notify(r *dispatch.Reader) (pgwire.Statement, error) {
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
	if err := r.End(); err != nil {
		return nil, err
	}
	return s.inner.Action(r.Source(), "NOTIFY",
		func(ctx context.Context, _ pgwire.RowWriter) error {
			return s.inner.Resources().Host.Notify(ctx, channel, payload)
		}), nil
}
