package session

import (
	"errors"
	"fmt"

	"weir/node/pgwire"
	"weir/node/pgwire/format"
	"weir/stream/plan"
	"weir/stream/sql"
)

// copyFormat returns the data format of a COPY statement.
func copyFormat(st *sql.Copy) pgwire.CopyFormat {
	out := pgwire.CopyFormat{
		CSV: st.CSV, Header: st.Header, Delimiter: st.Delimiter, Null: st.Null,
		Encoding: st.Encoding,
	}
	if st.Match {
		out.Match = st.Columns
	}
	switch {
	case st.Binary && st.Query != nil:
		out.Binary = plan.Types(st.Query.Columns)
	case st.Binary:
		out.Binary = st.Types
	}
	return out
}

// withCopyLine adds to a row's error the line of the COPY data at which the row ends. rows contains
// all rows if the data was buffered, and is nil for a bulk load.
func withCopyLine(err error, st *sql.Copy, rows [][]*string) error {
	if bad, ok := errors.AsType[*lineError](err); ok {
		return errorAtLine(bad.Err, st, bad.Line)
	}
	if bad, ok := errors.AsType[*badRow](err); ok {
		return errorAtLine(bad.Err, st, format.LineOf(rows[:bad.At+1], copyFormat(st)))
	}
	return err
}

func errorAtLine(err error, st *sql.Copy, line int) error {
	e, ok := ClientError(err).(*pgwire.Error)
	if !ok {
		return err
	}
	e.Position = 0 // the position refers to generated SQL
	e.Where = fmt.Sprintf("COPY %s, line %d", st.Name, line)
	return e
}
