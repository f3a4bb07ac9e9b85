package commands

import (
	"context"
	"encoding/hex"
	"strings"

	"weir/client/api"
	"weir/node/dispatch"
	"weir/node/pgwire"
	"weir/node/session"
	"weir/stream/value"
)

// Trace returns the lineage of the rows that a query selects. text is the SQL of the query. It must
// check q.MayRead for every relation that the lineage reveals.
type Trace func(ctx context.Context, q *session.Query, text string) (*api.Lineage, error)

// explainRow parses EXPLAIN ROW query.
func (s *connection) explainRow(r *dispatch.Reader) (pgwire.Statement, error) {
	if r.Done() {
		return nil, r.Syntax()
	}
	padded, text := paddedRest(r), r.Source()
	return lazyStatement(func(ctx context.Context, oids []uint32) (pgwire.Prepared, error) {
		p, err := s.inner.Prepare(ctx, padded, oids)
		if err != nil {
			return nil, err
		}
		return &rowExplanation{p, s, text, strings.TrimSpace(padded)}, nil
	}), nil
}

// rowExplanation is a prepared EXPLAIN ROW. It has the parameters of its query.
type rowExplanation struct {
	pgwire.Prepared
	s           *connection
	text, query string
}

// Columns implements pgwire.Prepared.
func (*rowExplanation) Columns() []pgwire.Column {
	text, bigint := value.Of(value.Text), value.Of(value.Int8)
	return []pgwire.Column{
		{Name: "depth", Type: value.Of(value.Int4)},
		{Name: "relation", Type: text},
		{Name: "row", Type: text},
		{Name: "count", Type: bigint},
		{Name: "producer", Type: text},
		{Name: "signing_key", Type: text},
		{Name: "offset", Type: bigint},
		{Name: "height", Type: bigint},
	}
}

// Execute implements pgwire.Prepared.
func (e *rowExplanation) Execute(ctx context.Context, args []value.Datum, out pgwire.RowWriter) (
	string, error,
) {
	return "EXPLAIN", e.s.inner.Run(ctx, e.text, func(ctx context.Context) error {
		q, err := e.s.inner.Bound(ctx, e.Prepared, args)
		if err == session.ErrNotStoredQuery {
			return &pgwire.Error{
				SQLState: "0A000", Message: "EXPLAIN ROW needs a query over a materialized view",
			}
		} else if err != nil {
			return err
		}
		l, err := e.s.trace(ctx, q, e.query)
		if known, ok := err.(*api.Error); ok {
			return &pgwire.Error{SQLState: known.SQLState, Message: known.Message, Hint: known.Hint}
		} else if err != nil {
			return err
		}
		for _, n := range l.Notices {
			warning := &pgwire.Error{Severity: "WARNING", SQLState: "01000", Message: n}
			if err := out.Notice(warning); err != nil {
				return err
			}
		}
		for i := range l.Rows {
			if err := out.Row(lineageRow(&l.Rows[i])); err != nil {
				return err
			}
		}
		return nil
	})
}

func lineageRow(r *api.LineageRow) []value.Datum {
	var producer, key, offset, height value.Datum
	if r.Offset != nil {
		producer = value.NewText(r.Producer)
		offset, height = value.NewInt8(*r.Offset), value.NewInt8(*r.Height)
	}
	if len(r.SigningKey) > 0 {
		key = value.NewText(hex.EncodeToString(r.SigningKey))
	}
	return []value.Datum{
		value.NewInt4(int32(r.Depth)), value.NewText(r.Relation), value.NewText(r.Text()),
		value.NewInt8(r.Count), producer, key, offset, height,
	}
}
