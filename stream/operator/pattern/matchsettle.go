package pattern

import (
	"bytes"
	"encoding/binary"
	"slices"

	"weir/stream/operator"
	"weir/stream/row"
	"weir/stream/state"
	"weir/stream/value"
	"weir/stream/window"
)

// settle drops what is final in the partitions touched and in those that are due.
func (m *Match) settle(s *matchSearch, touched [][]byte, mark int64) {
	ctx := s.ctx
	keys := slices.Clone(touched)
	kind := m.in[m.spec.TimeCol].Kind
	bound := operator.MarkKey(kind, mark)
	var end []byte
	if mark != window.None {
		var due [][]byte
		due, end = ctx.Expired(&m.due, bound)
		for _, k := range due {
			keys = append(keys, k[len(bound):])
		}
	}
	slices.SortFunc(keys, bytes.Compare)
	keys = slices.CompactFunc(keys, bytes.Equal)
	m.announce(keys)
	var due []state.Change
	for _, k := range keys {
		if again, some := m.settleOne(s, k, mark); some {
			at := operator.MarkKey(kind, again)
			due = append(due, state.Change{Key: append(at, k...), Value: []byte{}})
		}
	}
	if end != nil {
		ctx.Free(&m.due, end)
	}
	slices.SortFunc(due, func(a, b state.Change) int { return bytes.Compare(a.Key, b.Key) })
	write(ctx, &m.due, due)
}

// write makes writes that only serve to forget: no more may go because of them.
func write(ctx *operator.Context, r *state.Runs, changes []state.Change) {
	r.Apply(changes)
	ctx.Wrote(changes)
	ctx.Forgot(len(changes))
}

// settleOne drops the rows of a partition whose matches are final, except those that PREV of a
// later row may read. It returns the time that the mark must pass before there is more to settle,
// if that is known.
func (m *Match) settleOne(s *matchSearch, key []byte, mark int64) (again int64, some bool) {
	ctx := s.ctx
	rows := m.kept(ctx, key, m.rows.Version())
	matches, leading := m.final(key)
	open, found := leading, matches
	s.begin(rows)
	if mark != window.None {
		for m.spec.final(rows, open, mark) {
			end := s.from(open)
			if end < 0 {
				open++
				continue
			}
			found++
			open = s.next(open, end)
		}
	}
	time := m.spec.TimeCol
	if len(s.errs) > 0 { // the search after would report the same errors again: nothing is dropped
		return max(rows[leading][time].I, mark) + m.spec.Within, true
	}
	if open != leading || found != matches || open > m.spec.behind {
		if left, some := m.drop(ctx, key, rows, open, found); some {
			return rows[left][time].I, true
		}
	}
	switch {
	case open >= len(rows):
		return 0, false
	case ctx.Freeing == nil:
		return rows[open][time].I + m.spec.Within, true
	}
	return m.spec.finalAt(rows, open)
}

// drop keeps the rows from open on, as many before them as PREV reaches, and those that must wait
// to be forgotten, of which it returns the first.
func (m *Match) drop(
	ctx *operator.Context, key []byte, rows [][]value.Datum, open, found int,
) (left int, some bool) {
	if !m.spec.numbered {
		found = 0
	}
	from := max(open-m.spec.behind, 0)
	gone := from
	if open == from && found == 0 { // the partition is as one that nothing was seen of
		if _, leading := m.final(key); leading > 0 {
			gone++
		}
	}
	if most := ctx.MayForget(); gone > most {
		from, some = min(from-1, most), true
		gone = from
	}
	ctx.Forgot(gone)
	m.rows.Apply(without(key, rows, from))
	change := []state.Change{{Key: key}}
	if found > 0 || open > from {
		mark := binary.AppendUvarint(nil, uint64(found))
		change[0].Value = binary.AppendUvarint(mark, uint64(open-from))
	}
	write(ctx, &m.settled, change)
	return from, some
}

// without lists the writes that take the first rows of a partition out of the state.
func without(key []byte, rows [][]value.Datum, first int) (writes []state.Change) {
	for i, r := range rows {
		k := append(bytes.Clone(key), row.AppendRowDatums(nil, r)...)
		n := len(writes)
		if n == 0 || !bytes.Equal(writes[n-1].Key, k) {
			if i >= first {
				break // it stays as it is, and so do all behind it
			}
			writes = append(writes, state.Change{Key: k})
			n++
		}
		if i >= first {
			w := operator.WeightOf(writes[n-1].Value) + 1
			writes[n-1].Value = binary.AppendVarint(nil, w)
		}
	}
	slices.SortFunc(writes, func(a, b state.Change) int { return bytes.Compare(a.Key, b.Key) })
	return writes
}

// final reports whether no later row can change what a search from row at finds.
func (s *MatchSpec) final(rows [][]value.Datum, at int, mark int64) bool {
	if at >= len(rows) || rows[at][s.TimeCol].I+s.Within >= mark {
		return false
	}
	time, known := s.finalAt(rows, at)
	return known && time < mark
}

// finalAt is the time that the mark must pass before no later row can change what a search from row
// at finds: all rows within the bound in time are below the mark then, and so are those that NEXT
// reads behind them. It is not known before the latter are there.
func (s *MatchSpec) finalAt(rows [][]value.Datum, at int) (time int64, known bool) {
	time = rows[at][s.TimeCol].I + s.Within
	if s.ahead == 0 {
		return time, true
	}
	within, _ := slices.BinarySearchFunc(rows[at:], time, func(r []value.Datum, time int64) int {
		if r[s.TimeCol].I > time {
			return 1
		}
		return -1
	})
	last := at + within + s.ahead - 1
	if last >= len(rows) {
		return 0, false
	}
	return max(time, rows[last][s.TimeCol].I), true
}
