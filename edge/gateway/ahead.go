package gateway

import (
	"fmt"
	"time"

	"weir/client"
	"weir/edge/ingest"
	"weir/edge/record"
	"weir/edge/settings"
	"weir/stream/value"
)

// maxAhead is how far the time of a row may lie in the future. A stream goes by the latest time of
// each producer: one row from 2099 would make all that follow late.
const maxAhead = 5 * time.Minute

// punctual puts rows from the future aside.
type punctual struct {
	ingest.Shape
	column int
	name   string
	now    func() time.Time
}

// ahead guards the column that says when: that of the settings, else the only one that could.
func ahead(shape ingest.Shape, schema *client.Schema, s *settings.Source) ingest.Shape {
	column, count := -1, 0
	for i, t := range schema.Types {
		if t.Kind != value.TimestampTZ && t.Kind != value.Timestamp {
			continue
		}
		if count++; s.Time == schema.Relation.Columns[i].Name {
			column, count = i, 1
			break
		}
		column = i
	}
	if count != 1 {
		return shape
	}
	return &punctual{shape, column, schema.Relation.Columns[column].Name, time.Now}
}

func (p *punctual) Row(r *record.Record, row []value.Datum) error {
	if err := p.Shape.Row(r, row); err != nil {
		return err
	}
	at, now := row[p.column], p.now()
	if !at.IsNull() && at.I > now.Add(maxAhead).UnixMicro() {
		return &record.Bad{Column: p.name, Reason: fmt.Sprintf("%s is more than %v ahead of the "+
			"clock, which says %s", time.UnixMicro(at.I).UTC().Format(time.RFC3339), maxAhead,
			now.UTC().Format(time.RFC3339))}
	}
	return nil
}
