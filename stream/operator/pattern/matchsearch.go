package pattern

import (
	"slices"

	"weir/stream/operator"
	"weir/stream/value"
)

// MaxSearchDepth bounds the memory of a search by limiting both its continuation stack and its
// stack of choice points. Each search step adds at most one entry to each, so a search that stays
// within the step limit of a view or transaction never reaches this limit.
const MaxSearchDepth = 1 << 21

// matchSearch finds matches in the rows of one partition at a time, in the pattern's order of
// preference. It is a backtracking matcher with explicit stacks. Some patterns take exponential
// time, so every step counts towards the context's row limit.
type matchSearch struct {
	partialMatch
	conts    []position // continuations: where to resume once a subpattern has matched; a linked list
	choices  []choice   // untried alternatives, with the preferred one last
	mostHeld int        // high-water mark of both stacks combined, in this step
	steps    int
	errs     []matchError
	known    map[matchErrorKey]bool
}

// position is a point in the execution of a pattern.
type position struct {
	p    *MatchPattern
	n    int32 // parts of p matched so far or, for an alternation, tried so far
	then int32 // the continuation of p: an index into conts, or accept
	do   action
}

const accept = -1

// action is what the search does at a position.
type action uint8

const (
	enter   action = iota // start matching p; counts as one step
	advance               // continue in p after n parts
	descend               // match the next part of p
	leave                 // p has matched
	fail                  // backtrack to the last choice point
)

// choice is a choice point: a position to backtrack to, with the lengths that the match and conts
// had when it was recorded.
type choice struct {
	position
	rows, conts int32
}

// matchError records that a DEFINE condition raised an error for a row.
type matchError struct {
	row         int
	name, state string
}

type matchErrorKey struct{ row, symbol int }

func newMatchSearch(ctx *operator.Context, spec *MatchSpec, in []value.Type) *matchSearch {
	return &matchSearch{partialMatch: partialMatch{ctx: ctx, spec: spec, in: in}}
}

// begin starts a search over the rows of a new partition.
func (s *matchSearch) begin(rows [][]value.Datum) {
	s.reset(rows)
	s.steps, s.errs, s.known = 0, nil, nil
}

// from finds the match that begins at row start. It returns the index of the row after the match,
// or -1 if there is no match.
func (s *matchSearch) from(start int) int {
	s.truncate(0)
	s.start, s.conts, s.choices = start, s.conts[:0], s.choices[:0]
	for at := (position{p: s.spec.Pattern, then: accept}); ; {
		charge(s.ctx, moveWork)
		switch at.do {
		case enter:
			at.do = s.enter(at.p)
		case advance:
			at.do = s.advance(at)
		case descend:
			at = s.descend(at)
		case leave:
			if at.then == accept {
				return start + len(s.symbols)
			}
			at = s.conts[at.then]
		case fail:
			if len(s.choices) == 0 {
				return -1
			}
			c := s.choices[len(s.choices)-1]
			s.choices, s.conts, at = s.choices[:len(s.choices)-1], s.conts[:c.conts], c.position
			s.truncate(int(c.rows))
		}
	}
}

func (s *matchSearch) enter(p *MatchPattern) action {
	s.steps++
	s.ctx.Bound(s.steps)
	s.ctx.Again(0)
	switch {
	case p.Kind != MatchSymbol:
		return advance
	case s.take(p.Symbol):
		return leave
	}
	return fail
}

// advance chooses between matching another part and leaving the pattern, and records the
// alternative as a choice point.
func (s *matchSearch) advance(at position) action {
	p, n := at.p, int(at.n)
	switch {
	case p.Kind == MatchAlt:
		if at.n++; int(at.n) < len(p.Parts) {
			s.pushChoice(at, advance)
		}
		return descend
	case p.Kind == MatchConcat && n == len(p.Parts), p.Kind == MatchRepeat && n == p.Max:
		return leave
	case p.Kind == MatchConcat, n < p.Min:
		return descend
	case p.Reluctant:
		s.pushChoice(at, descend)
		return leave
	}
	s.pushChoice(at, leave)
	return descend
}

// descend returns the position at the start of the next part.
func (s *matchSearch) descend(at position) position {
	part := at.p.Parts[0]
	if at.p.Kind != MatchRepeat {
		part = at.p.Parts[at.n]
	}
	if at.p.Kind == MatchAlt {
		return position{p: part, then: at.then}
	}
	s.conts = reserve(s, s.conts)
	s.conts = append(s.conts, position{p: at.p, n: at.n + 1, then: at.then, do: advance})
	return position{p: part, then: int32(len(s.conts) - 1)}
}

func (s *matchSearch) pushChoice(at position, do action) {
	s.choices = reserve(s, s.choices)
	at.do = do
	s.choices = append(s.choices, choice{at, int32(len(s.symbols)), int32(len(s.conts))})
}

// reserve makes room for one more entry on a stack, or aborts the search if the stack is at its
// limit.
func reserve[T any](s *matchSearch, stack []T) []T {
	if len(stack) >= MaxSearchDepth {
		panic(operator.TooManyRows{})
	}
	if held := len(s.conts) + len(s.choices); held == s.mostHeld {
		s.mostHeld++
		charge(s.ctx, holdWork)
	}
	if len(stack) == cap(stack) {
		// double: append grows large slices by only a quarter, which copies too often
		stack = slices.Grow(stack, len(stack)+1)
	}
	return stack
}

// take assigns symbol to the next row, and reports whether the symbol's definition and the WITHIN
// bound allow that. On failure, the row may remain in the match until the search backtracks.
func (s *matchSearch) take(symbol int) bool {
	next := s.start + len(s.symbols)
	if next >= len(s.rows) {
		return false
	}
	if w, c := s.spec.Within, s.spec.TimeCol; w > 0 {
		span := s.rows[next][c].I - s.rows[s.start][c].I
		if span > w || span < 0 && s.ctx.ChecksOverflow() {
			return false
		}
	}
	s.push(symbol)
	e := s.spec.Defines[symbol]
	if e == nil {
		return true
	}
	s.read(s.spec.defines[symbol].navs, 0)
	charge(s.ctx, s.spec.defines[symbol].work)
	d, err := s.eval(e)
	if k := (matchErrorKey{next, symbol}); err != nil && !s.known[k] {
		if s.known == nil {
			s.known = map[matchErrorKey]bool{}
		}
		s.known[k] = true
		s.errs = append(s.errs, matchError{next, s.spec.defineName(symbol), err.SQLState})
	}
	return err == nil && d.Bool()
}

// next returns the row at which the search resumes after a match of the rows [at, end), according
// to AFTER MATCH SKIP.
func (s *matchSearch) next(at, end int) int {
	switch s.spec.Skip {
	case MatchToNext:
		return at + 1
	case MatchToFirst, MatchToLast:
		to := -1
		for i, symbol := range s.symbols {
			if s.spec.covers(s.spec.SkipTo, int(symbol)) && (to < 0 || s.spec.Skip == MatchToLast) {
				to = at + i
			}
		}
		return max(to, at+1) // skipping to the start of the match would loop forever
	}
	return end
}
