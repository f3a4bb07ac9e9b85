package load_test

import (
	"errors"
	"fmt"
	"strings"
	"testing"
	"unicode/utf16"

	"weir/client/detect"
	"weir/client/load"
)

// utf16le encodes text as Windows does for "Unicode".
func utf16le(text string) string {
	var b strings.Builder
	for _, u := range utf16.Encode([]rune("\ufeff" + text)) {
		b.Write([]byte{byte(u), byte(u >> 8)})
	}
	return b.String()
}

const (
	readingColumns = "at timestamp without time zone, meter text, kwh numeric(10,3)"
	readingRow     = "2026-01-31 00:00:00|m1|1.500;"
)

var openFileCases = []struct {
	name, columns, in string
	options           detect.Options
	want              string
}{
	{
		"years of two digits", readingColumns, "at,meter,kwh\n26/01/02,m1,1.5\n",
		detect.Options{},
		`line 2: "26/01/02" is 2002-01-26 00:00:00 or 2026-01-02 00:00:00: ` +
			"use --dates dmy for the first, --dates ymd for the second",
	},
	{
		"plain", readingColumns, "at,meter,kwh\n2026-01-31 00:00:00,m1,1.5\n",
		detect.Options{},
		readingRow,
	},
	{
		"byte-order mark", readingColumns, "\ufeffat,meter,kwh\n2026-01-31,m1,1.5\n",
		detect.Options{},
		readingRow,
	},
	{
		"quoted", readingColumns, "\ufeff\"at\",\"meter\",\"kwh\"\n\"2026-01-31\",\"m1\",\"1.5\"",
		detect.Options{},
		readingRow,
	},
	{
		"UTF-16", readingColumns, utf16le("at\tmeter\tkwh\r\n2026-01-31\tm1\t1.5\r\n"),
		detect.Options{},
		readingRow,
	},
	{
		"semicolons, decimal comma, dots in dates", readingColumns,
		"at;meter;kwh\n31.01.2026 00:00;m1;1,5\n",
		detect.Options{},
		readingRow,
	},
	{
		"header in other case and order", readingColumns, "kWh, Meter ,At\n1.5,m1,2026-01-31\n",
		detect.Options{},
		readingRow,
	},
	{
		"spaces behind separators", readingColumns, "at, meter, kwh\n2026-01-31, \"m1\", 1.5\n",
		detect.Options{},
		readingRow,
	},
	{
		"trailing separators", readingColumns, "at,meter,kwh,\n2026-01-31,m1,1.5,\n",
		detect.Options{},
		readingRow,
	},
	{
		"lines above the header", readingColumns, "Report 7,,\n,,\nat,meter,kwh\n2026-01-31,m1,1.5\n",
		detect.Options{},
		readingRow,
	},
	{
		"Excel's line", readingColumns, "sep=;\nat;meter;kwh\n2026-01-31;m1;1.5\n",
		detect.Options{},
		readingRow,
	},
	{
		"day first by a part above 12", readingColumns, "at,meter,kwh\n31/01/2026,m1,1.5\n",
		detect.Options{},
		readingRow,
	},
	{
		"dates of two readings", readingColumns, "at,meter,kwh\n03/04/2026,m1,1.5\n",
		detect.Options{},
		`line 2: "03/04/2026" is 2026-04-03 00:00:00 or 2026-03-04 00:00:00: ` +
			"use --dates dmy for the first, --dates mdy for the second",
	},
	{
		"dates settled by the flag", readingColumns, "at,meter,kwh\n03/04/2026,m1,1.5\n",
		detect.Options{Dates: "mdy"},
		"2026-03-04 00:00:00|m1|1.500;",
	},
	{
		"dates settled by a later line", readingColumns,
		"at,meter,kwh\n03/04/2026,m1,1\n13/04/2026,m1,2\n",
		detect.Options{},
		"2026-04-03 00:00:00|m1|1.000;2026-04-13 00:00:00|m1|2.000;",
	},
	{
		"numbers of two readings", readingColumns, "at;meter;kwh\n2026-01-31;m1;1,250\n",
		detect.Options{},
		`line 2: "1,250" is 1250.000 or 1.250: ` +
			"use --decimal . for the first, --decimal , for the second",
	},
	{
		"thousands points", readingColumns, "at;meter;kwh\n2026-01-31;m1;1.250\n2026-01-31;m1;1.250,5\n",
		detect.Options{},
		"2026-01-31 00:00:00|m1|1250.000;2026-01-31 00:00:00|m1|1250.500;",
	},
	{
		"a column that the relation lacks", readingColumns, "at,meter,kwh,note\n2026-01-31,m1,1.5,x\n",
		detect.Options{},
		"line 1: r has no column note; r has at, meter, kwh. " +
			`To skip unknown columns, use --ignore "note"`,
	},
	{
		"a column passed over", readingColumns, "at,meter,kwh,Note\n2026-01-31,m1,1.5,x\n",
		detect.Options{Ignore: []string{"note"}},
		readingRow,
	},
	{
		"Windows-1252", "v text", "v\nZ\xe4hler\n",
		detect.Options{},
		"line 2 is not UTF-8: if the file has another encoding, name it, as in " +
			"--encoding windows-1252; otherwise correct that line",
	},
	{
		"encoding by the flag", "v text", "v\nZ\xe4hler\n",
		detect.Options{Encoding: "windows-1252"},
		"Zähler;",
	},
	{
		"an offset into timestamp is kept as UTC", readingColumns,
		"at,meter,kwh\n2026-10-25T02:30:00+02:00,m1,1\n2026-10-25T02:30:00+01:00,m1,2\n",
		detect.Options{},
		"2026-10-25 00:30:00|m1|1.000;2026-10-25 01:30:00|m1|2.000;",
	},
	{
		"no zone for timestamptz", "at timestamp with time zone", "at\n2026-07-01 12:00\n",
		detect.Options{},
		`line 2: "2026-07-01 12:00" has no time zone, but the column needs one: ` +
			"use --zone, such as --zone Europe/Berlin or --zone UTC",
	},
	{
		"zone by the flag", "at timestamp with time zone", "at\n2026-07-01 12:00\n2026-12-01 12:00\n",
		detect.Options{Zone: "Europe/Berlin"},
		"2026-07-01 10:00:00+00;2026-12-01 11:00:00+00;",
	},
	{
		"the hour that is twice", "at timestamp with time zone", "at\n2026-10-25 02:30\n",
		detect.Options{Zone: "Europe/Berlin"},
		"nothing was sent, because a row is bad: line 2, column at: " +
			`"2026-10-25 02:30" occurs twice in Europe/Berlin: write it with its offset`,
	},
	{
		"the hour that is not", "at timestamp with time zone", "at\n2026-03-29 02:30\n",
		detect.Options{Zone: "Europe/Berlin"},
		"nothing was sent, because a row is bad: line 2, column at: " +
			`"2026-03-29 02:30" does not exist in Europe/Berlin: clocks go forward then`,
	},
	{
		"rows of separators", readingColumns, "at,meter,kwh\n,,\n2026-01-31,m1,1\n",
		detect.Options{},
		"nothing was sent, because a row is bad: line 2: the line has only separators: " +
			"use --empty-rows skip, or --empty-rows null to load a row of NULLs",
	},
	{
		"rows of separators below the table", readingColumns, "at,meter,kwh\n2026-01-31,m1,1.5\n,,\n,,\n",
		detect.Options{},
		readingRow,
	},
	{
		"rows of separators skipped", readingColumns, "at,meter,kwh\n,,\n",
		detect.Options{EmptyRows: "skip"},
		"",
	},
	{
		"rows of NULLs", readingColumns, "at,meter,kwh\n,,\n",
		detect.Options{EmptyRows: "null"},
		"null|null|null;",
	},
	{
		"texts for NULL", readingColumns, "at,meter,kwh\n2026-01-31,\"-\",-\n",
		detect.Options{Null: []string{"-"}},
		"2026-01-31 00:00:00|-|null;",
	},
	{
		"a spreadsheet's number of a day", readingColumns, "at,meter,kwh\n46023,m1,1\n",
		detect.Options{},
		"nothing was sent, because a row is bad: line 2, column at: " +
			`"46023" is a day number of a spreadsheet: save the column as dates`,
	},
	{
		"no header", readingColumns, "2026-01-31,m1,1\n",
		detect.Options{},
		"the file has no header with names of columns; r has at, meter, kwh. To fill them in this " +
			"order from a file without a header, use --header 0",
	},
	{
		"nothing", readingColumns, "",
		detect.Options{},
		"line 1: the file has no header with column names",
	},
	{
		"a flag of no meaning", readingColumns, "",
		detect.Options{Dates: "x"},
		`--dates must be dmy or mdy or ymd, not "x"`,
	},
}

