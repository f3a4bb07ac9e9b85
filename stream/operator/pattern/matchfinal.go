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

// finalize drops the rows whose matches are final, in the partitions that the step touched and in
// those that are due.
func (m *Match) finalize(s *matchSearch, touched [][]byte, mark int64) {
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
	m.prefetch(keys)
	var due []state.Change
	for _, k := range keys {
		if again, some := m.finalizePartition(s, k, mark); some {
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

// write applies bookkeeping writes that exist only for freeing state. They count against the
// freeing allowance.
func write(ctx *operator.Context, r *state.Runs, changes []state.Change) {
	r.Apply(changes)
	ctx.Wrote(changes)
	for _, c := range changes {
		ctx.CountFreed(ctx.FreeWeight(c.Key, c.Value))
	}
}

// finalizePartition drops the rows of a partition whose matches are final, except those that PREV
// may still read from a later row. It returns the time that the watermark must pass before more can
// be finalised, if that is known.
func (m *Match) finalizePartition(s *matchSearch, key []byte, mark int64) (again int64, some bool) {
	ctx := s.ctx
	rows := m.storedRows(ctx, key, m.rows.Version())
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
	if len(s.errs) > 0 { // drop nothing, or the next search would report the same errors again
		return max(rows[leading][time].I, mark) + m.spec.Within, true
	}
	if open != leading || found != matches || open > m.spec.lookBehind {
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

// drop deletes the rows before open, except those within reach of PREV and those that exceed the
// freeing allowance. If some rows must wait to be freed, it returns the index of the first of them.
func (m *Match) drop(
	ctx *operator.Context, key []byte, rows [][]value.Datum, open, found int,
) (left int, some bool) {
	if !m.spec.numbered {
		found = 0
	}
	from := max(open-m.spec.lookBehind, 0)
	freed := from
	if open == from && found == 0 { // the partition reverts to having no entry in state 1
		if _, leading := m.final(key); leading > 0 {
			freed++
		}
	}
	if allowance := ctx.FreeAllowance(); freed > allowance {
		from, some = min(from-1, allowance), true
		freed = from
	}
	ctx.CountFreed(freed)
	m.rows.Apply(without(key, rows, from))
	change := []state.Change{{Key: key}}
	if found > 0 || open > from {
		mark := binary.AppendUvarint(nil, uint64(found))
		change[0].Value = binary.AppendUvarint(mark, uint64(open-from))
	}
	write(ctx, &m.finalized, change)
	return from, some
}

// without returns the writes that remove rows[:first] of a partition from the state.
func without(key []byte, rows [][]value.Datum, first int) (writes []state.Change) {
	for i, r := range rows {
		k := append(bytes.Clone(key), row.AppendRowDatums(nil, r)...)
		n := len(writes)
		if n == 0 || !bytes.Equal(writes[n-1].Key, k) {
			if i >= first {
				break // this row and all later ones are unchanged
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

// final reports whether no future row can change the result of a search that starts at row at.
func (s *MatchSpec) final(rows [][]value.Datum, at int, mark int64) bool {
	if at >= len(rows) || rows[at][s.TimeCol].I+s.Within >= mark {
		return false
	}
	time, known := s.finalAt(rows, at)
	return known && time < mark
}

// finalAt returns the time that the watermark must pass before no future row can change the result
// of a search that starts at row at. By then, all rows within the WITHIN bound are below the
// watermark, as are the following rows that NEXT reads. The time is not known until those following
// rows have arrived.
func (s *MatchSpec) finalAt(rows [][]value.Datum, at int) (time int64, known bool) {
	time = rows[at][s.TimeCol].I + s.Within
	if s.lookAhead == 0 {
		return time, true
	}
	within, _ := slices.BinarySearchFunc(rows[at:], time, func(r []value.Datum, time int64) int {
		if r[s.TimeCol].I > time {
			return 1
		}
		return -1
	})
	last := at + within + s.lookAhead - 1
	if last >= len(rows) {
		return 0, false
	}
	return max(time, rows[last][s.TimeCol].I), true
}
