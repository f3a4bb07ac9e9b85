package client_test

import (
	"errors"
	"fmt"
	"strings"
	"testing"

	"weir/client"
	"weir/client/api"
	"weir/stream/value"
)

// schemaOf returns the schema for a column list such as "id bigint, name text".
func schemaOf(t *testing.T, columns string) *client.Schema {
	t.Helper()
	rel := api.Relation{Name: "r"}
	for _, c := range strings.Split(columns, ", ") {
		name, typ, _ := strings.Cut(c, " ")
		typ, notNull := strings.CutSuffix(typ, " not null")
		rel.Columns = append(rel.Columns, api.RelationColumn{Name: name, Type: typ, NotNull: notNull})
	}
	s, err := client.NewSchema(&rel)
	if err != nil {
		t.Fatal(err)
	}
	return s
}

// rows reads a source to its end, and formats it with | between values and ; after each row.
func rows(s *client.Schema, src client.Source) (string, error) {
	var b strings.Builder
	for {
		cols := s.NewColumns(8)
		n, err := src.Fill(cols, 8)
		for i := range n {
			for c, col := range cols {
				if c > 0 {
					b.WriteString("|")
				}
				if d := col.Datum(i); d.IsNull() {
					b.WriteString("null")
				} else {
					b.WriteString(value.Format(d))
				}
			}
			b.WriteString(";")
		}
		if n == 0 || err != nil {
			return b.String(), err
		}
	}
}

// Values must reach the relation exactly as they are written in the file.
func TestValuesStayWhatTheyWere(t *testing.T) {
	for _, c := range []struct{ name, format, columns, in, want string }{
		{
			"a JSON string stays a string in jsonb", "ndjson", "v jsonb",
			`{"v":"9000"}` + "\n" + `{"v":"true"}` + "\n" + `{"v":"null"}` + "\n" + `{"v":"open"}`,
			`"9000";"true";"null";"open";`,
		},
		{
			"other JSON stays as it is in jsonb", "ndjson", "v jsonb", `{"v":[1,{"a":null}]}`,
			`[1, {"a": null}];`,
		},
		{
			"a JSON array fills an array column", "ndjson", "v text[], n integer[]",
			`{"v":["a","b c",null,"null",""],"n":[1,"2"]}`, `{a,"b c",NULL,"null",""}|{1,2};`,
		},
		{"an array may be written as SQL does", "ndjson", "v text[]", `{"v":"{a,b}"}`, `{a,b};`},
		{
			"a lone surrogate is refused", "ndjson", "v text", `{"v":"a\ud800b"}`,
			`line 1: \ud800 is half of a surrogate pair, not a character`,
		},
		{
			"a pair of surrogates is a character", "ndjson", "v text", `{"v":"\ud83d\ude00\\ud800"}`,
			"😀\\ud800;",
		},
		{
			"bytes that are no UTF-8 are refused", "ndjson", "v text", "{\"v\":\"Z\xfcrich\"}",
			`line 1: byte 0xfc after "{\"v\":\"Z" is not UTF-8`,
		},
		{
			"lines of JSON may end with CR", "ndjson", "v text", "{\"v\":1}\r{\"v\":2}\r\n{\"v\":3}",
			"1;2;3;",
		},
		{
			"quoted empty text is empty, unquoted is NULL", "csv", "id bigint, name text",
			"id,name\n1,\"\"\n2,\n", "1|;2|null;",
		},
		{
			"an empty number is NULL, quoted or not", "csv", "a bigint, b bigint", "a,b\n\"\",1\n,2\n",
			"null|1;null|2;",
		},
		{"CR LF inside of quotes stays", "csv", "v text", "v\r\n\"a\r\nb\"\r\n", "a\r\nb;"},
		{"empty lines of a file with one column are NULL", "csv", "v text", "v\na\n\nb\n", "a;null;b;"},
		{
			"empty lines of other files are no rows", "csv", "a text, b text", "a,b\n1,2\n\n3,4\n\n",
			"1|2;3|4;",
		},
	} {
		t.Run(c.name, func(t *testing.T) {
			s := schemaOf(t, c.columns)
			src, err := client.NewNDJSON(strings.NewReader(c.in), s), error(nil)
			if c.format == "csv" {
				src, err = client.NewCSV(strings.NewReader(c.in), s)
			}
			if err != nil {
				t.Fatal(err)
			}
			got, err := rows(s, src)
			if bad := new(client.InputError); errors.As(err, &bad) {
				got = fmt.Sprint(bad)
			} else if err != nil {
				t.Fatal(err)
			}
			if got != c.want {
				t.Errorf("%q, not %q", got, c.want)
			}
		})
	}
}

func TestSourcesRoundOnlyOnRequest(t *testing.T) {
	s := schemaOf(t, "v numeric(10,2)")
	for want, options := range map[string][]client.SourceOption{
		`"0.004" would be rounded to 0.00`: nil, "0.00;": {client.Round},
	} {
		csv, err := client.NewCSV(strings.NewReader("v\n0.004\n"), s, options...)
		if err != nil {
			t.Fatal(err)
		}
		json := client.NewNDJSON(strings.NewReader(`{"v":0.004}`), s, options...)
		for _, src := range []client.Source{csv, json} {
			if got, err := rows(s, src); !strings.Contains(fmt.Sprint(got, err), want) {
				t.Errorf("%s, %v, not %s", got, err, want)
			}
		}
	}
}
