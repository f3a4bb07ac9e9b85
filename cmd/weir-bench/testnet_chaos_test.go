package main

import (
	"bufio"
	"bytes"
	"encoding/json"
	"encoding/xml"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"

	"weir/internal/longtest"
	"weir/testnet/chaos"
)

// buildBench builds this program next to weir, which forwards the commands to it.
var buildBench = sync.OnceValues(func() ([]byte, error) {
	return exec.Command("go", "build", "-ldflags=-s -w", "-o", programs.dir, ".").CombinedOutput()
})

// isolated returns a shell that runs a script in an empty directory and its own network namespace,
// in which the ports of stopped nodes stay free. $0 is weir.
func isolated(t *testing.T, script string) *exec.Cmd {
	longtest.Require(t, "runs a network of processes")
	if out, err := exec.Command("unshare", "-rn", "ip", "link").CombinedOutput(); err != nil {
		t.Skipf("no network namespace, in which the ports would stay free: %v %s", err, out)
	}
	program := weir(t)
	if out, err := buildBench(); err != nil {
		t.Fatalf("%v\n%s", err, out)
	}
	cmd := exec.CommandContext(t.Context(), "unshare", "-rn", "sh", "-c",
		"ip link set lo up && "+script, program)
	cmd.Dir, cmd.Stderr = t.TempDir(), t.Output()
	return cmd
}

func checkPlot(t *testing.T, cmd *exec.Cmd, name string) {
	t.Helper()
	plot, err := os.ReadFile(filepath.Join(cmd.Dir, name))
	if err != nil || xml.Unmarshal(plot, new(struct{})) != nil {
		t.Errorf("%s is not an image: %v", name, err)
	}
}

func TestChaos(t *testing.T) {
	cmd := isolated(t, `exec "$0" testnet chaos --faults 8 --longest 1s --output json`)
	out, err := cmd.Output()
	var report chaos.Report
	if err != nil || json.Unmarshal(out, &report) != nil || !report.Passed || len(report.Faults) != 8 {
		t.Fatalf("%v\n%s", err, out)
	}
	if !slices.ContainsFunc(report.Faults, func(f chaos.Fault) bool { return f.Overlaps }) {
		t.Errorf("no faults overlap: %+v", report.Faults)
	}
	checkPlot(t, cmd, "chaos.svg")
}

func TestCorruptResumes(t *testing.T) {
	longtest.Require(t, "restarts a validator with damaged files")
	cmd := isolated(t, `"$0" testnet corrupt --cases 3 >/dev/null &&
		exec "$0" testnet corrupt --cases 6 --output json`)
	out, err := cmd.Output()
	var report chaos.CorruptReport
	if err != nil || json.Unmarshal(out, &report) != nil || !report.Passed || len(report.Cases) != 6 {
		t.Fatalf("%v\n%s", err, out)
	}
	log, err := os.ReadFile(filepath.Join(cmd.Dir, "weir-corrupt", chaos.CasesFile))
	if err != nil || bytes.Count(log, []byte("\n")) != 6 {
		t.Errorf("cases were repeated: %v\n%s", err, log)
	}
}

// The planted bug is a node that answers differently from the original.
func TestCorruptFindsAWrongAnswer(t *testing.T) {
	cmd := isolated(t, `"$0" testnet corrupt --cases 1 >/dev/null &&
		sed -i 's/\[\[77\]\]/[[78]]/' weir-corrupt/original.json && exec "$0" testnet corrupt --cases 2`)
	out, err := cmd.Output()
	if err == nil || !bytes.Contains(out, []byte("gave [[77]], not [[78]]")) {
		t.Errorf("%v\n%s", err, out)
	}
}

// requirePassed fails the test for each check that has not passed, except those whose names have
// one of the given parts. In a run of seconds, their verdicts depend on the speed of the machine.
func requirePassed(t *testing.T, checks []chaos.Check, want int, except ...string) {
	t.Helper()
	if len(checks) != want {
		t.Errorf("%d checks, want %d", len(checks), want)
	}
	for _, c := range checks {
		if !c.Passed() && !slices.ContainsFunc(except, func(part string) bool {
			return strings.Contains(c.Name, part)
		}) {
			t.Errorf("%+v", c)
		}
	}
}

func TestOverload(t *testing.T) {
	longtest.RequireAll(t, "saturates a network")
	cmd := isolated(t, `exec "$0" testnet overload --duration 3s --dir net --output json`)
	out, err := cmd.Output()
	var report chaos.OverloadReport
	if json.Unmarshal(out, &report) != nil {
		t.Fatalf("%v\n%s", err, out)
	}
	requirePassed(t, report.Checks, 8, "latency", "twice what", "at least every")
	checkPlot(t, cmd, "overload.svg")
}

func TestSoakResumesWithTheSameNodes(t *testing.T) {
	// The first run is interrupted when the test closes standard input.
	cmd := isolated(t, `{ "$0" testnet soak --duration 2m >/dev/null & read _; kill $!; wait
		cp weir-soak/samples.jsonl first; at=$(tail -1 first | cut -d, -f1 | cut -d: -f2)
		exec "$0" testnet soak --duration $((at + 6000000000))ns --output json; }`)
	down := exec.Command(weir(t), "testnet", "down", "--dir", filepath.Join(cmd.Dir, "weir-soak"))
	defer func() { _ = down.Run() }() // nothing runs if the test has passed
	var out bytes.Buffer
	cmd.Stdout, cmd.Stderr = &out, nil
	interrupt, _ := cmd.StdinPipe() // fails only after Start
	progress, _ := cmd.StderrPipe()
	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}
	for lines := bufio.NewScanner(io.TeeReader(progress, t.Output())); lines.Scan(); {
		if strings.Contains(lines.Text(), "goroutines") {
			interrupt.Close()
		}
	}
	err := cmd.Wait()
	var report chaos.SoakReport
	if json.Unmarshal(out.Bytes(), &report) != nil || !report.Finished {
		t.Fatalf("%v\n%s", err, &out)
	}
	requirePassed(t, report.Checks, 10, "flat", "most operations")
	first, _ := os.ReadFile(filepath.Join(cmd.Dir, "first"))
	all, _ := os.ReadFile(filepath.Join(cmd.Dir, "weir-soak", chaos.SamplesFile))
	if len(first) == 0 || len(all) <= len(first) || !bytes.HasPrefix(all, first) {
		t.Errorf("the second run has not continued the samples:\n%s\n%s", first, all)
	}
	checkPlot(t, cmd, "soak.svg")
}
