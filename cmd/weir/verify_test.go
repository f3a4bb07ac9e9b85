package main

import (
	"bytes"
	"testing"

	"weir/client/api"
	"weir/client/verdict"
)

// The text output contains every field of a verdict, and nothing else.
func TestPrintVerdict(t *testing.T) {
	one := "1"
	for want, v := range map[string]*verdict.Verdict{
		`SELECT n FROM totals

 n
---
 1
(1 row, as of block 100)
2 rows that raised errors are in error relations, not in the answer
read through index i: CREATE INDEX
complete from: totals was made from offset 7 on

proven, relying on:
  - Trust root: a.
  - This holds.
`: {
			SQL: "SELECT n FROM totals",
			Answer: api.Result{
				Columns: []api.Column{{Name: "n", Type: "bigint"}}, Rows: [][]*string{{&one}}, Height: 100,
			},
			Errors: 2, Through: []string{"i: CREATE INDEX"},
			CompleteFrom: []string{"totals was made from offset 7 on"},
			ReliedOn:     []string{"Trust root: a.", "This holds."},
		},
		`The log has only grown.

proven, relying on:
  - Trust root: a.
`: {
			Consistency: []string{"The log has only grown."}, ReliedOn: []string{"Trust root: a."},
		},
	} {
		var out bytes.Buffer
		printVerdict(&shell{out: &out}, v)
		if out.String() != want {
			t.Errorf("%s\nwant\n%s", out.String(), want)
		}
	}
}
