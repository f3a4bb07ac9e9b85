package decode_test

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"weir/edge/decode"
	"weir/edge/frame"
	"weir/edge/record"
	"weir/edge/settings"
)

// tableDecoder returns a decoder for a table whose first column is its key.
func tableDecoder(t *testing.T, rule, columns string) *decode.Decoder {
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
	return s
}

func TestFlattenedPlaceholdersAndDeletionsAreNeverStored(t *testing.T) {
	const (
		omitted = `{"id": 1, "v": "__debezium_unavailable_value"}`
		deleted = `{"id": 2, "v": "", "__deleted": "true"}`
		keeps   = "1|null {Action:0 OldKey:[] Unchanged:[1]"
		refused = "! the record is a flattened change event"
		deletes = "2|null {Action:1"
	)
	bytes := strings.ReplaceAll(fmt.Sprint([]byte("__debezium_unavailable_value")), " ", ", ")
	for _, c := range []struct{ rule, column, body, want string }{
		{"flattened", "v jsonb", omitted, keeps},
		{"flattened", "v text[]", `{"id": 1, "v": ["__debezium_unavailable_value"]}`, keeps},
		{"flattened", "v integer[]", `{"id": 1, "v": ` + bytes + `}`, keeps},
		{"flattened", "v bytea", `{"id": 1, "v": "X19kZWJleml1bV91bmF2YWlsYWJsZV92YWx1ZQ=="}`, keeps},
		{"flattened", "v text", omitted, keeps},
		{"flattened", "v text", deleted, deletes},
		{"flattened ignore=*", "v text", `{"schema": null, "payload": ` + deleted + `}`, deletes},
		{"flattened", "v text", `{"id": 3, "v": "a", "__deleted": "false"}`, "3|a {Action:0"},
		{"json", "v text", omitted, refused},
		{"json", "v integer[]", `{"id": 1, "v": ` + bytes + `}`, refused},
		{"json ignore=__deleted", "v text", deleted, refused},
		{"json", "v text", `{"id": 3, "v": "a", "__deleted": "false"}`, refused},
		{"json ignore=v", "__deleted boolean", deleted, "2|t {Action:0"},
		{"flattened", "v jsonb", `{"id": 1, "v": "[1]"}`, "1|[1] {Action:0"},
		{"flattened", "v text", `{"op": "d", "before": {"id": 2}}`, deletes},
		{"debezium", "v text", omitted, "! the record is not a change event"},
	} {
		s := tableDecoder(t, c.rule, "id integer, "+c.column)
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

func TestSignsOfLostInformationAreRefused(t *testing.T) {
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
		event  string
		want   string
	}{
		{"text", insert(optional, `"d"`), ""},
		{"real[]", event("u", "null", doubles, `, "v": null`), "REPLICA IDENTITY FULL"},
		{"real[]", event("u", `{"id": 1}`, doubles, `, "v": null`), ""},
		{"real[]", insert(doubles, "null"), ""},
		{"text", insert(optional, `"x"`), ""},
		{"real[]", insert(doubles, "[null, null]"), "several dimensions"},
		{"text", event("c", "null", `"type": "string"`, ""), "include.unknown.datatypes"},
		{"numeric", insert(`"type": "double"`, "0.1"), "decimal.handling.mode=string"},
		{"numeric", insert(cents, "0.1"), ""},
		{"timestamptz", insert(millis, "1"), "time.precision.mode=connect"},
	} {
		decode := func(rule string) string {
			s := tableDecoder(t, rule, "id integer, v "+c.column)
			return row(t, s, record.Record{Body: []byte(c.event)}, 2)
		}
		got, verified := decode("debezium"), decode("debezium verified=v")
		if !strings.Contains(got, c.want) || (got[0] == '!') != (c.want != "") || verified[0] == '!' {
			t.Errorf("%s\ngives %q and %q, want %q", c.event, got, verified, c.want)
		}
	}
}

func TestConnectorSettingsAreChecked(t *testing.T) {
	const (
		good = "key.converter.replace.null.with.default=false\r\n skipped.operations : none\n" +
			"value.converter.replace.null.with.default=false\ninterval.handling.mode=string\n" +
			"decimal.handling.mode=string\ninclude.unknown.datatypes=true\n"
		apicurio = "apicurio.registry.as-confluent=true\napicurio.registry.headers.enabled=false\n"
	)
	for _, c := range []struct{ rule, file, want string }{
		{"debezium", good, ""},
		{"debezium", "#" + good, "[key.converter.replace.null.with.default=false in"},
		{"debezium", good + "skipped.operations=t", "[skipped.operations=none in"},
		{"avro debezium", good, "value.converter.ignore.default.for.nullables=true in"},
		{
			"flattened", good + "transforms.f.type=io.debezium.transforms.ExtractNewRecordState",
			"f.replace.null.with.default=false, transforms.f.delete.tombstone.handling.mode=tombstone",
		},
		{
			"debezium", `{"config": {"connector.class": "MySqlConnector",
				"key.converter": "StringConverter", "value.converter.replace.null.with.default": false}}`,
			"[skipped.operations=none in",
		},
		{"avro", apicurio, "[apicurio.registry.use-id=contentId in"},
		{"avro", apicurio + "apicurio.registry.use-id=contentId", ""},
		{"avro", "value.converter=io.apicurio.X", "value.converter.apicurio.registry.use-id"},
		{"avro", "value.serializer=io.confluent.X", ""},
	} {
		file := filepath.Join(t.TempDir(), "connector")
		rule, err := frame.Parse(c.rule)
		if err := errors.Join(err, os.WriteFile(file, []byte(c.file), 0o600)); err != nil {
			t.Fatal(err)
		}
		check := func(file string) []string { return decode.CheckConnector(rule, file, !rule.Debezium) }
		if got := check(file); !strings.Contains(fmt.Sprint(got), c.want) || c.want == "" && got != nil {
			t.Errorf("%s\nneeds %q, want %q", c.file, got, c.want)
		}
		if check("") == nil || check(file+"x") == nil || check(settings.ConnectorChecked) != nil {
			t.Errorf("%s: a source must be shown or told the settings", c.rule)
		}
	}
}
