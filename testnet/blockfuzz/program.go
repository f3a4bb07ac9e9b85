package blockfuzz

import (
	"fmt"
	"math"
	"math/rand/v2"
	"slices"
	"strings"
)

// Program is what one member sends to a new network.
type Program []Step

// Step is one kind of operation with its sizes.
type Step struct {
	Kind string // a name in kinds
	// Rel and Other pick the relations that it works on.
	Rel, Other int
	// Rows, Width and Count are a number of rows, of bytes in a value, and of parts (columns, indexes,
	// levels of nesting). Each kind uses those that it has a use for.
	Rows, Width, Count int
	Repeat             int // how often it is sent
	Join               Join
}

// Join says what a step shares with the one before.
type Join int

// Repetitions of a step are in one transaction with OneTx and SameTx, else each in its own.
const (
	NewBlock Join = iota
	OneTx         // in a new block
	SameBlock
	SameTx
)

// The greatest sizes of a step.
const (
	maxRows   = 131_072
	maxWidth  = 60_000
	maxCount  = 1024
	maxRepeat = 8192
)

// String gives the program as Go source, to be pasted into a test.
func (p Program) String() string {
	var b strings.Builder
	b.WriteString("Program{\n")
	for _, s := range p {
		fmt.Fprintf(&b, "\t{%q, %d, %d, %d, %d, %d, %d, %d},\n",
			s.Kind, s.Rel, s.Other, s.Rows, s.Width, s.Count, s.Repeat, s.Join)
	}
	return b.String() + "}"
}

// Generate draws a program: mostly definitions first, then rows, then anything.
func Generate(r *rand.Rand) Program {
	var p Program
	focus := r.IntN(len(relations))
	add := func(n int, from ...[]kind) {
		all := slices.Concat(from...)
		for range n {
			s := drawStep(r, all[r.IntN(len(all))].name)
			if r.IntN(4) > 0 {
				s.Rel = focus
			}
			p = append(p, s)
		}
	}
	add(r.IntN(3), definitions)
	add(r.IntN(3), views)
	add(1+r.IntN(2), loads)
	add(1+r.IntN(4), definitions, views, loads, statements, statements)
	return p
}

func drawStep(r *rand.Rand, name string) Step {
	s := Step{
		Kind: name, Rel: r.IntN(len(relations)), Other: r.IntN(len(relations)),
		Rows: logUniform(r, maxRows), Width: logUniform(r, maxWidth), Count: logUniform(r, maxCount),
		Repeat: 1, Join: Join(r.IntN(4)),
	}
	if r.IntN(2) == 0 {
		s.Width = 1 + s.Width%16
	}
	if r.IntN(3) == 0 {
		s.Repeat = logUniform(r, maxRepeat)
	}
	return s
}

func logUniform(r *rand.Rand, most int) int {
	return int(math.Exp(r.Float64() * math.Log(float64(most))))
}

// Mutate returns a program with one or two changes, most of which make something larger.
func (p Program) Mutate(r *rand.Rand) Program {
	out := slices.Clone(p)
	for range 1 + r.IntN(2) {
		at := r.IntN(len(out))
		s := &out[at]
		scale := func(n *int, most int) {
			if r.IntN(4) == 0 {
				*n = max(1, *n/4)
			} else {
				*n = min(most, *n*(2+r.IntN(7)))
			}
		}
		switch r.IntN(10) {
		case 0, 1:
			scale(&s.Rows, maxRows)
		case 2:
			scale(&s.Width, maxWidth)
		case 3, 4:
			scale(&s.Count, maxCount)
		case 5, 6:
			scale(&s.Repeat, maxRepeat)
		case 7:
			s.Join = Join(r.IntN(4))
		default:
			added := drawStep(r, allKinds[r.IntN(len(allKinds))].name)
			added.Rel = s.Rel
			out = slices.Insert(out, r.IntN(len(out)+1), added)
		}
	}
	return out
}
