package decode_test

import (
	"fmt"
	"strings"
	"testing"

	"weir/edge/decode"
	"weir/edge/frame"
	"weir/edge/record"
	"weir/edge/settings"
)

// tableDecoder returns a decoder for a table whose first column is its key, and the decoder's log.
func tableDecoder(t *testing.T, rule, columns string) (*decode.Decoder, *strings.Builder) {
	t.Helper()
	table := schema(t, columns)
	table.Relation.Kind, table.Relation.Key = "table", []int{0}
	parsed, err := frame.Parse(rule)
	if err != nil {
		t.Fatal(err)
	}
	s, err := decode.New(parsed, &settings.Source{}, "0", table)
	if err != nil {
		t.Fatal(err)
	}
	log := new(strings.Builder)
	s.Log = func(format string, args ...any) { fmt.Fprintf(log, format+"\n", args...) }
	return s, log
}

func TestFlattenedPlaceholdersAndDeletionsAreNeverStored(t *testing.T) {
	const (
		omitted = `{"id": 1, "v": "__debezium_unavailable_value"}`
		deleted = `{"id": 2, "v": "", "__deleted": "true"}`
		keeps   = "1|null {Action:0 OldKey:[] Unchanged:[1]"
		deletes = "2|null {Action:1"
	)
	bytes := strings.ReplaceAll(fmt.Sprint([]byte("__debezium_unavailable_value")), " ", ", ")
	for _, c := range []struct{ rule, column, body, want string }{
		{"json", "v text", omitted, keeps},
		{"json", "v jsonb", omitted, keeps},
		{"json", "v text[]", `{"id": 1, "v": ["__debezium_unavailable_value"]}`, keeps},
		{"json", "v integer[]", `{"id": 1, "v": ` + bytes + `}`, keeps},
		{"json", "v bytea", `{"id": 1, "v": "X19kZWJleml1bV91bmF2YWlsYWJsZV92YWx1ZQ=="}`, keeps},
		{"flattened", "v text", omitted, keeps},
		{"json", "v text", deleted, deletes},
		{"json ignore=__deleted", "v text", deleted, deletes},
		{"json ignore=*", "v text", `{"schema": null, "payload": ` + deleted + `}`, deletes},
		{"flattened", "v text", deleted, deletes},
		{"json", "v text", `{"id": 3, "v": "a", "__deleted": "false"}`, "3|a {Action:0"},
		{"json ignore=v", "__deleted boolean", deleted, "2|t {Action:0"},
		{"flattened", "v jsonb", `{"id": 1, "v": "[1]"}`, "1|[1] {Action:0"},
		{"flattened", "v text", `{"op": "d", "before": {"id": 2}}`, deletes},
		{"debezium", "v text", omitted, "! the record is not a change event"},
	} {
		s, _ := tableDecoder(t, c.rule, "id integer, "+c.column)
		r := record.Record{Body: []byte(c.body)}
		got := fmt.Sprintf("%s %+v", row(t, s, r, 2), s.Change(&r))
		if !strings.HasPrefix(got, c.want) {
			t.Errorf("%s: %s: %s, want %s", c.rule, c.body, got, c.want)
		}
	}
	for rule, body := range map[string][]byte{
		"json": []byte(omitted), "json ignore=__deleted": []byte(deleted), "flattened": nil,
	} {
		s, err := build(t, rule, settings.Source{}, "id integer, v text")
		if err != nil {
			t.Fatal(err)
		}
		if got := row(t, s, record.Record{Key: []byte("1"), Body: body}, 2); got[0] != '!' {
			t.Errorf("%s: a stream accepts %s as %s", rule, body, got)
		}
	}
}

