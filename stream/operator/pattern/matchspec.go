package pattern

import (
	"slices"
	"strconv"

	"weir/stream/agg"
	"weir/stream/expr"
	"weir/stream/value"
)

// The numbers of these kinds are those of plans.
type (
	// MatchPatternKind is a form of a pattern.
	MatchPatternKind uint8
	// MatchNavKind says which row a navigation reads.
	MatchNavKind uint8
	// MatchSkip says where a search goes on after a match.
	MatchSkip uint8
)

// The kinds.
const (
	MatchSymbol MatchPatternKind = 1
	MatchConcat MatchPatternKind = 2
	MatchAlt    MatchPatternKind = 3
	MatchRepeat MatchPatternKind = 4

	MatchLast       MatchNavKind = 1
	MatchFirst      MatchNavKind = 2
	MatchAggregate  MatchNavKind = 3
	MatchNumber     MatchNavKind = 4
	MatchClassifier MatchNavKind = 5

	MatchPastLast MatchSkip = 0
	MatchToNext   MatchSkip = 1
	MatchToFirst  MatchSkip = 2
	MatchToLast   MatchSkip = 3
)

// MatchPattern is a row pattern.
type MatchPattern struct {
	Kind      MatchPatternKind
	Symbol    int
	Parts     []*MatchPattern
	Min, Max  int
	Reluctant bool
}

// MatchNav is a value read from the rows of a match. Call is that of MatchAggregate, over the rows
// of its symbol.
type MatchNav struct {
	Kind                       MatchNavKind
	Symbol, Col, Offset, Shift int
	Final                      bool
	Call                       agg.Call
}

// MatchSpec is what a search needs to know; its fields are those of the plan's node.
type MatchSpec struct {
	TimeCol  int
	Visible  []int // columns that break ties of the time
	Symbols  []string
	Pattern  *MatchPattern
	Navs     []MatchNav
	Defines  []expr.Expr
	Measures []expr.Expr
	Names    []string // of the measures
	Within   int64
	Skip     MatchSkip
	SkipTo   int
	AllRows  bool
	Lead     []int   // input columns before the measures
	Rest     []int   // and behind them
	Subsets  [][]int // of symbols; as symbols they are numbered behind Symbols
	// Work is what one evaluation of an expression costs beyond its calls of functions, in 64ths of
	// a unit.
	Work func(expr.Expr) int64

	// The fields below are derived by prepare.
	defines  []evaluation // by symbol
	measures evaluation   // all of them
	tracked  [][]int      // by symbol: the symbols and subsets, plus 1, whose rows navigations read
	numbered bool         // the matches of a partition are counted
	behind   int          // how many rows before a match PREV can read
	ahead    int          // how many rows after it NEXT can read
}

// evaluation says which navigations some expressions read, and what evaluating them costs.
type evaluation struct {
	navs []int
	work int64
}

func (s *MatchSpec) prepare() {
	s.defines = make([]evaluation, len(s.Defines))
	for i, e := range s.Defines {
		if e != nil {
			s.defines[i] = s.evaluationOf(e)
		}
	}
	s.measures = s.evaluationOf(s.Measures...)
	s.tracked = make([][]int, len(s.Symbols))
	read := make([]bool, 1+len(s.Symbols)+len(s.Subsets))
	for _, v := range s.Navs {
		s.numbered = s.numbered || v.Kind == MatchNumber
		s.behind, s.ahead = max(s.behind, -v.Shift), max(s.ahead, v.Shift)
		read[v.Symbol+1] = true
	}
	for set, isRead := range read {
		for symbol := range s.Symbols {
			if isRead && s.covers(set-1, symbol) {
				s.tracked[symbol] = append(s.tracked[symbol], set)
			}
		}
	}
}

func (s *MatchSpec) evaluationOf(es ...expr.Expr) (out evaluation) {
	for _, e := range es {
		out.navs = append(out.navs, expr.Columns(e)...)
		out.work += s.Work(e)
	}
	slices.Sort(out.navs)
	out.navs = slices.Compact(out.navs)
	return out
}

// covers reports whether a row of a symbol is one of what is asked for: -1 is any symbol.
func (s *MatchSpec) covers(asked, symbol int) bool {
	if asked >= len(s.Symbols) {
		return slices.Contains(s.Subsets[asked-len(s.Symbols)], symbol)
	}
	return asked < 0 || asked == symbol
}

// compare orders rows by time, then by the whole visible row.
func (s *MatchSpec) compare(a, b []value.Datum) int {
	if x, y := a[s.TimeCol].I, b[s.TimeCol].I; x != y {
		if x < y {
			return -1
		}
		return 1
	}
	for _, c := range s.Visible {
		if d := value.CompareNulls(a[c], b[c], false); d != 0 {
			return d
		}
	}
	return 0
}

// defineName names a definition in the error relation.
func (s *MatchSpec) defineName(symbol int) string {
	if symbol < len(s.Symbols) {
		return s.Symbols[symbol]
	}
	return strconv.Itoa(symbol)
}
