package decode_test

import (
	"fmt"
	"strings"
	"testing"

	"weir/edge/decode"
	"weir/edge/frame"
	"weir/edge/ingest"
	"weir/edge/record"
	"weir/edge/settings"
)

// matches reports whether got is the wanted row, or an error that contains the wanted words.
func matches(got, want string) bool {
	words, failure := strings.CutPrefix(want, "! ")
	return got == want || failure && strings.HasPrefix(got, "! ") && strings.Contains(got, words)
}

// wrapped returns Kafka Connect's JSON for a struct with the field v.
func wrapped(schema, v string) string {
	return `{"schema": {"type": "struct", "fields": [{"field": "v", ` + schema + `}]}, ` +
		`"payload": {"v": ` + v + `}}`
}

const (
	cents = `"type": "bytes", "name": "org.apache.kafka.connect.data.Decimal", ` +
		`"parameters": {"scale": "2"}`
	millis = `"type": "int64", "name": "org.apache.kafka.connect.data.Timestamp"`
	nanos  = `"type": "int64", "name": "io.debezium.time.NanoTimestamp"`
)

func TestConnectValuesAreExactOrRefused(t *testing.T) {
	for _, c := range []struct{ rule, column, schema, v, want string }{
		{"", "numeric", cents, `"MDk="`, "123.45"},
		{"", "numeric", cents, `"/w=="`, "-0.01"},
		{"", "numeric", cents, `123.45`, "123.45"},
		{"", "numeric(5,1)", cents, `"MDk="`, "! would round 123.45"},
		{"round", "numeric(5,1)", cents, `"MDk="`, "123.5"},
		{"", "integer", cents, `"AfQ="`, "5"},
		{"", "integer", cents, `"MDk="`, "! 123.45"},
		{"", "text", cents, `"MDk="`, "123.45"},
		{"", "jsonb", cents, `"MDk="`, "123.45"},
		{"", "double precision", `"type": "int64"`, "9007199254740993", "! would round"},
		{"", "real", `"type": "double"`, "0.123456789", "! would round"},
		{"", "real", `"type": "float"`, "0.1", "0.1"},
		{"", "double precision", `"type": "double"`, `"NaN"`, "NaN"},
		{"", "smallint", `"type": "int32"`, "40000", "! out of range"},
		{"", "bigint", `"type": "int32"`, `"1"`, "! does not match its schema"},
		{"", "numeric(5,1)", `"type": "string"`, `"1.25"`, "! would round"},
		{"decimal=,", "numeric(5,1)", `"type": "string"`, `"1,25"`, "! would round"},
		{"decimal=,", "numeric(5,1)", `"type": "string"`, `"1.000,5"`, "1000.5"},
		{"", "timestamptz", millis, "-1", "1969-12-31 23:59:59.999+00"},
		{"epoch=s", "timestamp without time zone", millis, "1", "1970-01-01 00:00:00.001"},
		{"", "timestamp(0) with time zone", millis, "1", "! would round"},
		{"", "date", millis, "1", "! does not fit type date"},
		{"", "timestamptz", millis, "9223372036825200000", "! years 1 to 9999"},
		{"", "timestamp without time zone", nanos, "1001", "! would round"},
		{"", "timestamptz", nanos, "1000", "! zone="},
		{"zone=Europe/Berlin", "timestamptz", nanos, "1000", "1969-12-31 23:00:00.000001+00"},
		{"", "timestamptz", `"type": "int64"`, "1", "! epoch=ms"},
		{"epoch=ms", "timestamptz", `"type": "int64"`, "1500", "1970-01-01 00:00:01.5+00"},
		{"", "interval", `"type": "int64", "name": "io.debezium.time.MicroDuration"`, "1", "! mode"},
		{
			"", "date", `"type": "string", "name": "io.debezium.time.IsoDate"`, `"2026-01-02Z"`,
			"2026-01-02",
		},
		{"", "text", `"type": "bytes"`, `"YQ=="`, "! does not fit type text"},
		{"", "text", `"type": "string"`, `"a\u0000"`, "! 0x00"},
		{"", "text", `"type": "string"`, `"__debezium_unavailable_value"`, "! flattened"},
		{"", "text", `"type": "string", "default": "d"`, "null", "null"},
		{"", "text[]", `"type": "array", "items": {"type": "string"}`, `["a", null]`, "{a,NULL}"},
		{"", "integer", `"type": "array", "items": {"type": "int8"}`, `[1]`, "! use jsonb"},
		{"", "jsonb", `"type": "array"`, `[1]`, "! not a schema of Kafka Connect"},
		{
			"", "jsonb", `"type": "map", "keys": {"type": "int8"}, "values": {` + cents + `}`,
			`[[1, "AQ=="]]`, "[[1, 0.01]]",
		},
	} {
		s, err := build(t, "json "+c.rule, settings.Source{}, "v "+c.column)
		if err != nil {
			t.Fatal(err)
		}
		got := row(t, s, record.Record{Body: []byte(wrapped(c.schema, c.v))}, 1)
		if !matches(got, c.want) {
			t.Errorf("%s of {%s} as %s: %s, want %s", c.v, c.schema, c.column, got, c.want)
		}
	}
}

