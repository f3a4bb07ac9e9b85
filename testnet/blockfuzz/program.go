package blockfuzz

import (
	"fmt"
	"math"
	"math/rand/v2"
	"slices"
	"strings"
)

// Program is the sequence of operations that one member sends to a new network.
type Program []Step

// Step is one kind of operation with its sizes.
type Step struct {
	Kind string // name of an entry of allKinds
	// Rel and Other are the indexes of the relations that the step uses.
	Rel, Other int
	// Rows is a number of rows, Width the bytes in a value, and Count a number of parts (columns,
	// indexes or levels of nesting). Each kind ignores the sizes that it does not need.
	Rows, Width, Count int
	Repeat             int // number of repetitions
	Join               Join
}

// Join specifies whether a step shares a block or a transaction with the previous step.
type Join int

// With OneTx and SameTx, all repetitions of a step are in one transaction. Otherwise each has its
// own.
const (
	NewBlock Join = iota
	OneTx         // in a new block
	SameBlock
	SameTx
)

// Maximum sizes of a step.
const (
	maxRows   = 131_072
	maxWidth  = 60_000
	maxCount  = 1024
	maxRepeat = 8192
)

// String returns the program as Go source, to be pasted into a test.
func (p Program) String() string {
	var b strings.Builder
	b.WriteString("Program{\n")
	for _, s := range p {
		fmt.Fprintf(&b, "\t{%q, %d, %d, %d, %d, %d, %d, %d},\n",
			s.Kind, s.Rel, s.Other, s.Rows, s.Width, s.Count, s.Repeat, s.Join)
	}
	return b.String() + "}"
}

// Generate returns a random program, typically with DDL first, then rows, then any kind of step.
func Generate(r *rand.Rand) Program {
	var p Program
	focus := r.IntN(len(relations))
	add := func(n int, from ...[]kind) {
		all := slices.Concat(from...)
		for range n {
			s := randomStep(r, all[r.IntN(len(all))].name)
			if r.IntN(4) > 0 {
				s.Rel = focus
			}
			p = append(p, s)
		}
	}
	add(r.IntN(3), definitions)
	add(r.IntN(3), views, modules, models, routines, additions)
	add(1+r.IntN(2), loads)
	add(1+r.IntN(4), definitions, views, loads, statements, statements, modules, models, others,
		routines, additions, scattered)
	return p
}

func randomStep(r *rand.Rand, name string) Step {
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

// Mutate returns a copy of the program with one or two changes, which usually increase a size.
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
			added := randomStep(r, allKinds[r.IntN(len(allKinds))].name)
			added.Rel = s.Rel
			out = slices.Insert(out, r.IntN(len(out)+1), added)
		}
	}
	return out
}