// Files written by people, spreadsheets and other systems either produce the intended rows or are
// refused with the flag that resolves the ambiguity.
func TestOpenFile(t *testing.T) {
	for _, c := range openFileCases {
		t.Run(c.name, func(t *testing.T) {
			s := schemaOf(t, c.columns)
			f, err := load.OpenFile(strings.NewReader(c.in), s, load.FileConfig{Options: c.options})
			got := fmt.Sprint(err)
			if err == nil {
				if got, err = readAll(s, f); err != nil {
					t.Fatal(err)
				}
			}
			if got != c.want {
				t.Errorf("%s\nnot %s", got, c.want)
			}
		})
	}
}

func TestOpenJSONFile(t *testing.T) {
	s := schemaOf(t, "at timestamp without time zone, v text")
	in := "\ufeff{\"At\":\"31.01.2026 10:00\",\"V\":\"ä\",\"x\":1}\r\n"
	f, err := load.OpenFile(strings.NewReader(utf16le(in[3:])), s,
		load.FileConfig{JSON: true, Options: detect.Options{Ignore: []string{"X"}}})
	if err != nil {
		t.Fatal(err)
	}
	if got, err := readAll(s, f); got != "2026-01-31 10:00:00|ä;" || err != nil {
		t.Error(got, err)
	}
}

