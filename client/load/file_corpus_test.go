package load_test

import (
	"bytes"
	"compress/gzip"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"golang.org/x/text/encoding/charmap"

	"weir/client/detect"
	"weir/client/load"
)

// Columns of the corpus.
const (
	usage = "at timestamp without time zone, meter text, kwh numeric(10,3)"
	bank  = "booked date, payee text, amount numeric(12,2)"
)

// The rows that most files of the corpus have.
const (
	usageRows = "2026-01-31 08:00:00|m1|0.250;2026-01-31 08:05:00|m2|1234.500;"
	bankRows  = "2026-01-31|Zähler & Co|-1234.50;2026-02-01|Müller|12.00;"
)

func windows(text string) string {
	out, err := charmap.Windows1252.NewEncoder().String(text)
	if err != nil {
		panic(err)
	}
	return out
}

func zipped(text string) string {
	var b bytes.Buffer
	z := gzip.NewWriter(&b)
	if _, err := z.Write([]byte(text)); err != nil || z.Close() != nil {
		panic("gzip does not write to memory")
	}
	return b.String()
}

// sample reads a file that testdata/make.py makes.
func sample(name string) string {
	text, err := os.ReadFile(filepath.Join("testdata", name))
	if err != nil {
		panic(err)
	}
	return string(text)
}

// saved is a file as somebody has saved it. want are its rows; where it begins with -- it is the
// flag that settles what the file leaves open, or else a part of the message.
type saved struct {
	name, columns, text string
	options             detect.Options
	want                string
}

const germanBank = "Kontoauszug;;;\nIBAN;DE02 1203 0000 0000 2020 51;;\n;;;\n" +
	"Booked;Payee;Amount;Currency\n31.01.2026;Zähler & Co;-1.234,50;EUR\n01.02.2026;Müller;12,00;EUR\n"

