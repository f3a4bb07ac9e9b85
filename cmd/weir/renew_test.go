package main

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"weir/client/verdict"
)

// must runs a command line that must succeed, and returns its output.
func (o *operated) must(args ...string) string {
	o.t.Helper()
	status, out := o.weir(args...)
	if status != exitDone {
		o.t.Fatalf("weir %s: exit status %d\n%s", strings.Join(args, " "), status, out)
	}
	return out
}

// expectSameDate checks that renewing a file has not changed the date of its answer.
func (o *operated) expectSameDate(old, oldRoot, renewed, newRoot string) {
	var a, b verdict.Verdict
	err := errors.Join(o.read(&a, "verify", old, "--trust", oldRoot),
		o.read(&b, "verify", renewed, "--trust", newRoot))
	if err != nil || !b.StateHeader.Time.Equal(a.Header.Time) || !b.Header.Time.After(a.Header.Time) {
		o.t.Errorf("the answer of %v is dated %v: %v", a.Header.Time, b.StateHeader.Time, err)
	}
}

// TestRenew re-anchors an old proof file on a single-validator network: to a current header, to an
// older one, and to genesis again. A file verifies under each header that it contains, and under no
// other.
func TestRenew(t *testing.T) {
	if testing.Short() {
		t.Skip("runs a validator")
	}
	o := newOperated(t)
	dir := t.TempDir()
	named := func(name string) string { return filepath.Join(dir, name) }
	genesis := filepath.Join(o.home, "config", "genesis.json")
	trust := func(file string) string { // the newest header that a file proves
		var v verdict.Verdict
		if err := o.read(&v, "verify", named(file), "--trust", genesis); err != nil {
			t.Fatal(err)
		}
		return fmt.Sprintf("%d:%s", v.Header.Height, v.Header.Hash)
	}
	o.during(func() {
		ask := func(file string, args ...string) {
			o.must(append([]string{"prove", "--node", o.node, "-o", named(file)}, args...)...)
		}
		o.must("sql", "--home", o.home, "--node", o.node, "-c",
			"CREATE TABLE old (id int PRIMARY KEY); INSERT INTO old VALUES (1)")
		ask("old.weir", "SELECT id FROM old", "--self-contained")
		old := trust("old.weir")
		for i := range 30 { // until a checkpoint covers the file's header
			o.must("sql", "--home", o.home, "--node", o.node, "-c",
				fmt.Sprint("INSERT INTO old VALUES (", i+2, ")"))
		}
		ask("new.weir", "SELECT count(*) FROM old")
		today := trust("new.weir")
		ask("again.weir", "--renew", named("old.weir"))
		ask("under-old.weir", "SELECT count(*) FROM old", "--trust", old)
		o.must("verify", named("under-old.weir"), "--trust", old)
		ask("today.weir", "--renew", named("old.weir"), "--trust", today)
		out := o.must("verify", named("today.weir"), "--trust", today)
		if !strings.Contains(out, "(1 row") || !strings.Contains(out, "which you trust") {
			t.Errorf("%s", out)
		}
		o.expectSameDate(named("old.weir"), old, named("today.weir"), today)
		if b, err := os.ReadFile(named("today.weir")); err != nil || b[8]&32 == 0 {
			t.Errorf("the file does not go through the tree over headers: %v", err)
		}
		o.must("verify", named("again.weir"), "--trust", genesis)
		o.must("verify", named("old.weir"), "--trust", old)
		if status, out := o.weir("verify", named("old.weir"), "--trust", today); status != exitFailed ||
			!strings.Contains(out, "weir prove --trust") {
			t.Errorf("exit status %d: %s", status, out)
		}
		digit := "0"
		if strings.HasSuffix(today, digit) {
			digit = "1"
		}
		if status, out := o.weir("prove", "--node", o.node, "-o", named("x"), "--renew",
			named("old.weir"), "--trust", today[:len(today)-1]+digit); status != exitFailed {
			t.Errorf("under a header that is none: exit status %d: %s", status, out)
		}
		for file, more := range map[string]string{"old.weir": "again.weir", "new.weir": "old.weir"} {
			if out := o.must("verify", named(file), "--against", named(more), "--trust",
				genesis); !strings.Contains(out, "their headers do not contradict") {
				t.Error(out)
			}
		}
		if status, out := o.weir("report", named("old.weir"), "--node", o.node); status != exitFailed ||
			!strings.Contains(out, "--against") {
			t.Errorf("evidence as an attack: exit status %d: %s", status, out)
		}
	})
	if _, err := os.Stat(attackFile); err == nil {
		t.Errorf("%s was written", attackFile)
	}
}
