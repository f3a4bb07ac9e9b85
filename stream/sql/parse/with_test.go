package parse

import "testing"

// TestWith checks that the expressions are inserted at the start of an existing WITH clause, or
// into a new one.
func TestWith(t *testing.T) {
	for _, c := range [][2]string{
		{"INSERT INTO a SELECT * FROM t", "WITH t AS (VALUES (1)) INSERT INTO a SELECT * FROM t"},
		{"with x as (select 1) select 1", "with t AS (VALUES (1)), x as (select 1) select 1"},
		{
			"WITH RECURSIVE x AS (SELECT 1) SELECT 1",
			"WITH RECURSIVE t AS (VALUES (1)), x AS (SELECT 1) SELECT 1",
		},
		{"(SELECT 1)", "(WITH t AS (VALUES (1)) SELECT 1)"},
		{
			`CREATE TABLE "select" AS (SELECT 1)`,
			`CREATE TABLE "select" AS (WITH t AS (VALUES (1)) SELECT 1)`,
		},
		{"TRUNCATE a", ""},
	} {
		if got, ok := With(c[0], "t AS (VALUES (1))"); got != c[1] || ok != (c[1] != "") {
			t.Errorf("%s: %q, %v", c[0], got, ok)
		}
	}
}
