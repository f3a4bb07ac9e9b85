package load_test

import (
	"context"
	"fmt"
	"os"
	"strings"
	"testing"
	"time"

	"weir/client/detect"
)

func TestPointThatMaySeparateThousandsIsNotGuessed(t *testing.T) {
	const columns = "k text, v numeric"
	for text, want := range map[string]string{
		"k;v\na;1.234\nb;980\n":     `"1.234" is 1.234 or 1234: use --decimal .`,
		"k\tv\n31.01.2026\t-1.234":  "use --decimal .",
		"k;v\na;1.234\nb;0.25\n":    "a|1.234;b|0.25;",
		"k;v\na;0.250\nb;1.234\n":   "a|0.250;b|1.234;",
		"k;v\na;1.234\nb;0,25\n":    "a|1234;b|0.25;",
		"k;v\na;1.234\nb;1.000.000": "a|1234;b|1000000;",
		"k,v\na,1.234\n":            "a|1.234;",
	} {
		expect(t, loaded(t, columns, text, flags()), want)
	}
	expect(t, created(t, "k;v\na;1.234\n", flags()), "use --decimal .")
	expect(t, loaded(t, "k text, v real", "k;v\na;1.234\n", flags()), "use --decimal .")
	expect(t, loaded(t, "k text, v bigint", "k;v\na;1.234\n", flags()), "use --decimal ,")
}

func TestRowAboveTheHeaderIsNotSkipped(t *testing.T) {
	const columns, text = "k text, v bigint", "a,1\nk,v\nb,2\n"
	expect(t, loaded(t, columns, text, flags()), "line 1 may be a row", "--header 2")
	expect(t, loaded(t, columns, text, flags(func(c *config) { c.Header = 2 })), "b|2;")
}

func TestOtherSheetsAreNotLeftOut(t *testing.T) {
	text := sample("sheets.xlsx")
	expect(t, created(t, text, flags()), `--sheet "January" or --sheet "February"`)
	expect(t, loaded(t, usage, text, flags(func(c *config) { c.Sheet = "January" })), usageRows)
}

// Each file is refused with the flag that leaves exactly its rows, with and without --create.
func TestLinesAroundTheRowsAreNotLoaded(t *testing.T) {
	const (
		columns, header = "meter text, day date, kwh numeric", "meter;day;kwh\n"
		rows            = "a;2026-01-01;1,5\nb;2026-01-02;2\nc;2026-01-03;4\n"
		want            = "a|2026-01-01|1.5;b|2026-01-02|2;c|2026-01-03|4;"
	)
	for _, c := range []struct {
		above, below string
		first, last  int
	}{
		{below: "all;2026-01-01;7,5\n", last: 1},
		{below: ";;7,5\n;;\n\n", last: 2},
		{below: "Total:;;8\n", last: 1},
		{below: "Values may be estimated;;\nSource: grid;;\n", last: 2},
		{below: ";;7,5\nValues may be estimated;;\n", last: 2},
		{below: ";;7,5\n\nValues may be estimated\n", last: 2},
		{below: "Note;see terms;\nNote;no warranty;\nBy;;us\nEnd of file;;\n", last: 4},
		{above: "id;date;energy\nname;dd.MM.yyyy;kWh\n", first: 2},
		{above: "id;date;energy\n", below: "x;the end;\n", first: 1, last: 1},
	} {
		for _, lineEnd := range []string{"\n", "\r"} {
			text := strings.ReplaceAll(header+c.above+rows+c.below, "\n", lineEnd)
			for _, got := range []string{created(t, text, flags()), loaded(t, columns, text, flags())} {
				if c.first > 0 {
					expect(t, got, fmt.Sprint("use --skip-first ", c.first))
				}
				if c.last > 0 {
					expect(t, got, fmt.Sprint("use --skip-last ", c.last))
				}
			}
			skip := config{SkipFirst: c.first, SkipLast: c.last}
			expect(t, created(t, text, skip), columns+": "+want)
		}
	}
	expect(t, created(t, "day;kwh\nSerial;2130012\nUnit;kWh\n2026-01-01;1\n2026-01-02;5\n", flags()),
		"use --skip-first 2")
	expect(t, created(t, "v\n1\n2\nx\n", flags(typed("v=text"))), "v text: 1;2;x;")
}

