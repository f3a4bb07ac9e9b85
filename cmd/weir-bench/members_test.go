package main

import (
	"bytes"
	"encoding/json"
	"testing"

	"weir/cmd/internal/cli"
	"weir/internal/longtest"
	"weir/testnet/bench"
)

// TestMembers runs each kind of validator change once. Its epoch exceeds the four seconds after
// which a busy network records the signature of a slow validator.
func TestMembers(t *testing.T) {
	longtest.RequireAll(t, "runs a network of processes")
	var out, errOut bytes.Buffer
	args := []string{
		"members", "--short", "--validators", "5", "--epoch", "5s", "--rate", "0.2", "--weir", weir(t),
		"--output", "json",
	}
	if status := run(t.Context(), args, &out, &errOut); status != cli.Done {
		t.Fatal(errOut.String())
	}
	var res bench.ChurnResult
	if err := json.Unmarshal(out.Bytes(), &res); err != nil {
		t.Fatalf("%v: %s", err, out.String())
	}
	for _, p := range res.Phases {
		if p.Blocks <= 0 || p.Inserts <= 0 || p.P99 < p.P50 || p.P50 <= 0 || p.Pause <= 0 {
			t.Errorf("%+v", p)
		}
	}
	if len(res.Phases) != 5 || len(res.Arrivals) != 2 || res.Rows == 0 || res.Blocks < 100 {
		t.Errorf("%+v", res)
	}
}