// The numbers are those of Debezium 3.4 and 3.7.
func TestDebeziumInfinityAndDistantYears(t *testing.T) {
	const (
		date   = `"type": "int32", "name": "io.debezium.time.Date"`
		micros = `"type": "int64", "name": "io.debezium.time.MicroTimestamp"`
		zoned  = `"type": "string", "name": "io.debezium.time.ZonedTimestamp"`
		local  = "timestamp without time zone"
	)
	for _, c := range []struct {
		column, schema, v, want string
		needsSchema             bool
	}{
		{"date", date, "-2147472692", "infinity", false},
		{"date", date, "2146033979", "infinity", false},
		{"date", date, "-2147472691", "-infinity", false},
		{"date", date, "-735160", "0044-03-15 BC", false},
		{"date", date, "-2147472690", "! years 1 to 9999", false},
		{local, micros, "9223372036825200000", "infinity", false},
		{local, micros, "-9223372036854775808", "-infinity", false},
		{local, micros, "316521388800000000", "12000-03-01 00:00:00", true},
		{"timestamp(0) without time zone", micros, "316521388800000001", "! column v", true},
		{"timestamptz", zoned, `"-infinity"`, "-infinity", false},
		{"timestamptz", zoned, `"-0043-03-15T01:02:03.5Z"`, "0044-03-15 01:02:03.5+00 BC", false},
		{"timestamptz", zoned, `"0000-01-01T00:00:00Z"`, "0001-01-01 00:00:00+00 BC", false},
		{"timestamptz", zoned, `"+12000-03-01T00:00:00Z"`, "12000-03-01 00:00:00+00", false},
	} {
		bodies := map[string]string{"json": wrapped(c.schema, c.v)}
		if !c.needsSchema {
			bodies["flattened"] = `{"v": ` + c.v + `}`
		}
		for rule, body := range bodies {
			s, err := build(t, rule, settings.Source{}, "v "+c.column)
			if err != nil {
				t.Fatal(err)
			}
			if got := row(t, s, record.Record{Body: []byte(body)}, 1); !matches(got, c.want) {
				t.Errorf("%s as %s: %s, want %s", body, c.column, got, c.want)
			}
		}
	}
}

func TestSignsOfLostInformationAreLoggedOnce(t *testing.T) {
	const (
		optional = `"type": "string", "optional": true, "default": "d"`
		doubles  = `"type": "array", "items": {"type": "double"}`
	)
	event := func(op, before, schema, after string) string {
		row := `"type": "struct", "fields": [{"field": "id", "type": "int32"}, {"field": "v", ` +
			schema + `}]`
		return fmt.Sprintf(`{"schema": {"type": "struct", "fields": [{"field": "op", "type": "string"},
			{"field": "before", %s}, {"field": "after", %[1]s}]},
			"payload": {"op": %q, "before": %s, "after": {"id": 1%s}}}`, row, op, before, after)
	}
	insert := func(schema, v string) string { return event("c", "null", schema, `, "v": `+v) }
	for _, c := range []struct {
		column string
		events []string
		want   string
	}{
		{"text", []string{insert(optional, `"d"`)}, "replace.null.with.default=false"},
		{"text", []string{insert(optional, "null"), insert(optional, `"d"`)}, ""},
		{"real[]", []string{event("u", "null", doubles, `, "v": null`)}, "REPLICA IDENTITY FULL"},
		{"real[]", []string{event("u", `{"id": 1}`, doubles, `, "v": null`)}, ""},
		{"real[]", []string{insert(doubles, "null")}, ""},
		{"text", []string{insert(optional, `"x"`)}, ""},
		{"real[]", []string{insert(doubles, "[null, null]")}, "several dimensions"},
		{"text", []string{event("c", "null", `"type": "string"`, "")}, "include.unknown.datatypes"},
		{"numeric", []string{insert(`"type": "double"`, "0.1")}, "decimal.handling.mode=string"},
		{"numeric", []string{insert(cents, "0.1")}, ""},
		{"timestamptz", []string{insert(millis, "1")}, "time.precision.mode=connect"},
	} {
		s, log := tableDecoder(t, "debezium", "id integer, v "+c.column)
		for _, body := range append(c.events, c.events...) {
			if got := row(t, s, record.Record{Body: []byte(body)}, 2); got[0] == '!' {
				t.Fatal(got)
			}
		}
		if got := log.String(); !strings.Contains(got, c.want) ||
			strings.Count(got, "\n") != min(1, len(c.want)) {
			t.Errorf("%s\nlogs %q, want %q", c.events, got, c.want)
		}
	}
}
