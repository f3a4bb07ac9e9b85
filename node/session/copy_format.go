package session

import (
	"context"
	"errors"
	"fmt"

	"weir/node/pgwire"
	"weir/node/pgwire/format"
	"weir/protocol/feature"
	"weir/stream/expr"
	"weir/stream/fn"
	"weir/stream/plan"
	"weir/stream/sql"
	"weir/stream/value"
)

// copyFormat returns the data format of a COPY statement.
func (s *session) copyFormat(st *sql.Copy) pgwire.CopyFormat {
	out := pgwire.CopyFormat{
		CSV: st.CSV, Header: st.Header, Delimiter: st.Delimiter, Null: st.Null,
		Encoding: st.Encoding, Quote: st.Quote, Escape: st.Escape,
		ForceQuote: st.ForceQuote, ForceQuoteAll: st.ForceQuoteAll,
		ForceNotNull: st.ForceNotNull, ForceNull: st.ForceNull,
	}
	out.Client, _ = format.FindCharset(s.vars[clientEncoding])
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

// narrowNumerics reports whether the network limits numerics to 38 digits. If the node cannot tell,
// the statement fails in any case, and nothing is rounded meanwhile.
func (s *session) narrowNumerics(ctx context.Context) bool {
	state, err := s.localState(ctx)
	return err == nil && !state.TxLimits().Rules.Supports(feature.WideNumerics)
}

// copyFilter returns the test of COPY ... WHERE, or nil if there is none. As in PostgreSQL, the
// values of a row must be valid even if it is skipped.
func copyFilter(st *sql.Copy) func(row []*string) (bool, error) {
	if st.Where == nil {
		return nil
	}
	vals := make([]value.Datum, len(st.Types))
	return func(row []*string) (bool, error) {
		if len(row) != len(vals) {
			return false, columnCountError(st, row)
		}
		for i, text := range row {
			var err *value.Error
			if vals[i] = value.NullDatum; text != nil {
				if vals[i], err = st.Settings.ParseLossless(*text, st.Types[i]); err != nil {
					return false, err
				}
			}
		}
		d, err := expr.EvalRow(st.Where, vals, fn.Env{})
		if err != nil {
			return false, err
		}
		return !d.IsNull() && d.I != 0, nil
	}
}

// filterRows returns the rows that a COPY keeps, and the index of each in all.
func filterRows(ctx context.Context, st *sql.Copy, all [][]*string) (
	rows [][]*string, origins []int, err error,
) {
	test := copyFilter(st)
	for i, row := range all {
		keep := true
		if test != nil {
			if keep, err = test(row); err != nil {
				return nil, nil, &badRow{i, err}
			} else if ctx.Err() != nil {
				return nil, nil, context.Cause(ctx)
			}
		}
		if keep {
			rows, origins = append(rows, row), append(origins, i)
		}
	}
	return rows, origins, nil
}

// withCopyLine adds to a row's error the line of the COPY data at which the row ends. rows contains
// all rows if the data was buffered, and is nil for a bulk load.
func (s *session) withCopyLine(err error, st *sql.Copy, rows [][]*string) error {
	if bad, ok := errors.AsType[*lineError](err); ok {
		return errorAtLine(bad.Err, st, bad.Line)
	}
	if bad, ok := errors.AsType[*badRow](err); ok {
		return errorAtLine(bad.Err, st, format.LineOf(rows[:bad.At+1], s.copyFormat(st)))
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
