package bind_test

import (
	"errors"
	"os"
	"regexp"
	"strings"
	"testing"

	"weir/protocol"
	"weir/stream/engine"
	"weir/stream/regex"
	"weir/stream/sql"
	"weir/stream/streamtest/machine"
	"weir/stream/value"
)

// evalInBerlin returns the text of an expression's value in quotes, or NULL.
func evalInBerlin(t *testing.T, expression string) (string, error) {
	t.Helper()
	m := machine.New(engine.Limits{})
	q, err := sql.Query("SET STATEMENT TimeZone = 'Europe/Berlin' FOR SELECT CAST("+expression+
		" AS STRING)", m.Cat, sql.Options{})
	if err != nil {
		return "", err
	}
	rows, failed := m.Oracle(q.Plan)
	switch {
	case failed > 0:
		return "", errors.New("the expression raised an error")
	case rows[0][0].IsNull():
		return "NULL", nil
	}
	return "'" + value.Format(rows[0][0]) + "'", nil
}

// flinkFaults are the right results where Flink 2.2 contradicts its own documentation.
var flinkFaults = map[string]string{
	// Flink takes a week for an hour, and a quarter for a month.
	"(TIMESTAMP '2024-01-31 10:00:00' + INTERVAL '5' WEEK)":    "'2024-03-06 10:00:00'",
	"(TIMESTAMP '2024-01-31 10:00:00' + INTERVAL '5' WEEKS)":   "'2024-03-06 10:00:00'",
	"(TIMESTAMP '2024-01-31 10:00:00' + INTERVAL '5' QUARTER)": "'2025-04-30 10:00:00'",
	// On a day with a change of the clocks, Flink misses midnight by an hour.
	"FLOOR(TO_TIMESTAMP_LTZ(1711879200, 0) TO DAY)": "'2024-03-31 00:00:00'",
	"CEIL(TO_TIMESTAMP_LTZ(1711843200, 0) TO DAY)":  "'2024-04-01 00:00:00'",
	// Before 1970, Flink takes the next day and a negative time.
	"WEEK(TIMESTAMP '1969-07-20 20:17:40.999')":       "'29'",
	"DAYOFYEAR(TIMESTAMP '1969-07-20 20:17:40.999')":  "'201'",
	"DAYOFMONTH(TIMESTAMP '1969-07-20 20:17:40.999')": "'20'",
	"DAYOFWEEK(TIMESTAMP '1969-07-20 20:17:40.999')":  "'1'",
	"HOUR(TIMESTAMP '1969-07-20 20:17:40.999')":       "'20'",
	"MINUTE(TIMESTAMP '1969-07-20 20:17:40.999')":     "'17'",
	"SECOND(TIMESTAMP '1969-07-20 20:17:40.999')":     "'40'",
}

// The results in the file are Flink's. To add an expression, append it and run
// scripts/compare-flink --record stream/sql/bind/testdata/flink/functions.tsv.
func TestFunctionsAgreeWithFlink(t *testing.T) {
	file, err := os.ReadFile("testdata/flink/functions.tsv")
	if err != nil {
		t.Fatal(err)
	}
	// Flink pads the fraction of a timestamp and omits the offset.
	timestamp := regexp.MustCompile(`^('[-\d]{10} [:\d]{8})(?:(\.\d*[1-9])0*|\.0+)?(?:\+\d\d)?'$`)
	normal := func(s string) string {
		s = strings.NewReplacer("TRUE", "true", "FALSE", "false").Replace(s)
		return timestamp.ReplaceAllString(s, "$1$2'")
	}
	for line := range strings.Lines(string(file)) {
		expression, want, _ := strings.Cut(strings.TrimSuffix(line, "\n"), "\t")
		if right, ok := flinkFaults[expression]; ok {
			want = right
		}
		if got, err := evalInBerlin(t, expression); err != nil || normal(got) != normal(want) {
			t.Errorf("%s = %s, %v; want %s", expression, got, err, want)
		}
	}
}

