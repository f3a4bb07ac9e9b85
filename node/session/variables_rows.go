package session

import (
	"weir/node/pgcatalog"
	"weir/node/pgwire"
	"weir/stream/batch"
	"weir/stream/sql"
	"weir/stream/value"
)

// variablesRows are the rows of a query that calls set_config: each call sets the variable when its
// row is given, and shows what the variable is then.
type variablesRows struct {
	pgwire.RowWriter
	Place Place
}

// Row implements pgwire.RowWriter.
func (w *variablesRows) Row(row []value.Datum) error {
	for i, d := range row {
		if set, ok := pgcatalog.DecodeSetConfig(d); ok {
			now, err := w.Place.Assign(&sql.Set{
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
func (w *variablesRows) Batch(b *batch.Batch) error {
	for i := range b.Len {
		if err := w.Row(b.Row(i)); err != nil {
			return err
		}
	}
	return nil
}
