package blockfuzz

import (
	"fmt"
	"math/rand/v2"
	"runtime"
	"slices"
	"time"
)

// Finding is a program together with its worst blocks.
type Finding struct {
	Program Program
	Block   Block // the block with the highest Load
	// Slowest and Largest are the blocks that took the most time and the most memory.
	Slowest, Largest Block
}

// Failed reports whether the worst block exceeds a bound or had a contained panic.
func (f *Finding) Failed() bool { return f.Block.Load() > 1 || len(f.Block.Panics) > 0 }

// worstOf selects the worst blocks of a program, after dividing their times by slower.
func worstOf(p Program, blocks []Block, slower float64) (f Finding) {
	for i, b := range blocks {
		b.Elapsed = time.Duration(float64(b.Elapsed) / slower)
		if b.Time = time.Duration(float64(b.Time) / slower); i == 0 {
			f = Finding{p, b, b, b}
		}
		if len(f.Block.Panics) == 0 && (len(b.Panics) > 0 || b.Load() > f.Block.Load()) {
			f.Block = b
		}
		if b.Elapsed > f.Slowest.Elapsed {
			f.Slowest = b
		}
		if b.Memory > f.Largest.Memory {
			f.Largest = b
		}
	}
	return f
}

func (f *Finding) String() string {
	text := fmt.Sprintf("%v\n%v", &f.Block, f.Program)
	if len(f.Block.Panics) > 0 {
		text += fmt.Sprintf("\npanic: %+v", f.Block.Panics[0])
	}
	return text
}

// normalisedAbove is the time of a block above which Try measures the speed of the machine. That
// takes too long to do for every program, and shorter blocks are never the slowest of a search.
const normalisedAbove = time.Second

// Try runs a program and returns its worst block. If that exceeds a bound, the best of three runs
// counts, since a garbage collection or another process may have interfered.
func Try(p Program, runner Runner) (best Finding, err error) {
	for run := range 3 {
		runtime.GC()
		blocks, err := runner(p)
		if err != nil {
			return best, fmt.Errorf("%w in\n%v", err, p)
		}
		f := worstOf(p, blocks, 1)
		if len(f.Block.Panics) > 0 {
			return f, nil
		}
		if f.Failed() || f.Slowest.Elapsed > normalisedAbove {
			f = worstOf(p, blocks, slowdown())
		}
		if run == 0 || f.Block.Load() < best.Block.Load() {
			best = f
		}
		if !best.Failed() {
			break
		}
	}
	return best, nil
}

// Search generates the program for a seed and mutates it repeatedly, keeping each mutation that
// makes it worse. It stops at the first failure, and shrinks that program. It calls trying with
// each program before running it.
func Search(seed uint64, mutations int, runner Runner, trying func(Program)) (Finding, error) {
	r := rand.New(rand.NewPCG(seed, 0))
	try := func(p Program) (Finding, error) {
		trying(p)
		return Try(p, runner)
	}
	score := func(f *Finding) float64 { return f.Block.Load() }
	if seed%2 == 0 {
		score = func(f *Finding) float64 { return max(f.Slowest.Size(), f.Largest.Size()) }
	}
	worst, err := try(Generate(r))
	for i := 0; i < mutations && err == nil && !worst.Failed(); i++ {
		var f Finding
		if f, err = try(worst.Program.Mutate(r)); err == nil && (f.Failed() ||
			score(&f) >= score(&worst)) {
			worst = f
		}
	}
	for i := len(worst.Program) - 1; i >= 0 && err == nil && worst.Failed(); i-- {
		if len(worst.Program) > 1 {
			var f Finding
			if f, err = try(slices.Delete(slices.Clone(worst.Program), i, i+1)); err == nil && f.Failed() {
				worst = f
			}
		}
	}
	return worst, err
}
