package session

import (
	"slices"

	"weir/app/tx"
	"weir/node/pgwire"
	"weir/stream/value"
)

// returned returns the RETURNING rows of a committed operation, in the columns that the client
// expects. Another session's ALTER TABLE may have been ordered between the statement's description
// and its execution. If the client has not received a description yet, out gets the new one.
// Otherwise the columns are matched by name.
func (o *Outcome) returned(op int, described []pgwire.Column, out pgwire.RowWriter) (
	rows [][]value.Datum, err error,
) {
	if described == nil {
		return nil, nil
	}
	rows = o.Returned[op]
	if len(rows) == 0 || op >= len(o.Columns) || o.Columns[op] == nil {
		return rows, nil
	}
	actual := o.Columns[op]
	if slices.EqualFunc(actual, described, func(a tx.Column, d pgwire.Column) bool {
		return a.Name == d.Name && a.Type.Kind == d.Type.Kind && a.Type.Elem == d.Type.Elem
	}) {
		return rows, nil
	}
	columns := make([]pgwire.Column, len(actual))
	for i, c := range actual {
		columns[i] = pgwire.Column{Name: c.Name, Type: c.Type}
	}
	if w, ok := out.(pgwire.Redescriber); ok && w.Redescribe(columns) {
		return rows, nil
	}
	return convertRows(rows, columns, described)
}

// errColumnsChanged has the one SQLSTATE that does not imply that nothing was written.
var errColumnsChanged = &pgwire.Error{
	SQLState: "08007",
	Message:  "the statement has committed, but its rows cannot be returned",
	Detail:   "A concurrent ALTER has removed a column of the result, or changed its type.",
	Hint:     "Do not repeat the statement. Read its rows with a query.",
}

// convertRows matches columns by name, and converts values through their text form.
func convertRows(rows [][]value.Datum, from, to []pgwire.Column) ([][]value.Datum, error) {
	out := make([][]value.Datum, len(rows))
	for i := range out {
		out[i] = make([]value.Datum, len(to))
	}
	for j, c := range to {
		at := j
		if j >= len(from) || from[j].Name != c.Name {
			at = slices.IndexFunc(from, func(f pgwire.Column) bool { return f.Name == c.Name })
		}
		if at < 0 {
			return nil, errColumnsChanged
		}
		for i, r := range rows {
			if out[i][j] = r[at]; r[at].IsNull() || from[at].Type == c.Type {
				continue
			}
			d, err := value.ParseLossless(value.Format(r[at]), c.Type.Unmodified())
			if err != nil {
				return nil, errColumnsChanged
			}
			out[i][j] = d
		}
	}
	return out, nil
}
