package main

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"reflect"
	"strings"
	"testing"

	"github.com/cockroachdb/datadriven"

	"weir/cmd/internal/cli"
	"weir/internal/longtest"
	"weir/testnet/bench"
	"weir/testnet/consensussim"
)

// fakeRuns returns a one-line run for each factor. Its k-th figure is k times the factor, so a
// figure that is not aggregated shows the value of the first run.
func fakeRuns[T any](line T, factors []float64) (runs [][]T) {
	for _, factor := range factors {
		k := 0.0
		for _, field := range reflect.ValueOf(&line).Elem().Fields() {
			if field.Kind() == reflect.Float64 {
				k++
				field.SetFloat(k * factor)
			}
		}
		runs = append(runs, []T{line})
	}
	return runs
}

// printFakeRuns prints fake runs as the given command would.
func printFakeRuns(sh *shell, command string, factors []float64) error {
	switch command {
	case "light":
		return sh.printSpreads(fakeRuns(bench.Spread{Name: "a row", Unit: "ms", Samples: 7}, factors))
	case "steady":
		return sh.printParts(fakeRuns(bench.Part{}, factors))
	case "consensus":
		return sh.printFamilies(fakeRuns(consensussim.Result{Family: "f", Members: 4, Stop: 2}, factors),
			"")
	}
	var runs []*bench.ChurnResult
	for i, phases := range fakeRuns(bench.Phase{Name: "one joins"}, factors) {
		runs = append(runs, &bench.ChurnResult{
			Phases: phases, Rows: 100, Blocks: 10,
			Arrivals: []bench.Arrival{{Name: "a new one", Seconds: factors[i : i+1]}},
		})
	}
	return sh.printChurn(runs)
}

// TestRepeatPrints checks the tables for one run and for several, in text and JSON.
func TestRepeatPrints(t *testing.T) {
	datadriven.RunTest(t, "testdata/repeat.txt", func(t *testing.T, d *datadriven.TestData) string {
		var out bytes.Buffer
		var runs int
		sh := &shell{Shell: cli.Shell{Out: &out, Err: &out}}
		d.ScanArgs(t, "runs", &runs)
		d.ScanArgs(t, "output", &sh.Output)
		if err := printFakeRuns(sh, d.Cmd, []float64{90, 1, 20}[:runs]); err != nil {
			t.Fatal(err)
		}
		text := out.String()
		if sh.Output != cli.Text {
			out.Reset()
			if err := json.Compact(&out, []byte(text)); err != nil {
				t.Fatal(err)
			}
			text = out.String()
		}
		figure, _ := json.Marshal(bench.Machine())
		return strings.NewReplacer(string(figure), "MACHINE", machine(), "MACHINE", "\n\n", "\n").
			Replace(text)
	})
}

// TestRepeatRefused checks that every benchmark requires at least one run.
func TestRepeatRefused(t *testing.T) {
	for _, c := range new(shell).root().Commands() {
		if c.Name() == "testnet" { // it injects faults, and measures nothing
			continue
		}
		var out, errOut bytes.Buffer
		status := run(t.Context(), []string{c.Name(), "--repeat", "0"}, &out, &errOut)
		if status != cli.Misuse || !strings.Contains(errOut.String(), "--repeat must be at least 1") {
			t.Errorf("%s: exit status %d, %q", c.Name(), status, errOut.String())
		}
	}
}

// TestRepeatStops checks that a failure or an interrupt stops the runs.
func TestRepeatStops(t *testing.T) {
	for _, want := range []error{errors.New("failed"), context.Canceled} {
		ctx, cancel := context.WithCancel(t.Context())
		calls := 0
		_, err := repeated(ctx, 3, func(int) (int, error) {
			if calls++; errors.Is(want, context.Canceled) {
				cancel()
				return 0, nil
			}
			return 0, want
		})
		if cancel(); !errors.Is(err, want) || calls != 1 {
			t.Errorf("%d runs and %v, want one and %v", calls, err, want)
		}
	}
}

// TestRepeatTakesNextSeed checks that two runs of the simulation use consecutive seeds.
func TestRepeatTakesNextSeed(t *testing.T) {
	var out, errOut bytes.Buffer
	args := strings.Fields("consensus --blocks 100 --seed 5 --repeat 2 --output json")
	if status := run(t.Context(), args, &out, &errOut); status != cli.Done {
		t.Fatal(errOut.String())
	}
	var all []familyLine
	if err := json.Unmarshal(out.Bytes(), &all); err != nil || len(all) != len(consensussim.All()) {
		t.Fatalf("%v: %s", err, out.String())
	}
	for i, f := range consensussim.All() {
		a := consensussim.Run(f, consensussim.Options{Seed: 5, Blocks: 100}).Median
		b := consensussim.Run(f, consensussim.Options{Seed: 6, Blocks: 100}).Median
		if l := all[i]; l.Runs != 2 || l.Median != (a+b)/2 || l.Least.Median != min(a, b) ||
			l.Most.Median != max(a, b) || l.Machine != machine() {
			t.Errorf("%+v, but the seeds give %v and %v", l, a, b)
		}
	}
}

// TestSteady runs a sustained load twice, each time on a new network.
func TestSteady(t *testing.T) {
	longtest.Require(t, "runs validators as processes")
	var out, errOut bytes.Buffer
	args := strings.Fields("steady -n 1 --duration 1s --rate 50000 --batch 100 --repeat 2")
	args = append(args, "--output", "json", "--weir", weir(t))
	if status := run(t.Context(), args, &out, &errOut); status != cli.Done {
		t.Fatal(errOut.String())
	}
	var all steadyReport
	if err := json.Unmarshal(out.Bytes(), &all); err != nil || len(all.Parts) != bench.SteadyParts {
		t.Fatalf("%v: %s", err, out.String())
	}
	for _, p := range all.Parts {
		if p.Runs != 2 || p.Least.Seconds >= p.Seconds || p.Seconds >= p.Most.Seconds || p.Disk <= 0 {
			t.Errorf("%+v", p)
		}
	}
}
