package chaos

import (
	"slices"
	"strings"
	"testing"
	"time"
)

// sequential returns a correct history, after which events 1 and 2 are stored.
func sequential() []Operation {
	h := []Operation{
		{Kind: Append, Value: 1},
		{Kind: Append, Value: 2},
		{Kind: Count, Saw: 2},
		{Kind: Write, Value: 7},
		{Kind: Read, Saw: 7},
		{Kind: Audit, Saw: money, Value: money},
		{Kind: Shift, Saw: 1},
	}
	for i := range h {
		h[i].Start, h[i].End, h[i].Outcome = time.Duration(2*i), time.Duration(2*i+1), OK
	}
	return h
}

func TestEachAnomalyIsFound(t *testing.T) {
	type history = []Operation
	for name, c := range map[string]struct {
		change func(history)
		stored []int64
		fails  string
	}{
		"none":            {},
		"unknown outcome": {change: func(h history) { h[1].Outcome, h[3].Outcome = Unknown, Unknown }},
		"lost write":      {stored: []int64{1}, fails: "stored once"},
		"duplicate":       {func(h history) { h[2].Saw = 3 }, []int64{1, 2, 2}, "stored once"},
		"failed write":    {func(h history) { h[1].Outcome = Failed }, nil, "stored once"},
		"reordered":       {stored: []int64{2, 1}, fails: "one order"},
		"own write":       {func(h history) { h[2].Saw = 1 }, nil, "own writes"},
		"stale read":      {func(h history) { h[4].Saw = 0 }, nil, "linearizable"},
		"aborted read":    {func(h history) { h[3].Outcome = Failed }, nil, "linearizable"},
		"lost addition":   {func(h history) { h[2].Value-- }, nil, "additions"},
		"lost update":     {func(h history) { h[5].Saw++ }, nil, "REPEATABLE"},
		"wrong view":      {func(h history) { h[5].Value++ }, nil, "REPEATABLE"},
		"write skew":      {func(h history) { h[6].Saw = 0 }, nil, "SERIALIZABLE"},
		"nothing tested":  {func(h history) { h[6].Outcome = Failed }, nil, "SERIALIZABLE"},
	} {
		h := sequential()
		if c.change != nil {
			c.change(h)
		}
		if c.stored == nil {
			c.stored = []int64{1, 2}
		}
		failed := slices.DeleteFunc(check(h, [][]int64{c.stored}), Check.Passed)
		if len(failed) != min(1, len(c.fails)) || c.fails != "" &&
			!strings.Contains(failed[0].Name, c.fails) {
			t.Errorf("%s: got %+v, want %q", name, failed, c.fails)
		}
	}
}
