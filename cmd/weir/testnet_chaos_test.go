package main

import (
	"encoding/json"
	"encoding/xml"
	"os"
	"os/exec"
	"path/filepath"
	"testing"

	"weir/internal/longtest"
	"weir/testnet/chaos"
)

func TestChaos(t *testing.T) {
	longtest.Require(t, "runs a network of processes")
	if out, err := exec.Command("unshare", "-rn", "ip", "link").CombinedOutput(); err != nil {
		t.Skipf("no network namespace, in which the ports would stay free: %v %s", err, out)
	}
	cmd := exec.CommandContext(t.Context(), "unshare", "-rn", "sh", "-c", `ip link set lo up &&
		exec "$0" testnet chaos --faults 6 --longest 1s --protocol 3 --output json`, buildWeir(t))
	cmd.Dir, cmd.Stderr = t.TempDir(), t.Output()
	out, err := cmd.Output()
	var report chaos.Report
	if err != nil || json.Unmarshal(out, &report) != nil || !report.Passed || len(report.Faults) != 6 {
		t.Fatalf("%v\n%s", err, out)
	}
	plot, err := os.ReadFile(filepath.Join(cmd.Dir, "chaos.svg"))
	if err != nil || xml.Unmarshal(plot, new(struct{})) != nil {
		t.Errorf("the timeline is not an image: %v", err)
	}
}