func TestLogicalTypesOfRegistries(t *testing.T) {
	bytes := func(logical, text string, scale int) record.Value {
		return record.Value{Kind: record.Bytes, Logical: logical, Text: text, Scale: scale}
	}
	number := func(logical, text string) record.Value {
		return record.Value{Kind: record.Int, Logical: logical, Text: text}
	}
	date := record.Value{Kind: record.Struct, Logical: "google.type.Date"}
	date.Add("month", number("", "2"))
	duration := func(seconds, nanos string) record.Value {
		v := record.Value{Kind: record.Struct, Logical: "google.protobuf.Duration"}
		v.Add("seconds", number("", seconds))
		v.Add("nanos", number("", nanos))
		return v
	}
	for _, c := range []struct {
		column string
		v      record.Value
		want   string
	}{
		{"numeric", bytes("big-decimal", "\x02\x80\x03", 0), "-12800"},
		{"numeric", bytes("big-decimal", "\x08\x80", 0), "! not a big-decimal"},
		{"text", bytes("decimal", "\x01", 1000), "0." + strings.Repeat("0", 999) + "1"},
		{"text", bytes("decimal", "\x01", 1001), "! more than 1000"},
		{"numeric", bytes("decimal", "\x01", 39), "0." + strings.Repeat("0", 38) + "1"},
		{"uuid", bytes("uuid", "0123456789abcdef", 0), "30313233-3435-3637-3839-616263646566"},
		{
			"interval", bytes("duration", "\r\x00\x00\x00\x02\x00\x00\x00\x01\x00\x00\x00", 0),
			"1 year 1 mon 2 days 00:00:00.001",
		},
		{"time without time zone", number("time-millis", "86400000"), "24:00:00"},
		{"time without time zone", number("time-millis", "86400001"), "! not a time of day"},
		{"timestamptz", number("timestamp-nanos", "-1000"), "1969-12-31 23:59:59.999999+00"},
		{"interval", duration("-360001", "-1000"), "-100:00:01.000001"},
		{"interval", duration("0", "1"), "! would round"},
		{"date", date, "! column v"},
		{"jsonb", record.Value{Kind: record.String, Text: "\xff"}, "! invalid byte sequence"},
	} {
		s, err := build(t, "avro", settings.Source{}, "v "+c.column)
		if err != nil {
			t.Fatal(err)
		}
		if got := row(t, s, record.Record{Body: []byte{}, Value: &c.v}, 1); !matches(got, c.want) {
			t.Errorf("%+v as %s: %s, want %s", c.v, c.column, got, c.want)
		}
	}
}

func TestEnvelopeIsNeverARowOfNulls(t *testing.T) {
	const event = `{"before": null, "after": {"v": 1}, "source": {}, "op": "c"}`
	deep := func(levels int) string {
		return `{"payload": [], "schema": ` + strings.Repeat(`{"type": "array", "items": `, levels-1) +
			`{"type": "int8"}` + strings.Repeat("}", levels)
	}
	for _, c := range []struct{ rule, columns, in, want string }{
		{"json ignore=*", "v integer", wrapped(`"type": "int32"`, "1"), "1"},
		{"json ignore=schema,payload", "v integer", `{"payload": {"v": 1}, "schema": null}`, "1"},
		{"json ignore=schema", "payload jsonb", `{"schema": null, "payload": {"v": 1}}`, `{"v": 1}`},
		{"json ignore=*", "v integer", event, "! add debezium to the frame"},
		{"json ignore=*", "v integer", `{"ts_ms": 1, ` + event[1:], "! add debezium to the frame"},
		{"json ignore=*", "v integer", `{"schema": null, "payload": ` + event + "}", "! add debezium"},
		{"json ignore=*", "op text, after jsonb", event, `c|{"v": 1}`},
		{"json ignore=*", "v integer", `{"op": "c", "after": 5, "v": 1}`, "1"},
		{"json ignore=*", "v integer", `{"op": "t", "source": {}}`, "! add debezium"},
		{"debezium", "v integer", event, "1"},
		{"debezium", "v integer", strings.Replace(event, `"c"`, `"u"`, 1), "! use a table"},
		{"debezium ignore=*", "v integer", `{"v": 1}`, "! not a change event"},
		{"json", "v integer", "\x00\x00\x00\x00\x01{}", "! the option registry=URL"},
		{"debezium", "v integer", "\x00\x00\x00\x00\x01\x02", "! the option registry=URL"},
		{"avro", "v integer", `{"v": 1}`, "! lacks the schema ID"},
		{"json", "v jsonb", deep(100), "[]"},
		{"json", "v jsonb", deep(101), "! at most 100 levels"},
	} {
		s, err := build(t, c.rule, settings.Source{}, c.columns)
		if err != nil {
			t.Fatal(err)
		}
		got := row(t, s, record.Record{Body: []byte(c.in)}, strings.Count(c.columns, ", ")+1)
		if !matches(got, c.want) {
			t.Errorf("%s: %.200s: %s, want %s", c.rule, c.in, got, c.want)
		}
	}
}

