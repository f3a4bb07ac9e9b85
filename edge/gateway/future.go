package gateway

import (
	"fmt"
	"time"

	"weir/client"
	"weir/edge/frame"
	"weir/edge/ingest"
	"weir/edge/record"
	"weir/edge/settings"
	"weir/stream/value"
)

// maxAhead is how far in the future a row's timestamp may be. A stream's watermark follows the
// latest timestamp of each producer, so a single row dated 2099 would make all subsequent rows
// late.
const maxAhead = 5 * time.Minute

// futureGuard is a decoder that rejects rows whose timestamp is more than maxAhead in the future.
type futureGuard struct {
	ingest.Decoder
	column int
	name   string
	now    func() time.Time
}

// guardFuture wraps decoder in a futureGuard on the timestamp column that the settings name, or
// else on the relation's only timestamp column. If there is neither, it returns decoder unchanged.
func guardFuture(decoder ingest.Decoder, schema *client.Schema, s *settings.Source) ingest.Decoder {
	// A copy of a database table must take every row, and has no watermark to protect.
	if rule, _ := frame.Parse(s.Frame); rule.Debezium && schema.IsTable() {
		return decoder
	}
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
		return decoder
	}
	return &futureGuard{decoder, column, schema.Relation.Columns[column].Name, time.Now}
}

func (p *futureGuard) Change(r *record.Record) ingest.Change {
	return ingest.ChangeOf(p.Decoder, r)
}

func (p *futureGuard) Decode(r *record.Record, row []value.Datum) error {
	if err := p.Decoder.Decode(r, row); err != nil {
		return err
	}
	at, now := row[p.column], p.now()
	if !at.IsNull() && at.I > now.Add(maxAhead).UnixMicro() {
		return &record.DecodeError{Column: p.name, Reason: fmt.Sprintf("%s is more than %v ahead of the "+
			"clock, which reads %s", time.UnixMicro(at.I).UTC().Format(time.RFC3339), maxAhead,
			now.UTC().Format(time.RFC3339))}
	}
	return nil
}
