package sqldiff

import (
	"context"
	"errors"
	"slices"
)

// maxReplays bounds the work of shrinking one program.
const maxReplays = 400

type shrinker struct {
	*Tester
	found   *Difference
	replays int
}

// shrink returns a smaller program with the same kind of difference. It removes statements, and
// simplifies the trees of the rest.
func (t *Tester) shrink(ctx context.Context, program []statement, d *Difference) (
	[]statement, *Difference,
) {
	s := &shrinker{Tester: t, found: d}
	last := program[len(program)-1]
	fails := func(before []statement) bool { return s.fails(ctx, append(slices.Clip(before), last)) }
	before := dropRuns(program[:len(program)-1], fails)
	simplify(last.root, func() bool { return fails(before) })
	for _, one := range slices.Backward(before) {
		simplify(one.root, func() bool { return fails(before) })
	}
	return append(slices.Clip(dropRuns(before, fails)), last), s.found
}

// fails replays a program, and reports whether its last statement shows the difference.
func (s *shrinker) fails(ctx context.Context, program []statement) bool {
	r := &run{weir: s.weir, postgres: s.postgres, routines: s.routines}
	if s.replays++; s.replays > maxReplays || r.begin(ctx) != nil {
		return false
	}
	for i, one := range program {
		if _, err := r.step(ctx, one); err != nil {
			d, ok := errors.AsType[*Difference](err)
			if !ok || d.Kind != s.found.Kind || i < len(program)-1 {
				return false
			}
			s.found = d
			return true
		}
	}
	return false
}

// dropRuns removes runs of items for as long as the rest fails, by delta debugging (Zeller and
// Hildebrandt, 2002).
func dropRuns[T any](items []T, fails func([]T) bool) []T {
	for size := len(items); size > 0; size /= 2 {
		for end := len(items); end > 0; end -= size {
			if shorter := slices.Concat(items[:max(0, end-size)], items[end:]); fails(shorter) {
				items = shorter
			}
		}
	}
	return items
}

// simplify tries smaller forms of a node in place, and then recurses into its children.
func simplify(n *node, fails func() bool) {
	for again := true; again; {
		again = false
		original := *n
		for _, smaller := range smallerForms(n) {
			if *n = *smaller; fails() {
				again = true
				break
			}
			*n = original
		}
	}
	for _, c := range n.children {
		simplify(c, fails)
	}
}

// simplest has a replacement for some rules of routine programs, and of views.
var simplest = map[string]string{
	"stmt": "NULL;", "stmts": "NULL;", "trigger_step": "NULL;", "term": "1", "predicate": "true",
	"restriction": "", "joined_table": "", "big": "1", "text": "'a'",
}

func smallerForms(n *node) (forms []*node) {
	switch {
	case n.optional:
		return []*node{text("")}
	case n.list && len(n.children) > 1:
		for i := range n.children {
			rest := slices.Concat(n.children[:i], n.children[i+1:])
			forms = append(forms, &node{symbol: n.symbol, list: true, children: rest})
		}
		return forms
	case n.symbol == "":
		return nil
	}
	if t := types[n.symbol]; t != nil && len(n.String()) > 30 {
		forms = append(forms, text("CAST(NULL AS "+t.sql+")"))
		if t.name == "bool" {
			forms = append(forms, text("true"))
		}
	}
	if least, ok := simplest[n.symbol]; ok && n.String() != least {
		forms = append(forms, text(least))
	}
	n.walk(func(c *node) {
		if c != n && c.symbol == n.symbol && len(forms) < 5 {
			forms = append(forms, c)
		}
	})
	return forms
}
