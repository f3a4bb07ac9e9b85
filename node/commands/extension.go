package commands

import (
	"context"
	"fmt"

	"weir/node/dispatch"
	"weir/node/pgwire"
)

// extensions lists the extensions that are reported as installed, because their functions are built
// in. The values are hints.
var extensions = map[string]string{
	"plpgsql":   "There is no PL/pgSQL: functions are written in SQL.",
	"uuid-ossp": "",
	"pgcrypto":  "",
}

// skippedExtensions lists unavailable extensions that clients create whether or not they use them.
// With IF NOT EXISTS they cause only a warning.
var skippedExtensions = map[string]string{
	"citext": "There is no type citext: use lower(x) in queries.",
}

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
		hint, known := extensions[name]
		lacks, not := skippedExtensions[name]
		switch {
		case known && missing:
			return out.Notice(&pgwire.Error{
				Severity: "NOTICE", SQLState: "42710",
				Message: fmt.Sprintf("extension %q already exists, skipping", name), Hint: hint,
			})
		case known:
			return &pgwire.Error{
				SQLState: "42710", Message: fmt.Sprintf("extension %q already exists", name),
			}
		case not && missing:
			return out.Notice(&pgwire.Error{
				Severity: "WARNING", SQLState: "0A000",
				Message: fmt.Sprintf("extension %q is not available, skipping", name), Hint: lacks,
			})
		}
		return &pgwire.Error{
			SQLState: "0A000", Message: fmt.Sprintf("extension %q is not available", name), Hint: lacks,
		}
	}
	return s.inner.Action(r.Source(), "CREATE EXTENSION", create), nil
}
