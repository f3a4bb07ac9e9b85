package monitor

import (
	"strings"
	"testing"
	"time"

	"weir/client/api"
	"weir/consensus"
)

// TestProblem checks the diagnoses listed in docs/operations/runbooks.md, and related cases.
func TestProblem(t *testing.T) {
	const stood = 40 * time.Second
	for _, c := range []struct {
		r      consensus.AttendanceReport
		silent string // space-separated names
		want   string
	}{
		{consensus.AttendanceReport{Peers: 3}, "", ""},
		{consensus.AttendanceReport{Peers: 3, SinceBlock: haltedAfter - 1}, "", ""},
		{
			consensus.AttendanceReport{Peers: 3, SinceBlock: haltedAfter},
			"",
			"No block for 10 s, although no validator is silent.",
		},
		{
			consensus.AttendanceReport{Peers: 1, SinceBlock: stood},
			"beta delta",
			"No block for 40 s: 2 of 4 validators are silent: beta, delta.",
		},
		{consensus.AttendanceReport{Peers: 2}, "delta", "1 of 4 validators is silent: delta."},
		{consensus.AttendanceReport{Peers: 2}, "\x1b[2J", `1 of 4 validators is silent: \x1B[2J.`},
		{
			consensus.AttendanceReport{SinceBlock: stood},
			"",
			"No block for 40 s: this node is connected to no other one.",
		},
		{
			consensus.AttendanceReport{Peers: 3, CatchingUp: true, Height: 812, Highest: 90210},
			"",
			"This node is catching up: it has block 812 of 90210.",
		},
		{
			consensus.AttendanceReport{Peers: 3, SinceBlock: stood, Executing: 7},
			"",
			"No block for 40 s: this node is still executing block 7.",
		},
	} {
		var list []api.Validator
		for _, name := range strings.Fields(c.silent) {
			list = append(list, api.Validator{Name: name, Silent: true})
		}
		for len(list) < 4 {
			list = append(list, api.Validator{Name: "well"})
		}
		if got := problem(&c.r, list); got != c.want {
			t.Errorf("%+v: %s, not %s", c.r, got, c.want)
		}
	}
}

// TestNamed checks that a diagnosis names at most maxNamed validators and counts the rest.
func TestNamed(t *testing.T) {
	var list []api.Validator
	for range maxNamed {
		list = append(list, api.Validator{Name: "v", Silent: true})
	}
	const all = "validators are silent: v, v, v, v, v"
	if got := describeSilent(list); got != "5 of 5 "+all {
		t.Error(got)
	}
	if got := describeSilent(append(list, list[0])); got != "6 of 6 "+all+", and 1 more" {
		t.Error(got)
	}
}
