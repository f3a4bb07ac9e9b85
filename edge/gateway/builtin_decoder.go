package gateway

import (
	"fmt"
	"strings"
	"time"

	"weir/client"
	"weir/edge/ingest"
	"weir/edge/record"
	"weir/stream/value"
)

// column describes a column that the gateway recognises by name and fills itself.
type column struct {
	kind  value.Kind
	value func(r *record.Record) value.Datum
}

// builtinDecoder produces the rows of a gaps or recording stream, whose columns the gateway
// defines. It holds one function per column of the relation, or nil if the column is always NULL.
type builtinDecoder []func(r *record.Record) value.Datum

// newBuiltinDecoder matches the columns of a relation with the known columns by name. Known columns
// that the relation lacks are skipped, and its other columns are NULL.
func newBuiltinDecoder(s *client.Schema, known map[string]column) (builtinDecoder, error) {
	out, found := make(builtinDecoder, len(s.Types)), false
	for i, c := range s.Relation.Columns {
		k, ok := known[c.Name]
		switch {
		case ok && (s.Types[i].Kind != k.kind || s.Types[i].Read()):
			return nil, fmt.Errorf("column %q of %s must have type %s, not %s", c.Name, s.Relation.Name,
				value.Of(k.kind), s.Types[i])
		case ok:
			found = true
			out[i] = func(r *record.Record) value.Datum {
				d, _ := s.Types[i].Fit(k.value(r), true) // truncates or rounds; a time out of range is NULL
				return d
			}
		case c.NotNull:
			return nil, fmt.Errorf("column %q of %s is NOT NULL, but the gateway has no value for it",
				c.Name,
				s.Relation.Name)
		}
	}
	if !found {
		return nil, fmt.Errorf("%s has none of the columns that it needs: weir edge enrol prints them",
			s.Relation.Name)
	}
	return out, nil
}

// Decode implements ingest.Decoder.
func (n builtinDecoder) Decode(r *record.Record, row []value.Datum) error {
	for i, v := range n {
		row[i] = value.NullDatum
		if v != nil {
			row[i] = v(r)
		}
	}
	return nil
}

func textColumn(of func(r *record.Record) string) column {
	return column{value.Text, func(r *record.Record) value.Datum {
		return value.NewText(sanitiseText(of(r)))
	}}
}

func boolColumn(of func(r *record.Record) bool) column {
	return column{value.Bool, func(r *record.Record) value.Datum { return value.NewBool(of(r)) }}
}

func timeColumn(of func(r *record.Record) time.Time) column {
	return column{value.TimestampTZ, func(r *record.Record) value.Datum {
		return value.NewTimestampTZ(of(r).UnixMicro())
	}}
}

// trafficDecoder returns the decoder factory for the recorded traffic of a serial line.
func trafficDecoder(name string) decoderFactory {
	return func(s *client.Schema) (ingest.Decoder, error) {
		return newBuiltinDecoder(s, map[string]column{
			"source":    textColumn(func(*record.Record) string { return name }),
			"received":  timeColumn(func(r *record.Record) time.Time { return r.At }),
			"clock_ok":  boolColumn(func(r *record.Record) bool { return !r.ClockUnverified }),
			"to_device": boolColumn(func(r *record.Record) bool { return r.ToDevice }),
			"client":    textColumn(func(r *record.Record) string { return r.Client }),
			"bytes": {value.Bytea, func(r *record.Record) value.Datum {
				return value.NewBytea(r.Body)
			}},
		})
	}
}

// gapDecoder returns the decoder for the gaps of a producer.
func gapDecoder(producer string, s *client.Schema) (builtinDecoder, error) {
	return newBuiltinDecoder(s, map[string]column{
		"source":  textColumn(func(*record.Record) string { return producer }),
		"since":   timeColumn(func(r *record.Record) time.Time { return r.Gap.Since }),
		"until":   timeColumn(func(r *record.Record) time.Time { return r.Gap.Until }),
		"missing": {value.Int8, func(r *record.Record) value.Datum { return missing(r.Gap.Missing) }},
		"cause":   textColumn(func(r *record.Record) string { return r.Gap.Cause }),
	})
}

// missing converts a count of missing records to a value. Zero means unknown and becomes NULL.
func missing(n int64) value.Datum {
	if n == 0 {
		return value.NullDatum
	}
	return value.NewInt8(n)
}

// sanitiseText replaces invalid UTF-8 and NUL, which a text column cannot hold, with "?".
func sanitiseText(text string) string {
	return strings.ReplaceAll(strings.ToValidUTF8(text, "?"), "\x00", "?")
}
