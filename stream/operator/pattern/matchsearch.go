package pattern

import (
	"slices"

	"weir/stream/expr"
	"weir/stream/operator"
	"weir/stream/value"
)

// MaxSearchDepth bounds the memory of a search: how many continuations, and how many alternatives,
// it may hold at once. A step adds at most one of each, so a search within the steps that a view or
// a transaction may take never reaches it.
const MaxSearchDepth = 1 << 21

// matchSearch looks for matches in the rows of one partition at a time, in the order that the
// pattern prefers. It backtracks over explicit stacks. Every step counts against the bound of the
// context, since patterns can be made that take exponential time.
type matchSearch struct {
	matched
	conts    []position // what follows once a part has matched; they link to each other
	choices  []choice   // alternatives that are left to try, the preferred one last
	mostHeld int        // entries of both stacks together, in this step
	steps    int
	errs     []matchError
	known    map[matchErrorKey]bool
}

// position is a place in a pattern.
type position struct {
	p    *MatchPattern
	n    int32 // parts of p that have matched or, of alternatives, have been tried
	then int32 // what follows p: an index of conts, or accept
	do   action
}

const accept = -1

// action is what the search does at a position.
type action uint8

const (
	enter   action = iota // begin to match p; this is a step
	advance               // go on in p after n parts
	descend               // match the next part of p
	leave                 // p has matched
	fail                  // go back to the last choice
)

// choice is a position to go back to, with the lengths of the match and of conts at that time.
type choice struct {
	position
	rows, conts int32
}

// matchError is a definition that failed on a row.
type matchError struct {
	row         int
	name, state string
}

type matchErrorKey struct{ row, symbol int }

func newMatchSearch(ctx *operator.Context, spec *MatchSpec, in []value.Type) *matchSearch {
	return &matchSearch{matched: matched{ctx: ctx, spec: spec, in: in}}
}

// begin turns to the rows of another partition.
func (s *matchSearch) begin(rows [][]value.Datum) {
	s.reset(rows)
	s.steps, s.errs, s.known = 0, nil, nil
}

// from finds the match that starts at a row and returns the row after it, -1 if there is none.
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

// advance decides between matching another part and leaving, and keeps the other way as a choice.
func (s *matchSearch) advance(at position) action {
	p, n := at.p, int(at.n)
	switch {
	case p.Kind == MatchAlt:
		if at.n++; int(at.n) < len(p.Parts) {
			s.keep(at, advance)
		}
		return descend
	case p.Kind == MatchConcat && n == len(p.Parts), p.Kind == MatchRepeat && n == p.Max:
		return leave
	case p.Kind == MatchConcat, n < p.Min:
		return descend
	case p.Reluctant:
		s.keep(at, descend)
		return leave
	}
	s.keep(at, leave)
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

func (s *matchSearch) keep(at position, do action) {
	s.choices = reserve(s, s.choices)
	at.do = do
	s.choices = append(s.choices, choice{at, int32(len(s.symbols)), int32(len(s.conts))})
}

// reserve allocates one more entry of a stack, or ends the search.
func reserve[T any](s *matchSearch, stack []T) []T {
	if len(stack) >= MaxSearchDepth {
		panic(operator.TooManyRows{})
	}
	if held := len(s.conts) + len(s.choices); held == s.mostHeld {
		s.mostHeld++
		charge(s.ctx, holdWork)
	}
	if len(stack) == cap(stack) { // append grows large slices by a quarter, and copies them too often
		stack = slices.Grow(stack, len(stack)+1)
	}
	return stack
}

// take takes the next row as a symbol if its definition and the bound in time allow that. If not,
// the row may stay in the match until the search goes back.
func (s *matchSearch) take(symbol int) bool {
	next := s.start + len(s.symbols)
	if next >= len(s.rows) {
		return false
	}
	if w, c := s.spec.Within, s.spec.TimeCol; w > 0 && s.rows[next][c].I-s.rows[s.start][c].I > w {
		return false
	}
	s.push(symbol)
	e := s.spec.Defines[symbol]
	if e == nil {
		return true
	}
	s.read(s.spec.defines[symbol].navs, 0)
	charge(s.ctx, s.spec.defines[symbol].work)
	d, err := expr.EvalRow(e, s.values, s.ctx.Env)
	if k := (matchErrorKey{next, symbol}); err != nil && !s.known[k] {
		if s.known == nil {
			s.known = map[matchErrorKey]bool{}
		}
		s.known[k] = true
		s.errs = append(s.errs, matchError{next, s.spec.defineName(symbol), err.SQLState})
	}
	return err == nil && d.Bool()
}

// next is where the search goes on after a match from at to the row before end.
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
		return max(to, at+1) // a skip to where the match began would never end
	}
	return end
}
