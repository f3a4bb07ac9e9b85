package load_test

import (
	"bytes"
	"encoding/binary"
	"fmt"
	"io"
	"slices"
	"strings"
	"testing"

	"github.com/parquet-go/parquet-go"
	"github.com/parquet-go/parquet-go/encoding/thrift"
	"github.com/parquet-go/parquet-go/format"

	"weir/client/detect"
	"weir/client/load"
)

type config = load.FileConfig

// flags returns the configuration of weir load without flags, changed by set.
func flags(set ...func(*config)) config {
	c := config{SkipFirst: -1, SkipLast: -1}
	for _, s := range set {
		s(&c)
	}
	return c
}

func asJSON(c *config) { c.JSON = true }

func typed(types ...string) func(*config) {
	list, err := load.ParseColumnTypes(types)
	if err != nil {
		panic(err)
	}
	return func(c *config) { c.Types = list }
}

// loaded returns the rows of a file for the given columns, or the error.
func loaded(t *testing.T, columns, text string, c config) string {
	t.Helper()
	s := schemaOf(t, columns)
	f, err := load.OpenFile(strings.NewReader(text), s, c)
	if err != nil {
		return err.Error()
	}
	got, err := readAll(s, f)
	if err != nil {
		return err.Error()
	}
	return got
}

// created returns what --create makes of a file, as "columns: rows -- notes", or the error.
func created(t *testing.T, text string, c config, key ...string) string {
	t.Helper()
	cols, err := load.Describe(strings.NewReader(text), c, key...)
	if err != nil {
		return err.Error()
	}
	var defs []string
	notes := ""
	for _, col := range cols {
		defs = append(defs, col.Name+" "+col.Type.String())
		if col.Note != "" {
			notes += " -- " + col.Name + " " + col.Note
		}
	}
	columns := strings.Join(defs, ", ")
	return strings.NewReplacer(" without time zone", "", " with time zone", "tz").Replace(columns) +
		": " + loaded(t, columns, text, c) + notes
}

// expect compares rows exactly, and anything else by its parts.
func expect(t *testing.T, got string, want ...string) {
	t.Helper()
	for _, w := range want {
		if got != w && (strings.HasSuffix(w, ";") && len(want) == 1 || !strings.Contains(got, w)) {
			t.Errorf("\n got %s\nwant %s", got, w)
		}
	}
}

func TestParquetRowIsNotTakenForTheHeader(t *testing.T) {
	expect(t, created(t, sample("one-text.parquet"), flags()), "name text: name;bo;cy;")
	expect(t, created(t, sample("one-int.parquet"), flags()), "id bigint: 1;2;3;")
	expect(t, created(t, sample("digits.parquet"), flags()),
		"_0 text, _1 text: ada|007;bo|2026-01-31;", "--type")
}

// The expected values are those that pyarrow was given; see testdata/make.py.
func TestParquetTypesComeFromTheFile(t *testing.T) {
	round := flags(func(c *config) { c.Round = true })
	expect(t, created(t, sample("scalars.parquet"), flags()), "column ns: ", "use --round")
	expect(t, created(t, sample("scalars.parquet"), round), "small smallint, wide bigint, "+
		"v double precision, r real, half real, halves real[], ids bigint[], raw bytea, doc jsonb, "+
		`ns timestamp: -128|4294967295|NaN|0.1|0.33325195|{1.5,NULL}|{1,2}|\x6162|{"a": 1}|`+
		`1970-01-01 00:00:01;null|null|-Infinity|1e+30|-65504|{}|{}|\x|null|1970-01-01 00:00:00;`)
	expect(t, created(t, sample("types.parquet"), flags()), "id numeric(20,0), day date, clock time, "+
		"on boolean, raw bytea, tags text[], place_city text: ")
	expect(t, created(t, sample("spark.parquet"), flags()), "at timestamptz, meter text, "+
		"kwh integer: 2026-01-31 08:00:00+00|m1|1;2026-01-31 08:05:00+00|m2|2;")
	expect(t, created(t, sample("map.parquet"), flags()), `leave it out with --ignore "m"`)
	expect(t, loaded(t, "ids jsonb, raw text", sample("scalars.parquet"), flags(func(c *config) {
		c.Ignore = strings.Fields("small wide v r half halves doc ns")
	})), "[1, 2]|ab;[]|;")
	expect(t, loaded(t, "v text not null", sample("empty.parquet"), flags()), "column is NOT NULL")
}

