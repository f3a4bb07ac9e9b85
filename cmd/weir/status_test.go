package main

import (
	"bytes"
	"strings"
	"testing"
	"time"

	"weir/client/api"
)

// TestAdvice checks that the advice depends on how much voting power remains.
func TestAdvice(t *testing.T) {
	now := time.Unix(1_800_000_000, 0)
	for _, c := range []struct {
		silent, of int
		old        time.Duration
		want       string
	}{
		{0, 4, time.Minute, "weir doctor"},
		{2, 4, time.Minute, "more than two thirds"},
		{1, 4, time.Second, "if one more stops"},
		{1, 7, time.Second, "Blocks continue"},
	} {
		n := &api.Network{Now: now, BlockTime: now.Add(-c.old)}
		for i := range c.of {
			n.Validators = append(n.Validators, api.Validator{Power: 10, Silent: i < c.silent})
		}
		if got := advice(n); !strings.Contains(got, c.want) {
			t.Errorf("%d of %d silent: %s", c.silent, c.of, got)
		}
	}
}

// TestNamesStayText checks that escape sequences in a member's name and bidirectional overrides in
// a chain ID are neutralised.
func TestNamesStayText(t *testing.T) {
	const evil = "\x1b[2J\r\nnode\u202e"
	now := time.Now()
	v := &watchView{node: "http://127.0.0.1:9348", net: &api.Network{
		ChainID: evil, Height: 1, BlockTime: now, Now: now, Problem: evil,
		Validators: []api.Validator{{Name: evil, Organisation: evil, Signed: 1, LastSeen: &now}},
	}}
	text := strings.Join(v.lines(now), "\n")
	const shown = `\x1B[2J\x0D\nnode\u202E`
	if strings.ContainsAny(text, "\x1b\r\u202e") || strings.Count(text, shown) != 4 {
		t.Errorf("%q", text)
	}
}

// TestStatusStaysText checks the same for the node and network names in weir status.
func TestStatusStaysText(t *testing.T) {
	const evil = "\x1b[2J\r\u202e"
	var out bytes.Buffer
	printStatus(&out, &statusResult{Problem: evil, Status: &api.Status{
		ChainID: evil, Moniker: evil, Version: evil, Joining: &api.Joining{Waits: evil},
		Disk: []api.DiskPart{{Part: evil}},
	}})
	const shown = `\x1B[2J\x0D\u202E`
	if strings.ContainsAny(out.String(), "\x1b\r\u202e") || strings.Count(out.String(), shown) != 6 {
		t.Errorf("%q", &out)
	}
}

// TestRedrawn checks that a second draw completely overwrites the first.
func TestRedrawn(t *testing.T) {
	var out bytes.Buffer
	now := time.Now()
	v := &watchView{out: &out, net: &api.Network{Now: now, BlockTime: now, Problem: "x"}}
	v.draw(now)
	first := strings.Count(out.String(), "\n")
	v.net.Problem = ""
	out.Reset()
	v.draw(now)
	if n := v.drawn; n != first-1 || !strings.Contains(out.String(), "\x1b[12A") || first != 12 ||
		!strings.HasSuffix(out.String(), "\x1b[J\x1b[?7h") {
		t.Errorf("%d lines, then %d: %q", first, n, out.String())
	}
}

// TestProblemIsReportedOnce checks that a problem is printed when it begins, changes and ends,
// rather than every second.
func TestProblemIsReportedOnce(t *testing.T) {
	var out bytes.Buffer
	now := time.Now()
	v := &watchView{out: &out, net: &api.Network{Now: now, BlockTime: now}}
	v.reportProblem(now)
	v.net.Validators = []api.Validator{
		{Address: api.Hex{1}, Power: 1}, {Address: api.Hex{2}, Power: 1},
	}
	for _, problem := range []string{"No block for 10 s", "No block for 11 s"} {
		v.net.Problem, v.net.BlockTime = problem, now.Add(-time.Minute)
		v.net.Validators[0].Silent = true
		v.reportProblem(now)
	}
	v.net.Validators[1].Silent = true
	v.reportProblem(now)
	v.net.Problem = ""
	v.reportProblem(now)
	v.reportProblem(now)
	got := strings.Count(out.String(), "\n")
	if got != 3 || strings.Contains(out.String(), "11 s\n") ||
		!strings.HasSuffix(out.String(), "All is well.\n") {
		t.Errorf("%s", out.String())
	}
}

func TestViewState(t *testing.T) {
	for want, u := range map[string]*api.ViewState{
		"":                           nil,
		"2.0 KiB, 2.0 KiB in memory": {Memory: 2 << 10},
		"12.0 GiB, 2.0 GiB of 1.5 GiB in memory, 1.0 GiB held until the next checkpoint, " +
			"310 reads from disk in 0.5 s": {
			Memory: 2 << 30, Disk: 10 << 30, Budget: 3 << 29, Held: 1 << 30, Reads: 310, WaitSeconds: 0.5,
		},
	} {
		if got := viewState(u); got != want || nearLimit(u) != "" {
			t.Errorf("%q %q, want %q", got, nearLimit(u), want)
		}
	}
	near := &api.ViewState{NearLimit: []string{"a", "b"}}
	if got := nearLimit(near); !strings.HasSuffix(got, "a, b") {
		t.Error(got)
	}
}
