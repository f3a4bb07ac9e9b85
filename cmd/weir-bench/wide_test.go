package main

import (
	"bytes"
	"encoding/json"
	"testing"

	"weir/cmd/internal/cli"
	"weir/internal/longtest"
	"weir/testnet/wide"
)

// TestWide runs every workload at a tiny size, at which none may be refused.
func TestWide(t *testing.T) {
	longtest.Require(t, "runs a validator as a process")
	var out, errOut bytes.Buffer
	args := []string{"wide", "--scale", "0.001", "--private", "--weir", weir(t), "--output", "json"}
	if status := run(t.Context(), args, &out, &errOut); status != cli.Done {
		t.Fatal(errOut.String())
	}
	var report struct{ Workloads []wide.Line }
	if err := json.Unmarshal(out.Bytes(), &report); err != nil || len(report.Workloads) < 70 {
		t.Fatalf("%v: %s", err, out.String())
	}
	for _, l := range report.Workloads {
		if l.Refused != "" || l.Weir <= 0 || l.Growth <= 0 {
			t.Errorf("%+v", l)
		}
	}
}