func TestDebeziumWithoutSchemaNeverGuesses(t *testing.T) {
	for _, c := range []struct{ rule, column, v, want string }{
		{"", "numeric", `"MDk="`, "! may be a decimal in base64"},
		{"", "numeric", `"1234"`, "! may be a decimal in base64"},
		{"decimal=.", "numeric", `"1234"`, "1234"},
		{"", "numeric", `"12.345"`, "12.345"},
		{"", "numeric", `{"scale": 2, "value": "MDk="}`, "123.45"},
		{"", "numeric(5,1)", "1.25", "! would round"},
		{"", "double precision", "0.30000000000000004", "0.30000000000000004"},
		{"", "real", "0.30000000000000004", "! would round"},
		{"", "date", "-1", "1969-12-31"},
		{"", "timestamp without time zone", "1000", "! does not state the unit"},
		{"epoch=us", "timestamp without time zone", "1000", "1970-01-01 00:00:00.001"},
		{"epoch=ms", "time without time zone", "1000", "00:00:01"},
		{"", "timestamptz", `"2026-01-01T00:00:00.5Z"`, "2026-01-01 00:00:00.5+00"},
		{"", "timestamptz", `"2026-01-01T00:00:00.0000005Z"`, "! would round"},
		{"", "date", `"2026-01-01T10:00:00Z"`, "! column v"},
		{"", "timestamp without time zone", `"2026-01-01T10:00:00+02:00"`, "2026-01-01 08:00:00"},
		{"", "timestamp(0) with time zone", `"2026-01-01T10:00:00.5Z"`, "! would round"},
		{"", "timestamp(0) without time zone", `"2026-01-01 10:00:00.5"`, "! would round"},
		{"zone=UTC", "timestamptz", `"2026-01-01 10:00:00.0000005"`, "! would round"},
		{"", "bytea", `"abcd"`, "! binary=base64"},
		{"binary=hex", "bytea", `"abcd"`, `\xabcd`},
		{"", "jsonb", `"{\"a\": 1}"`, `{"a": 1}`},
		{"unavailable=?", "text", `"?"`, "! omitted"},
	} {
		s, err := build(t, "debezium "+c.rule, settings.Source{}, "v "+c.column)
		if err != nil {
			t.Fatal(err)
		}
		in := fmt.Appendf(nil, `{"op": "r", "after": {"v": %s}}`, c.v)
		if got := row(t, s, record.Record{Body: in}, 1); !matches(got, c.want) {
			t.Errorf("%s as %s: %s, want %s", c.v, c.column, got, c.want)
		}
	}
}

func TestDeletionsTakeTheirKeyFromTheMessage(t *testing.T) {
	table := schema(t, "v integer, n integer")
	table.Relation.Kind, table.Relation.Key = "table", []int{0}
	const deletion = `{"op": "d", "before": {"v": 2, "n": 0}}`
	for _, c := range []struct{ rule, key, body, want string }{
		{"debezium", `{"v": 1}`, `{"op": "d", "before": null}`, "1|null"},
		{"debezium", "2", deletion, "2|null"},
		{"debezium", `{"n": 1}`, deletion, "! needs the same primary key"},
		{"debezium", `{"v": 1, "n": 1}`, "", "! needs the same primary key"},
		{"json", wrapped(`"type": "int32"`, "1"), "", "1|null"},
		{"json", `{"schema": {"type": "int32"}, "payload": 3}`, "", "3|null"},
		{"json", "4", `{"schema": null, "payload": null}`, "4|null"},
		{"json", "\x00\x00\x00\x00\x01\x02", "", "! registry=URL"},
	} {
		rule, err := frame.Parse(c.rule)
		if err != nil {
			t.Fatal(err)
		}
		s, err := decode.New(rule, &settings.Source{}, "0", table)
		if err != nil {
			t.Fatal(err)
		}
		r := record.Record{Key: []byte(c.key)}
		if c.body != "" {
			r.Body = []byte(c.body)
		}
		if got := row(t, s, r, 2); !matches(got, c.want) ||
			got[0] != '!' && s.Change(&r).Action != ingest.Delete {
			t.Errorf("%q, %s: %s with %+v, want %s", c.key, c.body, got, s.Change(&r), c.want)
		}
	}
}

func TestHeadersFillColumns(t *testing.T) {
	s, err := build(t, "text headers=Try-Count,a:b:raw,absent", settings.Source{},
		"line text, try_count integer, raw bytea, absent text")
	if err != nil {
		t.Fatal(err)
	}
	for count, want := range map[string]string{
		"2": `x|2|\xff|null`, "two": "! column try_count", "\x00\x02": "! use type bytea",
	} {
		r := record.Record{Body: []byte("x"), Headers: []record.Header{
			{Name: "Try-Count", Value: []byte("1")},
			{Name: "a:b", Value: []byte{0xff}},
			{Name: "Try-Count", Value: []byte(count)},
		}}
		if got := row(t, s, r, 4); !matches(got, want) {
			t.Errorf("%q: %s, want %s", count, got, want)
		}
	}
}
