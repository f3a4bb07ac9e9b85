package session

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"weir/app/tx"
	"weir/node/pgwire"
	"weir/stream/catalog"
	"weir/stream/row"
	"weir/stream/sql"
	"weir/stream/value"
)

// copyRows sends the rows of a COPY into a stream. All are judged before the first is sent, so a
// bad one keeps all of them out. What is more than one transaction can carry goes in several: if
// the network fails between them, the error says what is in.
func (s *session) copyRows(ctx context.Context, state State, st *sql.Insert,
	given [][]value.Datum, out pgwire.RowWriter,
) error {
	all, err := streamRows(state, st, given)
	if err != nil {
		return err
	}
	parts := cut(all, tx.DefaultLimits())
	if s.status == pgwire.TxBlock {
		if len(parts) > 1 {
			return errFull
		}
		return s.block.Queue.AddRows(all)
	}
	statement, end := context.WithCancel(ctx)
	defer end()
	holdParts(statement, state.Catalog().ByID(all.Relation), parts)
	sent := 0
	for _, r := range parts {
		done, err := s.send(ctx, Write{Rows: []Rows{r}})
		if err != nil {
			return partly(err, sent, r.N, all.N)
		}
		if err := tell(done.Notices, out); err != nil {
			return err
		}
		sent += r.N
	}
	return nil
}

// holdParts gives each part the least event time of those behind it, so that it does not make them
// late.
func holdParts(statement context.Context, stream *catalog.Relation, parts []Rows) {
	h := Hold{Statement: statement}
	for i, part := range slices.Backward(parts) {
		parts[i].Hold = h
		for _, w := range stream.Watermarks {
			h.Time = tx.HoldFor(h.Time, part.Cols[w.Column])
		}
	}
}

// cut cuts rows into parts that a transaction can carry.
func cut(r Rows, lim tx.Limits) []Rows {
	at := r.N / 2
	switch {
	case r.N > int(lim.BatchRows):
		at = int(lim.BatchRows)
	case r.N == 1 || len(row.EncodePayload(r.Cols, r.N)) <= lim.TxBytes-headerRoom:
		return []Rows{r}
	}
	return append(cut(r.Slice(0, at), lim), cut(r.Slice(at, r.N), lim)...)
}

// partly adds to an error that came while next rows were sent how many of all are in.
func partly(err error, sent, next, all int) error {
	if sent == 0 {
		return err
	}
	said := fmt.Sprintf("The first %d of %d rows were committed", sent, all)
	e, ok := Refusal(err).(*pgwire.Error)
	if !ok || e.SQLState == "08007" {
		said += fmt.Sprintf("; the outcome of the next %d is not known", next)
	}
	if !ok {
		return fmt.Errorf("%w. %s", err, said)
	}
	e.Detail = strings.TrimSpace(said + ". " + e.Detail)
	return e
}
