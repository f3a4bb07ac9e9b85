package blockfuzz

import (
	"cmp"
	"flag"
	"fmt"
	"os"
	"regexp"
	"runtime/debug"
	"runtime/pprof"
	"sync/atomic"
	"testing"
	"time"

	"weir/internal/cputime"
	"weir/internal/longtest"
)

var (
	searchFor = flag.Duration("search", 0, "search for so long, instead of over a few seeds")
	sweep     = flag.Bool("sweep", false, "run TestSweep")
	firstSeed = flag.Uint64("seed", 1, "the first seed")
	scaleFlag = flag.Int("scale", 0, "divide the default budgets by this; 0: 1 with -search, else 10")
	rowsFlag  = flag.Int("rows", 0, "search and sweep over a state on disk with so many rows")
	dirFlag   = flag.String("dir", "", "keep the state for -rows in this directory, for later runs")
	kindsFlag = flag.String("kinds", "", "sweep only the kinds that match this regular expression")
)

// newRunner returns the runner that the flags select.
func newRunner(t *testing.T, scale int) Runner {
	if *rowsFlag == 0 {
		return InMemory(scale)
	}
	return newStored(t, *dirFlag, *rowsFlag, scale).Run
}

// watch exits the process if a program runs for too long, since its block might never return.
func watch(t *testing.T) (trying func(Program)) {
	type current struct {
		program Program
		began   time.Duration
	}
	var now atomic.Pointer[current]
	done := make(chan struct{})
	t.Cleanup(func() { close(done) })
	go func() {
		for {
			select {
			case <-done:
				return
			case <-time.After(100 * time.Millisecond):
			}
			c := now.Load()
			if _, live := heap(); c != nil && (live > 4<<30 || cputime.Now()-c.began > 2*time.Minute) {
				fmt.Printf("a program runs away, with %d MiB:\n%v\n", live>>20, c.program)
				_ = pprof.Lookup("goroutine").WriteTo(os.Stdout, 1)
				os.Exit(1)
			}
		}
	}()
	// Collect a small heap less often, as a node does.
	ballast := debug.SetGCPercent(200)
	t.Cleanup(func() { debug.SetGCPercent(ballast) })
	return func(p Program) { now.Store(&current{p, cputime.Now()}) }
}

// TestSearch fails if it finds a block that takes more time or memory than its metered work allows.
func TestSearch(t *testing.T) {
	scale, seeds, mutations := 10, uint64(longtest.Choose(4, 12)), 4
	if *searchFor > 0 {
		scale, mutations = 1, 8
	}
	if *scaleFlag > 0 {
		scale = *scaleFlag
	}
	runner := newRunner(t, scale)
	trying, began := watch(t), time.Now()
	var worst, slowest, largest Finding
	seed := *firstSeed
	for ; *searchFor == 0 && seed < *firstSeed+seeds || time.Since(began) < *searchFor; seed++ {
		f, err := Search(seed, mutations, runner, trying)
		if err != nil {
			t.Fatalf("seed %d: %v", seed, err)
		}
		if f.Failed() {
			t.Errorf("seed %d: %v", seed, &f)
		} else if *searchFor > 0 { // an interrupted search resumes with -seed
			t.Logf("seed %d passed with a load of %.2f; its slowest block took %v", seed, f.Block.Load(),
				f.Slowest.Elapsed.Round(time.Millisecond))
		}
		if worst.Program == nil || f.Block.Load() > worst.Block.Load() {
			worst = f
		}
		if f.Slowest.Elapsed >= slowest.Slowest.Elapsed {
			slowest = f
		}
		if f.Largest.Memory >= largest.Largest.Memory {
			largest = f
		}
	}
	t.Logf("%d seeds; this machine takes %.2f times the reference\nclosest to a bound: %v\n"+
		"slowest: %v\n%v\nlargest: %v\n%v", seed-*firstSeed, slowdown(), &worst, &slowest.Slowest,
		slowest.Program, &largest.Largest, largest.Program)
}

// TestSweep is like TestSearch, but tries every kind at fixed sizes. The bounds for a unit of work
// do not depend on the budgets, so it uses small ones.
func TestSweep(t *testing.T) {
	if !*sweep {
		t.Skip("it takes minutes: pass -sweep")
	}
	runner := newRunner(t, cmp.Or(*scaleFlag, 10))
	trying := watch(t)
	var worst Finding
	for i, p := range Sweep(regexp.MustCompile(*kindsFlag)) {
		if uint64(i+1) < *firstSeed {
			continue
		}
		trying(p)
		f, err := Try(p, runner)
		if err != nil {
			t.Fatalf("seed %d: %v", i+1, err)
		}
		if f.Failed() {
			if t.Errorf("seed %d: %v", i+1, &f); *kindsFlag == "" {
				return
			}
			continue
		}
		t.Logf("seed %d passed with a load of %.2f", i+1, f.Block.Load()) // -seed resumes
		if worst.Program == nil || f.Block.Load() > worst.Block.Load() {
			worst = f
		}
	}
	t.Logf("closest to a bound: %v", &worst)
}

// TestEveryKindRuns checks that each kind, with small sizes, is accepted for some relation, so that
// the fuzzer does not merely produce syntax errors.
func TestEveryKindRuns(t *testing.T) {
	for _, k := range allKinds {
		var why string
		for _, rel := range []int{0, 1, 4} {
			before := Program{
				{"typed rows", 4, 0, 5, 2, 2, 1, NewBlock},
				{"all columns", 2, 0, 5, 2, 2, 1, NewBlock},
			}
			if k.name == "staged merge" || k.name == "staged commit" { // they continue a job
				before = append(before, Program{{"staged statements", rel, 1, 5, 2, 2, 1, NewBlock}}...)
			}
			blocks, err := Run(append(before, Program{{k.name, rel, 1, 5, 2, 2, 1, NewBlock}}...), 10)
			if err != nil {
				t.Fatal(err)
			}
			last := blocks[len(blocks)-idleBlocks-1]
			if why = "its block is empty"; len(last.Txs) == 0 {
				continue
			}
			if rej := last.Txs[0].Rejected; rej != nil {
				why = rej.Error()
				continue
			}
			if op := last.Txs[0].Ops; len(op) > 0 && op[0].Failure != nil && k.name != groupOf+"failures" {
				why = op[0].Failure.Error()
				continue
			}
			why = ""
			break
		}
		if why != "" {
			t.Errorf("%s: %s", k.name, why)
		}
	}
}
