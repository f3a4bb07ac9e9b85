package pattern

import (
	"slices"
	"strconv"

	"weir/stream/agg"
	"weir/stream/expr"
	"weir/stream/value"
)

// The values of these types equal their counterparts in package plan.
type (
	// MatchPatternKind is the kind of a pattern node.
	MatchPatternKind uint8
	// MatchNavKind specifies what a navigation reads.
	MatchNavKind uint8
	// MatchSkip specifies where the search resumes after a match.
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

// MatchNav is a navigation: a value that is read from the rows of a match. For MatchAggregate, Call
// is the aggregate over the rows of Symbol.
type MatchNav struct {
	Kind                       MatchNavKind
	Symbol, Col, Offset, Shift int
	Final                      bool
	Call                       agg.Call
}

// MatchSpec configures a Match operator. Its fields correspond to those of plan.Match.
type MatchSpec struct {
	TimeCol  int
	Visible  []int // columns that break ties between equal times
	Symbols  []string
	Pattern  *MatchPattern
	Navs     []MatchNav
	Defines  []expr.Expr
	Measures []expr.Expr
	Names    []string // names of the measures
	Within   int64
	Skip     MatchSkip
	SkipTo   int
	AllRows  bool
	Lead     []int   // input columns that precede the measures in the output
	Rest     []int   // input columns that follow the measures
	Subsets  [][]int // sets of symbols, numbered consecutively after Symbols
	// Work returns the cost of one evaluation of an expression, excluding its function calls, in 64ths
	// of a unit.
	Work func(expr.Expr) int64

	// The fields below are derived by prepare.
	defines    []evaluation // indexed by symbol
	measures   evaluation   // all measures combined
	tracked    [][]int      // for each symbol, the indexes into partialMatch.sets that its rows join
	numbered   bool         // MATCH_NUMBER is used
	lookBehind int          // how many rows before a match PREV can read
	lookAhead  int          // how many rows after a match NEXT can read
}

// evaluation lists the navigations that some expressions read, and the cost of evaluating the
// expressions.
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
		s.lookBehind, s.lookAhead = max(s.lookBehind, -v.Shift), max(s.lookAhead, v.Shift)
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

// covers reports whether symbol belongs to asked, which is a symbol, a subset, or -1 for any
// symbol.
func (s *MatchSpec) covers(asked, symbol int) bool {
	if asked >= len(s.Symbols) {
		return slices.Contains(s.Subsets[asked-len(s.Symbols)], symbol)
	}
	return asked < 0 || asked == symbol
}

// compare orders rows by time, then by all visible columns.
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

// defineName returns the name under which errors in a symbol's definition appear in the error
// relation.
func (s *MatchSpec) defineName(symbol int) string {
	if symbol < len(s.Symbols) {
		return s.Symbols[symbol]
	}
	return strconv.Itoa(symbol)
}
