package load_test

import (
	"bytes"
	"math"
	"strings"
	"testing"

	"github.com/parquet-go/parquet-go"

	"weir/client/load"
)

func TestQuotesInsideFieldsLoad(t *testing.T) {
	expect(t, created(t, "item;code;kwh\npipe 1/2\" brass;=\"0541\";0,25\n", flags()),
		`item text, code text, kwh numeric: pipe 1/2" brass|0541|0.25;`)
}

func withoutHeader(ignore ...string) config {
	return flags(func(c *config) { c.NoHeader, c.Ignore = true, ignore })
}

func TestFileWithoutHeaderLoadsByPosition(t *testing.T) {
	const columns, text = "day date, wh numeric", "2026-01-20;0,5\n2026-01-21;12\n"
	const want = "2026-01-20|0.5;2026-01-21|12;"
	expect(t, loaded(t, columns, text, flags()), "use --header 0")
	expect(t, created(t, text, flags()), "--header 0")
	expect(t, loaded(t, columns, "2026-01-20;0,5\n", withoutHeader()), "use --separator")
	semicolons := withoutHeader()
	semicolons.Separator = ";"
	expect(t, loaded(t, columns, text, semicolons), want)
	expect(t, created(t, text, semicolons), "column_1 date, column_2 numeric: "+want)
	expect(t, loaded(t, "a text, b numeric, c numeric", "x;0,5;1\n", withoutHeader()), "x|0.5|1;")
	expect(t, loaded(t, "v numeric", "0,25\n1,5\n", withoutHeader()), "0.25;1.5;")
	expect(t, loaded(t, "a text, b text", "x,y,z\n", withoutHeader()), "have 3 fields", "column_3")
	expect(t, loaded(t, "a text, b text", "x,y,z\n", withoutHeader("column_2")), "x|z;")
	expect(t, loaded(t, "a text, b text, c text", "x,y\n", withoutHeader("a")), "null|x|y;")
	expect(t, created(t, "x,y,z\n", withoutHeader("column_2")), "column_1 text, column_3 text: x|z;")
	sheet := withoutHeader()
	sheet.SkipFirst = 1
	expect(t, loaded(t, usage+", note text", sample("plain.xlsx"), sheet),
		strings.ReplaceAll(usageRows, ";", "|null;"))
}

func TestBadRowsOfAFileWithoutHeaderGetOne(t *testing.T) {
	c, got := withoutHeader("column_2"), ""
	c.OnBadRow = func(row load.BadRow) error {
		got = row.Header
		return nil
	}
	loaded(t, "a bigint, b,c bigint", "1,x,2\nx,x,x\n", c)
	if got != `a,column_2,"b,c",cause` {
		t.Error(got)
	}
}

func TestBlankNumbersAreNull(t *testing.T) {
	const text = "name,v\n  ,   \nb, 12\nc, n/a \n"
	null := flags(func(c *config) { c.Null = []string{"n/a"} })
	expect(t, created(t, text, null), "name text, v bigint:   |null;b|12;c|null;")
	expect(t, loaded(t, "name text, v bigint not null", text, null), "line 2, column v: an empty")
	expect(t, created(t, `[{"v":""},{"v":1}]`, flags(asJSON)), "v bigint: null;1;")
}

func TestInfiniteDatesLoad(t *testing.T) {
	expect(t, created(t, "day,at\n2026-01-31,-infinity\ninfinity,2026-01-31 08:00Z\n", flags()),
		"day date, at timestamptz: 2026-01-31|-infinity;infinity|2026-01-31 08:00:00+00;")
	expect(t, loaded(t, "a date[], b date[], c timestamp without time zone",
		`{"a":["infinity"],"b":"{-infinity}","c":"infinity"}`, flags(asJSON)),
		"{infinity}|{-infinity}|infinity;")
	type row struct {
		Day int32 `parquet:"day,date"`
		At  int64 `parquet:"at,timestamp(microsecond)"`
	}
	var file bytes.Buffer
	if err := parquet.Write(&file, []row{{-math.MaxInt32, math.MaxInt64}}); err != nil {
		t.Fatal(err)
	}
	expect(t, created(t, file.String(), flags()), "day date, at timestamptz: -infinity|infinity;")
}

func TestHintsDoNotDamageData(t *testing.T) {
	for _, values := range [][]string{
		{"0", "false", "0"},
		{"1", "#1042", "2"},
		{"1", "Infinity ", "2"},
		{"arn:aws:ec2:eu:instance/i-1", "arn:aws:ec2:eu:instance/i-2"},
		{"Room 12", "Room 13"},
		{"Zähler1", "Zähler2"},
		{"12_a", "13_a"},
	} {
		text := "n,v\n1," + strings.Join(values, "\n1,") + "\n"
		got := created(t, text, flags()) + loaded(t, "n bigint, v bigint", text, flags())
		if strings.Contains(got, "--null") || strings.Contains(got, "--unit") {
			t.Error(got)
		}
	}
	for text, hint := range map[string]string{
		"  n/a ": `--null "n/a", which applies to all columns`, "#DIV/0!": `--null "#DIV/0!"`,
		"EUR 5": `--unit "EUR"`, "US$5": `--unit "US$"`, "5 kWh": `--unit "kWh"`, "5m³": `--unit "m³"`,
	} {
		expect(t, loaded(t, "v numeric", "v\n"+text+"\n", flags()), hint)
	}
}
