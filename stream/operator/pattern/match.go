package pattern

import (
	"bytes"
	"encoding/binary"
	"slices"

	"weir/stream/batch"
	"weir/stream/operator"
	"weir/stream/row"
	"weir/stream/state"
	"weir/stream/value"
)

// Match implements MATCH_RECOGNIZE. Each partition that a delta touches is searched before and
// after applying the delta, and the difference is emitted. Rows whose matches the watermark has
// made final are then dropped from the state; those matches are never retracted.
//
// It has three states:
//
//   - State 0 maps partition ++ row to a weight, for the rows whose matches are not yet final.
//   - State 1 maps a partition to the number of its final matches (if matches are numbered) and the
//     number of leading stored rows that are retained only for PREV. There is no entry if both are
//     0.
//   - State 2 has the keys time ++ partition, and schedules partitions for finalisation. A
//     partition is due when the watermark has passed the time of its first open row by more than
//     Within, or when it has obsolete rows that are waiting to be freed.
type Match struct {
	op        int
	spec      *MatchSpec
	partition []int
	in, types []value.Type
	timed     bool
	rows      state.Runs
	finalized state.Runs
	due       state.Runs
}

// NewMatch returns a Match operator. timed specifies whether the time column is watermarked.
// Without that and a WITHIN bound, no match ever becomes final.
func NewMatch(op int, spec *MatchSpec, partition []int, in, types []value.Type, timed bool) *Match {
	spec.prepare()
	return &Match{
		op: op, spec: spec, partition: partition, in: in, types: types,
		timed: timed && spec.Within > 0,
	}
}

// Name implements Operator.
func (m *Match) Name() string { return "match" }

// Types implements Operator.
func (m *Match) Types() []value.Type { return m.types }

// States implements Operator.
func (m *Match) States() []state.Operator {
	return []state.Operator{&m.rows, &m.finalized, &m.due}
}

// Step implements Operator.
func (m *Match) Step(ctx *operator.Context, in []operator.Delta) operator.Delta {
	before := m.rows.Version()
	keys := m.absorb(ctx, in[0].Rows)
	m.prefetch(keys)
	out := batch.NewBuilder(m.types, len(keys))
	s := newMatchSearch(ctx, m.spec, m.in)
	for _, k := range keys {
		m.search(s, out, k, before, -1)
		m.search(s, out, k, m.rows.Version(), 1)
	}
	if m.timed {
		m.finalize(s, keys, in[0].Mark(m.spec.TimeCol))
	}
	if out.Len() == 0 {
		return operator.Delta{}
	}
	return operator.Delta{Rows: operator.RowsOrNil(out.Batch().Consolidate())}
}

// prefetch loads the state of the given partitions, which will be read in this order.
func (m *Match) prefetch(keys [][]byte) {
	m.rows.Version().PrefetchKeys(keys)
	m.finalized.Version().PrefetchKeys(keys)
}

// absorb adds a delta to the state and returns the sorted keys of the partitions that it touches.
func (m *Match) absorb(ctx *operator.Context, b *batch.Batch) (keys [][]byte) {
	if b == nil {
		return nil
	}
	list := operator.NewEntries(b.Len, 48)
	cols := make([]*value.Vec, len(m.partition))
	for i, c := range m.partition {
		cols[i] = b.Cols[c]
	}
	cuts := make([]int, 0, b.Len)
	for i := range b.Len {
		if b.Cols[m.spec.TimeCol].IsNull(i) {
			continue
		}
		start := len(list.Arena)
		list.Arena = row.AppendKey(list.Arena, cols, i)
		cuts = append(cuts, len(list.Arena)-start)
		list.Arena = row.AppendRow(list.Arena, b.Cols, i)
		list.Close(i, b.Weight(i))
	}
	ctx.Wrote(list.AddTo(&m.rows))
	for _, at := range list.Sorted() {
		k := list.Key(at)[:cuts[at]]
		if n := len(keys); n == 0 || !bytes.Equal(keys[n-1], k) {
			keys = append(keys, k)
		}
	}
	return keys
}

