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

// shrink returns a smaller program with the same kind of difference. It removes runs of statements
// by delta debugging (Zeller and Hildebrandt, 2002), and then simplifies the trees of the rest.
func (t *Tester) shrink(ctx context.Context, program []statement, d *Difference) (
	[]statement, *Difference,
) {
	s := &shrinker{Tester: t, found: d}
	program = s.dropStatements(ctx, program)
	for i := len(program) - 1; i >= 0; i-- {
		s.simplify(ctx, program, program[i].root)
	}
	return s.dropStatements(ctx, program), s.found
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

func (s *shrinker) dropStatements(ctx context.Context, program []statement) []statement {
	for size := len(program) - 1; size > 0; size /= 2 {
		for end := len(program) - 1; end > 0; end -= size {
			shorter := slices.Concat(program[:max(0, end-size)], program[end:])
			if s.fails(ctx, shorter) {
				program = shorter
			}
		}
	}
	return program
}

// simplify tries smaller forms of a node in place, and then recurses into its children.
func (s *shrinker) simplify(ctx context.Context, program []statement, n *node) {
	for again := true; again; {
		again = false
		original := *n
		for _, smaller := range smallerForms(n) {
			if *n = *smaller; s.fails(ctx, program) {
				again = true
				break
			}
			*n = original
		}
	}
	for _, c := range n.children {
		s.simplify(ctx, program, c)
	}
}

// simplest has a replacement for some rules of routine programs.
var simplest = map[string]string{
	"stmt": "NULL;", "stmts": "NULL;", "trigger_step": "NULL;", "term": "1", "predicate": "true",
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
		forms = append(forms, text("NULL::"+t.sql))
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