func TestParquetPageWithoutValuesIsRead(t *testing.T) {
	expect(t, created(t, sample("empty-page.parquet"), flags()), "v real, n bigint: null|1;null|2;")
}

func TestParquetMetadataKeyWithoutValueIsRead(t *testing.T) {
	text := []byte(sample("one-int.parquet"))
	file, err := parquet.OpenFile(bytes.NewReader(text), int64(len(text)))
	if err != nil {
		t.Fatal(err)
	}
	meta, pair := file.Metadata(), []format.KeyValue{{Key: "key", Value: "gone"}}
	meta.KeyValueMetadata, meta.RowGroups[0].Columns[0].MetaData.KeyValueMetadata = pair, pair
	footer, err := thrift.Marshal(new(thrift.CompactProtocol), meta)
	value := []byte("\x18\x04gone")
	if err != nil || bytes.Count(footer, value) != 2 {
		t.Fatal(err, footer)
	}
	footer = bytes.ReplaceAll(footer, value, nil)
	pages := text[:len(text)-8-int(binary.LittleEndian.Uint32(text[len(text)-8:]))]
	text = binary.LittleEndian.AppendUint32(slices.Concat(pages, footer), uint32(len(footer)))
	expect(t, created(t, string(text)+"PAR1", flags()), "id bigint: 1;2;3;")
}

func TestUncalculatedFormulaIsNotLoadedAsZero(t *testing.T) {
	const refusal = "row 2, column twice: the formula has not been calculated"
	text := sample("uncalculated.xlsx")
	expect(t, created(t, text, flags()), refusal)
	expect(t, loaded(t, "n bigint, twice bigint", text, flags()), refusal)
	expect(t, created(t, sample("array-formula.xlsx"), flags()), "2 rows are bad", refusal)
	expect(t, created(t, text, flags(func(c *config) { c.TrustFormulas = true })),
		"n bigint, twice bigint: 2|0;")
}

func TestMergedHeaderIsNotLoadedAsARow(t *testing.T) {
	expect(t, created(t, sample("merged-header.xlsx"), flags()),
		"name text, city text: Ada|Ulm;Bo|Rome;")
}

func TestCoverSheetIsNotLoadedInPlaceOfTheData(t *testing.T) {
	expect(t, created(t, sample("cover.xlsx"), flags()), "name text, age bigint: Ada|36;")
	expect(t, created(t, sample("two-tables.xlsx"), flags()), `--sheet "Sheet1" or --sheet "Data"`)
	expect(t, created(t, sample("two-tables.xlsx"), flags(func(c *config) { c.Sheet = "Data" })),
		"name text, age bigint: Ada|36;")
}

func TestCellsKeepTheirTypes(t *testing.T) {
	const row = "2026-01-31|2026-01-31 00:00:00|12:00:00|12:00:00|69|1947-01-08|null;"
	expect(t, created(t, sample("cell-types.xlsx"), flags()),
		"day date, at timestamp, clock time, span interval, age text, born text, note text: "+row,
		`stores numbers as text, such as "69" in row 3: to convert them, use --type "age=bigint"`,
		`use --type "born=date"`, "note is text because it has no values")
	expect(t, created(t, sample("cell-types.xlsx"), flags(typed("age=int", "Born=date"))),
		"age integer, born date, note text: "+row, "note is text")
}

func TestRowOfUnitsIsNotLoadedAsData(t *testing.T) {
	skip := flags(func(c *config) { c.SkipFirst = 1 })
	for _, text := range []string{
		"name,weight\n,-\nAda,60.5\n", "name,weight\ntext,kg\nAda,60.5\n", sample("units.xlsx"),
	} {
		expect(t, created(t, text, flags()), "2, column weight", "--skip-first 1", "weight=text")
		expect(t, loaded(t, "name text, weight numeric", text, flags()), "--skip-first 1")
		expect(t, created(t, text, skip), "name text, weight numeric: Ada|60.5;")
	}
}

