package main

import (
	"bytes"
	"encoding/json"
	"os"
	"testing"

	"weir/cmd/internal/cli"
	"weir/internal/longtest"
	"weir/testnet/bench"
)

// TestLight runs the light node benchmark once, and checks that it cleans up.
func TestLight(t *testing.T) {
	longtest.Require(t, "runs a validator and light nodes as processes")
	program := weir(t)
	t.Setenv("TMPDIR", t.TempDir())
	var out, errOut bytes.Buffer
	args := []string{
		"light", "--rows", "1000", "--panels", "2", "--runs", "1", "--weir", program, "--output", "json",
	}
	if status := run(t.Context(), args, &out, &errOut); status != cli.Done {
		t.Fatal(errOut.String())
	}
	var all []bench.Spread
	if err := json.Unmarshal(out.Bytes(), &all); err != nil || len(all) != 6 {
		t.Fatalf("%v: %s", err, out.String())
	}
	for _, s := range all {
		if s.Samples < 1 || s.Least <= 0 || s.P50 < s.Least || s.P99 < s.P50 {
			t.Errorf("%+v", s)
		}
	}
	if follow, anew := all[3], all[4]; follow.P50 >= anew.P50 {
		t.Errorf("changes take %.1f kB, and all rows %.1f kB", follow.P50, anew.P50)
	}
	if left, err := os.ReadDir(os.TempDir()); err != nil || len(left) > 0 {
		t.Errorf("left behind: %v, %v", left, err)
	}
}