func TestFlinkFunctionsRefuseWhatTheyCannotMatch(t *testing.T) {
	pattern := func(n int) string { return "REGEXP_EXTRACT('a', '" + strings.Repeat("a", n) + "')" }
	if _, err := evalInBerlin(t, pattern(regex.MaxPattern)); err != nil {
		t.Error(err)
	}
	for _, c := range [][2]string{
		{"DATE_FORMAT(TIMESTAMP '2024-01-01', 'YYYY-ww')", `"YYYY" in a date pattern`},
		{"DATE_FORMAT(TIMESTAMP '2024-01-01', 'HH''mm')", "unterminated"},
		{"DATE_FORMAT(TIMESTAMP 'infinity', 'yyyy')", "raised"},
		{"DATE_FORMAT(1, 'yyyy')", "needs a timestamp"},
		{"UNIX_TIMESTAMP('24', 'yy')", `"yy" in a date pattern`},
		{"UNIX_TIMESTAMP('2024-02-30 00:00:00')", "raised"},
		{"UNIX_TIMESTAMP('2024-02-03 00:00:00 x')", "raised"},
		{"TO_TIMESTAMP_LTZ(9223372036854775807, 0)", "raised"},
		{"TIMESTAMPDIFF(SECOND, DATE '1900-01-01', DATE '2000-01-01')", "raised"},
		{"TIMESTAMPADD(FORTNIGHT, 1, DATE '2000-01-01')", "time unit"},
		{"REGEXP_EXTRACT('a', '(?=(a))')", "capturing group within a lookaround"},
		{"REGEXP_EXTRACT('a', '(?<=b+)a')", "within a lookbehind"},
		{"REGEXP_EXTRACT('a', '(?>a)')", "atomic group"},
		{`REGEXP_EXTRACT('a', '(a)\1')`, `\1`},
		{"REGEXP_EXTRACT('a', '(a*)*')", "empty string"},
		{"REGEXP_EXTRACT('a', '[a')", "invalid regular expression"},
		{"REGEXP_EXTRACT('a', '(a{200}){200}')", "instructions"},
		{pattern(regex.MaxPattern + 1), "at most 1024 bytes"},
		{"REGEXP_EXTRACT(repeat('a', 10000), '[ab]{900}c')", "raised"},
	} {
		if got, err := evalInBerlin(t, c[0]); err == nil || !strings.Contains(err.Error(), c[1]) {
			t.Errorf("%.80s = %s, %v; want %s", c[0], got, err, c[1])
		}
	}
}

// The codes are those that the releases with protocol versions 1 and 2 return.
func TestFrozenVersionsRejectFlinkSQL(t *testing.T) {
	const hop = "(ts, INTERVAL '1' SECOND, INTERVAL '2' SECOND)"
	cat := newCatalog(t)
	if _, err := run(cat, "CREATE TABLE appended (a int) APPEND ONLY", sql.Options{}); err != nil {
		t.Fatal(err)
	}
	for _, c := range [][2]string{
		{"CREATE TABLE s (t timestamp, WATERMARK FOR t AS t)", "42P16"},
		{"CREATE STREAM s (a tinyint)", "42704"},
		{"CREATE STREAM s (a unknown GENERATED ALWAYS AS (1) STORED)", "42704"},
		{"DROP TABLE appended", "42809"},
		{"SELECT ifnull(1, 2)", "42883"},
		{"SELECT date_format(ts, 'yyyy') FROM bids", "42883"},
		{"SELECT to_timestamp(who) FROM clicks", "42883"},
		{"SELECT timestampdiff(second, ts, ts) FROM bids", "42703"},
		{"SELECT 1 FROM bids GROUP BY hop" + hop, "42809"},
		{"SELECT hop_start" + hop + " FROM bids", "0A000"},
		{"SELECT window_time FROM tumble(bids, ts, INTERVAL '1' SECOND)", "42703"},
	} {
		for _, o := range []sql.Options{{Rules: protocol.For(1)}, {Rules: protocol.For(2)}} {
			raws, err := sql.ParseAs(c[0], o)
			if err == nil {
				_, err = sql.Bind(raws[0], cat, o)
			}
			if e, ok := errors.AsType[*sql.Error](err); !ok || e.SQLState != c[1] {
				t.Errorf("%s: %v, want %s", c[0], err, c[1])
			}
		}
	}
}