func TestMostForeignLines(t *testing.T) {
	for n, want := range map[int]string{
		detect.MaxAbove: "--skip-last", detect.MaxAbove + 1: "value text",
	} {
		expect(t, created(t, "value\n1\n2\n"+strings.Repeat("x\n", n), flags()), want)
	}
}

func TestTotalNeedsEvidence(t *testing.T) {
	for rows, isTotal := range map[string]bool{
		"a,1,\nb,2,\n,3,\n":                            false,
		"a,1,\nb,4,\nc,5,\n":                           false,
		"a,1,\nb,4,\n,5,\n":                            true,
		"a,5,\nb,0,\n,5,\n":                            false,
		"a,1,\nb,2,\nc,4,\nd,7,\n":                     true,
		"a,5,\nb,-5,\nc,5,\nd,5,\n":                    false,
		"a,1,9\nb,1,9\nc,1,9\nd,1,9\ne,4,9\n":          false,
		"a,1,9\nb,1,9\nc,1,9\nd,1,9\ne,1,9\nf,5,9\n":   true,
		"a,3000,\nb,3000,\nc,3990,\nd,10000,\n":        true,
		"a,3000,\nb,3000,\nc,3989,\nd,10000,\n":        false,
		"a,1,1\nAda King,,\nb,5,1\nc,2,1\nBo Berg,,\n": false,
	} {
		const columns = "k text, a bigint, b bigint"
		got := loaded(t, columns, "k,a,b\n"+rows, flags())
		if strings.Contains(got, "--skip") != isTotal {
			t.Errorf("%q: %s", rows, got)
		}
		if got := loaded(t, columns, "k,a,b\n"+rows, config{}); !strings.HasSuffix(got, ";") {
			t.Errorf("%q with --skip-last 0: %s", rows, got)
		}
	}
}

func TestTotalBeyondTheValidatedPartIsFound(t *testing.T) {
	text := "v\n" + strings.Repeat("1\n", 50_000) + "50000\n"
	expect(t, loaded(t, "v bigint", text, flags(func(c *config) { c.Checked = 1 })), "--skip-last 1")
}

func TestTotalOfAGrownFileIsFound(t *testing.T) {
	p := newFixture(t)
	p.exec("CREATE STREAM s (v int)")
	p.job.Writer.Relation = "s"
	p.write("a.csv", "v\n1\n5\n")
	if _, err := p.job.Run(t.Context(), "a.csv"); err != nil {
		t.Fatal(err)
	}
	p.add("a.csv", "2\n8\n")
	_, err := p.job.Run(t.Context(), "a.csv")
	expect(t, fmt.Sprint(err), "--skip-last 1")
}

func TestFollowLoadsAnUnterminatedLineOnlyOnRequest(t *testing.T) {
	p := newFixture(t)
	p.exec("CREATE STREAM s (v int)")
	p.job.Writer.Relation = "s"
	p.write("1.csv", "v\n1\n20")
	p.write("2.csv", "v\n300\n")
	long := time.Now().Add(-time.Hour)
	if err := os.Chtimes("1.csv", long, long); err != nil {
		t.Fatal(err)
	}
	follow := func(meanwhile func()) {
		ctx, stop := context.WithCancel(t.Context())
		ended := make(chan error)
		go func() {
			_, err := p.job.Follow(ctx, []string{"*.csv"})
			ended <- err
		}()
		meanwhile()
		stop()
		if err := <-ended; err != nil {
			t.Fatal(err)
		}
	}
	const sum = "SELECT coalesce(sum(v), 0)::text FROM s"
	follow(func() {
		p.rows(sum, "301")
		p.add("2.csv", "4000\n") // the poll that finds it has looked at 1.csv again
		p.rows(sum, "4301")
	})
	expect(t, p.out.String(), "1.csv: the last line is not loaded", "--finished")
	p.job.Complete = true
	follow(func() { p.rows(sum, "4321") })
}
