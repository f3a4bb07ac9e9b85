package commands

import (
	"context"
	"errors"

	"weir/node/dispatch"
	"weir/node/pgcatalog"
	"weir/node/pgwire"
	"weir/stream/sql/parse"
)

// extension parses CREATE EXTENSION [IF NOT EXISTS] name ...
func (s *connection) extension(r *dispatch.Reader) (pgwire.Statement, error) {
	missing := r.Word("if", "not", "exists")
	name, err := r.Name()
	if err != nil {
		return nil, err
	}
	schema := "pg_catalog"
	for !r.Done() {
		if !r.Word("schema") { // ignore WITH, VERSION and CASCADE
			r.At++
		} else if schema, err = r.Name(); err != nil {
			return nil, err
		}
	}
	create := func(ctx context.Context, out pgwire.RowWriter) error {
		// The functions of extensions are found in every schema that exists.
		_, err := s.inner.Prepare(ctx, "SELECT "+parse.QuoteIdent(schema)+".gen_random_uuid()", nil)
		if e, ok := errors.AsType[*pgwire.Error](err); ok && e.SQLState == "3F000" {
			return withoutPosition(err)
		}
		return pgcatalog.CreateExtension(name, missing, out)
	}
	return s.inner.Action(r.Source(), "CREATE EXTENSION", create), nil
}