var corpus = []saved{
	// Text as programs write it.
	{
		"plain", usage,
		"at,meter,kwh\n2026-01-31 08:00:00,m1,0.25\n2026-01-31 08:05:00,m2,1234.5\n",
		none, usageRows,
	},
	{
		"CR LF, all quoted", usage,
		"\"at\",\"meter\",\"kwh\"\r\n\"2026-01-31 08:00:00\",\"m1\",\"0.25\"\r\n\"2026-01-31 " +
			"08:05:00\",\"m2\",\"1234.5\"\r\n",
		none, usageRows,
	},
	{
		"old Mac", usage,
		"at,meter,kwh\r2026-01-31 08:00:00,m1,0.25\r2026-01-31 08:05:00,m2,1234.5",
		none, usageRows,
	},
	{
		"byte-order mark, no last line end", usage,
		"\ufeffat,meter,kwh\n2026-01-31 08:00:00,m1,0.25\n2026-01-31 08:05:00,m2,1234.5",
		none, usageRows,
	},
	{
		"ISO 8601 with T", usage,
		"at,meter,kwh\n2026-01-31T08:00:00,m1,0.25\n2026-01-31T08:05,m2,1234.5\n",
		none, usageRows,
	},
	{
		"offsets", usage,
		"at,meter,kwh\n2026-01-31T09:00:00+01:00,m1,0.25\n2026-01-31T08:05:00Z,m2,1234.5\n",
		none, usageRows,
	},
	{
		"tabs", usage,
		"at\tmeter\tkwh\n2026-01-31 08:00\tm1\t0.25\n2026-01-31 08:05\tm2\t1234.5\n",
		none, usageRows,
	},
	{
		"bars", usage,
		"at|meter|kwh\n2026-01-31 08:00|m1|0.25\n2026-01-31 08:05|m2|1234.5\n",
		none, usageRows,
	},
	{
		"spaces behind commas", usage,
		"at, meter, kwh\n2026-01-31 08:00, \"m1\", 0.25\n2026-01-31 08:05, \"m2\", 1234.5\n",
		none, usageRows,
	},
	{
		"gzip", usage,
		zipped("at,meter,kwh\n2026-01-31 08:00,m1,0.25\n2026-01-31 08:05,m2,1234.5\n"),
		none, usageRows,
	},
	{
		"quotes and lines in a field", "id bigint, note text",
		"id,note\n1,\"says \"\"no\"\",\nand goes\"\n2,\"\"\n3,\n",
		none, "1|says \"no\",\nand goes;2|;3|null;",
	},
	{"one column with an empty line", "v text", "v\na\n\nb\n", none, "a;null;b;"},
	{
		"other order and case", usage,
		"KWH,At,Meter\n0.25,2026-01-31 08:00,m1\n1234.5,2026-01-31 08:05,m2\n",
		none, usageRows,
	},
	// Excel in other languages.
	{
		"German Excel", usage,
		"At;Meter;kWh\r\n31.01.2026 08:00;m1;0,25\r\n31.01.2026 08:05;m2;1234,5\r\n",
		none, usageRows,
	},
	{
		"German Excel, thousands", usage,
		"At;Meter;kWh\n31.01.2026 08:00;m1;0,250\n31.01.2026 08:05;m2;1.234,500\n",
		none, usageRows,
	},
	{
		"French Excel", usage,
		"At;Meter;kWh\n31/01/2026 08:00;m1;0,25\n31/01/2026 08:05;m2;1\u202f234,5\n",
		none, usageRows,
	},
	{
		"Swiss Excel", usage,
		"At;Meter;kWh\n31.01.2026 08:00;m1;0.25\n31.01.2026 08:05;m2;1'234.50\n",
		none, usageRows,
	},
	{
		"American Excel", usage,
		"At,Meter,kWh\n1/31/2026 8:00,m1,0.25\n1/31/2026 8:05 AM,m2,\"1,234.5\"\n",
		none, usageRows,
	},
	{
		"Excel's first line", usage,
		"sep=;\r\nAt;Meter;kWh\r\n31.01.2026 08:00;m1;0,25\r\n31.01.2026 08:05;m2;1234,5\r\n",
		none, usageRows,
	},
	{
		"Unicode text of Excel", usage,
		utf16le("At\tMeter\tkWh\r\n31.01.2026 08:00\tm1\t0,25\r\n31.01.2026 08:05\tm2\t1234,5\r\n"),
		none, usageRows,
	},
	{
		"rows of separators below", "id bigint not null, name text",
		"id;name;\n1;a;\n;;\n;;\n",
		none, "1|a;",
	},
	{
		"columns without a name", usage,
		"At,Meter,kWh,,\n2026-01-31 08:00,m1,0.25,,\n2026-01-31 08:05,m2,1234.5,,\n",
		none, usageRows,
	},
	{
		"true and false of German Excel", "id bigint, paid boolean",
		"id;paid\n1;WAHR\n2;FALSCH\n",
		none, "1|t;2|f;",
	},
	{"a day number", usage, "at,meter,kwh\n46053.5,m1,1\n", none, "save the column as dates"},
	// Banks and bookkeeping.
	{"German bank", bank, germanBank, detect.Options{Ignore: []string{"currency"}}, bankRows},
	{"German bank, a column too many", bank, germanBank, none, "--ignore"},
	{
		"Windows-1252", bank,
		windows(germanBank),
		detect.Options{Ignore: []string{"currency"}},
		"--encoding windows-1252",
	},
	{
		"Windows-1252, said so", bank,
		windows(germanBank),
		detect.Options{Encoding: "windows-1252", Ignore: []string{"currency"}},
		bankRows,
	},
	{
		"minus behind, as SAP writes", bank,
		"booked;payee;amount\n31.01.2026;Zähler & Co;1.234,50-\n01.02.2026;Müller;12,00\n",
		none, bankRows,
	},
	{
		"minus as brackets", bank,
		"booked,payee,amount\n2026-01-31,Zähler & Co,\"(1,234.50)\"\n2026-02-01,Müller,12.00\n",
		none, bankRows,
	},
	{
		"a real minus sign", bank,
		"booked,payee,amount\n2026-01-31,Zähler & Co,\u22121234.50\n2026-02-01,Müller,+12.00\n",
		none, bankRows,
	},
	{
		"currency", bank,
		"booked;payee;amount\n31.01.2026;Zähler & Co;-1.234,50 €\n01.02.2026;Müller;12,00 €\n",
		none, "--unit \"€\"",
	},
	{
		"currency, said so", bank,
		"booked;payee;amount\n31.01.2026;Zähler & Co;-1.234,50 €\n01.02.2026;Müller;12,00 €\n",
		detect.Options{Unit: []string{"€"}},
		bankRows,
	},
	{
		"dollars in front", bank,
		"booked,payee,amount\n2026-01-31,Zähler & Co,\"-$1,234.50\"\n2026-02-01,Müller,$12.00\n",
		detect.Options{Unit: []string{"$"}},
		bankRows,
	},
	{"percentages", "share numeric(5,2)", "share\n25%\n", none, "--unit \"%\""},
	{
		"a total in words", bank,
		"booked;payee;amount\n31.01.2026;a;1,50\n01.02.2026;b;2,50\n;Summe;4,00\n",
		none, "--skip-last 1",
	},
	{
		"a total below, no date", "booked date not null, payee text, amount numeric(12,2)",
		"booked;payee;amount\n31.01.2026;a;1,50\n01.02.2026;b;2,50\nSumme;;4,00\n",
		none, "--skip-last 1",
	},
	{
		"years of two digits", bank,
		"booked;payee;amount\n31.01.26;Zähler & Co;-1234,50\n01.02.26;Müller;12,00\n",
		none, "--dates dmy",
	},
	// What leaves a question open.
	{"day or month first", usage, "at,meter,kwh\n03/04/2026 08:00,m1,1\n", none, "--dates dmy"},
	{"point or comma", usage, "at;meter;kwh\n2026-01-31;m1;1,250\n", none, "--decimal ."},
	{"no zone", "at timestamp with time zone", "at\n2026-01-31 08:00\n", none, "--zone"},
	{
		"the hour that comes twice", "at timestamp with time zone",
		"at\n2026-10-25 02:30\n",
		detect.Options{Zone: "Europe/Berlin"},
		"occurs twice",
	},
	{
		"words for nothing", usage,
		"at,meter,kwh\n2026-01-31 08:00,m1,0.25\n2026-01-31 08:05,m2,n/a\n",
		none, "line 3, column kwh",
	},
	{
		"words for nothing, said so", usage,
		"at,meter,kwh\n2026-01-31 08:00,m1,n/a\n",
		detect.Options{Null: []string{"n/a"}},
		"2026-01-31 08:00:00|m1|null;",
	},
	{
		"one broken line among 300", usage,
		"at,meter,kwh\n" +
			strings.Repeat("2026-01-31 08:00,m1,1\n", 150) +
			"2026-01-31\n" +
			strings.Repeat("2026-01-31 08:00,m1,1\n", 150),
		none, "line 152: wrong number of fields: got 1, expected 3",
	},
	{
		"a letter in row 30,002", "n bigint",
		"n\n" + strings.Repeat("1\n", 30_000) + "x\n1\n",
		none, "line 30002, column n",
	},
	{"a number too long for a spreadsheet", "code bigint", "code\n4,00123E+12\n", none, "column code"},
	{
		"one column with decimal commas", "kwh numeric(10,3)",
		"kWh\n0,25\n1234,5\n",
		none, "0.250;1234.500;",
	},
	{"no header", usage, "2026-01-31 08:00,m1,0.25\n", none, "no header"},
	{"a quote in the middle", "v text, w text", "v,w\n12\" pipe,1\n", none, "put the field in quotes"},
	// Workbooks.
	{"openpyxl", usage, sample("plain.xlsx"), none, usageRows},
	{
		"texts that cells share", usage,
		sample("shared.xlsx"),
		none, "2026-01-31 08:00:00|a & b|0.250;2026-01-31 00:00:00|two\r\nlines|null;",
	},
	{"title, empty rows, total", usage, sample("title.xlsx"), none, "--skip-last 1"},
	{"days from 1904", usage, sample("1904.xlsx"), none, usageRows},
	{"sheets, one hidden", usage, sample("sheets.xlsx"), none, usageRows},
	{
		"numbers and dates as text", usage,
		sample("text.xlsx"),
		none, "2026-01-31 08:00:00|007|0.250;2026-01-31 08:05:00|008|1234.500;",
	},
	{
		"formats", "code text, share numeric, day date, span interval, paid boolean, big numeric",
		sample("formats.xlsx"),
		none, "00123|0.25|2026-01-31|36:30:00|t|0.3;",
	},
	{
		"a formula without its value", usage,
		sample("formula.xlsx"),
		none, "row 3, column kwh: the formula has no stored value",
	},
	{"an error", usage, sample("error.xlsx"), none, "--null \"#N/A\""},
	{
		"merged texts", usage,
		sample("merged.xlsx"),
		none,
		"2026-01-31 08:00:00|m1|1.000;2026-01-31 08:05:00|m1|2.000;2026-01-31 08:05:00|m2|3.000;",
	},
	{"merged numbers", usage, sample("merged-number.xlsx"), none, "--null \"#MERGED\""},
	// Parquet.
	{
		"pyarrow", usage,
		sample("plain.parquet"),
		none, "2026-01-31 08:00:00|m1|0.250;2026-01-31 08:05:00|m2|null;",
	},
	{
		"pandas, in UTC", "at timestamp with time zone, meter text, kwh numeric(10,3)",
		sample("utc.parquet"),
		none, "2026-01-31 08:00:00+00|m1|0.250;2026-01-31 08:05:00+00||1234.500;",
	},
	{
		"times of Spark", usage,
		sample("spark.parquet"),
		none, "2026-01-31 08:00:00|m1|1.000;2026-01-31 08:05:00|m2|2.000;",
	},
	{
		"types",
		"id numeric, day date, clock time without time zone, on boolean, raw bytea, tags " +
			"text[], \"place.city\" text",
		sample("types.parquet"),
		none,
		"9223372036854775809|2026-01-31|08:05:01.00025|t|\\x00ff|{a,\"b\\\"c\",NULL}|Köln;" +
			"null|null|null|f|\\x|{}|null;",
	},
	{"one column with NULL", "v text", sample("empty.parquet"), none, "a;null;b;"},
	// What nobody here reads.
	{
		"old .xls", usage,
		"\xd0\xcf\x11\xe0\xa1\xb1\x1a\xe1" + strings.Repeat("\x00", 600),
		none, "old .xls workbook",
	},
	{
		"a password", usage,
		"\xd0\xcf\x11\xe0\xa1\xb1\x1a\xe1" +
			strings.Repeat("\x00", 600) +
			"E\x00n\x00c\x00r\x00y\x00p\x00t\x00e\x00d\x00P\x00a\x00c\x00k\x00a\x00g\x00e\x00",
		none, "has a password",
	},
	{
		"a web page named .xls", usage,
		"\r\n<html><body><table><tr><td>1</td></tr></table></body></html>",
		none, "web page or XML",
	},
}

var none detect.Options

// TestCorpus reads files as people save them: each has the rows that it means, or is refused with
// what settles it. None is misread.
func TestCorpus(t *testing.T) {
	for _, c := range corpus {
		t.Run(c.name, func(t *testing.T) {
			s := schemaOf(t, strings.ReplaceAll(c.columns, `"`, ""))
			f, err := load.OpenFile(strings.NewReader(c.text), s,
				load.FileConfig{Options: c.options, SkipLast: -1})
			got := fmt.Sprint(err)
			if err == nil {
				if got, err = readAll(s, f); err != nil {
					t.Fatal(err)
				}
			}
			if got != c.want && (strings.HasSuffix(c.want, ";") || !strings.Contains(got, c.want)) {
				t.Errorf("%s\nnot %s", got, c.want)
			}
		})
	}
	if len(corpus) < 60 {
		t.Errorf("the corpus has %d files", len(corpus))
	}
}