// A file with bad rows produces either no rows or only the valid ones.
func TestBadRows(t *testing.T) {
	s := schemaOf(t, "id bigint, name text")
	in := "id,name\n1,a\nx,b\n3\n4,d\n"
	_, err := load.OpenFile(strings.NewReader(in), s, load.FileConfig{})
	want := "nothing was sent, because 2 rows are bad:\n" +
		"  line 3, column id: invalid input syntax for type bigint: \"x\"\n" +
		"  line 4: wrong number of fields: got 1, expected 2"
	if fmt.Sprint(err) != want {
		t.Errorf("%v", err)
	}
	for _, checked := range []int64{0, 1} { // validate all rows up front, or only one chunk
		var aside []string
		f, err := load.OpenFile(strings.NewReader(in), s, load.FileConfig{
			Checked: checked,
			OnBadRow: func(row load.BadRow) error {
				aside = append(aside, row.Header+"/"+row.Text)
				return nil
			},
		})
		if err != nil {
			t.Fatal(err)
		}
		if got, err := readAll(s, f); got != "1|a;4|d;" || err != nil {
			t.Error(got, err)
		}
		want := `id,name,cause/3,"line 4: wrong number of fields: got 1, expected 2"`
		if len(aside) != 2 || aside[1] != want {
			t.Errorf("%q", aside)
		}
	}
}

func TestMaxListed(t *testing.T) {
	s := schemaOf(t, "id bigint")
	for n, more := range map[int]bool{load.MaxListed: false, load.MaxListed + 1: true} {
		_, err := load.OpenFile(strings.NewReader("id\n"+strings.Repeat("x\n", n)), s,
			load.FileConfig{})
		var bad *load.BadRows
		if !errors.As(err, &bad) || bad.Count != n || len(bad.Listed) != load.MaxListed ||
			strings.HasSuffix(err.Error(), "and 1 more") != more {
			t.Errorf("%d rows: %v", n, err)
		}
	}
}

