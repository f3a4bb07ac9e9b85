package session

import (
	"weir/node/pgcatalog"
	"weir/node/pgwire"
	"weir/stream/batch"
	"weir/stream/sql"
	"weir/stream/value"
)

// setConfigWriter wraps the row writer of a query that calls set_config. When a row is sent, it
// executes each call in the row and substitutes the setting's new value.
type setConfigWriter struct {
	pgwire.RowWriter
	scope varScope
}

// Row implements pgwire.RowWriter.
func (w *setConfigWriter) Row(row []value.Datum) error {
	for i, d := range row {
		if set, ok := pgcatalog.DecodeSetConfig(d); ok {
			now, err := w.scope.Assign(&sql.Set{
				Name: set.Name, Value: set.Value, Reset: set.Reset, Local: set.Local,
			})
			if err != nil {
				return err
			}
			row[i] = value.NewText(now)
		}
	}
	return w.RowWriter.Row(row)
}

// Batch implements pgwire.RowWriter.
func (w *setConfigWriter) Batch(b *batch.Batch) error {
	for i := range b.Len {
		if err := w.Row(b.Row(i)); err != nil {
			return err
		}
	}
	return nil
}
