package main

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
)

// TestLoadCountsLateAndRejectedRows loads a file that is sorted by meter, and so has late rows, and
// in which one row violates a CHECK. weir load must report the counts and where to find the rows,
// and fail because of the rejected one.
func TestLoadCountsLateAndRejectedRows(t *testing.T) {
	if testing.Short() {
		t.Skip("runs a validator")
	}
	o := newOperated(t)
	file := filepath.Join(t.TempDir(), "meters.csv")
	rows := "at,meter,kwh\n" +
		"2026-01-01 00:00:00,m1,1\n2026-01-01 01:00:00,m1,2\n2026-01-01 02:00:00,m1,3\n" +
		"2026-01-01 00:00:00,m2,4\n2026-01-01 01:00:00,m2,5\n2026-01-01 03:00:00,m2,-6\n"
	if err := os.WriteFile(file, []byte(rows), 0o600); err != nil {
		t.Fatal(err)
	}
	o.during(func() {
		status, out := o.weir("sql", "--node", o.node, "--home", o.home, "-c",
			`CREATE STREAM readings (at timestamp, meter text, kwh numeric CHECK (kwh > 0),
				WATERMARK FOR at AS at - INTERVAL '5 minutes')`)
		if status != exitDone {
			t.Fatal(out)
		}
		// The batches of one file do not make each other late.
		load := []string{
			"load", "readings", file, "--node", o.node, "--home", o.home, "--batch", "3", "--close",
		}
		status, out = o.weir(load...)
		if status != exitFailed || !strings.Contains(out, "5 rows committed") ||
			!strings.Contains(out, "; 1 rejected: 1 CHECK (see readings_rejected)\n") ||
			strings.Contains(out, "late") || strings.Contains(out, "has only begun") {
			t.Errorf("exit status %d: %s", status, out)
		}
		if status, out = o.weir(load...); status != exitDone ||
			!strings.Contains(out, "all 6 rows are already loaded") {
			t.Errorf("the same file again: exit status %d: %s", status, out)
		}
		newcomer := append(load, "--writer", "newcomer")
		if status, out = o.weir(newcomer...); status != exitFailed ||
			!strings.Contains(out, "\n4 rows are late: ") ||
			!strings.Contains(out, "its rows are on time from 2026-01-01 01:55:00 UTC on.\n") {
			t.Errorf("a producer behind the others: exit status %d: %s", status, out)
		}
	})
}