// storedRows returns the stored rows of a partition in order. A row of weight w is repeated w
// times.
func (m *Match) storedRows(
	ctx *operator.Context, key []byte, v state.Version,
) (rows [][]value.Datum) {
	v.ScanPrefix(key, func(k, w []byte) bool {
		ctx.Again(len(k))
		vals, err := row.DecodeRow(m.in, k[len(key):])
		if err != nil {
			panic("operator: own match row does not decode: " + err.Error())
		}
		for range operator.WeightOf(w) {
			ctx.Bound(len(rows))
			ctx.Env.Meter.ParseValues(vals...)
			charge(ctx, rowWork+valueWork*int64(len(vals))+bytesWork(len(k)))
			rows = append(rows, vals)
		}
		return true
	})
	slices.SortStableFunc(rows, func(a, b []value.Datum) int {
		if charge(ctx, compareWork); a[m.spec.TimeCol].I == b[m.spec.TimeCol].I {
			charge(ctx, int64(len(a))+bytesWork(sizeOf(a))/16)
		}
		return m.spec.compare(a, b)
	})
	return rows
}

// final returns a partition's entry in state 1: the number of final matches and the number of
// leading rows.
func (m *Match) final(key []byte) (matches, leading int) {
	m.finalized.Version().ProbeSorted([][]byte{key}, func(_ int, v []byte) {
		if v != nil {
			a, n := binary.Uvarint(v)
			b, _ := binary.Uvarint(v[n:])
			matches, leading = int(a), int(b)
		}
	})
	return matches, leading
}

// search emits the matches of a partition, and any errors that the search raises, with the given
// weight.
func (m *Match) search(
	s *matchSearch, out *batch.Builder, key []byte, v state.Version, weight int64,
) {
	ctx := s.ctx
	rows := m.storedRows(ctx, key, v)
	if len(rows) == 0 {
		return
	}
	number, start := m.final(key)
	s.begin(rows)
	for at := start; at < len(rows); {
		end := s.from(at)
		if end < 0 {
			at++
			continue
		}
		number++
		m.measure(ctx, out, s, number, weight)
		at = s.next(at, end)
	}
	for _, e := range s.errs {
		m.fail(ctx, e.name, e.state, rows[e.row], weight)
	}
}

// measure emits the most recently found match: either one row with the measures evaluated at the
// end of the match, or for ALL ROWS PER MATCH each row with the measures evaluated at that row.
func (m *Match) measure(
	ctx *operator.Context, out *batch.Builder, s *matchSearch, number int, weight int64,
) {
	navs := m.spec.measures.navs
	s.read(navs, number)
	if !m.spec.AllRows {
		m.measureRow(ctx, out, s, s.rows[s.start], weight)
		return
	}
	running := slices.DeleteFunc(slices.Clone(navs), func(i int) bool { return m.spec.Navs[i].Final })
	symbols := slices.Clone(s.symbols)
	s.truncate(0)
	for i, symbol := range symbols {
		s.push(int(symbol))
		s.read(running, number)
		m.measureRow(ctx, out, s, s.rows[s.start+i], weight)
	}
}

// measureRow emits one output row with its measures. If a measure fails, the row goes to the error
// relation instead.
func (m *Match) measureRow(
	ctx *operator.Context, out *batch.Builder, s *matchSearch, of []value.Datum, weight int64,
) {
	charge(ctx, rowWork+valueWork*int64(len(m.types))+m.spec.measures.work)
	vals := make([]value.Datum, 0, len(m.types))
	for i, c := range m.spec.Lead {
		if i < len(m.partition) {
			vals = append(vals, row.Canonical(m.types[i], of[c]))
			continue
		}
		vals = append(vals, of[c])
	}
	for i, e := range m.spec.Measures {
		d, err := s.eval(e)
		if err != nil {
			m.fail(ctx, m.spec.Names[i], err.SQLState, of, weight)
			return
		}
		vals = append(vals, d)
	}
	for _, c := range m.spec.Rest {
		vals = append(vals, of[c])
	}
	charge(ctx, bytesWork(sizeOf(vals)))
	out.Add(vals, weight)
	ctx.Bound(out.Len())
}

func (m *Match) fail(
	ctx *operator.Context, name, sqlState string, vals []value.Datum, weight int64,
) {
	charge(ctx, errorWork+rowWork*int64(len(vals))+bytesWork(sizeOf(vals)))
	cols := make([]*value.Vec, len(vals))
	for i, d := range vals {
		cols[i] = value.FromDatums(m.in[i], d)
	}
	ctx.Errors.Add(m.op, name, sqlState, cols, 0, weight)
}
