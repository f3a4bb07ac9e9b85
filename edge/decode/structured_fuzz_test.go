package decode_test

import (
	"errors"
	"fmt"
	"testing"

	"weir/client"
	"weir/edge/decode"
	"weir/edge/frame"
	"weir/edge/record"
	"weir/edge/settings"
	"weir/internal/fuzztest"
	"weir/stream/value"
)

var fuzzedTypes = []string{
	"numeric(5,1)", "numeric", "integer", "real", "text", "text[]", "jsonb", "bytea", "uuid", "date",
	"timestamptz", "timestamp without time zone", "time without time zone", "interval",
}

// fuzzedDecoder returns a function that decodes a record for a table (id, v), where v has one of
// fuzzedTypes. The record must be refused or give valid values, and must not stop the source.
func fuzzedDecoder(f *testing.F, rule string) func(t *testing.T, which uint8, r record.Record) {
	parsed, err := frame.Parse(rule)
	if err != nil {
		f.Fatal(err)
	}
	var tables []*client.Schema
	for _, name := range fuzzedTypes {
		to := schema(f, "id bigint, v "+name)
		to.Relation.Kind, to.Relation.Key = "table", []int{0}
		tables = append(tables, to)
	}
	return func(t *testing.T, which uint8, r record.Record) {
		to, values := tables[int(which)%len(tables)], make([]value.Datum, 2)
		d, err := decode.New(parsed, &settings.Source{Name: "s1"}, "3", to)
		if err != nil {
			t.Fatal(err)
		}
		fuzztest.Bounded(t, len(r.Body)+len(r.Key), func() { err = d.Decode(&r, values) })
		if _, refused := errors.AsType[*record.DecodeError](err); refused {
			return
		} else if err != nil {
			t.Fatalf("the source stops: %v", err)
		}
		for i, typ := range to.Types {
			value.FromDatums(typ, values[i]).Check()
		}
	}
}

// FuzzDebezium decodes change events, with and without the schema of Kafka Connect.
func FuzzDebezium(f *testing.F) {
	check := fuzzedDecoder(f, "debezium zone=UTC")
	for i, v := range [][2]string{
		{cents, `"MDk="`},
		{cents, `{"scale": 2, "value": "MDk="}`},
		{`"type": "int32"`, "1"},
		{nanos, "1000"},
		{millis, `"__debezium_unavailable_value"`},
		{`"type": "array", "items": {"type": "string"}`, `["a", null]`},
		{`"type": "map", "keys": {"type": "int8"}, "values": {` + cents + `}`, `[[1, "AQ=="]]`},
	} {
		event := `{"op": "u", "before": {"id": 2}, "after": {"id": 1, "v": ` + v[1] + `}}`
		fields := `"type": "struct", "fields": [{"field": "id", "type": "int64"}, {"field": "v", ` +
			v[0] + `}]`
		f.Add(uint8(i), []byte(`{"id": 1}`), []byte(event))
		f.Add(uint8(i), []byte{}, []byte(`{"schema": {"type": "struct", "fields": [{"field": "op", `+
			`"type": "string"}, {"field": "before", `+fields+`}, {"field": "after", `+fields+`}]}, `+
			`"payload": `+event+`}`))
	}
	f.Add(uint8(0), []byte(`{"id": 1}`), []byte{})
	f.Fuzz(func(t *testing.T, which uint8, key, body []byte) {
		if len(body) == 0 {
			body = nil // a tombstone
		}
		check(t, which, record.Record{Next: 1, Key: key, Body: body})
	})
}

// FuzzLogicalType converts the logical types of Avro and Protobuf.
func FuzzLogicalType(f *testing.F) {
	check := fuzzedDecoder(f, "avro zone=UTC")
	seeds := []record.Value{
		{Kind: record.Bytes, Logical: "decimal", Text: "09"},
		{Kind: record.Bytes, Logical: "big-decimal", Text: "\x02\x80\x03"},
		{Kind: record.Bytes, Logical: "uuid", Text: "0123456789abcdef"},
		{Kind: record.Bytes, Logical: "duration", Text: "0123456789ab"},
		{Kind: record.Int, Logical: "date"},
		{Kind: record.Int, Logical: "time-millis"},
		{Kind: record.Int, Logical: "timestamp-nanos"},
		{Kind: record.String, Logical: "io.debezium.time.ZonedTimestamp", Text: "2026-01-01T00:00:00Z"},
		{Kind: record.Struct, Logical: "google.protobuf.Duration"},
		{Kind: record.Struct, Logical: "google.protobuf.Timestamp"},
		{Kind: record.Struct, Logical: "confluent.type.Decimal", Text: "09"},
	}
	for i, v := range seeds {
		for which := range fuzzedTypes {
			f.Add(uint8(which), uint8(i), v.Text, int64(1000), int32(1))
		}
	}
	f.Fuzz(func(t *testing.T, which, logical uint8, text string, n int64, scale int32) {
		number := func(n any) record.Value { return record.Value{Kind: record.Int, Text: fmt.Sprint(n)} }
		v := seeds[int(logical)%len(seeds)]
		switch v.Text, v.Scale = text, int(scale); v.Kind {
		case record.Int:
			v.Text = fmt.Sprint(n)
		case record.Struct:
			v.Add("value", record.Value{Kind: record.Bytes, Text: text})
			v.Add("scale", number(scale))
			v.Add("seconds", number(n))
			v.Add("nanos", number(scale))
		}
		message := record.Value{Kind: record.Struct}
		message.Add("id", number(1))
		message.Add("v", v)
		check(t, which, record.Record{Body: []byte(text + " "), Value: &message})
	})
}
