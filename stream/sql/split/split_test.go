package split

import (
	"errors"
	"flag"
	"fmt"
	"os"
	"strings"
	"testing"

	"weir/stream/value"
)

var rewrite = flag.Bool("rewrite", false, "rewrite the golden files")

func TestShop(t *testing.T) {
	text, err := os.ReadFile("testdata/shop.sql")
	must(t, err)
	res, err := Split("\ufeff"+strings.ReplaceAll(string(text), "\n", "\r\n"), Options{
		By: "region", Parts: []string{"north", "South"}, Collect: []string{"by_region"}, WaitSeconds: 20,
	})
	must(t, err)
	got := ""
	for _, o := range res.Objects {
		got += fmt.Sprintln("--", o.Line, o.Name, o.Placement, o.Notes)
	}
	got += "\n-- part\n" + Script(res.Part) + "\n-- parent\n" + Script(res.Parent)
	if got = strings.ReplaceAll(got, "\r", ""); *rewrite {
		must(t, os.WriteFile("testdata/shop.golden", []byte(got), 0o644))
	}
	want, err := os.ReadFile("testdata/shop.golden")
	if must(t, err); got != string(want) {
		t.Errorf("the output differs from shop.golden:\n%s", got)
	}
}

func TestRefusalsGiveTheReason(t *testing.T) {
	for _, c := range [][2]string{
		{"SELECT avg(f) FROM s", "cast the argument"},
		{"SELECT stddev(y) FROM s", "38 digits"},
		{"SELECT g, string_agg(g, ',') FROM s GROUP BY g", "string_agg cannot be combined"},
		{"SELECT count(*) FROM s JOIN o ON x = z", "rows of different parts"},
		{"SELECT z FROM r LEFT JOIN t ON x = z", "reference table"},
		{"SELECT x FROM t UNION ALL SELECT 1", "every part would repeat"},
		{"SELECT x FROM t WHERE x > (SELECT avg(x) FROM t)", "collect that view"},
		{"SELECT lag(x) OVER (ORDER BY ts) FROM s", "a window function"},
		{"SELECT x FROM t LIMIT 3", "ORDER BY"},
		{"SELECT max(weir_offset) FROM s", "weir_offset"},
		{"SELECT array_agg(n) FROM (SELECT count(*) n FROM t GROUP BY g) q", "implicit order"},
		{"SELECT ts::date, count(*) FROM s GROUP BY 1 EMIT ON WINDOW CLOSE", "window_end"},
		{"SELECT sum(f) FROM s; CREATE VIEW w AS SELECT * FROM v", "it reads v"},
		{"CREATE TABLE u (id int PRIMARY KEY, k int)", "unique only within each part"},
		{"CREATE UNIQUE INDEX ON t (x)", "unique only within each part"},
		{"CREATE TABLE p (a int PRIMARY KEY); CREATE TABLE u (k int REFERENCES p)", "foreign key"},
		{"CREATE TABLE u (k text)", "one type"},
		{"CREATE TABLE IF NOT EXISTS o (k int)", "defined twice"},
		{"INSERT INTO o VALUES (1, 2)", "routes by key"},
		{"DROP TABLE o", "not split"},
	} {
		if strings.HasPrefix(c[0], "SELECT") {
			c[0] = "CREATE MATERIALIZED VIEW v AS " + c[0]
		}
		res, err := Split(schema+c[0], Options{By: "k", Parts: []string{"a"}})
		if !errors.Is(err, ErrRefused) || !strings.Contains(err.Error(), c[1]) || res.Part != nil {
			t.Errorf("%s: %v, want %q", c[0], err, c[1])
		}
	}
}

func TestInvalidInput(t *testing.T) {
	var many []string
	for i := range MaxParts + 1 {
		many = append(many, fmt.Sprint("p", i))
	}
	valid := Options{By: "k", Parts: many[:MaxParts]}
	for _, c := range []struct {
		text string
		o    Options
		want string
	}{
		{schema, valid, "<nil>"},
		{schema, Options{By: "k", Parts: many}, "1 to 1024"},
		{schema, Options{By: "k", Parts: []string{"a", "a"}}, "two networks"},
		{schema, Options{By: "k", Parts: many[:1], Collect: []string{"v"}}, `no view "v"`},
		{"-- nothing", valid, `a column "k"`},
		{"\xff\xfeC\x00", valid, "UTF-8"},
		{schema + "-- é\nCREATE VIEW v AS\nSELECT nope FROM t", valid, "line 10: "},
		{schema + "\nSELECT 'open", valid, "line 9: "},
	} {
		if _, err := Split(c.text, c.o); !strings.Contains(fmt.Sprint(err), c.want) {
			t.Errorf("%v, want %q", err, c.want)
		}
	}
}

func TestPartsAreCountedAndWideSumsAreExact(t *testing.T) {
	res, err := Split("CREATE TABLE t (k int, u numeric);"+
		"CREATE MATERIALIZED VIEW v AS SELECT sum(u) FROM t", Options{By: "k", Parts: []string{"a", "b"}})
	must(t, err)
	a, b, parent := start(t, "a", res.Part...), start(t, "b", res.Part...), start(t, "", res.Parent...)
	check := func(parts int64, sources ...*engineNetwork) {
		t.Helper()
		parent.pull(sources...)
		if parent.View("v")[0].Vals[1].I != parts || len(parent.View("v_errors")) > 0 {
			t.Errorf("want %d parts and no errors: %s", parts, parent.rows("v", 2))
		}
	}
	check(0)
	check(1, a)
	check(2, a, b)
	rows := multiset{}
	for _, text := range []string{"1e30", "1e-20"} {
		d, _ := value.ParseDecimal(text)
		rows.add([]value.Datum{{}, value.NewDecimal(d)}, 1)
	}
	a.write("t", rows, 0)
	check(2, a, b)
	want := "1" + strings.Repeat("0", 30) + "." + strings.Repeat("0", 19) + "1"
	if got := parent.rows("v", 2); !strings.Contains(got, want) {
		t.Errorf("got %s, want %s", got, want)
	}
}
