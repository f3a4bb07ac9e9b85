package commands

import (
	"context"

	"weir/node/dispatch"
	"weir/node/pgcatalog"
	"weir/node/pgwire"
)

// extension parses CREATE EXTENSION [IF NOT EXISTS] name ...
func (s *connection) extension(r *dispatch.Reader) (pgwire.Statement, error) {
	missing := r.Word("if", "not", "exists")
	name, err := r.Name()
	if err != nil {
		return nil, err
	}
	for !r.Done() { // ignore WITH, SCHEMA, VERSION and CASCADE
		r.At++
	}
	create := func(_ context.Context, out pgwire.RowWriter) error {
		return pgcatalog.CreateExtension(name, missing, out)
	}
	return s.inner.Action(r.Source(), "CREATE EXTENSION", create), nil
}
