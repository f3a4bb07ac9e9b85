package decode_test

import (
	"errors"
	"strings"
	"testing"
	"time"

	"weir/client"
	"weir/client/api"
	"weir/edge/decode"
	"weir/edge/frame"
	"weir/edge/record"
	"weir/edge/settings"
	"weir/stream/value"
)

// schema builds a schema from a column list such as "id bigint, name text not null".
func schema(t testing.TB, columns string) *client.Schema {
	t.Helper()
	rel := api.Relation{Name: "r", Storage: 1}
	for _, c := range strings.Split(columns, ", ") {
		name, typ, _ := strings.Cut(c, " ")
		typ, notNull := strings.CutSuffix(typ, " not null")
		typ, hasDefault := strings.CutSuffix(typ, " default")
		if typ == "timestamptz" {
			typ = "timestamp with time zone"
		}
		rel.Columns = append(rel.Columns,
			api.RelationColumn{Name: name, Type: typ, NotNull: notNull, HasDefault: hasDefault})
	}
	s, err := client.NewSchema(&rel)
	if err != nil {
		t.Fatal(err)
	}
	return s
}

func build(t testing.TB, rule string, s settings.Source, columns string) (*decode.Decoder, error) {
	t.Helper()
	r, err := frame.Parse(rule)
	if err != nil {
		t.Fatal(err)
	}
	s.Name = "s1"
	return decode.New(r, &s, "3", schema(t, columns))
}

// row decodes a record, and returns either its values separated by | or the error text.
func row(t testing.TB, s *decode.Decoder, r record.Record, columns int) string {
	t.Helper()
	values := make([]value.Datum, columns)
	if err := s.Decode(&r, values); err != nil {
		if bad := (*record.DecodeError)(nil); !errors.As(err, &bad) && !errors.Is(err, record.ErrHeader) {
			t.Fatalf("%q stopped the source: %v", r.Body, err)
		}
		return "! " + err.Error()
	}
	out := make([]string, columns)
	for i, d := range values {
		if out[i] = "null"; !d.IsNull() {
			out[i] = value.Format(d)
		}
	}
	return strings.Join(out, "|")
}

const meter = "at timestamptz, kwh numeric(10,2), item text"