func TestRowIsNotTakenForTheHeader(t *testing.T) {
	const text = "7,3\nada,ulm\nbo,rome\n"
	expect(t, created(t, text, flags()), "use --header 1, or --header 2")
	expect(t, created(t, text, flags(func(c *config) { c.Header = 1 })),
		"_7 text, _3 text: ada|ulm;bo|rome;")
	expect(t, created(t, "name,b\nx,y\nname,b\n", flags()), "line 3: the header is repeated")
}

func TestFallbackToTextNamesValueAndFlag(t *testing.T) {
	for values, want := range map[string]string{
		"n/a 1.5 2":                   `"n/a" in line 2: if that means no value, use --null "n/a"`,
		"1.5 NA NA NA":                `"NA" in line 3: if that means no value, use --null "NA"`,
		"1.5 NaN 2":                   `to keep it, use --type "v=double precision"`,
		"1.5 ca.2 2":                  `"ca.2" in line 3`,
		"12345 01234 99999":           `to drop leading zeros, use --type "v=bigint"`,
		"5€ 6€":                       `"5€" in line 2: to load the numbers alone, use --unit "€"`,
		"2026-01-31 open 2026-02-01":  `use --type "v=date" --bad aside`,
		"2026-01-31T08:00Z 2026-2-01": "as in --zone UTC",
	} {
		text := "name,v\nx," + strings.ReplaceAll(values, " ", "\nx,") + "\n"
		expect(t, created(t, text, flags()), "name text, v text: ", want)
	}
	expect(t, created(t, "k,v\n1,5 €\n2,\"n/a\"\n", flags(func(c *config) {
		c.Unit, c.Null = []string{"€"}, []string{"n/a"}
	})), "k bigint, v bigint: 1|5;2|null;")
	expect(t, created(t, `{"v":1}`+"\n"+`{"v":"n/a"}`, flags(asJSON, func(c *config) {
		c.Null = []string{"n/a"}
	})), "v bigint: 1;null;")
	expect(t, created(t, `{"v":"1.5"}`, flags(asJSON)), "v text: 1.5;", `--type "v=numeric"`)
}

func TestInferredTypes(t *testing.T) {
	for text, want := range map[string]string{
		"v\n1.6E+00\n7.9e-1\n.5\n":    "v numeric: 1.6;0.79;0.5;",
		"v\n9223372036854775807\n":    "v bigint: 9223372036854775807;",
		"v\n9223372036854775808\n":    "v numeric: 9223372036854775808;",
		"v\n1e-50\n2\n":               "v double precision: 1e-50;2; -- v is double precision",
		"v\n31 Jan 2026\n1-Feb-2026":  "v date: 2026-01-31;2026-02-01;",
		"v\n1.2.3\n1.2.4\n":           "v text: 1.2.3;1.2.4;",
		"v\n+4930123456\n+4930123457": "v text: +4930123456;+4930123457;",
	} {
		expect(t, created(t, text, flags()), want)
	}
	expect(t, created(t, "a,b,c\nx,2026-01-31 08:00Z,1\n",
		flags(typed("a=varchar(3)", "b=timestamptz(3)", "c=double precision"))),
		"a character varying(3), b timestamp(3)tz, c double precision: x|2026-01-31 08:00:00+00|1;")
	expect(t, created(t, `{"v":1.15E+01}`+"\n"+`{"v":12}`, flags(asJSON)), "v numeric: 11.5;12;")
}

func TestInferredTypeDoesNotRoundALaterFile(t *testing.T) {
	columns, _, _ := strings.Cut(created(t, "fee\n2.5\n", flags()), ":")
	expect(t, loaded(t, columns, "fee\n2.75\n0.04\n123456789012.000001\n", flags()),
		"2.75;0.04;123456789012.000001;")
}

func TestCreateWithZoneMakesTimestamptz(t *testing.T) {
	zone := flags(func(c *config) { c.Zone = "America/New_York" })
	expect(t, created(t, "at,day\n2026-07-01 12:00,2026-07-01\n2026-07-01 12:00Z,\n", zone),
		"at timestamptz, day date: 2026-07-01 16:00:00+00|2026-07-01;2026-07-01 12:00:00+00|null;")
	for _, name := range []string{"plain.xlsx", "plain.parquet"} {
		expect(t, created(t, sample(name), zone), "at timestamptz, ", ": 2026-01-31 13:00:00+00|")
	}
}

