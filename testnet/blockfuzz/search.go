package blockfuzz

import (
	"fmt"
	"math/rand/v2"
	"runtime"
	"slices"
	"time"
)

// Finding is a program with its worst block.
type Finding struct {
	Program Program
	Block   Block // by Load
	// Slowest and Largest are the blocks that took most time and most memory.
	Slowest, Largest Block
}

// Failed reports whether the block breaks a bound or has contained a panic.
func (f *Finding) Failed() bool { return f.Block.Load() > 1 || len(f.Block.Panics) > 0 }

// worstOf picks the worst blocks of a program, whose times are divided by slower.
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

// Try runs a program and returns its worst block. A block beyond a bound is measured again, and the
// best of three runs counts: a garbage collection or a neighbour may have fallen into it.
func Try(p Program, scale int) (best Finding, err error) {
	for run := range 3 {
		runtime.GC()
		blocks, err := Run(p, scale)
		if err != nil {
			return best, fmt.Errorf("%w in\n%v", err, p)
		}
		f := worstOf(p, blocks, 1)
		if len(f.Block.Panics) > 0 {
			return f, nil
		}
		if f.Failed() {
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

// Search draws the program of a seed and mutates it some times, going on from the worse of each
// two. It stops at the first failure, which it shrinks. trying is told of each program before it
// runs.
func Search(seed uint64, mutations, scale int, trying func(Program)) (Finding, error) {
	r := rand.New(rand.NewPCG(seed, 0))
	try := func(p Program) (Finding, error) {
		trying(p)
		return Try(p, scale)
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