// rows lists records with the row or the error that each must produce.
var rows = []struct{ rule, match, time, columns, in, want string }{
	{"text", "", "", "line text", "12 kg", "12 kg"},
	{"json", "", "", "id bigint, vat bigint default", `{"id": 1, "vat": null}`, "1|null"},
	{"json ignore=vat", "", "", "id bigint, vat bigint default", `{"id": 1}`, "1|null"},
	{
		"json ignore=*", "", "", "id bigint, vat bigint default", `{"id": 1}`,
		"! column vat: missing, and signed rows do not get its default: send it, or add ignore=vat " +
			"to the frame to store NULL",
	},
	{"text", "", "", "at timestamptz, line text", "12 kg", "2026-01-31 10:00:00+00|12 kg"},
	{
		"text", "", "", "line character varying(3)", "abcd",
		"! column line: value too long for type character varying(3)",
	},
	{"json", "", "", "c character(3), ip inet", `{"c": "a  ", "ip": "0:0::1"}`, "a|::1"},
	{"csv", "", "", "ip inet", "x", `! column ip: invalid input syntax for type inet: "x"`},
	{"csv", "", "", "doc json", "{", "! column doc: invalid input syntax for type json"},
	{
		"json epoch=ms round", "", "", "at timestamp(0) with time zone", `{"at": 1769853600600}`,
		"2026-01-31 10:00:01+00",
	},
	{"text", "", "", "raw bytea", "\xff\x00", `\xff00`},
	{"text", "", "", "line text", "\xff", `! column line: invalid byte sequence for encoding "UTF8"`},
	{
		"line", `^(?P<kwh>[0-9.]+) kWh( (?P<item>\w+))?$`, "", meter, "1.5 kWh",
		"2026-01-31 10:00:00+00|1.50|null",
	},
	{
		"line", `^(?P<kwh>\d+)$`, "", meter, "x",
		"! the text does not match the regular expression in match",
	},
	{
		"line decimal=,", `^(?P<kwh>[0-9.,]+)$`, "", meter, "1.250,5",
		"2026-01-31 10:00:00+00|1250.50|null",
	},
	{
		"json", "", "", meter, `{"at":"2026-03-04T05:06:07Z", "kwh" : 1.5 ,"item":"a\"\u00fc"}`,
		`2026-03-04 05:06:07+00|1.50|a"ü`,
	},
	{"json", "", "", meter, ` {} `, "null|null|null"},
	{"json", "", "at", meter, `{"kwh":null}`, "2026-01-31 10:00:00+00|null|null"},
	{
		"json epoch=ms", "", "", meter, `{"at":1772600767123.5}`,
		"2026-03-04 05:06:07.1235+00|null|null",
	},
	{"json epoch=s", "", "", meter, `{"at":1772600767}`, "2026-03-04 05:06:07+00|null|null"},
	{
		"json", "", "", meter, `{"at":"2026-03-04 05:06:07"}`, `! column at: "2026-03-04 05:06:07" is ` +
			"ambiguous: add zone=, such as zone=Europe/Berlin or zone=UTC to the frame",
	},
	{
		"json", "", "", meter, `{"kwh":"1,250"}`,
		`! column kwh: "1,250" is ambiguous: add decimal=. or decimal=, to the frame`,
	},
	{
		"json", "", "", "d date", `{"d":"03/04/2026"}`, `! column d: "03/04/2026" is ambiguous: ` +
			"add dates=dmy, dates=mdy or dates=ymd to the frame",
	},
	{"json decimal=,", "", "", "a numeric, b numeric", `{"a":1.250,"b":"1.250"}`, "1.250|1250"},
	{"json dates=dmy", "", "", "d date", `{"d":"03/04/2026"}`, "2026-04-03"},
	{
		"json dates=dmy", "", "", "d date", `{"d":"31/04/2026"}`,
		`! column d: date/time field value out of ` +
			`range: "2026-04-31"`,
	},
	{
		"json", "", "", "n bigint", `{"n":1,"note":2}`,
		"! column note: r: no such column; to ignore the field, add ignore=note to the frame",
	},
	{"json ignore=note", "", "", "n bigint", `{"n":1,"note":{"a":[1,"]}"]}}`, "1"},
	{"json ignore=*", "", "", "n bigint", `{"a":[{}],"n":1,"b":""}`, "1"},
	{"json", "", "", "n bigint", `{"n":1,"n":2}`, "! column n: two members for one column"},
	{"json", "", "", "n bigint", `{"n":1} {"n":2}`, "! the text is not a JSON object"},
	{"json", "", "", "n bigint", ``, "! the text is not a JSON object"},
	{"json", "", "", "n bigint", `[1]`, "! the text is not a JSON object"},
	{
		"json", "", "", "t text", `{"t":"\ud800x"}`,
		`! "\ud800x" has half of a surrogate pair, not a character`,
	},
	{
		"json", "", "", "v jsonb, a bigint[]", `{"v":{"b":1,"a":"x"},"a":[1,null]}`,
		`{"a": "x", "b": 1}|{1,NULL}`,
	},
	{
		"json key=k partition=p offset=o", "", "received", "k text, p integer, o bigint, at timestamptz",
		`{}`, "key|3|41|2026-01-31 10:00:00+00",
	},
	{
		"csv", "", "", meter, `2026-03-04 05:06:07Z,1.5,"a ""b"", c"`,
		`2026-03-04 05:06:07+00|1.50|a "b", c`,
	},
	{"csv", "", "", meter, `at,kwh,item`, "! a header that names the columns, not a row"},
	{
		"csv", "", "", "item text, kwh numeric", "\ufeffItem,KWH",
		"! a header that names the columns, not a row",
	},
	{
		"csv separator=; columns=item,x,kwh ignore=x decimal=,", "", "at", meter, `;y;0,25`,
		"2026-01-31 10:00:00+00|0.25|null",
	},
	{"csv", "", "received", meter, `1.5,""`, "2026-01-31 10:00:00+00|1.50|"},
	{"csv", "", "", "a text, b text", `a`, "! 1 fields, not 2"},
	{"csv", "", "", "a text, b text", `a,b,c`, "! more than 2 fields"},
	{"csv", "", "", "a text, b text", `"a,b`, "! a closing quote is missing"},
	{"csv null=NA", "", "", "n bigint, b text not null", `NA,`, "null|"},
	{"csv", "", "", "n bigint not null", ``, "! column n: no value, but the column is NOT NULL"},
	{"text", "", "", "line text, clock_ok boolean", "a", "a|t"},
}

func TestRows(t *testing.T) {
	for _, c := range rows {
		s, err := build(t, c.rule, settings.Source{Match: c.match, Time: c.time}, c.columns)
		if err != nil {
			t.Errorf("%s for %s: %v", c.rule, c.columns, err)
			continue
		}
		r := record.Record{
			Next: 42, At: time.Date(2026, 1, 31, 10, 0, 0, 0, time.UTC), Key: []byte("key"),
			Body: []byte(c.in),
		}
		for range 2 { // an invalid record must leave no state in the decoder
			if got := row(t, s, r, strings.Count(c.columns, ", ")+1); got != c.want {
				t.Errorf("%s, %q:\n got %s\nwant %s", c.rule, c.in, got, c.want)
			}
		}
	}
}