func TestRoundedValuesAreBadRows(t *testing.T) {
	utc := func(c *config) { c.Zone = "UTC" }
	for _, c := range []struct{ column, fits, rounded string }{
		{"numeric(8,1)", "2.50", "2.75"},
		{"numeric(8,1)", "25e-1", "4e-2"},
		{"numeric(40,38)", "1e-38", "1e-50"},
		{"real", "0.1000000", "16777217"},
		{"double precision", "0.10000000000000001", "9007199254740993"},
		{"date", "2026-01-31 00:00:00", "2026-01-31 08:00"},
		{"time without time zone", "08:00:00.123456", "2026-01-31 08:00:00"},
		{"timestamp without time zone", "2026-01-31 08:00:00.1234560", "2026-01-31 08:00:00.1234567"},
		{"timestamp(0) without time zone", "2026-01-31 08:00:00.0Z", "2026-01-31 08:00:00.5Z"},
		{"timestamp(3) with time zone", "2026-01-31 08:00:00.123", "2026-01-31 08:00:00.1234"},
		{"interval(0)", "1 second", "1.5 seconds"},
		{"numeric(8,1)[]", "{2.5}", "{2.75}"},
	} {
		for _, got := range []string{
			loaded(t, "v "+c.column, "v\n"+c.fits+"\n"+c.rounded+"\n", flags(utc)),
			loaded(t, "v "+c.column, fmt.Sprintf("\n{\"v\":%q}\n{\"v\":%q}\n", c.fits, c.rounded),
				flags(utc, asJSON)),
		} {
			expect(t, got, fmt.Sprintf("a row is bad: line 3, column v: %q would be rounded", c.rounded))
		}
	}
	expect(t, loaded(t, "v numeric(8,1)[]", `{"v":[1,2.75]}`, flags(utc, asJSON)), "rounded to 2.8")
	expect(t, loaded(t, "v integer", "v\n12.0\n", flags()), "12;")
	expect(t, loaded(t, "v integer", `{"v":1.2e1}`, flags(asJSON)), "12;")
	expect(t, loaded(t, "v character varying(2)", "v\nabc\n", flags()), "column v: value too long")
	for _, v := range []string{"2.5", "1.000"} {
		expect(t, loaded(t, "v integer", "v\n"+v+"\n", flags()), "a row is bad")
	}
}

func TestJSONArrayOfObjectsLoads(t *testing.T) {
	const want = `a bigint, b text, c jsonb: 1|x, "]  y\|[1, {"d": 2}];2|null|null;`
	text := "\ufeff [\r\n {\n  \"a\": 1,\n  \"b\": \"x, \\\"]  y\\\\\",\n" +
		"\"c\":[1,{\"d\":2}]} ,{\"a\":2}\n]\n"
	expect(t, created(t, text, flags(asJSON)), want)
	expect(t, created(t, zipped(text), flags(asJSON)), want)
	for text, want := range map[string]string{
		`[{"a":1},{"a":2}`:    "no closing bracket",
		`[{"a":1}] {"a":2}`:   "text follows the JSON array",
		`[{"a":1,"a":2}]`:     "two members with this name",
		`[{"a":1},3]`:         "row 2: ",
		`[{"a":1 2}]`:         "row 1: ",
		`[{"a":1} {"a":2}]`:   "row 1: ",
		`[{"a":1},{"a":"x"}]`: "row 2, column a",
	} {
		expect(t, loaded(t, "a bigint", text, flags(asJSON)), want)
	}
}

// endlessArray is a file with a JSON array that never ends.
type endlessArray struct{}

func (endlessArray) ReadAt(p []byte, at int64) (int, error) {
	const element = `{"a":1},`
	if at > 1<<30 {
		return 0, io.ErrNoProgress
	}
	for i := range p {
		if p[i] = '['; at+int64(i) > 0 {
			p[i] = element[(at+int64(i)-1)%int64(len(element))]
		}
	}
	return len(p), nil
}

func TestJSONArrayIsStreamed(t *testing.T) {
	s := schemaOf(t, "a bigint")
	f, err := load.OpenFile(endlessArray{}, s, config{JSON: true, Checked: detect.MaxLine})
	if err != nil {
		t.Fatal(err)
	}
	if n, err := f.Skip(100_000); n != 100_000 || err != nil {
		t.Error(n, err)
	}
}
