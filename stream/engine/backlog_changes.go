package engine

import (
	"bytes"
	"cmp"
	"crypto/sha256"
	"encoding/binary"
	"slices"

	"weir/stream/batch"
	"weir/stream/catalog"
	"weir/stream/circuit"
	"weir/stream/operator"
	"weir/stream/row"
	"weir/stream/state"
	"weir/stream/value"
)

// This file keeps the changes of stored inputs in backlogs, as a Z-set over the columns that the
// view reads. ALTER TABLE cannot change those columns, so it leaves a backlog valid.

// change is a row with its weight. Its key is input u32 │ group │ SHA-256 of the row. The group
// finds the rows that an erasure concerns: see appendGroup.
type change struct {
	key, row []byte
	weight   int64
}

// storeWork is the work of writing or deleting entries of a backlog.
func storeWork(entries, size int64) int64 {
	return max(operator.EntryWork*entries, batch.StoredByteWeight*size/ViewUnitBytes)
}

// affordFunc charges for recording changes of a view's input, and reports whether it could.
type affordFunc func(view, input uint32, work int64) bool

// affordChanges is the affordFunc of steps.
func (k *Backlogs) affordChanges(view, input uint32, work int64) bool {
	return k.Afford(view, work) || k.Overdraw(view, input, work)
}

// recordAll adds the rows of a step to the backlogs of the views that miss it, and returns the
// views for which afford refuses that. The writes are not accepted yet.
func (e *Engine) recordAll(plan *schedule, afford affordFunc) []uint32 {
	// If the budget is short, it goes to the views whose input rows may expire.
	slices.SortFunc(plan.missing, func(a, b *view) int {
		return cmp.Or(cmp.Compare(e.logsOf(b), e.logsOf(a)), cmp.Compare(a.id, b.id))
	})
	var lost []uint32
	for _, v := range slices.Compact(plan.missing) {
		if !v.behind() { // it failed while it was being filled
			continue
		}
		for _, in := range v.prog.Inputs {
			r := e.input(v, in)
			part := plan.rows(v, r.def.ID)
			// See keepsFill. The changes of a successor's own view come from Hand.
			if r.def.Log() || part.rows == nil || v.unfilled(in) || v.heir.reads(in) {
				continue
			}
			if !e.record(v, in, part, afford) {
				lost = append(lost, v.id)
				break
			}
		}
		v.backlog.ReleaseScratch()
		e.open = append(e.open, v)
	}
	return lost
}

// logsOf is 1 if a view reads a log or a history, and otherwise 0.
func (e *Engine) logsOf(v *view) int {
	for _, in := range v.prog.Inputs {
		if def := e.input(v, in).def; def.Log() || def.Kind == catalog.History {
			return 1
		}
	}
	return 0
}

// record adds rows of one stored input to a backlog, and reports whether that was affordable.
func (e *Engine) record(v *view, in uint32, part selection, afford affordFunc) bool {
	r, entries := e.input(v, in), int64(part.len())
	if v.backlog.Accepted().Len() > circuit.LargeState {
		entries *= 1 + circuit.LargeWork
	}
	if !afford(v.id, in, storeWork(entries, 0)) {
		return false
	}
	if part.sel == nil {
		part.sel = upTo(part.rows.Len)
	}
	known := v.scans.adapt(in, r, operator.Delta{Rows: part.rows}).Rows
	cols := pick(known.Cols, v.uses[in].columns)
	size := batch.GatheredBytes(cols, part.sel)
	if !afford(v.id, in, storeWork(entries, size)-storeWork(entries, 0)) {
		return false
	}
	list := make([]change, len(part.sel))
	for n, i := range part.sel {
		encoded := row.AppendRow(nil, cols, int(i))
		sum := sha256.Sum256(encoded)
		key := e.appendGroup(binary.BigEndian.AppendUint32(nil, in), r, part.rows, int(i))
		list[n] = change{append(key, sum[:]...), encoded, part.rows.Weight(int(i))}
	}
	v.addChanges(list)
	return true
}

func pick(cols []*value.Vec, numbers []int) []*value.Vec {
	out := make([]*value.Vec, len(numbers))
	for i, c := range numbers {
		out[i] = cols[c]
	}
	return out
}

// appendGroup appends the block time of a correction and the offset of its row, or the hash of a
// version's primary key and whether it is a deletion. Other rows have no group.
func (e *Engine) appendGroup(key []byte, r *relation, rows *batch.Batch, i int) []byte {
	switch r.def.Kind {
	case catalog.Corrections:
		key = binary.BigEndian.AppendUint64(key, uint64(rows.Cols[catalog.CorrectedAt].Ints[i]))
		return binary.BigEndian.AppendUint64(key, uint64(rows.Cols[catalog.HiddenOffset].Ints[i]))
	case catalog.History:
		primary := pick(rows.Cols, r.def.Key[:len(e.rels[r.def.Of].def.Key)])
		sum := sha256.Sum256(row.AppendKey(nil, primary, i))
		if key = append(key, sum[:]...); rows.Cols[catalog.HistDeleted].Datum(i).Bool() {
			return append(key, 1)
		}
		return append(key, 0)
	}
	return key
}

// addChanges adds rows to the Z-set of a backlog. A row is stored under keyRetracted or
// keyInserted, by the sign of its weight, so that the retractions can be read first.
func (v *view) addChanges(list []change) {
	slices.SortFunc(list, func(a, b change) int { return bytes.Compare(a.key, b.key) })
	net := list[:0]
	for _, c := range list {
		if last := len(net) - 1; last >= 0 && bytes.Equal(net[last].key, c.key) {
			net[last].weight += c.weight
		} else {
			net = append(net, c)
		}
	}
	net = slices.DeleteFunc(net, func(c change) bool { return c.weight == 0 })
	kinds, signs := [2]byte{keyRetracted, keyInserted}, [2]int64{-1, 1}
	keys, stored := [2][][]byte{}, make([]int64, len(net))
	for s, kind := range kinds {
		for _, c := range net {
			keys[s] = append(keys[s], append([]byte{kind}, c.key...))
		}
		v.backlog.Version().ProbeSorted(keys[s], func(i int, entry []byte) {
			weight, _ := binary.Uvarint(entry)
			stored[i] += signs[s] * int64(weight)
		})
	}
	var writes []state.Change
	for s, sign := range signs {
		for i, c := range net {
			if weight := sign * (stored[i] + c.weight); weight > 0 {
				entry := append(binary.AppendUvarint(nil, uint64(weight)), c.row...)
				writes = state.AppendChange(writes, keys[s][i], entry)
			} else if sign*stored[i] > 0 {
				writes = state.AppendChange(writes, keys[s][i], nil)
			}
		}
	}
	v.backlog.Apply(writes)
}

func changePrefix(kind byte, in uint32) []byte {
	return binary.BigEndian.AppendUint32([]byte{kind}, in)
}

// offsetColumn returns the column of a log that has the offsets of its rows, or -1.
func offsetColumn(def *catalog.Relation) int {
	if !def.Log() {
		return -1
	}
	for i, c := range slices.Backward(def.RowSpace()) {
		if c.Name == catalog.HiddenNames[catalog.HiddenOffset] {
			return i
		}
	}
	return -1
}