func TestSettingsThatDoNotFit(t *testing.T) {
	for _, c := range []struct{ rule, match, time, columns, want string }{
		{"text", "", "", "a text, b text", "fills one column, but r has 2 (a, b)"},
		{"text", "(", "", "a text", "match: error parsing regexp"},
		{"text", "(a)", "", "a text", "match names no column"},
		{"text", "(?P<b>a)", "", "a text", "r: no such column"},
		{"json", "(?P<a>a)", "", "a text", "match applies only to text frames"},
		{"csv columns=a,a", "", "", "a text", "column a appears twice"},
		{"csv columns=b", "", "", "a text", "no such column"},
		{"json key=b", "", "", "a text", `r has no column "b"`},
		{"json offset=a", "", "", "a text", "must have type bigint, not text"},
		{"json", "", "received", "a text", "has no column of type timestamptz"},
		{"json", "", "received", "a timestamptz, b timestamptz", `use time = "a"`},
		{"json zone=Mars", "", "", "a text", `unknown time zone "Mars"`},
	} {
		_, err := build(t, c.rule, settings.Source{Match: c.match, Time: c.time}, c.columns)
		if err == nil || !strings.Contains(err.Error(), c.want) {
			t.Errorf("%s for %s: got %v, want %s", c.rule, c.columns, err, c.want)
		}
	}
}

// FuzzRow checks that no record can stop a source.
func FuzzRow(f *testing.F) {
	for i, in := range []string{
		`{"at":"2026-03-04","kwh":"1,5","item":"\u00fc","j":[{"a":1}]}`, `a,"b""c",1.5,{}`, `a 1.5 kWh`,
	} {
		f.Add(uint8(i), []byte(in))
	}
	const columns = "at timestamptz, kwh numeric(10,2), item text, j jsonb"
	var shapes []*decode.Decoder
	for _, c := range [][2]string{
		{"json epoch=s ignore=*", ""}, {"csv", ""}, {"text", `(?P<item>\w+) (?P<kwh>[0-9.]+)`},
	} {
		s, err := build(f, c[0], settings.Source{Match: c[1]}, columns)
		if err != nil {
			f.Fatal(err)
		}
		shapes = append(shapes, s)
	}
	vecs := schema(f, columns).NewColumns(1)
	f.Fuzz(func(t *testing.T, which uint8, data []byte) {
		s, values := shapes[int(which)%len(shapes)], make([]value.Datum, 4)
		r := record.Record{Body: append([]byte{}, data...)}
		if row(t, s, r, 4); s.Decode(&r, values) != nil {
			return
		}
		for i, v := range vecs {
			v.Reset()
			v.AppendDatum(values[i])
			v.Check()
		}
	})
}

func benchmark(b *testing.B, rule, body string) {
	const columns = "at timestamptz, till text, item bigint, price numeric(10,2), note text"
	s, err := build(b, rule, settings.Source{}, columns)
	if err != nil {
		b.Fatal(err)
	}
	r, values := record.Record{Body: []byte(body)}, make([]value.Datum, 5)
	vecs := schema(b, columns).NewColumns(8192)
	b.ReportAllocs()
	for i := 0; b.Loop(); i++ {
		if err := s.Decode(&r, values); err != nil {
			b.Fatal(err)
		}
		for c, v := range vecs {
			if i%8192 == 0 {
				v.Reset()
			}
			v.AppendDatum(values[c])
		}
	}
}

func BenchmarkJSON(b *testing.B) {
	benchmark(b, "json", `{"at":"2026-03-04 05:06:07+00",`+
		`"till":"till-17","item":4711,"price":12.95,"note":"a note"}`)
}

func BenchmarkCSV(b *testing.B) {
	benchmark(b, "csv", `2026-03-04 05:06:07+00,till-17,4711,12.95,a note`)
}

func TestMetadataFitsTheModifiersOfItsColumns(t *testing.T) {
	s, err := build(t, "text key=k", settings.Source{},
		"k character varying(2), at timestamp(0) with time zone, line text")
	if err != nil {
		t.Fatal(err)
	}
	at := time.Date(2026, 1, 31, 10, 0, 0, 6e8, time.UTC)
	for key, want := range map[string]string{
		"ab": "ab|2026-01-31 10:00:01+00|x", "abc": "! column k: value too long",
	} {
		got := row(t, s, record.Record{Key: []byte(key), Body: []byte("x"), At: at}, 3)
		if !strings.HasPrefix(got, want) {
			t.Errorf("key %s: got %s, want %s", key, got, want)
		}
	}
}
