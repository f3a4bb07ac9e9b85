package blockfuzz

import (
	"regexp"
	"slices"
	"strings"
)

// shapes are the sizes at which a sweep tries each kind. Each makes other terms of a cost dominate:
// rows, bytes, parts, the product of all three, transactions, and the weights of rows.
var shapes = []Step{
	{Rows: 4096, Width: 4, Count: 2, Repeat: 1},
	{Rows: 48, Width: 20_000, Count: 2, Repeat: 1},
	{Rows: 32, Width: 4, Count: 200, Repeat: 1},
	{Rows: 400, Width: 400, Count: 16, Repeat: 1},
	{Rows: 32, Width: 4, Count: 2, Repeat: 200},
	{Rows: 8, Width: 4, Count: 2, Repeat: 1, Rel: duplicated},
}

// manyLookups is a further shape for the scattered kinds. Under the default budgets, it can read
// more leaves than are free.
var manyLookups = Step{Rows: 90_000, Width: 4, Count: 2, Repeat: 8}

// Indexes in names.
const table, other, stream, duplicated = 0, 1, 4, 5

// Sweep returns a program for each matching kind in each shape. It runs the kind between two loads,
// and then deletes the rows. A random search would take hours to draw every kind with large sizes.
func Sweep(kinds *regexp.Regexp) []Program {
	var programs []Program
	for _, k := range allKinds {
		if !kinds.MatchString(k.name) {
			continue
		}
		for _, shape := range shapes {
			programs = append(programs, around(k, shape))
		}
		if s := manyLookups; slices.Contains(scattered, k) {
			s.Kind, s.Other, s.Join = k.name, other, OneTx
			programs = append(programs, Program{s})
		}
	}
	return programs
}

// around returns the program that tries a kind in one shape.
func around(k kind, shape Step) Program {
	step := func(kind string, rel int, join Join) Step {
		s := shape
		s.Kind, s.Rel, s.Other, s.Repeat, s.Join = kind, rel, other, 1, join
		return s
	}
	load := Program{
		step("typed rows", table, NewBlock), step("typed upserts", other, SameBlock),
		step("typed rows", stream, SameBlock),
	}
	var p Program
	if shape.Rel == duplicated {
		p = append(p, step("duplicates", table, NewBlock))
	}
	p = append(p, load...)
	if strings.Contains(k.text, "$V") {
		p = append(p, step("all columns", shape.Rel, NewBlock))
	}
	tried := step(k.name, shape.Rel, NewBlock)
	tried.Repeat = shape.Repeat
	p = append(append(p, tried), load...)
	return append(p, step("delete", table, NewBlock))
}