// The validated prefix and the rest read as one file, also when a load resumes.
func TestCheckedThenStreamed(t *testing.T) {
	s := schemaOf(t, "id bigint")
	var text, want strings.Builder
	text.WriteString("id\n")
	for i := range 20_000 {
		fmt.Fprintf(&text, "%d\n", i)
		if i >= 12_345 {
			fmt.Fprintf(&want, "%d;", i)
		}
	}
	for _, checked := range []int64{0, 1000, 80_000} {
		f, err := load.OpenFile(strings.NewReader(text.String()), s,
			load.FileConfig{Checked: checked})
		if err != nil {
			t.Fatal(err)
		}
		if n, err := f.Skip(12_345); n != 12_345 || err != nil {
			t.Error(n, err)
		}
		if got, err := readAll(s, f); got != want.String() || err != nil {
			t.Errorf("%d bytes checked: %d bytes, %v", checked, len(got), err)
		}
	}
	// A bad row after the validated prefix is detected when it is read. Test both sides of the limit.
	in := text.String() + "x\n"
	for checked, early := range map[int64]bool{int64(len(in)): true, 1: false} {
		_, err := load.OpenFile(strings.NewReader(in), s, load.FileConfig{Checked: checked})
		if (err != nil) != early {
			t.Errorf("%d bytes checked: %v", checked, err)
		}
	}
}

func FuzzOpenFile(f *testing.F) {
	f.Add([]byte("at;id;price\n01.02.2026;1;1.234,5\n"), false)
	f.Add([]byte("{\"id\":\"1\",\"at\":\"03/04/2026\"}\n"), true)
	f.Add([]byte(utf16le("x\nid, name\n1, \"a\"\n,\n")), false)
	f.Fuzz(func(t *testing.T, in []byte, json bool) {
		s := schemaOf(t, readings)
		src, err := load.OpenFile(strings.NewReader(string(in)), s, load.FileConfig{JSON: json})
		if err != nil {
			return
		}
		if _, err := readAll(s, src); err != nil {
			t.Errorf("checked, and yet: %v", err)
		}
	})
}

func TestNotes(t *testing.T) {
	for in, want := range map[string]string{
		"at,meter,kwh\n2026-01-31,m1,1.5\n": "",
		utf16le("Report\nat;meter;kwh\n31/01/2026;m1;1,5\n"): "utf-16le, semicolons between " +
			"fields, the header is line 2, dates are dmy, decimal comma",
		"at,meter,kwh\n2026-01-31T10:00+02:00,m1,\"1,234.5\"\n": "commas between thousands, " +
			"times with an offset are converted to UTC",
	} {
		f, err := load.OpenFile(strings.NewReader(in), schemaOf(t, readingColumns),
			load.FileConfig{})
		if err != nil {
			t.Fatal(err)
		}
		if got := strings.Join(f.Notes(), ", "); got != want {
			t.Errorf("%q: %s, not %s", in, got, want)
		}
	}
}

// TestAllRefusalsAtOnce checks that one error names every flag that a bank export needs, and that
// the file loads with those flags.
func TestAllRefusalsAtOnce(t *testing.T) {
	s := schemaOf(t, "booked date, payee text, amount numeric(12,2)")
	text := windows("Booked;Payee;Amount;Currency\n01.02.26;Zähler & Co;1,250;EUR\n")
	_, err := load.OpenFile(strings.NewReader(text), s, load.FileConfig{})
	for _, flag := range []string{
		"4 things", "--encoding windows-1252", "--ignore \"Currency\"", "--dates dmy", "--decimal .",
	} {
		if !strings.Contains(fmt.Sprint(err), flag) {
			t.Errorf("%v\nlacks %s", err, flag)
		}
	}
	f, err := load.OpenFile(strings.NewReader(text), s, load.FileConfig{Options: detect.Options{
		Encoding: "windows-1252", Dates: "dmy", Decimal: ",", Ignore: []string{"currency"},
	}})
	if err != nil {
		t.Fatal(err)
	}
	if got, err := readAll(s, f); err != nil || got != "2026-02-01|Zähler & Co|1.25;" {
		t.Error(got, err)
	}
}
