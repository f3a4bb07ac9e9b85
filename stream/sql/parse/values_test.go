package parse

import (
	"strings"
	"testing"
)

func TestOutlinesCutOnlyPlainListsOfRows(t *testing.T) {
	for text, want := range map[string]string{
		"INSERT INTO t (a, b) VALUES (1, ');'), (2, ARRAY[1, 2]) /* , */, (3, f(1, 2));": "" +
			"(1, ');')|(2, ARRAY[1, 2])|(3, f(1, 2))",
		"; SELECT 1;; insert into t values (1),(2) ":           "SELECT 1|(1)|(2)",
		"INSERT INTO t VALUES (1), (2) RETURNING a":            "",
		"INSERT INTO t VALUES (1), (2) ON CONFLICT DO NOTHING": "",
		"INSERT INTO t VALUES (1), (2, 3)":                     "",
		"INSERT INTO t VALUES (1), ($1)":                       "",
		"INSERT INTO t VALUES (1), ((SELECT max(a) FROM t))":   "",
		"INSERT INTO t VALUES (1), (2),":                       "",
		"INSERT INTO t SELECT 1 UNION VALUES (1), (2)":         "",
		"INSERT INTO t (VALUES (1)) UNION VALUES (1), (2)":     "",
		"INSERT INTO t DEFAULT VALUES":                         "",
		"WITH w AS (VALUES (1)) INSERT INTO t VALUES (1), (2)": "",
	} {
		outlines, ok := Outlines(text, 1)
		var got []string
		for _, o := range outlines {
			if o.Rows == nil {
				o.Rows = []Span{o.Span}
			}
			for _, r := range o.Rows {
				got = append(got, text[r.Start:r.End])
			}
		}
		if want == "" {
			want = text
		}
		if !ok || strings.Join(got, "|") != want {
			t.Errorf("%s: %q, %v", text, got, ok)
		}
	}
}
