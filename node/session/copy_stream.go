package session

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"

	"weir/app/tx"
	"weir/node/pgcatalog"
	"weir/node/pgwire"
	"weir/stream/catalog"
	"weir/stream/row"
	"weir/stream/sql"
	"weir/stream/value"
)

// copyIntoStream adds the rows of a COPY to a stream atomically. Only a restore commits them in
// parts. If one of those fails, the error reports how many rows were committed.
func (s *session) copyIntoStream(ctx context.Context, state State, st *sql.Insert,
	given [][]value.Datum, out pgwire.RowWriter,
) error {
	all, err := s.streamRows(state, st, given)
	if err != nil {
		return err
	}
	if err := s.markNewStream(ctx, &all); err != nil {
		return err
	}
	if s.status == pgwire.TxBlock {
		return s.bufferRows(ctx, all)
	}
	parts := splitRows(all, state.TxLimits())
	if len(parts) > 1 && !pgcatalog.Restoring(s.vars) {
		return s.commitRows(ctx, []Rows{all}, out)
	}
	statement, end := context.WithCancel(ctx)
	defer end()
	setWatermarkHolds(statement, state.Catalog().ByID(all.Relation), parts)
	sent := 0
	for _, r := range parts {
		r.Hold = cmp.Or(all.Hold, r.Hold) // that of a restore is lower
		done, err := s.send(ctx, Write{Rows: []Rows{r}})
		if err != nil {
			return withProgress(err, sent, r.N, all.N)
		}
		if err := sendNotices(done.Notices, out); err != nil {
			return err
		}
		sent += r.N
	}
	return nil
}

// setWatermarkHolds gives each part the lowest event time of the parts after it, so that committing
// the part does not make their rows late.
func setWatermarkHolds(statement context.Context, stream *catalog.Relation, parts []Rows) {
	h, shown := WatermarkHold{Statement: statement}, stream.ShownColumns()
	for i, part := range slices.Backward(parts) {
		parts[i].Hold = h
		for _, w := range stream.Watermarks {
			h.Time = tx.HoldFor(h.Time, part.Cols[slices.Index(shown, w.Column)])
		}
	}
}

// splitRows splits rows into parts that each fit in a transaction.
func splitRows(r Rows, lim tx.Limits) []Rows {
	at := r.N / 2
	switch {
	case r.N > int(lim.BatchRows):
		at = int(lim.BatchRows)
	case r.N == 1 || len(row.EncodePayload(r.Cols, r.N)) <= lim.TxBytes-headerReserve:
		return []Rows{r}
	}
	return append(splitRows(r.Slice(0, at), lim), splitRows(r.Slice(at, r.N), lim)...)
}

// withProgress adds to an error that sent of all rows were committed. next is the number of rows in
// the part that failed.
func withProgress(err error, sent, next, all int) error {
	if sent == 0 {
		return err
	}
	detail := fmt.Sprintf("The first %d of %d rows were committed", sent, all)
	e, ok := ClientError(err).(*pgwire.Error)
	if !ok || e.SQLState == "08007" {
		detail += fmt.Sprintf("; the outcome of the next %d is not known", next)
	}
	if !ok {
		return fmt.Errorf("%w. %s", err, detail)
	}
	e.Detail = strings.TrimSpace(detail + ". " + e.Detail)
	return e
}
