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

// column is one that a gateway fills by its name.
type column struct {
	kind  value.Kind
	value func(r *record.Record) value.Datum
}

// named fills the columns of a relation that the gateway describes itself.
type named []func(r *record.Record) value.Datum

// newNamed finds the columns of a relation. Those that it lacks are left out; what it has beside
// them is NULL.
func newNamed(s *client.Schema, known map[string]column) (named, error) {
	out, found := make(named, len(s.Types)), false
	for i, c := range s.Relation.Columns {
		k, ok := known[c.Name]
		switch {
		case ok && s.Types[i].Kind != k.kind:
			return nil, fmt.Errorf("column %q of %s must have type %s, not %s", c.Name, s.Relation.Name,
				value.Of(k.kind), s.Types[i])
		case ok:
			out[i], found = k.value, true
		case c.NotNull:
			return nil, fmt.Errorf("column %q of %s is NOT NULL, but nothing is known for it", c.Name,
				s.Relation.Name)
		}
	}
	if !found {
		return nil, fmt.Errorf("%s has none of the columns that it needs: weir edge enrol prints them",
			s.Relation.Name)
	}
	return out, nil
}

// Row implements pump.Shape.
func (n named) Row(r *record.Record, row []value.Datum) error {
	for i, v := range n {
		row[i] = value.NullDatum
		if v != nil {
			row[i] = v(r)
		}
	}
	return nil
}

func text(of func(r *record.Record) string) column {
	return column{value.Text, func(r *record.Record) value.Datum {
		return value.NewText(plain(of(r)))
	}}
}

func boolean(of func(r *record.Record) bool) column {
	return column{value.Bool, func(r *record.Record) value.Datum { return value.NewBool(of(r)) }}
}

func moment(of func(r *record.Record) time.Time) column {
	return column{value.TimestampTZ, func(r *record.Record) value.Datum {
		return value.NewTimestampTZ(of(r).UnixMicro())
	}}
}

// trafficShape is for all that passes a line.
func trafficShape(name string) shaper {
	return func(s *client.Schema) (ingest.Shape, error) {
		return newNamed(s, map[string]column{
			"source":    text(func(*record.Record) string { return name }),
			"received":  moment(func(r *record.Record) time.Time { return r.At }),
			"clock_ok":  boolean(func(r *record.Record) bool { return !r.Unsure }),
			"to_device": boolean(func(r *record.Record) bool { return r.ToDevice }),
			"client":    text(func(r *record.Record) string { return r.Client }),
			"bytes": {value.Bytea, func(r *record.Record) value.Datum {
				return value.NewBytea(r.Body)
			}},
		})
	}
}

// gapShape is for the gaps of a producer.
func gapShape(producer string, s *client.Schema) (named, error) {
	return newNamed(s, map[string]column{
		"source":  text(func(*record.Record) string { return producer }),
		"since":   moment(func(r *record.Record) time.Time { return r.Gap.Since }),
		"until":   moment(func(r *record.Record) time.Time { return r.Gap.Until }),
		"missing": {value.Int8, func(r *record.Record) value.Datum { return missing(r.Gap.Missing) }},
		"cause":   text(func(r *record.Record) string { return r.Gap.Cause }),
	})
}

// missing is NULL if the number is not known.
func missing(n int64) value.Datum {
	if n == 0 {
		return value.NullDatum
	}
	return value.NewInt8(n)
}

// plain is a text that a column can hold.
func plain(text string) string {
	return strings.ReplaceAll(strings.ToValidUTF8(text, "?"), "\x00", "?")
}
