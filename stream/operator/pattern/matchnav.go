package pattern

import (
	"weir/stream/agg"
	"weir/stream/expr"
	"weir/stream/operator"
	"weir/stream/value"
)

// partialMatch is the current candidate match, which grows and shrinks at its end, together with
// the data that navigations read. The cost of evaluating a navigation does not depend on the length
// of the match.
type partialMatch struct {
	ctx     *operator.Context
	spec    *MatchSpec
	in      []value.Type
	rows    [][]value.Datum // the rows of the partition
	start   int             // index of the first row of the match
	symbols []uint8         // the symbol assigned to each row of the match
	// sets lists the rows of the match for each symbol and subset that a navigation reads. It is
	// indexed by symbol number plus 1.
	sets       [][]matchedRow
	pushes     int64
	aggregates []*aggregate  // indexed by navigation; nil until first read
	values     []value.Datum // the most recently read value of each navigation
	// failures has the error of each aggregate that failed when it was last read.
	failures map[int]*value.Error
}

// matchedRow is a row of a match together with the unique sequence number of the push that added
// it. If a set still has the same sequence number at some position, then all earlier positions are
// unchanged too.
type matchedRow struct {
	row  int
	push int64
}

// aggregate is the state of an aggregate navigation. It catches up with its set of rows lazily,
// whenever it is read.
type aggregate struct {
	*agg.Stack
	pushes []int64 // sequence numbers of the rows on the stack
}

func (m *partialMatch) reset(rows [][]value.Datum) {
	if m.sets == nil {
		charge(m.ctx, valueWork*int64(len(m.spec.Navs)))
		m.sets = make([][]matchedRow, 1+len(m.spec.Symbols)+len(m.spec.Subsets))
		m.aggregates = make([]*aggregate, len(m.spec.Navs))
		m.values, m.failures = make([]value.Datum, len(m.spec.Navs)), map[int]*value.Error{}
	}
	m.truncate(0)
	m.rows = rows
}

// push adds the next row to the match.
func (m *partialMatch) push(symbol int) {
	sets := m.spec.tracked[symbol]
	charge(m.ctx, setWork*int64(len(sets)))
	m.pushes++
	for _, set := range sets {
		m.sets[set] = append(m.sets[set], matchedRow{m.start + len(m.symbols), m.pushes})
	}
	m.symbols = append(m.symbols, uint8(symbol))
}

// truncate shortens the match to its first n rows.
func (m *partialMatch) truncate(n int) {
	for _, symbol := range m.symbols[n:] {
		for _, set := range m.spec.tracked[symbol] {
			m.sets[set] = m.sets[set][:len(m.sets[set])-1]
		}
	}
	m.symbols = m.symbols[:n]
}

// read updates the values of the given navigations. number is the MATCH_NUMBER.
func (m *partialMatch) read(navs []int, number int) {
	charge(m.ctx, navWork*int64(len(navs)))
	for _, i := range navs {
		switch v := &m.spec.Navs[i]; v.Kind {
		case MatchNumber:
			m.values[i] = value.NewInt8(int64(number))
		case MatchClassifier:
			m.values[i] = value.NewText(m.spec.Symbols[m.symbols[len(m.symbols)-1]])
		case MatchAggregate:
			m.values[i] = m.aggregate(i)
		default:
			m.values[i] = m.navigate(v)
		}
	}
}

func (m *partialMatch) navigate(v *MatchNav) value.Datum {
	set, i := m.sets[v.Symbol+1], v.Offset
	if v.Kind == MatchLast {
		i = len(set) - 1 - v.Offset
	}
	if i < 0 || i >= len(set) {
		return value.NullDatum
	}
	if at := set[i].row + v.Shift; at >= 0 && at < len(m.rows) {
		return m.rows[at][v.Col]
	}
	return value.NullDatum
}

// aggregate computes navigation i incrementally, from the rows that have left and joined its set
// since it was last read.
func (m *partialMatch) aggregate(i int) value.Datum {
	v := &m.spec.Navs[i]
	set := m.sets[v.Symbol+1]
	if v.Call.SumsRows() {
		return value.NewInt8(int64(len(set)))
	}
	a := m.aggregates[i]
	if a == nil {
		charge(m.ctx, newAggregateWork)
		a = &aggregate{Stack: agg.NewStack(v.Call, m.in)}
		m.aggregates[i] = a
	}
	update := int64(updateWork)
	if v.Call.DistinctMatters() {
		update = distinctWork
	}
	n := len(a.pushes)
	for ; n > len(set) || n > 0 && a.pushes[n-1] != set[n-1].push; n-- {
		charge(m.ctx, update+bytesWork(len(a.Pop().S)))
	}
	a.pushes = a.pushes[:n]
	for _, r := range set[n:] {
		d := &m.rows[r.row][v.Call.Arg]
		charge(m.ctx, update+bytesWork(d.VarBytes()+a.Extra()))
		a.Push(d)
		a.pushes = append(a.pushes, r.push)
	}
	charge(m.ctx, resultWork+bytesWork(a.Extra()))
	d, err := a.Result()
	if delete(m.failures, i); err != nil && !m.ctx.NullForFailedAggregates {
		m.failures[i] = err
	}
	return d
}

// eval evaluates an expression over the navigations. It fails if it has an aggregate that failed.
func (m *partialMatch) eval(e expr.Expr) (value.Datum, *value.Error) {
	if len(m.failures) > 0 {
		for _, i := range expr.Columns(e) {
			if err := m.failures[i]; err != nil {
				return value.Datum{}, err
			}
		}
	}
	return expr.EvalRow(e, m.values, m.ctx.Env)
}
