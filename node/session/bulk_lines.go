package session

import (
	"errors"
	"fmt"

	"weir/node/pgwire"
	"weir/node/pgwire/format"
	"weir/stream/plan"
	"weir/stream/sql"
)

// formatOf is the format of the data of a COPY.
func formatOf(st *sql.Copy) pgwire.CopyFormat {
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

// inLine adds to an error of a row in which line of the data it ends. rows are those of a COPY that
// has been read as a whole.
func inLine(err error, st *sql.Copy, rows [][]*string) error {
	if bad, ok := errors.AsType[*rowError](err); ok {
		return atLine(bad.Err, st, bad.Line)
	}
	if bad, ok := errors.AsType[*badRow](err); ok {
		return atLine(bad.Err, st, format.LineOf(rows[:bad.At+1], formatOf(st)))
	}
	return err
}

func atLine(err error, st *sql.Copy, line int) error {
	e, ok := refusalOf(err).(*pgwire.Error)
	if !ok {
		return err
	}
	e.Position = 0 // it was one in a text that the client has not written
	e.Where = fmt.Sprintf("COPY %s, line %d", st.Name, line)
	return e
}
